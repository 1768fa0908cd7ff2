package upstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

// A failure records a format detection in which the server was reachable, but refused every format.
type failure struct {
	err       error
	since, at time.Time           // times of the first and the latest failed detection
	retryable []formats.Candidate // formats that may have failed only because of the synthetic values
	realRows  int                 // number of real rows sent so far to detect the format
	outages   int64               // health.outages after the latest detection
	isFinal   bool                // only a restart of the server or the node can help
}

// maxRealRows limits the real rows used for format detection. One is too few: it may be unusual or have missing values.
const maxRealRows = 3

// inBackoff reports whether it is too early to repeat the detection, which takes over 40 requests. The delay is the time from
// the first failure to the latest, so it doubles with each attempt. It is at least 5 s and at most a minute.
func (f *failure) inBackoff() bool {
	return f.isFinal || time.Since(f.at) < min(max(f.at.Sub(f.since), 5*time.Second), time.Minute)
}

// detectFormat returns the server's cached request format. It searches for it if there is none, or the server may have changed.
func (s *Server) detectFormat(ctx context.Context, question ml.Row) (*candidate, error) {
	if f := s.currentFormat(); f != nil {
		return f, nil
	}
	// The search continues if the caller cancels, so that the next request can use its result.
	found := s.search.DoChan("", func() (any, error) {
		if f := s.currentFormat(); f != nil { // another search has just ended
			return f, nil
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Minute)
		defer cancel()
		f, err := s.findFormat(ctx, question)
		if err == nil {
			s.format.Store(f)
			s.failed.Store(nil)
			s.refused.Store(nil)
			s.outages.Store(s.base.Outages())
		}
		if err == nil || s.format.Load() != nil {
			s.recordError(ctx, err) // the caller may have given up
		}
		return f, err
	})
	select {
	case r := <-found:
		return r.Val.(*candidate), r.Err
	case <-ctx.Done():
		return nil, fmt.Errorf("%s is slow: its request format is still being detected", s.base.Host)
	}
}

// findFormat detects and verifies the request format.
func (s *Server) findFormat(ctx context.Context, question ml.Row) (*candidate, error) {
	if s.stated.request != nil {
		return s.findStated(withTestRun(ctx), question)
	}
	if old := s.format.Load(); old != nil {
		return s.findFormatAgain(ctx, old, question)
	}
	ctx = withTestRun(ctx)
	f, err := s.searchFormat(ctx, question)
	if err == nil {
		s.verify(ctx, f)
	}
	return f, err
}

// lastFailure returns the latest failed detection, or nil if there is none, or the server has restarted since.
func (s *Server) lastFailure() *failure {
	last := s.failed.Load()
	if last != nil && last.outages != s.base.Outages() && !s.IsDown() {
		return nil
	}
	return last
}

// searchFormat finds a request format that the server accepts. It tries synthetic rows first, then the user's row, if any.
func (s *Server) searchFormat(ctx context.Context, question ml.Row) (*candidate, error) {
	columns := s.Card().Columns
	last := *cmp.Or(s.lastFailure(), &failure{since: time.Now()})
	if !last.inBackoff() {
		f, retryable, err := s.tryFormats(ctx, searchSamples(columns))
		if no := wire.AsRefusal(err); no == nil || no.Busy || ctx.Err() != nil {
			s.failed.Store(nil)
			return f, err
		}
		last.err, last.at, last.retryable = err, time.Now(), retryable
		last.outages = s.base.Outages()
	}
	defer s.failed.Store(&last)
	if len(question) != len(columns) || last.retryable == nil || last.realRows == maxRealRows {
		return nil, last.err
	}
	f, _, no := s.choose(ctx, last.retryable, []ml.Row{question}) // retry with the real row: a synthetic value may have had the wrong type
	if f != nil {
		return f, nil
	}
	if wire.AsRefusal(last.err).Kind != wire.NeedsCodes { // an earlier "encode categories as numbers" error is more helpful, so keep it
		last.err = s.notUnderstood(ctx, no)
	}
	last.retryable = nil
	last.realRows++
	return nil, last.err
}

// tryFormats sends rows in each format that the server describes, then in the common ones, and returns one that works. On
// failure, retryable lists the formats that may still work with other values.
func (s *Server) tryFormats(ctx context.Context, rows []ml.Row) (_ *candidate, retryable []formats.Candidate, _ error) {
	switch c, err := s.metadata(ctx).Caucus(ctx, s.given.Labels); {
	case err == nil:
		f := &candidate{Candidate: c, width: len(c.Columns)}
		f.setSamples(nil)
		return f, nil, nil
	case wire.AsRefusal(err) == nil || wire.AsRefusal(err).Busy:
		return nil, nil, err // the server is unreachable or busy
	}
	columns := s.Card().Columns
	if s.Card().TakesFile() {
		return s.tryUploads(ctx, nil)
	}
	all := s.metadata(ctx).Candidates(ctx, columns, s.spellings())
	best, retryable, reason := s.choose(ctx, all, rows)
	if best == nil && reason.Kind == wire.NoRoute && s.stated.isRoot {
		if atRoot := s.metadata(ctx).AtRoot(ctx, columns); atRoot != nil {
			s.attempts.Store(nil) // they found no route
			best, retryable, reason = s.choose(ctx, atRoot, rows)
		}
	}
	retry := func(form contract.Form) {
		var no *wire.Refusal
		best, _, no = s.choose(ctx, formats.WithForm(form, retryable), rows)
		if no != nil && no.Busy {
			reason = no
		}
	}
	if log := s.attempts.Load(); best == nil && log != nil && log.isCutShort {
		return nil, retryable, s.notUnderstood(ctx, reason)
	}
	if best == nil && !reason.Busy && !s.isSentAsParsed(rows[0]) {
		retry(contract.AsParsed)
	}
	if best == nil && !reason.Busy && slices.ContainsFunc(columns, s.mayBeText) {
		retry(contract.AsText)
	}
	wantsPicture := best != nil && len(best.Fields) == 1 && formats.IsImageField(best.Fields[0].Name)
	if naming.IsNumbered(columns) && (wantsPicture || best == nil && !reason.Busy) { // no column names, so it may take pictures
		forPictures, _, _ := s.tryUploads(ctx, nil)
		best = cmp.Or(forPictures, best)
	}
	if best == nil && !reason.Busy && reason.Kind != wire.UnreadOutput {
		var no *wire.Refusal
		best, no = s.tryRealisticRows(ctx, retryable, rows)
		reason = cmp.Or(no, reason)
	}
	if best != nil {
		return best, nil, nil
	}
	if reason.Status == 0 && reason.Kind == wire.NoRoute && s.IsDown() {
		return nil, nil, errors.New(reason.Reason)
	}
	if !reason.Busy {
		reason = cmp.Or(s.wantsCodes(ctx, retryable, rows), reason)
	}
	return nil, retryable, s.notUnderstood(ctx, reason)
}

