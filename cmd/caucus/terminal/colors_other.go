//go:build !windows

package terminal

import "os"

func enableColors(*os.File) bool { return true }
