package upstream

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

// A Report shows an app's owner one request, its reply, and how that is read. It has no credentials.
type Report struct {
	Request  curl.Request // empty if nothing was sent
	Status   int
	Redirect string
	IsPage   bool
	Reply    []string // its lines; of a page, the visible texts that differ between rows, if any do

	Warnings []string // about the request

	Answer contract.RawPrediction
	Vote   ml.Prediction
	Err    error // why the app does not vote

	Suggestions   []sniff.Suggestion // if it does not
	Probabilities []string           // selectors of unread probabilities, if it votes without any
	Untyped       []string           // features whose value types only a node tests

	Tried      int       // test rows that got a reply
	Refused    []string  // the error for each of the others
	Unread     []string  // why some replies are no votes
	Losses     []float64 // for each vote on a training row: its absolute error, or 1 for a wrong class
	IsConstant bool      // they all got the same answer
}

// Inspect sends test rows, and reports on them. See also ForInspection.
func (s *Server) Inspect(ctx context.Context) Report {
	ctx = withTestRun(ctx)
	found, err := s.format.Load(), error(nil)
	if last := s.lastFailure(); found == nil && last != nil {
		err = last.err
	} else if found == nil {
		found, err = s.detectFormat(ctx, nil) // wait for a slow server
	}
	report := Report{Err: err}
	for i, f := range s.inspected(found, err) {
		next := s.inspect(ctx, f, err)
		if i == 0 || next.Suggestions != nil {
			report = next
		}
		if report.Suggestions != nil {
			break
		}
	}
	return report
}

// inspected returns the format that was found, or else the ones that came closest.
func (s *Server) inspected(found *candidate, err error) []*candidate {
	attempts := s.attempts.Load()
	switch {
	case found != nil:
		return []*candidate{found}
	case wire.AsRefusal(err) == nil, wire.AsRefusal(err).Busy:
		return nil
	case s.stated.request != nil:
		return []*candidate{s.statedCandidate()}
	case attempts == nil:
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(attempts.answered), func(f *candidate) bool { return f == attempts.refused })
	return slices.Insert(others, 0, attempts.refused)
}

// inspect reports on one format. failure is the error of detection, or nil if f was found.
func (s *Server) inspect(ctx context.Context, f *candidate, failure error) Report {
	card := s.cardOf(f)
	more := *f
	more.refusals = nil
	if failure == nil || f.samples() != nil || f.Traits().Stated {
		s.collectForReport(ctx, &more, failure != nil)
	}
	report := Report{Tried: len(more.samples()), Untyped: f.untried}
	for _, err := range more.refusals {
		report.Refused = append(report.Refused, s.explain(err))
	}
	if s.stated.request != nil {
		report.Warnings = s.stated.request.warnings
	} else if note := s.Lacking(); note != "" {
		report.Warnings = []string{note}
	} else if note := s.Withheld(); note != "" {
		report.Warnings = []string{note}
	}
	row := s.reportTrial(ctx, f, 1).Rows[0]
	if failure != nil && !f.Traits().Stated && more.samples() == nil {
		row = s.testRows(f, searchSamples(card.Columns))[0] // the error is about this one
	}
	if failure != nil || f.samples() == nil {
		f = &more
	}
	var answers []contract.RawPrediction
	for _, sample := range slices.Backward(more.samples()) {
		a, vote, err := s.interpret(f, sample.Reply)
		if err == nil && sample.Target != nil {
			report.Losses = append(report.Losses, sniff.Loss(vote, sample.Target))
		}
		if err == nil {
			row = sample.Row
			answers = append(answers, a)
		} else {
			report.Unread = append(report.Unread, s.redactMessage(err.Error()))
		}
	}
	report.IsConstant = len(answers) > 1 && allEqual(answers) || report.Tried > 1 && !more.repliesDiffer()
	s.exchange(ctx, f, row, more.samples(), &report)
	if failure != nil && (report.Err == nil || !f.Traits().Stated) {
		report.Err = s.redactError(failure)
	}
	if report.Err != nil || report.Unread != nil {
		report.Suggestions = s.suggestions(&more, report.Err == nil)
	}
	if report.Err == nil && s.stated.settings.Probabilities == "" {
		found := sniff.UnreadProbabilities(s.evidence(&more))
		report.Probabilities = slices.DeleteFunc(found, s.stated.secrets.AreIn)
	}
	return report
}

