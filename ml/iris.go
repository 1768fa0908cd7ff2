package ml

import (
	"cmp"
	"slices"
	"strings"
)

const irisTarget = "species"

var (
	irisColumns = []string{"sepal_length", "sepal_width", "petal_length", "petal_width"}
	irisLabels  = []string{"setosa", "versicolor", "virginica"}
)

func isFlower(key string) bool {
	return strings.HasPrefix(key, "sepal") || strings.HasPrefix(key, "petal")
}

// measuresIris reports whether most columns are Iris measurements, or derived from them like petal_area.
func (c Card) measuresIris() bool {
	usual, flowers := false, 0
	for _, column := range c.Columns {
		if isFlower(ColumnKey(column.Name)) {
			flowers++
			usual = usual || FindName(irisColumns, column.Name) >= 0
		}
	}
	return usual && 2*flowers > len(c.Columns)
}

// IsIris reports whether c describes the Iris data set. c must already be Canonical.
func (c Card) IsIris() bool { return c.Target == irisTarget && c.Find("petal_length") >= 0 }

// Canonical gives a card of the Iris data set standard column and label names, so that differently spelled copies of Iris
// match. It keeps the replaced names in Spelling, unless that is set. Other cards are returned unchanged.
func (c Card) Canonical() Card {
	labels := make([]string, len(c.Labels))
	for i, l := range c.Labels {
		key := strings.TrimPrefix(ColumnKey(l), "iris")
		if k := slices.Index([]string{"0", "1", "2"}, key); k >= 0 && c.measuresIris() {
			key = irisLabels[k]
		}
		if !slices.Contains(irisLabels, key) {
			return c
		}
		labels[i] = key
	}
	if len(labels) == 0 {
		return c
	}
	if c.Spelling.IsZero() {
		c.Spelling = c.spellingOf(labels)
	}
	c.Target, c.Labels, c.Columns = irisTarget, labels, slices.Clone(c.Columns)
	nameless := slices.Equal(Names(c.Columns), []string{"column1", "column2", "column3", "column4"}) // UCI's file has no header
	for i := range c.Columns {
		if nameless {
			c.Columns[i].Name = irisColumns[i]
		}
		if k := FindName(irisColumns, c.Columns[i].Name); k >= 0 {
			c.Columns[i].Name = irisColumns[k]
		}
	}
	return c
}

// A Spelling has the names of an Iris table that differ from the standard ones. A node reads and writes them in files.
type Spelling struct {
	Target  string            `json:"target,omitempty" description:"the table's name for species"`
	Classes map[string]string `json:"classes,omitempty" description:"the table's name for each class that it spells differently"`
}

// spellingOf returns how c differs from the standard. standard has the standard name of each label.
func (c Card) spellingOf(standard []string) Spelling {
	var s Spelling
	if c.Target != irisTarget {
		s.Target = c.Target
	}
	if slices.Equal(c.Labels, standard) {
		return s
	}
	s.Classes = map[string]string{}
	for i, label := range c.Labels {
		if label != standard[i] {
			s.Classes[standard[i]] = label
		}
	}
	return s
}

// IsZero reports whether all names are the standard ones.
func (s Spelling) IsZero() bool { return s.Target == "" && len(s.Classes) == 0 }

// Class returns the table's name for a class. A class that the table lacks keeps its standard name.
func (s Spelling) Class(standard string) string { return cmp.Or(s.Classes[standard], standard) }

// Apply returns the table's name for each class.
func (s Spelling) Apply(standard []string) []string {
	own := slices.Clone(standard)
	for i, class := range own {
		own[i] = s.Class(class)
	}
	return own
}
