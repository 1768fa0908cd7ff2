package upstream

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
)

// This file is about servers whose names have nothing in common with ours, such as "Ticket price" for Fare.
// Then only the order says which is which.

// pairing says which column goes to which input, or "" if their names tell it.
func (s *Server) pairing() string {
	f, own := s.format.Load(), s.given.Columns
	if f == nil || len(own) < 2 || isNumbered(f.columns) || !canName(own, f.columns) || sameOrder(own, f.columns) {
		return ""
	}
	if _, isNode := f.format.(caucus); isNode {
		return ""
	}
	var pairs []string
	for i, c := range own[:min(len(own), 20)] {
		pairs = append(pairs, fmt.Sprintf("%s as %.60q", c.Name, f.columns[i].Name))
	}
	return fmt.Sprintf("the server has other names. It gets %s. If that is wrong, name your columns in its order, "+
		"with --feature-names", strings.Join(pairs, ", "))
}

// Pair tries such a server on rows of the table whose columns it was given. It returns the server with the order that
// fits them clearly best, and a note for its owner. A server on another machine is not asked: Notes tells the pairs.
func (s *Server) Pair(ctx context.Context, table *dataset.Dataset) (paired *Server, note string) {
	rows, swaps := effort(s)
	if s.ordered || s.pairing() == "" || swaps == 0 {
		return s, ""
	}
	t := trial{card: s.given}
	for _, i := range rand.New(rand.NewPCG(1, 2)).Perm(table.Len())[:min(rows, table.Len())] {
		t.rows = append(t.rows, table.Row(i))
		if s.given.Number != nil {
			t.answers = append(t.answers, ml.Prediction{Number: table.Numbers[i]})
		} else {
			t.answers = append(t.answers, ml.Prediction{Label: ml.MatchLabel(s.given.Labels, table.Answer(i))})
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	now, better := t.betterOrder(ctx, s)
	s.problem.Store("") // it may have refused rows in a wrong order
	if better == nil && (now < clearGain || ctx.Err() != nil) {
		return s, "" // no order explains the table
	}
	copied := *s
	if copied.ordered = true; better != nil {
		copied.given.Columns = inOrder(s.given.Columns, better)
	}
	return &copied, copied.pairing()
}
