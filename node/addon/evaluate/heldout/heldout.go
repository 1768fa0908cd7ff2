// Package heldout lets a model be tested on rows that it has learnt from. For such a row, an exam takes the vote that
// the model gave while the row was held out in a fold. For that, members must know which rows they have in common:
//
//	by place  Members with the same table number its rows alike, so they ask for votes without sending a row: place.go
//	by row    A member that gets the rows of a file, or labelled ones, looks them up in its table: lookup.go
package heldout

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/team"
	"caucus/node/vote/weight"
)

// Given are the held-out votes of a model that was fitted elsewhere.
type Given struct {
	Votes    []ml.Prediction `json:"votes"`    // one for each row of its table; nil if there are none
	Reported bool            `json:"reported"` // its owner has made them
	Facts    *ml.Facts       `json:"facts"`    // only if they miss most rare cases

	// Since 0.7.0.
	Checked bool   `json:"checked"` // the notebook has looked for leaks
	Leak    string `json:"leak"`    // what it has found, as in team.LeakCheck
}

// Config says what a node has. Without a table, the rest is not needed.
type Config struct {
	Table *dataset.Dataset                // that its model has learnt from; nil if that is not known
	Given <-chan Given                    // brings the votes of a model that was fitted elsewhere; may be nil
	Sent  func(to identity.ID, votes int) // counts the held-out votes that leave among other votes
}

// Votes has the held-out votes of this node.
type Votes struct {
	Config
	team   *team.Team
	hashes team.TableHashes
	own    atomic.Pointer[byRow] // nil while there are none

	refitting sync.Mutex
	refitted  map[string]*byRow // by the columns that they lack: see votesFor

	// These are made at their first use: that takes a second for a large table.
	places func() places
	index  func() *index
	byLook func() map[uint64]ml.Prediction
}

// Start tells the team which table this node has, and gets its held-out votes. Without a table, it returns nil.
func Start(t *team.Team, c Config) *Votes {
	self := t.Now().Self
	model, _ := self.Model.(*train.Model)
	if c.Table == nil {
		if model != nil {
			t.Update(func(f *team.Facts) { f.LookUp = lookUpInFile(model) })
		}
		return nil
	}
	h, card := &Votes{Config: c, team: t, refitted: map[string]*byRow{}}, self.Model.Card()
	h.places = sync.OnceValue(func() places { return newPlaces(c.Table) })
	h.index = sync.OnceValue(func() *index { return newIndex(c.Table, card) })
	h.byLook = sync.OnceValue(h.sortByLook)
	if c.Table.Len() >= max(weight.LeastRows, self.Least) { // fewer rows could be guessed
		h.hashes = team.TableHashes{Cells: hashOfCells(c.Table), Order: hashOfOrder(c.Table)}
		t.SetTable(h.hashes)
	}
	t.Cluster.Handle(topic, h.answer)
	t.Update(func(f *team.Facts) { f.LookUp = h.lookUp })

	switch {
	case model.LearntFrom(c.Table):
		unseen, _ := train.UnseenAnswers(context.Background(), c.Table, model, nil) // it has them already
		h.own.Store(newByRow(unseen.Rows, unseen.Answers))
		t.SetFolds(team.FoldsReady)
	case c.Given != nil:
		t.SetFolds(team.FoldsSoon)
		t.Go(h.receive)
	}
	return h
}

func (h *Votes) receive(ctx context.Context) {
	var given Given
	select {
	case given = <-h.Given:
	case <-ctx.Done():
		return
	}
	if given.Leak != "" || len(given.Votes) != h.Table.Len() {
		h.team.SetCheckedFolds("", team.LeakCheck{Leak: given.Leak})
		return
	}
	own := byRow{}
	for row, p := range given.Votes {
		if p.Abstain == "" {
			own[row] = p
		}
	}
	h.own.Store(&own)
	if given.Facts != nil && given.Facts.IsSound() {
		h.team.SetFacts(given.Facts)
	}
	switch {
	case given.Reported:
		h.team.SetFolds(team.FoldsReported)
	case given.Checked:
		cells := h.digestOfColumns(h.team.Now().Self.ID, ml.Names(h.Table.Columns))
		h.team.SetCheckedFolds(team.FoldsReady, team.LeakCheck{Passed: true, Cells: cells})
	default:
		h.team.SetFolds(team.FoldsReady)
	}
}

// Rows returns the rows of the table that have an own vote, by their places. It needs such votes.
func (h *Votes) Rows() []int { return h.ByPlace(slices.Collect(maps.Keys(*h.own.Load()))) }

// ByPlace sorts rows by their places. Of a large table, members hold out the first places, so they have these in common.
func (h *Votes) ByPlace(rows []int) []int {
	of := h.places().of
	return slices.SortedFunc(slices.Values(rows), func(a, b int) int { return cmp.Compare(of[a], of[b]) })
}

// Key returns a number for a row of the table that does not depend on the order of the file.
func (h *Votes) Key(row int) uint64 { return h.places().keys[row] }

// byRow has held-out votes by the row of the table.
type byRow map[int]ml.Prediction

func newByRow(rows []int, votes []ml.Prediction) *byRow {
	all := byRow{}
	for k, row := range rows {
		all[row] = votes[k]
	}
	return &all
}

// of returns the vote for a row, or says that there is none. votes may be nil.
func (votes *byRow) of(row int) ml.Prediction {
	if votes != nil {
		if p, ok := (*votes)[row]; ok {
			p.HeldOut, p.Trained = true, false
			return p
		}
	}
	return ml.Prediction{Abstain: "it has learnt from this row", Trained: true}
}
