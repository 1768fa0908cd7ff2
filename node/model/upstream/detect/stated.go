package detect

import (
	"cmp"
	"context"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

// This file completes the contract of an app whose owner has stated the request.

// maxStatedRequests limits the test requests, redirects included, to an app whose request and reply are stated.
const maxStatedRequests = 5

// findStated completes the contract of a stated request. If the test rows fail, as made-up values may, each real row
// is tried in their place until one gets a vote.
func (s *search) findStated(ctx context.Context) (*probe, error) {
	if s.history.current(s.app) != nil && s.question != nil {
		if err := s.tryQuestion(ctx); err != nil {
			return nil, err
		}
	}
	p, err := s.tryStated(ctx)
	if p != nil && err != nil {
		s.history.failure = &failure{err: err, outages: s.app.Outages()}
	}
	if err != nil {
		return nil, err
	}
	if s.known.Stated.Reply.Prediction.IsZero() || s.card.TakesFile() {
		p.verify(ctx)
	}
	return p, nil
}

// statedProbe returns a probe for the stated request.
func (s *search) statedProbe() *probe {
	template := s.known.Stated.Request.Template
	p := s.newProbe(formats.Candidate{Format: wire.NewCurlFormat(template)})
	p.width = len(s.card.Columns)
	p.samples = newSampleSet()
	p.forms = map[string]contract.Form{}
	unquoted := template.Unquoted()
	for j, name := range template.Features() {
		form := contract.AsInTable
		if unquoted[name] {
			form = contract.AsParsed
		}
		p.forms[s.card.Columns[j].Name] = form
	}
	return p
}

// statedRows returns test rows for a stated request, the real one first.
func (s *search) statedRows() (rows []ml.Row) {
	if len(s.question) == len(s.card.Columns) {
		rows = append(rows, s.question)
	}
	rows = append(rows, s.known.Training.trainingTrial(s.card, 2).Rows...) // of two classes
	return slices.Concat(rows, samples(s.known.withExamples(s.card.Columns)), s.known.probeRows(s.card))
}

// tryStated sends a few rows in the stated request, to detect the parts of the contract that were left open. The probe is
// nil if the app is down or busy.
func (s *search) tryStated(ctx context.Context) (*probe, error) {
	p := s.statedProbe()
	budget := maxStatedRequests
	cost := 1 // the most requests that a row has taken
	outages := s.app.Outages()
	var firstErr error
	for _, row := range s.statedRows() {
		if budget < cost {
			break
		}
		var trace wire.Trace
		reply, err := p.ask(wire.WithTrace(ctx, &trace), row)
		isUnavailable := s.app.Outages() != outages || isInterrupted(ctx, err)
		if err != nil && isUnavailable {
			return nil, err
		}
		cost = max(cost, trace.Requests)
		budget -= max(1, trace.Requests)
		firstErr = cmp.Or(firstErr, err)
		if err == nil {
			p.addSample(sniff.Sample{Row: row, Reply: reply})
		}
	}
	if p.samples.list() == nil {
		return p, firstErr
	}
	return p, p.reading().publicError()
}

// tryQuestion fails unless the real row gets a reply that can be read.
func (s *search) tryQuestion(ctx context.Context) error {
	p := s.statedProbe()
	reply, err := p.ask(ctx, s.question)
	if err != nil {
		return err
	}
	p.addSample(sniff.Sample{Row: s.question, Reply: reply})
	return p.reading().publicError()
}

// publicError returns why the samples cannot be read, without any text from them, or nil if they can.
func (r reading) publicError() error {
	if r.err == nil {
		return nil
	}
	return wire.RefusePublicly("%v", contract.WithoutQuote(r.err, r.samples[0].Reply))
}
