package heldout

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/node/input"
	"caucus/node/team"
)

// unseenTwins is how many more duplicate rows to assume than were seen, since a small table may have none by luck.
const unseenTwins = 4

// unmarkChance clears all Trained flags if so few asked rows equal a training row that it may be coincidence. It returns
// how many flags remain. The parameter chance is the probability that a new row equals a training row.
//
// The flags matter because lookUp answers a flagged row with an out-of-fold prediction. For a new row that only happens to
// equal a training row, that would underrate the model: the real model was trained on the equal row, the fold's was not.
func unmarkChance(predictions []ml.Prediction, chance float64) (trained int) {
	for _, p := range predictions {
		if p.Trained {
			trained++
		}
	}
	if rowmatch.IsBeyondChance(trained, len(predictions), chance) {
		return trained
	}
	for k := range predictions {
		predictions[k].Trained = false
	}
	return 0
}

// lookUpInFile returns the team.OutOfFoldFunc for a model loaded without its training table. It only clears Trained
// flags that may be coincidence: the more duplicates the training rows had, the likelier a new row is to equal one.
func lookUpInFile(m ml.BuiltIn) team.OutOfFoldFunc {
	chance := chanceInFile(m)
	return func(_ identity.ID, _ []ml.Row, predictions []ml.Prediction) { unmarkChance(predictions, chance) }
}

// chanceInFile returns roughly the share of a model's training rows that have a duplicate (a Good-Turing estimate).
func chanceInFile(m ml.BuiltIn) float64 {
	distinct := float64(m.DistinctRows()) / float64(max(1, m.Card().Rows))
	return max(0, 1-distinct*distinct)
}

// lookUp implements team.OutOfFoldFunc, and keeps an evaluation fair: an asked row that is exactly one of this node's
// training rows gets its out-of-fold prediction. If many rows match only after rounding or dropping columns, every
// prediction without an exact match is flagged PartlyTrained. If only the near matches were flagged, the asker could
// guess cells of this node's table and learn from the flags which guesses are right.
func (h *Votes) lookUp(asker identity.ID, asked []ml.Row, predictions []ml.Prediction) {
	self, isTrained := h.team.CurrentView().Self, func(p ml.Prediction) bool { return p.Trained }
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

// votesByHash maps the hash of each training row to its out-of-fold prediction. Of duplicate rows, the first is used.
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

// A Finder tells which rows of one file are also in this node's training table. Its results never leave this node.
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

// RowsOf finds the rows of t that each given row may be a rounded copy of; see rowmatch.Index.FindRounded.
func RowsOf(t *dataset.Dataset, values []ml.Row, answers []string) [][]int {
	x := newIndex(t, ml.Card{Columns: t.Columns})
	return x.FindRounded(x.encode(x.modelNames, values), answers)
}

// An index finds rows in the training table. It compares only the columns that the model has too, so never a dropped one.
type index struct {
	*rowmatch.Index
	table                         *dataset.Dataset
	card                          ml.Card // lists the shared columns
	encoder                       *ml.Encoder
	modelNames, tableNames, names input.Names
}

func newIndex(t *dataset.Dataset, model ml.Card) *index {
	x := &index{table: t, modelNames: input.NamesOf(model.Columns), tableNames: input.NamesOf(t.Columns)}
	for _, c := range t.Columns {
		if x.modelNames.Has(c.Name) {
			x.card.Columns = append(x.card.Columns, c)
		}
	}
	x.names, x.encoder = input.NamesOf(x.card.Columns), ml.NewEncoder(x.card.Columns)
	x.Index = rowmatch.NewIndex(rowmatch.Training{
		Rows: t, Encode: x.encodeOwn, Width: len(x.encoder.Sizes()), Labels: t.Labels, Y: t.Y, Numbers: t.Numbers, Units: t.Units,
	})
	return x
}

func (x *index) encode(names input.Names, values []ml.Row) []rowmatch.Encoded {
	all := make([]rowmatch.Encoded, len(values))
	for k, row := range (input.Rows{Names: names, Values: values}).For(x.card, x.names) {
		all[k].Numbers, all[k].Words, _ = x.encoder.Encode(row)
	}
	return all
}

func (x *index) encodeOwn(row int) rowmatch.Encoded {
	return x.encode(x.tableNames, []ml.Row{x.table.Row(row)})[0]
}
