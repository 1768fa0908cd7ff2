package split_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node/addon/hiddentest/split"
)

// A loan is a made-up row. Its id tells the tests which one it is.
type loan struct {
	id, age int
	amount  float64
	job     string
	status  string
}

func loans(from, n int) (rows []loan) {
	for id := from; id < from+n; id++ {
		random := rand.New(rand.NewPCG(uint64(id), 1))
		l := loan{id, 20 + random.IntN(50), float64(random.IntN(1e6)) / 100, []string{"cook", "nurse", "pilot"}[random.IntN(3)], "good"}
		if l.amount+float64(random.IntN(4000)) > 8000 {
			l.status = "bad"
		}
		rows = append(rows, l)
	}
	return rows
}

const header = "id,age,amount,job,Status"

func usual(l loan) string {
	return fmt.Sprintf("%d,%d,%.2f,%s,%s", l.id, l.age, l.amount, l.job, l.status)
}

// numbered adds a column that counts the rows, as pandas does.
func numbered() func(loan) string {
	n := -1
	return func(l loan) string { n++; return fmt.Sprint(usual(l), ",", n) }
}

func text(header string, rows []loan, line func(loan) string) string {
	lines := []string{header}
	for _, l := range rows {
		lines = append(lines, line(l))
	}
	return strings.Join(lines, "\n") + "\n"
}

// A keeper changes a contest as a node does, without a node.
type keeper struct {
	t     *testing.T
	state split.State
}

// settings reads a table, and a test unless that is empty, for a typed --hand-out.
func (k *keeper) settings(table, test string, o dataset.Options) split.Settings {
	k.t.Helper()
	whole, err := dataset.Read(strings.NewReader(table), o)
	must.NoError(k.t, err)
	testPath := ""
	if test != "" {
		testPath = write(k.t, "test.csv", test)
	}
	source, err := split.ReadSource(write(k.t, "loans.csv", table), "", whole, testPath)
	must.NoError(k.t, err)
	return split.Settings{Source: source, HandOutTyped: true}
}

// take makes a change, with a yes to any question. Then somebody takes the table.
func (k *keeper) take(w split.Settings) split.Outcome {
	k.t.Helper()
	o, err := split.Change(k.state, w)
	must.NoError(k.t, err)
	k.state = o.State
	k.state.Sent = k.state.Offers
	return o
}

func write(t *testing.T, name, text string) string {
	return must.WriteFile(t, filepath.Join(t.TempDir(), name), text)
}

// firstHandOut begins a contest.
func firstHandOut(t *testing.T, table, test string, o dataset.Options) (*split.HandOut, error) {
	t.Helper()
	outcome, err := split.Change(split.State{}, (&keeper{t: t}).settings(table, test, o))
	return outcome.Offered, err
}

// handOut hands a table out, and returns the first cell of each row that members get.
func (k *keeper) handOut(text string, o dataset.Options) []string {
	k.t.Helper()
	return firstCells(k.take(k.settings(text, "", o)).Offered)
}

func firstCells(out *split.HandOut) (ids []string) {
	for line := range strings.Lines(string(out.CSV)) {
		id, _, _ := strings.Cut(line, ",")
		ids = append(ids, id)
	}
	return ids[1:]
}

func TestHowManyRowsAreHidden(t *testing.T) {
	for rows, want := range map[int]int{40: 12, 1000: 300, 10_000: 2000} {
		if got := rows - len((&keeper{t: t}).handOut(text(header, loans(0, rows), usual), dataset.Options{})); got != want {
			t.Errorf("%d of %d rows are hidden, want %d", got, rows, want)
		}
	}
	if _, err := firstHandOut(t, text(header, loans(0, 30), usual), "", dataset.Options{}); err == nil || !strings.Contains(err.Error(), "only 9 of the 30 rows") {
		t.Errorf("30 rows: %v", err)
	}
}

