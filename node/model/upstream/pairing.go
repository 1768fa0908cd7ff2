package upstream

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
)

// This file pairs the user's columns with a server's inputs, which may have other names, such as "Ticket price" for Fare.

// pairColumns returns the column for each of the server's inputs. Equal names are paired first. If as many of the user's
// columns as inputs remain, they are paired in order. An input without a partner is a column of its own.
func (f *candidate) pairColumns(own []ml.Column) []ml.Column {
	if naming.IsNumbered(own) {
		return f.columns
	}
	if len(own) == len(f.columns) && (naming.SameOrder(own, f.columns) || naming.CountCommon(own, f.columns) == 0) {
		return own
	}
	columns, unused := slices.Clone(f.columns), slices.Clone(own)
	var unpaired []int
	for j, c := range columns {
		k := ml.FindName(ml.Names(unused), c.Name)
		if k < 0 {
			unpaired = append(unpaired, j)
			continue
		}
		if unused[k].Text || unused[k].Min < unused[k].Max { // it has more than a name
			columns[j] = unused[k]
			columns[j].Name = c.Name
		}
		unused = slices.Delete(unused, k, k+1)
	}
	isOptional := func(j int) bool { return f.fields != nil && !f.fields[j].Required } // it may be a setting, such as a threshold
	if len(unpaired) == len(unused) && !slices.ContainsFunc(unpaired, isOptional) {
		for k, j := range unpaired {
			columns[j] = unused[k]
		}
	}
	return columns
}

// byPosition returns the indexes of the user's columns that the server does not get under their own name.
func (s *Server) byPosition(f *candidate) (list []int) {
	if naming.IsNumbered(s.given.Columns) || f.Traits().SelfDescribing {
		return nil
	}
	names := append(ml.Names(f.columns), f.fields.names()...)
	names = slices.Compact(slices.Sorted(slices.Values(names))) // to FindName, a repeated name is ambiguous
	find := ml.NameFinder(names)
	for j, c := range s.cardOf(f).Columns {
		if find(c.Name) < 0 {
			list = append(list, j)
		}
	}
	return list
}

// IsPositional reports whether the server gets several features without any name, so that their order matters.
func (s *Server) IsPositional() bool {
	f := s.format.Load()
	return f != nil && !f.Traits().Stated && naming.IsNumbered(f.columns) && len(s.byPosition(f)) > 1
}

// Pairing returns a note that lists the columns which are sent under another name, or "". Once the order is confirmed, Notes
// no longer has it.
func (s *Server) Pairing() string {
	f := s.format.Load()
	if f == nil || s.ordered || len(f.columns) < 2 || naming.IsNumbered(f.columns) {
		return ""
	}
	columns := s.cardOf(f).Columns
	var pairs []string
	for _, j := range s.byPosition(f) {
		pairs = append(pairs, fmt.Sprintf("%s as %.60q", columns[j].Name, f.columns[j].Name))
	}
	if pairs == nil {
		return ""
	}
	return fmt.Sprintf("the server has other feature names. It gets %s. If that is wrong, list your columns in its order "+
		"with --feature-names", strings.Join(pairs[:min(len(pairs), 20)], ", "))
}
