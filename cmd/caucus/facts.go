package main

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/fit"
	"caucus/node/rows"
)

// fixedAnswer says what one answer for all rows would score. It goes behind the figure of the model.
func fixedAnswer(c ml.Card) string {
	if c.Facts == nil {
		return ""
	}
	text := fmt.Sprintf(" Answering %q for every row would be right in %s of them", c.Facts.Always, percent(c.Facts.Fixed))
	if c.Number != nil {
		text = " Answering the median for every row would be " + offBy(c.Facts.Fixed)
	}
	if c.Facts.NoBetter {
		text += ": the model is not clearly better than one fixed answer"
	}
	return text + "."
}

// about says what a model predicts and how well, what it relies on, what it is made of, and how many rare cases it
// finds. dropped are the columns that its table was read without.
func about(card ml.Card, model ml.Model, dropped []string) []string {
	facts := []string{describe(card)}
	m, ok := model.(*fit.Model)
	if !ok {
		return facts
	}
	madeOf := ""
	card.Facts = m.Facts()
	if m.MadeOf() != "" {
		madeOf = "It is made of " + m.MadeOf() + "."
	}
	var lines []string
	switch f := card.Facts; {
	case f == nil:
		lines = []string{madeOf}
	case f.GiveAway != nil:
		lines = []string{giveAway(card, dropped), rareCases(f.Rare), madeOf}
	default:
		lines = []string{relies(f) + madeOf, rareCases(f.Rare)}
	}
	for _, line := range lines {
		if line != "" {
			facts = append(facts, clean(strings.TrimSpace(line)))
		}
	}
	return facts
}

func relies(f *ml.Facts) string {
	if f.Relies == nil {
		return ""
	}
	return "It relies most on " + rows.WithAnd(f.Relied()) + ". "
}

func giveAway(c ml.Card, dropped []string) string {
	f := c.Facts
	names, score, gives, that := rows.WithAnd(f.GiveAway), percent(f.Alone), "gives", "that"
	if c.Number != nil {
		score = fmt.Sprintf("an R² of %.2f", f.Alone)
	}
	if len(f.GiveAway) > 1 {
		gives, that = "give", "these"
	}
	text := fmt.Sprintf("%s%s alone %s %s", relies(f), names, gives, score)
	if f.Relies != nil && f.Relies[0].Column == f.GiveAway[0] {
		text = fmt.Sprintf("It relies most on %s, which alone %s %s", names, gives, score)
	}
	return fmt.Sprintf("%s. If you won't know %s when you ask: --drop %s", text, that, quote(strings.Join(slices.Concat(dropped, f.GiveAway), ",")))
}

func rareCases(r *ml.Rare) string {
	if r == nil {
		return ""
	}
	text := fmt.Sprintf("It finds %d of %d rare cases (%q).", r.Found, r.Rows, r.Label)
	if 2*r.Found < r.Rows && r.Ranks {
		text += " Its probabilities still rank the rows: caucus consensus FILE --probabilities"
	}
	return text
}
