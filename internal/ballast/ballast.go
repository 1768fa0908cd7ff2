// Package ballast makes Go collect garbage less often, by holding one large unused allocation. Go collects whenever the heap
// has doubled, and without the ballast a node's small heap doubles all the time.
//
// The package has no imports, so it is initialised before the libraries, and gets fresh pages. Allocated later, the ballast
// would reuse pages that the libraries have freed. Go would then zero all of it, and so make it take physical memory.
package ballast

// Bytes takes no physical memory, since it is never written. A larger ballast would let more garbage pile up.
var Bytes = make([]byte, 12<<20)
