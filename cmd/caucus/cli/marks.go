package cli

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

	"caucus/node/api"
	"caucus/node/scoring/report"
)

func marksCommand(a *asker) *cobra.Command {
	var save string
	cmd := &cobra.Command{
		Use:   "marks [NUMBER]",
		Short: "List your hidden tests, and save their leaderboards",
		Long: `List your node's hidden tests (--hand-out, --test), or show the exact leaderboard
of test NUMBER.`,
		Example: `  caucus marks
  caucus marks 1 --save scores.csv`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) == 0 && save == "":
				return ask(cmd, a, allMarks, showTests)
			case len(args) == 0:
				return usageError(`give the number of the test to save, for example: caucus marks 1 --save scores.csv. "caucus marks" lists them`)
			case save != "" && !slices.Contains([]string{".html", ".htm", ".csv"}, strings.ToLower(filepath.Ext(save))):
				return usageError("--save %s: use a .csv or .html file, such as scores.csv", save)
			}
			get := func(ctx context.Context, c *api.Client) (api.Marks, error) { return oneTest(ctx, c, args[0], save) }
			return ask(cmd, a, get, func(m api.Marks) { showBoard(m.Board) })
		},
	}
	cmd.Flags().StringVar(&save, "save", "", "Also write the leaderboard to this `FILE.csv` or FILE.html")
	return cmd
}

func allMarks(ctx context.Context, c *api.Client) ([]api.Marks, error) {
	all, err := c.Marks(ctx)
	if slices.ContainsFunc(all, func(m api.Marks) bool { return m.Board == nil }) {
		return nil, errors.New("the node has sent a test without its leaderboard")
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
		fmt.Println("This node has run no hidden test. To start one: caucus serve FILE --hand-out")
		return
	}
	lines := [][]string{{"TEST", "STARTED", "FILE", "TARGET", "ROWS", "MEMBERS", ""}}
	for _, m := range all {
		rows, state := "-", ""
		if m.Board.Rows > 0 {
			rows = strconv.Itoa(m.Board.Rows)
		}
		if m.IsCurrent {
			state = "current"
		}
		lines = append(lines, []string{
			strconv.Itoa(m.Number), m.Began.Local().Format("2006-01-02 15:04"), cmp.Or(m.Source, "-"), cmp.Or(m.Board.Target, "-"), rows, strconv.Itoa(len(m.Board.Entries)), state,
		})
	}
	printTable(os.Stdout, lines)
	fmt.Printf("\nTo save one: caucus marks %d --save scores-%[1]d.csv\n", len(all))
}

func showBoard(b *api.Board) {
	fmt.Printf("%s:\n\n", report.Title(b))
	printTable(os.Stdout, report.Entries(b))
	for _, text := range []string{b.Note, b.WhyNoTogether} {
		if text != "" {
			fmt.Println()
			thisHost.Terminal.PrintNote(text + ".")
		}
	}
}
