package weight

import (
	"caucus/node/api"
	"caucus/node/vote"
)

// Factors say how much one member counts for one row.
type Factors struct {
	Knows   float64 // rows like this one, credit included: see Place
	Trust   float64
	IfBlind float64 // the most trust for a blind vote, about which held-out votes prove nothing; 0: no limit
	Mine    float64 // as in vote.Ballot, and so is Coded
	Coded   bool
}

// Weigh gives a vote its weight by one of the methods of package api. Questions and exams both weigh here.
func Weigh(method string, b vote.Ballot, f Factors) vote.Ballot {
	b.Weight, b.Mine, b.Coded = 1, f.Mine, f.Coded
	if b.Blind > 0 && f.IfBlind > 0 {
		f.Trust = min(f.Trust, f.IfBlind)
	}
	switch method {
	case api.Auto:
		b.Weight = f.Trust * f.Knows * (1 - max(b.Unread, b.Blind))
	case api.Learnt:
		b.Weight = f.Trust
	}
	return b
}

// A Counting makes one answer of weighed ballots.
type Counting struct {
	Formula
	Method, For string // see package api
}

// IsPersonal reports whether the answer may be another one than that for anyone.
func (c Counting) IsPersonal() bool { return c.Method == api.Auto && c.For != api.ForAnyone }

// Anyone returns the answer without an own part.
func (c Counting) Anyone(ballots []vote.Ballot) vote.Result {
	switch {
	case c.Labels == 0 || c.Method == api.Auto:
		return c.Team(ballots)
	case c.Method == api.Majority:
		return vote.Majority(ballots, c.Labels)
	}
	result := vote.Pool(ballots, c.Labels)
	if c.Method == api.Learnt && len(ballots) > 1 {
		c.Sharpen(result.Shares, ballots, result.Weights)
	}
	return result
}

// Personal returns the answer for the node that is asked. anyone is what Anyone makes of the same ballots.
func (c Counting) Personal(ballots []vote.Ballot, anyone vote.Result) vote.Result {
	if !c.IsPersonal() {
		return anyone
	}
	c.ForMe = c.For == api.ForMe
	return c.Answer(ballots, anyone)
}

// Count returns the answer for the votes of all voters on a row, the own one first. Some may abstain.
func (c Counting) Count(votes []vote.Ballot) vote.Result {
	ballots := vote.Cast(votes)
	if c.For == api.ForMe && votes[0].Abstain == "" {
		ballots[0].Mine = 1
	}
	return c.Personal(ballots, c.Anyone(ballots))
}
