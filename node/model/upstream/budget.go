package upstream

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

// This file keeps test requests few, since an app may limit, bill or store them.

const (
	maxInspectRequests = 30
	minReportRows      = 8
)

// A testRun is one detection by a node, or all those of one inspection. Its checks share their replies.
type testRun struct {
	wire.Recorder
	isInspection bool

	countRows sync.Once
	rows      int // see reportRows
}

type testRunKey struct{}

// ForInspection returns a context in which to Open and Inspect one server, perhaps again with other Options.Reply. That
// takes up to 30 requests in all, unless the search for a format is long, or an order or a map of values is in doubt.
// Such a Server skips checks that a voting one needs.
func ForInspection(ctx context.Context) context.Context {
	return context.WithValue(ctx, testRunKey{}, &testRun{isInspection: true})
}

// withTestRun starts a run, unless ctx has one.
func withTestRun(ctx context.Context) context.Context {
	return context.WithValue(ctx, testRunKey{}, testRunOf(ctx))
}

// testRunOf returns the run of ctx, or else a new one.
func testRunOf(ctx context.Context) *testRun {
	if run, ok := ctx.Value(testRunKey{}).(*testRun); ok {
		return run
	}
	return &testRun{}
}

// reportRows returns how many training rows the run can afford. The first call decides, so that all checks use the same.
func (s *Server) reportRows(ctx context.Context, f *candidate) int {
	run := testRunOf(ctx)
	run.countRows.Do(func() {
		var trace wire.Trace
		known := *f
		s.collect(wire.WithTrace(ctx, &trace), &known, s.reportTrial(ctx, f, minReportRows))
		left := (maxInspectRequests - run.Requests()) / max(1, trace.Requests)
		run.rows = minReportRows + max(0, left-1)/2*2 // one is kept for ignoresInvalidRow; two classes get equally many
	})
	return run.rows
}

// testSize returns the number of rows for a check: wanted, or in an inspection as many of them as it can afford.
func (s *Server) testSize(ctx context.Context, f *candidate, wanted int) int {
	if testRunOf(ctx).isInspection {
		return min(wanted, s.reportRows(ctx, f))
	}
	return wanted
}

// needsOnlySelector reports whether an inspection can end its search at f, whose replies are no votes: training rows
// confirm a way to read them, and a node with these settings stops at f too. A form's page is not enough, since the app
// may also have an API.
func (s *Server) needsOnlySelector(ctx context.Context, f *candidate) bool {
	more := *f
	if card := s.cardOf(f); card.TakesFile() {
		const pictures = 4
		s.collect(ctx, &more, s.imageTrial(ctx, card, pictures))
	} else if !f.HasRealNames() || f.samples()[0].Reply.IsPage() {
		return false
	}
	if f.Fields == nil && !more.repliesDiffer() {
		return false
	}
	s.collectForReport(ctx, &more, true)
	return slices.ContainsFunc(s.suggestions(&more, false), func(x sniff.Suggestion) bool { return x.Rows > 0 && !x.IsInDoubt })
}

// sendOnce is like sendOne, but reuses an earlier reply of the run.
func (s *Server) sendOnce(ctx context.Context, f *candidate, b wire.Batch) (wire.Reply, error) {
	key := string(wire.ToJSON(b.Rows))
	if !f.Traits().Stated { // a run has only one of these
		key += fmt.Sprintf("%T%[1]q", f.Format)
	}
	for _, in := range b.Inputs {
		if f.BatchSize() > 1 { // a tensor states its type
			key += fmt.Sprint(" ", in.Type)
		}
	}
	return testRunOf(ctx).Do(ctx, key, func(ctx context.Context) (wire.Reply, error) { return s.sendOne(ctx, f, b) })
}
