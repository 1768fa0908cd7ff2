package parquetfile

import (
	"fmt"
	"io"
	"reflect"
	"slices"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/encoding"

	"caucus/ml/tablefile"
)

// An OutputColumn is a column for Write.
type OutputColumn struct {
	Name string   // a copy without one keeps that of its source
	Type CellType // of its cells
	Copy int      // index of the input column whose values and type it has instead, or -1
}

// The writer holds one row group in memory, of about groupBytes.
const groupBytes = 32 << 20

// dictionaryBytes limits the dictionary of a column in a row group.
const dictionaryBytes = 1 << 20

// CheckCopy returns the error that Write would return for a copy of all columns, because the parts disagree on a type.
func CheckCopy(from *tablefile.Reader) error {
	if rows, ok := from.Parquet().(*parquetRows); ok {
		for position := range rows.stored {
			if err := rows.conflicts[position]; err != nil {
				return err
			}
		}
	}
	return nil
}

// Write writes a Parquet file. next returns a row's cells in the columns that are no copies, and io.EOF after the
// last row. If from is Parquet, it must have as many rows; otherwise no column may be a copy. The position of from does
// not matter.
func Write(file io.Writer, from *tablefile.Reader, columns []OutputColumn, next func() ([]string, error)) (err error) {
	defer recoverDamaged(&err)
	input := &parquetTable{}
	if rows, ok := from.Parquet().(*parquetRows); ok {
		input = &rows.parquetTable
	}
	w := &parquetWriter{fields: input.outputFields(columns), next: next, values: make([][]parquet.Value, len(columns))}
	for _, f := range w.fields {
		if f.isStored() && input.conflicts[f.source.position] != nil {
			return input.conflicts[f.source.position]
		}
	}
	if err := input.findCategories(w.fields); err != nil {
		return err
	}
	w.Writer = parquet.NewWriter(file, input.writerOptions(w.fields)...)
	if from.IsParquet() {
		err = w.copyTable(input)
	} else {
		err = w.writeCells()
	}
	if err != nil {
		return err
	}
	return w.Close()
}

// An outputField is a column of the file that is written.
type outputField struct {
	parquet.Node
	name     string
	source   *parquetColumn // nil unless it is a copy
	cellType CellType       // unless source is stored

	categories map[*parquet.Column]*categorySet // of its categorical leaves
}

// isStored reports whether the field is a copy of a column that the input's files have.
func (f outputField) isStored() bool { return f.source != nil && f.source.stored != nil }

func (f outputField) Name() string { return f.name }

func (f outputField) Type() parquet.Type {
	if leaf, ok := f.Node.(*parquet.Column); ok && f.categories[leaf] != nil {
		return categoricalType{Type: leaf.Type(), categories: f.categories[leaf].values}
	}
	return f.Node.Type()
}

// Value is called only for rows that are Go values.
func (outputField) Value(reflect.Value) reflect.Value { return reflect.Value{} }

// Encoding does not follow the input, whose writer may have begun a dictionary of floats and given it up.
func (f outputField) Encoding() encoding.Encoding {
	if f.Leaf() && f.Type().Kind() == parquet.ByteArray {
		return &parquet.RLEDictionary
	}
	return &parquet.Plain
}

func (outputField) Compression() compress.Codec { return &parquet.Snappy }

// Fields applies the same to nested columns.
func (f outputField) Fields() (fields []parquet.Field) {
	for _, field := range f.Node.Fields() {
		fields = append(fields, outputField{Node: field, name: field.Name(), categories: f.categories})
	}
	return fields
}

// An orderedGroup keeps the order of its fields, which parquet.Group sorts by name.
type orderedGroup struct {
	parquet.Group
	fields []parquet.Field
}

func (g orderedGroup) Fields() []parquet.Field { return g.fields }

// outputFields makes the names unique as pandas.read_csv does: a second "prediction" becomes "prediction.1".
func (p *parquetTable) outputFields(columns []OutputColumn) (fields []outputField) {
	taken := map[string]bool{}
	for i, c := range columns {
		f := outputField{cellType: c.Type}
		if c.Copy >= 0 {
			f.source = &p.columns[c.Copy]
		}
		switch {
		case c.Name != "":
		case f.source != nil:
			c.Name = f.source.name
		default:
			c.Name = fmt.Sprint("Unnamed: ", i)
		}
		f.name = c.Name
		for n := 1; taken[f.name]; n++ {
			f.name = fmt.Sprint(c.Name, ".", n)
		}
		taken[f.name] = true
		if f.isStored() {
			f.Node = f.source.stored.Column
		} else {
			if f.source != nil {
				f.cellType = p.impliedType(f.source)
			}
			f.Node = parquet.Optional(cellTypes[f.cellType].node)
		}
		fields = append(fields, f)
	}
	return fields
}

func leavesOf(c *parquet.Column) (leaves []*parquet.Column) {
	if c.Leaf() {
		return []*parquet.Column{c}
	}
	for _, child := range c.Columns() {
		leaves = append(leaves, leavesOf(child)...)
	}
	return leaves
}

func (p *parquetTable) writerOptions(fields []outputField) []parquet.WriterOption {
	var root orderedGroup
	copies := 0
	for _, f := range fields {
		root.fields = append(root.fields, f)
		if f.source != nil && f.name == f.source.name {
			copies++
		}
	}
	options := []parquet.WriterOption{
		parquet.NewSchema("schema", root),
		parquet.DataPageVersion(1), // which every reader knows
		parquet.DictionaryMaxBytes(dictionaryBytes),
		parquet.PageBufferSize(min(parquet.DefaultPageBufferSize, groupBytes/len(fields))),
	}
	if !slices.ContainsFunc(fields, outputField.isStored) {
		return options
	}
	pandas := ""
	if copies == len(p.columns) {
		pandas = p.pandasMetadata(fields)
	}
	if pandas != "" {
		options = append(options, parquet.KeyValueMetadata("pandas", pandas))
	}
	if schema := arrowSchema(fields, pandas); schema != "" {
		options = append(options, parquet.KeyValueMetadata(arrowKey, schema))
	}
	return options
}
