package describe

import "fmt"

// Withheld says how to share the labelled rows that the node at url withholds. program is the command that runs Caucus.
func Withheld(rows int, program, url string) string {
	const text = "rows that you labelled while predicting locally (--here) stay on this machine: you have %d. " +
		"To send them to members: %s label --share%s"
	return fmt.Sprintf(text, rows, program, NodeFlag(url))
}
