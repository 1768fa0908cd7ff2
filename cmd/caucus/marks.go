package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"caucus/node/addon/scoring/report"
	"caucus/node/api"
)

func marksCommand(a *asker) *cobra.Command {
	var save string
	cmd := &cobra.Command{
		Use:   "marks [NUMBER]",
		Short: "List the tests that you have kept, and save their marks",
		Long: `List the tests that your node has kept with --hand-out or --test, also the earlier ones.
With the number of a test, it shows its board.`,
		Example: `  caucus marks
  caucus marks 1 --save marks.csv`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) == 0 && save == "":
				return ask(cmd, a, allMarks, showTests)
			case len(args) == 0:
				return usageError(`say which test to save, such as: caucus marks 1 --save marks.csv. "caucus marks" lists them`)
			case save != "" && !slices.Contains([]string{".html", ".htm", ".csv"}, strings.ToLower(filepath.Ext(save))):
				return usageError("--save %s: name a file such as marks.csv or board.html", save)
			}
			get := func(ctx context.Context, c *api.Client) (api.Marks, error) { return oneTest(ctx, c, args[0], save) }
			return ask(cmd, a, get, func(m api.Marks) { showBoard(m.Board) })
		},
	}
	cmd.Flags().StringVar(&save, "save", "", "also write the board to this `FILE.csv` or FILE.html")
	return cmd
}

func allMarks(ctx context.Context, c *api.Client) ([]api.Marks, error) {
	all, err := c.Marks(ctx)
	if slices.ContainsFunc(all, func(m api.Marks) bool { return m.Board == nil }) {
		return nil, errors.New("the node has sent a test without its board")
	}
	return all, err
}

// oneTest returns the leaderboard of the hidden test with the given number, and saves it unless path is empty.
func oneTest(ctx context.Context, c *api.Client, number, path string) (api.Marks, error) {
	all, err := allMarks(ctx, c)
	if err != nil {
		return api.Marks{}, err
	}
	i := slices.IndexFunc(all, func(m api.Marks) bool { return strconv.Itoa(m.Number) == number })
	if i < 0 {
		return api.Marks{}, usageError(`this node has no test %s. "caucus marks" lists those that it has`, number)
	}
	if path != "" {
		err = saveReport(api.Evaluation{Board: all[i].Board}, report.Columns{}, path)
	}
	return all[i], err
}

func showTests(all []api.Marks) {
	if len(all) == 0 {
		fmt.Println("This node has kept no test. To begin one: caucus serve FILE --hand-out")
		return
	}
	lines := [][]string{{"TEST", "BEGAN", "FILE", "PREDICTS", "ROWS", "MEMBERS", ""}}
	for _, m := range all {
		rows, state := "-", ""
		if m.Board.Rows > 0 {
			rows = strconv.Itoa(m.Board.Rows)
		}
		if m.IsCurrent {
			state = "runs now"
		}
		lines = append(lines, []string{
			strconv.Itoa(m.Number), m.Began.Local().Format("2006-01-02 15:04"), cmp.Or(m.Source, "-"), cmp.Or(m.Board.Target, "-"), rows, strconv.Itoa(len(m.Board.Entries)), state,
		})
	}
	printTable(os.Stdout, lines)
	fmt.Printf("\nTo save one: caucus marks %d --save marks-%[1]d.csv\n", len(all))
}

func showBoard(b *api.Board) {
	fmt.Printf("%s:\n\n", report.Title(b))
	printTable(os.Stdout, report.Entries(b))
	for _, note := range []string{b.Note, b.WhyNoTogether} {
		if note != "" {
			fmt.Printf("\nNote: %s.\n", clean(note))
		}
	}
}
