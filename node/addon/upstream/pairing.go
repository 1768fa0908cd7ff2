package upstream

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

// This file handles servers whose input names match none of the table's column names, such as "Ticket price" for Fare.
// Columns are then paired with inputs by position.

// pairing returns a note that lists which column is sent as which server input, or "" if they are matched by name.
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

// Pair finds out which table column belongs to which server input when their names do not match. It has the server predict
// rows of data in several column orders, and returns a Server that uses the clearly best one, and a note for the user. A
// remote server is not tested; Notes then tells the user the assumed order.
func (s *Server) Pair(ctx context.Context, data *dataset.Dataset) (paired *Server, note string) {
	rows, swaps := trialBudget(s)
	if s.ordered || s.pairing() == "" || swaps == 0 {
		return s, ""
	}
	t := trial{card: s.given}
	for _, i := range rand.New(rand.NewPCG(1, 2)).Perm(data.Len())[:min(rows, data.Len())] {
		t.rows = append(t.rows, data.Row(i))
		if s.given.Number != nil {
			t.answers = append(t.answers, ml.Prediction{Number: data.Numbers[i]})
		} else {
			t.answers = append(t.answers, ml.Prediction{Label: ml.MatchLabel(s.given.Labels, data.Answer(i))})
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	baseline, better := t.betterOrder(ctx, s)
	s.problem.Store("") // clear errors caused by trying wrong orders
	if better == nil && (baseline < clearGain || ctx.Err() != nil) {
		return s, "" // no column order predicts the table's answers well
	}
	copied := *s
	if copied.ordered = true; better != nil {
		copied.given.Columns = table.Pick(s.given.Columns, better)
	}
	return &copied, copied.pairing()
}
