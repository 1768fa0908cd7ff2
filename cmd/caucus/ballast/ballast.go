// Package ballast makes Go collect garbage less often. Go does so when the heap has doubled, and that of a small node
// doubles all the time.
//
// It is a package without imports, so it is initialised before the libraries are. Later, Go would collect the garbage of
// their start, reuse those pages for the ballast, and have to clear all of it.
package ballast

// Bytes takes no memory, since nothing is written to it. A larger one would let garbage take more.
var Bytes = make([]byte, 12<<20)
