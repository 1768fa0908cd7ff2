package upstream

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/ml"
	"caucus/ml/picture"
)

// A numbering says which labels a model of pictures means by its numbers.
type numbering struct {
	labels    []string // in the order of its scores; nil if it was not tried
	saysIndex bool     // its answer 1 is labels[1], even if a label is called 1
}

// tryPictures asks a model about some of its own pictures, and returns the numbering that fits their labels best.
// The note says if even that gets less than a quarter of the way from chance to perfect.
func (s *Server) tryPictures(ctx context.Context, g *guess) (_ numbering, note string) {
	const fewest, most, patience = 6, 36, 10 * time.Second
	card, end := s.cardOf(g), time.Now().Add(patience)
	if s.pictures == nil || card.Asks != "" { // they stay on this machine
		return numbering{}, ""
	}
	asText := slices.Sorted(slices.Values(card.Labels)) // as torchvision and Keras sort folders: 1, 10, 11, 2
	all := []numbering{{card.Labels, false}, {card.Labels, true}, {asText, false}, {asText, true}}
	right, tried := make([]int, len(all)), 0
	for _, i := range rand.New(rand.NewPCG(1, 2)).Perm(len(s.pictures))[:min(most, len(s.pictures))] {
		if time.Now().After(end) {
			break
		}
		truth := labelIndex(card.Labels, s.pictures[i].Label)
		cell, err := picture.Cell(ctx, s.pictures[i].Path, false)
		if err != nil || truth < 0 {
			continue
		}
		s.Add(1)
		tried++
		said, err := g.ask(ctx, s.base, []ml.Row{{ml.Text(cell)}})
		if err != nil {
			continue // it counts as wrong
		}
		a, _ := read(said[0], card) // else it abstains
		for k, n := range all {
			p := n.named(a).prediction(card.Labels)
			scoresAgree := p.Probabilities == nil || p.Probabilities[truth] == slices.Max(p.Probabilities)
			if p.Abstain == "" && p.Label == truth && scoresAgree {
				right[k]++
			}
		}
	}
	best, chance := slices.Index(right, slices.Max(right)), 1/float64(max(len(card.Labels), 2))
	if tried >= fewest && float64(right[best])/float64(tried) < chance+(1-chance)/4 {
		note = fmt.Sprintf("its answers don't fit its folders: it is right for %d of %d of its own pictures. "+
			"Check the order of its labels (--label-names), and that it has learnt from upright pictures", right[best], tried)
	}
	return all[best], note
}

// named returns the answer with names in place of indexes.
func (n numbering) named(a answer) answer {
	if i, err := strconv.Atoi(strings.TrimSuffix(a.label, ".0")); err == nil && n.saysIndex && i >= 0 && i < len(n.labels) {
		a.label = n.labels[i]
	}
	if len(a.scores) > 0 && len(a.scores) == len(n.labels) {
		a.named = map[string]float64{}
		for i, label := range n.labels {
			a.named[label] = a.scores[i]
		}
	}
	return a
}
