package server

import (
	"bytes"
	"fmt"
	"iter"
	"net/http"

	"github.com/gin-gonic/gin"

	"caucus/node/input"
	"caucus/node/team"
)

// The size of a body does not bound its memory. Two bytes of JSON make a cell, every row gets a cell for each column
// that any row or the model has, and each member votes on it. These limits are on estimates of that memory, in bytes.
const (
	maxRequestBytes     = 512 << 20 // for parsing a request, and again for its rows and their reply
	maxPartBytes        = 128 << 20 // for predicting one part of those rows
	maxPublicTableBytes = 64 << 20  // for the rows of all clients without the password

	cellBytes   = 32
	objectBytes = 400 // an empty JSON object, as a map
	resultBytes = 500 // the ensemble prediction for a row
	voteBytes   = 250 // a member's vote on a row, without its probabilities
	classBytes  = 16  // one of those, as predicted and in the team's order

	// A reply is in memory as values, and up to three times as JSON while that is encoded.
	replyRowBytes   = 400
	replyClassBytes = 48
	replyLabelBytes = 16 // a member's vote in classification
	replyValueBytes = 80 // and in regression

	clientBatchRows = 1000 // what Caucus's own clients send of a wide table, whatever the size of the team
)

// checkJSONSize refuses a text that would need too much memory to parse.
func checkJSONSize(text []byte) error {
	if len(text) <= maxRequestBytes/objectBytes {
		return nil
	}
	isEncodedTwice := bytes.HasPrefix(text, []byte(`"`)) // see api.ParseQuestion
	var size int64
	inString := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString && !isEncodedTwice
		case inString:
		case c == '{':
			size += objectBytes
		case c == ',', c == '[', c == ':':
			size += 2 * cellBytes // a list or map has spare room
		}
	}
	if size <= maxRequestBytes {
		return nil
	}
	return problem(http.StatusRequestEntityTooLarge, fmt.Sprintf(
		"the request's values need about %d MB of memory, but the limit is %d MB: send fewer rows at a time",
		size>>20, maxRequestBytes>>20))
}

// admitTable refuses rows that are too many, or would need too much memory. For a client without the password, it also
// reserves that memory.
func (s *Server) admitTable(c *gin.Context, v *team.View, rows int, names iter.Seq[string]) error {
	if rows <= 1 {
		return nil
	}
	seen := map[string]bool{}
	width := 0
	for name := range names {
		if !seen[name] {
			seen[name] = true
			width += cellBytes + len(name)
		}
	}
	if !s.HasPassword(c.Request) {
		width = max(width, cellBytes*len(v.Self.Columns), cellBytes*len(v.Self.Labels), 1)
		if limit := min(maxPublicRows, maxPublicTableBytes/width); rows > limit {
			return tooManyRows(rows, limit)
		}
		return s.reserveRows(c, rows, max(width, rowBytes(v, len(seen))))
	}
	cells := cellBytes * max(len(seen), len(v.Self.Columns), 1)
	limit := maxRequestBytes / (cells + replyBytes(v))
	limit = max(limit, min(clientBatchRows, maxRequestBytes/cells))
	if rows > limit {
		return problem(http.StatusRequestEntityTooLarge,
			fmt.Sprintf("%d rows need too much memory: send at most %d per request", rows, limit))
	}
	return nil
}

// replyBytes estimates the memory of the reply for one row.
func replyBytes(v *team.View) int {
	if len(v.Labels) == 0 {
		return replyRowBytes + replyValueBytes*len(v.Voters)
	}
	return replyRowBytes + replyClassBytes*len(v.Labels) + replyLabelBytes*len(v.Voters)
}

// rowBytes estimates the memory for predicting one row that is given with so many columns.
func rowBytes(v *team.View, columns int) int {
	for _, m := range v.Members {
		if m.Profile != nil {
			columns = max(columns, len(m.Columns))
		}
	}
	cells := 2 * cellBytes * columns // in a model's order, and encoded for similarity
	return cells + resultBytes + len(v.Voters)*(voteBytes+classBytes*len(v.Labels))
}

// splitRows cuts a request's rows into the fewest equal parts that can each be predicted within maxPartBytes.
func splitRows(v *team.View, rows input.Rows) []input.Rows {
	const minRows = 4 // so no part is a single row, which other rules apply to
	size := max(minRows, maxPartBytes/rowBytes(v, len(rows.List)))
	parts := make([]input.Rows, max(1, (rows.Len()+size-1)/size))
	for i := range parts {
		parts[i] = rows
		parts[i].Values = rows.Values[i*rows.Len()/len(parts) : (i+1)*rows.Len()/len(parts)]
	}
	return parts
}
