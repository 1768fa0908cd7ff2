package dataset

import (
	"cmp"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// locationNouns is a regular expression for locations and products. A model usually predicts for the same ones that it was
// trained on, so their rows may be spread over folds.
const locationNouns = `shop|store|branch|outlet|town|city|country|state|region|district|site|location|neighbou?rhood|` +
	`station|hospital|clinic|cent(er|re)|lab|factory|farm|school|product|item|sku`

var locationName = regexp.MustCompile(`^(` + locationNouns + `)` + ml.IDEnding)

// minSimilarity is the least pairs.similarity of the targets within one id that makes a score optimistic.
const minSimilarity = 0.15

// groupRows finds the rows that are not independent: copies, the rows of one person, and those of one object. It sets
// t.Units, t.Originals and t.Individuals.
func (f *file) groupRows(t *Dataset) {
	answers := t.targetColumn()
	originals, copies, inflateScore := rowmatch.Duplicates(t.Len(), t.cells, answers, slices.ContainsFunc(t.Columns, ml.Column.IsFreeText))
	t.Originals = originals
	if inflateScore {
		t.Units = originals
		f.hint("%d of %d rows are duplicates. Cross-validation keeps them in the same fold.", copies, t.Len())
	}
	if t.Persons != nil {
		t.setIndividuals(JoinPersons(t.Persons, t.Units))
		t.Units = JoinPersons(t.personsInFolds(), t.Units)
		return
	}
	if objects := f.objects(t, answers); objects != nil {
		for row, original := range t.Units {
			objects[row] = objects[original]
		}
		t.Units = objects
		t.setIndividuals(objects)
		return
	}
	t.setIndividuals(originals)
}

// CommonestShare returns which share of the rows has the most frequent combination of features.
func (t *Dataset) CommonestShare() float64 { return rowmatch.CommonestShare(t.Len(), t.cells) }

// targetColumn returns the target as a column, for comparing rows.
func (t *Dataset) targetColumn() *table.Column {
	target := &table.Column{Numbers: t.Numbers}
	for _, y := range t.Y {
		target.Texts = append(target.Texts, int32(1+y))
	}
	return target
}

// personsInFolds is t.Persons, unless the rows without an id would overfill a fold. Each of those then stands alone.
func (t *Dataset) personsInFolds() []int32 {
	if MinPersons*len(t.anonymous) <= t.Len() {
		return t.Persons
	}
	persons := slices.Clone(t.Persons)
	for _, row := range t.anonymous {
		persons[row] = int32(row)
	}
	return persons
}

// setIndividuals sets t.Individuals, and counts these in the categories. Five visits of one patient must not list a
// diagnosis, nor must five copies of a row.
func (t *Dataset) setIndividuals(individuals []int32) {
	t.Individuals = individuals
	if individuals == nil {
		return
	}
	for j, c := range t.Columns {
		t.Columns[j].Uses = c.CountPersons(individuals, t.cells[j].Cell)
	}
}

// objects finds groups as for GroupKFold in a column of any name, such as tree, in which rows with the same value are very
// similar. It returns for each row the index of the first row with its value, or nil without such a column.
func (f *file) objects(t *Dataset, answers *table.Column) []int32 {
	if f.hasNoPersons {
		return nil
	}
	notedLocation := false
	for _, c := range slices.Concat(f.dropped, f.Columns) {
		isLocation := locationName.MatchString(ml.ColumnKey(c.Name))
		isName := hasPersonName(c) || isLocation || c.Texts != nil || IsIDName(c.Name)
		// A first column of integers may be an id, whatever its name. Don't guess so if the table has duplicate rows: they
		// make rows that share a value look alike, in any column.
		if !isName && (!f.isFirst(c) || !isWhole(c) || t.Units != nil) {
			continue
		}
		first, distinct := rowmatch.FirstRows(valuesOf(c))
		if distinct < max(MinPersons, 2*len(t.Labels)) || 10*distinct > 6*t.Len() {
			continue
		}
		if !isName && neighbours(c, first).areAlike(t.cells, c, 0.3) { // rows with close values are alike, so c is no id
			continue
		}
		pairs := newPairs(first)
		switch alike := pairs.similarity(answers); {
		case alike < pairs.noise():
		case isLocation && alike > 0.4 && !notedLocation:
			notedLocation = true
			f.note("The validation score holds for a %s seen in training. For a new one, the model may be much worse.", c.Name)
		case !isLocation && distinct >= 8 && alike > 0.5 && pairs.areAlike(t.cells, c, 0.6):
			f.note("Rows with the same %s are correlated. Cross-validation keeps them in the same fold, so the score holds for a new %[1]s.",
				c.Name)
			return first
		}
	}
	if !notedLocation {
		f.askAboutPersons(answers, t.Units)
	}
	return nil
}

// isFirst reports whether c is the first column, with or without the dropped ones.
func (f *file) isFirst(c *table.Column) bool { return c == f.first || c == f.Columns[0] }

func isWhole(c *table.Column) bool {
	return c.Form.Date == "" && !slices.ContainsFunc(c.Numbers, func(x float64) bool { return x != math.Trunc(x) })
}

func valuesOf(c *table.Column) []ml.Value {
	values := make([]ml.Value, c.Len())
	for i := range values {
		values[i] = c.Value(i)
	}
	return values
}

// pairs lists pairs of row indexes. newPairs draws them at random, both rows from the same person.
type pairs [][2]int

func newPairs(person []int32) (p pairs) {
	const enough = 1000
	last := map[int32]int{}
	for _, row := range rand.New(rand.NewPCG(0, 0)).Perm(len(person)) {
		if other, ok := last[person[row]]; ok {
			if p = append(p, [2]int{other, row}); len(p) == enough {
				break
			}
		}
		last[person[row]] = row
	}
	return p
}

// neighbours takes one row for each distinct value of c, sorts them by value, and pairs each with the next.
func neighbours(c *table.Column, first []int32) (p pairs) {
	rows := slices.Compact(slices.Sorted(slices.Values(first)))
	slices.SortFunc(rows, func(a, b int32) int { return cmp.Compare(c.Numbers[a], c.Numbers[b]) })
	for i := 1; i < len(rows); i++ {
		p = append(p, [2]int{int(rows[i-1]), int(rows[i])})
	}
	return p
}

// similarity measures how alike the paired rows are in column c: 1 if always equal, 0 if no more alike than unrelated rows.
func (p pairs) similarity(c *table.Column) float64 {
	const strangers = 7 // number of unrelated rows that each pair is compared with
	var within, between float64
	for i, pair := range p {
		within += strangers * distance(c, pair[0], pair[1])
		for k := 1; k <= strangers; k++ {
			between += distance(c, pair[0], p[(i+k*len(p)/(strangers+1))%len(p)][1])
		}
	}
	if between == 0 {
		return 0
	}
	return 1 - within/between
}

// noise returns the similarity that unrelated rows reach by chance: two standard errors.
func (p pairs) noise() float64 { return 2 / math.Sqrt(float64(len(p))) }

// areAlike reports whether p.similarity exceeds threshold in over half of the columns. The column passed as except is
// skipped.
func (p pairs) areAlike(columns []*table.Column, except *table.Column, threshold float64) bool {
	alike, others := 0, 0
	for _, c := range columns {
		if c == except {
			continue
		}
		if others++; p.similarity(c) > threshold {
			alike++
		}
	}
	return 2*alike > others
}

func distance(c *table.Column, a, b int) float64 {
	switch {
	case c.Texts != nil && c.Texts[a] != c.Texts[b]:
		return 1
	case c.Texts != nil || math.IsNaN(c.Numbers[a]-c.Numbers[b]):
		return 0
	}
	return math.Abs(c.Numbers[a] - c.Numbers[b])
}
