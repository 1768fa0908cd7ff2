package consensus

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/vote"
)

// doubt says why an answer is not clear, or nothing. All that calls an answer clear asks here.
func (r *Round) doubt(row int, t tally) string {
	switch blind := r.blindDoubt(t); {
	case t.counted == 0:
		return "nobody voted"
	case r.isMinorityOf(len(r.voters) + r.justGone):
		return "too few members voted"
	case blind != "":
		return blind
	case r.expert != "":
		return "the member that knows such rows is missing"
	case len(r.Labels) == 0:
		return r.doubtAboutNumber(row, t)
	case t.Label != t.anyone.Label:
		return "for anyone's row, the team says " + r.Labels[t.anyone.Label]
	case !slices.ContainsFunc(r.voters, func(v voter) bool { return v.voted(row) && r.Labels[t.Label] != onlyLabel(v) }):
		return "those who voted know no other label"
	}
	against := r.against(row, t, func(b vote.Ballot) bool { return b.Label != t.Label })
	if sure := percent(t.sure()); sure < api.SureFrom {
		return strings.TrimSuffix(fmt.Sprintf("it is only %.0f%% sure, and %s", 100*sure, against), ", and ")
	}
	return against
}

func onlyLabel(v voter) string {
	if len(v.Places) != 1 {
		return ""
	}
	return v.Classes[v.Places[0]]
}

func (r *Round) doubtAboutNumber(row int, t tally) string {
	switch {
	case r.outsider(row, t) != nil:
		return "the row is outside what " + r.outsider(row, t).Name + " has learnt from"
	case r.options.For != api.ForMe && r.anyone(t) != nil:
		return "for anyone's row, the team says " + ml.Thousands(r.anyone(t).Label)
	case t.Agreement < api.CloseFrom:
		return "the votes are far apart"
	}
	return r.against(row, t, func(b vote.Ballot) bool { return t.Off > 0 && math.Abs(b.Number-t.Number) > t.Off })
}

// against names the members that disagree, and matter: they have at least half of an equal share.
func (r *Round) against(row int, t tally, disagrees func(vote.Ballot) bool) string {
	var others []string
	for i := range r.voters {
		if v := &r.voters[i]; t.weights[i] >= 0.5/float64(t.counted) && disagrees(v.ballots[row]) {
			b := v.ballots[row]
			_, text := said(r.Labels, b.Label, b.Number, b.Off)
			others = append(others, v.Name+" says "+text)
		}
	}
	return question.ListNames(others)
}

// outsider returns the member that decides most of a number, if the row lies so far outside its rows that this may
// move the answer by more than its model is usually off at most. Mostly it is nil.
func (r *Round) outsider(row int, t tally) *voter {
	v := &r.voters[slices.Index(t.weights, slices.Max(t.weights))]
	if !v.voted(row) || t.Off == 0 {
		return nil
	}
	if b := v.ballots[row]; b.Beyond*slices.Max(t.weights) > min(t.Off/2, cmp.Or(b.Off, t.Off)) {
		return v
	}
	return nil
}

// outsideNote names the value that lies outside the rows of who decides a number, or nothing.
func (r *Round) outsideNote(t tally) []string {
	v := r.outsider(0, t)
	if v == nil {
		return nil
	}
	row := r.Rows.For(v.Card.Card, v.Names)[0]
	off, j := v.Needs.Beyond(row)
	if off == 0 { // it is a later date
		return []string{"the date is later than all rows of " + v.Name + ", and its model is much worse for such dates"}
	}
	const text = "%s %v is outside the rows of %s, whose vote counts most. So the answer may be far off"
	return []string{fmt.Sprintf(text, v.Columns[j].Name, row[j], v.Name)}
}

// sure says how certain an answer is, from 0 to 1.
func (t tally) sure() float64 {
	switch {
	case t.counted == 0:
		return 0
	case len(t.Shares) == 0:
		return t.Agreement
	}
	return t.Shares[t.Label]
}
