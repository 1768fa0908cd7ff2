package heldout

import (
	"cmp"
	"math"
	"slices"
	"sync"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node/rows"
)

// An index finds rows of the own table: by their place, and by how they look to the model.
type index struct {
	table  *dataset.Table
	rows   []int // at each place
	places []int // of each row

	modelNames, tableNames, names rows.Names
	card                          ml.Card // has the columns that both the model and the table have
	encoder                       *ml.Encoder
	looks                         func() []uint64 // of each row
}

func newIndex(t *dataset.Table, model ml.Card) *index {
	x := &index{table: t, rows: make([]int, t.Len()), places: make([]int, t.Len())}
	keys := t.Keys()
	for row := range x.rows {
		x.rows[row] = row
	}
	slices.SortFunc(x.rows, func(a, b int) int { return cmp.Compare(keys[a], keys[b]) })
	for place, row := range x.rows {
		x.places[row] = place
	}
	x.modelNames, x.tableNames = rows.NamesOf(model.Columns), rows.NamesOf(t.Columns)
	for _, c := range t.Columns {
		if x.modelNames.Has(c.Name) {
			x.card.Columns = append(x.card.Columns, c)
		}
	}
	x.names, x.encoder = rows.NamesOf(x.card.Columns), ml.NewEncoder(x.card.Columns)
	x.looks = sync.OnceValue(func() (looks []uint64) {
		for row := range t.Len() {
			looks = append(looks, x.looksOf(x.tableNames, []ml.Row{t.Row(row)})...)
		}
		return looks
	})
	return x
}

// looksOf returns a number for each row. It is the same for rows that the model cannot tell apart.
func (x *index) looksOf(names rows.Names, values []ml.Row) []uint64 {
	looks := make([]uint64, len(values))
	for k, row := range (rows.Rows{Names: names, Values: values}).For(x.card, x.names) {
		numbers, words, _ := x.encoder.Encode(row) // a row that it cannot read looks like none of the table
		for _, number := range numbers {
			looks[k] = table.Mix(looks[k] ^ math.Float64bits(number+0)) // -0 is 0
		}
		for _, word := range words {
			looks[k] = table.Hash(looks[k], word)
		}
	}
	return looks
}

// sortByLook returns one held-out vote for each look: that of the first row that has it.
func (h *Votes) sortByLook() map[uint64]ml.Prediction {
	votes, looks := map[uint64]ml.Prediction{}, h.index().looks()
	for _, row := range h.Rows() {
		p := h.ownVote(row)
		if first, ok := votes[looks[row]]; ok {
			first.Twins = first.Twins || first.Number != p.Number || !slices.Equal(first.Probabilities, p.Probabilities)
			p = first
		}
		votes[looks[row]] = p
	}
	return votes
}

// replace is the team.HoldOut of this node.
func (h *Votes) replace(asked []ml.Row, predictions []ml.Prediction) {
	isTrained := func(p ml.Prediction) bool { return p.Trained }
	if h.own.Load() == nil || len(asked) != len(predictions) || !slices.ContainsFunc(predictions, isTrained) {
		return
	}
	x := h.index()
	for k, look := range x.looksOf(x.modelNames, asked) {
		if p, ok := h.byLook()[look]; ok && predictions[k].Trained {
			predictions[k] = p
		}
	}
}

// A Finder finds the rows of one file in the own table.
type Finder struct {
	index  *index
	equals map[answered][]int // the rows of the table, the one that was found longest ago first
	chance float64            // that a new row is equal to one of the table
}

// answered is how a row looks, with its answer.
type answered struct {
	look   uint64
	answer string
}

// NewFinder returns a Finder for one file. If h is nil, it finds nothing.
func (h *Votes) NewFinder() *Finder {
	if h == nil || h.index().card.Columns == nil {
		return &Finder{}
	}
	f := &Finder{index: h.index(), equals: map[answered][]int{}}
	looks := f.index.looks()
	for _, row := range f.index.rows {
		key := answered{looks[row], h.table.Answer(row)}
		f.equals[key] = append(f.equals[key], row)
	}
	for _, rows := range f.equals {
		if len(rows) > 1 {
			f.chance += float64(len(rows)) / float64(h.table.Len())
		}
	}
	return f
}

// Find returns for each row which one of the table it is, or -1. The rows have the columns of the own model. Of equal
// rows of the table, each takes its turn.
//
// With few columns, new rows are often equal to old ones. The vote of such an old row would be too bad for the new one,
// since its fold has lacked just one row with the right answer. So rows are only found if chance does not explain them.
func (f *Finder) Find(values []ml.Row, answers []string) []int {
	none := slices.Repeat([]int{-1}, len(values))
	if f.index == nil {
		return none
	}
	found, count := slices.Clone(none), 0.0
	for k, look := range f.index.looksOf(f.index.modelNames, values) {
		key := answered{look, f.asInTable(answers[k])}
		if rows := f.equals[key]; rows != nil {
			found[k], f.equals[key] = rows[0], append(rows[1:], rows[0])
			count++
		}
	}
	if count/float64(len(values)) <= min(2*f.chance, (1+f.chance)/2) {
		return none
	}
	return found
}

func (f *Finder) asInTable(answer string) string {
	t := f.index.table
	if x, ok := ml.ReadNumber(answer); ok && t.Numbers != nil {
		return ml.Number(x).String()
	}
	if l := ml.MatchLabel(t.Labels, answer); l >= 0 {
		return t.Labels[l]
	}
	return ""
}