// choose tries the request formats and returns one that works. It prefers one that gets different answers for different
// rows, because a server may ignore unknown fields and predict from its defaults. If none works, it returns the formats
// whose URL exists but rejected the request, and the most informative error.
func (s *Server) choose(ctx context.Context, all []formats.Candidate, rows []ml.Row) (_ *candidate, refused []formats.Candidate, reason *wire.Refusal) {
	var same []*candidate
	var retryable *candidate
	attempts := attemptLog{reasons: map[string]bool{}}
	ignoreFieldErrors := s.Card().TakesFile() // once true, field names in error replies are ignored; a picture model needs none
	for i := 0; i < len(all); i++ {
		g := candidate{Candidate: all[i]}
		differ, err := s.test(ctx, &g, rows)
		if err == nil && (differ || len(rows) == 1 || g.Fields != nil) {
			return &g, nil, nil
		}
		if err == nil {
			same = append(same, &g)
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
		if g.WantsRealRows(no) {
			retryable = cmp.Or(retryable, &g)
		}
		reason = s.logRefusal(&attempts, &g, no, reason)
		if testRunOf(ctx).isInspection && same == nil && slices.Contains(attempts.answered, &g) && s.needsOnlySelector(ctx, &g) {
			s.attempts.Store(&attemptLog{refused: &g, isCutShort: true})
			return nil, all[i : i+1], no
		}
		if next := g.DescribedBy(no, s.Card().Columns); next != nil && !ignoreFieldErrors {
			ignoreFieldErrors = true
			all = slices.Insert(all, i+1, formats.WithFixedFields(s.base.URL, next)...)
		}
	}
	if reason != nil {
		s.attempts.CompareAndSwap(nil, &attempts)
	}
	if retryable != nil {
		return retryable, refused, reason
	}
	best := s.chooseAmongConstant(ctx, same)
	hasInvalidRows := slices.ContainsFunc(s.Card().Columns, func(c ml.Column) bool { return !c.IsFreeText() })
	if best == nil || reason == nil || !hasInvalidRows {
		return best, refused, reason
	}
	if reason.Kind >= wire.WrongLabel || s.refusesOnlyOwnNames(same, refused) {
		if ignores, _ := s.ignoresInvalidRow(ctx, best); ignores { // the server reads only a format that failed
			return nil, refused, reason
		}
	}
	return best, refused, reason
}

// chooseAmongConstant returns the most plausible of the formats that got one answer for all rows, or nil if there are none.
// It prefers one whose values the server reads, and then one with the user's column names.
func (s *Server) chooseAmongConstant(ctx context.Context, all []*candidate) *candidate {
	hasProblem := func(f *candidate) bool { return s.detected(f).Reply.Problem != "" }
	if voting := slices.DeleteFunc(slices.Clone(all), hasProblem); len(voting) > 0 {
		all = voting
	}
	if len(all) < 2 {
		return cmp.Or(all...)
	}
	i := slices.IndexFunc(all, func(f *candidate) bool {
		ignores, _ := s.ignoresInvalidRow(ctx, f) // an error shows that it reads the row
		return !ignores
	})
	if i < 0 {
		i = slices.IndexFunc(all, func(f *candidate) bool { return naming.SameOrder(f.Columns, s.Card().Columns) })
	}
	return all[max(i, 0)]
}

// test sends each row in format g and reports whether the answers differ. It fails if any row gets no usable answer.
func (s *Server) test(ctx context.Context, g *candidate, rows []ml.Row) (differ bool, err error) {
	return s.testExactly(ctx, g, s.testRows(g, rows))
}

// testExactly is like test, but does not adapt the rows to the format.
func (s *Server) testExactly(ctx context.Context, g *candidate, rows []ml.Row) (differ bool, err error) {
	g.width = len(rows[0])
	g.setSamples(nil)
	for i, row := range rows {
		start := time.Now()
		reply, err := s.askOne(ctx, g, row)
		if took := time.Since(start); i == 0 || took < g.latency {
			g.latency = took
		}
		if err != nil {
			return false, err
		}
		g.addSample(sniff.Sample{Row: row, Reply: reply})
		if problem := wire.ErrorIn(reply.Value); problem != nil {
			if _, err := s.answer(g, reply); err != nil {
				g.setSamples(nil)
				return false, problem
			}
		}
	}
	return s.checkSamples(g)
}
