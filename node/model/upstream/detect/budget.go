package detect

import (
	"context"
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

// A Run is one detection by a node, or all those of one inspection. Its checks share their replies.
type Run struct {
	replies      *wire.Recorder // nil if each request is to be sent anew
	isInspection bool

	countRows sync.Once
	rows      int // see reportRows
}

// NewInspection returns the run in which one app is detected and inspected, perhaps again with other settings for its
// replies. That takes up to 30 requests in all, unless the search for a format is long, or an order or a map of values
// is in doubt. It skips checks that a voting app needs.
func NewInspection() *Run { return &Run{replies: &wire.Recorder{}, isInspection: true} }

// reportRows returns how many training rows the run can afford. The first call decides, so that all checks use the same.
func (p *probe) reportRows(ctx context.Context) int {
	p.run.countRows.Do(func() {
		var trace wire.Trace
		p.clone().collect(wire.WithTrace(ctx, &trace), p.reportTrial(ctx, minReportRows))
		left := (maxInspectRequests - p.run.replies.Requests()) / max(1, trace.Requests)
		p.run.rows = minReportRows + max(0, left-1)/2*2 // one is kept for ignoresInvalidRow; two classes get equally many
	})
	return p.run.rows
}

// affordable returns the number of rows for a check: wanted, or in an inspection as many of them as it can afford.
func (p *probe) affordable(ctx context.Context, wanted int) int {
	if p.run.isInspection {
		return min(wanted, p.reportRows(ctx))
	}
	return wanted
}

// needsOnlySelector reports whether an inspection can end its search at this format, whose replies are no votes: training
// rows confirm a way to read them, and a node with these settings stops here too. A form's page is not enough, since the
// app may also have an API.
func (p *probe) needsOnlySelector(ctx context.Context) bool {
	more := p.clone()
	if card := p.Card(); card.TakesFile() {
		const pictures = 4
		more.collect(ctx, p.known.Training.imageTrial(ctx, card, pictures))
	} else if !p.HasRealNames() || p.samples.list()[0].Reply.IsPage() {
		return false
	}
	if p.Fields == nil && !more.samples.differ() {
		return false
	}
	more.collectForReport(ctx, true)
	isConfirmed := func(s sniff.Suggestion) bool { return s.Rows > 0 && !s.IsInDoubt }
	return slices.ContainsFunc(more.suggestions(false), isConfirmed)
}
