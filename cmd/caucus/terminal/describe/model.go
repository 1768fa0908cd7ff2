// Package describe puts a model and its team into words for the terminal. It prints nothing.
package describe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"caucus/cmd/caucus/terminal"
	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/internal/plain"
	"caucus/ml"
	"caucus/node/api/shell"
)

// baseline returns a line with the score of a constant prediction, to follow the model's own score.
func baseline(c ml.Card) string {
	if c.Facts == nil {
		return ""
	}
	text := fmt.Sprintf("Baseline (always %q): %s", c.Facts.Always, Percent(c.Facts.Fixed))
	if c.Number != nil {
		text = "Baseline (always the median): " + MAE(c.Facts.Fixed)
	}
	const smallLead = 0.05 // in accuracy, which then does not show what the model is worth
	switch f := c.Facts; {
	case f.NoBetter && f.AUC > 0:
		text += fmt.Sprintf(". The model is not clearly better: its AUC is %.2f", f.AUC)
	case f.NoBetter:
		text += ". The model is not clearly better"
	case f.AUC > 0 && c.Accuracy < f.Fixed+smallLead:
		text += fmt.Sprintf(". The model is better by AUC: %.2f against 0.5", f.AUC)
	}
	return "\n" + plain.Line(text) + "."
}

// LeftOut says which flag (--drop or --ignore) to suggest for leaving out a column, and which columns that flag lists already.
type LeftOut struct {
	Ignores bool // the flag is --ignore, and not --drop
	Columns []string
}

// About returns sentences that describe a model: what it predicts and how well, which features matter most, which
// algorithms it combines, and its recall of a rare class.
func About(card ml.Card, model ml.Model, out LeftOut) []string {
	facts := []string{Model(card)}
	m, ok := model.(ml.BuiltIn)
	if !ok {
		return facts
	}
	madeOf := ""
	card.Facts = m.Facts()
	if m.MadeOf() != "" {
		madeOf = "It uses " + m.MadeOf() + "."
	}
	var lines []string
	switch f := card.Facts; {
	case f == nil:
		lines = []string{madeOf}
	case f.GiveAway != nil:
		lines = []string{leakageWarning(card, out), rareClassRecall(f.Rare), madeOf}
	default:
		lines = []string{topFeatures(f), madeOf, rareClassRecall(f.Rare)}
	}
	for _, line := range lines {
		if line != "" {
			facts = append(facts, plain.Line(strings.TrimSpace(line)))
		}
	}
	return facts
}

func topFeatures(f *ml.Facts) string {
	if f.Relies == nil {
		return ""
	}
	return "Top features: " + phrase.NamesAnd(f.ImportantFeatures()) + ". "
}

func leakageWarning(c ml.Card, out LeftOut) string {
	f := c.Facts
	names, score, gives, that := phrase.NamesAnd(f.GiveAway), "an accuracy of "+Percent(f.Alone), "gives", "it"
	if c.Number != nil {
		score = fmt.Sprintf("an R² of %.2f", f.Alone)
	}
	if len(f.GiveAway) > 1 {
		gives, that = "give", "them"
	}
	text := fmt.Sprintf("%s alone %s %s", names, gives, score)
	if f.Relies != nil && f.Relies[0].Column != f.GiveAway[0] {
		text = topFeatures(f) + text
	}
	return fmt.Sprintf("%s. That is leakage, unless you know %s at prediction time. %s", text, that, out.advice(f.GiveAway))
}

// advice returns the advice to leave out more columns.
func (out LeftOut) advice(more []string) advice.Advice {
	columns := shell.Quote(shell.Columns(slices.Concat(out.Columns, more)))
	if out.Ignores {
		return advice.Ignore(columns)
	}
	return advice.Drop(columns)
}

