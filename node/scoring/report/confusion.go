package report

import (
	"fmt"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/node/api"
)

const (
	maxClasses   = 10 // a wider confusion matrix does not fit on the page
	maxRateRange = 20 // percentage points; a wider range says little, and looks like a result
)

// A confusionTable is the confusion matrix of the ensemble, with each class's one-vs-rest rates, as the report shows it.
type confusionTable struct {
	Rows      []confusionRow // one for each true class; nil if the matrix is left out
	HasRanges bool           // ranges replace the counts, because one is below Evaluation.MinRows
	IsHidden  bool           // the matrix is left out, because even ranges would reveal such a count
}

type confusionRow struct {
	Class                    string
	Cells                    []string // one for each predicted class
	Sensitivity, Specificity string
}

// newConfusionTable lays out e.Confusion so that no count from 1 to e.MinRows-1 can be worked out. Hiding only those cells
// is not enough: the report also has the number of rows, the accuracy, and the share of the largest class.
func newConfusionTable(e api.Evaluation) (table confusionTable) {
	m := newMatrix(e.Confusion, e.MinRows)
	if m.classes != len(e.Classes) || m.classes < 2 || m.classes > maxClasses || len(m.counts) != m.classes*m.classes || sum(m.counts) == 0 {
		return table
	}
	cells := m.ranges()
	if cells == nil || hasSmallClass(e) {
		return confusionTable{IsHidden: true}
	}
	table.HasRanges = m.hasSmall()
	for class, name := range e.Classes {
		row := confusionRow{Class: name}
		for _, cell := range cells[class*m.classes:][:m.classes] {
			row.Cells = append(row.Cells, cell.text(m.minRows))
		}
		row.Sensitivity, row.Specificity = m.rates(cells, class)
		table.Rows = append(table.Rows, row)
	}
	return table
}

// hasSmallClass reports whether a true class has from 1 to e.MinRows-1 rows. The classes that no model knows count as one.
func hasSmallClass(e api.Evaluation) bool {
	m := newMatrix(e.Confusion, e.MinRows)
	isSmall := func(counts []int) bool { return m.isSmall(sum(counts)) }
	return e.Joint.Number == nil && (slices.ContainsFunc(e.Confusion, isSmall) || m.isSmall(e.Joint.Counted-sum(m.counts)))
}

// A matrix is a confusion matrix in row-major order: counts[true class * classes + predicted class].
type matrix struct {
	counts           []int
	classes, minRows int
}

func newMatrix(confusion [][]int, minRows int) matrix {
	return matrix{slices.Concat(confusion...), len(confusion), minRows}
}

// A countRange holds the bounds of a count, both inclusive.
type countRange struct{ low, high int }

func (r countRange) text(minRows int) string {
	switch {
	case r.high > 0 && r.high < minRows:
		return fmt.Sprint("< ", minRows)
	case r.low == r.high:
		return fmt.Sprint(r.low)
	}
	return fmt.Sprint(r.low, " to ", r.high)
}

func (m matrix) isSmall(count int) bool { return count > 0 && count < m.minRows }

func (m matrix) hasSmall() bool { return slices.ContainsFunc(m.counts, m.isSmall) }

func (m matrix) classRows(class int) int { return sum(m.counts[class*m.classes:][:m.classes]) }

// hardAUC returns the AUC that the predictions have if all probabilities are 0 or 1, as a decision tree's are: the mean of
// sensitivity and specificity, over the classes that occur. Together with the accuracy, it determines a binary matrix.
func (m matrix) hardAUC() float64 {
	var aucs []float64
	for class := 0; class < m.classes && len(m.counts) == m.classes*m.classes; class++ {
		positives, hits, predicted := m.classRows(class), m.counts[class*m.classes+class], 0
		for row := range m.classes {
			predicted += m.counts[row*m.classes+class]
		}
		if negatives := sum(m.counts) - positives; positives > 0 && negatives > 0 {
			aucs = append(aucs, (float64(hits)/float64(positives)+1-float64(predicted-hits)/float64(negatives))/2)
		}
	}
	return stat.Mean(aucs, nil)
}

