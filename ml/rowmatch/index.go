package rowmatch

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"caucus/ml"
	"caucus/ml/table"
)

// Rows gives access to a parsed table, such as a dataset.Dataset.
type Rows interface {
	Len() int
	Row(i int) ml.Row
	TargetText(i int) string
}

// Training is the table that an Index searches.
type Training struct {
	Rows
	Encode func(row int) Encoded
	Width  int // length of Encoded.Numbers

	// These fields are as in dataset.Dataset. The target is in Labels and Y, or in Numbers. Units gives rows that belong
	// together, such as one person's, the same id.
	Labels  []string
	Y       []int
	Numbers []float64
	Units   []int32
}

// An Index finds rows in a training table by hashing their encoded features. Numbers are rounded to the coarser precision
// of query and table, so that 5.1 finds 5.123.
type Index struct {
	table  Training
	own    grid           // the precision of the table's own numbers
	Chance func() float64 // returns the probability that a new row equals a table row by coincidence

	mu   sync.Mutex
	last *Catalog // the latest Catalog, kept because the next chunk of a file usually has the same precision
}

// An Encoded row is the output of an ml.Encoder. It is empty if the row cannot be encoded.
type Encoded struct {
	Numbers []float64
	Words   []string
}

// A grid is the precision at which rows are compared. The zero grid compares them exactly.
type grid struct {
	steps   []float64 // each feature is rounded to a multiple of its step; +Inf ignores the feature
	hasGaps []bool    // whether each feature has missing values in the rows given to gridOf
	noWords bool
}

// A Catalog holds the hashes of all rows of the table, after rounding their features to one precision.
type Catalog struct {
	grid
	entries []Entry // sorted by hash

	// Chance is the probability that a new row has the same features as a table row by coincidence. chanceWithAnswer is the
	// probability that it has the same target too.
	Chance, chanceWithAnswer float64
}

// An Entry is the index of a table row, with the hash of its rounded features.
type Entry struct {
	Hash uint64
	Row  int
}

// NewIndex returns an index of t. The table is hashed on first use.
func NewIndex(t Training) *Index {
	x := &Index{table: t}
	x.own = x.gridOf(x.sample())
	x.Chance = sync.OnceValue(func() float64 { return x.catalog(x.own).Chance })
	return x
}

// sample returns up to a thousand rows from all over the table.
func (x *Index) sample() (some []Encoded) {
	for row := 0; row < x.table.Len(); row += 1 + x.table.Len()/1000 {
		some = append(some, x.table.Encode(row))
	}
	return some
}

