package tablefile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"caucus/ml/table"
)

// Layout detection looks at no more than this many rows and bytes.
const (
	firstRows  = 1000
	firstBytes = 4 << 20
)

// readHeader finds the header, and leaves the reader at the first data row.
func (t *Reader) readHeader() error {
	t.lookAhead()
	if t.isSparse() {
		return errors.New("this file is in LIBSVM format, with cells such as 3:1. Read it with scikit-learn's load_svmlight_file, and save it as CSV")
	}
	above := t.skipTitles()
	first := t.take()
	switch {
	case first.err == io.EOF:
		return errors.New("the file has no rows")
	case first.err != nil:
		return first.err
	case len(first.cells) > maxColumns:
		return fmt.Errorf("line %d has %d columns; the limit is %d", first.line, len(first.cells), maxColumns)
	}
	if t.layout.Clean {
		t.setNames(first.cells, nil)
		return nil
	}
	names := t.readExtraHeaders(above, first.cells)
	isAbsent := func(name string) bool { return !slices.Contains(names, name) }
	isExpected := len(t.layout.Names) > 0 && !slices.ContainsFunc(t.layout.Names, isAbsent)
	below := sampleColumns(t.ahead, names)
	isHeader := isExpected || areNames(names, below, areNumericNames)
	t.formerHeader = formerHeader(names, below, isHeader)
	if !isHeader {
		t.ahead = slices.Insert(t.ahead, 0, first)
		t.firstRow, names = slices.Clone(first.cells), make([]string, len(first.cells))
		for i := range names {
			names[i] = fmt.Sprintf("column%d", i+1)
		}
		t.note("The file has no header row, so the columns are named column1 to column%d.", len(names))
	} else if t.hasRowNames(names) {
		names = slices.Insert(names, 0, "")
		t.note("The rows have one more cell than the header, so the first cell is read as a row name, as R writes it.")
	}
	columns := sampleColumns(t.ahead, nil)
	t.setNames(t.withoutRemarks(names, columns), columns)
	return nil
}

// lookAhead reads the first rows.
func (t *Reader) lookAhead() {
	for size := 0; len(t.ahead) < firstRows && size < firstBytes; {
		r := t.peek()
		if t.layout.Clean || r.err != nil && !errors.As(r.err, new(RowError)) {
			return
		}
		if len(t.ahead) == 1 && r.err == nil && IsEmpty(r.cells) { // leading empty lines do not count towards the limit
			t.ahead = nil
			continue
		}
		for _, cell := range r.cells {
			size += 16 + len(cell)
		}
	}
}

// setNames gives each column a unique name. It drops the empty trailing columns that Excel writes.
func (t *Reader) setNames(header []string, columns []columnSample) {
	t.width = len(header)
	for n := t.width - 1; n > 1 && header[n] == "" && n < len(columns) && columns[n].areEmpty(); n-- {
		header = header[:n]
	}
	t.header, t.columns = header, columns
	seen := map[string]bool{}
	for i, name := range header {
		name = strings.Join(strings.Fields(name), " ")
		if name == "" {
			name = fmt.Sprintf("column%d", i+1)
		} else {
			t.named = i + 1
		}
		if seen[name] {
			name = fmt.Sprintf("%s_%d", name, i+1)
		}
		seen[name] = true
		t.names = append(t.names, name)
	}
}

// skipTitles skips the title lines above the table, and returns the last one.
func (t *Reader) skipTitles() (last []string) {
	rows, width := map[int]int{}, 0 // width is the most common row length, without trailing empty cells
	for _, r := range t.ahead {
		n := len(r.cells)
		for n > 0 && r.cells[n-1] == "" {
			n--
		}
		if rows[n]++; n > 0 && (rows[n] > rows[width] || rows[n] == rows[width] && n > width) {
			width = n
		}
	}
	for !t.layout.Clean && len(t.ahead) > 1 && t.ahead[0].err == nil && isTitle(t.ahead[0].cells, t.ahead[1].cells, width) {
		last = t.take().cells
		t.leftOut("above the table", last)
	}
	return last
}