// Advice returns the advice in the sentences of About.
func Advice(model ml.Model, out LeftOut) []advice.Advice {
	m, ok := model.(ml.BuiltIn)
	if !ok || m.Facts() == nil || m.Facts().GiveAway == nil {
		return nil
	}
	return []advice.Advice{out.advice(m.Facts().GiveAway)}
}

func rareClassRecall(r *ml.Rare) string {
	if r == nil {
		return ""
	}
	text := fmt.Sprintf("Recall of the rare class %q: %d of %d validation rows.", r.Label, r.Found, r.Rows)
	if 2*r.Found < r.Rows && r.Ranks {
		text += " To predict it more often, add --threshold balanced to caucus consensus or evaluate."
	}
	return text
}

// Model says what a model predicts, and how well. The baseline, if known, is on a second line.
func Model(c ml.Card) string {
	what := cmp.Or(c.Target, strings.Join(c.Labels, ", "), "the same as its team")
	if c.IsImageModel() {
		what = "the class of an image"
	}
	text := fmt.Sprintf("It predicts %s with %s", what, c.Kind)
	if c.Number != nil && c.Number.Error > 0 {
		text += ": " + MAE(c.Number.Error)
		// With so few test rows, the standard error of this figure is more than a third of the figure itself.
		if c.Tested > 0 && c.Tested < 20 {
			text += fmt.Sprintf(" (a rough estimate from %d independent rows)", c.Tested)
		}
	}
	if c.Accuracy > 0 {
		text += ": accuracy " + Accuracy(c.Accuracy, c.Balanced, c.AccuracyRange())
	}
	if c.ConsecutiveFolds && c.Tested > 0 {
		text += ", on folds in time order"
	}
	if c.Later != nil {
		text += fmt.Sprintf("; on the newest rows by %s: %s", c.Later.Column, TimeSplitScore(c.Later))
	}
	return plain.Line(text+".") + baseline(c)
}

// Accuracy formats an accuracy, with its confidence interval if there is one. If the model is much worse on rare
// classes, it adds the balanced accuracy, as scikit-learn defines it.
func Accuracy(accuracy, balanced float64, interval []float64) string {
	text := Percent(accuracy)
	if len(interval) == 2 {
		text += fmt.Sprintf(" (95%% CI %.0f to %s)", 100*interval[0], Percent(interval[1]))
	}
	if balanced > 0 && accuracy-balanced >= 0.05 {
		text += ", balanced " + Percent(balanced)
	}
	return text
}

// TimeSplitScore formats a model's error or accuracy on the rows with the latest dates.
func TimeSplitScore(l *ml.Later) string {
	if l.Error > 0 {
		return MAE(l.Error)
	}
	return "accuracy " + Percent(l.Accuracy)
}

// MAE formats a mean absolute error as "MAE 3.2". It shows two digits, like the model card that teammates get.
func MAE(off float64) string { return "MAE " + ml.Thousands(ml.Round(off, off)) }

// ExampleCommand returns the command that asks all models about a typical row. The row has values only for the
// first four columns and for the model's most important features.
func ExampleCommand(card ml.Card) (command string, row []string) {
	command = terminal.Program() + " consensus"
	if card.IsImageModel() {
		return command + " IMAGE.jpg", nil
	}
	for j, c := range card.Columns {
		looksLikeFlag := strings.TrimLeft(c.Name, "-—–") != c.Name // the command line parser also takes a leading — or – for "--"
		if looksLikeFlag || j >= 4 && !slices.Contains(card.Facts.ImportantFeatures(), c.Name) {
			continue
		}
		value := c.Example()
		if card.Rows > 0 && !c.Text && !c.HasRange() && c.Support == 0 { // the card hides this column's range, as too few rows have a value
			value = ""
		}
		row = append(row, c.Name+"="+value)
		command += " " + shell.Quote(c.Name) + "=" + shell.Quote(value)
	}
	return command, row
}

// Percent writes a share as 83%.
func Percent(share float64) string { return fmt.Sprintf("%.0f%%", 100*share) }
