package tablefile

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"caucus/ml/table"
)

const maxFootnotes = 100 // maximum number of footnote rows below a table

var totals = []string{"total", "totals", "grand total", "sum", "summe", "gesamt", "somme", "suma", "totale"}

// mayBeNote reports whether a row looks like a note or a total below the table.
func (t *Reader) mayBeNote(cells []string) bool {
	i := slices.IndexFunc(cells, isFilled)
	if i < 0 || len(t.names) == 1 || table.StartsWithNumber(cells[i]) {
		return false
	}
	n := 0
	for _, cell := range cells {
		if isFilled(cell) {
			n++
		}
	}
	short := len(cells) < t.named
	return n == 1 && (short || i < len(t.columns) && t.columns[i].areNumbers()) ||
		t.gap && (short || 2*n <= len(t.names)) ||
		n < len(t.names) && slices.Contains(totals, strings.ToLower(cells[i])) &&
			(i >= len(t.columns) || t.columns[i].words[cells[i]] < 2)
}

// onlyNotesFollow reads ahead to find out whether the table has ended.
func (t *Reader) onlyNotesFollow() bool {
	t.gap = true
	for i := range maxFootnotes {
		if i == len(t.ahead) {
			t.peek()
		}
		r := t.ahead[i]
		if r.err != nil {
			return r.err == io.EOF
		}
		if !IsEmpty(r.cells) && !t.mayBeNote(r.cells) {
			return false
		}
	}
	return false
}

// withoutRemarks returns names without the columns of remarks to the right of the table, such as side calculations. These are
// mostly empty, and an empty column separates them from the table. A column with a header and with values in the lower half
// of the sampled rows is real data, and stays.
func (t *Reader) withoutRemarks(names []string, columns []columnSample) []string {
	remarks := false
	for i := len(columns) - 1; i > 1 && 3*columns[i].known < len(t.ahead); i-- {
		named := i < len(names) && names[i] != ""
		if named && slices.ContainsFunc(t.ahead[len(t.ahead)/2:], func(r row) bool { return i < len(r.cells) && r.cells[i] != "" }) {
			break
		}
		if remarks && columns[i].areEmpty() && !named {
			t.beside = i
		}
		remarks = remarks || !columns[i].areEmpty()
	}
	if t.beside == 0 {
		return names
	}
	t.note("Skipped (beside the table): the few cells to the right of column %d.", t.beside)
	return names[:min(len(names), t.beside)]
}

var (
	printed = regexp.MustCompile(`^\[\d+ rows x \d+ columns\]$`)
	sparse  = regexp.MustCompile(`^[-+.\d]+( qid:\d+)?( \d+:[-+.\de]+)+\s*$`)
)

// isPrinted reports whether cells are the last line of a table that pandas has printed.
func isPrinted(cells []string) bool {
	return len(cells) > 0 && strings.HasPrefix(cells[0], "[") && printed.MatchString(strings.Join(cells, " "))
}

// isSparse reports whether the file is in LIBSVM's sparse format: a label, then index:value pairs, as in 1 3:0.5 7:1.
func (t *Reader) isSparse() bool {
	cells := t.ahead[0].cells
	return sparse.MatchString(strings.Join(cells, " ")) && !table.IsDate(cells[len(cells)-1])
}

// A skippedBlock is the lines that were skipped in one place.
type skippedBlock struct {
	note  int // its index in Reader.notes
	first string
	lines int
}

// leftOut tells the user that a line was skipped, unless it is a Markdown code fence or Excel's "sep=" line. All lines in
// one place share a note.
func (t *Reader) leftOut(where string, cells []string) {
	text := strings.Join(Filled(cells), " ")
	if text == "" || strings.HasPrefix(text, "```") || strings.HasPrefix(text, "sep=") {
		return
	}
	block := t.blocks[where]
	if block == nil {
		if t.blocks == nil {
			t.blocks = map[string]*skippedBlock{}
		}
		t.blocks[where] = &skippedBlock{note: len(t.notes), first: text, lines: 1}
		t.notes = append(t.notes, fmt.Sprintf("Skipped (%s): %.100q.", where, text))
		return
	}
	block.lines++
	t.notes[block.note] = fmt.Sprintf("Skipped (%s): %d lines, from %.100q.", where, block.lines, block.first)
}

// IsEmpty reports whether all cells are blank.
func IsEmpty(cells []string) bool {
	return !slices.ContainsFunc(cells, isFilled)
}

func isFilled(s string) bool { return s != "" && strings.TrimSpace(s) != "" }

// Filled returns the cells that are not blank.
func Filled(cells []string) (texts []string) {
	for _, s := range cells {
		if isFilled(s) {
			texts = append(texts, s)
		}
	}
	return texts
}

func hasDuplicates(names []string) bool {
	names = slices.Sorted(slices.Values(Filled(names)))
	return len(slices.Compact(names)) < len(names)
}
