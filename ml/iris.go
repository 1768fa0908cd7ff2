package ml

import (
	"slices"
	"strings"
)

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
func (c Card) IsIris() bool { return c.Target == "species" && c.Find("petal_length") >= 0 }

// Canonical gives a card of the Iris data set standard column and label names, so that differently spelled copies of Iris
// match. Other cards are returned unchanged.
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
	c.Target, c.Labels, c.Columns = "species", labels, slices.Clone(c.Columns)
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
