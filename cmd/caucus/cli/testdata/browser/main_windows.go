// Command browser stands in for a browser under Wine.
//
// As chrome.exe, it starts its arguments on a new console, as Chrome starts a download. As rundll32.exe, it gets the
// link that Caucus opens, and prints it into the file "terminal", with the state of Caucus's console.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"
	"unsafe"

	"golang.org/x/sys/windows"
)

func main() {
	if strings.Contains(os.Args[0], "rundll32") {
		console, err := os.OpenFile("CONIN$", os.O_RDWR, 0)
		check(err)
		var mode uint32
		check(windows.GetConsoleMode(windows.Handle(console.Fd()), &mode))
		check(os.WriteFile("terminal", fmt.Appendln(nil, os.Args[2], "QuickEdit:", mode&windows.ENABLE_QUICK_EDIT_MODE != 0), 0o600))
		return
	}
	// Call CreateProcess directly, since os/exec would set the child's standard streams, which must be those of its new
	// console. That console has no window, because the test has no display.
	line := windows.StringToUTF16Ptr(windows.ComposeCommandLine(os.Args[1:]))
	startup := windows.StartupInfo{Cb: uint32(unsafe.Sizeof(windows.StartupInfo{}))}
	check(windows.CreateProcess(nil, line, nil, nil, false, windows.CREATE_NO_WINDOW, nil, nil, &startup, new(windows.ProcessInformation)))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
