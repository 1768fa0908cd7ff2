package upstream

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
)

// This file pairs the user's columns with a server's inputs, which may have other names, such as "Ticket price" for Fare.

// byPosition returns the indexes of the user's columns that the server does not get under their own name.
func (s *Server) byPosition(f *candidate) (list []int) {
	if naming.IsNumbered(s.given.Columns) || f.Traits().SelfDescribing {
		return nil
	}
	names := append(ml.Names(f.Columns), f.Fields.Names()...)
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
	return f != nil && !f.Traits().Stated && naming.IsNumbered(f.Columns) && len(s.byPosition(f)) > 1
}

// Pairing returns a note that lists the columns which are sent under another name, or "". Once the order is confirmed, Notes
// no longer has it.
func (s *Server) Pairing() string {
	f := s.format.Load()
	if f == nil || s.ordered || len(f.Columns) < 2 || naming.IsNumbered(f.Columns) {
		return ""
	}
	columns := s.cardOf(f).Columns
	var pairs []string
	for _, j := range s.byPosition(f) {
		pairs = append(pairs, fmt.Sprintf("%s as %.60q", columns[j].Name, f.Columns[j].Name))
	}
	if pairs == nil {
		return ""
	}
	return fmt.Sprintf("the server has other feature names. It gets %s. If that is wrong, list your columns in its order "+
		"with --feature-names", strings.Join(pairs[:min(len(pairs), 20)], ", "))
}
