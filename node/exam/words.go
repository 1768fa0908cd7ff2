package exam

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/weigh"
	"caucus/node/weigh/vote"
)

// Why the team is not measured.
const (
	noRows  = "this node has none. Give it your table with --data, or 20 rows with: caucus label"
	fewRows = "there are too few to tell. It takes 20 rows with their answers."
)

func notMeasured(why string) team.Own {
	const text = "The team is not measured on your own rows: "
	return team.Own{Worth: api.Worth{State: api.NotMeasured, Verdict: api.Unknown, Text: text + why}}
}

// whyNobody says why no teammate has taken part in an exam.
func (e *Examiner) whyNobody(v *team.View, own team.Own) string {
	anybody := func(is func(*team.Member) bool) bool {
		return slices.ContainsFunc(v.Voters[1:], func(m *team.Member) bool { return m.CanVote() && is(m) })
	}
	switch {
	case e.votes.failed:
		return "no teammate has answered. This node tries again."
	case len(own.Doubts) > 0:
		return "your teammates seem to mean something else by their labels."
	case anybody(func(m *team.Member) bool { return hasOwnRows(v, m) }):
		return "your teammates have learnt from the same ones, and not all can be tested on those."
	case anybody(func(m *team.Member) bool { return m.MaxRows > 0 }):
		return "your teammates answer only few rows, as language models do."
	case anybody(func(m *team.Member) bool { return m.Lent == nil && e.groups == nil }):
		return "without groups (--groups 0), that takes teammates who lend their models."
	case anybody((*team.Member).CanVote):
		return "your teammates abstain on all of them."
	}
	return "no teammate votes just now."
}

// worth compares the own model with the team. anyone and mine are the answers without and with the own part.
func worth(v *team.View, exam weigh.Exam, part float64, anyone, mine []vote.Result, isBlurred bool) api.Worth {
	w := api.Worth{State: api.Measured, Verdict: api.Unknown, Part: part}
	if !slices.ContainsFunc(exam, func(r weigh.Row) bool { return r.Label != exam[0].Label }) && len(v.Self.Labels) == 1 {
		w.Text = "Your rows have only one label, so they cannot show what the team is worth."
		return w
	}
	if v.For == api.ForAnyone {
		mine = anyone
	}
	score := func(answers []vote.Result) float64 { return stat.Mean(exam.Scores(answers), nil) }
	better := 0
	if len(exam) >= weigh.LeastRows {
		scored := w
		scored.Rows, scored.Number = len(exam), v.Self.Number != nil
		scored.Alone, scored.Together, scored.Anyone = score(exam.Own()), score(mine), score(anyone)
		scored.Text, better = figures(scored, exam.Compare(anyone))
		if isBlurred { // on means, figures are too low, and new rows agreed with only 19 of 44 real owners' "better"
			better = min(better, 0)
		} else {
			w = scored
		}
	}
	switch {
	case better > 0:
		w.Verdict = api.Better
		w.Text += "The team does better on your rows than your model alone."
	case better < 0:
		w.Verdict = api.Worse
		w.Text += whyWorse(v, exam, anyone)
	case isBlurred:
		w.Text += cannotTell + " It is easier to tell if all add --lend, or with labelled rows."
	default:
		w.Text += cannotTell
	}
	if better < 0 || part >= 0.5 { // then the own vote decides
		w.Choice = choice
	}
	return w
}

const (
	cannotTell = "Caucus cannot tell yet whether the team does better on your rows than your model alone."
	choice     = "It matters whose rows you ask about. For your own, add --for me. For anybody's, add --for anyone."
)

// figures shows the figures that a verdict is about. It takes back a verdict that they don't show.
func figures(w api.Worth, better int) (text string, verdict int) {
	team, who := w.Together, "together"
	if better < 0 {
		team, who = w.Anyone, "if your vote counts like the others"
	}
	gain, shown := team-w.Alone, func(x float64) string { return fmt.Sprintf("%.0f %%", 100*x) }
	text = "On your own rows: %s right alone, %s %s. "
	if w.Number {
		gain, shown = -gain, func(x float64) string { return ml.Thousands(ml.Round(x, x/10)) }
		text = "On your own rows: off by %s alone, by %s %s. "
	}
	if better != 0 && (gain*float64(better) <= 0 || shown(team) == shown(w.Alone)) {
		return figures(w, 0)
	}
	return fmt.Sprintf(text, shown(w.Alone), shown(team), who), better
}

// whyWorse says that the team does worse, and names the cause if its numbers are mostly off in one direction.
func whyWorse(v *team.View, exam weigh.Exam, anyone []vote.Result) string {
	high, off := 0.0, 0.0
	for k, row := range exam {
		high += anyone[k].Number - row.Number
		off += math.Abs(anyone[k].Number - row.Number)
	}
	text := "The team does worse on your rows than your model alone"
	if math.Abs(high) > 0.75*off {
		way := map[bool]string{true: "higher", false: "lower"}[high > 0]
		text += fmt.Sprintf(": its numbers for %s are %s than yours", cmp.Or(v.Self.Target, "such rows"), way)
	}
	return text + "."
}
