package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/terminal/describe"
	"caucus/node/api"
	"caucus/node/scoring/report"
)

func weightsCommand(a *asker) *cobra.Command {
	return &cobra.Command{
		Use:   "weights [VALUES...]",
		Short: "Show the weights, and whether the ensemble beats your model",
		Long: `Compare the ensemble with your model on your own rows, and show the leaderboard.
For an input row, which is sent to the members, show each one's weight and
similarity: its share of the similar training rows.`,
		Example: `  caucus weights
  caucus weights Sex=female Age=29 Pclass=1`,
		RunE: func(cmd *cobra.Command, args []string) error {
			r := weightsReport{args: args, isJSON: a.json}
			return ask(cmd, a, r.request, r.show)
		},
	}
}

// A weightsReport is what "caucus weights" gathers beside the weights.
type weightsReport struct {
	args   []string // the input row, if any
	isJSON bool

	about     api.Consensus // the ensemble prediction for that row
	board     api.Evaluation
	nonVoters []string // why members have no weight
}

func (r *weightsReport) request(ctx context.Context, c *api.Client) (api.Weights, error) {
	w, err := c.Weights(ctx) // first, since an unlisted request does not wait for the weights
	if err != nil {
		return w, err
	}
	r.nonVoters = nonVoterNotes(ctx, c)
	if len(r.args) > 0 {
		row, err := readRow(r.args)
		if err == nil {
			r.about, err = c.Consensus(ctx, row, api.Options{Wait: "all", Unlisted: true})
		}
		if err == nil && r.about.Counted == 0 {
			err = fmt.Errorf("no member voted on this row: %s", strings.Join(append(r.about.Notes, r.about.Summary), "; "))
		}
		return w, err
	}
	if !r.isJSON && w.Worth.State != api.Measuring {
		r.board, _ = c.Scoreboard(ctx, api.Options{}) // a node without rows has no leaderboard
	}
	return w, nil
}

func (r *weightsReport) show(w api.Weights) {
	isAlone := len(w.Members) == 1
	if w.Worth.State == api.Measuring && isAlone { // w lacks the new teammates so far: print only the status
		showWorth(w.Worth)
		return
	}
	hasBoard := r.board.Joint.Counted > 0
	repeatsBoard := hasBoard && w.Worth.Rows > 0 && r.board.Board == nil && r.board.HasTeam()
	if !isAlone && !repeatsBoard {
		showWorth(w.Worth)
		if w.Worth.Advice != "" && w.Worth.Fix != nil { // it has just said how to score the teammates
			r.board.Advice = nil
		}
	}
	switch {
	case !isAlone:
		fmt.Printf("%s\n\n", clean(reasonAsSentence(w)))
	case !hasBoard:
		fmt.Println("Your model is the only voter.")
	}
	if hasBoard {
		showEvaluation(r.board, report.Columns{})
	} else {
		showWeights(w, r.about.Votes)
	}
	show(slices.Concat(r.about.NoteList(), w.NoteList())...)
	showNotes(r.nonVoters)
}

// nonVoterNotes says why members are missing in the weights. It ignores an error, since the notes are not essential.
func nonVoterNotes(ctx context.Context, c *api.Client) []string {
	team, _ := c.Members(ctx)
	return describe.NonVoterNotes(team)
}

// reasonAsSentence returns w.Reason, which may be a clause, as a sentence. A member's name keeps its case.
func reasonAsSentence(w api.Weights) string {
	text := w.Reason
	if text == "" {
		return ""
	}
	startsWithName := func(m api.MemberWeight) bool { return strings.HasPrefix(text, m.Name+" ") }
	if !slices.ContainsFunc(w.Members, startsWithName) {
		first, size := utf8.DecodeRuneInString(text)
		text = string(unicode.ToUpper(first)) + text[size:]
	}
	if !strings.ContainsAny(text[len(text)-1:], ".?") {
		text += "."
	}
	return text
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
	rows[0] = append(rows[0], "WEIGHT")
	if votes != nil {
		rows[0] = append(rows[0], "SIMILARITY")
	}
	for _, m := range w.Members {
		row := []string{m.Name}
		if w.Labels > 0 {
			row = append(row, labelledScore(m))
		}
		if votes == nil {
			row = append(row, percent(m.Counts))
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
		cells[0] = weightOf(votes[i])
	}
	if i >= 0 && slices.ContainsFunc(votes, func(v api.Vote) bool { return v.Knows > 0 }) {
		cells[1] = percent(votes[i].Knows)
	}
	return cells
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

// showWeightChanges prints what new labelled rows have shown: each member's score, and how its weight moved.
func showWeightChanges(before, after api.Weights, nodeURL string) {
	if len(after.Members) < 2 {
		show(after.NoteList()...)
		return
	}
	if after.Worth.State == api.Measuring {
		const text = "The members are still predicting these rows. To see the new weights: %s weights%s\n"
		fmt.Printf(text, programName(), describe.NodeFlag(nodeURL))
		return
	}
	rows := [][]string{{"NAME", "LABELLED ROWS", "WEIGHT"}}
	for _, m := range after.Members {
		weight := percent(m.Counts)
		if i := slices.IndexFunc(before.Members, func(old api.MemberWeight) bool { return old.Node == m.Node }); i >= 0 {
			if earlier := percent(before.Members[i].Counts); earlier != weight {
				weight += ", was " + earlier
			}
		}
		rows = append(rows, []string{m.Name, labelledScore(m), weight})
	}
	fmt.Println()
	printTable(os.Stdout, rows)
	show(after.NoteList()...)
}

func showWorth(w api.Worth) {
	if w.Text != "" {
		fmt.Printf("%s\n\n", clean(w.Text))
	}
}
