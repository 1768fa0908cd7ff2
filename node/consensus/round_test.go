package consensus_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/explain"
	"caucus/node/consensus/reply"
	"caucus/node/consensus/scoredtable"
	"caucus/node/consensus/wording"
	"caucus/node/input"
	"caucus/node/team"
)

// says is a model that always gives "yes" this probability. A value above 1 is a predicted price. Below 0 the model never
// answers; below -1, its card also asks for a timeout of that many seconds.
type says float64

func (s says) Card() ml.Card {
	card := ml.Card{Target: "answer", Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "x", Max: 100}}}
	if s < -1 {
		card.PatienceS = int(-s)
	}
	if s > 1 {
		card.Labels, card.Number = nil, &ml.NumberCard{Error: 250, Most: 500}
	}
	return card
}

func (s says) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	if s < 0 {
		<-ctx.Done()
	}
	x := float64(s)
	return slices.Repeat([]ml.Prediction{{Number: x, Label: int(x + 0.5), Probabilities: []float64{1 - x, x}}}, len(rows)), ctx.Err()
}

// teamOf has the members a, b, c and so on. All know rows near 10, and all but the first those near 90.
func teamOf(part float64, models ...says) *team.View { return viewOf(part, models...) }

func viewOf[M ml.Model](part float64, models ...M) *team.View {
	f := team.Facts{Cards: map[identity.ID]*team.Profile{}}
	f.OwnValidation.SelfWeight = part
	for i, model := range models {
		name := string(rune('a' + i))
		m := cluster.Member{ID: identity.ID(name), Name: name, Online: true}
		set := &centroids.Set{Rows: []int{50, 50}, Means: [][]float64{{0.1}, {0.9}}}
		if i == 0 {
			f.Self, set.Means[1][0] = m, 0
		} else {
			f.Others = append(f.Others, m)
		}
		f.Cards[m.ID] = team.NewProfile(team.Card{Card: model.Card(), Groups: set}, 0, model)
	}
	return team.Build(f)
}

func answer(t *testing.T, v *team.View, x float64, o consensus.Options) *api.Consensus {
	return replyTo(t, consensus.Ask(t.Context(), v, input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(x)}}}, o))
}

// replyTo takes the steps of a node that follow a round with one row.
func replyTo(t *testing.T, r *consensus.Round) *api.Consensus {
	c := reply.Consensus(r, r.Count(0))
	if r.Options.Explain {
		explain.Add(t.Context(), r, c)
	}
	return c
}

func notesOn(r *consensus.Round) []string { return wording.Notes(r, r.Count(0)).Texts() }

// predictAlone returns the reply of /predict.
func predictAlone(t *testing.T, v *team.View, member string, x float64) api.Prediction {
	rows := input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(x)}}}
	one, err := consensus.AskOne(t.Context(), v, member, rows, consensus.Options{})
	must.NoError(t, err)
	return reply.Prediction(one, wording.OnSingle(v, rows, one))
}

func TestATieSaysHowItWasBroken(t *testing.T) {
	const split, byOrder = "1 of 2 predicts no, b predicts yes", "tie between no and yes, broken by class order: "
	for _, c := range []struct {
		method string
		team   *team.View
		want   string
	}{
		{api.Auto, teamOf(0, 0.1, 0.9), byOrder + split},
		{api.Soft, teamOf(0, 0.1, 0.9), byOrder + split},
		{api.Learnt, teamOf(0, 0.1, 0.9), byOrder + split},
		{api.Majority, teamOf(0, 0.1, 0.9), byOrder + split},
		{api.Majority, teamOf(0, 0.4, 0.9), "tie between no and yes, broken by mean probability: 1 of 2 predicts yes, a predicts no"},
		{api.Soft, teamOf(0, 0.1, 0.7, 0.7), byOrder + "1 of 3 predicts no; b and c predict yes"},
		{api.Soft, teamOf(0, 0.5, 0.5), "tie between no and yes, broken by the predicted class: all 2 predict yes"},
		{api.Soft, teamOf(0, 0.1, 0.896), split + ", but no has the highest mean probability"},
		{
			api.Soft, viewOf(0, tuned{p: 0.3, threshold: 0.2}, tuned{p: 0.7, threshold: 0.5}, tuned{p: 0.5, threshold: 0.6}),
			"2 of 3 predict yes, c predicts no; the probabilities are tied, and a decision threshold breaks the tie",
		},
	} {
		if got := answer(t, c.team, 10, consensus.Options{Method: c.method, WaitAll: true}).Summary; got != c.want {
			t.Errorf("%s: got %q, want %q", c.method, got, c.want)
		}
	}
}

