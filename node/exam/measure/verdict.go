package measure

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
)

const (
	small   = 0.02 // a difference in fewer than 2 of 100 rows matters to nobody
	clearly = 2    // standard errors

	// Who is the best of several on some rows had luck there. In a simulation with equals, it was
	// called better than all together in 6 % of the files (3 members) with 2, and in 1.4 % with 2.5.
	clearlyAlone = 2.5

	// Who has answered fewer of the rows is not ranked: they may be the easy ones.
	leastAnswered = 0.9
)

// ranked returns the members that can be compared, the best first.
func (b *Board) ranked() []*player {
	ranked := slices.DeleteFunc(slices.Clone(b.members), func(m *player) bool { return m.rows == 0 || m.rows < leastAnswered*b.joint.rows })
	slices.SortStableFunc(ranked, func(x, y *player) int { return cmp.Compare(y.gain(b.joint), x.gain(b.joint)) })
	return ranked
}

// matters reports whether a difference to the loss of the joint answer is worth a word.
func (b *Board) matters(difference float64) bool {
	if len(b.classes) == 0 {
		return math.Abs(difference) > small*b.joint.mean()
	}
	return math.Abs(difference) > small
}

// verdict says who is best, and what else is beyond chance. It is empty for somebody alone.
func (b *Board) verdict(ranked []*player) string {
	switch {
	case 2*b.unknown > b.rows:
		return "The models don't know most of these answers: is this the right column?"
	case b.joint.rows == 0:
		return "Nothing was measured."
	case len(b.classes) > 0 && b.always().Accuracy == 1 && len(ranked) < 2:
		return "All these rows have the same answer, so they prove little."
	case len(ranked) < 2:
		return b.adviseChoice()
	}
	best := ranked[0]
	sentences := []string{best.name + " is the best member."}
	if slices.ContainsFunc(ranked[1:], func(m *player) bool { return best.lead(m) <= clearly }) {
		sentences[0] = "These rows cannot tell who is best."
	}
	if !slices.ContainsFunc(ranked, func(m *player) bool { return m.lead(b.joint) >= -clearly }) {
		sentences = append(sentences, "Together you are better than each alone.")
	} else if best.lead(b.joint) > clearlyAlone {
		sentences = append(sentences, best.name+" alone is better than all together.")
	}
	return strings.TrimSpace(strings.Join(append(sentences, b.adviseChoice()), " "))
}

// adviseChoice names the flag that is clearly better on these rows, or nothing.
func (b *Board) adviseChoice() string {
	whose, way := api.ForMe, b.mine
	if b.anyone.loss < b.mine.loss {
		whose, way = api.ForAnyone, b.anyone
	}
	if way.lead(b.joint) <= clearly || way.gain(b.joint) <= small*way.mean() {
		return ""
	}
	then := fmt.Sprintf("right in %.0f %% of the rows", 100*(1-way.mean()))
	if len(b.classes) == 0 {
		then = "off by " + ml.Thousands(ml.Round(way.mean(), way.mean()/10))
	}
	return fmt.Sprintf("For rows like these, add --for %s: then the team is %s.", whose, then)
}
