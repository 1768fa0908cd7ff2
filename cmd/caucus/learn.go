package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/describe"
	"caucus/node/addon/batch"
	"caucus/node/api"
)

// labelledFile is a file of rows with their right answers.
type labelledFile struct {
	file, column, sheet string
	persisted           bool // the node will store the rows
}

func (a *labelledFile) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&a.file, "data", "", "`FILE.csv` with rows and their right answers")
	cmd.Flags().StringVar(&a.sheet, "sheet", "", "`NAME` of the sheet, if FILE is an .xlsx file (default: the first one with a table)")
	cmd.Flags().StringVar(&a.column, "label", "", "`COLUMN` with the right answers (default: the one that the node predicts)")
}

// table reads the file, and matches its columns to those of the node's model.
func (a *labelledFile) table(ctx context.Context, c *api.Client) (test api.TestTable, err error) {
	card, err := c.Card(ctx)
	if err != nil {
		return test, err
	}
	test, notes, err := batch.Test{Path: a.file, Column: a.column, Sheet: a.sheet, Persisted: a.persisted}.Read(ctx, c, card)
	showNotes(notes)
	return test, err
}

func labelCommand(a *asker) *cobra.Command {
	data := labelledFile{persisted: true}
	var answer string
	var undo, all bool
	cmd := &cobra.Command{
		Use:     "label [FILE.csv | VALUES...]",
		Aliases: []string{"feedback"},
		Short:   "Tell the node the right answers of some rows",
		Long: `Tell the node the right answers of some rows. It learns from them which votes should
get more weight. The rows go to the members. A model answers a row that it has learnt from as it
did while that row was held out.`,
		Example: `  caucus label labelled.csv
  caucus label 5.1 3.5 1.4 0.2 --answer setosa
  caucus label --undo`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if undo || all {
				if undo == all || len(args) > 0 || data.file+answer != "" {
					return usageError("type --undo or --clear alone, without rows")
				}
				return deleteLabels(cmd, a, all)
			}
			if data.file == "" && answer == "" && len(args) == 1 && (isTableFile(args[0]) || hasPictures(args[0])) {
				data.file = args[0]
			}
			if (data.file == "") == (answer == "") {
				return usageError("name a file with --data, or type one row and its --answer")
			}
			var url string
			return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Labels, error) {
				if url = c.URL; data.file != "" {
					table, err := data.table(ctx, c)
					if err != nil {
						return api.Labels{}, err
					}
					return c.AddTable(ctx, table)
				}
				row, err := readRow(args)
				if err == nil {
					row, err = withPicture(ctx, c, row, args)
				}
				if err != nil {
					return api.Labels{}, err
				}
				return c.AddLabels(ctx, []api.Labelled{{Features: &row, Label: strings.TrimSpace(answer)}})
			}, func(l api.Labels) {
				kept := cmp.Or(l.Given[l.Node], l.Used)
				fmt.Printf("Saved. %s has %s with their right answers now.", clean(cmp.Or(l.Node, "The node")), countRows(kept))
				if l.Used != kept {
					fmt.Printf(" It learns from %s.", countRows(l.Used))
				}
				if fmt.Println(); !l.Here {
					leaves := cmp.Or(l.Leaves, "Members can read these rows.")
					fmt.Printf("%s To take them back: %s label --undo%s\n", clean(leaves), programName(), describe.NodeFlag(url))
				}
				if l.Note != "" {
					say("Note: %s", l.Note)
				}
			})
		},
	}
	data.flags(cmd)
	cmd.Flags().StringVar(&answer, "answer", "", "right `ANSWER` of the row that you type")
	cmd.Flags().BoolVar(&undo, "undo", false, "take back the rows that were labelled last")
	cmd.Flags().BoolVar(&all, "clear", false, "delete all labelled rows; it asks first")
	return cmd
}

// deleteLabels deletes the most recently labelled rows or, after a confirmation, all of them.
func deleteLabels(cmd *cobra.Command, a *asker, all bool) error {
	return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Labels, error) {
		if !all {
			return c.UndoLabels(ctx)
		}
		defer exitOnInterrupt(cmd.Context())()
		fmt.Fprintf(os.Stderr, "Delete all labelled rows of the node at %s, for good? Type yes or no: ", c.URL)
		typed, _ := bufio.NewReader(os.Stdin).ReadString('\n')
		if typed = strings.ToLower(strings.TrimSpace(typed)); typed != "yes" && typed != "y" {
			return api.Labels{}, errors.New("nothing was deleted")
		}
		return c.ClearLabels(ctx)
	}, func(l api.Labels) {
		fmt.Printf("%s has %s with their right answers now. Teammates forget the others.\n", clean(l.Node), countRows(l.Given[l.Node]))
	})
}