func TestAReplySaysWhatCalibrationChanged(t *testing.T) {
	for _, c := range []struct {
		rule, method string
		team         *team.View
		want         float64
	}{
		{"a sharpened mean is reported", api.Learnt, teamOf(0, 0.6, 0.8), 0.7},
		{"soft voting is not calibrated", api.Soft, teamOf(0, 0.6, 0.8), 0},
		{"shares of a majority are no probabilities", api.Majority, teamOf(0, 0.6, 0.8), 0},
		{"a single vote is not calibrated", api.Auto, teamOf(0, 0.6), 0},
		{"regression has no probabilities", api.Auto, teamOf(0, 1000, 2000), 0},
	} {
		t.Run(c.rule, func(t *testing.T) {
			c.team.Learned.Power = 2
			reply := answer(t, c.team, 10, consensus.Options{Method: c.method, WaitAll: true})
			if reply.Uncalibrated != c.want {
				t.Errorf("got %v, want %v; the shares are %v", reply.Uncalibrated, c.want, reply.Shares)
			}
		})
	}
}

func TestASummaryDoesNotCountMembersWithTheWeight0(t *testing.T) {
	for _, c := range []struct {
		rule    string
		team    *team.View
		weights api.FixedWeights
		want    string
	}{
		{"all others agree", teamOf(0, 0.9, 0.9, 0.1), api.FixedWeights{"c": 0}, "all 2 predict yes;"},
		{"one is left", teamOf(0, 0.9, 0.9, 0.1), api.FixedWeights{"a": 0, "b": 0}, "c predicts no;"},
		{"regression", teamOf(0, 1000, 2000, 3000), api.FixedWeights{"c": 0}, "2 of 2 voted"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			got := answer(t, c.team, 10, consensus.Options{Weights: c.weights, WaitAll: true}).Summary
			if !strings.HasPrefix(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestSummaryDescribesVotes(t *testing.T) {
	for want, v := range map[string]*team.View{
		"2 of 3 predict yes, c predicts no":                                                 teamOf(0, 0.9, 0.9, 0.1),
		"2 of 3 predict yes; c was not needed":                                              teamOf(0, 1, 1, -1),
		"2 of 3 predict yes; c timed out":                                                   teamOf(0, 0.6, 0.6, -1),
		"2 of 3 predict yes; a timed out":                                                   teamOf(0.9, -1, 1, 1),
		"1 of 3 predicts yes; b was not needed, c was not needed":                           teamOf(0.9, 1, -1, -1),
		"1 of 3 predicts yes; b and c predict no, but the votes for yes have more weight":   teamOf(0.9, 0.9, 0.1, 0.1),
		"1 of 3 predicts yes; b and c predict no, but yes has the highest mean probability": teamOf(0, 0.7, 0.42, 0.42),
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := answer(t, v, 10, consensus.Options{}).Summary; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestPredictWaitsLongerForTheOwnModel(t *testing.T) {
	for _, c := range []struct {
		own  says
		id   string
		want time.Duration
	}{{-1, "a", 30 * time.Second}, {-60, "a", time.Minute}, {-1, "b", 1505 * time.Millisecond}} {
		synctest.Test(t, func(t *testing.T) {
			v, start := teamOf(0, c.own, -1), time.Now()
			_, err := consensus.AskOne(t.Context(), v, c.id, input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(10)}}}, consensus.Options{})
			if err == nil || err.Error() != c.id+" did not respond in time" || time.Since(start) != c.want {
				t.Errorf("%+v: after %v: %v", c, time.Since(start), err)
			}
		})
	}
}

func TestTimeoutIsPerMemberUnlessOverridden(t *testing.T) {
	for timeout, want := range map[time.Duration][2]string{0: {"1.5s", "20s"}, 3 * time.Second: {"3s", "3s"}} {
		synctest.Test(t, func(t *testing.T) {
			votes := answer(t, teamOf(0, 1, -1, -20), 10, consensus.Options{WaitAll: true, Timeout: timeout}).Votes
			if votes[1].Reason != "no response within "+want[0] || votes[2].Reason != "no response within "+want[1] {
				t.Errorf("timeout %v: %+v", timeout, votes)
			}
		})
	}
}

func TestSelfWeightAppliesToOwnRowsOrForMe(t *testing.T) {
	v := teamOf(0.75, 10_000, 50_000, 50_000)
	for _, c := range []struct {
		x    float64
		o    consensus.Options
		want string
	}{
		{10, consensus.Options{}, "20000"},
		{90, consensus.Options{}, "50000"},
		{90, consensus.Options{For: api.ForMe}, "20000"},
		{10, consensus.Options{For: api.ForAnyone}, "50000"},
		{10, consensus.Options{For: api.ForMe, Method: api.Soft}, "50000"},
	} {
		got, mine := answer(t, v, c.x, c.o), c.want == "20000"
		if got.Label != c.want || mine != (got.Votes[0].Weight >= 0.75) || mine != (got.Anyone != nil) {
			t.Errorf("%+v: %+v", c, got)
		} else if mine && got.Anyone.Text != "This is for rows like your own. For anyone's rows (--for anyone), the ensemble predicts 50,000." {
			t.Error(got.Anyone.Text)
		}
	}
}

func TestCloseIsSetWhenRegressionVotesAgree(t *testing.T) {
	for third, want := range map[says]bool{900: true, 1350: false} {
		if got := answer(t, teamOf(0, 800, 880, third), 10, consensus.Options{}).Close; got != want {
			t.Errorf("800, 880 and %v: %v", third, got)
		}
	}
}

func score(t *testing.T, v *team.View, q api.Table) (*api.ScoredTable, error) {
	q.CSV = "x\n90\n10\n"
	return scoredtable.Predict(t.Context(), v, q, consensus.Options{}, 1<<20, func(*consensus.Round) error { return nil })
}

func TestLaterChunksLeaveOutAChangedModel(t *testing.T) {
	predict := func(v *team.View, o consensus.Options, earlier map[string]string) *api.ScoredTable {
		q := api.Table{CSV: "x\n10\n", Models: earlier}
		got, err := scoredtable.Predict(t.Context(), v, q, o, 1<<20, func(*consensus.Round) error { return nil })
		must.NoError(t, err)
		return got
	}
	owner := consensus.Options{IsOwner: true}
	v := teamOf(0, 0.9, 0.8, 0.7)
	models := predict(v, owner, nil).Ensemble.Models
	delete(models, "c") // offline at first
	if got := predict(v, owner, models); got.Rows != "10,yes,1,yes,yes,yes\n" {
		t.Errorf("with the same models: %q", got.Rows)
	}
	models["b"] = "another"
	if got := predict(v, owner, models); got.Rows != "10,yes,1,yes,,yes\n" || !strings.Contains(got.Votes[1].Reason, "changed its model") {
		t.Errorf("with another model: %q, %+v", got.Rows, got.Votes[1])
	}
	if got := predict(v, consensus.Options{}, models); got.Rows != "10,yes,1,yes,yes,yes\n" {
		t.Errorf("a guest can test a hash: %q", got.Rows)
	}
}

func TestTheTeamsMarginNeedsTheWeightsThatItWasMeasuredWith(t *testing.T) {
	const measured, onEachCard = 100, 500
	failed := map[string]string{"b": "it has failed"}
	for _, c := range []struct {
		members int
		leftOut map[string]string
		method  string
		margin  float64
	}{{3, nil, api.Auto, measured}, {3, failed, api.Auto, onEachCard}, {9, failed, api.Auto, measured}, {3, nil, api.Soft, onEachCard}} {
		v := teamOf(0, slices.Repeat([]says{800}, c.members)...)
		v.Learned.Margin = measured
		if got := answer(t, v, 10, consensus.Options{LeftOut: c.leftOut, Method: c.method}).Interval; !slices.Equal(got, []float64{800 - c.margin, 800 + c.margin}) {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// One of five disagrees. That matters only where it knows such rows.
func TestBatchFlagsRowsWithRelevantDisagreement(t *testing.T) {
	got, err := score(t, teamOf(0, 0.2, 1, 1, 1, 1), api.Table{})
	if err != nil || len(got.Doubts) != 1 || got.Doubts[0].Row != 1 || got.Doubts[0].Why != "a predicts no" {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := score(t, teamOf(1, 0, 1, 1), api.Table{}); err != nil || got.Differ != 1 {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestOutputColumnsAreLimitedByTeamSize(t *testing.T) {
	for _, q := range []api.Table{{Labels: make([]string, 40_000)}, {Members: make([]string, 900)}} {
		if _, err := score(t, teamOf(0, 1), q); err == nil || !strings.Contains(err.Error(), "more than this team has") {
			t.Error(err)
		}
	}
}

func TestConfidenceAndReasonsForDoubt(t *testing.T) {
	for _, c := range []struct {
		team *team.View
		x    float64
		want string
	}{
		{teamOf(0, 0.9, 0.85, 0.8), 10, ""},
		{teamOf(0, 0.53, 0.53, 0.53), 10, "the probability is only 53%"},
		{teamOf(0, 0.45, 1, 1, 1), 10, "a predicts no"},
		{teamOf(0, 0.2, 0.8, 0.8), 10, "the probability is only 60%, and a predicts no"},
		{teamOf(0, 0.45, 1, 1), 90, ""}, // there, a does not matter
		{teamOf(0.95, 1, 0, 0), 10, "for anyone's rows, the ensemble predicts no"},
		{teamOf(0, 1, -1, -1), 10, "too few members voted"},
		{teamOf(0, 800, 880, 900), 10, ""},
		{teamOf(0, 800, 235_000), 10, "the members' predictions are far apart"},
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := answer(t, c.team, c.x, consensus.Options{WaitAll: true}); got.Doubt != c.want || got.Clear != (c.want == "") {
				t.Errorf("%s: got %q, want %q", got.Summary, got.Doubt, c.want)
			}
		})
	}
}

func TestSureOptionAddsProbabilityOrMarginColumn(t *testing.T) {
	for want, v := range map[string]*team.View{
		"x,sure,prediction,agreement,a,b\n90,0.6,yes,1,yes,yes\n": teamOf(0, 0.6, 0.6),
		"x,plus_minus,prediction,agreement,a\n90,500,800,1,800\n": teamOf(0, 800),
	} {
		if got, err := score(t, v, api.Table{Sure: true}); err != nil || !strings.HasPrefix(got.Header+got.Rows, want) {
			t.Errorf("got %+v and %v, want %q", got, err, want)
		}
	}
}

func TestMemberNameDoesNotDuplicateOutputColumn(t *testing.T) {
	got, err := score(t, teamOf(0, 0.6), api.Table{Members: []string{"a", "prediction"}})
	if err != nil || got.Header != "x,prediction,agreement,a,prediction (member)\n" {
		t.Errorf("got %+v and %v", got, err)
	}
}
