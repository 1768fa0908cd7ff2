package input

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"slices"
	"strings"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
)

// A table is sent for prediction in chunks of at most this many rows and cells, so that all members can answer in time.
const (
	chunkRows  = 5000
	chunkCells = 50_000
)

// A TableReader reads a CSV file in chunks of rows.
type TableReader struct {
	*tablefile.Reader
	Notes  []string // warnings about the file; Next may add more
	Images []string // one image for each row not yet read, if the team predicts from images

	names    Names
	forms    []table.Form
	own      ml.Card // this node's model card
	target   int     // index of the target column, or -1
	ownNames Names
	labels   map[string]string // cache from a label in the file to this node's spelling of it
}

// A Chunk is a run of consecutive rows of a table.
type Chunk struct {
	Rows
	Cells []ml.Row // the raw values of the file; see table.FormatRaw
	Truth []string // each row's true target; empty if it is unknown

	Unreadable int // the number of images that could not be read; their Truth is empty

	table *TableReader
}

// ValuesByName returns the values of row i by column name, for storing. Unlike Rows.ValuesByName, it keeps a cell such
// as "5 kg" as text, because a teammate's model may treat that as a category. It does so only if this node's model
// still parses the text as 5.
func (p *Chunk) ValuesByName(i int) map[string]ml.Value {
	known := p.Rows.ValuesByName(i)
	for j, name := range p.List {
		x, isNumber := known[name].Number()
		if v := known[name]; isNumber && v.HasOriginal() && v.Original() == v.String()+".0" {
			known[name] = v.Parsed() // pandas writes most whole numbers like this, which is not worth storing
		}
		if !isNumber || p.AreImages() || p.table.forms[j].Unit == "" {
			continue
		}
		if k, cell := p.table.ownNames.Find(name), ml.ParseCell(table.FormatRaw(p.Cells[i][j])); k >= 0 {
			if read, ok := p.table.own.Columns[k].Read(cell); ok && read == x {
				known[name] = cell
			}
		}
	}
	return known
}

// Pick returns the rows at the given indexes, with their true targets.
func (p *Chunk) Pick(indexes []int) (picked Rows, right []string) {
	picked = p.Rows
	picked.Values, picked.cells = table.Pick(p.Values, indexes), table.Pick(p.cells, indexes)
	return picked, table.Pick(p.Truth, indexes)
}

// OpenTest is like Open, but fails unless the table has a target column.
func OpenTest(own ml.Card, q api.TestTable) (*TableReader, error) {
	table, err := Open(own, q.CSV, nil)
	if err != nil {
		return nil, err
	}
	names := table.Names()
	table.Images = q.Pictures
	if q.Label != "" {
		table.target = table.names.Find(q.Label)
	} else if i := ml.GuessTargetColumn(names); table.target < 0 && i >= 0 && table.own.Find(names[i]) < 0 {
		table.target = i // the file's target column has another name than this node's
	}
	if q.Label == "" && table.target < 0 {
		table.target = table.unnamedTarget()
	}
	if table.target < 0 {
		return nil, fmt.Errorf("none of these columns is the target: %s. %w", phrase.Names(names), advice.ChooseTruth)
	}
	return table, nil
}

// unnamedTarget returns the index of the column y if it must be the target, or else -1. The card of a Python model
// leaves out that name, so that it fits teammates with any target.
func (t *TableReader) unnamedTarget() int {
	isUnnamed := t.own.Target == "" || t.own.IsIris() // an Iris card always says "species"
	if !isUnnamed || t.own.Find("y") >= 0 || !t.names.Overlaps(t.ownNames) {
		return -1
	}
	return t.names.Find("y")
}

// ReadFile converts an uploaded table to plain CSV.
func ReadFile(r io.Reader) (*api.File, error) {
	file, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	rows, forms, notes, err := detectFormats(string(file), tablefile.Layout{})
	if err != nil {
		return nil, err
	}
	text, _, err := rows.Part(math.MaxInt, math.MaxInt) // read all rows
	return &api.File{CSV: text, Forms: forms, NeedsBOM: rows.NeedsBOM(), Notes: notes}, err
}

