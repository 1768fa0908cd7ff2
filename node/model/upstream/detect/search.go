package detect

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// maxRealRows limits the real rows used for format detection. One is too few: it may be unusual or have missing values.
const maxRealRows = 3

// A search looks for a request format that an app accepts. It lasts for one job.
type search struct {
	app      App
	known    *Known
	card     ml.Card // the model card before this search
	question ml.Row
	run      *Run
	history  History
}

func newSearch(job Job) *search {
	return &search{
		app:      job.App,
		known:    job.Before.known,
		card:     job.Before.Card(),
		question: job.Question,
		run:      cmp.Or(job.Inspection, &Run{replies: &wire.Recorder{}}),
		history:  job.History,
	}
}

// newProbe returns a probe for an untested format.
func (s *search) newProbe(c formats.Candidate) *probe { return s.resume(&Detected{Candidate: c}) }

// resume returns a probe that starts from what an earlier one has found.
func (s *search) resume(d *Detected) *probe {
	return &probe{Detected: *s.known.With(d), app: s.app, run: s.run, own: s.card.Columns}
}

func (s *search) metadata() formats.Metadata {
	return formats.Metadata{Server: s.app.Endpoint, Replies: s.run.replies}
}

// findFirst finds and verifies the format of an app that has had none.
func (s *search) findFirst(ctx context.Context) (*probe, error) {
	found, err := s.find(ctx)
	if err == nil {
		found.verify(ctx)
	}
	return found, err
}

// find finds a request format that the server accepts. It tries synthetic rows first, then the user's row, if any.
func (s *search) find(ctx context.Context) (*probe, error) {
	last := *cmp.Or(s.history.current(s.app), &failure{since: time.Now()})
	if !last.inBackoff() {
		found, retryable, err := s.tryFormats(ctx, searchSamples(s.card.Columns))
		if no := wire.AsRefusal(err); no == nil || no.Busy || ctx.Err() != nil {
			s.history.failure = nil
			return found, err
		}
		last.err = err
		last.at = time.Now()
		last.retryable = retryable
		last.outages = s.app.Outages()
	}
	s.history.failure = &last
	if len(s.question) != len(s.card.Columns) || last.retryable == nil || last.realRows == maxRealRows {
		return nil, last.err
	}
	found, _, no := s.choose(ctx, last.retryable, []ml.Row{s.question}) // a synthetic value may have had the wrong type
	if found != nil {
		return found, nil
	}
	if wire.AsRefusal(last.err).Kind != wire.NeedsCodes { // the advice to encode categories is more helpful, so keep it
		last.err = s.notUnderstood(ctx, no)
	}
	last.retryable = nil
	last.realRows++
	return nil, last.err
}

// tryFormats sends rows in each format that the server describes, then in the common ones, and returns one that works. On
// failure, retryable lists the formats that may still work with other values.
func (s *search) tryFormats(ctx context.Context, rows []ml.Row) (_ *probe, retryable []formats.Candidate, _ error) {
	caucus, err := s.metadata().Caucus(ctx, s.known.Given.Labels)
	if err == nil {
		found := s.newProbe(caucus)
		found.width = len(caucus.Columns)
		found.samples = newSampleSet()
		return found, nil, nil
	}
	if no := wire.AsRefusal(err); no == nil || no.Busy {
		return nil, nil, err // the server is unreachable or busy
	}
	if s.card.TakesFile() {
		return s.tryUploads(ctx, nil)
	}
	best, retryable, reason := s.tryCandidates(ctx, rows)
	if best == nil && s.history.attempts != nil && s.history.attempts.isCutShort {
		return nil, retryable, s.notUnderstood(ctx, reason)
	}
	mayRetry := func() bool { return best == nil && !reason.Busy }
	for _, form := range s.otherForms(rows[0]) {
		if !mayRetry() {
			break
		}
		var no *wire.Refusal
		best, _, no = s.choose(ctx, formats.WithForm(form, retryable), rows)
		if no != nil && no.Busy {
			reason = no
		}
	}
	wantsPicture := best != nil && len(best.Fields) == 1 && formats.IsImageField(best.Fields[0].Name)
	if naming.IsNumbered(s.card.Columns) && (wantsPicture || mayRetry()) { // no column names, so it may take pictures
		forPictures, _, _ := s.tryUploads(ctx, nil)
		best = cmp.Or(forPictures, best)
	}
	if mayRetry() && reason.Kind != wire.UnreadOutput {
		var no *wire.Refusal
		best, no = s.tryRealisticRows(ctx, retryable, rows)
		reason = cmp.Or(no, reason)
	}
	if best != nil {
		return best, nil, nil
	}
	if reason.Status == 0 && reason.Kind == wire.NoRoute && s.app.IsDown() {
		return nil, nil, errors.New(reason.Reason)
	}
	if !reason.Busy {
		reason = cmp.Or(s.wantsCodes(ctx, retryable, rows), reason)
	}
	return nil, retryable, s.notUnderstood(ctx, reason)
}

