package upstream

import (
	"context"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/wire"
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
	replies     *sampleSet    // to the rows of detection and verification
	refusals    []error       // for the rows of verification that got one
	latency     time.Duration // of the fastest request
	ignoresRow  bool
	isConstant  bool             // training rows of all classes got the same prediction
	unfinished  string           // the check that a timeout or a rate limit has cut short, or ""
	order       ordering.Verdict // on the columns that are sent by position
	betterOrder []ml.Column      // for ordering.Wrong, if one was found
	classOrder  []string         // the classes in the order of the server's class indexes, if training rows have been tried

	forms   map[string]contract.Form // overrides candidate.form, by column name; see verifyTypes
	untried []string                 // columns with several possible forms, which an inspection has not tested
	untyped []string                 // numeric columns that the server seems to take for categories, of a type that only a table could tell
}

// verify completes f.verification. The most important checks come first, since a slow server may not get through all.
func (s *Server) verify(ctx context.Context, f *candidate) {
	ctx = withTestRun(ctx)
	needsTypes := !testRunOf(ctx).isInspection || s.dependsOnTypes(ctx, f)
	f.numbering, f.warning = s.tryImages(ctx, f)
	if f.Traits().SelfDescribing || s.cardOf(f).TakesFile() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	if f.Fields == nil && allEqual(s.answers(f)) {
		var err error
		f.ignoresRow, err = s.ignoresInvalidRow(ctx, f)
		if isInterrupted(ctx, err) {
			f.unfinished = "whether the server reads its input"
			return
		}
	}
	if !s.verifyReply(ctx, f) {
		f.unfinished = "the server's class order and value types"
		return
	}
	if s.detected(f).Reply.Problem != "" {
		return
	}
	if f.Traits().Stated { // its types and order are stated
		f.classOrder, f.isConstant = s.verifyClasses(ctx, f)
		return
	}
	if f.latency >= slowRequest {
		s.assumeTypes(ctx, f)
		return
	}
	s.verifyTypes(ctx, f, needsTypes)
	if ctx.Err() != nil {
		f.unfinished = "which value types the server expects"
		return
	}
	if f.ignoresRow && len(f.forms) > 0 { // it may have taken every value for an unknown category
		s.askProbeRows(ctx, f)
	}
	if !f.ignoresRow && !s.ordered {
		f.order, f.betterOrder = s.verifyOrder(ctx, f)
	}
	if !f.ignoresRow && f.order != ordering.Wrong {
		f.classOrder, f.isConstant = s.verifyClasses(ctx, f)
	}
}

// dependsOnTypes reports whether an inspection needs the costly test of value types: to check the order of the features,
// or because all rows get one reply. Its rows come before the time limit of verify, so they can wait out a rate limit.
func (s *Server) dependsOnTypes(ctx context.Context, f *candidate) bool {
	if f.latency >= slowRequest {
		return false
	}
	more := *f
	s.collect(ctx, &more, s.reportTrial(ctx, f, s.reportRows(ctx, f)))
	return allEqual(s.answers(&more)) || !s.ordered && len(s.byPosition(f)) > 1
}

// askProbeRows adds samples, and clears f.ignoresRow if their answers differ. It returns false if it was interrupted.
func (s *Server) askProbeRows(ctx context.Context, f *candidate) bool {
	isComplete := s.collect(ctx, f, ordering.Trial{Rows: s.variedRows(s.cardOf(f), s.testSize(ctx, f, probeRows))})
	f.ignoresRow = f.ignoresRow && allEqual(s.answers(f))
	return isComplete
}

// verifyReply collects the samples that detecting the reply needs. It returns false if it was interrupted.
func (s *Server) verifyReply(ctx context.Context, f *candidate) bool {
	isFast := f.latency < slowRequest
	hasLabelAndScores := func(a contract.RawPrediction) bool { return a.Label != "" && (a.Scores != nil || a.Named != nil) }
	isSuspect := f.ignoresRow || f.samples() == nil || slices.ContainsFunc(s.answers(f), hasLabelAndScores)
	needsSamples := s.detected(f).NeedsSamples || isFast && isSuspect
	if needsSamples && !s.askProbeRows(ctx, f) {
		return false
	}
	if isFast && s.detected(f).NeedsTargets {
		limited, cancel := context.WithTimeout(ctx, verifyTimeout/3) // leave time for the other checks
		defer cancel()
		s.collect(limited, f, s.trainingTrial(s.cardOf(f), s.testSize(ctx, f, labelledRows)))
	}
	return true
}

// isInterrupted reports whether a request failed by a timeout or a rate limit, which tells nothing about the model.
func isInterrupted(ctx context.Context, err error) bool {
	no := wire.AsRefusal(err)
	return err != nil && (ctx.Err() != nil || no != nil && no.Busy)
}

func allEqual(answers []contract.RawPrediction) bool {
	return !slices.ContainsFunc(answers, func(a contract.RawPrediction) bool { return !reflect.DeepEqual(a, answers[0]) })
}

// ignoresInvalidRow reports whether the server repeats its answer for a row that has text in place of each value. A model
// that always predicts the majority class fails on such a row, unlike an app that never reads it.
func (s *Server) ignoresInvalidRow(ctx context.Context, f *candidate) (bool, error) {
	row := slices.Repeat([]any{probeText}, f.width)
	reply, err := s.sendOnce(ctx, f, wire.Batch{Inputs: make([]ml.Input, f.width), Rows: [][]any{row}})
	if err != nil {
		return false, err
	}
	a, err := s.answer(f, reply)
	earlier := s.answers(f)
	return err == nil && len(earlier) > 0 && reflect.DeepEqual(a, earlier[0]), err
}

func (s *Server) probeRows(card ml.Card) []ml.Row { return s.variedRows(card, probeRows) }

// variedRows returns n rows that should get different predictions: training rows if possible, or else a mix of extremes and midpoints.
func (s *Server) variedRows(card ml.Card, n int) []ml.Row {
	rows := s.trainingTrial(card, n).Rows
	card.Columns = s.withExamples(card.Columns)
	extremes, random := samples(card.Columns), rand.New(rand.NewPCG(1, 2))
	for len(rows) < n {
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