// ranges returns what may be published of each cell, or nil if nothing may.
func (m matrix) ranges() []countRange {
	switch {
	case !m.hasSmall():
		return m.bins(1)
	case m.classes == 2:
		return m.binaryRanges()
	}
	for cell, count := range m.counts {
		if m.isSmall(count) && !m.isAmbiguousInBins(cell) {
			return nil
		}
	}
	return m.bins(m.minRows)
}

// bins returns the bin of each count: 0 to width-1, width to 2*width-1, and so on.
func (m matrix) bins(width int) (cells []countRange) {
	for _, count := range m.counts {
		low := count - count%width
		cells = append(cells, countRange{low, low + width - 1})
	}
	return cells
}

// binaryRanges handles two classes. The class sizes and the accuracy leave one degree of freedom: how the errors divide
// between the classes. The ranges span all neighbouring matrices that have a small count too, so these all look the same.
func (m matrix) binaryRanges() []countRange {
	if min(m.classRows(0), m.classRows(1)) < m.minRows {
		return nil
	}
	cells := m.bins(1)
	for _, step := range []int{-1, 1} {
		next := func(from matrix) matrix { return from.move(0, 1, step).move(2, 3, step) }
		for other := next(m); slices.Min(other.counts) >= 0 && other.hasSmall(); other = next(other) {
			for i, count := range other.counts {
				cells[i] = countRange{min(cells[i].low, count), max(cells[i].high, count)}
			}
		}
	}
	return cells
}

// isAmbiguousInBins reports whether a matrix with another count in this cell has the same bins, class sizes and accuracy.
// It changes the prediction of one row of the cell's class and, if that changes the accuracy, of one row of another class.
func (m matrix) isAmbiguousInBins(cell int) bool {
	looksSame := func(other matrix) bool {
		return other.counts[cell] != m.counts[cell] && other.correct() == m.correct() && other.hasSmall()
	}
	for _, other := range m.neighbours(cell / m.classes) {
		if looksSame(other) {
			return true
		}
		for class := 0; class < m.classes && other.counts[cell] != m.counts[cell]; class++ {
			if slices.ContainsFunc(other.neighbours(class), looksSame) {
				return true
			}
		}
	}
	return false
}

// neighbours returns the matrices with the same bins as m, in which one row of a class has another prediction.
func (m matrix) neighbours(class int) (found []matrix) {
	first := class * m.classes
	for from := first; from < first+m.classes; from++ {
		for to := first; to < first+m.classes; to++ {
			if from != to && m.counts[from]%m.minRows > 0 && (m.counts[to]+1)%m.minRows > 0 {
				found = append(found, m.move(from, to, 1))
			}
		}
	}
	return found
}

func (m matrix) correct() (rows int) {
	for class := range m.classes {
		rows += m.counts[class*m.classes+class]
	}
	return rows
}

// move returns a copy of m in which some rows have moved from one cell to another.
func (m matrix) move(from, to, rows int) matrix {
	m.counts = slices.Clone(m.counts)
	m.counts[from] -= rows
	m.counts[to] += rows
	return m
}

// rates returns the sensitivity and specificity of one class against the rest. They are computed from the published ranges
// alone, so they reveal nothing more.
func (m matrix) rates(cells []countRange, class int) (sensitivity, specificity string) {
	type outcome struct{ isClass, predictsClass bool }
	sums := map[outcome]countRange{}
	for i, cell := range cells {
		o := outcome{i/m.classes == class, i%m.classes == class}
		sums[o] = countRange{sums[o].low + cell.low, sums[o].high + cell.high}
	}
	return rate(sums[outcome{true, true}], sums[outcome{true, false}]), rate(sums[outcome{false, false}], sums[outcome{false, true}])
}

// rate formats hits / (hits + misses) as a percentage or a range of percentages. It returns "-" if there may be no
// rows, and "withheld" if the range is wider than maxRateRange.
func rate(hits, misses countRange) string {
	if hits.low+misses.low == 0 {
		return "-"
	}
	low := 100 * float64(hits.low) / float64(hits.low+misses.high)
	high := 100 * float64(hits.high) / float64(hits.high+misses.low)
	if high-low > maxRateRange {
		return "withheld"
	}
	from := fmt.Sprintf("%.1f", low)
	to := fmt.Sprintf("%.1f", high)
	if from == to {
		return from + "%"
	}
	return from + " to " + to + "%"
}

func sum(counts []int) (total int) {
	for _, count := range counts {
		total += count
	}
	return total
}
