package split_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node/addon/hiddentest/split"
)

var seeds = flag.Int("seeds", 6, "how many tables of each shape TestRandomEditsNeverMoveRowsAcrossSplit edits")

var byStatus = dataset.Options{Label: "Status"}

// A shape is a way to write loans. No two loans have the same line.
type shape struct {
	header string
	line   func(l loan, position int) string
	hasID  bool
}

var shapes = map[string]shape{
	"an id": {header: header, hasID: true, line: func(l loan, _ int) string { return usual(l) }},
	"no id": {header: "age,amount,job,Status", line: func(l loan, _ int) string { return fmt.Sprint(l.age, ",", l.amount, ",", l.job, ",", l.status) }},
	"numbered anew each time": {header: "n,age,amount,job,Status", line: func(l loan, position int) string {
		return fmt.Sprint(position, ",", l.age, ",", l.amount, ",", l.job, ",", l.status)
	}},
	"few columns and an id": {header: "id,age,job,Status", hasID: true, line: func(l loan, _ int) string {
		return fmt.Sprint(l.id, ",", l.age/20, ",", l.job, ",", l.status)
	}},
}

// write returns the file of some loans, and the id of the loan in each line.
func (s shape) write(rows []loan) (file string, idOf map[string]int) {
	lines, idOf := []string{s.header}, map[string]int{}
	for i, l := range rows {
		lines = append(lines, s.line(l, i))
		idOf[lines[i+1]] = l.id
	}
	return strings.Join(lines, "\n") + "\n", idOf
}

// edit changes a table in one of the ways of a teacher.
func edit(random *rand.Rand, rows []loan, earlier [][]loan, next *int) (string, []loan) {
	rows = slices.Clone(rows)
	some := random.Perm(len(rows))[:1+random.IntN(6)]
	switch random.IntN(7) {
	case 0:
		slices.SortStableFunc(rows, func(a, b loan) int { return a.age - b.age })
		return "sort", rows
	case 1:
		random.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
		return "shuffle", rows
	case 2:
		gone := table.Pick(rows, some)
		return "delete", slices.DeleteFunc(rows, func(l loan) bool { return slices.Contains(gone, l) })
	case 3:
		*next += len(some)
		return "add", append(rows, loans(*next-len(some), len(some))...)
	case 4:
		for _, i := range some {
			rows[i].status = map[string]string{"good": "bad", "bad": "good"}[rows[i].status]
		}
		return "correct answers", rows
	case 5:
		for _, i := range some {
			rows[i].age += 20
		}
		return "edit cells", rows
	}
	return "an earlier file", earlier[random.IntN(len(earlier))]
}

// replacesHiddenRows reports whether rows has a new row and lacks a hidden one, which always needs consent.
func replacesHiddenRows(rows []loan, isOut map[int]bool) bool {
	missing := maps.Clone(isOut)
	for _, l := range rows {
		delete(missing, l.id)
	}
	hasNewRow := len(rows) > len(isOut)-len(missing)
	return hasNewRow && slices.Contains(slices.Collect(maps.Values(missing)), false)
}

func playEdits(t *testing.T, shape shape, seed uint64, asked map[string]int) {
	k, random := &keeper{t: t}, rand.New(rand.NewPCG(seed, 7))
	rows, next := loans(int(seed)*1000, 100), int(seed)*1000+100
	earlier, steps, isOut := [][]loan{rows}, []string{"begin"}, map[int]bool{}
	for now := rows; len(steps) <= 10; {
		file, idOf := shape.write(now)
		before, _ := json.Marshal(k.state)
		outcome, err := split.Change(k.state, k.settings(file, "", byStatus))
		must.NoError(t, err)
		if after, _ := json.Marshal(k.state); !bytes.Equal(before, after) {
			t.Fatalf("seed %d, %v: the old state has changed", seed, steps)
		}
		if outcome.Impact.Confirmation() != nil {
			if !replacesHiddenRows(now, isOut) {
				asked[steps[len(steps)-1]]++
			}
		} else {
			out := map[int]bool{}
			for _, line := range strings.Split(strings.TrimSpace(string(outcome.Offered.CSV)), "\n")[1:] {
				out[idOf[line]] = true
			}
			for _, l := range now {
				was, isKnown := isOut[l.id]
				if isKnown && was != out[l.id] || !isKnown && len(steps) > 1 && !out[l.id] {
					t.Fatalf("%s, seed %d, %v: row %d was handed out: %v, and is now: %v", shape.header, seed, steps, l.id, was, out[l.id])
				}
				isOut[l.id] = out[l.id]
			}
			k.state, rows, earlier = outcome.State, now, append(earlier, now)
			k.state.Sent = k.state.Offers
		}
		var step string
		step, now = edit(random, rows, earlier, &next)
		steps = append(steps, step)
	}
}

