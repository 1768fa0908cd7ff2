// Package terminal prints messages for a person, and commands that they can paste.
package terminal

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"caucus/ml"
)

// Colours, as terminals know them.
const (
	Red   = "31"
	Green = "32"
	Cyan  = "36"
)

// Paint colours a text, if f is a terminal that shows colours.
func Paint(f *os.File, color, text string) string {
	if os.Getenv("NO_COLOR") != "" || os.Getenv("TERM") == "dumb" || !term.IsTerminal(int(f.Fd())) || !enableColors(f) {
		return text
	}
	return "\x1b[" + color + "m" + text + "\x1b[0m"
}

// Say prints a message. Messages go to standard error, so that they don't mix with data.
func Say(format string, args ...any) {
	message := Clean(fmt.Sprintf(format, args...))
	fmt.Fprintln(os.Stderr, message)
	if l := listener.Load(); l != nil && l.Said != nil {
		l.Said(message)
	}
}

// Clean removes what could change the terminal from a text that another machine sent.
func Clean(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' || unicode.IsPrint(r) {
			return r
		}
		return -1
	}, text)
}

// Notes prints what is worth knowing, and no error.
func Notes(notes []string) {
	for _, note := range notes {
		Say("Note: %s", note)
	}
}

// Progress shows how much of a file is read, if that takes long.
func Progress(what string) func(part float64) {
	start := time.Now()
	var bar *progressbar.ProgressBar
	return func(part float64) {
		if l := listener.Load(); l != nil {
			l.Progress(what, part)
		}
		if bar == nil && time.Since(start) > time.Second && term.IsTerminal(int(os.Stderr.Fd())) {
			bar = progressbar.NewOptions(100, progressbar.OptionSetDescription(what), progressbar.OptionSetWriter(os.Stderr),
				progressbar.OptionFullWidth(), progressbar.OptionOnCompletion(func() { fmt.Fprintln(os.Stderr) }))
		}
		if bar != nil {
			bar.Set(int(100 * part))
		}
	}
}

// Rows writes 1 row, or 1,200 rows.
func Rows(n int) string {
	if n == 1 {
		return "1 row"
	}
	return ml.Thousands(strconv.Itoa(n)) + " rows"
}
