package upstream

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/node/api/shell"
)

// This file verifies a request format that the server accepts. A server can answer every request, and yet ignore the row,
// read the columns in another order, or list its probabilities in another order. Training rows go only to a server on this
// machine; any other gets synthetic rows.

const (
	probeRows     = 12
	probeText     = "caucus-probe" // an invalid value
	verifyTimeout = 15 * time.Second
	slowRequest   = time.Second // a slower server is judged by the rows of format detection alone
)

// A verification holds what the trial of a request format has shown.
type verification struct {
	answers     []answer      // to the rows of detection, and to the probe rows
	latency     time.Duration // of the fastest request
	style       replyStyle
	ignoresRow  bool
	unfinished  string      // the check that a timeout or a rate limit has cut short, or ""
	order       verdict     // on the columns that are sent by position
	betterOrder []ml.Column // for wrongOrder, if one was found
	classOrder  []string    // the classes in the order of the server's class indexes, if training rows have been tried

	forms   map[string]cellForm // overrides candidate.form, by column name; see verifyTypes
	untyped []string            // numeric columns that the server seems to take for categories, of a type that only a table could tell
}

// verify completes f.verification. The most important checks come first, since a slow server may not get through all.
func (s *Server) verify(ctx context.Context, f *candidate) {
	f.numbering, f.warning = s.tryPictures(ctx, f)
	if is[caucus](f) || s.cardOf(f).TakesFile() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	if f.fields == nil && allEqual(f.answers) {
		var err error
		f.ignoresRow, err = s.ignoresInvalidRow(ctx, f)
		if isInterrupted(ctx, err) {
			f.unfinished = "whether the server reads its input"
			return
		}
	}
	isSlow := f.latency >= slowRequest
	if mayHaveStyle(f.answers, s.cardOf(f).Labels) || !isSlow && (f.ignoresRow || slices.ContainsFunc(f.answers, answer.hasLabelAndScores)) {
		if !s.askProbeRows(ctx, f) {
			f.unfinished = "the server's class order and value types"
		}
	}
	if f.style = styleOf(f.answers); f.unfinished != "" {
		return
	}
	if isSlow {
		s.assumeTypes(ctx, f)
		return
	}
	s.verifyTypes(ctx, f)
	if ctx.Err() != nil {
		f.unfinished = "which value types the server expects"
		return
	}
	if f.ignoresRow && len(f.forms) > 0 { // it may have taken every value for an unknown category
		f.style = replyStyle{} // f.answers are kept as they came
		s.askProbeRows(ctx, f)
		f.style = styleOf(f.answers)
	}
	if !f.ignoresRow && !s.ordered {
		f.order, f.betterOrder = s.verifyOrder(ctx, f)
	}
	if !f.ignoresRow && f.order != wrongOrder {
		f.classOrder = s.verifyClasses(ctx, f)
	}
}

// askProbeRows adds to f.answers, and clears f.ignoresRow if they differ. It returns false if it was interrupted.
func (s *Server) askProbeRows(ctx context.Context, f *candidate) bool {
	for _, row := range s.probeRows(s.cardOf(f)) {
		a, err := s.askOne(ctx, f, row)
		if isInterrupted(ctx, err) {
			return false
		}
		if err == nil {
			f.answers = append(f.answers, a)
			f.ignoresRow = f.ignoresRow && allEqual(f.answers)
		}
	}
	return true
}

// isInterrupted reports whether a request failed by a timeout or a rate limit, which tells nothing about the model.
func isInterrupted(ctx context.Context, err error) bool {
	no := asRefusal(err)
	return err != nil && (ctx.Err() != nil || no != nil && no.busy)
}

func allEqual(answers []answer) bool {
	return every(answers, func(a answer) bool { return reflect.DeepEqual(a, answers[0]) })
}

// ignoresInvalidRow reports whether the server repeats its answer for a row that has text in place of each value. A model
// that always predicts the majority class fails on such a row, unlike an app that never reads it.
func (s *Server) ignoresInvalidRow(ctx context.Context, f *candidate) (bool, error) {
	row := slices.Repeat([]any{probeText}, f.width)
	a, err := s.sendOne(ctx, f, batch{make([]ml.Input, f.width), [][]any{row}})
	return err == nil && len(f.answers) > 0 && reflect.DeepEqual(a, f.answers[0]), err
}

// probeRows returns rows that should get different predictions: training rows if possible, or else a mix of extremes and midpoints.
func (s *Server) probeRows(card ml.Card) []ml.Row {
	rows := s.trainingTrial(card, probeRows).rows
	extremes, random := samples(card.Columns), rand.New(rand.NewPCG(1, 2))
	for len(rows) < probeRows {
		row := make(ml.Row, len(card.Columns))
		for j, c := range card.Columns {
			row[j] = extremes[random.IntN(2)][j]
			if c.Min < c.Max && c.Date == "" && random.IntN(3) == 0 {
				row[j] = ml.Number(c.Min + math.Floor((c.Max-c.Min)/2))
			}
		}
		rows = append(rows, row)
	}
	return rows
}

