package detect

import (
	"context"
	"fmt"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/sniff"
)

// A numbering maps the class indexes of a picture model to labels.
type numbering struct {
	labels    []string // labels in the order of the model's scores; nil if not determined
	saysIndex bool     // the answer 1 means labels[1], even if another label is named "1"
}

// tryImages works out which label each of the model's class indexes means: it sends some training pictures, and returns the
// most accurate mapping. note is a warning if even that is little better than guessing (with two labels, below 62.5%).
func (p *probe) tryImages(ctx context.Context) (_ numbering, note string) {
	const minPictures, maxPictures, timeout = 6, 36, 10 * time.Second
	card := p.Card()
	end := time.Now().Add(timeout)
	if p.known.Training.images == nil || card.Asks != "" {
		return numbering{}, ""
	}
	asText := slices.Sorted(slices.Values(card.Labels)) // torchvision and Keras sort class folders as text: 1, 10, 11, 2
	all := []numbering{{card.Labels, false}, {card.Labels, true}, {asText, false}, {asText, true}}
	right := make([]int, len(all))
	tried := 0
	for row, target := range p.known.Training.trainingImages(ctx, card, p.affordable(ctx, maxPictures)) {
		reply, err := p.ask(ctx, row)
		if isInterrupted(ctx, err) {
			break
		}
		tried++ // a failed request counts as a wrong answer
		if err == nil {
			p.addSample(sniff.Sample{Row: ml.Row{{}}, Reply: reply, Target: &target})
		}
		if time.Now().After(end) {
			break
		}
	}
	for _, sample := range p.samples.list() {
		if sample.Target == nil {
			continue
		}
		truth := sample.Target.Label
		for k, n := range all {
			vote, err := n.apply(p.reading().Reply).Read(sample.Reply, card)
			scoresAgree := vote.Probabilities == nil || vote.Probabilities[truth] == slices.Max(vote.Probabilities)
			if err == nil && vote.Label == truth && scoresAgree {
				right[k]++
			}
		}
	}
	best := slices.Index(right, slices.Max(right))
	chance := 1 / float64(max(len(card.Labels), 2))
	if tried >= minPictures && float64(right[best])/float64(tried) < chance+(1-chance)/4 {
		note = fmt.Sprintf("it classifies only %d of %d of its own training images correctly. "+
			"Check its class order (--label-names), and that it was trained on upright images", right[best], tried)
	}
	return all[best], note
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
