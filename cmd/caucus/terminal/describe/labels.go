package describe

import (
	"fmt"
	"strings"

	"caucus/ml"
)

// CountLabelled returns a phrase such as "3 labelled rows".
func CountLabelled(n int) string { return strings.Replace(ml.CountRows(n), " ", " labelled ", 1) }

// Withheld says how to share the labelled rows that the node at url withholds. program is the command that runs Caucus.
func Withheld(rows int, program, url string) string {
	const text = "rows that you labelled while predicting locally (--here) stay on this machine: you have %d. " +
		"To send them to members: %s label --share%s"
	return fmt.Sprintf(text, rows, program, NodeFlag(url))
}
