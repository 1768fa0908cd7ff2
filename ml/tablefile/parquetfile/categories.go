package parquetfile

import (
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding"
)

// Only the dictionary of a categorical column says that low < medium < high, and which categories are unused. A writer
// would fill it in the order of the rows.

// withCategories returns a column's type, such that each of its dictionaries begins like the first one in the input.
func withCategories(c *parquet.Column) parquet.Type {
	pages := c.Pages()
	defer pages.Close()
	page, err := pages.ReadPage()
	if err != nil || page.Dictionary() == nil { // copying the column reports the error
		return c.Type()
	}
	defer parquet.Release(page)
	t := categoricalType{Type: c.Type()}
	for i := range int32(page.Dictionary().Len()) {
		t.categories = append(t.categories, page.Dictionary().Index(i).Clone())
	}
	return t
}

type categoricalType struct {
	parquet.Type
	categories []parquet.Value
}

func (t categoricalType) NewDictionary(column, size int, data encoding.Values) parquet.Dictionary {
	d := &categoricalDictionary{t.Type.NewDictionary(column, size, data), t.categories}
	d.Reset()
	return d
}

type categoricalDictionary struct {
	parquet.Dictionary
	categories []parquet.Value
}

// Reset is called after each row group.
func (d *categoricalDictionary) Reset() {
	d.Dictionary.Reset()
	d.Insert(make([]int32, len(d.categories)), d.categories)
}
