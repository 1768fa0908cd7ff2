//go:build full

package node_test

import (
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/tests/simulation"
)

func retrained(t testing.TB, c node.Config, kind string) node.Config {
	t.Helper()
	model, err := train.New(t.Context(), c.Table, train.Options{Kind: kind})
	must.NoError(t, err)
	c.Model = model
	return c
}

func TestMutingFollowsMemberKeyWhileMajorityIsOffline(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		own, faulty := clinic(t, "ana", 80), noisyClinic(t, "cy", 400)
		nodes := runAll(t, root, own, clinic(t, "bo", 80), faulty)
		ana, cy := nodes[0], nodes[2]
		settledWeights(t, ana)
		nodes[1].Close()

		trusting, renamed := own, faulty
		trusting.Trust = []string{"cy"}
		renamed.DisplayName = "cy-2"
		for _, step := range []struct {
			name    string
			ana, cy node.Config
			isMuted bool
		}{
			{"another own model", retrained(t, own, "tree"), faulty, true},
			{"an own model that is no better", noisyClinic(t, "ana", 80), faulty, true},
			{"trust", trusting, faulty, false},
			{"the end of that trust", own, faulty, true},
			{"another name", own, renamed, true},
			{"another useless model", own, retrained(t, faulty, "bayes"), true},
			{"a good model", own, clinic(t, "cy", 80), false},
		} {
			cy.Close()
			ana.Close()
			ana = run(t, root, step.ana)
			cy = run(t, root, step.cy, ana)
			if got := settledWeights(t, ana).Members[1]; got.IsMuted != step.isMuted {
				t.Errorf("after %s: %+v", step.name, got)
			}
		}
	})
}

// withOptions is like owner, but reads the table with options.
func withOptions(t testing.TB, name, csv string, options dataset.Options) node.Config {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(csv), options)
	must.NoError(t, err)
	return retrained(t, node.Config{Name: name, Table: table}, "linear")
}

func TestMutingEndsWhenItsFeatureIsDropped(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		nodes := runAll(t, root, clinic(t, "ana", 80), clinic(t, "bo", 80), noisyClinic(t, "cy", 400))
		ana := nodes[0]
		settledWeights(t, ana)
		nodes[1].Close()
		for _, options := range []dataset.Options{{Ignore: []string{"sugar"}}, {Drop: []string{"sugar"}}} {
			ana.Close()
			ana = run(t, root, withOptions(t, "ana", patients(80, 'a', "0", "1"), options), nodes[2])
			if got := settledWeights(t, ana).Members[1]; got.IsMuted != (options.Drop == nil) {
				t.Errorf("with %v dropped: %+v", options.Drop, got)
			}
		}
	})
}
