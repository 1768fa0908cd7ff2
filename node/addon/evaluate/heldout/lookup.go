package heldout

import (
	"math"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/team"
)

const certain = 0.98 // if coincidences are at least this likely, a match means nothing

// IsBeyondChance reports whether found matches among rows are significantly more than the rate of coincidences, chance. In
// a table with few columns, nearly every new row matches an old one.
func IsBeyondChance(found, rows int, chance float64) bool {
	share, n := float64(found)/float64(rows), float64(rows)
	return chance < certain && share > min(2*chance, (1+chance)/2) && share-chance > 2*math.Sqrt(chance*(1-chance)/n)
}

// unmarkChance clears the Trained flags if coincidence explains them, and returns how many remain set. A held-out vote
// would be too pessimistic for a new row that merely equals an old one, since its fold lacked a row with that answer.
func unmarkChance(predictions []ml.Prediction, chance float64) (learnt int) {
	for _, p := range predictions {
		if p.Trained {
			learnt++
		}
	}
	if IsBeyondChance(learnt, len(predictions), chance) {
		return learnt
	}
	for k := range predictions {
		predictions[k].Trained = false
	}
	return 0
}

// lookUpInFile is the team.LookUp of a model loaded without its table. It estimates coincidences from the distinct rows.
func lookUpInFile(m *train.Model) team.LookUp {
	distinct := float64(m.DistinctRows()) / float64(max(1, m.Card().Rows))
	return func(_ identity.ID, _ []ml.Row, predictions []ml.Prediction) {
		unmarkChance(predictions, max(0, 1-distinct*distinct)) // approximates the Good-Turing estimate, 1 - singletons/rows
	}
}

// lookUp is the team.LookUp of a node with a table: it replaces predictions for training rows by held-out votes. That needs
// an exact match. If rows match only with fewer columns or digits, the whole batch is flagged KnowsPart instead, so that
// the caller cannot work out the missing cells.
func (h *Votes) lookUp(asker identity.ID, asked []ml.Row, predictions []ml.Prediction) {
	self, isTrained := h.team.Now().Self, func(p ml.Prediction) bool { return p.Trained }
	if len(asked) != len(predictions) || len(asked) < self.Least && !slices.ContainsFunc(predictions, isTrained) {
		return
	}
	x := h.index()
	if x.card.Columns == nil {
		return
	}
	equals, c := x.Search(asked)
	similar := map[uint64]bool{} // hashes of rows that match the table, but not exactly
	for k, p := range predictions {
		if !p.Trained && len(equals[k]) > 0 {
			similar[equals[k][0].Hash] = true
		}
	}
	rest := len(asked) - unmarkChance(predictions, x.Chance())
	const unseenTwins = 4 // pseudo-count: a small table may have no equal rows by luck
	knowsPart := len(similar) >= max(self.Least, rest/50) && IsBeyondChance(len(similar), rest, c.Chance+unseenTwins/float64(h.Table.Len()))
	sent := 0
	for k, p := range predictions {
		if p.Trained && h.own.Load() != nil {
			if vote, ok := h.byHash()[grid{}.hash(x.encode(x.modelNames, asked[k:k+1])[0])]; ok {
				predictions[k] = vote
				sent++
			}
		} else if knowsPart {
			predictions[k].Trained, predictions[k].KnowsPart = true, true
		}
	}
	if asker != self.ID {
		h.Sent(asker, sent)
	}
}

// votesByHash maps each exact row hash to the held-out vote of the first row with that hash.
func (h *Votes) votesByHash() map[uint64]ml.Prediction {
	votes := map[uint64]ml.Prediction{}
	for _, row := range h.Rows() {
		p, hash := h.own.Load().of(row), grid{}.hash(h.index().encodeOwn(row))
		if first, ok := votes[hash]; ok {
			first.Twins = first.Twins || first.Number != p.Number || !slices.Equal(first.Probabilities, p.Probabilities)
			p = first
		}
		votes[hash] = p
	}
	return votes
}

// A Finder finds the rows of one file in this node's table. Its results are never sent.
type Finder struct {
	votes *Votes
	turns map[int]int // how often each row of the table was found
}

// NewFinder returns a Finder for one file. If h is nil, it finds nothing.
func (h *Votes) NewFinder() *Finder { return &Finder{votes: h, turns: map[int]int{}} }

// Find returns each row's index in the table, or -1. The rows have the columns of this node's model.
func (f *Finder) Find(values []ml.Row, answers []string) []int {
	none := slices.Repeat([]int{-1}, len(values))
	if f.votes == nil || f.votes.index().card.Columns == nil {
		return none
	}
	equals, c := f.votes.index().Search(values)
	found, count := slices.Clone(none), 0
	for k := range values {
		const maxTried = 1000 // limits the work when very many rows are equal
		for _, e := range equals[k][:min(len(equals[k]), maxTried)] {
			if (found[k] < 0 || f.turns[e.Row] < f.turns[found[k]]) && hasAnswer(f.votes.Table, e.Row, answers[k]) {
				found[k] = e.Row
			}
		}
		if found[k] >= 0 {
			f.turns[found[k]]++
			count++
		}
	}
	if !IsBeyondChance(count, len(values), c.chanceWithAnswer) {
		return none
	}
	return found
}

// hasAnswer reports whether a table row has the given answer: a label in any spelling, or a number within 0.1%.
func hasAnswer(t *dataset.Dataset, row int, answer string) bool {
	if t.Numbers == nil {
		return t.Answer(row) == answer || ml.MatchLabel(t.Labels, answer) == t.Y[row]
	}
	x, ok := ml.ReadNumber(answer)
	return ok && math.Abs(x-t.Numbers[row]) <= math.Abs(x)/1000
}
