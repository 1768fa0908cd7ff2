package cli

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cluster/identity"
	"caucus/cmd/caucus/agent"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/note"
	"caucus/node/output"
)

func tableCommand() *cobra.Command {
	var save string
	var plain, child bool
	cmd := &cobra.Command{
		Use:   "table LINK",
		Short: "Download the training table that a teammate hands out",
		Long: `Download the training table that a teammate hands out, as CSV, without a node.
A node that joins without its own table does so by itself.`,
		Example: `  caucus table "https://ab12.ngrok-free.app/#join=..." --save credit.csv`,
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, words []string) error {
			links, err := identity.FindLinks(strings.Join(words, " "))
			if err != nil {
				return terminal.WithCode(terminal.ExitUsage, err)
			}
			if save != "" && !strings.EqualFold(filepath.Ext(save), ".csv") {
				return usageError("--save %s: the table is CSV. Use a file name such as table.csv", save)
			}
			link, _, err := agent.AskTeam(cmd.Context(), thisHost.Machine, links)
			if link == nil {
				return cmp.Or(err, usageError("the arguments contain no join link"))
			}
			t, err := hiddentest.FetchHandOut(cmd.Context(), thisHost.Machine, *link)
			if err == nil && plain {
				err = makePlain(t, child)
			}
			if err != nil {
				return err
			}
			if save == "" {
				_, err = terminal.Data(os.Stdout).Write(t.CSV)
			} else if err = saveTable(t, save, plain); err == nil {
				say("Saved %s.", save)
			}
			if err == nil {
				say("This is the table of %s. The target is %s.", t.KeeperName, t.Target)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&save, "save", "", "Write it to this `FILE.csv`, which must be new (default: print it)")
	cmd.Flags().BoolVar(&plain, "plain", false, "Write numbers without units, and missing values as empty cells")
	cmd.Flags().BoolVar(&child, "child", false, "With --plain, for programs: a first line has the indices of the text columns, as JSON")
	_ = cmd.Flags().MarkHidden("child") // cannot fail: the flag is declared above
	return cmd
}

// makePlain rewrites t.CSV for --plain: numbers without units, and unknown values as empty cells. With --child, it also
// prints the indexes of the text columns as JSON.
func makePlain(t *split.HandOut, child bool) error {
	rows, textColumns, err := t.Plain()
	t.CSV = rows
	if err != nil || !child {
		return err
	}
	return printJSON(textColumns)
}

// saveTable writes the table for a spreadsheet, but without a byte order mark if plain is set. It refuses to overwrite a
// file with different content.
func saveTable(t *split.HandOut, path string, plain bool) error {
	text, escaped, err := t.ForSpreadsheet()
	if err != nil {
		return err
	}
	if escaped != "" {
		const text = "a spreadsheet would execute cells such as %.40q, so this file escapes them with '. " +
			"Caucus ignores that. For unescaped CSV, omit --save"
		show(note.Notice(text, escaped))
	}
	if plain {
		text = bytes.TrimPrefix(text, []byte("\ufeff"))
	}
	if bytes.Equal(settings.StartOf(path, int64(len(text))+1), text) {
		return nil // nothing changes, so this succeeds even if the file has become a node's table
	}
	return outputFile(path, output.Table(text)).SaveBytes(text)
}
