package batch

import (
	"context"
	"math"
	"strconv"
	"strings"
)

// Codes such as 250.1 and 250.10 look like numbers, but a typed output would merge them. This file finds such columns.

// A numberReader converts a cell to the number that the output would store, if it is one.
type numberReader func(cell string) (x float64, ok bool)

// A codeFinder looks for two cells of a column that differ, and give one number. It needs up to three passes, so that a
// large file of plain measurements takes no memory.
type codeFinder struct {
	cell   int // index in a row of the CSV output
	comma  bool
	number numberReader

	format    string            // of the first number; see formatOf
	isMixed   bool              // the numbers have several formats
	isPadded  bool              // some number is not in its shortest spelling
	spellings map[uint64]string // of those numbers, by their bits
	found     bool
}

// findCodes sets found in each finder whose column must stay text.
func findCodes(ctx context.Context, rows csvOutput, finders []*codeFinder) error {
	passes := []func(f *codeFinder, spelling string, x float64){
		(*codeFinder).scan, (*codeFinder).collect, (*codeFinder).compare,
	}
	for _, pass := range passes {
		if len(finders) == 0 {
			return nil
		}
		err := rows.eachRow(ctx, func(line int, row []string) error {
			for _, f := range finders {
				if x, ok := f.number(row[f.cell]); ok && line > 1 && !f.found {
					pass(f, f.spelling(row[f.cell]), x)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		var open []*codeFinder
		for _, f := range finders {
			if f.isMixed && f.isPadded && !f.found {
				open = append(open, f)
			}
		}
		finders = open
	}
	return nil
}

// spelling returns a cell with a decimal point, and without spaces and thousands separators, which make no other code.
func (f *codeFinder) spelling(cell string) string {
	cell = strings.TrimSpace(cell)
	switch {
	case !strings.Contains(cell, ","):
		return cell
	case f.comma:
		return strings.Replace(strings.ReplaceAll(cell, ".", ""), ",", ".", 1)
	}
	return strings.ReplaceAll(cell, ",", "")
}

func (f *codeFinder) scan(spelling string, x float64) {
	format := formatOf(spelling)
	if f.format == "" {
		f.format = format
	}
	f.isMixed = f.isMixed || format == "" || format != f.format
	f.isPadded = f.isPadded || !isShortest(spelling, x)
}

func (f *codeFinder) collect(spelling string, x float64) {
	if isShortest(spelling, x) {
		return
	}
	f.compare(spelling, x)
	if f.spellings == nil {
		f.spellings = map[uint64]string{}
	}
	f.spellings[math.Float64bits(x)] = strings.Clone(spelling) // a cell shares the memory of its whole line
}

func (f *codeFinder) compare(spelling string, x float64) {
	other, isKnown := f.spellings[math.Float64bits(x)]
	f.found = isKnown && other != spelling
}

// formatOf returns a number's decimals and suffix, as in "0.00%". Two numbers of one format are equal only if their
// cells are. It returns "" for a number of which that is not sure.
func formatOf(spelling string) string {
	const exactDigits = 15
	digits := strings.TrimSuffix(strings.TrimPrefix(spelling, "-"), "%")
	whole, decimals, _ := strings.Cut(digits, ".")
	if whole == "" || len(whole)+len(decimals) > exactDigits || strings.ContainsAny(digits, "eE") {
		return ""
	}
	format := "0." + strings.Repeat("0", len(decimals))
	if strings.HasSuffix(spelling, "%") {
		return format + "%"
	}
	return format
}

func isShortest(spelling string, x float64) bool {
	return spelling == strconv.FormatFloat(x, 'f', -1, 64)
}
