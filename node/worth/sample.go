package worth

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"gonum.org/v1/gonum/floats"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/fit"
	"caucus/node/api"
	"caucus/node/rows"
	"caucus/node/team"
	"caucus/node/vote"
)

const mostRows = 3000 // of a table: more would tell no more

// A sample is rows of this node with their right answers.
type sample struct {
	rows.Rows
	judge
	own     []vote.Ballot // of a model that has not seen the rows
	problem string        // why it has no rows

	private bool      // the rows must stay here; labelled ones go to all members anyway
	means   rows.Rows // of the groups: members that lend no model get these in their place
	groups  []int     // of each row

	classes, columns []string // of the view for which it was made
	news             cluster.News
	answered         map[source][]vote.Ballot
}

// A source is one model of a member: its copy, or the version that it has itself.
type source struct {
	id      identity.ID
	lent    ml.Model
	version uint32
}

func newSample(v *team.View) *sample {
	return &sample{classes: v.Labels, columns: v.Self.Names.List, news: v.Self.News}
}

// fits reports whether the sample has the labels and the columns of a view.
func (s *sample) fits(v *team.View) bool {
	return s != nil && slices.Equal(s.classes, v.Labels) && slices.Equal(s.columns, v.Self.Names.List)
}

// labelledSample has the labelled rows that the own model answers, and has not learnt from.
func labelledSample(ctx context.Context, v *team.View, labelled []api.Labelled) *sample {
	s := newSample(v)
	features := make([]api.Features, len(labelled))
	for i, row := range labelled {
		features[i] = *row.Features
	}
	all, err := v.Rows(features)
	if err != nil || len(labelled) < leastRows || v.Self.MaxRows > 0 {
		return s
	}
	s.Names = all.Names
	ballots, _ := v.Self.Vote(ctx, v.Knows().For(0, all), 0) // without them, there are too few rows
	for i, b := range ballots {
		if b.Abstain == "" && !b.Trained && s.add(v, v.Self.Label(labelled[i].Label)) {
			s.Values, s.own = append(s.Values, all.Values[i]), append(s.own, b)
		}
	}
	return s
}

// tableSample has rows that the own model has learnt from.
func (g *gauge) tableSample(ctx context.Context, v *team.View) *sample {
	if g.table.fits(v) {
		return g.table
	}
	s, t := newSample(v), g.Table
	g.table, s.private = s, true
	if g.rows == nil {
		var err error
		if g.rows, g.unseen, err = fit.UnseenAnswers(ctx, t, v.Self.Model); err != nil {
			s.problem = err.Error() + "."
		}
	}
	var labels judge
	for _, label := range t.Labels {
		if !labels.add(v, label) {
			s.problem = fmt.Sprintf("your table has the label %.40q, and no model has it.", label)
			return s
		}
	}
	var kept []int
	for k := 0; k < len(g.rows); k += 1 + len(g.rows)/mostRows {
		i, p := g.rows[k], g.unseen[k]
		b, err := vote.NewNumber(p.Number, 0)
		if v.Self.Number == nil {
			b, err = vote.New(p.Label, p.Probabilities, 0, labels.labels, len(v.Labels))
			b.Unseen = v.Self.Unseen
		}
		if err == nil && s.add(v, t.Answer(i)) {
			kept, s.own = append(kept, i), append(s.own, b)
		}
	}
	s.Rows = g.asQuestions(v, t.Columns, t.Constant, len(kept), func(k int) ml.Row { return t.Row(kept[k]) })
	if v.Self.Groups != nil {
		g.addGroups(s, v, kept)
	}
	return s
}

// addGroups adds the means of the groups, and the group of each row. kept are the places of the rows in the table.
func (g *gauge) addGroups(s *sample, v *team.View, kept []int) {
	groups, columns := v.Self.Groups, v.Self.Groups.ColumnsOf(g.first)
	s.means = g.asQuestions(v, columns, groups.Same, len(groups.Rows), func(i int) ml.Row { return groups.MeanRow(columns, i) })
	for k, row := range s.For(ml.Card{Columns: columns}, rows.NewNames(s.means.List[:len(columns)])) {
		group := groups.Of(kept[k])
		if group < 0 {
			group = groups.Nearest(columns, row)
		}
		s.groups = append(s.groups, group)
	}
}