// Else a member could try out with which answer a row of the test would have been hidden.
func TestSplitDoesNotDependOnTarget(t *testing.T) {
	rows := loans(0, 300)
	before := (&keeper{t: t}).handOut(text(header, rows, usual), dataset.Options{})
	for i := range rows {
		rows[i].status = []string{"good", "bad"}[i%2]
	}
	if after := (&keeper{t: t}).handOut(text(header, rows, usual), dataset.Options{}); !slices.Equal(before, after) {
		t.Error("other answers hide other rows")
	}
}

func TestARowThatWasHandedOutIsNeverHidden(t *testing.T) {
	rows := loans(0, 300)
	shuffled := slices.Clone(rows)
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(rows), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	edit := func(change func(*loan)) func(loan) string {
		return func(l loan) string { change(&l); return usual(l) }
	}
	for _, c := range []struct {
		name, header string
		rows         []loan
		line         func(loan) string
		options      dataset.Options
	}{
		{name: "the same"},
		{name: "shuffled", rows: shuffled},
		{name: "a few more rows", rows: loans(0, 330)},
		{name: "many more rows", rows: loans(0, 1500)},
		{name: "fewer rows", rows: rows[:90]},
		{name: "some fewer and some more", rows: loans(120, 300)},
		{name: "another column to predict", options: dataset.Options{Label: "job"}},
		{name: "a dropped column", options: dataset.Options{Drop: []string{"amount"}}},
		{name: "a year later", line: edit(func(l *loan) { l.age++ })},
		{name: "rounded, and another word", rows: shuffled, line: edit(func(l *loan) { l.amount, l.job = float64(int(l.amount)), l.job+"s" })},
		{name: "some cells mended", line: edit(func(l *loan) { l.age += min(1, l.id%20) - 1 })},
		{name: "some answers mended", line: edit(func(l *loan) { l.status = []string{l.status, l.status, "bad"}[l.id%3] })},
		{name: "numbered anew", header: "id,age,amount,job,Status,n", rows: shuffled[1:], options: dataset.Options{Label: "Status"}, line: numbered()},
		{name: "numbered anew, with many new rows", header: "id,age,amount,job,Status,n", rows: loans(225, 300), options: dataset.Options{Label: "Status"}, line: numbered()},
		{name: "edited, with many new rows", rows: loans(0, 1200), line: edit(func(l *loan) { l.age += min(1, l.id%20) - 1 })},
		{name: "a renamed column", header: "id,years,amount,job,Status"},
		{name: "a new column", header: "id,age,amount,job,Status,town", options: dataset.Options{Label: "Status"}, line: func(l loan) string { return fmt.Sprint(usual(l), ",t", l.id%7) }},
		{name: "saved by Excel in Germany", header: strings.ReplaceAll(header, ",", ";"), line: func(l loan) string {
			return strings.NewReplacer(",", ";", ".", ",").Replace(usual(l))
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			k := &keeper{t: t}
			first := k.handOut(text(header+",n", shuffled, numbered()), dataset.Options{Label: "Status"})
			if c.rows == nil {
				c.rows = rows
			}
			if c.line == nil {
				c.line = usual
			}
			file := text(cmp.Or(c.header, header), c.rows, c.line)
			outcome := k.take(k.settings(file, "", c.options))
			second, hidden := firstCells(outcome.Offered), 0
			for _, l := range c.rows {
				if id := fmt.Sprint(l.id); !slices.Contains(second, id) {
					if hidden++; slices.Contains(first, id) {
						t.Fatalf("row %s was handed out, and is hidden now", id)
					}
				} else if l.id < len(rows) && !slices.Contains(first, id) {
					t.Fatalf("row %s was hidden, and is handed out now: %+v", id, outcome.Impact)
				}
			}
			if hidden < 15 {
				t.Errorf("only %d of %d rows are hidden", hidden, len(c.rows))
			}
			if again := k.handOut(file, c.options); !slices.Equal(again, second) {
				t.Error("a restart hides other rows")
			}
		})
	}
}

