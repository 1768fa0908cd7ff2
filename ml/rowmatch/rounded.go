package rowmatch

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
)

// FindRounded looks up rows that may have been rounded in any way. For each row found, it returns the candidate rows of the
// table. It returns nil if the matches could be coincidence. It overwrites the elements of asked.
func (x *Index) FindRounded(asked []Encoded, answers []string) [][]int {
	const rare = 0.02 // below this rate of coincidences, equal features suffice, however the answer was rounded
	t, found := &x.table, make([][]int, len(asked))
	equals, c := x.Search(asked)
	if c.chanceWithAnswer >= certain { // matches mean nothing, and each row would have thousands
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

// A roundingError bounds how far a column's numbers may be from the true ones. Programs round to decimals or to significant
// digits, round halves up or down, or truncate. Each way errs by less than one unit of the last digit.
type roundingError struct{ absolute, relative float64 }

func (e roundingError) at(number float64) float64 {
	if math.IsNaN(number) {
		return e.absolute
	}
	const float32Error = 1e-6
	const justUnder = 1 - 1e-7 // 0.3 - 0.2 is a little less than 0.1
	return justUnder * max(e.absolute, max(e.relative, float32Error)*magnitude(number))
}

// or returns the error between two columns, of which either may be rounded.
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

// roundingErrors returns each feature's tolerance between two sets of rows. It is infinite for features that g ignores.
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

// searchNear calls take for each pair of an asked row and a table row that are equal within errors. It finds the rows that
// a grid misses because they were rounded differently.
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
