package heldout

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node/question"
)

// An index finds rows in a table by hashing their encoded features, rounded to the precision that both sides have.
type index struct {
	table                         *dataset.Dataset
	card                          ml.Card // has these columns
	encoder                       *ml.Encoder
	modelNames, tableNames, names question.Names
	own                           grid           // the precision of the table's own numbers
	chance                        func() float64 // returns the probability that a new row equals a table row by coincidence

	mu   sync.Mutex
	last *catalog // cache: the chunks of one file usually have the same grid
}

// An encoded row is the output of an ml.Encoder. It is empty if the row cannot be encoded.
type encoded struct {
	numbers []float64
	words   []string
}

// A grid is the precision at which rows are compared. The zero grid compares them exactly.
type grid struct {
	steps   []float64 // each feature is rounded to a multiple of its step; +Inf ignores the feature
	hasGaps []bool    // whether each feature has missing values in the rows given to gridOf
	noWords bool
}

// A catalog holds the hashes of all rows of the table on one grid.
type catalog struct {
	grid
	entries []entry // sorted by hash

	// The probability that a new row matches a table row by coincidence: in its features, and in its answer too.
	chance, chanceWithAnswer float64
}

type entry struct {
	look uint64
	row  int
}

func newIndex(t *dataset.Dataset, model ml.Card) *index {
	x := &index{table: t, modelNames: question.NamesOf(model.Columns), tableNames: question.NamesOf(t.Columns)}
	for _, c := range t.Columns {
		if x.modelNames.Has(c.Name) {
			x.card.Columns = append(x.card.Columns, c)
		}
	}
	x.names, x.encoder = question.NamesOf(x.card.Columns), ml.NewEncoder(x.card.Columns)
	x.own = x.gridOf(x.sample())
	x.chance = sync.OnceValue(func() float64 { return x.catalog(x.own).chance })
	return x
}

// sample returns up to a thousand rows from all over the table.
func (x *index) sample() (some []encoded) {
	for row := 0; row < x.table.Len(); row += 1 + x.table.Len()/1000 {
		some = append(some, x.encodeOwn(row))
	}
	return some
}

func (x *index) encode(names question.Names, values []ml.Row) []encoded {
	all := make([]encoded, len(values))
	for k, row := range (question.Rows{Names: names, Values: values}).For(x.card, x.names) {
		all[k].numbers, all[k].words, _ = x.encoder.Encode(row)
	}
	return all
}

func (x *index) encodeOwn(row int) encoded {
	return x.encode(x.tableNames, []ml.Row{x.table.Row(row)})[0]
}

// gridOf returns the typical precision of each feature in the given rows, at most six significant digits. Features that are
// mostly missing are ignored.
func (x *index) gridOf(some []encoded) grid {
	some = slices.DeleteFunc(slices.Clone(some), func(row encoded) bool { return row.numbers == nil })
	g := grid{noWords: !slices.ContainsFunc(some, func(row encoded) bool { return row.words != nil })}
	for j := range x.encoder.Sizes() {
		steps, largest, gaps := []float64{}, 0.0, 0
		for _, row := range some {
			if number := math.Abs(row.numbers[j]); math.IsNaN(number) {
				gaps++
			} else if number > 0 {
				steps, largest = append(steps, lastDigit(number)), max(largest, number)
			}
		}
		slices.Sort(steps)
		step := 1.0 // default for a feature that is always 0
		if 2*gaps > len(some) {
			step = math.Inf(1)
		} else if len(steps) > 0 {
			step = max(steps[len(steps)/2], math.Pow10(int(math.Log10(largest))-5))
		}
		g.steps, g.hasGaps = append(g.steps, step), append(g.hasGaps, gaps > 0)
	}
	return g
}

// lastDigit returns the place value of a number's last non-zero digit: 10 for 210, and 0.01 for 6.71.
func lastDigit(number float64) float64 {
	digits, exponent, _ := strings.Cut(strconv.FormatFloat(number, 'e', -1, 64), "e")
	power, _ := strconv.Atoi(exponent)
	return math.Pow10(power - max(0, len(digits)-len("6.")))
}

func (g grid) look(row encoded) (look uint64) {
	for j, number := range row.numbers {
		if g.steps != nil && math.IsInf(g.steps[j], 1) {
			continue
		} else if g.steps != nil {
			number = math.Round(number / g.steps[j])
		}
		look = table.Mix(look ^ math.Float64bits(number+0)) // adding 0 turns -0 into 0
	}
	for i := 0; i < len(row.words) && !g.noWords; i++ {
		look = table.Hash(look, row.words[i])
	}
	return look
}

// search returns for each asked row the table rows that equal it at the precision that both have, and the catalog used.
func (x *index) search(values []ml.Row) (equals [][]entry, _ *catalog) {
	asked := x.encode(x.modelNames, values)
	g := x.gridOf(asked)
	for j, step := range x.own.steps {
		g.steps[j] = max(g.steps[j], step)
		if g.hasGaps[j] != x.own.hasGaps[j] { // one side may have imputed the missing values
			g.steps[j] = math.Inf(1)
		}
	}
	c := x.catalog(g)
	equals = make([][]entry, len(asked))
	for k, row := range asked {
		if row.numbers != nil {
			equals[k] = c.equalTo(g.look(row))
		}
	}
	return equals, c
}

func (c *catalog) equalTo(look uint64) []entry {
	byLook := func(e entry, look uint64) int { return cmp.Compare(e.look, look) }
	start, _ := slices.BinarySearchFunc(c.entries, look, byLook)
	end, _ := slices.BinarySearchFunc(c.entries, look+1, byLook)
	return c.entries[start:max(start, end)]
}

func (x *index) catalog(g grid) *catalog {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.last != nil && x.last.noWords == g.noWords && slices.Equal(x.last.steps, g.steps) {
		return x.last
	}
	c := &catalog{grid: g, entries: make([]entry, x.table.Len())}
	for row := range c.entries {
		c.entries[row] = entry{g.look(x.encodeOwn(row)), row}
	}
	slices.SortFunc(c.entries, func(a, b entry) int { return cmp.Or(cmp.Compare(a.look, b.look), a.row-b.row) })
	for rest := c.entries; len(rest) > 0; {
		equals := rest[:max(1, len(c.equalTo(rest[0].look)))]
		if rest = rest[len(equals):]; len(equals) > 1 {
			c.chance += x.shareOfTwins(equals, func(int) string { return "" })
			c.chanceWithAnswer += x.shareOfTwins(equals, x.table.Answer)
		}
	}
	x.last = c
	return c
}

// shareOfTwins counts the rows of equals that share their key with another, as a fraction of the table. Rows that are all
// in one unit are true duplicates rather than coincidences, and don't count.
func (x *index) shareOfTwins(equals []entry, key func(row int) string) (share float64) {
	byKey := map[string][]int{}
	for _, e := range equals {
		byKey[key(e.row)] = append(byKey[key(e.row)], e.row)
	}
	for _, twins := range byKey {
		isApart := func(row int) bool { return x.table.Units == nil || x.table.Units[row] != x.table.Units[twins[0]] }
		if slices.ContainsFunc(twins[1:], isApart) {
			share += float64(len(twins)) / float64(x.table.Len())
		}
	}
	return share
}