func TestDuplicatesAndRowsOfOnePersonAreHiddenTogether(t *testing.T) {
	people := loans(0, 200)
	for name, c := range map[string]struct {
		header string
		rows   []loan
		line   func(loan) string
	}{
		"many copies": {header, slices.Concat(people, people, people), usual},
		"three columns": {"amount,age,Status", append(loans(0, 280), loans(0, 120)...), func(l loan) string {
			return fmt.Sprint(l.id, ",", l.age, ",", l.status)
		}},
		"one copy": {header, append(loans(0, 400), people[:3]...), usual},
		"visits": {"patient,age,amount,job,Status", slices.Concat(people, people, people), func(l loan) string {
			l.amount += rand.Float64()
			return "P" + usual(l)
		}},
	} {
		got, all := map[string]int{}, map[string]int{}
		for _, id := range (&keeper{t: t}).handOut(text(c.header, c.rows, c.line), dataset.Options{}) {
			got[strings.TrimPrefix(id, "P")]++
		}
		for _, l := range c.rows {
			all[fmt.Sprint(l.id)]++
		}
		for id, n := range got {
			if n != all[id] {
				t.Errorf("%s: %d of the %d rows of %s are handed out", name, n, all[id], id)
			}
		}
		if len(got) > len(all)*3/4 {
			t.Errorf("%s: %d of %d are handed out", name, len(got), len(all))
		}
	}
}

// With few values, most rows are equal. To hide all of a kind would test what nobody can have learnt.
func TestRowsThatAreEqualByChanceAreSplit(t *testing.T) {
	k := &keeper{t: t}
	file := text("kind,old,Status", loans(0, 600), func(l loan) string { return fmt.Sprint(l.job, ",", l.age/45, ",", l.status) })
	first := k.take(k.settings(file, "", dataset.Options{})).Offered
	for _, kind := range []string{"cook,0", "cook,1", "nurse,0", "nurse,1", "pilot,0", "pilot,1"} {
		if got, all := strings.Count(string(first.CSV), kind), strings.Count(file, kind); got < all/2 || got == all {
			t.Errorf("%d of %d rows %s are handed out", got, all, kind)
		}
	}
	if k.take(k.settings(file, "", dataset.Options{})).Offered.Digest != first.Digest {
		t.Error("a restart hands out another table")
	}
}

func TestHandedOutTableIsPlainCSVWithoutDroppedColumns(t *testing.T) {
	file := "Loans of 2024\n\n" + text("id;secret;amount;job;Status", loans(0, 100), func(l loan) string {
		return strings.ReplaceAll(fmt.Sprintf("%d;s%d;%.2f;%s;%s", l.id, l.age, l.amount, l.job, l.status), ".", ",")
	}) + "100;s1;1,5;cook;\n"
	out, err := firstHandOut(t, file, "", dataset.Options{Drop: []string{"Secret"}})
	must.NoError(t, err)
	lines := strings.Split(strings.TrimSpace(string(out.CSV)), "\n")
	if lines[0] != "id,amount,job,Status" || len(lines) != 71 || out.Target != "Status" || out.As != dataset.Classification {
		t.Fatalf("%d lines below %s, to predict %s as %s", len(lines)-1, lines[0], out.Target, out.As)
	}
	for _, line := range lines[1:] {
		if !slices.ContainsFunc(loans(0, 100), func(l loan) bool { return line == fmt.Sprint(l.id, ",", l.amount, ",", l.job, ",", l.status) }) {
			t.Errorf("%s is no row of the table", line)
		}
	}
}

