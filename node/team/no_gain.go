package team

import (
	"fmt"

	"caucus/node/vote/weight"
)

// A member's weight grows with its table, so a large table with shuffled targets would outvote all others. Centroids
// may be too coarse for the audit to show that, but the member's own cross-validation does.
const (
	minGain      = 0.02 // a model that avoids less than this share of its baseline's loss shows no gain
	minSizeRatio = 2    // tables that differ by less are not discounted
)

// sizeDiscount returns the share of m's training rows that earn it no weight. If its card shows no gain over its
// baseline, it counts like the largest teammate that has a gain and a lower loss. The latter spares a member with
// nearly one class or a narrow range of targets, whose baseline is hard to beat.
func (m *Member) sizeDiscount(team []*Member, include func(*Member) bool) float64 {
	if m.IsTrusted || !m.Facts.KnowsReliance() || m.showsGain() {
		return 0
	}
	loss, _ := m.cardLosses()
	rows := 0
	for _, other := range team {
		if !include(other) || !other.Facts.KnowsReliance() || !other.showsGain() {
			continue
		}
		if otherLoss, _ := other.cardLosses(); otherLoss < loss {
			rows = max(rows, other.Rows)
		}
	}
	if rows == 0 || m.Rows/minSizeRatio <= rows {
		return 0
	}
	return 1 - float64(rows)/float64(m.Rows)
}

// cardLosses returns the error rate or MAE of the model and of its baseline. The card must have Facts.
func (p *Profile) cardLosses() (model, baseline float64) {
	if p.Number != nil {
		return p.Number.Error, p.Facts.Fixed
	}
	return 1 - p.Accuracy, 1 - p.Facts.Fixed
}

// showsGain reports whether the model beats its baseline by any figure of its card, which must have Facts. Features are
// listed as important only after a gain, if only in squared error.
func (p *Profile) showsGain() bool {
	ranksRareClass := p.Facts.Rare != nil && p.Facts.Rare.Ranks
	model, baseline := p.cardLosses()
	return !p.Facts.NoBetter || len(p.Facts.Relies) > 0 || ranksRareClass || model < (1-minGain)*baseline
}

// noGainNotes names the voters that have lost weight because they do not beat the baseline on their own tables.
func (v *View) noGainNotes() (notes []string) {
	for _, m := range v.Voters {
		switch {
		case !m.CanVote() || m.Fixed != nil || v.Learned.IsMuted(m):
		case m.FailsSelfCheck() && weight.IsNegligible(m.Learned):
			const text = "%s has almost no weight, since its model does not beat the baseline on its own training rows. " +
				"Its owner should check that it was fitted on the shared X and y"
			notes = append(notes, fmt.Sprintf(text, m.Name))
		case m.sizeDiscount(v.Voters, (*Member).CanVote) > 0:
			const text = "%s gets no extra weight for its larger table, since its model does not beat the baseline there. " +
				"Its owner should check that the targets belong to their rows"
			notes = append(notes, fmt.Sprintf(text, m.Name))
		}
	}
	return notes
}
