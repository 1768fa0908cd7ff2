package heldout

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/team"
)

// topic is the message type that asks a member with the same table for its out-of-fold predictions, by row position. A node
// always asks for the same positions, so the request reveals nothing about the rows that it labels or tests.
var topic = cluster.Topic{Name: "held-out", Request: cluster.SingleItem(api.SentNothing), Reply: countVotes}

func countVotes(_ context.Context, body []byte) (string, int) {
	votes, _ := binary.Uvarint(body)
	return api.SentHeldOut, int(votes)
}

type request struct {
	Proof     []byte `json:"proof"` // proves that the caller has the table; the hash on its model card could just be copied
	Positions []int  `json:"places"`
	InOrder   bool   `json:"in_order,omitempty"` // only the target columns match: Proof covers that column, Positions are in file order
	Version   uint32 `json:"version"`            // the caller's Member.Version; see votesFor
}

// maxPerMessage returns the maximum number of votes in one message, given the model's number of labels.
func maxPerMessage(labels int) int { return 1 + 100_000/(1+labels) }

func (h *Votes) answer(ctx context.Context, from identity.ID, question []byte) ([]byte, error) {
	var r request
	limit := maxPerMessage(len(h.team.CurrentView().Self.Labels))
	if len(question) > 20*limit+100 || json.Unmarshal(question, &r) != nil || len(r.Positions) > limit {
		return nil, fmt.Errorf("request out-of-fold predictions for at most %d rows", limit)
	}
	if !h.hashes.Accepts(r.Proof, from, r.InOrder) {
		return nil, errOtherTable
	}
	own := h.own.Load()
	if r.InOrder {
		var err error
		if own, err = h.votesFor(ctx, from, r.Version); err != nil {
			return nil, err
		}
	}
	votes := make([]ml.Prediction, len(r.Positions))
	for k, row := range r.Positions {
		if row < 0 || row >= h.Table.Len() {
			return nil, fmt.Errorf("the table has no row %d", row)
		}
		if !r.InOrder {
			row = h.positions().rows[row]
		}
		votes[k] = own.of(row)
	}
	return team.EncodePredictions(votes), nil
}

var errOtherTable = errors.New("your table differs from this node's")

// votesFor returns the out-of-fold predictions to send to a member whose table has the same target column. If that table
// lacks some of this node's columns, cross-validation is rerun with those blanked in the held-out rows, so that the
// predictions don't reveal their values.
//
// A member that has restarted with other columns can ask before its new card has arrived here. It would then get, and cache,
// predictions made for its old columns. So votesFor first waits for the card of the given version.
func (h *Votes) votesFor(ctx context.Context, id identity.ID, version uint32) (*byRow, error) {
	v := h.team.Await(ctx, func(v *team.View) bool { return v.Member(id) == nil || hasCardSince(v.Member(id), version) })
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	m := v.Member(id)
	if m == nil || m.MatchOf(v.Self.Profile) < team.SameOrder {
		return nil, errOtherTable
	}
	lacking := v.Self.Lacking(m.Names)
	model := v.Self.Model
	// No column needs hiding if m has them all. An external model, such as a notebook's, cannot be refitted here, but it
	// reaches team.SameOrder only with a member that has every column of its table.
	if lacking == nil || !train.IsFittedOn(model, h.Table) {
		return h.own.Load(), nil
	}
	h.refitting.Lock()
	defer h.refitting.Unlock()
	const maxCached = 30
	key := fmt.Sprint(lacking)
	if votes := h.refitted[key]; votes != nil {
		return votes, nil
	} else if len(h.refitted) == maxCached {
		clear(h.refitted)
	}
	without := func(row int) ml.Row {
		values := h.Table.Row(row)
		for _, j := range lacking {
			values[j] = ml.Value{}
		}
		return values
	}
	unseen, err := train.CrossValPredict(h.team.Context(), h.Table, model, without) // not ctx: finish even if the caller times out
	if err != nil {
		return nil, err
	}
	h.refitted[key] = newByRow(unseen.Rows, unseen.Blurred)
	return h.refitted[key], nil
}

// hasCardSince reports whether this node has m's card of the given version, or a later card that m published without
// restarting in between.
func hasCardSince(m *team.Member, version uint32) bool {
	isBehind := int32(m.Version-version) < 0 || m.HasRestartedSince(version) // versions wrap around
	return !m.CardPending && m.Online && !isBehind
}

// Of returns m's out-of-fold predictions for rows of this node's table. m must be this node, or have the same table. If a
// lent copy of m's model answers in its place, that copy must include these predictions.
func (h *Votes) Of(ctx context.Context, m *team.Member, rows []int) (all []ml.Prediction, err error) {
	self := h.team.CurrentView().Self
	if m.ID == self.ID {
		for _, row := range rows {
			all = append(all, h.own.Load().of(row))
		}
		return all, nil
	}
	if m.LentInUse != nil {
		for _, row := range rows {
			all = append(all, m.LentInUse.Table.HeldOut(row))
		}
		return all, nil
	}
	if m.Match == team.SameIDs {
		return h.askByID(ctx, m, rows)
	}
	for part := range slices.Chunk(rows, maxPerMessage(len(m.Labels))) {
		r := request{Positions: part, InOrder: m.Match == team.SameOrder, Version: self.Version}
		r.Proof = h.hashes.Proof(self.ID, r.InOrder)
		if !r.InOrder {
			r.Positions = table.Pick(h.positions().of, part)
		}
		question, _ := json.Marshal(r) // cannot fail: r has only bytes and numbers
		reply, err := h.team.Cluster.Ask(ctx, m.ID, topic, question)
		if err != nil {
			return nil, err
		}
		votes, err := team.DecodePredictions(reply, len(part))
		if err != nil || !fitCard(votes, m) {
			return nil, errUnfit
		}
		all = append(all, votes...)
	}
	return all, nil
}

// positions numbers the rows of a table in hash order, so that members agree on positions however their files are sorted.
type positions struct {
	rows []int    // the row at each position
	of   []int    // the position of each row
	keys []uint64 // the hash of each row
}

func newPositions(t *dataset.Dataset) positions {
	keys := t.Keys()
	p := positions{rowmatch.Order(keys), make([]int, len(keys)), keys}
	for position, row := range p.rows {
		p.of[row] = position
	}
	return p
}
