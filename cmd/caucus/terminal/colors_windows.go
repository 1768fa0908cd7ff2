package terminal

import (
	"os"

	"golang.org/x/sys/windows"
)

// enableColors asks the console of Windows to show colours.
func enableColors(f *os.File) bool {
	var mode uint32
	console := windows.Handle(f.Fd())
	return windows.GetConsoleMode(console, &mode) == nil &&
		windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
}
