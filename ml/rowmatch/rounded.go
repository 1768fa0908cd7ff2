package rowmatch

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
)

// FindRounded looks up rows in the indexed table, even if their numbers were rounded. For each row that it finds, it
// returns the indexes of the matching table rows. It returns nil if the matches could be coincidence. It overwrites its
// first argument.
func (x *Index) FindRounded(asked []Encoded, answers []string) [][]int {
	const rare = 0.02 // if chance matches of the features are rarer than this, a match counts even if its numeric target differs
	t, found := &x.table, make([][]int, len(asked))
	equals, c := x.Search(asked)
	if c.chanceWithAnswer >= certain { // any row would match by chance, perhaps thousands of times
		return nil
	}
	numbers := make([]float64, len(answers))
	for k, answer := range answers {
		numbers[k], _ = ml.ReadNumber(answer) // the result is used only for regression
	}
	answerError := roundingErrorOf(numbers).or(roundingErrorOf(t.Numbers))
	take := func(k, row int) {
		isSame := t.Numbers != nil && (c.Chance < rare || math.Abs(numbers[k]-t.Numbers[row]) < answerError.at(numbers[k]))
		if isSame || hasAnswer(t, row, answers[k]) {
			found[k] = append(found[k], row)
		}
	}
	errors, count := roundingErrors(asked, x.sample(), c.grid), 0
	for k := range asked {
		for _, e := range equals[k] {
			take(k, e.Row)
		}
		if found[k] != nil {
			asked[k] = Encoded{}
			count++
		}
	}
	if c.Chance >= rare && !IsBeyondChance(count, len(asked), c.chanceWithAnswer) {
		return nil
	}
	x.searchNear(asked, errors, c.noWords, take)
	return slices.DeleteFunc(found, func(rows []int) bool { return rows == nil })
}

// A roundingError bounds how far a column's numbers may be from their unrounded values: less than one unit of the last digit,
// however a program rounds or truncates. absolute is that unit for a fixed number of decimals. relative is that unit for a
// fixed number of significant digits, as a share of the number's magnitude.
type roundingError struct{ absolute, relative float64 }

func (e roundingError) at(number float64) float64 {
	if math.IsNaN(number) {
		return e.absolute
	}
	const float32Error = 1e-6
	const justUnder = 1 - 1e-7 // keeps 0.2 and 0.3 apart at a tolerance of 0.1, although 0.3 - 0.2 < 0.1 in floating point
	return justUnder * max(e.absolute, max(e.relative, float32Error)*magnitude(number))
}

// or returns the larger of two errors, which is the tolerance for comparing two columns when either may be rounded.
func (e roundingError) or(other roundingError) roundingError {
	return roundingError{max(e.absolute, other.absolute), max(e.relative, other.relative)}
}

// magnitude returns the place value of a number's first digit: 100 for 210.
func magnitude(number float64) float64 { return math.Pow(10, math.Floor(math.Log10(math.Abs(number)))) }

func roundingErrorOf(column []float64) roundingError {
	e := roundingError{1, 1}
	for _, number := range column {
		if size := math.Abs(number); size > 0 {
			e = roundingError{min(e.absolute, lastDigit(size)), min(e.relative, lastDigit(size)/magnitude(size))}
		}
	}
	return e
}

// column returns feature j of each row that could be encoded.
func column(some []Encoded, j int) (numbers []float64) {
	for _, row := range some {
		if row.Numbers != nil {
			numbers = append(numbers, row.Numbers[j])
		}
	}
	return numbers
}

// roundingErrors returns for each feature how far rounding alone can make two sets of rows differ, or +Inf if g ignores it.
func roundingErrors(some, others []Encoded, g grid) (errors []roundingError) {
	for j, step := range g.steps {
		e := roundingErrorOf(column(some, j)).or(roundingErrorOf(column(others, j)))
		if math.IsInf(step, 1) {
			e.absolute = step
		}
		errors = append(errors, e)
	}
	return errors
}

// searchNear calls take(k, row) whenever asked[k] equals a table row within the rounding errors. It finds the pairs that
// Search misses because they were rounded differently, such as 0.12 and 0.13 for 0.125.
func (x *Index) searchNear(asked []Encoded, errors []roundingError, noWords bool, take func(k, row int)) {
	key := mostVaried(asked, errors)
	if key < 0 {
		return
	}
	var order []int
	tolerances, reach := make([][]float64, len(asked)), errors[key].at(0)
	for k, row := range asked {
		for j, number := range row.Numbers {
			tolerances[k] = append(tolerances[k], errors[j].at(number))
		}
		if row.Numbers != nil {
			order, reach = append(order, k), max(reach, tolerances[k][key])
		}
	}
	byKey := func(k int, number float64) int { return cmp.Compare(asked[k].Numbers[key], number) }
	slices.SortFunc(order, func(a, b int) int { return byKey(a, asked[b].Numbers[key]) })
	for row := range x.table.Len() {
		own := x.table.Encode(row)
		if own.Numbers == nil {
			continue
		}
		number := own.Numbers[key]
		start, _ := slices.BinarySearchFunc(order, number-reach, byKey)
		for _, k := range order[start:] {
			if byKey(k, number+reach) > 0 {
				break
			}
			if areNear(asked[k].Numbers, own.Numbers, tolerances[k]) && (noWords || slices.Equal(asked[k].Words, own.Words)) {
				take(k, row)
			}
		}
	}
}

// mostVaried returns the index of the compared feature with the most distinct values, or -1.
func mostVaried(some []Encoded, errors []roundingError) int {
	best, most := -1, 0
	for j, e := range errors {
		values := slices.Compact(slices.Sorted(slices.Values(column(some, j))))
		values = slices.DeleteFunc(values, math.IsNaN)
		if len(values) > most && !math.IsInf(e.absolute, 1) {
			best, most = j, len(values)
		}
	}
	return best
}

// areNear reports whether two rows are equal within each feature's tolerance. Two missing values are equal.
func areNear(rounded, exact, tolerances []float64) bool {
	for j, tolerance := range tolerances {
		isNear := math.Abs(rounded[j]-exact[j]) < tolerance || cmp.Compare(rounded[j], exact[j]) == 0 || math.IsInf(tolerance, 1)
		if !isNear {
			return false
		}
	}
	return true
}
