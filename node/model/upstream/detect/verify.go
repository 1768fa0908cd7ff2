package detect

import (
	"context"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/ordering"
)

// This file verifies a request format that the server accepts. A server can answer every request, and yet ignore the row,
// read the columns in another order, or list its probabilities in another order. Training rows go only to a server on this
// machine; any other gets synthetic rows.

const (
	probeRows    = 12
	probeText    = "caucus-probe" // an invalid value
	labelledRows = 100            // training rows that may settle an ambiguous reply
	slowRequest  = time.Second    // a slower server is judged by the rows of format detection alone
)

// VerifyTimeout limits the verification of a format.
const VerifyTimeout = 15 * time.Second

// A verification holds what the trial of a request format has shown.
type verification struct {
	samples     *sampleSet // the replies to the rows of detection and verification
	ignoresRow  bool
	isConstant  bool             // training rows of all classes got the same prediction
	unfinished  string           // the check that a timeout or a rate limit has cut short, or ""
	order       ordering.Verdict // on the columns that are sent by position
	betterOrder []ml.Column      // for ordering.Wrong, if one was found
	classOrder  []string         // the classes in the order of the server's class indexes, if training rows have been tried

	forms   map[string]contract.Form // overrides Candidate.Form, by column name; see verifyTypes
	untried []string                 // columns with several possible forms, which an inspection has not tested
	untyped []string                 // numeric columns that seem to be categories, whose type only a table could tell
}

// verify completes the verification. The most important checks come first, since a slow server may not get through all.
func (p *probe) verify(ctx context.Context) {
	needsTypes := !p.run.isInspection || p.dependsOnTypes(ctx)
	p.numbering, p.imageWarning = p.tryImages(ctx)
	if p.Traits().SelfDescribing || p.Card().TakesFile() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, VerifyTimeout)
	defer cancel()
	if p.Fields == nil && allEqual(p.reading().answers()) {
		var err error
		p.ignoresRow, err = p.ignoresInvalidRow(ctx)
		if isInterrupted(ctx, err) {
			p.unfinished = "whether the server reads its input"
			return
		}
	}
	if !p.verifyReply(ctx) {
		p.unfinished = "the server's class order and value types"
		return
	}
	if p.reading().Reply.Problem != "" {
		return
	}
	if p.Traits().Stated { // its types and order are stated
		p.classOrder, p.isConstant = p.verifyClasses(ctx)
		return
	}
	if p.latency >= slowRequest {
		p.assumeTypes(ctx)
		return
	}
	p.verifyTypes(ctx, needsTypes)
	if ctx.Err() != nil {
		p.unfinished = "which value types the server expects"
		return
	}
	if p.ignoresRow && len(p.forms) > 0 { // it may have taken every value for an unknown category
		p.askProbeRows(ctx)
	}
	if !p.ignoresRow && !p.known.Ordered {
		p.order, p.betterOrder = p.verifyOrder(ctx)
	}
	if !p.ignoresRow && p.order != ordering.Wrong {
		p.classOrder, p.isConstant = p.verifyClasses(ctx)
	}
}

// dependsOnTypes reports whether an inspection needs the costly test of value types: to check the order of the features,
// or because all rows get one reply. Its rows come before the time limit of verify, so they can wait out a rate limit.
func (p *probe) dependsOnTypes(ctx context.Context) bool {
	if p.latency >= slowRequest {
		return false
	}
	more := p.clone()
	more.collect(ctx, p.reportTrial(ctx, p.reportRows(ctx)))
	needsOrder := !p.known.Ordered && len(p.byPosition()) > 1
	return needsOrder || allEqual(more.reading().answers())
}

// askProbeRows adds samples, and clears p.ignoresRow if their answers differ. It returns false if it was interrupted.
func (p *probe) askProbeRows(ctx context.Context) bool {
	rows := p.known.variedRows(p.Card(), p.affordable(ctx, probeRows))
	isComplete := p.collect(ctx, ordering.Trial{Rows: rows})
	p.ignoresRow = p.ignoresRow && allEqual(p.reading().answers())
	return isComplete
}

// verifyReply collects the samples that detecting the reply needs. It returns false if it was interrupted.
func (p *probe) verifyReply(ctx context.Context) bool {
	isFast := p.latency < slowRequest
	hasLabelAndScores := func(a contract.RawPrediction) bool { return a.Label != "" && (a.Scores != nil || a.Named != nil) }
	isSuspect := p.ignoresRow || p.samples.list() == nil || slices.ContainsFunc(p.reading().answers(), hasLabelAndScores)
	needsSamples := p.reading().NeedsSamples || isFast && isSuspect
	if needsSamples && !p.askProbeRows(ctx) {
		return false
	}
	if isFast && p.reading().NeedsTargets {
		limited, cancel := context.WithTimeout(ctx, VerifyTimeout/3) // leave time for the other checks
		defer cancel()
		p.collect(limited, p.known.Training.trainingTrial(p.Card(), p.affordable(ctx, labelledRows)))
	}
	return true
}