func TestEditedColumnKeepsSplitWithoutIDs(t *testing.T) {
	for name, line := range map[string]func(loan) string{
		"a year later": func(l loan) string { return fmt.Sprint(l.amount, ",", l.age+1, ",", l.job, ",", l.status) },
		"other words":  func(l loan) string { return fmt.Sprint(l.amount, ",", l.age, ",", l.job, "s,very ", l.status) },
	} {
		k, rows := &keeper{t: t}, loans(0, 100)
		first := k.handOut(text(headerWithoutID, rows, withoutID), byStatus)
		slices.Reverse(rows)
		second := k.take(k.settings(text(headerWithoutID, rows, line), "", byStatus))
		if !slices.Equal(first, firstCells(second.Offered)) || second.Impact.Confirmation() != nil {
			t.Errorf("%s: %+v", name, second.Impact)
		}
	}
}

func TestRescaledColumnKeepsSplitWithIDs(t *testing.T) {
	k, rows := &keeper{t: t}, loans(0, 200)
	for i := 0; i < 60; i += 2 { // doubling the amount makes each of these equal to what its neighbour was
		rows[i+1].age, rows[i+1].job, rows[i+1].status, rows[i+1].amount = rows[i].age, rows[i].job, rows[i].status, 2*rows[i].amount
	}
	first := k.handOut(text(header, rows, usual), byStatus)
	for i := range rows {
		rows[i].amount *= 2
	}
	if second := k.take(k.settings(text(header, rows, usual), "", byStatus)); !slices.Equal(first, firstCells(second.Offered)) {
		t.Errorf("other rows are handed out: %+v", second.Impact)
	}
}

func TestRenamedColumnKeepsSplitOrNeedsConsent(t *testing.T) {
	for _, factor := range []float64{1, 100} {
		k, rows := &keeper{t: t}, loans(0, 100)
		for i := range rows {
			rows[i].age = 30 + i%2 // without the amount, most rows are equal
		}
		first := k.handOut(text(headerWithoutID, rows, withoutID), byStatus)
		slices.Reverse(rows)
		for i := range rows {
			rows[i].amount *= factor
		}
		second := k.take(k.settings(text("paid,age,job,Status", rows, withoutID), "", byStatus))
		if asks := second.Impact.Confirmation() != nil; asks != (factor != 1) || !asks && !slices.Equal(first, firstCells(second.Offered)) {
			t.Errorf("with the factor %v: %+v", factor, second.Impact)
		}
	}
}

func TestReleasingWithheldDataNeedsConsent(t *testing.T) {
	rows := loans(0, 200)
	all, a, b := text(header, rows, usual), text(header, rows[:40], usual), text(header, loans(500, 40), usual)
	noID := shapes["no id"]
	plain, _ := noID.write(rows)
	older := slices.Clone(rows)
	for i := range older[:20] {
		older[i].age++
	}
	edited, _ := noID.write(older)
	noJob := dataset.Options{Label: "Status", Drop: []string{"job"}}
	type start struct {
		table, test string // no table: --hand-out=false
		options     dataset.Options
		isNew       bool
	}
	for name, c := range map[string]struct {
		starts []start
		want   string
	}{
		"a dropped column":              {[]start{{table: all, options: noJob}, {table: all}}, "the column job, which you have dropped"},
		"also after a pause":            {[]start{{table: all, options: noJob}, {}, {table: text(header, rows[1:], usual)}}, "the column job"},
		"also with another name":        {[]start{{table: all, options: noJob}, {table: strings.Replace(all, "job", "work", 1)}}, "the new column work"},
		"an earlier test":               {[]start{{table: all, test: a}, {table: all, test: b}}, "40 rows withheld for an earlier test"},
		"that test after a pause":       {[]start{{table: all, test: a}, {}, {table: all, test: b}}, "40 rows withheld"},
		"hidden rows":                   {[]start{{table: all}, {table: all, test: b}}, "60 rows that you have hidden"},
		"edited rows without an id":     {[]start{{table: plain}, {table: edited}}, "may be new rows, or edited versions"},
		"the answers so far":            {[]start{{table: all}, {table: all, options: dataset.Options{Label: "job"}}}, "the column Status, which has been your test's target"},
		"a new contest":                 {[]start{{table: all}, {table: all, isNew: true}}, "seen 60 of these in an earlier test"},
		"one that her model has learnt": {[]start{{table: all}, {}, {table: all, isNew: true}}, "model may have been trained on them"},
		"one with other rows":           {[]start{{table: all}, {table: text(header, loans(900, 100), usual)}}, "No member has received any"},
		"one when all has left":         {[]start{{table: all, test: b}, {table: all}}, "may have 60 of these with their labels"},
		"the same again":                {[]start{{table: all, options: noJob}, {}, {table: all, options: noJob}}, ""},
		"a column that had its yes":     {[]start{{table: all, options: noJob}, {table: all}, {table: all}}, ""},
		"new names for all columns":     {[]start{{table: all}, {table: strings.Replace(all, header, "key,years,sum,work,Status", 1)}}, ""},
		"another table":                 {[]start{{table: all}, {table: text("key,size,price,kind,Status", loans(900, 100), usual)}, {table: all}}, ""},
	} {
		k, got := &keeper{t: t}, ""
		for _, s := range c.starts {
			w := split.Settings{Learns: []string{"age", "amount", "job", "Status"}}
			if s.table != "" {
				w = k.settings(s.table, s.test, s.options)
			}
			w.NewContest, got = s.isNew, ""
			if q := k.take(w).Impact.Confirmation(); q != nil {
				got = q.Text
			}
			if k.state.Tests == nil {
				k.state.Tests = slices.Grow(k.state.Tests, 1)[:1] // the state that WithTest would leave
			}
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: the question is %q, want %q", name, got, c.want)
		}
	}
}

