package status

import (
	"context"
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/consensus/history"
	"caucus/node/team"
)

// maxMismatches is how many mismatches with the teammates' tables the doctor lists.
const maxMismatches = 5

// A ModelCheck is the part of a Doctor that looks at the node's own model.
type ModelCheck struct {
	Recent       *history.Recent
	NamesNote    func() (note string, isAdopted bool)    // see Reporter
	OverBaseline func() (_ metric.Lead, isMeasured bool) // compares its out-of-fold predictions with the baseline
	Labels       func() api.Labels
}

// check has the model predict an example row. It also reports mismatches with the teammates' tables.
func (c ModelCheck) check(ctx context.Context, view *team.View) (found []api.Finding) {
	fail := func(what, do string) { found = append(found, withModel.failed(what, do)) }
	model := view.Self.Model
	card := view.Self.Card.Card
	answers, err := model.Predict(ctx, []ml.Row{exampleRow(card)})
	switch {
	case err != nil:
		fail("Prediction fails: "+err.Error(), "Check the model server's log.")
	case len(answers) == 1 && answers[0].Abstain != "":
		const do = "Check its training data. For an app, run: caucus probe URL"
		fail("It abstains on a typical row: "+answers[0].Abstain, do)
	}
	if what := c.whyUseless(card.Facts); what != "" {
		fail(what, "Check that the targets belong to their rows. Otherwise it needs more rows, or better features.")
	}
	if note, isAdopted := c.NamesNote(); note != "" && !isAdopted {
		fail("Its features have no names.", note)
	}
	mismatches := view.Findings()
	for _, mismatch := range mismatches[:min(len(mismatches), maxMismatches)] {
		fail(mismatch.Text, "To compare the members' tables, run: caucus compare --node "+view.Address)
	}
	if err == nil { // if Predict failed, the model's notes would only repeat that error
		for _, note := range c.Recent.Members(view)[0].Notes {
			if !isUsageNote(model, note) {
				fail("Perhaps: "+note, "Compare your features with a teammate's.")
			}
		}
	}
	if len(found) > 0 {
		return found
	}
	return []api.Finding{withModel.passed(describeHealthy(card), c.Labels().Note)}
}

func exampleRow(card ml.Card) ml.Row {
	row := make(ml.Row, len(card.Columns))
	for i, column := range card.Columns {
		row[i] = ml.Parse(column.Example())
	}
	if card.TakesFile() {
		row[0] = images.Sample()
	}
	return row
}

// isUsageNote reports whether a note only says how much an external model was used.
func isUsageNote(model ml.Model, note string) bool {
	external, ok := model.(ml.External)
	return ok && ml.PropertiesOf(external).NotesAreUsage && slices.Contains(external.Notes(), note)
}

// describeHealthy is the reply to withModel if no check has failed.
func describeHealthy(card ml.Card) string {
	what := "No."
	if card.Accuracy > 0 {
		what = fmt.Sprintf("No. Its accuracy is %.0f%%.", 100*card.Accuracy)
	}
	if r := card.AccuracyRange(); r != nil {
		what += fmt.Sprintf(" The sample is small: 95%% CI %.0f to %.0f%%.", 100*r[0], 100*r[1])
	}
	return what
}

// whyUseless says that this node's model is not clearly better than the baseline, or returns "". facts may be nil.
func (c ModelCheck) whyUseless(facts *ml.Facts) string {
	const text = "It is not clearly better than the baseline"
	lead, isMeasured := c.OverBaseline()
	switch {
	case facts.KnowsReliance() && !facts.NoBetter:
	case facts.KnowsReliance() && facts.AUC > 0:
		return fmt.Sprintf("%s: its AUC is %.2f.", text, facts.AUC)
	case facts.KnowsReliance():
		return text + "."
	case isMeasured && !lead.IsSignificant() && lead.Metric != metric.Accuracy:
		return fmt.Sprintf("%s: its %s is %s.", text, lead.Metric.Name(), lead.Metric.Format(lead.Score))
	}
	return ""
}
