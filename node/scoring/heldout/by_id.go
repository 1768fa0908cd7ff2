package heldout

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/team"
)

// topicByID asks a member for its out-of-fold predictions, keyed by id. The request is empty, so it reveals no id.
var topicByID = cluster.Topic{Name: "held-out-by-id", Request: cluster.SingleItem(api.SentNothing), Reply: countVotes}

const idKeySize = 8

// idKey returns the key of an id in the votes of owner. It depends on the owner, so that the votes of two members don't show
// which unguessable ids they have in common.
func idKey(owner identity.ID, id string) uint64 { return rowmatch.IDKey(string(owner) + " " + id) }

// encodeByID returns this node's out-of-fold predictions followed by their keys, or nil if it has no ids or no votes. Of a
// large table it takes the rows with the lowest rowmatch.IDKey, so that all members choose the same.
func (h *Votes) encodeByID(owner identity.ID) []byte {
	own := h.own.Load()
	if h.RowIDs == nil || h.Table.IDs == nil || own == nil {
		return nil
	}
	var rows []int
	keys := make([]uint64, h.Table.Len())
	for row := range *own {
		if id := h.Table.IDs[row]; id != "" {
			rows, keys[row] = append(rows, row), rowmatch.IDKey(id)
		}
	}
	byKey := func(a, b int) int { return cmp.Compare(keys[a], keys[b]) }
	slices.SortFunc(rows, byKey)
	rows = rows[:min(len(rows), maxPerMessage(len(h.Table.Labels)))]
	for _, row := range rows {
		keys[row] = idKey(owner, h.Table.IDs[row])
	}
	slices.SortFunc(rows, byKey)
	votes := make([]ml.Prediction, len(rows))
	for k, row := range rows {
		votes[k] = own.of(row)
	}
	b := team.EncodePredictions(votes)
	for _, key := range table.Pick(keys, rows) {
		b = binary.LittleEndian.AppendUint64(b, key)
	}
	return b
}

// decodeByID reads owner's result of encodeByID, which is untrusted, and returns the votes for the rows of this node's table.
// It returns nil if they are damaged.
func (h *Votes) decodeByID(b []byte, owner identity.ID) *byRow {
	count, _ := binary.Uvarint(b)
	if count == 0 || count > uint64(min(maxPerMessage(0), len(b)/idKeySize)) {
		return nil
	}
	keysAt := len(b) - idKeySize*int(count)
	votes, err := team.DecodePredictions(b[:keysAt], int(count))
	if err != nil {
		return nil
	}
	indexes := make(map[uint64]int, count)
	for k := range votes {
		indexes[binary.LittleEndian.Uint64(b[keysAt+idKeySize*k:])] = k
	}
	common := byRow{}
	for row, id := range h.Table.IDs {
		if k, ok := indexes[idKey(owner, id)]; ok && id != "" {
			common[row] = votes[k]
		}
	}
	return &common
}

// answerByID serves topicByID. A member that has restarted can ask before its new card is here; it then tries again.
func (h *Votes) answerByID(ctx context.Context, from identity.ID, _ []byte) ([]byte, error) {
	v := h.team.Await(ctx, func(v *team.View) bool { return v.Member(from) == nil || !v.Member(from).CardPending })
	if m := v.Member(from); m == nil || m.Profile == nil || !h.RowIDs.Matches(m.RowIDs) {
		return nil, errOtherTable
	}
	return h.encodeByID(v.Self.ID), nil
}

// askByID returns m's out-of-fold predictions for rows of this node's table. It abstains on those whose id m lacks.
func (h *Votes) askByID(ctx context.Context, m *team.Member, rows []int) ([]ml.Prediction, error) {
	reply, err := h.team.Cluster.Ask(ctx, m.ID, topicByID, nil)
	if err != nil {
		return nil, err
	}
	common := h.decodeByID(reply, m.ID)
	votes := make([]ml.Prediction, len(rows))
	for k, row := range rows {
		votes[k] = common.of(row)
	}
	if common == nil || !fitCard(votes, m) {
		return nil, errUnfit
	}
	return votes, nil
}

var errUnfit = errors.New("its out-of-fold predictions don't match its model card")

func fitCard(votes []ml.Prediction, m *team.Member) bool {
	return !slices.ContainsFunc(votes, func(p ml.Prediction) bool { return len(p.Probabilities) > len(m.Labels) || len(p.Abstain) > 100 })
}

// isTrainingRow implements team.IsTrainingRow: the row with the same id must be equal in all features that it has, so its
// missing values may be filled. If only the asked features were compared, a missing vote would let anybody guess a training row
// cell by cell.
func (h *Votes) isTrainingRow(asked input.Rows, ids []string) []bool {
	columns := h.Table.Columns
	found := make([]bool, len(ids))
	for i, cells := range asked.For(ml.Card{Columns: columns}, input.NamesOf(columns)) {
		index, ok := h.rowByID()[ids[i]]
		if !ok {
			continue
		}
		var compared []int
		own := h.Table.Row(index)
		for j := range columns {
			if !own.At(j).IsUnknown() {
				compared = append(compared, j)
			}
		}
		found[i] = compared != nil && rowmatch.InputHash(cells, columns, compared) == rowmatch.InputHash(own, columns, compared)
	}
	return found
}

func (h *Votes) indexIDs() map[string]int {
	rows := make(map[string]int, len(h.Table.IDs))
	for row, id := range h.Table.IDs {
		rows[id] = row
	}
	delete(rows, "")
	return rows
}
