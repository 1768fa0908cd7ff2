package evaluate

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote/weight"
)

// gainsFile has the teammates' last reports.
const gainsFile state.File[map[identity.ID]api.Gain] = "gains.json"

const gainTimeout = 2 * time.Second

// topicGain asks a member for its api.Gain. Only a user's request does, so an idle team sends nothing. An empty reply
// means that the member does not report.
var topicGain = cluster.Topic{Name: "gain", Request: cluster.SingleItem(api.SentNothing), Reply: countGains}

// topicNewGain tells a member that the report which it has asked for is outdated. That is said once for each request.
var topicNewGain = cluster.Topic{Name: "new-gain", Request: topicGain.Request, Reply: topicGain.Request}

func countGains(_ context.Context, body []byte) (string, int) {
	if len(body) == 0 {
		return api.SentNothing, 0
	}
	return api.SentGains, 1
}

// gains exchanges the members' own reports on whether the team helps them. They are only shown.
type gains struct {
	team    *team.Team
	reports bool // this node does

	changes atomic.Int64 // how often a teammate has said that its report is outdated

	mu   sync.Mutex
	last map[identity.ID]api.Gain
	told map[identity.ID]api.Gain // this node's report, as each teammate has it
}

func startGains(t *team.Team, reports bool) *gains {
	g := &gains{team: t, reports: reports, told: map[identity.ID]api.Gain{}}
	g.last = gainsFile.LoadOrZero(t.Folder)
	if g.last == nil {
		g.last = map[identity.ID]api.Gain{}
	}
	t.Cluster.Handle(topicGain, g.answer)
	t.Cluster.Handle(topicNewGain, func(context.Context, identity.ID, []byte) ([]byte, error) {
		g.changes.Add(1)
		return nil, nil
	})
	if reports {
		t.Watch(g.announce)
	}
	return g
}

func (g *gains) answer(ctx context.Context, from identity.ID, _ []byte) ([]byte, error) {
	if !g.reports {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, gainTimeout/2)
	defer cancel()
	g.team.Await(ctx, func(v *team.View) bool { return v.Measured })
	g.mu.Lock()
	defer g.mu.Unlock()
	own := g.own(g.team.CurrentView())
	g.told[from] = own
	if own.Verdict == "" {
		return nil, nil
	}
	return json.Marshal(own)
}

// announce tells the teammates that have another report than the present one.
func (g *gains) announce(context.Context, *team.View) {
	g.mu.Lock()
	defer g.mu.Unlock()
	own := g.own(g.team.CurrentView())
	for id, told := range g.told {
		if told == own {
			continue
		}
		delete(g.told, id)
		g.team.Go(func(ctx context.Context) {
			ctx, cancel := g.team.Cluster.WithTimeout(ctx, id, gainTimeout)
			defer cancel()
			_, _ = g.team.Cluster.Ask(ctx, id, topicNewGain, nil) // whoever was offline asks again anyway
		})
	}
}

// own returns what this node reports, without its name. That is the zero value if it does not.
func (g *gains) own(v *team.View) api.Gain {
	w := v.OwnValidation.Worth
	hasFewRows := w.Rows < max(weight.MinRows, v.Self.Least) || v.OwnValidation.RestsOnFewRows
	if !g.reports || v.Role == api.Student || hasFewRows {
		return api.Gain{}
	}
	round := func(accuracy float64) float64 { return math.RoundToEven(100*accuracy) / 100 } // as note.Percent does
	if w.Number {
		round = func(mae float64) float64 { return ml.RoundSignificant(mae, 2) }
	}
	own := api.Gain{Verdict: w.Verdict, Rows: w.Rows, Alone: round(w.Alone), Together: round(w.Together), Number: w.Number}
	own.Tested = api.Tested{Metric: w.Metric, MetricAlone: w.Metric.Round(w.MetricAlone), MetricTogether: w.Metric.Round(w.MetricTogether)}
	return own
}

// collect returns api.Evaluation.Gains. Students ask nobody, since their requests would pass the teacher's tunnel.
func (g *gains) collect(ctx context.Context) []api.Gain {
	v := g.team.CurrentView()
	if v.Role == api.Student || v.IsAlone {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, gainTimeout)
	defer cancel()
	members := slices.DeleteFunc(v.Known(), func(m *team.Member) bool { return m.OtherTask != "" })
	all := make([]api.Gain, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		asking.Go(func() {
			all[i] = g.of(ctx, v, m)
			all[i].Name = m.Name
		})
	}
	asking.Wait()
	if !slices.ContainsFunc(all, func(one api.Gain) bool { return one.Verdict != "" }) {
		return nil
	}
	slices.SortFunc(all, func(a, b api.Gain) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

// of returns a member's report, or its last one if it does not answer.
func (g *gains) of(ctx context.Context, v *team.View, m *team.Member) api.Gain {
	if m.ID == v.Self.ID {
		return g.own(v)
	}
	if m.Online {
		reply, err := g.team.Cluster.Ask(ctx, m.ID, topicGain, nil)
		if err == nil || session.IsFromPeer(err) {
			gain := decodeGain(reply, v.Self.Number != nil)
			g.remember(m.ID, gain)
			return gain
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	gain := g.last[m.ID]
	if gain.Number != (v.Self.Number != nil) { // this node has changed its task since
		gain = api.Gain{}
	}
	gain.Offline = true
	return gain
}

// decodeGain reads a teammate's reply. It returns the zero value unless that is a possible report.
func decodeGain(reply []byte, isNumber bool) api.Gain {
	const maxBytes, maxRows, maxMAE = 1000, 1e9, 1e30
	var g api.Gain
	if len(reply) > maxBytes || json.Unmarshal(reply, &g) != nil || g.Number != isNumber {
		return api.Gain{}
	}
	maxScore := 1.0
	if isNumber {
		maxScore = maxMAE
	}
	scores := []float64{g.Alone, g.Together, g.MetricAlone, g.MetricTogether}
	hasScores := slices.Min(scores) >= 0 && slices.Max(scores) <= maxScore
	hasMetric := g.Metric.Name() != "" && g.Metric.IsError() == isNumber
	hasRows := g.Rows >= weight.MinRows && g.Rows <= maxRows
	gain := metric.Lead{Metric: g.Metric, Score: g.MetricTogether, Other: g.MetricAlone}.Gain()
	hasVerdict := g.Verdict == api.Unknown || g.Verdict == api.Better && gain > 0 || g.Verdict == api.Worse && gain < 0
	if !hasScores || !hasMetric || !hasRows || !hasVerdict {
		return api.Gain{}
	}
	g.Name = ""
	g.Offline = false
	return g
}

// remember saves a member's report for the time when it is offline.
func (g *gains) remember(id identity.ID, gain api.Gain) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.last[id] == gain {
		return
	}
	g.last[id] = gain
	maps.DeleteFunc(g.last, func(id identity.ID, _ api.Gain) bool { return !g.team.IsKnownMember(id) })
	if err := gainsFile.SaveOrRetry(g.team.Folder, g.last); err != nil {
		g.team.Log.Warn("cannot save the teammates' scores; this is retried", "error", err)
	}
}
