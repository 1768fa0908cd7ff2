package replog

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"caucus/cluster/identity"
)

// MaxRecordBytes limits a record, including its signature and audience.
const MaxRecordBytes = 16 << 10

// magic begins the signed part of a record, so that nothing else that a node signs can pass for one.
const magic = "record\x01"

// An ID is the beginning of the SHA-256 hash of a signed record, or of a member's ID. Eight bytes keep the audience of 250
// members at 2 KB, and a newcomer would have to try 2^56 keys to pass for one of them.
type ID [8]byte

func hashID(b []byte) ID {
	sum := sha256.Sum256(b)
	return ID(sum[:])
}

func compareIDs(a, b ID) int { return bytes.Compare(a[:], b[:]) }

// A Record is an immutable entry of the log.
type Record struct {
	Author  identity.ID // proven by the signature
	Stamp   int64       // position in the log; see Log.Stamp
	Payload []byte

	id       ID
	audience []ID // sorted
	signed   []byte
}

// compareRecords is the order of the log. It depends only on the two records, so it is the same on all nodes.
func compareRecords(a, b *Record) int {
	return cmp.Or(cmp.Compare(a.Stamp, b.Stamp), compareIDs(a.id, b.id))
}

// isFor reports whether the member with this hashed ID is in the audience.
func (r *Record) isFor(member ID) bool {
	_, found := slices.BinarySearchFunc(r.audience, member, compareIDs)
	return found
}

// newRecord signs a payload for the audience and the author.
func newRecord(key *identity.Key, stamp int64, audience []identity.ID, payload []byte) (*Record, error) {
	members := []ID{hashID([]byte(key.ID()))}
	for _, id := range audience {
		members = append(members, hashID([]byte(id)))
	}
	message := binary.BigEndian.AppendUint64([]byte(magic), uint64(stamp))
	message = binary.BigEndian.AppendUint16(message, uint16(len(members)))
	return parseRecord(key.Sign(slices.Concat(message, joinIDs(members), payload)))
}

// parseRecord verifies and decodes a signed record. The result refers to signed.
func parseRecord(signed []byte) (*Record, error) {
	if len(signed) > MaxRecordBytes {
		return nil, fmt.Errorf("a record has %d bytes, and the limit is %d", len(signed), MaxRecordBytes)
	}
	author, message, err := identity.Verify(signed)
	if err != nil {
		return nil, fmt.Errorf("verifying a record: %w", err)
	}
	const headerBytes = 8 + 2
	message, isRecord := bytes.CutPrefix(message, []byte(magic))
	if !isRecord || len(message) < headerBytes {
		return nil, errors.New("a signed message is not a record")
	}
	audienceEnd := headerBytes + len(ID{})*int(binary.BigEndian.Uint16(message[8:]))
	if len(message) < audienceEnd {
		return nil, errors.New("a record ends within its audience")
	}
	r := &Record{Author: author, Stamp: int64(binary.BigEndian.Uint64(message)), Payload: message[audienceEnd:], id: hashID(signed), signed: signed}
	r.audience = splitIDs(message[headerBytes:audienceEnd])
	slices.SortFunc(r.audience, compareIDs)
	return r, nil
}

func joinIDs(ids []ID) (b []byte) {
	for _, id := range ids {
		b = append(b, id[:]...)
	}
	return b
}

// splitIDs undoes joinIDs. It ignores an incomplete last ID.
func splitIDs(b []byte) (ids []ID) {
	for ; len(b) >= len(ID{}); b = b[len(ID{}):] {
		ids = append(ids, ID(b))
	}
	return ids
}

func idsOf(records []*Record) []ID {
	ids := make([]ID, len(records))
	for i, r := range records {
		ids[i] = r.id
	}
	return ids
}

// encodeBatch writes each record after its length.
func encodeBatch(records []*Record) (batch []byte) {
	for _, r := range records {
		batch = binary.BigEndian.AppendUint16(batch, uint16(len(r.signed)))
		batch = append(batch, r.signed...)
	}
	return batch
}

// splitBatch returns copies of the signed records in a batch, so that a stored record does not keep the whole batch in memory.
// After an error, it returns the records before the fault.
func splitBatch(batch []byte) (signed [][]byte, err error) {
	for len(batch) > 0 {
		if len(signed) == Capacity {
			return signed, fmt.Errorf("a batch has over %d records", Capacity)
		}
		if len(batch) < 2 || len(batch) < 2+int(binary.BigEndian.Uint16(batch)) {
			return signed, errors.New("a batch ends within a record")
		}
		end := 2 + int(binary.BigEndian.Uint16(batch))
		signed, batch = append(signed, bytes.Clone(batch[2:end])), batch[end:]
	}
	return signed, nil
}
