// Package exam asks the voters about rows whose answers are known. How much each vote counts follows from that alone.
//
//	labelled rows ──> trust
//	own table ──────> credit, for the card
//	either ─────────> own part, interval, verdict, doubts about teammates
//
// Labelled rows are asked as they are: of the owner of a model, or else of its copy. Rows of the own table stay at
// home, so only copies answer them. If somebody lends none, each row is blurred into the mean of its group, which the
// card tells anyway. To be fair, that is so for all voters, also for the own model.
//
// This package asks and keeps. Package weigh calculates.
package exam

import (
	"context"
	"encoding/json"
	"hash/crc32"
	"os"
	"reflect"
	"sync/atomic"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/fit"
	"caucus/ml/groups"
	"caucus/node/api"
	"caucus/node/labels"
	"caucus/node/team"
)

// resultsFile is in the state folder. It has the last team.Own, which holds until the next exam is over.
const resultsFile = "worth.json"

// Config says which rows a node has for an exam.
type Config struct {
	Table    *dataset.Table                    // that its model has learnt from; nil if that is not known
	Labelled func() (own, others []labels.Row) // as labels.Store.Taught
	Credits  bool                              // tell the others how right their lent models are
	For      string                            // as in team.Facts
	Here     bool                              // labelled rows stay on this machine
}

// An examiner examines one view after the other.
type examiner struct {
	Config
	first  ml.Card     // of the own model, which may get other names later
	groups *groups.Set // of the table; nil if the others are not told
	unseen fit.Unseen
	votes  cache
}

// kept is what resultsFile has.
type kept struct {
	Card uint32 `json:"card"` // a checksum of the own one and of For: with others, the results don't hold
	team.Own
}

// Start examines the team whenever its models or the labelled rows change.
func Start(t *team.Team, c Config) {
	self := t.Now().Self
	e := &examiner{Config: c, first: self.Model.Card(), groups: self.Groups}
	last := e.load(t)
	trust, weights := learn(t.Now(), nil, 0)
	t.Update(func(f *team.Facts) { f.Trust, f.Weights, f.Own, f.For = trust, weights, last.Own, c.For })
	t.Refresh() // so that the first view to examine has them

	var again atomic.Bool
	timer := time.AfterFunc(time.Hour, func() { again.Store(true); t.Changed() })
	timer.Stop()
	var examined uint64
	t.Watch(func(ctx context.Context, v *team.View) {
		if !again.Swap(false) && v.Models == examined {
			return
		}
		own := e.examine(ctx, t, v)
		if ctx.Err() != nil { // then some have not answered
			return
		}
		examined = v.Models
		t.Update(func(f *team.Facts) { f.Own = own })
		last.save(t, own)
		if wait := e.votes.end(); wait > 0 {
			timer.Reset(wait)
		}
	})
}

// examine puts the trust and the credit into the facts as soon as each is known, and returns the rest.
func (e *examiner) examine(ctx context.Context, t *team.Team, v *team.View) team.Own {
	e.votes.begin(v)
	all, mine, given := e.onLabelled(ctx, v)
	trust, weights := learn(v, all, given)
	t.Update(func(f *team.Facts) { f.Trust, f.Weights = trust, weights })
	own := e.measure(ctx, v, trust, mine)
	if e.Table != nil || v.Labelled > 0 {
		own.Models = v.Models
	}
	if credit := e.credit(ctx, v, own.Doubts); ctx.Err() == nil && !reflect.DeepEqual(credit, v.Self.Credit) {
		t.SetCredit(credit)
	}
	return own
}

func (e *examiner) load(t *team.Team) *kept {
	card, _ := json.Marshal([]any{e.first, e.For, "verdict"}) // results without a verdict are too old
	var k kept
	text, _ := os.ReadFile(t.Folder.Path(resultsFile)) // there may be no last time
	if json.Unmarshal(text, &k) != nil || k.Card != crc32.ChecksumIEEE(card) {
		k = kept{Card: crc32.ChecksumIEEE(card)}
	}
	k.Models = 1 // those of another day
	return &k
}

func (k *kept) save(t *team.Team, own team.Own) {
	own.Models = k.Models
	if own.State != api.Measured || reflect.DeepEqual(own, k.Own) {
		return
	}
	k.Own = own
	text, _ := json.Marshal(k)
	if err := t.Folder.Keep(resultsFile, text); err != nil {
		t.Log.Warn("cannot write down what the team is worth, so it is measured again", "error", err)
	}
}
