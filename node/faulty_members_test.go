//go:build full

package node_test

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func swappedClinic(t testing.TB, name string, rows int) node.Config {
	c := owner(t, name, patients(rows, uint64(name[0]), "1", "0"))
	c.For = api.ForAnyone
	return c
}

func TestPackKeepsTrustAndWeightOverrides(t *testing.T) {
	for name, overrule := range map[string]func(*node.Config){
		"--trust":   func(c *node.Config) { c.Trust = []string{"di"} },
		"--weights": func(c *node.Config) { c.Weights = api.FixedWeights{"di": 5} },
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := lending(t, clinic(t, "ana", 80))
			overrule(&ana)
			n := runAll(t, t.TempDir(), ana, lending(t, clinic(t, "bo", 80)), lending(t, clinic(t, "cy", 80)),
				lending(t, swappedClinic(t, "di", 400)))[0]
			settledWeights(t, n)
			checkPackVotesAlike(t, n)
		})
	}
}

func TestAMemberStaysMutedWhileTheLabelledRowsAreOffline(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root, ana := t.TempDir(), clinic(t, "ana", 80)
		ana.Groups = nil
		ana.LabelsFrom = []string{"bo"}
		nodes := runAll(t, root, ana, clinic(t, "bo", 80), noisyClinic(t, "cy", 1600))
		teach(t, nodes[1], patients(80, 9, "0", "1"))
		shareLabels(t, nodes[1])
		settledWeights(t, nodes[0])
		nodes[1].Close()
		nodes[0].Close()
		w := settledWeights(t, run(t, root, ana, nodes[2]))
		if cy := w.Members[len(w.Members)-1]; !cy.IsMuted {
			t.Errorf("%+v", w)
		}
	})
}

func TestMemberStaysMutedWhileHonestMemberIsOffline(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		nodes := runAll(t, t.TempDir(), clinic(t, "ana", 80), clinic(t, "bo", 80), noisyClinic(t, "cy", 1600))
		settledWeights(t, nodes[0])
		nodes[1].Close()
		w := settledWeights(t, nodes[0])
		if cy := w.Members[len(w.Members)-1]; !cy.IsMuted {
			t.Errorf("%+v", w)
		}
	})
}

func TestDuplicateModelsShareOneVote(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		configs := []node.Config{lending(t, clinic(t, "ana", 80))}
		for _, name := range []string{"bo1", "bo2", "bo3"} {
			configs = append(configs, lending(t, clinic(t, name, 80)))
		}
		ana := runAll(t, t.TempDir(), configs...)[0]
		w := settledWeights(t, ana)
		if math.Abs(w.Members[0].Counts-0.5) > 0.1 || w.Members[0].CopyOf != "" || w.Members[1].CopyOf != "bo2" {
			t.Errorf("%+v", w.Members)
		}
		if c := reply(t, ana, illPatient+"&method=learnt"); math.Abs(c.Votes[0].Weight-0.25) > 0.01 {
			t.Errorf("with another method, ana has the weight %v", c.Votes[0].Weight)
		}
		checkPackVotesAlike(t, ana)
	})
}

func TestLabelledRowsDecideADisputeAboutTheOwnTable(t *testing.T) {
	for _, c := range []struct {
		name, well, ill string // the classes of the labelled rows
		isDisputed      bool
	}{
		{"for the team", "0", "1", true},
		{"for the table", "1", "0", false},
	} {
		simulation.RunCase(t, c.name, func(t *simulation.T) {
			ana := runAll(t, t.TempDir(), swappedClinic(t, "ana", 200), clinic(t, "bo", 200), clinic(t, "cy", 200))[0]
			isDisputed := func() bool {
				settledWeights(t, ana)
				return strings.Contains(fmt.Sprint(reply(t, ana, illPatient).Notes), "the table of ana")
			}
			if !isDisputed() || reply(t, ana, illPatient).Label != "1" {
				t.Errorf("without labelled rows: %+v", reply(t, ana, illPatient))
			}
			teach(t, ana, patients(30, 9, c.well, c.ill))
			if got := isDisputed(); got != c.isDisputed {
				t.Errorf("the table is disputed: %v", got)
			}
			if got := reply(t, ana, illPatient); got.Label != c.ill || got.Shares[c.ill] < 0.9 {
				t.Errorf("with labelled rows: %s", got.Summary)
			}
		})
	}
}

