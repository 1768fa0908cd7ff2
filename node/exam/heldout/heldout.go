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
	"sync"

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

	done  chan struct{} // closed when the next two are final
	own   map[int]ml.Prediction
	state string // as team.Card.Folds

	byLook  func() map[uint64]ml.Prediction // the own votes, for Replace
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
	h := &Votes{team: t, table: table, done: make(chan struct{})}
	h.index = sync.OnceValue(func() *index { return newIndex(table, card) })
	h.byLook = sync.OnceValue(h.sortByLook)
	if table.Len() >= max(weigh.LeastRows, self.Least) {
		h.hash = hashOf(table.Keys())
	}
	t.Cluster.Handle(topic, h.answer)
	t.Update(func(f *team.Facts) { f.HoldOut = h.replace })

	switch model, _ := self.Model.(*fit.Model); {
	case model.LearntFrom(table) && model.HasFolds():
		h.fitFolds(context.Background(), model) // that takes no time
	case model.LearntFrom(table):
		t.Go(func(ctx context.Context) { h.fitFolds(ctx, model) })
	case given != nil:
		t.Go(func(ctx context.Context) { h.receive(ctx, given) })
	default:
		h.finish("")
	}
	h.tell(context.Background(), t.Now())
	t.Watch(h.tell)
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
		h.finish("")
		return
	}
	h.own = map[int]ml.Prediction{}
	number := model.Card().Number
	for k, row := range unseen.Rows {
		p := unseen.Answers[k]
		if number != nil {
			p.Number = number.Clamp(p.Number)
		}
		h.own[row] = p
	}
	h.finish(team.FoldsReady)
}

func (h *Votes) receive(ctx context.Context, from <-chan Given) {
	var given Given
	select {
	case given = <-from:
	case <-ctx.Done():
	}
	if len(given.Votes) != h.table.Len() {
		h.finish("")
		return
	}
	h.own = map[int]ml.Prediction{}
	for row, p := range given.Votes {
		if p.Abstain == "" {
			h.own[row] = p
		}
	}
	if given.Reported {
		h.finish(team.FoldsReported)
	} else {
		h.finish(team.FoldsReady)
	}
}

func (h *Votes) finish(state string) {
	h.state = state
	close(h.done)
	h.team.Changed()
}

func (h *Votes) isDone() bool {
	select {
	case <-h.done:
		return true
	default:
		return false
	}
}

// tell keeps the own card true. The digest changes with the token, when this node joins a team or somebody is removed.
func (h *Votes) tell(_ context.Context, v *team.View) {
	digest, state := "", team.FoldsSoon
	if token, _ := h.team.Folder.Token(); h.hash != nil {
		digest = token.Digest(h.hash)
	}
	if h.isDone() {
		state = h.state
	}
	if digest != v.Self.Digest || state != v.Self.Folds {
		h.team.SetFolds(digest, state)
	}
}

// Rows returns the rows of the table that have an own vote, in the order of their places. Of a large table, members
// hold out the first places, so they have most of these in common.
func (h *Votes) Rows() (rows []int) {
	if !h.isDone() {
		return nil
	}
	for _, row := range h.index().rows {
		if _, ok := h.own[row]; ok {
			rows = append(rows, row)
		}
	}
	return rows
}

// ownVote returns the held-out vote for a row of the table, or says that there is none.
func (h *Votes) ownVote(row int) ml.Prediction {
	if h.isDone() {
		if p, ok := h.own[row]; ok {
			p.HeldOut, p.Trained = true, false
			return p
		}
	}
	return ml.Prediction{Abstain: "it has learnt from this row", Trained: true}
}
