package input

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"

	"caucus/internal/phrase"
	"caucus/ml"
)

// A key feature alone explains keyPercent of the target, or the model loses the share keyLoss of its skill without it.
const (
	keyPercent = 5
	keyLoss    = 0.05
)

// IsKeyFeature reports whether a model was measured to need its feature c.
func IsKeyFeature(card ml.Card, c ml.Column) bool {
	isRelied := func(r ml.Reliance) bool { return r.Column == c.Name && r.Loss >= keyLoss }
	return c.Tells >= keyPercent || card.Facts != nil && slices.ContainsFunc(card.Facts.Relies, isRelied)
}

// columns returns the names of the columns that the rows came with, even if they are empty.
func (r Rows) columns() Names {
	given := NewNames(nil)
	for j, name := range r.List {
		if !slices.Contains(r.Padded, j) {
			given.Add(name)
		}
	}
	return given
}

// AbsentKeyFeatures returns the key features of a model for which the rows have no column. If nothing was measured, as for a
// notebook or a model file, every feature that it does not ignore is one.
// names is the index of the model's columns.
func (r Rows) AbsentKeyFeatures(card ml.Card, names Names) []string {
	if card.IsImageModel() {
		return nil
	}
	absent := r.withoutZeros(r.columns().Lacks(card.Columns, names), card.Columns, names)
	absent = slices.DeleteFunc(absent, func(c ml.Column) bool { return c.Ignored })
	hasScore := func(c ml.Column) bool { return c.Tells > 0 }
	isMeasured := slices.ContainsFunc(card.Columns, hasScore) || card.Facts.ImportantFeatures() != nil
	if isMeasured && len(absent) < len(card.Columns) {
		absent = slices.DeleteFunc(absent, func(c ml.Column) bool { return !IsKeyFeature(card, c) })
	}
	return ml.Names(absent)
}

// AbsentError refuses the rows for lack of some features. isUsed reports whether a column already serves as a feature.
func (r Rows) AbsentError(card ml.Card, features []string, isUsed func(column string) bool) error {
	var unused []string
	for j, name := range r.List {
		if !r.IsTarget(j) && !slices.Contains(r.Padded, j) && !isUsed(name) {
			unused = append(unused, name)
		}
	}
	text := "the table has no column " + features[0] + ", which the model needs. "
	if len(features) > 1 {
		text = "the table lacks columns that the model needs: " + phrase.Excerpt(features, 8) + ". "
	}
	if feature, column := nearestPair(features, unused); column != "" {
		text += fmt.Sprintf("The unused column nearest to %s is %.100q: rename it if that is the same. ", feature, column)
	}
	isOneHot := func(c ml.Column) bool { return c.OneHot != "" && slices.Contains(features, c.Name) }
	if slices.ContainsFunc(card.Columns, isOneHot) {
		return fmt.Errorf("%sIf no row has such a category, add its one-hot column as 0", text)
	}
	return fmt.Errorf("%sTo predict without a feature, add it as an empty column", text)
}

// CheckKeyFeatures refuses a file that lacks a key feature of this node's model. It is for files that no round predicts.
func (t *TableReader) CheckKeyFeatures() error {
	header := Rows{Names: t.names, cells: []ml.Row{}, target: t.target}
	if absent := header.AbsentKeyFeatures(t.own, t.ownNames); len(absent) > 0 {
		return header.AbsentError(t.own, absent, t.ownNames.Has)
	}
	return nil
}

// nearestPair returns the feature and the column with the most similar names, or "" if there are no columns.
func nearestPair(features, columns []string) (feature, column string) {
	const maxFeatures, maxColumns, maxLength = 8, 1000, 50 // comparing two names takes quadratic time
	key := func(name string) string { return fmt.Sprintf("%.*s", maxLength, cmp.Or(ml.ColumnKey(name), name)) }
	least := 2.0
	for _, f := range features[:min(len(features), maxFeatures)] {
		for _, c := range columns[:min(len(columns), maxColumns)] {
			if d := nameDistance(key(f), key(c)); d < least {
				least = d
				feature = f
				column = c
			}
		}
	}
	return feature, column
}

// nameDistance returns the share of letters that differ, from 0 to 1. It counts far less if one name contains the other.
func nameDistance(a, b string) float64 {
	const minPart = 3 // shorter names, such as id, are part of many others
	share := float64(levenshtein.ComputeDistance(a, b)) / float64(max(len([]rune(a)), len([]rune(b)), 1))
	isPart := strings.Contains(a, b) || strings.Contains(b, a)
	if isPart && min(len(a), len(b)) >= minPart {
		return share / 3
	}
	return share
}