func TestLabelledRowsRefuteTheOwnTableInATeamOfTwo(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := runAll(t, t.TempDir(), swappedClinic(t, "ana", 200), clinic(t, "bo", 200))[0]
		settledWeights(t, ana)
		if notes := fmt.Sprint(reply(t, ana, illPatient).Notes); !strings.Contains(notes, "bo predicts 1 where your rows have 0") ||
			!strings.Contains(notes, "It is muted") {
			t.Errorf("without labelled rows: %s", notes)
		}
		teach(t, ana, patients(30, 9, "0", "1"))
		settledWeights(t, ana)
		if c := reply(t, ana, illPatient); c.Label != "1" || !strings.Contains(fmt.Sprint(c.Notes), "contradict the table") {
			t.Errorf("with labelled rows: %s %v", c.Summary, c.Notes)
		}
	})
}

func TestHonestDuplicateModelsMuteFaultyMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		configs := []node.Config{clinic(t, "bo1", 80), clinic(t, "bo2", 80), noisyClinic(t, "cy", 1600)}
		w := settledWeights(t, runAll(t, t.TempDir(), configs...)[0])
		if !w.Members[2].IsMuted || w.Worth.State != api.Measured || !strings.Contains(fmt.Sprint(w.Notes), "bo1 and bo2") {
			t.Errorf("%+v", w)
		}
	})
}

// changingApp is an external model for the patients, whose owner can break it while its node keeps running.
type changingApp struct {
	isBroken, isRandom atomic.Bool
	isFailing          atomic.Bool
	ignoresInput       bool
	rows               atomic.Int64
}

func (a *changingApp) Card() ml.Card {
	columns := []ml.Column{{Name: "age"}, {Name: "sugar"}}
	return ml.Card{Kind: "flask", Target: "state", Labels: []string{"0", "1"}, Columns: columns, IgnoresInput: a.ignoresInput}
}

func (a *changingApp) Predict(_ context.Context, rows []ml.Row) (predictions []ml.Prediction, _ error) {
	a.rows.Add(int64(len(rows)))
	if a.isFailing.Load() {
		return slices.Repeat([]ml.Prediction{{Abstain: "status 500"}}, len(rows)), nil
	}
	for _, row := range rows {
		sugar, _ := row[1].Number()
		ill := 1 / (1 + math.Exp(3*(6.5-sugar)))
		if a.isBroken.Load() {
			ill = 1 - ill
		}
		if a.isRandom.Load() {
			ill = rand.Float64()
		}
		predictions = append(predictions, ml.Prediction{Label: int(ill + 0.5), Probabilities: []float64{1 - ill, ill}})
	}
	return predictions, nil
}

func teamWithApp(t *simulation.T) (*running, *changingApp) {
	app := &changingApp{}
	return runAll(t, t.TempDir(), clinic(t, "ana", 80), clinic(t, "bo", 80), node.Config{Name: "cy", Model: app})[0], app
}

func TestAnAppLosesAndRegainsItsWeightWithOneLabel(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, app := teamWithApp(t)
		teach(t, ana, patients(200, 9, "0", "1"))
		before := settledWeights(t, ana).Members[2].Counts
		app.isBroken.Store(true)
		teach(t, ana, patients(1, 10, "0", "1"))
		broken := settledWeights(t, ana).Members[2].Counts
		app.isBroken.Store(false)
		teach(t, ana, patients(1, 11, "0", "1"))
		repaired := settledWeights(t, ana).Members[2].Counts
		if before < 0.2 || broken > 0.01 || repaired < 0.9*before {
			t.Errorf("its weight was %v, then %v, and then %v", before, broken, repaired)
		}
	})
}

