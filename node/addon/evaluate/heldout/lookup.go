package heldout

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/train"
	"caucus/node/question"
	"caucus/node/team"
)

// unmarkChance clears the Trained flags if coincidence explains them, and returns how many remain set. A held-out vote
// would be too pessimistic for a new row that merely equals an old one, since its fold lacked a row with that answer.
func unmarkChance(predictions []ml.Prediction, chance float64) (learnt int) {
	for _, p := range predictions {
		if p.Trained {
			learnt++
		}
	}
	if rowmatch.IsBeyondChance(learnt, len(predictions), chance) {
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
	equals, c := x.Search(x.encode(x.modelNames, asked))
	similar := map[uint64]bool{} // hashes of rows that match the table, but not exactly
	for k, p := range predictions {
		if !p.Trained && len(equals[k]) > 0 {
			similar[equals[k][0].Hash] = true
		}
	}
	rest := len(asked) - unmarkChance(predictions, x.Chance())
	const unseenTwins = 4 // pseudo-count: a small table may have no equal rows by luck
	knowsPart := len(similar) >= max(self.Least, rest/50) && rowmatch.IsBeyondChance(len(similar), rest, c.Chance+unseenTwins/float64(h.Table.Len()))
	sent := 0
	for k, p := range predictions {
		if p.Trained && h.own.Load() != nil {
			if vote, ok := h.byHash()[x.encode(x.modelNames, asked[k:k+1])[0].Hash()]; ok {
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
		p, hash := h.own.Load().of(row), h.index().encodeOwn(row).Hash()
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
	if f.votes == nil || f.votes.index().card.Columns == nil {
		return slices.Repeat([]int{-1}, len(values))
	}
	x := f.votes.index()
	return x.Find(x.encode(x.modelNames, values), answers, f.turns)
}

// RowsOf looks up possibly rounded rows that have the columns of t; see rowmatch.Index.FindRounded.
func RowsOf(t *dataset.Dataset, values []ml.Row, answers []string) [][]int {
	x := newIndex(t, ml.Card{Columns: t.Columns})
	return x.FindRounded(x.encode(x.modelNames, values), answers)
}

// An index encodes rows for a rowmatch.Index. It uses the columns that model and table share, never a dropped column.
type index struct {
	*rowmatch.Index
	table                         *dataset.Dataset
	card                          ml.Card // lists the shared columns
	encoder                       *ml.Encoder
	modelNames, tableNames, names question.Names
}

func newIndex(t *dataset.Dataset, model ml.Card) *index {
	x := &index{table: t, modelNames: question.NamesOf(model.Columns), tableNames: question.NamesOf(t.Columns)}
	for _, c := range t.Columns {
		if x.modelNames.Has(c.Name) {
			x.card.Columns = append(x.card.Columns, c)
		}
	}
	x.names, x.encoder = question.NamesOf(x.card.Columns), ml.NewEncoder(x.card.Columns)
	x.Index = rowmatch.NewIndex(rowmatch.Training{
		Rows: t, Encode: x.encodeOwn, Width: len(x.encoder.Sizes()), Labels: t.Labels, Y: t.Y, Numbers: t.Numbers, Units: t.Units,
	})
	return x
}

func (x *index) encode(names question.Names, values []ml.Row) []rowmatch.Encoded {
	all := make([]rowmatch.Encoded, len(values))
	for k, row := range (question.Rows{Names: names, Values: values}).For(x.card, x.names) {
		all[k].Numbers, all[k].Words, _ = x.encoder.Encode(row)
	}
	return all
}

func (x *index) encodeOwn(row int) rowmatch.Encoded {
	return x.encode(x.tableNames, []ml.Row{x.table.Row(row)})[0]
}
