package main

import (
	"context"
	"fmt"
	"os"
	"slices"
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
				showNotes(slices.DeleteFunc(w.Notes, func(note string) bool { return slices.Contains(board.Notes, note) }))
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
		if w.Labels > 0 {
			row = append(row, labelledScore(m))
		}
		if votes == nil {
			row = append(row, percent(meanWeight(w, m)))
		} else {
			row = append(row, weightAndSimilarity(m, votes)...)
		}
		rows = append(rows, row)
	}
	printTable(os.Stdout, rows)
}

// weightAndSimilarity returns a member's two cells for one row. Only the method auto measures similarity.
func weightAndSimilarity(m api.MemberWeight, votes []api.Vote) []string {
	cells := []string{"-", "-"}
	i := slices.IndexFunc(votes, func(v api.Vote) bool { return v.Node == m.Node && v.Outcome == api.OK })
	if i >= 0 {
		cells[0] = percent(votes[i].Weight)
	}
	if i >= 0 && slices.ContainsFunc(votes, func(v api.Vote) bool { return v.Knows > 0 }) {
		cells[1] = percent(votes[i].Knows)
	}
	return cells
}

// meanWeight returns a member's mean share of a prediction. Without rows, earlier releases send only its learned
// weight.
func meanWeight(w api.Weights, m api.MemberWeight) float64 {
	if slices.ContainsFunc(w.Members, func(other api.MemberWeight) bool { return other.Counts > 0 }) {
		return m.Counts
	}
	return m.Weight
}

// labelledScore describes how a member did on the labelled rows.
func labelledScore(m api.MemberWeight) string {
	bound := m.AtMost
	switch {
	case m.Counted == 0 && bound == nil:
		return "not scored"
	case m.Counted > 0 && m.Error > 0:
		return fmt.Sprintf("MAE %s on %s", errorText(m.Error), countRows(m.Counted))
	case m.Counted > 0:
		return fmt.Sprintf("%d of %d correct", m.Correct, m.Counted)
	case bound.Error > 0:
		return fmt.Sprintf("MAE at least %s on %s", errorText(bound.Error), countRows(bound.Counted))
	}
	return fmt.Sprintf("at most %d of %d correct", bound.Correct, bound.Counted)
}

// showWeightChanges prints what new labelled rows have shown: each member's score, its new errors, and how its weight
// moved.
func showWeightChanges(before, after api.Weights) {
	if len(after.Members) < 2 {
		return
	}
	if after.Worth.State == api.Measuring {
		fmt.Printf("The members are still predicting these rows. To see the new weights: %s weights\n", programName())
		return
	}
	rows := [][]string{{"NAME", "LABELLED ROWS", "WEIGHT"}}
	for _, m := range after.Members {
		score := labelledScore(m)
		weight := percent(meanWeight(after, m))
		if i := slices.IndexFunc(before.Members, func(old api.MemberWeight) bool { return old.Node == m.Node }); i >= 0 {
			old := before.Members[i]
			if earlier := percent(meanWeight(before, old)); earlier != weight {
				weight += ", was " + earlier
			}
			if more := errorCount(m) - errorCount(old); more > 0 && before.Labels > 0 && m.Error == 0 {
				score += fmt.Sprintf(", %d more wrong", more)
			}
		}
		rows = append(rows, []string{m.Name, score, weight})
	}
	fmt.Println()
	printTable(os.Stdout, rows)
	showNotes(after.Notes)
}

// errorCount returns the number of wrong classes among those that labelledScore shows.
func errorCount(m api.MemberWeight) int {
	if m.Counted == 0 && m.AtMost != nil && m.AtMost.Error == 0 {
		return m.AtMost.Counted - m.AtMost.Correct
	}
	return m.Counted - m.Correct
}

func showWorth(w api.Worth) {
	if w.Text != "" {
		fmt.Printf("%s\n\n", strings.TrimSpace(clean(w.Text)+"\n"+clean(w.Choice)))
	}
}