// classOnly returns m as an app without probabilities.
func classOnly(m ml.Model) ml.Model {
	full := m.Card()
	card := ml.Card{Kind: "flask", Target: full.Target, Labels: full.Labels, Columns: full.Columns}
	return modeltest.Fake(card, func(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
		predictions, err := m.Predict(ctx, rows)
		for i := range predictions {
			predictions[i].Probabilities = nil
		}
		return predictions, err
	})
}

func TestAppsWithOneTableHaveEqualWeights(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		var apps []node.Config
		for _, name := range []string{"ana", "bo", "cy"} {
			c := noisyClinic(t, name, 400)
			c.Model = classOnly(clinic(t, name, 80).Model)
			apps = append(apps, c)
		}
		root := t.TempDir()
		ana := runAll(t, root, apps...)[0]
		settledWeights(t, ana)
		if own := reply(t, ana, illPatient).Votes[0].Weight; math.Abs(own-1.0/3) > 0.05 {
			t.Errorf("the queried app has the weight %v", own)
		}
		batch, err := clientOf(ana).PredictTable(t.Context(), api.Table{CSV: "age,sugar\n50,8\n"})
		if err != nil || !strings.Contains(fmt.Sprint(batch.Notes), "no vote has probabilities") {
			t.Errorf("the notes are %q, %v", batch.Notes, err)
		}

		run(t, root, clinic(t, "di", 80), ana)
		shown := settledWeights(t, ana).Members
		c := reply(t, ana, illPatient)
		if c.SelfWeight < 0.3 || math.Abs(c.Votes[0].Weight-c.Votes[1].Weight) > 0.05 || math.Abs(shown[0].Counts-shown[1].Counts) > 0.05 {
			t.Errorf("beside another table, they should share the self weight: %+v\n%+v", c, shown)
		}
	})
}

func TestAnAppsErrorsDoNotEraseItsScore(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, app := teamWithApp(t)
		app.isBroken.Store(true)
		teach(t, ana, patients(60, 9, "0", "1"))
		before := settledWeights(t, ana).Members[2]
		app.isFailing.Store(true)
		teach(t, ana, patients(2, 10, "0", "1"))
		if cy := settledWeights(t, ana).Members[2]; !cy.IsMuted || cy.Counted != before.Counted {
			t.Errorf("it was %+v, and is %+v", before, cy)
		}
	})
}

func TestAnAppThatBrokeWhileTheNodeWasOffIsRechecked(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root, app := t.TempDir(), &changingApp{}
		nodes := runAll(t, root, clinic(t, "ana", 80), clinic(t, "bo", 80), node.Config{Name: "cy", Model: app})
		settledWeights(t, nodes[0])
		nodes[0].Close()
		app.isBroken.Store(true)
		if cy := settledWeights(t, run(t, root, clinic(t, "ana", 80), nodes[1])).Members[2]; !cy.IsMuted {
			t.Errorf("%+v", cy)
		}
	})
}

func TestAnAppIsRecheckedDuringUseButNotWhileIdle(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, app := teamWithApp(t)
		settledWeights(t, ana)
		app.isBroken.Store(true)
		app.rows.Store(0)
		time.Sleep(6 * time.Minute)
		if app.rows.Load() != 0 {
			t.Errorf("an idle team sent %d rows", app.rows.Load())
		}
		reply(t, ana, illPatient)
		if cy := settledWeights(t, ana).Members[2]; !cy.IsMuted {
			t.Errorf("%+v", cy)
		}
		app.rows.Store(0)
		for range 10 {
			reply(t, ana, illPatient)
		}
		if settledWeights(t, ana); app.rows.Load() != 10 {
			t.Errorf("ten more predictions sent %d rows", app.rows.Load())
		}
	})
}

