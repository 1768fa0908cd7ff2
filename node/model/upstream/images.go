package upstream

import (
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"time"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/sniff"
)

// A numbering maps the class indexes of a picture model to labels.
type numbering struct {
	labels    []string // labels in the order of the model's scores; nil if not determined
	saysIndex bool     // the answer 1 means labels[1], even if another label is named "1"
}

// tryImages works out which label each of the model's class indexes means: it sends some training pictures, and returns the
// most accurate mapping. note is a warning if even that is little better than guessing (with two labels, below 62.5%).
func (s *Server) tryImages(ctx context.Context, g *candidate) (_ numbering, note string) {
	const minPictures, maxPictures, timeout = 6, 36, 10 * time.Second
	card, end := s.cardOf(g), time.Now().Add(timeout)
	if s.images == nil || card.Asks != "" {
		return numbering{}, ""
	}
	asText := slices.Sorted(slices.Values(card.Labels)) // torchvision and Keras sort class folders as text: 1, 10, 11, 2
	all := []numbering{{card.Labels, false}, {card.Labels, true}, {asText, false}, {asText, true}}
	right, tried := make([]int, len(all)), 0
	for row, target := range s.trainingImages(ctx, card, s.testSize(ctx, g, maxPictures)) {
		reply, err := s.askOne(ctx, g, row)
		if isInterrupted(ctx, err) {
			break
		}
		tried++ // a failed request counts as a wrong answer
		if err == nil {
			g.addSample(sniff.Sample{Row: ml.Row{{}}, Reply: reply, Target: &target})
		}
		if time.Now().After(end) {
			break
		}
	}
	for _, sample := range g.samples() {
		if sample.Target == nil {
			continue
		}
		truth := sample.Target.Label
		for k, n := range all {
			p, err := n.apply(s.detected(g).Reply).Read(sample.Reply, card)
			scoresAgree := p.Probabilities == nil || p.Probabilities[truth] == slices.Max(p.Probabilities)
			if err == nil && p.Label == truth && scoresAgree {
				right[k]++
			}
		}
	}
	best, chance := slices.Index(right, slices.Max(right)), 1/float64(max(len(card.Labels), 2))
	if tried >= minPictures && float64(right[best])/float64(tried) < chance+(1-chance)/4 {
		note = fmt.Sprintf("it classifies only %d of %d of its own training images correctly. "+
			"Check its class order (--label-names), and that it was trained on upright images", right[best], tried)
	}
	return all[best], note
}

// trainingImages yields up to n training pictures with their classes, which take turns. Another host gets none.
func (s *Server) trainingImages(ctx context.Context, card ml.Card, n int) iter.Seq2[ml.Row, ml.Prediction] {
	return func(yield func(ml.Row, ml.Prediction) bool) {
		if card.Asks != "" {
			return
		}
		order := rand.New(rand.NewPCG(1, 2)).Perm(len(s.images))
		alternateClasses(order, func(i int) string { return s.images[i].Label })
		for _, i := range order[:min(n, len(order))] {
			truth := contract.LabelIndex(card.Labels, s.images[i].Label)
			cell, err := images.Cell(ctx, s.images[i].Path, false)
			if err == nil && truth >= 0 && !yield(ml.Row{ml.Text(cell)}, ml.Prediction{Label: truth}) {
				return
			}
		}
	}
}

func (s *Server) imageTrial(ctx context.Context, card ml.Card, n int) (t ordering.Trial) {
	for row, target := range s.trainingImages(ctx, card, n) {
		t.Rows = append(t.Rows, row)
		t.Answers = append(t.Answers, target)
	}
	return t
}

// apply returns r with this numbering, if one was determined.
func (n numbering) apply(r contract.Reply) contract.Reply {
	if n.labels == nil {
		return r
	}
	r.Shapes = slices.Clone(r.Shapes)
	for i := range r.Shapes {
		if r.Shapes[i].Values == nil {
			r.Shapes[i].Order = n.labels
			r.Shapes[i].IsIndex = n.saysIndex
		}
	}
	return r
}