// isTitle reports whether a line is a title rather than part of the table: it is at least half empty, or a comment.
func isTitle(cells, next []string, width int) bool {
	texts := Filled(cells)
	switch {
	case len(texts) == 0:
		return true
	case width < 2 || table.StartsWithNumber(texts[0]):
		return false
	case texts[0][0] == '#' && !slices.ContainsFunc(next, table.StartsWithNumber):
		return true
	}
	return 2*len(texts) <= width && (width > 2 || cells[0] != "")
}

// readExtraHeaders consumes extra header lines, such as units, survey questions or sub-headings, and returns the column names.
func (t *Reader) readExtraHeaders(above, names []string) []string {
	for len(t.ahead) > 2 && t.ahead[0].err == nil {
		next, columns := t.ahead[0].cells, sampleColumns(t.ahead[1:], nil)
		if t.layout.KeepEmptyRows && len(next) > 1 && IsEmpty(next) {
			break
		}
		if isSurveySubheader(next, columns) {
			for i := range min(len(names), len(next)) {
				names[i] = cmp.Or(names[i], next[i])
			}
			t.leftOut("below the header", t.take().cells)
			break
		}
		if !areAboveNumbers(next, columns) || !areAboveNumbers(names, columns) {
			break
		}
		t.ahead = t.ahead[1:]
		if len(Filled(names)) < len(Filled(next)) || hasDuplicates(names) {
			above, names = names, next
		} else {
			t.leftOut("below the header", next)
			t.skipped = append(t.skipped, next[:min(1, len(next))]...)
		}
	}
	if !hasDuplicates(names) || len(Filled(above)) < 2 {
		return names
	}
	names = slices.Clone(names)
	for i, group := 0, ""; i < len(names); i++ { // prefix each name with the heading above it: "length" becomes "Sepal length"
		if i < len(above) && above[i] != "" {
			group = above[i]
		}
		if group != names[i] { // a cell merged across both header lines appears in both: avoid the name "id id"
			names[i] = strings.TrimSpace(group + " " + names[i])
		}
	}
	return names
}

// columnSample summarises one column over the first rows of a file.
type columnSample struct {
	known   int
	numbers int
	aNumber string         // an example of a number or date
	words   map[string]int // number of rows with each non-numeric text
}

func (c columnSample) areEmpty() bool   { return c.known == 0 }
func (c columnSample) areNumbers() bool { return c.numbers > 0 && c.numbers >= 10*len(c.words) }

// sampleColumns summarises each column. It skips rows that are equal to except, such as a repeated header.
func sampleColumns(rows []row, except []string) []columnSample {
	var columns []columnSample
	for _, r := range rows {
		if slices.Equal(r.cells, except) {
			continue
		}
		for i, cell := range r.cells {
			if i == len(columns) {
				columns = append(columns, columnSample{words: map[string]int{}})
			}
			if cell = strings.TrimSpace(cell); table.StartsWithNumber(cell) {
				columns[i].known++
				columns[i].numbers++
				columns[i].aNumber = cell
			} else if !table.IsMissingNumber(cell) {
				columns[i].known++
				columns[i].words[cell]++
			}
		}
	}
	return columns
}

// areAboveNumbers reports whether a line looks like column names or units. Such a line has no number, has a text above at
// least one numeric column, and none of its texts occurs in the column below it. A line of dashes also counts, since a dash
// stands for "no unit".
func areAboveNumbers(cells []string, columns []columnSample) bool {
	above := !slices.ContainsFunc(cells, func(s string) bool { return strings.Trim(s, "- ") != "" })
	for i, cell := range cells[:min(len(cells), len(columns))] {
		cell = strings.TrimSpace(cell)
		if table.StartsWithNumber(cell) || columns[i].words[cell] > 0 {
			return false
		}
		above = above || columns[i].areNumbers() && !table.IsMissingNumber(cell)
	}
	return above
}