// collectForReport replaces the samples with the replies to the rows of a report. To map an app's values, each class
// needs a few, and more follow while the map is in doubt.
func (s *Server) collectForReport(ctx context.Context, f *candidate, mayNeedMap bool) {
	const rowsPerClass = 4
	timeout := 2 * verifyTimeout
	if wire.WaitsOutRateLimit(ctx) {
		timeout += wire.RateLimitWait
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	n := s.reportRows(ctx, f)
	if classes := len(s.cardOf(f).Labels); mayNeedMap && classes <= maxTrialClasses {
		n = max(n, rowsPerClass*classes)
	}
	found := *f
	for ; ; n = min(n+minReportRows, classTrialRows) {
		f.setSamples(nil)
		f.refusals = nil
		t := s.reportTrial(ctx, f, n) // it includes the smaller ones, whose replies the run has
		if !s.collect(ctx, f, t) || n >= classTrialRows || len(t.Answers) < n {
			break
		}
		isUnread := func(x sniff.Sample) bool {
			_, _, err := s.interpret(&found, x.Reply)
			return err != nil
		}
		needsSettings := mayNeedMap || slices.ContainsFunc(f.samples(), isUnread)
		if !needsSettings || !s.needsMoreRows(f) {
			break
		}
	}
	testRunOf(ctx).rows = n
}

// needsMoreRows reports whether the samples leave a suggestion in doubt, or are too few to show a rare class.
func (s *Server) needsMoreRows(f *candidate) bool {
	all := s.suggestions(f, false)
	if len(all) == 0 {
		return f.samples() != nil && len(f.samples())+len(f.refusals) < 2*minReportRows
	}
	return slices.ContainsFunc(all, func(x sniff.Suggestion) bool { return x.IsInDoubt })
}

// reportTrial returns up to n training rows, or else some made-up ones.
func (s *Server) reportTrial(ctx context.Context, f *candidate, n int) ordering.Trial {
	card := s.cardOf(f)
	t := s.tableTrial(card, n)
	if card.TakesFile() {
		t = s.imageTrial(ctx, card, n)
	}
	if t.Rows == nil {
		t.Rows = s.testRows(f, samples(s.withExamples(card.Columns)))
		t.Rows = append(t.Rows, s.variedRows(card, min(n, probeRows))...)
	}
	return t
}

// tableTrial returns training rows as a node would get them: a feature that the table lacks is missing.
func (s *Server) tableTrial(card ml.Card, n int) ordering.Trial {
	lacking := s.lackingColumns(card)
	isLacking := func(c ml.Column) bool { return slices.Contains(lacking, c.Name) }
	known := card
	known.Columns = slices.DeleteFunc(slices.Clone(card.Columns), isLacking)
	t := s.trainingTrial(known, n)
	for i := range t.Rows {
		for j, c := range card.Columns {
			if isLacking(c) {
				t.Rows[i] = slices.Insert(t.Rows[i], j, ml.Value{})
			}
		}
	}
	return t
}

// explain returns the text of an error. For a stated request it adds the app's own words, which only the owner may see.
func (s *Server) explain(err error) string {
	no := wire.AsRefusal(err)
	if no == nil || len(no.Body) == 0 || s.stated.request == nil {
		return s.redactMessage(err.Error())
	}
	words := strings.Fields(s.redact(content(wire.NewReply(no.Body))))
	return fmt.Sprintf("%s (%.200s)", s.redactMessage(no.Reason), strings.Join(words, " "))
}

// suggestions returns other ways to read the samples. If some are votes already, only a map of values can do better.
func (s *Server) suggestions(f *candidate, hasVotes bool) []sniff.Suggestion {
	return slices.DeleteFunc(sniff.Suggest(s.evidence(f), s.stated.settings), func(x sniff.Suggestion) bool {
		text := x.Settings.Flags() + strings.Join(x.Examples, " ")
		hasSecret := s.stated.secrets.AreIn(text)
		isNoBetter := hasVotes && x.Settings.Values == ""
		return x.Settings == s.stated.settings || isNoBetter || hasSecret
	})
}

// interpret returns what a reply says, and the vote if the task is known.
func (s *Server) interpret(f *candidate, reply wire.Reply) (contract.RawPrediction, ml.Prediction, error) {
	a, err := s.answer(f, reply)
	if detectErr := s.detected(f).err; detectErr != nil || err == nil && !s.cardOf(f).HasTarget() {
		return a, ml.Prediction{}, detectErr
	}
	p, err := s.read(f, reply)
	return a, p, err
}

// exchange sends one row, and records the request, the reply and the vote in r.
func (s *Server) exchange(ctx context.Context, f *candidate, row ml.Row, others []sniff.Sample, r *Report) {
	var trace wire.Trace
	reply, err := s.askOne(wire.WithTrace(ctx, &trace), f, row)
	if err == nil {
		r.Answer, r.Vote, err = s.interpret(f, reply)
	}
	r.Answer.Label = s.redact(r.Answer.Label)
	r.Err = s.redactError(err)
	r.Request = trace.Request
	if s.stated.request == nil {
		r.Request.URL = strings.Replace(r.Request.URL, "?"+s.base.RawQuery, "?"+curl.MaskQuery(s.base.RawQuery), 1)
		r.Request.Body = s.redact(r.Request.Body)
	}
	r.Status = trace.Status
	r.Redirect = s.redact(reply.Redirect)
	r.IsPage = trace.Reply.IsPage()
	r.Reply = strings.Split(s.redact(content(trace.Reply)), "\n")
	if !r.IsPage || r.Status != http.StatusOK {
		return
	}
	common := slices.Clone(r.Reply)
	for _, other := range others {
		lines := map[string]bool{}
		for line := range strings.SplitSeq(s.redact(content(other.Reply)), "\n") {
			lines[line] = true
		}
		common = slices.DeleteFunc(common, func(line string) bool { return !lines[line] })
	}
	if len(common) < len(r.Reply) {
		r.Reply = slices.DeleteFunc(r.Reply, func(line string) bool { return slices.Contains(common, line) })
	}
}
