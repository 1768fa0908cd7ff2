package labels

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"

	"caucus/cluster"
	"caucus/ml/rowmatch"
	"caucus/node/api"
	"caucus/node/team"
)

// topicLabels transfers a member's labelled rows as a JSON list. A row that the caller already has is replaced by its hash.
var topicLabels = cluster.Topic{Name: "labels", Request: cluster.SingleItem(api.SentNothing), Reply: sentRows}

func sentRows(_ context.Context, body []byte) (string, int) {
	var list []json.RawMessage
	_ = json.Unmarshal(body, &list) // cannot fail: this node wrote the body
	isHash := func(row json.RawMessage) bool { return row[0] == '"' }
	return api.SentLabelled, len(slices.DeleteFunc(list, isHash))
}

type rowHash [8]byte

// send writes this node's labelled rows as a JSON list. have holds the 8-byte hashes of the rows that the requester already
// has. For those rows, only the hash is sent.
func (s *Store) send(have []byte, w io.Writer) error {
	known := map[rowHash]bool{}
	for ; len(have) >= len(rowHash{}); have = have[len(rowHash{}):] {
		known[rowHash(have)] = true
	}
	list := []json.RawMessage{}
	for _, row := range s.Rows() {
		text, err := json.Marshal(row)
		if err != nil {
			return err
		}
		if hash := rowmatch.ShortHash(text); known[hash] {
			text, _ = json.Marshal(hash[:]) // the hash becomes a base64 string
		}
		list = append(list, text)
	}
	return json.NewEncoder(w).Encode(list)
}

// rowCache caches the rows received from one member, so that a retry or an update transfers only the missing rows.
type rowCache map[rowHash]Row

// read decodes the list that send wrote. It resolves hashes from the cache, and adds new rows to it.
func (f rowCache) read(r io.Reader) (rows []Row, err error) {
	list := json.NewDecoder(r)
	if _, err := list.Token(); err != nil {
		return nil, err
	}
	for list.More() && len(rows) < MaxRows {
		var text json.RawMessage
		if err := list.Decode(&text); err != nil {
			return nil, err
		}
		var known []byte
		if json.Unmarshal(text, &known) == nil && len(known) == len(rowHash{}) {
			row, ok := f[rowHash(known)]
			if !ok {
				return nil, errors.New("the member omitted a row that this node has not cached")
			}
			rows = append(rows, row)
			continue
		}
		var row Row
		if err := json.Unmarshal(text, &row); err != nil {
			return nil, err
		}
		f[rowmatch.ShortHash(text)] = row
		rows = append(rows, row)
	}
	_, err = list.Token() // a missing ] means that the transfer was cut off
	return rows, err
}

// fetch downloads a member's labelled rows and passes them to SetPeerRows.
func (s *Store) fetch(ctx context.Context, c *cluster.Cluster, from *team.Member) error {
	s.mu.Lock()
	o := s.others[from.ID]
	s.mu.Unlock()
	if o == nil { // the member has just been removed
		return nil
	}
	f := o.cache
	if len(f) > maxFetched {
		clear(f)
	}
	var have []byte
	for hash := range f {
		have = append(have, hash[:]...)
	}
	var rows []Row
	answer, err := c.Fetch(ctx, from.ID, topicLabels, have)
	if err == nil {
		rows, err = f.read(io.LimitReader(answer, maxLabelBytes))
		answer.Close()
	}
	if err != nil {
		s.log.Warn("fetching a member's labelled rows failed; will retry", "member", from.Name, "fetched", len(f), "error", err)
		return err
	}
	kept := map[string]bool{}
	for i, row := range rows {
		kept[row.Key()], rows[i].Label = true, from.ConvertTarget(row.Label)
	}
	maps.DeleteFunc(f, func(_ rowHash, row Row) bool { return !kept[row.Key()] }) // evict rows that the member has deleted
	s.SetPeerRows(from.ID, from.LabelsDigest, rows)
	return nil
}

const (
	maxFetched    = 5000     // limit on the cached rows of one member, including outdated ones
	maxLabelBytes = 64 << 20 // limit on the size of one reply
)
