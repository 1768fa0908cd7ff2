package upstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

// This file collects a server's replies to test rows, from which package sniff detects how to read them.

const (
	maxSampleBytes = 4 << 20 // for all replies that are kept
	labelledRows   = 100     // training rows that may settle an ambiguous reply
)

// A sampleSet holds test replies, which never change, and what was detected from them. That depends on the classes,
// which a teammate may provide later, so there is one result for each model card.
type sampleSet struct {
	samples []sniff.Sample

	mu      sync.Mutex
	results map[string]*detection
}

type detection struct {
	sniff.Result
	evidence sniff.Evidence
	err      error
}

func (f *candidate) samples() []sniff.Sample {
	if f.replies == nil {
		return nil
	}
	return f.replies.samples
}

func (f *candidate) setSamples(samples []sniff.Sample) {
	f.replies = &sampleSet{samples: samples, results: map[string]*detection{}}
}

// addSample keeps a reply, and reports whether there was room for it.
func (f *candidate) addSample(sample sniff.Sample) bool {
	size := 0
	for _, s := range f.samples() {
		size += s.Reply.Size()
	}
	if size < maxSampleBytes {
		f.setSamples(append(slices.Clip(f.samples()), sample))
	}
	return size < maxSampleBytes
}

func (s *Server) evidence(f *candidate) sniff.Evidence {
	return sniff.Evidence{Samples: f.samples(), Card: s.cardOf(f), HasTable: s.table != nil, Stated: s.stated.reply}
}

// detected returns how the replies in format f are read. unread are replies to real rows that were no votes.
func (s *Server) detected(f *candidate, unread ...wire.Reply) detection {
	if f.replies == nil {
		return detection{}
	}
	e := s.evidence(f)
	key := fmt.Sprintf("%q %q %q %t", e.Card.Target, e.Card.Labels, ml.Names(e.Card.Columns), e.Card.Number != nil)
	f.replies.mu.Lock()
	defer f.replies.mu.Unlock()
	d := f.replies.results[key]
	if d == nil {
		d = &detection{evidence: e}
		if f.Traits().SelfDescribing && e.Stated.Prediction.IsZero() {
			d.Reply = caucusReply(e.Stated.Meaning)
		} else {
			d.Result, d.err = sniff.Detect(e)
		}
		f.replies.results[key] = d
	}
	for _, reply := range unread {
		if d.err != nil { // no made-up row got a vote, so the first real one that does decides
			d.evidence.Samples = []sniff.Sample{{Reply: reply}}
			d.Result, d.err = sniff.Detect(d.evidence)
		} else if !f.Traits().SelfDescribing {
			d.Result = sniff.Revise(d.evidence, d.Result, reply)
		}
	}
	result := *d
	result.Reply = f.numbering.apply(d.Reply)
	return result
}

// answer returns the values that the contract selects from a reply, whether or not they are a vote.
func (s *Server) answer(f *candidate, reply wire.Reply) (contract.RawPrediction, error) {
	_, a, err := s.detected(f).Reply.Find(contract.NewDocument(reply, s.cardOf(f)))
	return a, err
}

// answers returns the answer in each sample that has one.
func (s *Server) answers(f *candidate) (answers []contract.RawPrediction) {
	for _, sample := range f.samples() {
		if a, err := s.answer(f, sample.Reply); err == nil {
			answers = append(answers, a)
		}
	}
	return answers
}

// read returns the vote in a reply.
func (s *Server) read(f *candidate, reply wire.Reply) (ml.Prediction, error) {
	return s.detected(f).Reply.Read(reply, s.cardOf(f))
}

// askOne converts a row, and returns the server's reply to it.
func (s *Server) askOne(ctx context.Context, f *candidate, row ml.Row) (wire.Reply, error) {
	c := s.request(f)
	values, err := c.Values(row)
	if err != nil {
		return wire.Reply{}, err
	}
	return s.sendOnce(ctx, f, c.Batch(values))
}

