package parquetfile

import (
	"io"
	"math"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding"
)

// Only the dictionary of a categorical column says that low < medium < high, and which categories are unused. A writer
// would fill it in the order of the rows.

// A categorySet has the categories of a leaf column in all row groups.
type categorySet struct {
	field     arrowField
	values    []parquet.Value // first those of the part that field comes from
	positions map[string]int  // in values
	bytes     int             // of those that other dictionaries have added
	isMixed   bool            // another dictionary has more categories, or another order
}

// findCategories sets the categories of the fields that have some.
func (p *parquetTable) findCategories(fields []outputField) error {
	var categorical []outputField
	for i := range fields {
		if f := &fields[i]; f.isStored() {
			f.categories = firstCategories(f.source.stored)
			if len(f.categories) > 0 {
				categorical = append(categorical, *f)
			}
		}
	}
	if categorical == nil {
		return nil
	}
	return p.eachGroup(func(g *rowGroup) error {
		for _, f := range categorical {
			if err := f.addCategories(g); err != nil {
				return damaged(err)
			}
		}
		return nil
	})
}

// firstCategories returns the first dictionary of each categorical leaf.
func firstCategories(c *storedColumn) map[*parquet.Column]*categorySet {
	sets := map[*parquet.Column]*categorySet{}
	fields := c.arrow.leaves()
	for i, leaf := range leavesOf(c.Column) {
		if i >= len(fields) || fields[i].maxCategories == 0 {
			continue
		}
		set := &categorySet{field: fields[i], positions: map[string]int{}}
		pages := leaf.Pages()
		if page, err := pages.ReadPage(); err == nil && page.Dictionary() != nil { // addCategories reports the error
			for k := range int32(page.Dictionary().Len()) {
				set.append(page.Dictionary().Index(k))
			}
			parquet.Release(page)
		}
		pages.Close()
		sets[leaf] = set
	}
	return sets
}

func (f outputField) addCategories(g *rowGroup) error {
	own := g.stored[f.source.position]
	if own.isNullFor(f.source.stored) {
		return nil
	}
	leaves := leavesOf(own.Column)
	for i, leaf := range leavesOf(f.source.stored.Column) {
		if set := f.categories[leaf]; set != nil {
			if err := set.addChunk(g.ColumnChunks()[leaves[i].Index()]); err != nil {
				return err
			}
		}
	}
	return nil
}

// addChunk adds a chunk's dictionary, and the values of its pages that do not use one.
func (s *categorySet) addChunk(chunk parquet.ColumnChunk) error {
	pages := chunk.Pages()
	defer pages.Close()
	for isFirst := true; ; isFirst = false {
		page, err := pages.ReadPage()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if page.Dictionary() == nil {
			s.addPage(page)
		} else if isFirst {
			s.addDictionary(page.Dictionary())
		}
		parquet.Release(page)
	}
}

func (s *categorySet) addDictionary(d parquet.Dictionary) {
	last := -1
	for i := range int32(d.Len()) {
		position := s.add(d.Index(i))
		s.isMixed = s.isMixed || position < last
		last = position
	}
}

func (s *categorySet) addPage(page parquet.Page) {
	values := page.Values()
	var buffer [copyRows]parquet.Value
	for {
		n, err := values.ReadValues(buffer[:])
		for _, v := range buffer[:n] {
			if !v.IsNull() {
				s.add(v)
			}
		}
		if err != nil { // the page is in memory, so that is io.EOF
			return
		}
	}
}

// add returns the position of a category. It stores a new one unless the set is full.
func (s *categorySet) add(v parquet.Value) int {
	if position, ok := s.positions[string(v.Bytes())]; ok {
		return position
	}
	s.isMixed = true
	if s.bytes < dictionaryBytes {
		s.bytes += 1 + len(v.Bytes())
		s.append(v)
	}
	return len(s.values) - 1
}

func (s *categorySet) append(v parquet.Value) {
	s.positions[string(v.Bytes())] = len(s.values)
	s.values = append(s.values, v.Clone())
}

// count returns the number of categories, or an upper bound if the set is full.
func (s *categorySet) count() int64 {
	if s.bytes >= dictionaryBytes {
		return math.MaxInt32
	}
	return int64(len(s.values))
}

// fitsField reports whether the field's indices can address all categories, and its order holds for them.
func (s *categorySet) fitsField() bool {
	return !s.isMixed || !s.field.isOrdered && s.count() <= s.field.maxCategories
}

// A categoricalType begins each of its dictionaries with the given categories.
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
