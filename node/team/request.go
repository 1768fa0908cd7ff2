package team

import (
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"caucus/ml"
)

// A vote request has this layout:
//
//	how many rows, the sum of its flags, its timeout in milliseconds or 0, any proof, how many columns, then the values
//
// The values of each block of rows are in column order, and short decimals are integers. Both make a table compress much
// better. The reply to a request that was shed has no predictions.

// blockRows keeps a block in the CPU cache while its columns are read.
const blockRows = 256

const maxNumberBytes = 9

// The flags of a request.
const (
	isOutOfFold = 1 << iota
	isFromGuest
	hasProof
)

// A voteRequest asks a member for its predictions.
type voteRequest struct {
	rows      []ml.Row
	outOfFold bool
	isGuest   bool          // the sender's client has no password
	timeout   time.Duration // how long the sender waits; 0 if it does not say
	proof     []byte        // see PersonHashes.proof; only for a model that takes a person column
}

// busyReply is the reply to a request that was shed.
const busyReply = "\x00"

func (q voteRequest) encode(withOriginals bool) []byte {
	columns := widthOf(q.rows)
	b := make([]byte, 0, 24+maxNumberBytes*len(q.rows)*columns)
	b = protowire.AppendVarint(b, uint64(len(q.rows)))
	b = append(b, flag(q.outOfFold, isOutOfFold)|flag(q.isGuest, isFromGuest)|flag(q.proof != nil, hasProof))
	b = protowire.AppendVarint(b, uint64((q.timeout + time.Millisecond - 1).Milliseconds()))
	if q.proof != nil {
		b = protowire.AppendBytes(b, q.proof)
	}
	b = protowire.AppendVarint(b, uint64(columns))
	for block := range slices.Chunk(q.rows, blockRows) {
		for j := range columns {
			for _, row := range block {
				b = appendValue(b, row[j], withOriginals)
			}
		}
	}
	return b
}

// fitsMessage reports whether a teammate can receive the encoded request for rows, and send its reply.
func fitsMessage(rows []ml.Row, request []byte, classes int) bool {
	const maxBytes = 16 << 20 // a session allows 24 MiB
	const overhead = 16       // bytes of a prediction besides its probabilities
	replyBytes := len(rows) * (overhead + maxNumberBytes*classes)
	return len(rows)*widthOf(rows) <= maxValues && max(len(request), replyBytes) <= maxBytes
}

// decodeRequest parses the output of encode.
func decodeRequest(b []byte) (q voteRequest, err error) {
	r := reader{rest: b}
	n := r.count(1)
	flags := next(&r, protowire.ConsumeVarint)
	q.outOfFold = flags&isOutOfFold != 0
	q.isGuest = flags&isFromGuest != 0
	q.timeout = time.Duration(min(next(&r, protowire.ConsumeVarint), math.MaxInt32)) * time.Millisecond
	if flags&hasProof != 0 {
		q.proof = next(&r, protowire.ConsumeBytes)
	}
	columns := r.count(1)
	if q.rows, err = r.emptyRows(n, columns); err != nil {
		return q, err
	}
	whole := string(b)
	for block := range slices.Chunk(q.rows, blockRows) {
		for j := range columns {
			for _, row := range block {
				row[j] = r.value(whole)
			}
		}
	}
	return q, r.err
}

// isOneNewRow reports whether an encoded request has one row, and is no part of an evaluation.
func isOneNewRow(b []byte) bool {
	r := reader{rest: b}
	rows := r.count(1)
	flags := next(&r, protowire.ConsumeVarint)
	return rows == 1 && flags&isOutOfFold == 0
}

// powersOfTen has the divisor for each number of decimal places that a short decimal may have.
var powersOfTen = [...]float64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6}

// asDecimal returns x as digits / 10^places, if that gives back exactly x.
func asDecimal(x float64) (digits int64, places byte, ok bool) {
	places = byte(len(powersOfTen) - 1)
	if !(math.Abs(x) < 1e9) { // also NaN; below that, digits is exact as a float64
		return 0, 0, false
	}
	digits = int64(math.RoundToEven(x * powersOfTen[places]))
	if math.Float64bits(float64(digits)/powersOfTen[places]) != math.Float64bits(x) {
		return 0, 0, false
	}
	for places > 0 && digits%10 == 0 {
		digits /= 10
		places--
	}
	return digits, places, true
}
