package consensus_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/input"
	"caucus/node/queue"
	"caucus/node/team"
)

const defaultTimeout, frozen = 1500 * time.Millisecond, time.Hour

// delayed is a model that answers after a delay.
type delayed struct {
	says
	delay, running atomic.Int64
}

func (d *delayed) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	d.running.Add(1)
	defer d.running.Add(-1)
	select {
	case <-time.After(time.Duration(d.delay.Load())):
	case <-ctx.Done():
	}
	return d.says.Predict(ctx, rows)
}

// withFrozenMember runs a test on three members that give the same prediction, of which c does not respond.
func withFrozenMember(t *testing.T, name string, prediction says, test func(*testing.T, *team.View, *delayed)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			c := &delayed{says: prediction}
			c.delay.Store(int64(frozen))
			test(t, viewOf[ml.Model](0, prediction, prediction, c), c)
			time.Sleep(time.Minute) // lets a late vote end
		})
	})
}

func hasWaited(c *api.Consensus) bool { return c.ElapsedMS >= float64(defaultTimeout.Milliseconds()) }

func TestASlowMemberIsSkipped(t *testing.T) {
	var usual consensus.Options
	for name, prediction := range map[string]says{"in regression": 9000, "if the class is open": 0.6} {
		withFrozenMember(t, name, prediction, func(t *testing.T, v *team.View, _ *delayed) {
			if first := answer(t, v, 10, usual); !hasWaited(first) || first.Votes[2].Skipped {
				t.Errorf("first: %+v", first)
			}
			got := answer(t, v, 10, usual)
			isNamed := strings.HasSuffix(got.Summary, "; c was skipped as slow") && got.Votes[2].Skipped
			if got.ElapsedMS > 100 || !isNamed || got.Clear || !strings.Contains(got.Doubt, "could change with c") {
				t.Errorf("second: %+v", got)
			}
		})
	}
	withFrozenMember(t, "a decided class stays clear", 1, func(t *testing.T, v *team.View, _ *delayed) {
		answer(t, v, 10, consensus.Options{WaitAll: true})
		if got := answer(t, v, 10, usual); !got.Clear || got.Votes[2].Needed == nil {
			t.Errorf("%+v", got)
		}
	})
	withFrozenMember(t, "one late vote lets it recover", 9000, func(t *testing.T, v *team.View, c *delayed) {
		answer(t, v, 10, usual)
		c.delay.Store(int64(time.Second))
		for range 5 {
			answer(t, v, 10, usual)
		}
		if synctest.Wait(); c.running.Load() != 1 {
			t.Errorf("%d late votes", c.running.Load())
		}
		time.Sleep(time.Second)
		if got := answer(t, v, 10, usual); got.Counted != 3 {
			t.Error(got.Summary)
		}
	})
	withFrozenMember(t, "it gets one request at a time", 9000, func(t *testing.T, v *team.View, c *delayed) {
		answer(t, v, 10, usual)
		answer(t, v, 10, usual)
		if got := answer(t, v, 10, usual); got.ElapsedMS > 0 || !got.Votes[2].Skipped || got.Clear {
			t.Errorf("%+v", got)
		}
	})
	withFrozenMember(t, "not for the owner, after a guest's miss", 9000, func(t *testing.T, v *team.View, _ *delayed) {
		row := input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(10)}}}
		consensus.Ask(queue.AsGuest(t.Context()), v, row, usual)
		if got := answer(t, v, 10, usual); !hasWaited(got) {
			t.Error(got.Summary)
		}
	})
	withFrozenMember(t, "a batch pays its own timeout once", 9000, func(t *testing.T, v *team.View, _ *delayed) {
		answer(t, v, 10, usual)
		rows := input.Rows{Names: v.Self.Names, Values: slices.Repeat([]ml.Row{{ml.Number(10)}}, 100)}
		first := consensus.Ask(t.Context(), v, rows, usual)
		second := consensus.Ask(t.Context(), v, rows, usual)
		got := reply.Batch(second)
		namesSkipped := func(note string) bool { return strings.HasPrefix(note, "skipped as slow: c") }
		hasPaidOnce := first.Elapsed >= defaultTimeout && second.Elapsed < time.Second/10
		if !hasPaidOnce || got.Results[99].Clear || !slices.ContainsFunc(got.Notes, namesSkipped) {
			t.Errorf("after %v and %v: %+v", first.Elapsed, second.Elapsed, got.Votes)
		}
	})
}

func TestSomeRequestsWaitForASlowMember(t *testing.T) {
	for name, o := range map[string]consensus.Options{
		"wait=all and quorum": {WaitAll: true}, "a timeout": {Timeout: 2 * time.Second}, "a file": {MinTimeout: time.Minute},
	} {
		withFrozenMember(t, name, 9000, func(t *testing.T, v *team.View, _ *delayed) {
			answer(t, v, 10, consensus.Options{})
			if got := answer(t, v, 10, o); !hasWaited(got) {
				t.Error(got.Summary)
			}
		})
	}
	t.Run("a request without any vote", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			v := teamOf(0, -1, -1)
			answer(t, v, 10, consensus.Options{})
			if got := answer(t, v, 10, consensus.Options{}); !hasWaited(got) {
				t.Error(got.Summary)
			}
		})
	})
}

func TestAClientCannotMarkAMemberAsSlow(t *testing.T) {
	for name, o := range map[string]consensus.Options{"by a short timeout": {Timeout: 1}, "by leaving": {}} {
		withFrozenMember(t, name, 9000, func(t *testing.T, v *team.View, c *delayed) {
			c.delay.Store(int64(time.Second))
			ctx, cancel := context.WithTimeout(t.Context(), time.Second/2)
			defer cancel()
			consensus.Ask(ctx, v, input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(10)}}}, o)
			if got := answer(t, v, 10, consensus.Options{}); got.Counted != 3 {
				t.Error(got.Summary)
			}
		})
	}
}
