//go:build !windows

package terminal

import "os"

func enableColors(*os.File) bool { return true }

// OwnsWindow reports whether Windows has opened a console for this program alone. It is false on other systems.
func OwnsWindow() bool { return false }

// DisableQuickEdit does nothing on this system.
func DisableQuickEdit() {}
