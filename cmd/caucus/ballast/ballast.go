// Package ballast makes Go collect garbage less often. Go collects when the heap has doubled, and a small node's heap
// doubles all the time.
//
// The package has no imports, so it is initialised before the libraries. Allocated later, the ballast would reuse pages
// freed after their initialisation, and Go would have to zero all of it.
package ballast

// Bytes takes no physical memory, since it is never written. A larger ballast would let more garbage pile up.
var Bytes = make([]byte, 12<<20)
