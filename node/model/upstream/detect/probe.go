package detect

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

// A probe sends test rows in one request format, and completes its Detected with what they show.
type probe struct {
	Detected
	app App
	run *Run
	own []ml.Column // the model's features before this detection

	latency  time.Duration // of the fastest request of test
	refusals []error       // for the rows of collect that got one
}

// clone returns a probe whose further samples do not count for p.
func (p *probe) clone() *probe { return new(*p) }

// addSample keeps a reply, and reports whether there was room for it.
func (p *probe) addSample(sample sniff.Sample) (ok bool) {
	p.samples, ok = p.samples.with(sample)
	return ok
}

// send sends a batch of one row.
func (p *probe) send(ctx context.Context, b wire.Batch) (wire.Reply, error) {
	p.app.OnSend(1)
	replies, err := p.Ask(ctx, p.app.Endpoint, b)
	if err != nil {
		return wire.Reply{}, err
	}
	return replies[0], nil
}

// sendOnce is like send, but reuses an earlier reply of the run.
func (p *probe) sendOnce(ctx context.Context, b wire.Batch) (wire.Reply, error) {
	key := string(wire.ToJSON(b.Rows))
	if !p.Traits().Stated { // a run has only one stated request
		key += fmt.Sprintf("%T%[1]q", p.Format)
	}
	if p.BatchSize() > 1 { // a tensor states its type
		for _, in := range b.Inputs {
			key += fmt.Sprint(" ", in.Type)
		}
	}
	return p.run.replies.Do(ctx, key, func(ctx context.Context) (wire.Reply, error) { return p.send(ctx, b) })
}

// ask converts a row, and returns the server's reply to it.
func (p *probe) ask(ctx context.Context, row ml.Row) (wire.Reply, error) {
	request := p.request()
	values, err := request.Values(row)
	if err != nil {
		return wire.Reply{}, err
	}
	return p.sendOnce(ctx, request.Batch(values))
}

// vote returns the server's vote on a row.
func (p *probe) vote(ctx context.Context, row ml.Row) (ml.Prediction, error) {
	reply, err := p.ask(ctx, row)
	if err != nil {
		return ml.Prediction{}, err
	}
	return p.reading().vote(reply)
}

// collect adds the replies to the rows of t to the samples. It returns false if it was interrupted.
func (p *probe) collect(ctx context.Context, t ordering.Trial) bool {
	for i, row := range t.Rows {
		reply, err := p.ask(ctx, row)
		if isInterrupted(ctx, err) {
			return false
		}
		sample := sniff.Sample{Row: row, Reply: reply}
		if t.Answers != nil && t.Answers[i].Label >= 0 {
			sample.Target = &t.Answers[i]
		}
		if err != nil {
			p.refusals = append(p.refusals, err)
		} else if !p.addSample(sample) {
			break
		}
	}
	return true
}

// adapt returns rows, or others if the format has other columns, with values that its schema allows.
func (p *probe) adapt(rows []ml.Row) []ml.Row {
	isReordered := naming.CountCommon(p.own, p.Columns) > 0 && !naming.SameOrder(p.own, p.Columns)
	if len(p.Columns) > 0 && (len(p.Columns) != len(rows[0]) || isReordered) {
		rows = samples(p.Card().Columns)
	}
	rows = ml.CloneRows(rows)
	for i, row := range rows {
		p.Fields.Fit(row, i > 0)
	}
	return rows
}

// test replaces the samples with the replies to the rows, and reports whether the answers differ. It fails if any row
// gets no usable answer.
func (p *probe) test(ctx context.Context, rows []ml.Row) (differ bool, err error) {
	return p.testExactly(ctx, p.adapt(rows))
}

// testExactly is like test, but does not adapt the rows to the format.
func (p *probe) testExactly(ctx context.Context, rows []ml.Row) (differ bool, err error) {
	p.width = len(rows[0])
	p.samples = newSampleSet()
	for i, row := range rows {
		start := time.Now()
		reply, err := p.ask(ctx, row)
		if took := time.Since(start); i == 0 || took < p.latency {
			p.latency = took
		}
		if err != nil {
			return false, err
		}
		p.addSample(sniff.Sample{Row: row, Reply: reply})
		if problem := wire.ErrorIn(reply.Value); problem != nil {
			if _, err := p.reading().answer(reply); err != nil {
				p.samples = newSampleSet()
				return false, problem
			}
		}
	}
	return p.checkSamples()
}

// checkSamples reports whether the answers in the samples differ. It fails if one of them is no usable answer.
func (p *probe) checkSamples() (differ bool, err error) {
	r := p.reading()
	if err := r.check(); err != nil {
		return false, unreadable(p.samples, err)
	}
	answers := r.answers()
	differ = !allEqual(answers)
	// While the classes are unknown, an answer cannot be checked against them. One with several words may be an error
	// message, so reject it if it is long or the same for all rows. Detection runs again once the classes are known.
	label := answers[0].Label
	isUnchecked := !r.card.HasTarget() && p.Fields == nil && p.known.Stated.Reply.Values == nil
	isSentence := strings.ContainsAny(label, " '")
	if isUnchecked && isSentence && (!differ || len(label) > 60) {
		return false, wire.Refuse("the server returned %.200q", label)
	}
	return differ, nil
}

// ignoresInvalidRow reports whether the server repeats its answer for a row that has text in place of each value. A model
// that always predicts the majority class fails on such a row, unlike an app that never reads it.
func (p *probe) ignoresInvalidRow(ctx context.Context) (bool, error) {
	row := slices.Repeat([]any{probeText}, p.width)
	reply, err := p.sendOnce(ctx, wire.Batch{Inputs: make([]ml.Input, p.width), Rows: [][]any{row}})
	if err != nil {
		return false, err
	}
	r := p.reading()
	answer, err := r.answer(reply)
	earlier := r.answers()
	return err == nil && len(earlier) > 0 && reflect.DeepEqual(answer, earlier[0]), err
}

// isInterrupted reports whether a request failed by a timeout or a rate limit, which tells nothing about the model.
func isInterrupted(ctx context.Context, err error) bool {
	no := wire.AsRefusal(err)
	return err != nil && (ctx.Err() != nil || no != nil && no.Busy)
}
