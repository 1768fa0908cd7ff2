package teams

import (
	"compress/gzip"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/node/api"
)

// Rows are some rows of a table. The last cell of each is its right answer.
type Rows struct {
	Names []string
	Cells [][]string
}

// Read reads a CSV file, which may be packed with gzip. The column with the answers is the named one, or the last.
func Read(path, answer string) Rows {
	f, err := os.Open(path)
	Check(err)
	defer f.Close()
	var in io.Reader = f
	if strings.HasSuffix(path, ".gz") {
		in, err = gzip.NewReader(f)
		Check(err)
	}
	lines, err := csv.NewReader(in).ReadAll()
	Check(err)
	if len(lines) < 2 {
		Check(fmt.Errorf("%s has no rows", path))
	}
	if answer != "" {
		k := Rows{Names: lines[0]}.Index(answer)
		for i, line := range lines {
			lines[i] = slices.Concat(line[:k], line[k+1:], line[k:k+1])
		}
	}
	return Rows{lines[0], lines[1:]}
}

// Index returns the index of the named column.
func (r Rows) Index(name string) int {
	k := slices.Index(r.Names, name)
	if k < 0 {
		Check(fmt.Errorf("the table needs the column %s, and has %v", name, r.Names))
	}
	return k
}

// Target returns the name of the column with the answers.
func (r Rows) Target() string { return r.Names[len(r.Names)-1] }

// Answer returns the right answer of a row.
func (r Rows) Answer(i int) string { return r.Cells[i][len(r.Names)-1] }

// Numbers returns a column as numbers. Cells that do not parse become 0.
func (r Rows) Numbers(name string) []float64 {
	numbers, k := make([]float64, len(r.Cells)), r.Index(name)
	for i, row := range r.Cells {
		numbers[i], _ = strconv.ParseFloat(row[k], 64)
	}
	return numbers
}

// Pick returns a copy of the rows with the given indices.
func (r Rows) Pick(indices []int) Rows {
	picked := Rows{Names: r.Names}
	for _, i := range indices {
		picked.Cells = append(picked.Cells, slices.Clone(r.Cells[i]))
	}
	return picked
}

// Without returns a copy of the rows without a column.
func (r Rows) Without(name string) Rows {
	k := r.Index(name)
	rest := Rows{Names: slices.Concat(r.Names[:k], r.Names[k+1:])}
	for _, row := range r.Cells {
		rest.Cells = append(rest.Cells, slices.Concat(row[:k], row[k+1:]))
	}
	return rest
}

// Part returns the rows [from:to], without copying.
func (r Rows) Part(from, to int) Rows { return Rows{r.Names, r.Cells[from:to]} }

// Test returns the rows with their answers as CSV, for the node's API.
func (r Rows) Test() api.TestTable {
	var text strings.Builder
	Check(csv.NewWriter(&text).WriteAll(append([][]string{r.Names}, r.Cells...)))
	return api.TestTable{CSV: text.String(), Label: r.Target()}
}

// Questions returns the rows without their answers.
func (r Rows) Questions() []api.Features {
	questions := make([]api.Features, len(r.Cells))
	for i, row := range r.Cells {
		questions[i].ByName = map[string]ml.Value{}
		for k, cell := range row[:len(row)-1] {
			questions[i].ByName[r.Names[k]] = ml.Parse(cell)
		}
	}
	return questions
}