// asQuestions returns n rows as people would ask them: with the columns that are the same in all, and with the names
// that the own model has now.
func (g *gauge) asQuestions(v *team.View, columns, same []ml.Column, n int, row func(int) ml.Row) rows.Rows {
	names := ml.Names(slices.Concat(columns, same))
	for j, name := range names {
		if !v.Self.Names.Has(name) && len(g.first.Columns) == len(v.Self.Columns) && g.first.Find(name) >= 0 {
			names[j] = v.Self.Columns[g.first.Find(name)].Name
		}
	}
	var rest ml.Row
	for _, c := range same {
		rest = append(rest, ml.Parse(c.Example()))
	}
	asked := rows.Rows{Names: rows.NewNames(names)}
	for i := range n {
		asked.Values = append(asked.Values, slices.Concat(row(i), rest))
	}
	return asked
}

// A hearing is what the voters of a view say about a sample.
type hearing struct {
	ballots [][]vote.Ballot // of each voter; nil if it says nothing
	others  int             // so many teammates have answered
	swapped int             // so many of them have the labels the other way round
	same    int             // so many were not asked, because they have learnt from the same rows
	guessed bool            // not all that can vote have answered the rows themselves
	failed  bool            // somebody may answer later
}

// hear collects the votes of all.
func (s *sample) hear(ctx context.Context, v *team.View) hearing {
	h := hearing{ballots: make([][]vote.Ballot, len(v.Voters))}
	h.ballots[0] = s.own
	before, mu := s.answered, sync.Mutex{}
	s.answered = map[source][]vote.Ballot{}
	var asking sync.WaitGroup
	mu.Lock()
	for i, m := range v.Voters {
		from, asked, byMeans := source{id: m.ID, version: m.Version}, s.Rows, s.private && m.Lent == nil
		switch {
		case i == 0 || !m.CanVote():
			continue
		case s.private && team.SameRows(v.Self.Groups, m.Groups): // it knows the answers; on new rows, it is like the own model
			h.ballots[i], h.same, h.guessed = s.own, h.same+1, true
			continue
		case m.Lent != nil:
			from = source{id: m.ID, lent: m.Lent.Model}
		case m.MaxRows > 0 || byMeans && s.groups == nil: // a language model costs money
			h.guessed = true
			continue
		case byMeans:
			asked, h.guessed = s.means, true
		}
		asking.Go(func() {
			ballots := before[from]
			if ballots == nil {
				ballots, _ = m.By(m.Lent).Vote(ctx, v.Knows().For(i, asked), 10*time.Second)
			}
			mu.Lock()
			defer mu.Unlock()
			if !slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.Abstain == "" }) {
				h.failed = h.failed || m.Lent == nil // its model server may be down
				return
			}
			s.answered[from] = ballots
			h.add(s, i, m, ballots, byMeans)
		})
	}
	mu.Unlock()
	asking.Wait()
	return h
}

// add adds the votes of the member in some place.
func (h *hearing) add(s *sample, place int, m *team.Member, ballots []vote.Ballot, byMeans bool) {
	if byMeans {
		ballots = s.fromMeans(ballots)
	}
	h.ballots[place], h.others = ballots, h.others+1
	if where, _ := s.mixed(ballots, m.Places); where >= 0 {
		h.swapped++
	}
}

// fromMeans guesses what a member says about each row from what it says about the mean of its group. Within a
// group, its answers go up and down like those of the own model. Its label stays.
func (s *sample) fromMeans(atMeans []vote.Ballot) []vote.Ballot {
	sums, sizes := make([][]float64, len(atMeans)), make([]float64, len(atMeans))
	for k, g := range s.groups {
		own := values(s.own[k].Probabilities, s.own[k].Number)
		if sizes[g]++; sums[g] == nil {
			sums[g] = make([]float64, len(own))
		}
		floats.Add(sums[g], own)
	}
	ballots := make([]vote.Ballot, len(s.groups))
	for k, g := range s.groups {
		b := atMeans[g]
		if s.numbers != nil {
			b.Number += s.own[k].Number - sums[g][0]/sizes[g]
		} else if b.Abstain == "" {
			b.Probabilities = slices.Clone(b.Probabilities)
			for l, p := range b.Probabilities {
				if p > 0 {
					b.Probabilities[l] = max(p+s.own[k].Probabilities[l]-sums[g][l]/sizes[g], 1e-6)
				}
			}
			floats.Scale(1/floats.Sum(b.Probabilities), b.Probabilities)
		}
		ballots[k] = b
	}
	return ballots
}
