package terminal

import (
	"os"
	"unsafe"

	"golang.org/x/sys/windows"
)

// enableColors asks the console of Windows to show colours.
func enableColors(f *os.File) bool {
	var mode uint32
	console := windows.Handle(f.Fd())
	return windows.GetConsoleMode(console, &mode) == nil &&
		windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
}

var getConsoleProcessList = windows.NewLazySystemDLL("kernel32.dll").NewProc("GetConsoleProcessList")

// OwnsWindow reports whether Windows has opened a console for this program alone, as for a start from Explorer or from a
// browser's downloads. After a start from a shell, the shell is attached to the console too. After a start by a program
// that hides the console, standard output is redirected. Both cases give false.
func OwnsWindow() bool {
	var ids [2]uint32
	attached, _, _ := getConsoleProcessList.Call(uintptr(unsafe.Pointer(&ids[0])), uintptr(len(ids)))
	return attached == 1 && isTTY(os.Stdout)
}

// DisableQuickEdit keeps a click into the console from selecting text, which pauses all output.
func DisableQuickEdit() {
	var mode uint32
	if windows.GetConsoleMode(windows.Stdin, &mode) != nil {
		return
	}
	// With mouse input but no QuickEdit, the console would send the mouse to this program, and no longer scroll.
	mode &^= windows.ENABLE_QUICK_EDIT_MODE | windows.ENABLE_MOUSE_INPUT
	_ = windows.SetConsoleMode(windows.Stdin, mode|windows.ENABLE_EXTENDED_FLAGS) // at worst, a click pauses the output
}
