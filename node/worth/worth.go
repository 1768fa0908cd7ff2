// Package worth measures the team on the rows of this node, so that nobody loses by joining.
//
// The own model answers its rows as if it had not seen them. Lent models answer them here. Other members are only
// asked about the means of the groups, which they know from the card. So no row leaves, and no answer of a row.
//
//	sample.go  rows with their right answers, and what each voter says about them
//	part.go    how much more the own vote counts, and how far off numbers are
//	alike.go   where nothing should change
//	words.go   what people are told
//	credit.go  how right each lent model is, for the card
package worth

import (
	"cmp"
	"context"
	"encoding/json"
	"hash/crc32"
	"os"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/api"
	"caucus/node/team"
)

const (
	worthFile = "worth.json"    // in the state folder
	leastRows = 20              // for figures. Half as many still show that numbers are far off
	retry     = 2 * time.Second // after a member has not answered; then ever later
)

// Config says what a node can measure on.
type Config struct {
	Table    *dataset.Table        // that its model has learnt from; nil if that is not known
	Labelled func() []api.Labelled // rows whose answers its owner has given
	Credits  bool                  // tell the others how right their lent models are
	For      string                // as in team.Facts
}

// A gauge measures one view after the other.
type gauge struct {
	Config
	team            *team.Team
	first           ml.Card         // of the own model: it may get other names later
	rows            []int           // of the table
	unseen          []ml.Prediction // what the own model says about these
	table, labelled *sample
	last            team.Own
	failures        int
	timer           *time.Timer // sets again
	again           atomic.Bool // measure although nothing has changed
}

// kept is what worthFile has.
type kept struct {
	Card uint32 `json:"card"` // a checksum of the own one and of For: with others, all is measured anew
	team.Own
}

// Start measures the team whenever its models change. Until then, what was measured last time holds.
func Start(t *team.Team, c Config) {
	g := &gauge{Config: c, team: t, first: t.Now().Self.Model.Card()}
	card, _ := json.Marshal([]any{g.first, c.For})
	var k kept
	text, _ := os.ReadFile(t.Folder.Path(worthFile)) // there may be no last time
	if json.Unmarshal(text, &k) != nil || k.Card != crc32.ChecksumIEEE(card) {
		k = kept{Card: crc32.ChecksumIEEE(card), Own: team.Own{Worth: api.Worth{State: api.Measuring}}}
	}
	g.last = k.Own
	g.last.Models = 1 // those of another day
	g.timer = time.AfterFunc(retry, func() { g.again.Store(true); t.Changed() })
	g.timer.Stop()
	t.Update(func(f *team.Facts) { f.Own, f.For = g.last, c.For })
	t.Refresh() // so that the first view to measure has them
	var measured uint64
	t.Watch(func(ctx context.Context, v *team.View) {
		if !g.again.Swap(false) && v.Models == measured {
			return
		}
		own := g.measure(ctx, v)
		if ctx.Err() != nil { // then some have not answered
			return
		}
		measured, g.last = v.Models, own
		t.Update(func(f *team.Facts) { f.Own = own })
		if own.Models = 0; own.State == api.Measured && own != k.Own {
			k.Own = own
			text, _ := json.Marshal(k)
			if err := t.Folder.Write(worthFile, text); err != nil {
				t.Log.Warn("cannot write down what the team is worth, so it is measured again", "error", err)
			}
		}
	})
}

// measure finds out what a team is worth.
func (g *gauge) measure(ctx context.Context, v *team.View) (own team.Own) {
	alone := !slices.ContainsFunc(v.Voters[1:], (*team.Member).CanVote)
	hasOtherRows := func(m *team.Member) bool { return m.CanVote() && !team.SameRows(v.Self.Groups, m.Groups) }
	switch {
	case g.Table == nil && v.Self.News.Labels == 0:
		return notMeasured(noRows)
	case alone && g.last.State == api.Measured: // for when the others are back
		own = g.last
	case alone && v.Self.Number == nil:
		own = notMeasured(nobodyElse)
	case !slices.ContainsFunc(v.Voters, hasOtherRows) && v.Self.Number == nil && !g.Credits && v.Self.News.Labels < leastRows:
		own = notMeasured(sameRows)
	default:
		g.giveCredit(ctx, v)
		own = g.onBestRows(ctx, v)
	}
	own.Models = v.Models
	return own
}

// onBestRows measures on the labelled rows if there are enough: they are most like what people ask.
func (g *gauge) onBestRows(ctx context.Context, v *team.View) team.Own {
	if !g.labelled.fits(v) || g.labelled.news != v.Self.News {
		g.labelled = labelledSample(ctx, v, g.Labelled())
	}
	s := g.labelled
	if s.Len() < leastRows && g.Table != nil {
		s = g.tableSample(ctx, v)
	}
	if s.Len() < leastRows/2 {
		return notMeasured(cmp.Or(s.problem, fewRows))
	}
	heard := s.hear(ctx, v)
	own := s.worth(v, heard)
	if !heard.failed {
		g.failures = 0
		return own
	}
	g.timer.Reset(retry << min(g.failures, 10))
	g.failures++
	if g.last.State == api.Measured && own.Part <= g.last.Part { // who was not heard may be the reason for it
		return g.last
	}
	own.Unheard = heard.others == 0
	return own
}

// giveCredit tells the others how right their lent models are. That can tell more of single rows than the groups
// do, so only who lends a model that runs in the node takes part.
func (g *gauge) giveCredit(ctx context.Context, v *team.View) {
	hasCopy := func(m *team.Member) bool { return m.Lent != nil }
	if !g.Credits || g.Table == nil || v.Self.Groups == nil || v.Self.Credit == nil && !slices.ContainsFunc(v.Voters, hasCopy) {
		return
	}
	if s := g.tableSample(ctx, v); s.Len() > 0 {
		if credit := s.credit(v, s.hear(ctx, v).ballots); ctx.Err() == nil && !reflect.DeepEqual(credit, v.Self.Credit) {
			g.team.SetCredit(credit)
		}
	}
}
