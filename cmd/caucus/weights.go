package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"caucus/node/addon/scoring/report"
	"caucus/node/api"
)

func weightsCommand(a *asker) *cobra.Command {
	return &cobra.Command{
		Use:   "weights [VALUES...]",
		Short: "Show each member's weight, and whether the ensemble beats your model",
		Long: `Compare the ensemble with your model on your own rows, and show the leaderboard of "caucus evaluate".
For an input row, show each member's weight and similarity: its share of the similar training rows.
That row is sent to the members, as with "caucus consensus", but it is not listed as a round.`,
		Example: `  caucus weights
  caucus weights Sex=female Age=29 Pclass=1`,
		RunE: func(cmd *cobra.Command, args []string) error {
			var about api.Consensus // the ensemble prediction for the row in args, if any
			var board api.Evaluation
			var nodeURL string
			return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Weights, error) {
				w, err := c.Weights(ctx) // first, since an unlisted request does not wait for the weights
				if err == nil && len(args) > 0 {
					row, err := readRow(args)
					if err == nil {
						about, err = c.Consensus(ctx, row, api.Options{Wait: "all", Unlisted: true})
					}
					return w, err
				}
				if err != nil || a.json || w.Worth.State == api.Measuring {
					return w, err
				}
				nodeURL = c.URL
				board, _ = c.Scoreboard(ctx, api.Options{}) // ignore the error: old nodes and nodes without rows have no leaderboard
				return w, nil
			}, func(w api.Weights) {
				if w.Worth.State == api.Measuring && len(w.Members) == 1 { // w lacks the new teammates so far: print only the status
					showWorth(w.Worth)
					return
				}
				isAlone := len(w.Members) == 1
				repeatsBoard := board.Joint.Counted > 0 && w.Worth.Rows > 0 && w.Worth.Verdict == api.Unknown && w.Worth.Choice == ""
				if !isAlone && !repeatsBoard {
					showWorth(w.Worth)
				}
				switch {
				case !isAlone:
					fmt.Printf("%s\n\n", clean(w.Reason))
				case board.Joint.Counted == 0:
					fmt.Println("Your model is the only voter.")
				}
				if board.Joint.Counted > 0 {
					showEvaluation(board, report.Columns{}, nodeURL)
				} else {
					showWeights(w, about.Votes)
				}
			})
		},
	}
}

// showWeights prints each member's score on the labelled rows, and its weight. votes is nil unless the user typed a row.
func showWeights(w api.Weights, votes []api.Vote) {
	if len(w.Members) == 0 || w.Labels == 0 && votes == nil {
		return
	}
	rows := [][]string{{"NAME"}}
	if w.Labels > 0 {
		rows[0] = append(rows[0], "LABELLED ROWS")
	}
	if rows[0] = append(rows[0], "WEIGHT"); votes != nil {
		rows[0] = append(rows[0], "SIMILARITY")
	}
	for _, m := range w.Members {
		row := []string{m.Name}
		switch {
		case w.Labels == 0:
		case m.Error > 0:
			row = append(row, fmt.Sprintf("MAE %s on %s", errorText(m.Error), countRows(m.Counted)))
		default:
			row = append(row, fmt.Sprintf("%d of %d correct", m.Correct, m.Counted))
		}
		if votes == nil {
			row = append(row, percent(cmp.Or(m.Counts, m.Weight))) // a 0.1.0 node sends only Weight
		}
		for _, v := range votes {
			if v.Node == m.Node && v.Outcome == api.OK {
				row = append(row, percent(v.Weight), percent(v.Knows))
			}
		}
		rows = append(rows, row)
	}
	printTable(os.Stdout, rows)
}

func showWorth(w api.Worth) {
	if w.Text != "" {
		fmt.Printf("%s\n\n", strings.TrimSpace(clean(w.Text)+"\n"+clean(w.Choice)))
	}
}
