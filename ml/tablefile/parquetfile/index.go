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

// indexFirst returns the positions of the columns with pandas' index at the front, like to_csv. Left at the end, it
// would be taken for the target.
func indexFirst(f *parquet.File) []int {
	names := pandasIndex[string](f)
	var index, others []int
	for i, c := range f.Root().Columns() {
		if slices.Contains(names, c.Name()) {
			index = append(index, i)
		} else {
			others = append(others, i)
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
		if r.Name != nil && r.Name != "" && f.Root().Column(r.name()) == nil && r.len() == f.NumRows() {
			return &r
		}
	}
	return nil
}

func (r rangeIndex) name() string { return fmt.Sprint(r.Name) }

func (r rangeIndex) len() int64 {
	switch {
	case r.Step > 0:
		return max(0, (r.Stop-r.Start+r.Step-1)/r.Step)
	case r.Step < 0:
		return max(0, (r.Stop-r.Start+r.Step+1)/r.Step)
	}
	return 0
}
