package main

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"caucus/node/api"
)

func evaluateCommand(a *asker) *cobra.Command {
	var data answered
	var o api.Options
	var wanted contestScores
	cmd := &cobra.Command{
		Use:   "evaluate FILE.csv | FOLDER",
		Short: "Measure how often each model is right, and all together",
		Long: `Measure how often each model is right, and all together. The file needs a column with
the right answers, and rows that no model was trained on.`,
		Example: `  caucus evaluate test.csv
  caucus evaluate test.csv --for anyone --auc --log-loss`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if (data.file == "") == (len(args) == 0) {
				return usageError("name one file with rows and their right answers: caucus evaluate test.csv")
			}
			if len(args) == 1 {
				data.file = args[0]
			}
			return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Evaluation, error) {
				table, err := data.table(ctx, c)
				if err == nil {
					err = checkOptions(ctx, c, o)
				}
				if err != nil {
					return api.Evaluation{}, err
				}
				table.Method, table.For = o.Method, o.For
				return c.Evaluate(ctx, table)
			}, func(e api.Evaluation) { showEvaluation(e, wanted) })
		},
	}
	data.flags(cmd)
	countingFlags(cmd, &o)
	cmd.Flags().BoolVar(&wanted.auc, "auc", false, "also show the AUC, as contests count: 1 is best, and 0.5 is guessing")
	cmd.Flags().BoolVar(&wanted.logLoss, "log-loss", false, "also show the log loss, as contests count: 0 is best")
	return cmd
}

// contestScores says which more columns are wanted.
type contestScores struct{ auc, logLoss bool }

func (c contestScores) cells(auc, logLoss string) (cells []string) {
	if c.auc {
		cells = append(cells, auc)
	}
	if c.logLoss {
		cells = append(cells, logLoss)
	}
	return cells
}

// explain says why a wanted score is missing.
func (c contestScores) explain(joint api.Score) {
	switch {
	case !c.auc && !c.logLoss:
	case joint.Number != nil:
		say("Note: AUC and log loss are for labels, and the team predicts a number")
	case joint.LogLoss == nil:
		say("Note: this node is too old for AUC and log loss: update caucus there")
	case c.auc && joint.AUC == nil:
		say("Note: the AUC needs rows with different right answers")
	}
}

func scoreText(score *float64) string {
	if score == nil {
		return "-"
	}
	return fmt.Sprintf("%.3f", *score)
}

// scoresOf lists the members, and then the joint answers.
func scoresOf(e api.Evaluation) []api.Score {
	scores := append(slices.Clone(e.Members), e.Joint)
	if e.Anyone != nil {
		scores = append(scores, *e.Anyone)
		scores[len(scores)-1].Name = "together, for anyone"
	}
	return scores
}

// showEvaluation prints what came out in one sentence, and then the figures.
func showEvaluation(e api.Evaluation, wanted contestScores) {
	fmt.Println(clean(e.Verdict))
	if e.Joint.Counted > 0 {
		showScores(e, wanted)
		wanted.explain(e.Joint)
	}
	showNotes(e.Notes)
}

func showScores(e api.Evaluation, wanted contestScores) {
	if e.Joint.Number != nil {
		showErrors(e)
		return
	}
	rows := [][]string{append([]string{"NAME", "RIGHT ANSWERS"}, wanted.cells("AUC", "LOG LOSS")...)}
	if len(e.Members) > 1 {
		rows[0] = append(rows[0], "TOGETHER WITHOUT IT")
	}
	scores := scoresOf(e)
	if e.Always.Name != "" { // a node of 0.1.0 does not say it
		scores = append(scores, e.Always)
	}
	for _, s := range scores {
		row := append([]string{s.Name, "none"}, wanted.cells(scoreText(s.AUC), scoreText(s.LogLoss))...)
		if s.Counted > 0 {
			row[1] = fmt.Sprintf("%.1f%%", 100*s.Accuracy)
		}
		if s.Without != nil {
			row = append(row, fmt.Sprintf("%.1f%%", 100**s.Without))
		}
		rows = append(rows, row)
	}
	printScores(rows, scores)
	if e.Nobody > 0 {
		fmt.Printf("\nNo model is right on %d of %d rows.\n", e.Nobody, e.Rows)
	}
}

// printScores prints a heading, and a line for each score. If they are of different numbers of rows, each says its own.
func printScores(lines [][]string, scores []api.Score) {
	if slices.ContainsFunc(scores, func(s api.Score) bool { return s.Counted != scores[0].Counted }) {
		lines[0] = slices.Insert(lines[0], 1, "ROWS")
		for i, s := range scores {
			lines[i+1] = slices.Insert(lines[i+1], 1, fmt.Sprint(s.Counted))
		}
	}
	fmt.Println()
	printTable(os.Stdout, lines)
}
