package detect

import (
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/contract"
)

// This file finds the type that a server expects for each column.

// request returns the contract without the part that reads replies.
func (d *Detected) request() contract.Contract {
	c := contract.Contract{Card: d.Card(), Request: d.Format}
	for j, column := range c.Card.Columns {
		c.Inputs = append(c.Inputs, d.input(j, column, d.formOf(j, column)))
	}
	return c
}

// input says how column j is sent. Its type is the one that the server declares, or else follows from form.
func (d *Detected) input(j int, column ml.Column, form contract.Form) contract.Input {
	var in ml.Input
	if !d.Traits().SelfDescribing {
		in = d.known.Training.inferredInput(column)
	}
	isText := form == contract.AsParsed || d.Traits().TextOnly
	switch {
	case form == contract.AsText, in.Type == ml.TypeBool && isText: // a Boolean as a word, in the table's spelling
		in.Type = ml.TypeString
	case form == contract.AsParsed:
		in = ml.Input{}
	}
	return contract.Input{Column: column, Type: d.DeclaredInput(j, in), Form: form}
}

// formOf returns the form in which c, the column at index j, is sent.
func (d *Detected) formOf(j int, c ml.Column) contract.Form {
	if form, ok := d.forms[c.Name]; ok {
		return form
	}
	training := d.known.Training
	isNamedAfterTrial := d.forms != nil // the trial of types has set a form for each Boolean column that it knew
	switch {
	case d.Form == contract.AsParsed, d.Form == contract.AsText && training.mayBeText(c):
		return d.Form
	case training.table == nil && table.AreBools(c.Values) && isNamedAfterTrial && !d.Declares(j):
		return contract.AsParsed
	case training.table == nil && c.Values != nil: // as the teammate's card spells its categories
		return contract.AsTrimmed
	}
	return contract.AsInTable
}