// isSurveySubheader reports whether cells are the second header line of a survey export. Such a line has no number, and
// either says Response or has only words that never occur in the data.
func isSurveySubheader(cells []string, columns []columnSample) bool {
	if len(cells) > len(columns) || slices.ContainsFunc(cells, table.StartsWithNumber) {
		return false
	}
	unseen := 0
	for i, cell := range cells {
		switch c := columns[i]; {
		case table.IsMissingNumber(cell) || c.words[strings.TrimSpace(cell)] > 0:
		case cell == "Response" || cell == "Open-Ended Response":
			return true
		case c.numbers == 0 && c.known > 10*len(c.words):
			unseen++
		}
	}
	return unseen > 1 && unseen == len(Filled(cells))
}

// usualNames are common column names that are unlikely to be data.
var usualNames = []string{"id", "text", "label", "class", "target", "message"}

// areNames reports whether the first line is a header, that is, whether its cells are unlike the data below.
// numericRule decides for a line that has mostly numbers.
func areNames(names []string, columns []columnSample, numericRule func(names []string, hasNewWord bool) bool) bool {
	numbers, words, others := 0, 0, 0
	for i, name := range names[:min(len(names), len(columns))] {
		name = strings.TrimSpace(name)
		switch c := columns[i]; {
		case table.IsMissingNumber(name):
		case c.areNumbers() && table.IsDate(name) && !table.IsDate(c.aNumber):
			return true
		case table.StartsWithNumber(name):
			numbers += min(c.numbers, 1)
		case c.words[name] > 0:
			words++
		case slices.Contains(usualNames, strings.ToLower(name)), c.areNumbers():
			return true
		case len(c.words) > 0 && len(c.words) < 20:
			others++
		}
	}
	return words <= others && (numbers <= others || numericRule(names, others > 0))
}

// areNumericNames reports whether a first line of mostly numbers is a header. hasNewWord says that it also has a word
// that is not in the column below.
func areNumericNames(names []string, hasNewWord bool) bool {
	isSpectrum := hasNewWord && areWavelengths(names)
	return isSpectrum || areCounting(names)
}

// areWavelengths reports whether names has at least eight numbers that only rise or only fall, like the header of a spectrum.
func areWavelengths(names []string) bool {
	var numbers []float64
	for _, name := range names {
		if x, err := strconv.ParseFloat(strings.TrimSpace(name), 64); err == nil {
			numbers = append(numbers, x)
		}
	}
	if len(numbers) < 8 {
		return false
	}
	if numbers[0] > numbers[1] {
		slices.Reverse(numbers)
	}
	return slices.IsSorted(numbers) && len(slices.Compact(numbers)) == len(numbers)
}

// areCounting reports whether names are ascending years, or 0, 1, 2, ... as pandas writes for unnamed columns. Words may
// stand between them. Decimals, dates, negative numbers and a lone 0 or 1 are data.
func areCounting(names []string) bool {
	last, counted := -1, 0
	for _, name := range names {
		name = strings.TrimSpace(name)
		n, err := strconv.Atoi(name)
		if err != nil {
			if isDecimal(name) || table.IsDate(name) {
				return false
			}
			continue
		}
		if n < 0 || last < 0 && n > 1 && (n < 1800 || n > 2100) || last >= 0 && n != last+1 && (last < 1800 || n <= last || n > 2100) {
			return false
		}
		last, counted = n, counted+1
	}
	return counted > 1 || last > 1
}

// isDecimal reports whether s is a number such as 1.5, 1,5 or 1e-3.
func isDecimal(s string) bool {
	_, err := strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64)
	return err == nil && table.StartsWithNumber(s)
}

// hasRowNames reports whether each row starts with a unique row name that has no header cell, as R writes them.
func (t *Reader) hasRowNames(names []string) bool {
	seen := map[string]bool{}
	for _, r := range t.ahead {
		if r.err == io.EOF {
			break
		}
		if len(r.cells) != len(names)+1 || r.cells[len(names)] == "" || seen[r.cells[0]] {
			return false
		}
		seen[r.cells[0]] = true
	}
	return len(seen) > 1 && names[0] != ""
}