// gridOf returns the typical precision of each feature in the given rows, at most six significant digits. Features that are
// mostly missing are ignored.
func (x *Index) gridOf(some []Encoded) grid {
	some = slices.DeleteFunc(slices.Clone(some), func(row Encoded) bool { return row.Numbers == nil })
	g := grid{noWords: !slices.ContainsFunc(some, func(row Encoded) bool { return row.Words != nil })}
	for j := range x.table.Width {
		steps, largest, gaps := []float64{}, 0.0, 0
		for _, row := range some {
			if number := math.Abs(row.Numbers[j]); math.IsNaN(number) {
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

// Hash hashes the row without rounding.
func (row Encoded) Hash() uint64 { return grid{}.hash(row) }

func (g grid) hash(row Encoded) (hash uint64) {
	for j, number := range row.Numbers {
		if g.steps != nil && math.IsInf(g.steps[j], 1) {
			continue
		} else if g.steps != nil {
			number = math.Round(number / g.steps[j])
		}
		hash = table.Mix(hash ^ math.Float64bits(number+0)) // adding 0 turns -0 into 0
	}
	for i := 0; i < len(row.Words) && !g.noWords; i++ {
		hash = table.Hash(hash, row.Words[i])
	}
	return hash
}

// Search returns the matching table rows for each row in asked, after rounding both to the coarser of their precisions. The
// returned Catalog says how likely a match is by coincidence.
func (x *Index) Search(asked []Encoded) (equals [][]Entry, _ *Catalog) {
	g := x.sharedGrid(asked)
	for j := range g.steps {
		if g.hasGaps[j] != x.own.hasGaps[j] { // ignore the feature: the side without gaps may have filled them in
			g.steps[j] = math.Inf(1)
		}
	}
	c := x.catalog(g)
	equals = make([][]Entry, len(asked))
	for k, row := range asked {
		if row.Numbers != nil {
			equals[k] = c.equalTo(g.hash(row))
		}
	}
	return equals, c
}

// sharedGrid returns the grid of asked, but nowhere finer than the table's.
func (x *Index) sharedGrid(asked []Encoded) grid {
	g := x.gridOf(asked)
	for j, step := range x.own.steps {
		g.steps[j] = max(g.steps[j], step)
	}
	return g
}

func (c *Catalog) equalTo(hash uint64) []Entry {
	byHash := func(e Entry, hash uint64) int { return cmp.Compare(e.Hash, hash) }
	start, _ := slices.BinarySearchFunc(c.entries, hash, byHash)
	end, _ := slices.BinarySearchFunc(c.entries, hash+1, byHash)
	return c.entries[start:max(start, end)]
}

func (x *Index) catalog(g grid) *Catalog {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.last != nil && x.last.noWords == g.noWords && slices.Equal(x.last.steps, g.steps) {
		return x.last
	}
	c := &Catalog{grid: g, entries: make([]Entry, x.table.Len())}
	for row := range c.entries {
		c.entries[row] = Entry{g.hash(x.table.Encode(row)), row}
	}
	slices.SortFunc(c.entries, func(a, b Entry) int { return cmp.Or(cmp.Compare(a.Hash, b.Hash), a.Row-b.Row) })
	for rest := c.entries; len(rest) > 0; {
		equals := rest[:max(1, len(c.equalTo(rest[0].Hash)))]
		if rest = rest[len(equals):]; len(equals) > 1 {
			c.Chance += x.shareOfTwins(equals, func(int) string { return "" })
			c.chanceWithAnswer += x.shareOfTwins(equals, x.table.TargetText)
		}
	}
	x.last = c
	return c
}

// shareOfTwins is one term of the estimate of how often rows match by coincidence. equals are rows with the same features.
// It counts those whose key(row) equals that of another one, and divides by the size of the table. Rows that match only
// within one unit (Training.Units), such as one person, are real copies and no coincidence, so they don't count.
func (x *Index) shareOfTwins(equals []Entry, key func(row int) string) (share float64) {
	byKey := map[string][]int{}
	for _, e := range equals {
		byKey[key(e.Row)] = append(byKey[key(e.Row)], e.Row)
	}
	for _, twins := range byKey {
		isApart := func(row int) bool { return x.table.Units == nil || x.table.Units[row] != x.table.Units[twins[0]] }
		if slices.ContainsFunc(twins[1:], isApart) {
			share += float64(len(twins)) / float64(x.table.Len())
		}
	}
	return share
}

// Find returns for each asked row the index of a table row with the same features and answer, or -1. Of several such rows it
// picks the one returned least often so far; turns holds these counts by row, and Find updates it. All results are -1 if
// coincidence could explain the matches.
func (x *Index) Find(asked []Encoded, answers []string, turns map[int]int) []int {
	const maxTried = 1000 // limits the work when very many rows are equal
	equals, c := x.Search(asked)
	count := 0
	for k := range asked {
		equals[k] = equals[k][:min(len(equals[k]), maxTried)]
		if slices.ContainsFunc(equals[k], func(e Entry) bool { return hasAnswer(&x.table, e.Row, answers[k]) }) {
			count++
		}
	}
	found := slices.Repeat([]int{-1}, len(asked))
	if !IsBeyondChance(count, len(asked), c.chanceWithAnswer) {
		return found
	}
	g := x.sharedGrid(asked)
	for k, row := range asked {
		for _, e := range equals[k] {
			isRarer := found[k] < 0 || turns[e.Row] < turns[found[k]]
			if isRarer && hasAnswer(&x.table, e.Row, answers[k]) && !g.differ(row, x.table.Encode(e.Row)) {
				found[k] = e.Row
			}
		}
		if found[k] >= 0 {
			turns[found[k]]++
		}
	}
	return found
}

// differ reports whether two rows have different values for a feature that both have. Search cannot tell: it ignores a
// feature altogether if only one side has gaps in it.
func (g grid) differ(a, b Encoded) bool {
	for j := range min(len(a.Numbers), len(b.Numbers)) {
		if math.Abs(a.Numbers[j]-b.Numbers[j]) >= g.steps[j] { // false for a gap, which is NaN
			return true
		}
	}
	return false
}

// hasAnswer reports whether a table row has the given answer: a label in any spelling, or a number within 0.1%.
func hasAnswer(t *Training, row int, answer string) bool {
	if t.Numbers == nil {
		return t.TargetText(row) == answer || ml.MatchLabel(t.Labels, answer) == t.Y[row]
	}
	x, ok := ml.ReadNumber(answer)
	return ok && math.Abs(x-t.Numbers[row]) <= math.Abs(x)/1000
}

const certain = 0.98 // if coincidences are at least this likely, a match means nothing

// IsBeyondChance reports whether the match rate found/rows is significantly above chance, the rate expected by coincidence.
// That rate can be high: in a table with few columns, nearly every new row matches an old one.
func IsBeyondChance(found, rows int, chance float64) bool {
	share, n := float64(found)/float64(rows), float64(rows)
	return chance < certain && share > min(2*chance, (1+chance)/2) && share-chance > 2*math.Sqrt(chance*(1-chance)/n)
}
