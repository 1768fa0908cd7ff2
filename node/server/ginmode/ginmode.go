// Package ginmode hides GIN_MODE from Gin, whose init panics at a value that it does not know, such as "production".
// The variable is meant for other programs: a node always runs Gin in release mode.
//
// Go initialises the packages whose imports are ready in the order of their paths. So this one precedes Gin, as long as
// it imports only what Gin imports too.
package ginmode

import "os"

func init() { os.Unsetenv("GIN_MODE") }