// Open returns a reader for CSV text. The column named like the target of own, this node's model card, holds the true
// answers. forms has each column's format; if it is nil, text must be a whole file, and is scanned to detect them.
func Open(own ml.Card, text string, forms []table.Form) (*TableReader, error) {
	if !own.HasTarget() {
		return nil, errNoLabels
	}
	reader, err := tablefile.Open(strings.NewReader(text), tablefile.Layout{Clean: true})
	if err != nil {
		return nil, err
	}
	if own.IsImageModel() { // the cells are only file names and labels, so read all as text
		names := NewNames(reader.Names())
		forms = slices.Repeat([]table.Form{{Text: true}}, len(names.List))
		return &TableReader{Reader: reader, names: names, forms: forms, own: own, target: names.Find(own.Target), labels: map[string]string{}}, nil
	}
	var notes []string
	if forms == nil {
		clean := NewNames(reader.Names()).Overlaps(namedColumns(own)) // trust line 1 as the header only if it names a column of the model
		if reader, forms, notes, err = detectFormats(text, tablefile.Layout{Clean: clean}); err != nil {
			return nil, err
		}
	}
	return newTableReader(own, reader, forms, notes)
}

// OpenTable is Open for the table of a request.
func OpenTable(own ml.Card, q api.Table) (*TableReader, error) {
	switch {
	case q.Raw == nil:
		rows, err := Open(own, q.CSV, q.Forms)
		if err == nil {
			rows.Images = q.Pictures
		}
		return rows, err
	case !own.HasTarget():
		return nil, errNoLabels
	case own.IsImageModel():
		return nil, errors.New("the columnar format is not for images: send JSON")
	}
	reader, err := tablefile.FromRaw(q.Header, q.Raw)
	if err != nil {
		return nil, err
	}
	return newTableReader(own, reader, q.Forms, nil)
}

// namedColumns returns the names by which to detect a header: not the model's "Unnamed: ..." columns from pandas.
// "Unnamed: 0" matches "column1", the name that the reader invents for the first column of a file without a header.
func namedColumns(own ml.Card) Names {
	isUnnamed := func(c ml.Column) bool { return strings.HasPrefix(c.Name, "Unnamed: ") }
	return NamesOf(slices.DeleteFunc(slices.Clone(own.Columns), isUnnamed))
}

// newTableReader matches the columns of a file with those of the model.
func newTableReader(own ml.Card, reader *tablefile.Reader, forms []table.Form, notes []string) (*TableReader, error) {
	ownNames := NamesOf(own.Columns)
	names := reader.Names()
	if len(forms) != len(names) {
		return nil, fmt.Errorf("this chunk has %d columns, but the file has %d", len(names), len(forms))
	}
	rows := &TableReader{Reader: reader, Notes: notes, names: NewNames(names), forms: slices.Clone(forms), own: own, ownNames: ownNames, labels: map[string]string{}}
	if !rows.names.Overlaps(namedColumns(own)) {
		if err := rows.matchByPosition(); err != nil {
			return nil, err
		}
	}
	for i, name := range rows.names.List {
		switch k := ownNames.Find(name); {
		case k < 0:
		case parsesRawCells(own.Columns[k], forms[i]):
			rows.forms[i] = table.Form{Text: true}
		case forms[i].MayBeJanuary && own.Columns[k].DateForm().Order() == table.NoOrder:
			return nil, fmt.Errorf("the dates in %.40q may be the months of a year, or the first days of its January. Write them like 2021-03-01", name)
		}
	}
	rows.target = rows.findTarget()
	return rows, nil
}

// findTarget returns the index of the target column, or -1. Its name in the training table precedes the standard one.
func (t *TableReader) findTarget() int {
	if name := t.own.Spelling.Target; name != "" && t.names.Find(name) >= 0 {
		return t.names.Find(name)
	}
	return t.names.Find(t.own.Target)
}

// parsesRawCells reports whether a file's cells should stay text, for the model's column c to parse. They should if c is a
// text column, or if one side writes numbers in parts ("2h 50m") and the other with a single unit ("170 min"). Dates
// are parsed by the side that knows their order of day and month.
func parsesRawCells(c ml.Column, file table.Form) bool {
	ownOrder := c.DateForm().KnownOrder()
	if file.IsOrderGuessed && ownOrder != table.NoOrder {
		return true
	}
	if c.TextDate != "" && file.KnownOrder() != table.NoOrder { // a chunk may not show that its order differs
		return file.KnownOrder() == ownOrder
	}
	return c.Text || c.Form.Notation != "" && file.Unit != "" || c.Form.Unit != "" && file.Notation != ""
}