// tryCandidates is choose for all candidates, and for those at "/" if the URL may mean that route.
func (s *search) tryCandidates(ctx context.Context, rows []ml.Row) (*probe, []formats.Candidate, *wire.Refusal) {
	columns := s.card.Columns
	spellings := formats.Spellings(columns, s.known.Training.namesInFile(columns))
	best, refused, reason := s.choose(ctx, s.metadata().Candidates(ctx, columns, spellings), rows)
	if best == nil && reason.Kind == wire.NoRoute && s.known.Stated.IsRoot {
		if atRoot := s.metadata().AtRoot(ctx, columns); atRoot != nil {
			s.history.attempts = nil // they found no route
			return s.choose(ctx, atRoot, rows)
		}
	}
	return best, refused, reason
}

// otherForms returns the forms, apart from the table's, in which a server may accept a row.
func (s *search) otherForms(row ml.Row) (forms []contract.Form) {
	training := s.known.Training
	for j, c := range s.card.Columns {
		value, _ := training.inferredInput(c).Convert(row[j]) // an error gives nil, which differs
		if !slices.Equal(wire.ToJSON(value), wire.ToJSON(row[j])) {
			forms = append(forms, contract.AsParsed)
			break
		}
	}
	if slices.ContainsFunc(s.card.Columns, training.mayBeText) {
		forms = append(forms, contract.AsText)
	}
	return forms
}

// choose tries the request formats and returns one that works. It prefers one that gets different answers for different
// rows, because a server may ignore unknown fields and predict from its defaults. If none works, it returns the formats
// whose URL exists but rejected the request, and the most informative error.
func (s *search) choose(
	ctx context.Context, all []formats.Candidate, rows []ml.Row,
) (_ *probe, refused []formats.Candidate, reason *wire.Refusal) {
	var constant []*probe // they got one answer for all rows
	var probable *probe   // the server seems to have refused only its values
	attempts := &attemptLog{own: s.card.Columns, reasons: map[string]bool{}}
	ignoreFieldErrors := s.card.TakesFile() // once true, field names in errors are ignored; a picture model needs none
	for i := 0; i < len(all); i++ {
		p := s.newProbe(all[i])
		differ, err := p.test(ctx, rows)
		if err == nil && (differ || len(rows) == 1 || p.Fields != nil) {
			return p, nil, nil
		}
		if err == nil {
			constant = append(constant, p)
			continue
		}
		// Treat a network error as a refusal: some servers drop the connection on an unexpected request, but keep running.
		no := cmp.Or(wire.AsRefusal(err), &wire.Refusal{Reason: err.Error()})
		if no.Busy || ctx.Err() != nil {
			return nil, nil, no
		}
		if no.Kind != wire.NoRoute || no.Status == 0 {
			refused = append(refused, all[i])
		}
		if isWrongContentType(no) {
			no.Kind = wire.StatusOnly
		}
		if p.WantsRealRows(no) {
			probable = cmp.Or(probable, p)
		}
		isNewReply := attempts.add(&p.Detected, no)
		if s.run.isInspection && constant == nil && isNewReply && p.needsOnlySelector(ctx) {
			s.history.attempts = &attemptLog{refused: &p.Detected, isCutShort: true}
			return nil, all[i : i+1], no
		}
		if next := p.DescribedBy(no, s.card.Columns); next != nil && !ignoreFieldErrors {
			ignoreFieldErrors = true
			all = slices.Insert(all, i+1, formats.WithFixedFields(s.app.URL, next)...)
		}
	}
	if attempts.reason != nil {
		s.history.attempts = cmp.Or(s.history.attempts, attempts)
	}
	if probable != nil {
		return probable, refused, attempts.reason
	}
	return s.chooseAmongConstant(ctx, constant, refused, attempts.reason), refused, attempts.reason
}

// chooseAmongConstant returns the most plausible of the formats that got one answer for all rows. It returns nil if there
// are none, or if the server reads only one of the refused formats. reason is the most informative error for those, or nil.
func (s *search) chooseAmongConstant(
	ctx context.Context, constant []*probe, refused []formats.Candidate, reason *wire.Refusal,
) *probe {
	best := s.mostPlausible(ctx, constant)
	hasInvalidRows := slices.ContainsFunc(s.card.Columns, func(c ml.Column) bool { return !c.IsFreeText() })
	if best == nil || reason == nil || !hasInvalidRows {
		return best
	}
	if reason.Kind >= wire.WrongLabel || s.refusesOnlyOwnNames(constant, refused) {
		if ignores, _ := best.ignoresInvalidRow(ctx); ignores {
			return nil
		}
	}
	return best
}

// mostPlausible prefers a format whose values the server reads, and then one with the user's column names. It returns nil
// if there are none.
func (s *search) mostPlausible(ctx context.Context, all []*probe) *probe {
	hasProblem := func(p *probe) bool { return p.reading().Reply.Problem != "" }
	if voting := slices.DeleteFunc(slices.Clone(all), hasProblem); len(voting) > 0 {
		all = voting
	}
	if len(all) < 2 {
		return cmp.Or(all...)
	}
	i := slices.IndexFunc(all, func(p *probe) bool {
		ignores, _ := p.ignoresInvalidRow(ctx) // an error shows that it reads the row
		return !ignores
	})
	if i < 0 {
		i = slices.IndexFunc(all, func(p *probe) bool { return naming.SameOrder(p.Columns, s.card.Columns) })
	}
	return all[max(i, 0)]
}