// predictOne returns the server's vote on a row.
func (s *Server) predictOne(ctx context.Context, f *candidate, row ml.Row) (ml.Prediction, error) {
	reply, err := s.askOne(ctx, f, row)
	if err != nil {
		return ml.Prediction{}, err
	}
	return s.read(f, reply)
}

func (s *Server) sendOne(ctx context.Context, f *candidate, b wire.Batch) (wire.Reply, error) {
	s.Add(1)
	replies, err := f.Ask(ctx, s.base, b)
	if err != nil {
		return wire.Reply{}, err
	}
	return replies[0], nil
}

// collect adds the replies to the rows of t to the samples. It returns false if it was interrupted.
func (s *Server) collect(ctx context.Context, f *candidate, t ordering.Trial) bool {
	for i, row := range t.Rows {
		reply, err := s.askOne(ctx, f, row)
		if isInterrupted(ctx, err) {
			return false
		}
		sample := sniff.Sample{Row: row, Reply: reply}
		if t.Answers != nil && t.Answers[i].Label >= 0 {
			sample.Target = &t.Answers[i]
		}
		if err != nil {
			f.refusals = append(f.refusals, err)
		} else if !f.addSample(sample) {
			break
		}
	}
	return true
}

// checkSamples reports whether the answers in the samples differ. It fails unless each is a vote, or would be one once
// the owner states what it means.
func (s *Server) checkSamples(f *candidate) (differ bool, err error) {
	d, card := s.detected(f), s.cardOf(f)
	err = d.err
	for _, sample := range f.samples() {
		_, problem := s.answer(f, sample.Reply)
		if card.HasTarget() && d.Reply.Problem == "" {
			_, problem = s.read(f, sample.Reply)
		}
		err = cmp.Or(err, problem)
	}
	if err != nil {
		return false, unreadable(f, err)
	}
	answers := s.answers(f)
	differ = !allEqual(answers)
	// While the classes are unknown, an answer cannot be checked against them. One with several words may be an error
	// message, so reject it if it is long or the same for all rows. Detection runs again once the classes are known.
	label := answers[0].Label
	isUnchecked := !card.HasTarget() && f.Fields == nil && s.stated.reply.Values == nil
	isSentence := strings.ContainsAny(label, " '")
	if isUnchecked && isSentence && (!differ || len(label) > 60) {
		return false, wire.Refuse("the server returned %.200q", label)
	}
	return differ, nil
}

// unreadable returns the refusal for samples that are no votes. If they differ, the app has read the rows, so the
// errors for other request formats are beside the point.
func unreadable(f *candidate, err error) *wire.Refusal {
	no := &wire.Refusal{Reason: err.Error(), Kind: wire.WrongLabel}
	if errors.Is(err, contract.ErrNoMatch) {
		no.Kind = wire.Unreadable
	}
	if f.repliesDiffer() {
		no.Kind = wire.UnreadOutput
	}
	return no
}

func (f *candidate) repliesDiffer() bool {
	isSame := func(a, b sniff.Sample) bool { return content(a.Reply) == content(b.Reply) }
	return len(slices.CompactFunc(slices.Clone(f.samples()), isSame)) > 1
}

// content returns the text of a reply. Of a page, it has only what a browser shows, so no token of a form.
func content(r wire.Reply) string {
	if r.IsPage() {
		return strings.Join(sniff.VisibleText(r.Text()), "\n")
	}
	return strings.TrimSpace(r.Text())
}

// Reads says in a phrase how replies are read. It is "" if that is not known yet, or the server is Caucus itself.
func (s *Server) Reads() string {
	f := s.format.Load()
	if f == nil || f.Traits().SelfDescribing {
		return ""
	}
	if reply := s.detected(f).Reply; len(reply.Shapes) > 0 && reply.Problem == "" {
		return reply.Shapes[0].Describe(s.cardOf(f))
	}
	return ""
}
