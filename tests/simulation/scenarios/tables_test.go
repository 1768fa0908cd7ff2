//go:build full || simulate

package scenarios

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"caucus/internal/must"
)

// A layout says what the tables of a scenario look like.
type layout struct {
	numbers bool // the task is regression
	ids     bool // the first column numbers the rows

	threeClasses bool // two of them together have under half of the rows
}

// A row is made up. No edit changes its size, and no other row has the same. So the model knows a row by its size.
type row struct {
	id, age      int
	size, answer string
	colour       string
	spelling
}

// A spelling says how a file writes the classes. It does not change which class a row belongs to.
type spelling struct{ isCapital, isSwapped bool }

func (s spelling) of(answer string) string {
	if s.isSwapped {
		answer = strings.NewReplacer("no", "maybe", "maybe", "no").Replace(answer)
	}
	if s.isCapital {
		answer = strings.Replace(answer, "yes", "Yes", 1)
	}
	return answer
}

// A table is the content of a file.
type table struct {
	rows    []row
	earlier [][]row // before each edit
}

const (
	tableRows = 90
	testRows  = 15
)

// The columns name and ward have values that begin with secretOf, and can be dropped.
const secretColumns = "name,ward"

func secretOf(p *person) string { return "secret-" + p.Name }

// markOf returns a colour that only one table has. It is common there, so a card tells it.
func markOf(p *person, file string) string { return "teal-" + p.Name + "-" + file }

func randomFor(words ...any) *rand.Rand {
	hash := fnv.New64()
	fmt.Fprint(hash, words...)
	return rand.New(rand.NewPCG(hash.Sum64(), 0))
}

func (l layout) newRow(random *rand.Rand, id int, mark string) row {
	size, age := 10+80*random.Float64(), 20+random.IntN(50)
	r := row{id: id, age: age, size: fmt.Sprintf("%.5f1", size), colour: []string{"red", "blue", mark}[random.IntN(3)]}
	r.answer = l.answer(2*size + float64(age) + 30*random.NormFloat64())
	return r
}

func (l layout) answer(score float64) string {
	switch {
	case l.numbers:
		return fmt.Sprintf("%.6f1", 200+score) // seven decimals make an accidental match in sent bytes unlikely
	case score > 145 || l.threeClasses && score > 125:
		return "yes"
	case l.threeClasses && score > 95:
		return "maybe"
	}
	return "no"
}

// file returns the table in a file of a person, which is written at its first use. "own" and "other" have rows of their
// own, and all people have the same rows in "shared". The tests "a" and "b" are parts of "own",
// and the test "c" has rows of its own.
func (s *scenario) file(p *person, name string) *table {
	if t := p.tables[name+".csv"]; t != nil {
		return t
	}
	random, mark, t := randomFor(p.Name, name), markOf(p, name), &table{}
	switch name {
	case "shared":
		random, mark = randomFor(name), "green"
	case "c":
		mark = "red"
	case "a", "b":
		random, mark = randomFor(p.Name, "own"), markOf(p, "own")
	}
	for id := range tableRows {
		t.rows = append(t.rows, s.layout.newRow(random, 1+id, mark))
	}
	if first, isTest := map[string]int{"a": 0, "b": testRows, "c": 0}[name]; isTest {
		t.rows = t.rows[first : first+testRows]
	}
	p.tables[name+".csv"] = t
	s.save(p, name)
	return t
}

func (p *person) path(name string) string { return filepath.Join(p.folder, name+".csv") }

func (s *scenario) save(p *person, name string) {
	must.WriteFile(s.t, p.path(name), s.csv(p, s.file(p, name).rows))
}

func (s *scenario) csv(p *person, rows []row) string {
	var text strings.Builder
	line := func(id any, rest string) {
		if s.layout.ids {
			fmt.Fprint(&text, id, ",")
		}
		fmt.Fprintln(&text, rest)
	}
	line("id", secretColumns+",size,age,colour,result")
	for _, r := range rows {
		name, ward := fmt.Sprint(secretOf(p), "-", spell(r.size)), fmt.Sprint(secretOf(p), "-ward-", r.id%3)
		line(r.id, fmt.Sprintf("%s,%s,%s,%d,%s,%s", name, ward, r.size, r.age, r.colour, r.spelling.of(r.answer)))
	}
	return text.String()
}

// spell makes a word of a number.
func spell(number string) string {
	return strings.Map(func(r rune) rune { return 'a' + r - '.' }, number)
}

// edit changes the file of a person's table, as in a spreadsheet. A node reads it at its next start.
func (s *scenario) edit(p *person, words []string) {
	name := cmp.Or(fileName(p.settings["data"]), "own")
	t := s.file(p, name)
	rows, random := slices.Clone(t.rows), randomFor(p.Name, name, len(s.log))
	t.earlier = append(t.earlier, t.rows)
	switch words[0] {
	case "sort":
		slices.SortFunc(rows, func(a, b row) int { return cmp.Compare(a.size, b.size) })
	case "shuffle":
		random.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	case "delete":
		rows = slices.Delete(rows, 40, min(45, len(rows)))
	case "add":
		for range 5 {
			rows = append(rows, s.layout.newRow(random, 1000+random.IntN(1e6), "red"))
			rows[len(rows)-1].spelling = rows[0].spelling
		}
	case "answers":
		for i := 0; i < len(rows); i += 9 {
			rows[i].answer = s.layout.answer(300 * random.Float64())
		}
	case "ages":
		for i := 0; i < len(rows); i += 7 {
			rows[i].age++
		}
	case "unit":
		for i := range rows {
			rows[i].age *= 2
		}
	case "case":
		for i := range rows {
			rows[i].isCapital = !rows[i].isCapital
		}
	case "swap":
		for i := range rows {
			rows[i].isSwapped = s.layout.threeClasses && !rows[i].isSwapped
		}
	case "undo":
		rows = t.earlier[max(0, len(t.earlier)-2)]
	}
	if len(rows) >= tableRows*2/3 {
		t.rows, p.isEdited = rows, true
		s.save(p, name)
	}
}

// fileName returns "own" for own.csv and for its uploads, such as own-2.csv.
func fileName(setting string) string {
	name, _, _ := strings.Cut(strings.TrimSuffix(setting, ".csv"), "-")
	return name
}