func (a answer) hasLabelAndScores() bool { return a.label != "" && a.scores != nil }

// scoresContradict reports whether unnamed probabilities cannot be in the order of labels. That is so if a class is mostly
// not the most probable one when it is predicted, and is then no more probable than otherwise. A decision threshold explains
// only the former.
func (v verification) scoresContradict(labels []string) bool {
	predicted, scores := v.scoredAnswers(labels)
	for _, class := range slices.Compact(slices.Sorted(slices.Values(predicted))) {
		var when, otherwise []float64
		highest := 0
		for i, list := range scores {
			if predicted[i] != class {
				otherwise = append(otherwise, list[class])
				continue
			}
			when = append(when, list[class])
			if list[class] == slices.Max(list) {
				highest++
			}
		}
		if 2*highest < len(when) && otherwise != nil && stat.Mean(when, nil) <= stat.Mean(otherwise, nil) {
			return true
		}
	}
	return false
}

// scoredAnswers returns the predicted class and the unnamed probabilities of each answer that has both.
func (v verification) scoredAnswers(labels []string) (predicted []int, scores [][]float64) {
	for _, a := range v.answers {
		if !a.hasLabelAndScores() {
			continue
		}
		if p := v.style.resolve(a, labels).toClass(labels); p.Probabilities != nil {
			predicted = append(predicted, p.Label)
			scores = append(scores, p.Probabilities)
		}
	}
	return predicted, scores
}

// scoreOrder returns the labels in the order of the probabilities, or nil if the answers do not determine it.
func (v verification) scoreOrder(labels []string) []string {
	order := make([]string, len(labels))
	predicted, scores := v.scoredAnswers(labels)
	for i, class := range predicted {
		highest := floats.MaxIdx(scores[i])
		if order[highest] != labels[class] && (order[highest] != "" || slices.Contains(order, labels[class])) {
			return nil
		}
		order[highest] = labels[class]
	}
	if slices.Contains(order, "") {
		return nil
	}
	return order
}

// warnings describes what verify has found: the cause, and the flag that fixes it.
func (s *Server) warnings(f *candidate) (notes []string) {
	if f.ignoresRow {
		return []string{"the server seems to ignore its input: every test row, even an invalid one, gets the same prediction. " +
			"Remove example values from the URL, or give its field names with --feature-names"}
	}
	if f.unfinished != "" {
		notes = append(notes, "verification is unfinished: the server was too slow or busy to test "+f.unfinished+
			". Compare a few votes with its own predictions")
	}
	card := s.cardOf(f)
	if note := s.orderWarning(f); note != "" {
		notes = append(notes, note)
	}
	if f.untyped != nil {
		const text = "the server gets numbers for %s, without units or leading zeros. If its model takes strings there, give its training table with --data"
		notes = append(notes, fmt.Sprintf(text, strings.Join(f.untyped[:min(len(f.untyped), 12)], ", ")))
	}
	if fixed := fixedColumns(s.base.URL, s.given.Columns); fixed != nil {
		notes = append(notes, fmt.Sprintf("the URL sets %s for every row. If that is an example, remove it from --upstream", strings.Join(fixed, ", ")))
	}
	if !card.TakesFile() && f.scoresContradict(card.Labels) {
		notes = append(notes, "the server's probabilities contradict the class that it predicts, so only the class counts. "+
			"Give the order of its probabilities with"+listFlag("label-names", f.scoreOrder(card.Labels)))
	} else if f.style.countsFromOne(card.Labels) {
		notes = append(notes, countFromZero)
	} else if f.classOrder != nil && !slices.Equal(f.classOrder, card.Labels) {
		notes = append(notes, "the server predicts your table far better with its classes in another order. "+
			"If it returns class indexes, give their order with"+listFlag("label-names", f.classOrder))
	}
	return notes
}

func (s *Server) orderWarning(f *candidate) string {
	switch {
	case s.ordered || f.order == rightOrder:
		return ""
	case f.betterOrder != nil:
		return "the server reads features by position, and scores clearly better on your table in another order. " +
			"Give its training order, perhaps" + listFlag("feature-names", ml.Names(f.betterOrder))
	case !isNumbered(f.columns):
		return s.Pairing()
	case f.order == wrongOrder:
		return "the server reads features by position, and predicts your table far worse than a single feature does. " +
			"Check the order of its features (--feature-names) and classes (--label-names)"
	case f.order == untried && s.table != nil && len(s.byPosition(f)) > 1:
		return "the feature order is not verified: the server gets your table's order. Confirm or change it with --feature-names"
	}
	return ""
}

// listFlag returns " --name", followed by the values if there are any that a shell can take.
func listFlag(name string, values []string) string {
	if flag := shell.Flag(name, strings.Join(values, ",")); flag != "" {
		return flag
	}
	return " --" + name
}