func TestRechecksOfNondeterministicAppAreLimited(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, app := teamWithApp(t)
		app.isRandom.Store(true)
		teach(t, ana, patients(100, 9, "0", "1"))
		settledWeights(t, ana)
		label := func(seeds ...uint64) int64 {
			app.rows.Store(0)
			for _, seed := range seeds {
				teach(t, ana, patients(1, seed, "0", "1"))
				settledWeights(t, ana)
			}
			return app.rows.Load()
		}
		if first := label(10, 11, 12, 13, 14, 15); first > 6*(106+16+2*5) { // labelled rows, centroids and rechecks
			t.Errorf("the first labels sent %d rows", first)
		}
		if later := label(16, 17, 18, 19); later != 4 {
			t.Errorf("four later labels sent %d rows", later)
		}
	})
}

func TestNotConfidentIfHeaviestVoterIsSuspect(t *testing.T) {
	simulation.RunCase(t, "another unit", func(t *simulation.T) {
		ana := owner(t, "ana", houseTable(houses(60, 1), 1))
		ana.For = api.ForAnyone
		asker := runAll(t, t.TempDir(), ana, owner(t, "bo", houseTable(houses(1200, 2), 2.2)))[0]
		settledWeights(t, asker)
		if c := reply(t, asker, "area=100&year=1990"); c.Clear || !strings.HasPrefix(c.Doubt, "bo has the most weight") {
			t.Errorf("%s: %q", c.Summary, c.Doubt)
		}
	})
	simulation.RunCase(t, "an app that ignores its input", func(t *simulation.T) {
		n := start(t, t.TempDir(), "ana", &changingApp{ignoresInput: true})
		if c := reply(t, n, illPatient); c.Clear || !strings.Contains(c.Doubt, "ignore its input") {
			t.Errorf("%s: %q", c.Summary, c.Doubt)
		}
	})
}

func TestShownWeightsAreThoseThatVote(t *testing.T) {
	simulation.RunCase(t, "without a table", func(t *simulation.T) {
		ana := clinic(t, "ana", 40)
		ana.Table = nil
		n := runAll(t, t.TempDir(), ana, clinic(t, "bo", 360))[0]
		if shown := settledWeights(t, n).Members[0].Counts; math.Abs(shown-0.1) > 0.01 {
			t.Errorf("a tenth of the rows has the weight %v", shown)
		}
	})
	simulation.RunCase(t, "with fixed weights", func(t *simulation.T) {
		ana := clinic(t, "ana", 40)
		ana.Weights = api.FixedWeights{"bo": 3}
		w := settledWeights(t, runAll(t, t.TempDir(), ana, clinic(t, "bo", 40))[0])
		if bo := w.Members[1]; bo.Counts != 0.75 || bo.Weight != 0.75 || w.Reason != api.FixedReason {
			t.Errorf("%+v", w)
		}
	})
	simulation.RunCase(t, "on a file that an app may have seen", func(t *simulation.T) {
		ana, _ := teamWithApp(t)
		voting := settledWeights(t, ana).Members[2].Counts
		e := onFile(t, ana, patients(80, 'a', "0", "1"))
		cy := e.Members[slices.IndexFunc(e.Members, func(s api.Score) bool { return s.Name == "cy" })]
		if voting < 0.2 || math.Abs(cy.Counts-voting) > 0.01 || cy.AtMost == nil || cy.Rank != 0 {
			t.Errorf("it votes with %v, and is shown as %+v", voting, cy)
		}
	})
}

func TestAFaultyLenderIsMutedBesideAMemberThatDoesNotLend(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		cy := lending(t, noisyClinic(t, "cy", 400))
		ana := runAll(t, t.TempDir(), clinic(t, "ana", 80), clinic(t, "bo", 80), cy)[0]
		time.Sleep(time.Minute) // for the copy to arrive
		for _, m := range settledWeights(t, ana).Members {
			if m.IsMuted != (m.Name == "cy") {
				t.Errorf("%+v", m)
			}
		}
	})
}
