package consensus

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/team"
)

const maxNotes = 8

// inputWarnings returns notes on likely mistakes in the rows to predict: a column or a value that no model expects.
func inputWarnings(view *team.View, asked input.Rows) (notes []string) {
	if asked.AreImages() {
		return nil
	}
	var unused []string
	for j, name := range asked.List {
		switch {
		case asked.IsTarget(j):
		case view.Self.RowIDs != nil && j == asked.Find(view.Self.IDColumn()): // new ids are expected
		case !asked.HasValue(j) && (view.HasColumn(name) || !asked.FromFile): // skip empty columns, except a file's that no model uses
		case view.HasColumn(name):
			if note := valueNote(view.Voters, asked, j); note != "" {
				notes = append(notes, note)
			}
			if note := utcNote(view.Voters, asked, j); note != "" {
				notes = append(notes, note)
			}
		case isDecoded(view.Voters, asked, name):
		case ml.ColumnKey(name) != ml.ColumnKey(view.Self.Target): // no warning if a file includes the target column
			unused = append(unused, name)
		}
	}
	unused = unused[:min(len(unused), maxNotes)]
	if hint := asked.NumberingHint(view.Self.Card.Card, unused); hint != "" {
		notes = append([]string{hint}, notes...)
	} else if asked.IsBulk() && len(unused) > 0 {
		notes = append(notes, "no model receives these columns: "+phrase.Names(unused))
	} else {
		for _, name := range unused {
			notes = append(notes, unusedNote(view, name))
		}
	}
	notes = slices.Concat(lackingColumnNotes(view, asked), oneHotNotes(view, asked), markerNotes(view.Voters, asked), notes)
	return notes[:min(len(notes), maxNotes)]
}

// unusedNote returns the note for a value of a single row that no model receives.
func unusedNote(view *team.View, name string) string {
	note := view.Self.Card.UnknownColumnNote(name)
	if api.IsOption(name) {
		note += ". " + api.IgnoredNote(name)
	}
	return note
}

// lackingColumnNotes warns if a file or a batch lacks columns that members' models need. A single row gets no warning: its
// user probably left them out on purpose.
func lackingColumnNotes(view *team.View, asked input.Rows) (notes []string) {
	if !asked.IsBatch() {
		return nil
	}
	var needs []string
	who := map[string][]string{}
	for _, m := range view.Voters {
		if m.Profile == nil || m.LentInUse.IsPredictions() && m.RowIDs != nil && view.Self.RowIDs != nil { // an id needs no other column
			continue
		}
		need := asked.MissingFor(m.Card.Card, m.Names)
		if who[need] = append(who[need], m.Name); len(who[need]) == 1 && need != "" {
			needs = append(needs, need)
		}
	}
	for _, need := range needs[:min(len(needs), maxNotes/2)] {
		switch names := who[need]; {
		case asked.FromFile && names[0] == view.Self.Name && slices.Contains(train.Kinds(), view.Self.Kind):
			// no note here: input.Open has already added a more detailed one
		case len(names) == 1:
			notes = append(notes, fmt.Sprintf("%s's model needs %s, which this file lacks", names[0], need))
		default:
			notes = append(notes, fmt.Sprintf("the models of %s need %s, which this file lacks", phrase.Names(names), need))
		}
	}
	if notes != nil {
		notes[len(notes)-1] += ". If a notebook computes these features, pass that function to caucus.share as prepare="
	}
	return notes
}

// utcNote warns if a column has timestamps with an offset and some voter uses their hour, weekday or month, or returns "".
func utcNote(voters []*team.Member, asked input.Rows, column int) string {
	for _, m := range voters {
		c := columnOf(m, asked.List[column])
		if c == nil || len(c.Cycles) == 0 {
			continue
		}
		for _, row := range asked.Values {
			if note := c.UTCNote(row[column]); note != "" {
				return note
			}
		}
		break // the other voters get the same values
	}
	return ""
}

// markerNotes says that cells such as NA in a file's text columns go as missing values to a model server without a training
// table. Nothing tells whether they are categories.
func markerNotes(voters []*team.Member, asked input.Rows) []string {
	var members, columns []string
	for _, m := range voters {
		if !asked.FromFile || m.Profile == nil || !m.IsServer() || m.Digest != "" || m.Groups != nil {
			continue
		}
		for j, name := range asked.List {
			c := columnOf(m, name)
			if c == nil || !c.Text && !c.IsUntyped() {
				continue
			}
			isText := func(row ml.Row) bool { _, ok := row[j].Text(); return ok }
			isMarker := func(row ml.Row) bool {
				cell := strings.TrimSpace(row[j].Original())
				return row[j].IsUnknown() && cell != "" && (!c.Text || table.IsNA(cell)) && !slices.Contains(c.Values, cell)
			}
			if !slices.ContainsFunc(asked.Values, isMarker) || !slices.ContainsFunc(asked.Values, isText) {
				continue
			}
			if members = append(members, m.Name); !slices.Contains(columns, name) {
				columns = append(columns, name)
			}
		}
	}
	if members == nil {
		return nil
	}
	const text = "cells such as NA in %s go to %s as missing values. If they are categories, give the server's node its training table (--data)"
	return []string{fmt.Sprintf(text, phrase.NamesAnd(columns), phrase.NamesAnd(slices.Compact(members)))}
}

// A voterColumn is a column on a voter's model card.
type voterColumn struct {
	*ml.Column
	isServer bool
}

// check returns a warning if the voter's model does not expect v, or "".
func (c voterColumn) check(v ml.Value) string {
	if c.isServer && c.MayBeCategory(v) {
		return ""
	}
	return c.Check(v)
}

// columnOf returns the named input column of a member's model, or nil.
func columnOf(m *team.Member, name string) *ml.Column {
	if m.Profile != nil {
		if j := m.Names.Find(name); j >= 0 {
			return &m.Columns[j]
		}
	}
	return nil
}

// oddValueNote describes the first value in a column that no voter's model expects, such as a new category, or returns "".
func oddValueNote(voters []*team.Member, asked input.Rows, column int) (note string) {
	known := make([]voterColumn, 0, 8)
	for _, m := range voters {
		if c := columnOf(m, asked.List[column]); c != nil {
			known = append(known, voterColumn{c, m.IsServer()})
		}
	}
	for _, row := range asked.Values {
		for _, c := range known {
			if _, isNumber := row[column].Number(); isNumber && c.IsUntyped() {
				continue // an unknown range vouches for no value
			}
			own := c.check(row[column])
			if own == "" {
				note = ""
				break
			}
			if _, isText := row[column].Text(); note == "" || isText && c.Text { // prefer a note that lists the categories
				note = own
			}
		}
		if note != "" {
			break
		}
	}
	return note
}
