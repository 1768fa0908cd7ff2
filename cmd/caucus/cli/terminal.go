package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"

	"caucus/cmd/caucus/terminal"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/internal/plain"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/note"
)

// Short names for what nearly every command uses.

const red, green, cyan = terminal.Red, terminal.Green, terminal.Cyan

var (
	paint       = terminal.Paint
	clean       = plain.Line
	percent     = describe.Percent
	usageError  = terminal.UsageError
	countRows   = ml.CountRows
	quote       = shell.Quote
	programName = terminal.Program
)

func say(format string, args ...any) { thisHost.Terminal.Say(format, args...) }
func showNotes(notes []string)       { show(note.Warnings(notes...)...) }
func show(notes ...note.Note)        { thisHost.Terminal.Show(notes...) }
func showLine(what, text string)     { thisHost.Terminal.ShowLine(what, text) }

// printTable prints rows with aligned columns.
func printTable(w io.Writer, rows [][]string) {
	var padded strings.Builder
	t := tabwriter.NewWriter(&padded, 0, 0, 3, ' ', 0)
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = clean(cell)
		}
		fmt.Fprintln(t, "  "+strings.Join(cells, "\t"))
	}
	t.Flush()
	for line := range strings.Lines(padded.String()) {
		fmt.Fprintln(w, strings.TrimRight(line, " \n"))
	}
}

func printJSON(v any) error {
	text, err := api.EncodeJSON(v)
	if err == nil {
		_, err = terminal.Data(os.Stdout).Write(text)
	}
	return err
}
