// Package heldout lets a model be tested on rows that it has learnt from. For such a row, an exam takes the vote that
// the model gave while the row was held out in a fold.
//
//	by place  Members with the same table number its rows alike, so they ask for votes without sending a row.
//	by row    Other members get the row, and look it up. Rows that look the same to a model get one vote.
package heldout

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/fit"
	"caucus/node/team"
	"caucus/node/weigh"
)

// Given are the held-out votes of a model that was fitted elsewhere.
type Given struct {
	Votes    []ml.Prediction `json:"votes"`    // one for each row of its table; nil if there are none
	Reported bool            `json:"reported"` // its owner has made them
}

// Votes has the held-out votes of this node, and those that it has fetched from members with the same table.
type Votes struct {
	team  *team.Team
	table *dataset.Table
	hash  []byte        // of the whole table; nil if it has so few rows that they could be guessed
	index func() *index // made at its first use: that takes a second for a large table

	own     atomic.Pointer[map[int]ml.Prediction] // by row; nil while there are none
	byLook  func() map[uint64]ml.Prediction       // the own votes, for Replace
	fetched fetched
}

// Start tells the team which table this node has, and gets its held-out votes in the background. For a model that was
// fitted elsewhere, they come from given, which may be nil. Without a table, it returns nil.
func Start(t *team.Team, table *dataset.Table, given <-chan Given) *Votes {
	if table == nil {
		return nil
	}
	self := t.Now().Self
	card := self.Model.Card()
	h := &Votes{team: t, table: table}
	h.index = sync.OnceValue(func() *index { return newIndex(table, card) })
	h.byLook = sync.OnceValue(h.sortByLook)
	if table.Len() >= max(weigh.LeastRows, self.Least) {
		h.hash = hashOf(table.Keys())
		t.SetTable(h.hash)
	}
	t.Cluster.Handle(topic, h.answer)
	t.Update(func(f *team.Facts) { f.HoldOut = h.replace })

	switch model, _ := self.Model.(*fit.Model); {
	case model.LearntFrom(table):
		h.fitFolds(context.Background(), model) // that takes no time
	case given != nil:
		t.SetFolds(team.FoldsSoon)
		t.Go(func(ctx context.Context) { h.receive(ctx, given) })
	}
	return h
}

// hashOf returns a hash of all keys, whatever their order.
func hashOf(keys []uint64) []byte {
	var sum, xor uint64
	for _, key := range keys {
		sum, xor = sum+key, xor^key
	}
	hash := sha256.Sum256(binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, sum), xor))
	return hash[:]
}

func (h *Votes) fitFolds(ctx context.Context, model *fit.Model) {
	unseen, err := fit.UnseenAnswers(ctx, h.table, model, nil)
	if err != nil { // the node stops
		return
	}
	own, number := map[int]ml.Prediction{}, model.Card().Number
	for k, row := range unseen.Rows {
		p := unseen.Answers[k]
		if number != nil {
			p.Number = number.Clamp(p.Number)
		}
		own[row] = p
	}
	h.own.Store(&own)
	h.team.SetFolds(team.FoldsReady)
}

func (h *Votes) receive(ctx context.Context, from <-chan Given) {
	var given Given
	select {
	case given = <-from:
	case <-ctx.Done():
		return
	}
	if len(given.Votes) != h.table.Len() {
		h.team.SetFolds("")
		return
	}
	own := map[int]ml.Prediction{}
	for row, p := range given.Votes {
		if p.Abstain == "" {
			own[row] = p
		}
	}
	if h.own.Store(&own); given.Reported {
		h.team.SetFolds(team.FoldsReported)
	} else {
		h.team.SetFolds(team.FoldsReady)
	}
}

// Rows returns the rows of the table that have an own vote, in the order of their places. Of a large table, members
// hold out the first places, so they have most of these in common.
func (h *Votes) Rows() (rows []int) {
	if h.own.Load() == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(h.index().rows), func(row int) bool { return !h.ownVote(row).HeldOut })
}

// ownVote returns the held-out vote for a row of the table, or says that there is none.
func (h *Votes) ownVote(row int) ml.Prediction {
	if own := h.own.Load(); own != nil {
		if p, ok := (*own)[row]; ok {
			p.HeldOut, p.Trained = true, false
			return p
		}
	}
	return notHeldOut
}

var notHeldOut = ml.Prediction{Abstain: "it has learnt from this row", Trained: true}
