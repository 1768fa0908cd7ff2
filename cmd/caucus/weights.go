package main

import (
	"cmp"
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"caucus/node/api"
)

func weightsCommand(a *asker) *cobra.Command {
	return &cobra.Command{
		Use:   "weights [VALUES...]",
		Short: "Show what the team is worth to you, and how much each vote counts",
		Long: `Show what the team is worth on your own rows, and how good each member was on your
labelled rows. With a row, also who knows rows like that one.`,
		Example: `  caucus weights
  caucus weights Sex=female Age=29 Pclass=1`,
		RunE: func(cmd *cobra.Command, args []string) error {
			var about api.Consensus // the row
			return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Weights, error) {
				if len(args) > 0 {
					row, err := readRow(args)
					if err != nil {
						return api.Weights{}, err
					}
					if about, err = c.Consensus(ctx, row, api.Options{Wait: "all"}); err != nil {
						return api.Weights{}, err
					}
				}
				return c.Weights(ctx)
			}, func(w api.Weights) { showWeights(w, about.Votes) })
		},
	}
}

// showWeights prints what the node has learnt about its team. votes are those for a row, if one was typed.
func showWeights(w api.Weights, votes []api.Vote) {
	if w.Worth.Text != "" {
		showWorth(w.Worth)
		fmt.Println()
	}
	fmt.Println(clean(w.Reason))
	if len(w.Members) == 0 || w.Labels == 0 && votes == nil {
		return
	}
	rows := [][]string{{"NAME", "RIGHT ANSWERS"}}
	if w.Method == api.Learnt { // else the weights are not used
		rows[0] = append(rows[0], "ITS VOTE COUNTS")
	}
	if votes != nil {
		rows[0] = append(rows[0], "KNOWS ROWS LIKE THIS ONE")
	}
	for _, m := range w.Members {
		row := []string{m.Name, "none counted yet"}
		if m.Error > 0 {
			row[1] = fmt.Sprintf("usually off by %s on %s", errorText(m.Error), countRows(m.Counted))
		} else if m.Counted > 0 {
			row[1] = fmt.Sprintf("%d of %d", m.Correct, m.Counted)
		}
		if w.Method == api.Learnt {
			row = append(row, percent(cmp.Or(m.Counts, m.Weight)))
		}
		for _, v := range votes {
			if v.Node == m.Node && v.Outcome == api.OK {
				row = append(row, percent(v.Knows))
			}
		}
		rows = append(rows, row)
	}
	printTable(os.Stdout, rows)
}

func showWorth(w api.Worth) {
	fmt.Println(clean(w.Text))
	if w.Choice != "" {
		fmt.Println(clean(w.Choice))
	}
}
