package heldout

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/input"
	"caucus/node/team"
)

// sealed is the JSON form in which out-of-fold predictions travel with a lent copy of a model. The model's owner cannot check who
// reads a copy, so the votes are encrypted with keys that only somebody with the same rows can compute.
type sealed struct {
	ByCells []byte   `json:"by_cells"`           // the votes by position, for whoever has all cells of the table, in any order
	ByOrder []byte   `json:"by_order,omitempty"` // the votes by row, for whoever has the target and Columns in the same order
	Columns []string `json:"columns,omitempty"`
	Order   string   `json:"order,omitempty"` // shows that the target columns are equal, even if ByOrder cannot be opened
	ByID    []byte   `json:"by_id,omitempty"` // with --id: see encodeByID; not encrypted, so whoever guesses an id can read its vote
}

// maxSealed returns how many votes travel with a copy: about 3 MB of them.
func maxSealed(labels int) int { return 400_000 / (2 + labels) }

// Seal encrypts this node's out-of-fold predictions, to go with a copy of its model that owner signs. Even without votes, the result
// lets a reader check whether it has the same table. Seal returns nil if h is nil, or if the table could be guessed.
func (h *Votes) Seal(owner identity.ID) []byte {
	if h == nil || h.hashes.Cells == nil {
		return nil
	}
	var rows []int
	if h.own.Load() != nil {
		rows = h.Rows()
		rows = rows[:min(len(rows), maxSealed(len(h.Table.Labels)))]
	}
	s := sealed{ByCells: keyOf(h.hashes.Cells, owner).SealStable(h.encode(rows, table.Pick(h.positions().of, rows)))}
	s.ByID = h.encodeByID(owner)
	if h.hashes.Order != nil {
		slices.Sort(rows) // use file order: the order by hash depends on columns that the reader may not have
		s.Columns = h.modelColumns
		s.Order = keyOf(h.hashes.Order, owner).Digest(nil)
		s.ByOrder = keyOf(h.hashOfColumns(s.Columns), owner).SealStable(h.encode(rows, rows))
	}
	text, _ := json.Marshal(s) // cannot fail: s has only bytes and strings
	return text
}

// Unseal reads the output of another node's Seal, which is untrusted. It reports whether that node's table matches this
// node's, and decrypts the votes if they are for the same rows. ids is from that node's card. It and h may be nil.
func (h *Votes) Unseal(text []byte, owner identity.ID, ids *team.RowIDs) (found team.LentTable) {
	var s sealed
	if h == nil || h.hashes.Cells == nil || json.Unmarshal(text, &s) != nil {
		return found
	}
	found.SameOrder = h.hashes.Order != nil && s.Order == keyOf(h.hashes.Order, owner).Digest(nil)
	if plain, err := keyOf(h.hashes.Cells, owner).Open(s.ByCells); err == nil {
		found.SameCells = true
		if votes := decode(plain); votes != nil {
			found.HeldOut = func(row int) ml.Prediction { return votes.of(h.positions().of[row]) }
		}
	} else if h.RowIDs.Matches(ids) {
		if votes := h.decodeByID(s.ByID, owner); votes != nil {
			found.HeldOut = votes.of
		}
	} else if found.SameOrder && len(s.Columns) <= len(h.Table.Columns) {
		plain, _ := keyOf(h.hashOfColumns(s.Columns), owner).Open(s.ByOrder) // fails if a column is missing or differs
		if votes := decode(plain); votes != nil {
			found.HeldOut = votes.of
		}
	}
	return found
}

// ForFile prepares a card for a model file by setting the digests of the table. They are made without a team's token, so
// that the tables behind any two files can be compared. h may be nil.
func (h *Votes) ForFile(card *team.Card) {
	var noTeam identity.Token
	card.PersonProof = nil // it is only for requests to a node
	if h == nil {
		return
	}
	if h.hashes.Cells != nil {
		card.Digest = noTeam.Digest(h.hashes.Cells)
	}
	if h.hashes.Order != nil {
		card.Order = noTeam.Digest(h.hashes.Order)
	}
	if card.Folds == "" && h.own.Load() != nil {
		card.Folds = team.FoldsReady
	}
}

func keyOf(hash []byte, owner identity.ID) identity.Token {
	mac := hmac.New(sha256.New, hash)
	mac.Write([]byte("sealed by " + owner))
	return identity.Token(mac.Sum(nil))
}

// hashOfColumns hashes the target column and a sample of the named ones. It skips names that the table lacks.
func (h *Votes) hashOfColumns(names []string) []byte {
	const maxRows = 5000
	var indexes []int
	own := input.NamesOf(h.Table.Columns)
	for _, name := range names {
		if j := own.Find(name); j >= 0 {
			indexes = append(indexes, j)
		}
	}
	mac := hmac.New(sha256.New, h.hashes.Order)
	for row := 0; row < h.Table.Len(); row += 1 + h.Table.Len()/maxRows {
		sum := rowmatch.InputHash(h.Table.Row(row), h.Table.Columns, indexes)
		mac.Write(sum[:])
	}
	return mac.Sum(nil)
}

// encode writes the number of rows, the index under which the reader finds each of them, and their votes.
func (h *Votes) encode(rows, indexes []int) []byte {
	b := binary.LittleEndian.AppendUint32(nil, uint32(len(rows)))
	votes := make([]ml.Prediction, len(rows))
	for k, row := range rows {
		b = binary.LittleEndian.AppendUint32(b, uint32(indexes[k]))
		votes[k] = h.own.Load().of(row)
	}
	return append(b, team.EncodePredictions(votes)...)
}

// decode reads the output of encode. It returns nil if that is damaged or has no votes.
func decode(b []byte) *byRow {
	if len(b) < 4 {
		return nil
	}
	n, b := int(binary.LittleEndian.Uint32(b)), b[4:]
	if n <= 0 || n > min(maxSealed(0), len(b)/4) {
		return nil
	}
	votes, err := team.DecodePredictions(b[4*n:], n)
	if err != nil {
		return nil
	}
	indexes := make([]int, n)
	for k := range indexes {
		indexes[k] = int(binary.LittleEndian.Uint32(b[4*k:]))
	}
	return newByRow(indexes, votes)
}
