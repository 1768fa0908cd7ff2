package upstream

import (
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// This file finds the type that a server expects for each column.

// request returns the contract for the format f, without the part that reads replies.
func (s *Server) request(f *candidate) contract.Contract {
	c := contract.Contract{Card: s.cardOf(f), Request: f.Format}
	for j, column := range c.Card.Columns {
		c.Inputs = append(c.Inputs, s.input(f, j, column, s.formOf(f, j, column)))
	}
	return c
}

// input says how column j is sent. Its type is the one that the server declares, or else follows from form.
func (s *Server) input(f *candidate, j int, column ml.Column, form contract.Form) contract.Input {
	var in ml.Input
	if !f.Traits().SelfDescribing {
		in = s.inferredInput(column)
	}
	isText := form == contract.AsParsed || f.Traits().TextOnly
	switch {
	case form == contract.AsText, in.Type == ml.TypeBool && isText: // a Boolean as a word, in the table's spelling
		in.Type = ml.TypeString
	case form == contract.AsParsed:
		in = ml.Input{}
	}
	return contract.Input{Column: column, Type: f.DeclaredInput(j, in), Form: form}
}

func (s *Server) formOf(f *candidate, j int, c ml.Column) contract.Form {
	if form, ok := f.forms[c.Name]; ok {
		return form
	}
	switch {
	case f.Form == contract.AsParsed, f.Form == contract.AsText && s.mayBeText(c):
		return f.Form
	case s.table == nil && table.AreBools(c.Values) && f.forms != nil && !f.Declares(j): // the names came after the type trial
		return contract.AsParsed
	case s.table == nil && c.Values != nil: // as the teammate's card spells its categories
		return contract.AsTrimmed
	}
	return contract.AsInTable
}

// mayBeText reports whether the numbers of c have a unit, or so few values in the table that they may be categories.
func (s *Server) mayBeText(c ml.Column) bool {
	return !c.Text && (s.hasUnit(c) || s.inferredInput(c).Categories() != nil)
}

// hasUnit reports whether the numbers of c are written like 85 kg, 12% or $1,200.
func (s *Server) hasUnit(c ml.Column) bool {
	if j := s.tableIndex(c); j >= 0 {
		return s.table.HasSymbols(j)
	}
	return !c.Text && (c.Form.Unit != "" || c.Form.Percent && !c.Form.Fractions)
}

// inferredInput returns a column's type in the training table or, without one, in the model card.
func (s *Server) inferredInput(c ml.Column) ml.Input {
	if j := s.tableIndex(c); j >= 0 {
		return s.tableInputs()[j]
	}
	switch {
	case c.Text && table.AreBools(c.Values):
		return ml.NewInput(ml.TypeBool, c.Values)
	case c.Text:
		return ml.Input{Type: ml.TypeString}
	}
	return ml.Input{}
}

// tableIndex returns the index of c in the training table, or -1.
func (s *Server) tableIndex(c ml.Column) int {
	if s.table == nil || c.Picture {
		return -1
	}
	return ml.Card{Columns: s.table.Columns}.Find(c.Name)
}

// isSentAsParsed reports whether AsParsed would make no difference for row.
func (s *Server) isSentAsParsed(row ml.Row) bool {
	for j, c := range s.Card().Columns {
		value, _ := s.inferredInput(c).Convert(row[j]) // an error gives nil, which differs
		if !slices.Equal(wire.ToJSON(value), wire.ToJSON(row[j])) {
			return false
		}
	}
	return true
}

// Withheld returns a note that lists the table's columns which the server does not get although it may read them, or "".
func (s *Server) Withheld() string {
	if s.stated.request != nil {
		return s.stated.request.note()
	}
	f := s.format.Load()
	if s.table == nil || s.ordered || f != nil && (f.Fields != nil || f.Traits().SelfDescribing || naming.IsNumbered(f.Columns)) {
		return ""
	}
	var names []string
	for _, c := range s.table.Unused {
		if s.Card().Find(c.Name) < 0 {
			names = append(names, c.Name)
		}
	}
	if names == nil {
		return ""
	}
	const text = "the server does not receive %s. If it reads such a column, list all its features with --feature-names"
	return fmt.Sprintf(text, phrase.NamesAnd(names))
}

// Lacking returns a note that lists the server's features which the table does not have, or "".
func (s *Server) Lacking() string {
	names := s.lackingColumns(s.Card())
	if names == nil {
		return ""
	}
	const text = "the server reads %s, which your table lacks. " +
		"To fill a field from another column, pass a curl command with placeholders such as {{COLUMN}}"
	return fmt.Sprintf(text, phrase.Names(names))
}

func (s *Server) lackingColumns(card ml.Card) (names []string) {
	if s.table == nil || card.TakesFile() || naming.IsNumbered(card.Columns) {
		return nil
	}
	for _, c := range card.Columns {
		if _, isUnused := s.table.FindUnused(c.Name); s.tableIndex(c) < 0 && !isUnused {
			names = append(names, c.Name)
		}
	}
	return names
}