func TestPlainNormalizesNumbersAndMissingValues(t *testing.T) {
	handed, want := "id,share,income,age,day,code,state\n", "id,share,income,age,day,code,state\n"
	for i := range 30 {
		handed += fmt.Sprintf("90071992547409931%02d,%d.5%%,\"$1,%d00\",%d,1.3.2023,None,0%d\n", i, i, i%9+1, 20+i, i%2)
		want += fmt.Sprintf("90071992547409931%02d,%d.5,1%d00,%d,1.3.2023,None,0%d\n", i, i, i%9+1, 20+i, i%2)
	}
	handed, want = handed+"1,-,?,about 5,NA,?,00\n", want+"1,,,,,,00\n"
	table := split.HandOut{Offer: split.Offer{Target: "state", As: dataset.Classification}, CSV: []byte(handed)}
	if got, _, err := table.Plain(); err != nil || string(got) != want {
		t.Errorf("%v\n%s", err, got)
	}
}

func TestReformattedTestRowsAreNotHandedOut(t *testing.T) {
	rows := loans(0, 400)
	survey := func(l loan) string { return fmt.Sprintf("%d,%d,%s,%s", l.id*l.id, l.age/20, l.job, l.status) }
	named := func(l loan) string { return fmt.Sprintf("Person no. %d,%d,%s,%s", l.id*7, l.age/10, l.job, l.status) }
	for name, c := range map[string]struct {
		header      string
		table, test func(loan) string
	}{
		"only the names tell rows apart": {"name,age,job,Status", named, named},
		"fewer digits, and another spelling": {
			"age,amount,job,Status",
			func(l loan) string { return fmt.Sprintf("%d,%v,%s,%s", l.age, l.amount/7, l.job, l.status) },
			func(l loan) string { return fmt.Sprintf("%d,%.6f,%s,%s.", l.age, l.amount/7, l.job, l.status) },
		},
		"one digit more than is compared": {
			"age,share,job,Status",
			func(l loan) string { return fmt.Sprintf("%d,%v,%s,%s", l.age, math.Sin(l.amount), l.job, l.status) },
			func(l loan) string { return fmt.Sprintf("%d,%.6f,%s,%s", l.age, math.Sin(l.amount), l.job, l.status) },
		},
		"halves that were rounded down": {
			"age,amount,job,Status",
			func(l loan) string { return fmt.Sprintf("%d,%d.25,%s,%s", l.age, l.id*37, l.job, l.status) },
			func(l loan) string { return fmt.Sprintf("%d,%d.2,%s,%s", l.age, l.id*37, l.job, l.status) },
		},
		"halves that were rounded up and down": {
			"age,amount,job,Status",
			func(l loan) string { return fmt.Sprintf("%d.35,%d.25,%s,%s", l.age, l.id*37, l.job, l.status) },
			func(l loan) string { return fmt.Sprintf("%d.4,%d.2,%s,%s", l.age, l.id*37, l.job, l.status) },
		},
		"digits that were cut off": {
			"age,amount,job,Status",
			func(l loan) string { return fmt.Sprintf("%d,%d.1789,%s,%s", l.age, l.id*37, l.job, l.status) },
			func(l loan) string { return fmt.Sprintf("%d,%d.17,%s,%s", l.age, l.id*37, l.job, l.status) },
		},
		"four significant digits": {
			"age,share,job,Status",
			func(l loan) string { return fmt.Sprintf("%d,%v,%s,%s", l.age, math.Tan(l.amount), l.job, l.status) },
			func(l loan) string { return fmt.Sprintf("%d,%.4g,%s,%s", l.age, math.Tan(l.amount), l.job, l.status) },
		},
		"a survey with ids, in which most answers are equal": {"id,age,job,Status", survey, survey},
		"a table with fewer digits than the test": {
			"age,amount,job,Status",
			func(l loan) string { return fmt.Sprintf("%d.3,%d.17,%s,%s", l.age, l.id*37, l.job, l.status) },
			func(l loan) string { return fmt.Sprintf("%d.35,%d.1789,%s,%s", l.age, l.id*37, l.job, l.status) },
		},
		"edited columns, and an id": {
			"id,age,amount,job,Status",
			func(l loan) string { return fmt.Sprintf("%d,%d,%v,%s,%s", l.id, l.age, l.amount, l.job, l.status) },
			func(l loan) string {
				return fmt.Sprintf("%d,%d,%v,%s,%s", l.id, 12*l.age, math.Log(l.amount), l.job, l.status)
			},
		},
		"a rounded number to predict": {
			"age,amount,price",
			func(l loan) string { return fmt.Sprintf("%d,%v,%v", l.age, l.amount, l.amount/7000) },
			func(l loan) string { return fmt.Sprintf("%d,%v,%.2f", l.age, l.amount, l.amount/7000) },
		},
		"three digits of the number to predict, and rows that are alike": {
			"age,amount,price",
			func(l loan) string { return fmt.Sprintf("%d,%d,%v", l.age/25, l.id/4, 1000+l.amount) },
			func(l loan) string { return fmt.Sprintf("%d,%d,%.3g", l.age/25, l.id/4, 1000+l.amount) },
		},
		"another format of dates": {
			"day,amount,Status",
			func(l loan) string { return fmt.Sprintf("2024-03-%02d,%v,%s", 1+l.age%28, l.amount, l.status) },
			func(l loan) string { return fmt.Sprintf("%d/3/2024,%v,%s", 1+l.age%28, l.amount, l.status) },
		},
	} {
		if out, err := firstHandOut(t, text(c.header, rows, c.table), text(c.header, rows[:50], c.test), dataset.Options{}); err != nil || out.Rows != 350 {
			t.Errorf("%s: %v, %v", name, err, out.Rows)
		}
	}
}

