//go:build full

package split_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/rowmatch"
	"caucus/node/addon/hiddentest/split"
)

var runs = flag.Int("runs", 60, "how many seeded tables TestNoHiddenRowLeavesUnasked edits")

// A tally counts restarts.
type tally struct {
	all            int
	harmless       int // no hidden row would leave
	harmlessAsked  int
	harmfulAsked   int
	identicalTwins int // a hidden row left unasked, but cannot be distinguished: see ledger.hasTwin
	standIns       int // likewise: see hasStandIn
}

func TestNoHiddenRowLeavesUnasked(t *testing.T) {
	var counts tally
	for seed := range uint64(*runs) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { restartWithEdits(t, seed, &counts) })
	}
	t.Logf("%+v", counts)
	if 6*counts.harmlessAsked > counts.harmless {
		t.Errorf("over a sixth of the harmless edits led to a question: %+v", counts)
	}
}

// restartWithEdits hands out a table, and edits it three times. The teacher agrees to all questions if seed is even.
// Otherwise she declines, and goes back to her last file.
func restartWithEdits(t *testing.T, seed uint64, counts *tally) {
	k := &keeper{t: t}
	truth := ledger{isOut: map[int]bool{}}
	last := newSheet(rand.New(rand.NewPCG(seed, 9)))
	truth.record(last, k.take(k.settings(last.csv(), "", byStatus)).Offered)
	for restart := range 3 {
		s := last.clone()
		edits := s.edit()
		outcome, err := split.Change(k.state, k.settings(s.csv(), "", byStatus))
		must.NoError(t, err)
		isAsked := outcome.Impact.Confirmation() != nil
		leaked := truth.leaked(s, outcome.Offered)
		counts.all++
		switch {
		case len(leaked) == 0:
			counts.harmless++
			if isAsked {
				counts.harmlessAsked++
			}
		case isAsked:
			counts.harmfulAsked++
		case !slices.ContainsFunc(leaked, func(r sheetRow) bool { return !hasStandIn(last, s, r) }):
			counts.standIns++
		case slices.ContainsFunc(leaked, func(r sheetRow) bool { return !truth.hasTwin(s, r) }):
			t.Errorf("restart %d, %q: %d hidden rows leave, such as %s", restart, edits, len(leaked), s.line(leaked[0]))
		default:
			counts.identicalTwins++
		}
		if isAsked && seed%2 == 1 {
			continue
		}
		k.state = outcome.State
		k.state.Sent = k.state.Offers
		truth.record(s, outcome.Offered)
		last = s
	}
}

// A ledger knows which rows members really have.
type ledger struct {
	isOut    map[int]bool // by identity; false for a hidden row, and absent for a new one
	versions []*sheet
}

func (l *ledger) isHidden(r sheetRow) bool {
	isOut, isKnown := l.isOut[r.identity]
	return isKnown && !isOut
}

// offered returns the rows of s that are in out. Of identical lines, it takes the hidden ones last.
func (l *ledger) offered(s *sheet, out *split.HandOut) (rows []sheetRow) {
	lines := rowmatch.Count(slices.Collect(strings.Lines(string(out.CSV))))
	for _, isHidden := range []bool{false, true} {
		for _, r := range s.rows {
			if l.isHidden(r) == isHidden && lines[s.line(r)] > 0 {
				lines[s.line(r)]--
				rows = append(rows, r)
			}
		}
	}
	if len(rows) != out.Rows {
		panic("the handed-out table has lines that are not in the file")
	}
	return rows
}

func (l *ledger) leaked(s *sheet, out *split.HandOut) []sheetRow {
	return slices.DeleteFunc(l.offered(s, out), func(r sheetRow) bool { return !l.isHidden(r) })
}

func (l *ledger) record(s *sheet, out *split.HandOut) {
	for _, r := range l.offered(s, out) {
		l.isOut[r.identity] = true
	}
	for _, r := range s.rows {
		if !l.isOut[r.identity] {
			l.isOut[r.identity] = false
		}
	}
	l.versions = append(l.versions, s)
}

// hasTwin reports a case that the tables cannot decide: r equals a row that members already have, in the label and in
// all features of both versions. Either row may have become equal to the other.
func (l *ledger) hasTwin(s *sheet, r sheetRow) bool {
	isTwin := func(other sheetRow) bool {
		return l.isOut[other.identity] && !slices.ContainsFunc(s.columns, func(c sheetColumn) bool {
			cell, isCommon := other.cells[c.key]
			return isCommon && c.key != idKey && cell != r.cells[c.key]
		})
	}
	hasTwin := func(version *sheet) bool { return slices.ContainsFunc(version.rows, isTwin) }
	return hasTwin(s) || slices.ContainsFunc(l.versions, hasTwin)
}

// hasStandIn reports the other such case: r was edited, and an appended row has exactly its old cells. Appending the
// edited row instead would give the same table.
func hasStandIn(last, s *sheet, r sheetRow) bool {
	i := slices.IndexFunc(last.rows, func(old sheetRow) bool { return old.identity == r.identity })
	return i >= 0 && slices.ContainsFunc(s.rows, func(other sheetRow) bool {
		isAppended := other.identity > last.next
		return isAppended && s.line(other) == s.line(last.rows[i])
	})
}
