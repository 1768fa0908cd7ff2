package detect

import (
	"cmp"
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

// Inspect sends test rows, and reports on them. job.Before has the format that was found. If there is none, failure says
// why, and the report is about one of those that came closest.
func Inspect(ctx context.Context, job Job, failure error) Report {
	report := Report{Err: failure}
	for i, p := range newSearch(job).toInspect(job.Before, failure) {
		next := p.report(ctx, failure)
		next.Warnings = job.Before.requestWarnings()
		if i == 0 || next.Suggestions != nil {
			report = next
		}
		if report.Suggestions != nil {
			break
		}
	}
	return report
}

// toInspect returns a probe for the format that was found, or else for each of those that came closest.
func (s *search) toInspect(found *Detected, failure error) []*probe {
	no := wire.AsRefusal(failure)
	attempts := s.history.attempts
	switch {
	case found.IsFound():
		return []*probe{s.resume(found)}
	case no == nil, no.Busy:
		return nil
	case s.known.Stated.Request != nil:
		return []*probe{s.statedProbe()}
	case attempts == nil:
		return nil
	}
	probes := []*probe{s.resume(attempts.refused)}
	for _, d := range attempts.answered {
		if d != attempts.refused {
			probes = append(probes, s.resume(d))
		}
	}
	return probes
}

// requestWarnings returns the doubts about which columns are sent.
func (d *Detected) requestWarnings() []string {
	if request := d.known.Stated.Request; request != nil {
		return request.Warnings
	}
	if note := cmp.Or(d.Lacking(), d.Withheld()); note != "" {
		return []string{note}
	}
	return nil
}

// report reports on one format. failure is the error of detection, or nil if this format was found.
func (p *probe) report(ctx context.Context, failure error) Report {
	stated := p.known.Stated
	isStated := p.Traits().Stated
	hasSamples := p.samples.list() != nil
	more := p.clone()
	if failure == nil || hasSamples || isStated {
		more.collectForReport(ctx, failure != nil)
	}
	report := Report{Tried: len(more.samples.list()), Untyped: p.untried}
	for _, err := range more.refusals {
		report.Refused = append(report.Refused, stated.explain(err))
	}
	row := p.reportTrial(ctx, 1).Rows[0]
	if failure != nil && !isStated && report.Tried == 0 {
		row = p.adapt(searchSamples(p.Card().Columns))[0] // the error is about this one
	}
	reader := p // whose samples say how replies are read
	if failure != nil || !hasSamples {
		reader = more
	}
	if firstVote := report.addVotes(reader.reading(), more.samples, stated.Secrets); firstVote != nil {
		row = firstVote.Row
	}
	reader.exchange(ctx, row, more.samples.list(), &report)
	if failure != nil && (report.Err == nil || !isStated) {
		report.Err = stated.Secrets.RedactError(failure)
	}
	if report.Err != nil || report.Unread != nil {
		report.Suggestions = more.suggestions(report.Err == nil)
	}
	if report.Err == nil && stated.Settings.Probabilities == "" {
		found := sniff.UnreadProbabilities(more.evidence())
		report.Probabilities = slices.DeleteFunc(found, stated.Secrets.AreIn)
	}
	return report
}

// addVotes sets Losses, Unread and IsConstant. It returns the first sample that is a vote, or nil.
func (r *Report) addVotes(reading reading, samples *sampleSet, secrets wire.Secrets) (first *sniff.Sample) {
	var answers []contract.RawPrediction
	for _, sample := range slices.Backward(samples.list()) {
		answer, vote, err := reading.interpret(sample.Reply)
		if err != nil {
			r.Unread = append(r.Unread, secrets.RedactMessage(err.Error()))
			continue
		}
		if sample.Target != nil {
			r.Losses = append(r.Losses, sniff.Loss(vote, sample.Target))
		}
		answers = append(answers, answer)
		first = &sample
	}
	hasOneAnswer := len(answers) > 1 && allEqual(answers)
	hasOneReply := len(samples.list()) > 1 && !samples.differ()
	r.IsConstant = hasOneAnswer || hasOneReply
	return first
}

// collectForReport replaces the samples with the replies to the rows of a report. To map an app's values, each class
// needs a few, and more follow while the map is in doubt.
func (p *probe) collectForReport(ctx context.Context, mayNeedMap bool) {
	const rowsPerClass = 4
	timeout := 2 * VerifyTimeout
	if wire.WaitsOutRateLimit(ctx) {
		timeout += wire.RateLimitWait
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	n := p.reportRows(ctx)
	if classes := len(p.Card().Labels); mayNeedMap && classes <= maxTrialClasses {
		n = max(n, rowsPerClass*classes)
	}
	found := p.reading()
	for ; ; n = min(n+minReportRows, classTrialRows) {
		p.samples = newSampleSet()
		p.refusals = nil
		t := p.reportTrial(ctx, n) // it includes the smaller ones, whose replies the run has
		if !p.collect(ctx, t) || n >= classTrialRows || len(t.Answers) < n {
			break
		}
		isUnread := func(x sniff.Sample) bool {
			_, _, err := found.interpret(x.Reply)
			return err != nil
		}
		needsSettings := mayNeedMap || slices.ContainsFunc(p.samples.list(), isUnread)
		if !needsSettings || !p.needsMoreRows() {
			break
		}
	}
	p.run.rows = n
}

// needsMoreRows reports whether the samples leave a suggestion in doubt, or are too few to show a rare class.
func (p *probe) needsMoreRows() bool {
	all := p.suggestions(false)
	if len(all) == 0 {
		return p.samples.list() != nil && len(p.samples.list())+len(p.refusals) < 2*minReportRows
	}
	return slices.ContainsFunc(all, func(x sniff.Suggestion) bool { return x.IsInDoubt })
}

// reportTrial returns up to n training rows, or else some made-up ones.
func (p *probe) reportTrial(ctx context.Context, n int) ordering.Trial {
	card := p.Card()
	t := p.known.Training.tableTrial(card, n)
	if card.TakesFile() {
		t = p.known.Training.imageTrial(ctx, card, n)
	}
	if t.Rows == nil {
		t.Rows = p.adapt(samples(p.known.withExamples(card.Columns)))
		t.Rows = append(t.Rows, p.known.variedRows(card, min(n, probeRows))...)
	}
	return t
}

// explain returns the text of an error. For a stated request it adds the app's own words, which only the owner may see.
func (s Stated) explain(err error) string {
	no := wire.AsRefusal(err)
	if no == nil || len(no.Body) == 0 || s.Request == nil {
		return s.Secrets.RedactMessage(err.Error())
	}
	words := strings.Fields(s.Secrets.Redact(content(wire.NewReply(no.Body))))
	return fmt.Sprintf("%s (%.200s)", s.Secrets.RedactMessage(no.Reason), strings.Join(words, " "))
}

// suggestions returns other ways to read the samples. If some are votes already, only a map of values can do better.
func (p *probe) suggestions(hasVotes bool) []sniff.Suggestion {
	stated := p.known.Stated
	return slices.DeleteFunc(sniff.Suggest(p.evidence(), stated.Settings), func(s sniff.Suggestion) bool {
		hasSecret := stated.Secrets.AreIn(s.Settings.Flags() + strings.Join(s.Examples, " "))
		isNoBetter := hasVotes && s.Settings.Values == ""
		return s.Settings == stated.Settings || isNoBetter || hasSecret
	})
}

// exchange sends one row, and records the request, the reply and the vote in r.
func (p *probe) exchange(ctx context.Context, row ml.Row, others []sniff.Sample, r *Report) {
	secrets := p.known.Stated.Secrets
	var trace wire.Trace
	reply, err := p.ask(wire.WithTrace(ctx, &trace), row)
	if err == nil {
		r.Answer, r.Vote, err = p.reading().interpret(reply)
	}
	r.Answer.Label = secrets.Redact(r.Answer.Label)
	r.Err = secrets.RedactError(err)
	r.Request = trace.Request
	if p.known.Stated.Request == nil {
		r.Request.URL = strings.Replace(r.Request.URL, "?"+p.app.RawQuery, "?"+curl.MaskQuery(p.app.RawQuery), 1)
		r.Request.Body = secrets.Redact(r.Request.Body)
	}
	r.Status = trace.Status
	r.Redirect = secrets.Redact(reply.Redirect)
	r.IsPage = trace.Reply.IsPage()
	r.Reply = strings.Split(secrets.Redact(content(trace.Reply)), "\n")
	if !r.IsPage || r.Status != http.StatusOK {
		return
	}
	common := slices.Clone(r.Reply)
	for _, other := range others {
		lines := map[string]bool{}
		for line := range strings.SplitSeq(secrets.Redact(content(other.Reply)), "\n") {
			lines[line] = true
		}
		common = slices.DeleteFunc(common, func(line string) bool { return !lines[line] })
	}
	if len(common) < len(r.Reply) {
		r.Reply = slices.DeleteFunc(r.Reply, func(line string) bool { return slices.Contains(common, line) })
	}
}
