package parquetfile

import (
	"encoding/json"

	"github.com/parquet-go/parquet-go"
)

// pandasMetadata adapts the pandas metadata of the first part, which has the index and the dtypes, to an output that
// copies all columns. There, a named RangeIndex is a column. It returns "" if that part has no such metadata.
func (p *parquetTable) pandasMetadata(fields []outputField) string {
	var pandas map[string]any
	text, _ := p.first.Lookup("pandas")
	if json.Unmarshal([]byte(text), &pandas) != nil || pandas == nil {
		return ""
	}
	pandas["column_indexes"] = []any{} // may say that all column names are integers
	dtypes := map[*parquet.File]map[string]pandasDtype{}
	columns := []pandasDtype{}
	for _, f := range fields {
		switch {
		case f.isStored():
			file := f.source.stored.file
			if dtypes[file] == nil {
				dtypes[file] = pandasDtypes(file)
			}
			columns = append(columns, f.pandasDtype(dtypes[file][f.name]))
		case f.source != nil && f.source.isRange:
			pandas["index_columns"] = []string{f.name}
			columns = append(columns, newDtype(f.name, "int64"))
		}
	}
	pandas["columns"] = columns
	adapted, _ := json.Marshal(pandas) // cannot fail: the values were decoded from JSON
	return string(adapted)
}

// A pandasDtype is the entry for one column in the pandas metadata.
type pandasDtype map[string]any

func newDtype(name, kind string) pandasDtype {
	return pandasDtype{"name": name, "field_name": name, "pandas_type": kind, "numpy_type": kind, "metadata": nil}
}

// pandasDtypes returns the entries of a file, by the name of their column.
func pandasDtypes(f *parquet.File) map[string]pandasDtype {
	var pandas struct{ Columns []pandasDtype }
	text, _ := f.Lookup("pandas")
	_ = json.Unmarshal([]byte(text), &pandas) // ignore the error: only pandas writes this metadata
	dtypes := map[string]pandasDtype{}
	for _, dtype := range pandas.Columns {
		if name, ok := dtype["field_name"].(string); ok {
			dtypes[name] = dtype
		}
	}
	return dtypes
}

// pandasDtype returns the entry for a stored column, given the one of the part whose type it has, or nil.
func (f outputField) pandasDtype(dtype pandasDtype) pandasDtype {
	if dtype == nil {
		return newDtype(f.name, "object") // pandas then goes by the Arrow type
	}
	set := f.categories[f.source.stored.Column]
	if set == nil {
		return dtype
	}
	dtype["metadata"] = map[string]any{"num_categories": set.count(), "ordered": set.field.isOrdered && set.fitsField()}
	if !set.fitsField() {
		dtype["numpy_type"] = "int32"
	}
	return dtype
}