func TestOverlappingRowNumbersDoNotMatchTestRows(t *testing.T) {
	priced := func(l loan) string {
		return fmt.Sprintf("%d,%d,%v,%s,%.2f", l.id, l.age, l.amount, l.job, float64(l.id)+l.amount/1000)
	}
	sorted := func(l loan) string { l.status = []string{"bad", "good"}[min(1, l.id/50)]; return usual(l) }
	rows, others := loans(1, 400), loans(1000, 100)
	for i := range others {
		others[i].id = i + 1
	}
	for name, line := range map[string]func(loan) string{"in any order": usual, "sorted by the answer": sorted, "a number that grows": priced} {
		if out, err := firstHandOut(t, text(header, rows, line), text(header, others, line), dataset.Options{}); err != nil || out.Withheld != 0 {
			t.Errorf("%s: %v, %+v", name, err, out.Withheld)
		}
	}
}

func TestIDDecidesWhichDuplicateRowIsWithheld(t *testing.T) {
	const header = "id,age,job,Status"
	rows := loans(1, 400)
	line := func(l loan) string { return fmt.Sprintf("%d,%d,%s,%s", l.id, l.age/10, l.job, l.status) }
	everyFifth := slices.DeleteFunc(slices.Clone(rows), func(l loan) bool { return l.id%5 != 0 })
	for name, test := range map[string][]loan{"every fifth": everyFifth, "the last": rows[320:]} {
		out, err := firstHandOut(t, text(header, rows, line), text(header, test, line), dataset.Options{})
		must.NoError(t, err)
		hasLeft := func(l loan) bool { return strings.Contains(string(out.CSV), "\n"+line(l)+"\n") }
		if i := slices.IndexFunc(test, hasLeft); i >= 0 || out.Rows != 320 {
			t.Errorf("%s: %d rows are handed out, and row %d of the test is among them", name, out.Rows, i)
		}
	}
}

func TestDecimalCommasAreReadAsInTheWholeFile(t *testing.T) {
	file := text("km;share;weight;price", loans(0, 100), func(l loan) string {
		return fmt.Sprintf("%d;3,%d%%;2,%d kg;1,%d", l.age, 100+l.id, 100+l.id, 800+l.id)
	})
	out, err := firstHandOut(t, file, "", dataset.Options{Label: "price"})
	must.NoError(t, err)
	if !regexp.MustCompile(`^km.*\n(\d+,3\.\d+%,2\.\d+ kg,1\.\d+\n)+$`).Match(out.CSV) {
		t.Errorf("%.200s", out.CSV)
	}
}
