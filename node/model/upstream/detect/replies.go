package detect

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

// This file keeps a server's replies to test rows, from which package sniff detects how to read them.

const maxSampleBytes = 4 << 20 // for all replies that are kept

// A sampleSet holds test replies, which never change, and what was detected from them. That depends on the classes,
// which a teammate may provide later, so there is one result for each model card. A nil set belongs to an untested format.
type sampleSet struct {
	samples []sniff.Sample

	mu      sync.Mutex
	results map[string]*sniffed
}

type sniffed struct {
	sniff.Result
	evidence sniff.Evidence
	err      error
}

func newSampleSet(samples ...sniff.Sample) *sampleSet {
	return &sampleSet{samples: samples, results: map[string]*sniffed{}}
}

func (s *sampleSet) list() []sniff.Sample {
	if s == nil {
		return nil
	}
	return s.samples
}

// with returns a set with one more sample. If s is full, it returns s and false.
func (s *sampleSet) with(sample sniff.Sample) (_ *sampleSet, ok bool) {
	size := 0
	for _, kept := range s.list() {
		size += kept.Reply.Size()
	}
	if size >= maxSampleBytes {
		return s, false
	}
	return newSampleSet(append(slices.Clip(s.list()), sample)...), true
}

// differ reports whether the replies differ in their content.
func (s *sampleSet) differ() bool {
	isSame := func(a, b sniff.Sample) bool { return content(a.Reply) == content(b.Reply) }
	return len(slices.CompactFunc(slices.Clone(s.list()), isSame)) > 1
}

// sniff returns how the replies are read for the card in e. unread are replies to real rows that were no votes, and
// revise the result. isCaucus says that the replies have a known shape.
func (s *sampleSet) sniff(e sniff.Evidence, isCaucus bool, unread []wire.Reply) sniffed {
	key := fmt.Sprintf("%q %q %q %t", e.Card.Target, e.Card.Labels, ml.Names(e.Card.Columns), e.Card.Number != nil)
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.results[key]
	if r == nil {
		r = &sniffed{evidence: e}
		if isCaucus && e.Stated.Prediction.IsZero() {
			r.Reply = caucusReply(e.Stated.Meaning)
		} else {
			r.Result, r.err = sniff.Detect(e)
		}
		s.results[key] = r
	}
	for _, reply := range unread {
		if r.err != nil { // no made-up row got a vote, so the first real one that does decides
			r.evidence.Samples = []sniff.Sample{{Reply: reply}}
			r.Result, r.err = sniff.Detect(r.evidence)
		} else if !isCaucus {
			r.Result = sniff.Revise(r.evidence, r.Result, reply)
		}
	}
	return *r
}

// caucusReply returns how a node's or a notebook's vote on one row is read.
func caucusReply(m contract.Meaning) (r contract.Reply) {
	for _, prediction := range []string{"$.label", "$.prediction", "$", ""} {
		r.Shapes = append(r.Shapes, contract.Shape{
			Prediction:    contract.Path(prediction),
			Probabilities: contract.Path("$.probabilities"),
			Trained:       contract.Path("$.trained"),
			Errors:        []contract.Selector{contract.Path("$.error")},
			Meaning:       m,
		})
	}
	return r
}

// A reading says how an app's replies are read.
type reading struct {
	sniff.Result
	err     error // why the samples show no way to read them
	card    ml.Card
	samples []sniff.Sample
}

// reading returns what the samples show about the replies. unread are replies to real rows that were no votes.
func (d *Detected) reading(unread ...wire.Reply) reading {
	e := d.evidence()
	r := reading{card: e.Card, samples: e.Samples}
	if d.samples != nil {
		found := d.samples.sniff(e, d.IsCaucus(), unread)
		r.Result = found.Result
		r.Reply = d.numbering.apply(found.Reply)
		r.err = found.err
	}
	return r
}

func (d *Detected) evidence() sniff.Evidence {
	return sniff.Evidence{
		Samples:  d.samples.list(),
		Card:     d.Card(),
		HasTable: d.known.Training.table != nil,
		Stated:   d.known.Stated.Reply,
	}
}

// answer returns the values that the contract selects from a reply, whether or not they are a vote.
func (r reading) answer(reply wire.Reply) (contract.RawPrediction, error) {
	_, answer, err := r.Reply.Find(contract.NewDocument(reply, r.card))
	return answer, err
}

// answers returns the answer in each sample that has one.
func (r reading) answers() (answers []contract.RawPrediction) {
	for _, sample := range r.samples {
		if answer, err := r.answer(sample.Reply); err == nil {
			answers = append(answers, answer)
		}
	}
	return answers
}

// vote returns the vote in a reply.
func (r reading) vote(reply wire.Reply) (ml.Prediction, error) { return r.Reply.Read(reply, r.card) }

// interpret returns what a reply says, and the vote if the task is known.
func (r reading) interpret(reply wire.Reply) (contract.RawPrediction, ml.Prediction, error) {
	answer, err := r.answer(reply)
	if r.err != nil {
		return answer, ml.Prediction{}, r.err
	}
	if err == nil && !r.card.HasTarget() {
		return answer, ml.Prediction{}, nil
	}
	vote, err := r.vote(reply)
	return answer, vote, err
}

// check fails unless each sample is a vote, or would be one once the owner states what it means.
func (r reading) check() error {
	err := r.err
	for _, sample := range r.samples {
		_, problem := r.answer(sample.Reply)
		if r.card.HasTarget() && r.Reply.Problem == "" {
			_, problem = r.vote(sample.Reply)
		}
		err = cmp.Or(err, problem)
	}
	return err
}

// unreadable returns the refusal for samples that are no votes. If they differ, the app has read the rows, so the
// errors for other request formats are beside the point.
func unreadable(samples *sampleSet, err error) *wire.Refusal {
	no := &wire.Refusal{Reason: err.Error(), Kind: wire.WrongLabel}
	if errors.Is(err, contract.ErrNoMatch) {
		no.Kind = wire.Unreadable
	}
	if samples.differ() {
		no.Kind = wire.UnreadOutput
	}
	return no
}

func allEqual(answers []contract.RawPrediction) bool {
	return !slices.ContainsFunc(answers, func(a contract.RawPrediction) bool { return !reflect.DeepEqual(a, answers[0]) })
}

// content returns the text of a reply. Of a page, it has only what a browser shows, so no token of a form.
func content(r wire.Reply) string {
	if r.IsPage() {
		return strings.Join(sniff.VisibleText(r.Text()), "\n")
	}
	return strings.TrimSpace(r.Text())
}

// Reads says in a phrase how replies are read. It is "" if that is not known yet, or the server is Caucus itself.
func (d *Detected) Reads() string {
	if !d.IsFound() || d.IsCaucus() {
		return ""
	}
	r := d.reading()
	if len(r.Reply.Shapes) == 0 || r.Reply.Problem != "" {
		return ""
	}
	return r.Reply.Shapes[0].Describe(r.card)
}
