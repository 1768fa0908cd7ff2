package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/terminal/describe"
	"caucus/node/addon/batch"
	"caucus/node/api"
	"caucus/node/note"
)

// labelledFile is a file of rows with their true labels.
type labelledFile struct {
	file, column, sheet string
	persisted           bool // the node will store the rows
}

func (a *labelledFile) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&a.file, "data", "", "`FILE.csv` with labelled rows")
	cmd.Flags().StringVar(&a.sheet, "sheet", "", "`NAME` of the Excel sheet (default: the first with a table)")
	cmd.Flags().StringVar(&a.column, "label", "", "Target `COLUMN` (default: the node's target)")
}

// table reads the file, and matches its columns to those of the node's model.
func (a *labelledFile) table(ctx context.Context, c *api.Client, card api.Card) (api.TestTable, error) {
	test, notes, err := batch.Test{Path: a.file, Column: a.column, Sheet: a.sheet, Persisted: a.persisted}.Read(ctx, c, card)
	omitStartNotes(ctx, c, a.file)
	showNotes(notes)
	return test, err
}

func labelCommand(a *asker) *cobra.Command {
	data := labelledFile{persisted: true}
	var answer string
	var undo, all, share bool
	cmd := &cobra.Command{
		Use:     "label [FILE.csv | VALUES...]",
		Aliases: []string{"feedback"},
		Short:   "Add labelled rows, to fit the voting weights",
		Long: `Add labelled rows, on which the node fits the voting weights. Members get their
features, and the targets only after --share. On its own training rows, a model
is scored out of fold.`,
		Example: `  caucus label labelled.csv
  caucus label 5.1 3.5 1.4 0.2 --answer setosa
  caucus label --undo`,
		RunE: func(cmd *cobra.Command, args []string) error {
			hasRows := len(args) > 0 || data.file+answer != ""
			if share {
				if undo || all || hasRows {
					return usageError("use --share alone, without rows")
				}
				return shareLabels(cmd, a)
			}
			if undo || all {
				if undo == all || hasRows {
					return usageError("use --undo or --clear alone, without rows")
				}
				return deleteLabels(cmd, a, all)
			}
			if data.file == "" && answer == "" && len(args) == 1 && (isTableFile(args[0]) || batch.HasImages(args[0])) {
				data.file = args[0]
			}
			if (data.file == "") == (answer == "") {
				return usageError("pass a file with --data, or one row with its true label in --answer")
			}
			return addLabels(cmd, a, func(ctx context.Context, c *api.Client) (api.Labels, error) {
				if data.file != "" {
					return data.add(ctx, c, a.card)
				}
				return a.addRow(ctx, c, args, answer)
			})
		},
	}
	data.flags(cmd)
	cmd.Flags().StringVar(&answer, "answer", "", "True `LABEL` or target value of the row that you type")
	cmd.Flags().BoolVar(&undo, "undo", false, "Undo the last addition of labelled rows")
	cmd.Flags().BoolVar(&all, "clear", false, "Delete all labelled rows, after a confirmation")
	cmd.Flags().BoolVar(&share, "share", false, "Let members fetch the rows labelled so far, with their targets, after a confirmation")
	return cmd
}

// add sends the file's rows to the node as labelled rows.
func (a *labelledFile) add(ctx context.Context, c *api.Client, card api.Card) (api.Labels, error) {
	table, err := a.table(ctx, c, card)
	if err != nil {
		return api.Labels{}, err
	}
	return c.AddTable(ctx, table)
}

// addRow labels the row that the user has typed.
func (a *asker) addRow(ctx context.Context, c *api.Client, args []string, answer string) (api.Labels, error) {
	row, err := readRow(args)
	if err == nil {
		row, err = a.withImage(ctx, row, args)
	}
	if err != nil {
		return api.Labels{}, err
	}
	return c.AddLabels(ctx, []api.Labelled{{Features: &row, Label: strings.TrimSpace(answer)}})
}

// addLabels calls add, and prints what was saved, and what that did to the weights.
func addLabels(cmd *cobra.Command, a *asker, add request[api.Labels]) error {
	var url string
	var before, after api.Weights // errors leave them empty, since the rows are saved anyway
	var nonVoters []string
	return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Labels, error) {
		url = c.URL
		if a.json {
			return add(ctx, c)
		}
		before, _ = c.Weights(ctx)
		l, err := add(ctx, c)
		if err == nil {
			after, _ = c.Weights(ctx)
			nonVoters = nonVoterNotes(ctx, c)
		}
		return l, err
	}, func(l api.Labels) {
		showSaved(l, url)
		showWeightChanges(before, after, url)
		showNotes(nonVoters)
	})
}

// showSaved says how many labelled rows the node at url has, and what members get of them.
func showSaved(l api.Labels, url string) {
	kept := cmp.Or(l.Given[l.Node], l.Used)
	fmt.Printf("Saved. %s now has %s.", clean(cmp.Or(l.Node, "The node")), describe.CountLabelled(kept))
	if l.Used != kept {
		fmt.Printf(" It fits its weights on %s.", countRows(l.Used))
	}
	fmt.Println()
	if !l.Here {
		leaves := l.Leaves
		if l.Withheld > 0 {
			leaves += fmt.Sprintf(" That excludes %d withheld ones.", l.Withheld)
		}
		fmt.Printf("%s To undo: %s label --undo%s\n", clean(leaves), programName(), describe.NodeFlag(url))
	}
	showWithheld(l, url)
	if l.Note != "" {
		show(note.Notice("%s", l.Note))
	}
}

// shareLabels asks for the user's consent to share the rows that are labelled now.
func shareLabels(cmd *cobra.Command, a *asker) error {
	return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Labels, error) {
		consent, err := c.LabelConsent(ctx)
		if err != nil {
			return api.Labels{}, err
		}
		defer exitOnInterrupt(cmd.Context())()
		if consent.Question != "" && !agrees(bufio.NewReader(os.Stdin), clean(consent.Question)) {
			return api.Labels{}, errors.New("nothing was shared")
		}
		return c.ShareLabels(ctx, consent.Version)
	}, func(l api.Labels) {
		fmt.Printf("%s has %s. %s\n", clean(l.Node), describe.CountLabelled(l.Given[l.Node]), clean(l.Leaves))
	})
}

// showWithheld says how to share the labelled rows that the node at url withholds, if any.
func showWithheld(l api.Labels, url string) {
	if l.Withheld > 0 {
		show(note.Notice("%s", describe.Withheld(l.Withheld, programName(), url)))
	}
}

// deleteLabels deletes the most recently labelled rows or, after a confirmation, all of them.
func deleteLabels(cmd *cobra.Command, a *asker, all bool) error {
	return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Labels, error) {
		if !all {
			return c.UndoLabels(ctx)
		}
		defer exitOnInterrupt(cmd.Context())()
		fmt.Fprintf(os.Stderr, "Permanently delete all labelled rows of the node at %s, also any for earlier tables? Type yes or no: ", c.URL)
		typed, _ := bufio.NewReader(os.Stdin).ReadString('\n')
		typed = strings.ToLower(strings.TrimSpace(typed))
		if typed != "yes" && typed != "y" {
			return api.Labels{}, errors.New("nothing was deleted")
		}
		return c.ClearLabels(ctx)
	}, func(l api.Labels) {
		kept := describe.CountLabelled(l.Given[l.Node])
		fmt.Printf("%s now has %s. Teammates delete their copies of the removed rows.\n", clean(l.Node), kept)
	})
}
