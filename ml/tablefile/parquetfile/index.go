package parquetfile

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/parquet-go/parquet-go"
)

// pandasIndex returns the levels of the DataFrame's index that have the type T: a string names a column of the file, and a
// rangeIndex has no column.
func pandasIndex[T string | rangeIndex](f *parquet.File) (levels []T) {
	var pandas struct {
		Index []json.RawMessage `json:"index_columns"`
	}
	text, _ := f.Lookup("pandas")
	_ = json.Unmarshal([]byte(text), &pandas) // ignore the error: only pandas writes this metadata
	for _, raw := range pandas.Index {
		var level T
		if json.Unmarshal(raw, &level) == nil {
			levels = append(levels, level)
		}
	}
	return levels
}

// indexFirst moves pandas' index columns to the front, like to_csv. Left at the end, they would be taken for the target.
func indexFirst(f *parquet.File) []*parquet.Column {
	names := pandasIndex[string](f)
	var index, others []*parquet.Column
	for _, c := range f.Root().Columns() {
		if slices.Contains(names, c.Name()) {
			index = append(index, c)
		} else {
			others = append(others, c)
		}
	}
	return append(index, others...)
}

// A rangeIndex is pandas' RangeIndex: evenly spaced integers, such as ids, that only the file's metadata has.
type rangeIndex struct {
	Name              any // a string, a number or nil
	Start, Stop, Step int64
}

// namedRange returns the file's RangeIndex if it has a name that no column has, or nil. Like read_parquet, it ignores a range
// of the wrong length, which remains in the metadata when another program filters the rows.
func namedRange(f *parquet.File) *rangeIndex {
	for _, r := range pandasIndex[rangeIndex](f) {
		if r.Name != nil && r.Name != "" && f.Root().Column(fmt.Sprint(r.Name)) == nil && r.len() == f.NumRows() {
			return &r
		}
	}
	return nil
}

func (r rangeIndex) len() int64 {
	switch {
	case r.Step > 0:
		return max(0, (r.Stop-r.Start+r.Step-1)/r.Step)
	case r.Step < 0:
		return max(0, (r.Stop-r.Start+r.Step+1)/r.Step)
	}
	return 0
}

// pandasMetadata adapts the pandas metadata of f, which has the index and the dtypes, to a copy with more columns. In
// the copy, a named RangeIndex is a column. It returns "" if f has no such metadata.
func pandasMetadata(f *parquet.File) string {
	var pandas map[string]any
	text, _ := f.Lookup("pandas")
	if json.Unmarshal([]byte(text), &pandas) != nil || pandas == nil {
		return ""
	}
	pandas["column_indexes"] = []any{} // may say that all column names are integers
	if index := namedRange(f); index != nil {
		name := fmt.Sprint(index.Name)
		columns, _ := pandas["columns"].([]any)
		pandas["index_columns"] = []string{name}
		pandas["columns"] = append(columns, map[string]any{
			"name": name, "field_name": name, "pandas_type": "int64", "numpy_type": "int64", "metadata": nil,
		})
	}
	adapted, _ := json.Marshal(pandas) // cannot fail: the values were decoded from JSON
	return string(adapted)
}
