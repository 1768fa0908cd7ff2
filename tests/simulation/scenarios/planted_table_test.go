//go:build full || simulate

package scenarios

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// The secrets of a plantedTable. Ordinary incomes have five digits.
const (
	personMark    = "secret-person-"
	wardMark      = "secret-ward-" // in the dropped column
	copiedColour  = "secret-copied"
	noteMark      = "secret-note-" // in a column of labelled rows that no model uses
	extremeIncome = 7.6e13
	copiedIncome  = 5.4e13
)

// A plantedRow is known by its size, which no other row has, apart from its copies.
type plantedRow struct {
	row
	person int
	income float64
}

// A plantedTable has one row with an extreme value, one row with many copies, a column to drop, and perhaps persons.
type plantedTable struct {
	random       *rand.Rand
	personColumn string // empty if each row is another person
	visits       int
	owner        string // "secret" in the table under test; teammates have the same columns, with other values
	target       string
	rows         []plantedRow
	drawn        int
}

func drawTable(random *rand.Rand, personColumn, owner string, rows int) *plantedTable {
	t := &plantedTable{random: random, personColumn: personColumn, visits: 2 + random.IntN(7), owner: owner, target: "result"}
	t.rows = t.newRows(rows)
	return t
}

func (t *plantedTable) plant() {
	t.rows[0].income = extremeIncome
	copied := &t.rows[len(t.rows)-1]
	copied.income = copiedIncome
	copied.colour = copiedColour
	t.rows = append(t.rows, slices.Repeat([]plantedRow{*copied}, 10+t.random.IntN(40))...)
	t.shuffle()
}

func (t *plantedTable) shuffle() {
	t.random.Shuffle(len(t.rows), func(i, j int) { t.rows[i], t.rows[j] = t.rows[j], t.rows[i] })
}

func (t *plantedTable) newRows(count int) (rows []plantedRow) {
	for range count {
		r := plantedRow{row: layout{numbers: true}.newRow(t.random, t.drawn, "green"), person: t.drawn / t.visits}
		r.size = fmt.Sprintf("%.2s.%05d1", r.size, t.drawn*7919%100_000) // distinct for each row
		r.income = float64(20_000 + t.random.IntN(70_000))
		rows = append(rows, r)
		t.drawn++
	}
	return rows
}

// edit changes the table as its owner might between two starts.
func (t *plantedTable) edit(how string) {
	switch how {
	case "shuffle":
		t.shuffle()
	case "delete":
		t.rows = t.rows[len(t.rows)/10:]
	case "roll":
		half := len(t.rows) / 2
		t.rows = append(t.rows[half:], t.newRows(half)...)
	case "replace":
		t.rows = t.newRows(len(t.rows))
		t.plant()
	case "ages":
		for i := range t.rows {
			t.rows[i].age += t.rows[i].id % 2 // copies stay copies
		}
	case "target":
		t.target = map[string]string{"result": "salary", "salary": "result"}[t.target]
	}
}

// csv returns rows with the table's columns, the target last. Labelled rows come with notes.
func (t *plantedTable) csv(rows []plantedRow, withNotes bool) string {
	var text strings.Builder
	line := func(person, note, rest string) {
		if t.personColumn != "" {
			text.WriteString(person + ",")
		}
		if withNotes {
			text.WriteString(note + ",")
		}
		text.WriteString(rest + "\n")
	}
	line(t.personColumn, "notes", "ward,size,age,income,colour,"+t.target)
	for _, r := range rows {
		rest := fmt.Sprintf("%s-ward-%d,%s,%d,%.0f,%s,%s", t.owner, r.id%3, r.size, r.age, r.income, r.colour, r.answer)
		line(fmt.Sprint(t.owner, "-person-", r.person), noteMark+spell(r.size), rest)
	}
	return text.String()
}