// detectFormats scans a whole file for its column formats, and returns a new reader at the first row.
func detectFormats(text string, layout tablefile.Layout) (again *tablefile.Reader, forms []table.Form, notes []string, err error) {
	whole, err := tablefile.Open(strings.NewReader(text), layout)
	if err != nil {
		return nil, nil, nil, err
	}
	if forms, err = tablefile.ScanForms(whole); err != nil {
		return nil, nil, nil, err
	}
	again, err = tablefile.Open(strings.NewReader(text), layout)
	return again, forms, whole.Notes(), err
}

// DecimalComma reports whether the file writes numbers like 3,14.
func (t *TableReader) DecimalComma() bool {
	return slices.ContainsFunc(t.forms, func(f table.Form) bool { return f.Comma })
}

// value parses a cell. A percentage keeps its % sign.
func (t *TableReader) value(column int, cell string) ml.Value {
	v := t.forms[column].Cell(cell)
	x, isNumber := v.Number()
	if isNumber && strings.HasSuffix(strings.TrimSpace(cell), "%") {
		return ml.Percent(x).WithOriginal(cell)
	}
	return v
}

// trueAnswer parses a cell of the target column, and returns it in this node's spelling.
func (t *TableReader) trueAnswer(column int, cell string) string {
	if t.own.Number != nil {
		if t.own.Number.Form.Notation == "" {
			cell = t.value(column, cell).String()
		}
		return t.own.Label(table.Form{Text: true}.Read(cell).String())
	}
	text := table.Form{Text: !t.forms[column].Comma, Comma: true, Unit: t.forms[column].Unit}.Read(cell).String()
	if _, known := t.labels[text]; !known && len(t.labels) < maxSpellings {
		t.labels[text] = t.own.Label(text)
	}
	return cmp.Or(t.labels[text], text)
}

// maxSpellings limits how many distinct target values are matched against the labels. Further ones are used as written.
const maxSpellings = 1000

// Next returns the next rows. After the last one the error is io.EOF.
func (t *TableReader) Next() (*Chunk, error) {
	if t.own.IsImageModel() {
		return t.Take(MaxImages)
	}
	return t.Take(min(chunkRows, 1+chunkCells/max(len(t.forms), len(t.own.Columns))))
}

// All returns an iterator over the remaining chunks, as Next returns them. It ends at the end of the table, or after it
// has yielded an error.
func (t *TableReader) All() iter.Seq2[*Chunk, error] {
	return func(yield func(*Chunk, error) bool) {
		for {
			chunk, err := t.Next()
			if err == io.EOF || !yield(chunk, err) || err != nil {
				return
			}
		}
	}
}

// Take is like Next, but returns up to limit rows.
func (t *TableReader) Take(limit int) (*Chunk, error) {
	p := &Chunk{Rows: Rows{Names: t.names, FromFile: true, target: t.target}, table: t}
	for len(p.Cells) < limit {
		raw, err := t.NextRaw()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, err
		}
		p.Cells = append(p.Cells, raw)
	}
	if len(p.Cells) == 0 {
		return nil, io.EOF
	}
	p.Values, p.Truth = t.parse(p.Cells)
	if t.own.IsImageModel() {
		return p, t.takeImages(p)
	}
	p.cells, p.forms = p.Cells, t.forms
	p.markPercentages(t.own.Columns, t.ownNames)
	p.settleDates(t.own.Columns, t.ownNames)
	return p, nil
}

// parse returns the values of raw rows, and their true targets. The target stays out of the row that members get.
func (t *TableReader) parse(cells []ml.Row) (rows []ml.Row, truth []string) {
	isPlain := make([]bool, len(t.forms))
	for j, form := range t.forms {
		isPlain[j] = form == table.Form{}
	}
	rows = ml.NewRows(len(cells), len(t.forms))
	truth = make([]string, len(cells))
	for i, raw := range cells {
		for j, v := range raw {
			switch {
			case j == t.target:
				truth[i] = t.trueAnswer(j, table.FormatRaw(v))
			case isPlain[j] && table.IsPlain(v):
				rows[i][j] = v
			default:
				rows[i][j] = t.value(j, table.FormatRaw(v))
			}
		}
	}
	return rows, truth
}
