package consensus_test

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

// tuned is a classifier with a decision threshold. The probability of "yes" is p + slope*x.
type tuned struct {
	p, slope, threshold float64
	kind                string
	delay               time.Duration
}

func (m tuned) Card() ml.Card {
	return ml.Card{Kind: m.kind, Target: "answer", Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "x", Max: 100, Typical: 50}}}
}

func (m tuned) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	select {
	case <-time.After(m.delay):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	predictions := make([]ml.Prediction, len(rows))
	for i, row := range rows {
		x, _ := row[0].Number()
		p := m.p + m.slope*x
		predictions[i].Probabilities = []float64{1 - p, p}
		if p >= m.threshold {
			predictions[i].Label = 1
		}
	}
	return predictions, nil
}

func TestDecisionThresholdsCount(t *testing.T) {
	flags, passes := tuned{p: 0.3, threshold: 0.2}, tuned{p: 0.01, threshold: 0.2}
	late, unsure := tuned{p: 0.3, threshold: 0.2, delay: time.Second}, tuned{p: 0.45, threshold: 0.5}
	for name, c := range map[string]struct {
		models      []tuned
		want        string
		byThreshold bool
	}{
		"alone":                        {[]tuned{flags}, "yes", true},
		"a high threshold":             {[]tuned{{p: 0.7, threshold: 0.8}}, "no", true},
		"exactly on the threshold":     {[]tuned{{p: 0.5, threshold: 0.5}}, "yes", false},
		"unanimous":                    {[]tuned{flags, flags, flags}, "yes", true},
		"a majority":                   {[]tuned{passes, flags, flags}, "yes", true},
		"a minority":                   {[]tuned{flags, passes, passes}, "no", false},
		"the deciding vote is late":    {[]tuned{passes, passes, flags, flags, late}, "yes", true},
		"a vote never harms its class": {[]tuned{flags, {p: 1}, unsure, unsure, unsure}, "yes", false},
		"no thresholds":                {[]tuned{passes, {p: 0.6}, {p: 0.6}}, "no", false},
		"a built-in model":             {[]tuned{{p: 0.3, kind: "svm"}}, "no", false},
	} {
		for _, method := range []string{api.Auto, api.Soft, api.Learnt} {
			synctest.Test(t, func(t *testing.T) {
				got := answer(t, viewOf(0, c.models...), 10, consensus.Options{Method: method})
				if got.Label != c.want || strings.Contains(got.Summary, "threshold") != c.byThreshold {
					t.Errorf("%s, %s: %s (%s), want %s", name, method, got.Label, got.Summary, c.want)
				}
			})
		}
	}
}

func TestThresholdsDoNotChangeProbabilities(t *testing.T) {
	got := answer(t, viewOf(0, tuned{p: 0.3}, tuned{p: 0.4}), 10, consensus.Options{Method: api.Soft, WaitAll: true})
	if got.Label != "yes" || !got.Unanimous || got.Agreement != 1 || math.Abs(got.Shares["yes"]-0.35) > 1e-9 {
		t.Errorf("%+v", got)
	}
}

func TestWhyOptionUsesDecisionThreshold(t *testing.T) {
	for threshold, want := range map[float64]string{0.05: "yes", 0.35: "no"} {
		got := answer(t, viewOf(0, tuned{slope: 0.004, threshold: threshold}), 100, consensus.Options{Explain: true})
		if got.Label != "yes" || got.Why[0].Label != want {
			t.Errorf("threshold %v: %+v, want %s for other values", threshold, got.Why, want)
		}
	}
}

func predict(t *testing.T, v *team.View) api.Prediction {
	t.Helper()
	return predictAlone(t, v, "", 10)
}

func TestACustomModelKeepsItsProbabilities(t *testing.T) {
	const p = 1.23456789e-8
	v := viewOf(0.3, tuned{p: p, threshold: 0.5})
	joint := answer(t, v, 10, consensus.Options{})
	for _, got := range []map[string]float64{predict(t, v).Probabilities, joint.Shares, joint.Votes[0].Probabilities} {
		if got["yes"] != p {
			t.Errorf("got %v, want %v", got, p)
		}
	}
	if file, err := score(t, v, api.Table{Probabilities: true}); err != nil || !strings.Contains(file.Rows, ",1.23456789e-08,") {
		t.Errorf("%+v, %v", file, err)
	}
}

// price is a regression model whose training targets were all positive.
type price struct {
	kind   string
	number float64
}

func (m price) Card() ml.Card {
	return ml.Card{Kind: m.kind, Number: &ml.NumberCard{Min: 1, Max: 900, Most: 100}, Columns: []ml.Column{{Name: "x", Max: 100}}}
}

func (m price) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	return slices.Repeat([]ml.Prediction{{Number: m.number}}, len(rows)), nil
}

func TestCustomRegressorPredictionIsNotClamped(t *testing.T) {
	for _, c := range []struct {
		models     []price
		own, joint float64
		line       string
	}{
		{[]price{{"onnx", 215.048}}, 215.048, 215.048, "90,215.048,1,215.048\n"},
		{[]price{{"Ridge", -13.97}}, -13.97, -13.97, "90,-13.97,1,-13.97\n"},
		{[]price{{"linear", -13.97}}, 0, 0, "90,0,1,0\n"},
		{[]price{{"Ridge", -13.97}, {"flask", -2}}, -13.97, 0, "90,0,1,-13.97,-2\n"},
	} {
		v := viewOf(0.3, c.models...)
		own, joint := predict(t, v), answer(t, v, 10, consensus.Options{})
		if *own.Prediction != c.own || *joint.Votes[0].Prediction != c.own || *joint.Prediction != c.joint {
			t.Errorf("%+v: own %v, vote %v, joint %v", c, *own.Prediction, *joint.Votes[0].Prediction, *joint.Prediction)
		}
		if (joint.Interval[0] < c.joint) == (c.joint == 0) {
			t.Errorf("%+v: interval %v", c, joint.Interval)
		}
		if file, err := score(t, v, api.Table{}); err != nil || !strings.HasPrefix(file.Rows, c.line) {
			t.Errorf("%+v: %+v, %v", c, file, err)
		}
	}
}

func TestHowLongASlowModelIsAwaited(t *testing.T) {
	quick, slow, patient := tuned{}, tuned{delay: 10 * time.Minute}, consensus.Options{MinTimeout: time.Hour}
	for name, c := range map[string]struct {
		models  []tuned
		options consensus.Options
		down    bool
		votes   int
	}{
		"alone":                 {models: []tuned{{delay: 3 * time.Second}}, votes: 1},
		"alone on this machine": {models: []tuned{{delay: 3 * time.Second}, quick}, options: consensus.Options{Here: true}, votes: 1},
		"in a team":             {models: []tuned{quick, {delay: 3 * time.Second}}, votes: 1},
		"patient":               {models: []tuned{quick, slow}, options: patient, votes: 2},
		"patient, but down":     {models: []tuned{quick, slow}, options: patient, down: true, votes: 1},
		"alone, with a timeout": {models: []tuned{{delay: 3 * time.Second}}, options: consensus.Options{Timeout: time.Second}},
	} {
		synctest.Test(t, func(t *testing.T) {
			v := viewOf(0, c.models...)
			v.Voters[len(v.Voters)-1].ModelDown = c.down
			c.options.WaitAll = true
			if got := answer(t, v, 10, c.options); got.Counted != c.votes {
				t.Errorf("%s: %s", name, got.Summary)
			}
		})
	}
}