func TestNewOrEditedRowsNeedExplicitHandOutFlag(t *testing.T) {
	rows := loans(0, 100)
	reversed, corrected := slices.Clone(rows), slices.Clone(rows)
	slices.Reverse(reversed)
	corrected[3].amount++
	k := &keeper{t: t}
	k.handOut(text(header, rows, usual), byStatus)
	k.take(split.Settings{}) // she may have been killed while she switched it off
	for name, c := range map[string]struct {
		rows      []loan
		isRefused bool
	}{"the same": {rows, false}, "sorted": {reversed, false}, "fewer": {rows[5:], false}, "more": {loans(0, 101), true}, "corrected": {corrected, true}} {
		w := k.settings(text(header, c.rows, usual), "", byStatus)
		w.HandOutTyped = false
		if _, err := split.Change(k.state, w); c.isRefused != (err != nil) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestHandedOutRowsAreRejectedAsTestSet(t *testing.T) {
	for name, shape := range shapes {
		k := &keeper{t: t}
		file, _ := shape.write(loans(0, 400))
		first, err := split.Change(k.state, k.settings(file, "", byStatus))
		must.NoError(t, err)
		test := strings.Join(strings.SplitAfter(string(first.Offered.CSV), "\n")[:101], "")
		if _, err := split.Change(first.State, k.settings(file, test, byStatus)); err != nil {
			t.Errorf("%s: nobody has taken the table, and yet: %v", name, err)
		}
		k.handOut(file, byStatus)
		if _, err := split.Change(k.state, k.settings(file, test, byStatus)); err == nil || !strings.Contains(err.Error(), "handed out 100 of the 100 rows") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAddedDuplicateOfHiddenRowStaysHidden(t *testing.T) {
	k, rows := &keeper{t: t}, loans(0, 200)
	first := k.handOut(text(header, rows, usual), byStatus)
	second := k.handOut(text(header, append(rows, rows[:20]...), usual), byStatus)
	if slices.Sort(first); !slices.Equal(first, slices.Compact(slices.Sorted(slices.Values(second)))) || len(second) == len(first) {
		t.Errorf("first %v\nthen %v", first, second)
	}
}

// Rows that are equal in all cells cannot be told apart, but as many of each kind must stay hidden.
func TestHiddenCountOfDuplicateRowsIsStable(t *testing.T) {
	k, rows := &keeper{t: t}, loans(0, 300)
	line := func(l loan) string { return fmt.Sprint(l.job, ",", l.age/45, ",", l.status) }
	hiddenOf := func(rows []loan) map[string]int {
		outcome := k.take(k.settings(text("job,old,Status", rows, line), "", byStatus))
		hidden := map[string]int{}
		for _, l := range rows {
			hidden[line(l)]++
		}
		for kind := range hidden {
			hidden[kind] -= strings.Count(string(outcome.Offered.CSV), kind)
		}
		if q := outcome.Impact.Confirmation(); q != nil {
			t.Error(q)
		}
		return hidden
	}
	first, sorted := hiddenOf(rows), slices.SortedFunc(slices.Values(rows), func(a, b loan) int { return a.age - b.age })
	for name, rows := range map[string][]loan{"sorted": sorted, "fewer": rows[20:], "more": loans(0, 350)} {
		if now := hiddenOf(rows); !maps.Equal(first, now) {
			t.Errorf("%s: first %v, then %v", name, first, now)
		}
	}
}

func TestTheNewestPersonsAreHidden(t *testing.T) {
	var rows []loan
	for _, l := range loans(0, 100) {
		rows = append(rows, l, l, l)
	}
	visit, days := 0, []float64{}
	file := text("patient,age,amount,job,Status", rows, func(l loan) string {
		visit++
		days, l.amount = append(days, float64(l.id+visit%3*5)), l.amount+float64(visit%3)
		return "P" + usual(l)
	})
	k := &keeper{t: t}
	w := k.settings(file, "", byStatus)
	w.Dates = func() []float64 { return days }
	var want []string
	for _, l := range rows[:210] {
		want = append(want, fmt.Sprint("P", l.id))
	}
	if got := firstCells(k.take(w).Offered); !slices.Equal(got, want) {
		t.Errorf("handed out: %v", got)
	}
}
