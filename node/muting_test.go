package node_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node"
	"caucus/node/addon/pack"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/tests/simulation"
)

// clinic is a node whose table has the right classes, and swappedClinic one that has mixed them up.
func clinic(t testing.TB, name string, rows int) node.Config {
	c := owner(t, name, patients(rows, uint64(name[0]), "0", "1"))
	c.For = api.ForAnyone
	return c
}

// noisyClinic has random classes, so it is useless, but its classes do not look swapped.
func noisyClinic(t testing.TB, name string, rows int) node.Config {
	random := rand.New(rand.NewPCG(1, 1))
	csv := "age,sugar,state\n"
	for range rows {
		csv += fmt.Sprintf("%d,%.3f,%d\n", 20+random.IntN(60), 4+5*random.Float64(), random.IntN(2))
	}
	return owner(t, name, csv)
}

// settledWeights returns the node's weights once nothing changes any more.
func settledWeights(t testing.TB, n *running) api.Weights {
	t.Helper()
	time.Sleep(20 * time.Second)
	w, err := clientOf(n).Weights(t.Context())
	if err != nil || w.Worth.State == api.Measuring {
		t.Fatal(w, err)
	}
	return w
}

const illPatient = "age=50&sugar=8.5"

func checkPackVotesAlike(t *simulation.T, n *running) {
	t.Helper()
	packed, err := clientOf(n).Pack(t.Context())
	must.NoError(t, err)
	model, err := pack.Read(packed.File)
	must.NoError(t, err)
	live := reply(t, n, illPatient)
	for j, v := range reply(t, start(t, t.TempDir(), "file", model), illPatient).Votes {
		if math.Abs(v.Weight-live.Votes[j].Weight) > 1e-9 {
			t.Errorf("%s has the weight %v in the pack, and %v in the team", v.Name, v.Weight, live.Votes[j].Weight)
		}
	}
}

func TestAUselessMemberWithManyRowsIsMutedAndNamed(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana := lending(t, clinic(t, "ana", 80))
		nodes := runAll(t, root, ana, lending(t, clinic(t, "bo", 80)), lending(t, noisyClinic(t, "cy", 1600)))
		w := settledWeights(t, nodes[0])
		if cy := w.Members[2]; !cy.IsMuted || cy.Counts > 0.001 || !strings.Contains(fmt.Sprint(w.Notes), "Brier loss") {
			t.Errorf("the owner sees %+v", w)
		}
		isHint := func(n note.Note) bool { return n.Severity == note.IsHint }
		if shown := slices.DeleteFunc(w.NoteList(), isHint); !strings.Contains(shown.Join(), "Brier loss") {
			t.Errorf("without --verbose, the owner sees only %q", shown.Texts())
		}
		c := reply(t, nodes[0], illPatient)
		notes := fmt.Sprint(c.Notes)
		if c.Votes[2].Weight > 0.001 || !strings.Contains(notes, "cy is muted") || strings.ContainsAny(notes, "0123456789") {
			t.Errorf("a guest sees the weight %v, and %s", c.Votes[2].Weight, notes)
		}
		if c := reply(t, nodes[0], illPatient+"&method=soft"); strings.Contains(fmt.Sprint(c.Notes), "muted") {
			t.Errorf("equal weights have the notes %v", c.Notes)
		}
		for _, e := range []api.Evaluation{scoreboard(t, nodes[0], 3), onFile(t, nodes[0], patients(10, 9, "0", "1"))} {
			all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(w.Notes, e.Notes))))
			if strings.Count(fmt.Sprint(all), "cy is muted") != 1 || strings.Count(fmt.Sprint(e.Notes), "--trust cy") != 1 {
				t.Errorf("the weights have the notes %q, and the evaluation %q", w.Notes, e.Notes)
			}
		}
		checkPackVotesAlike(t, nodes[0])

		nodes[0].Close()
		ana.Trust = []string{"cy"}
		trusting := run(t, root, ana)
		if cy := settledWeights(t, trusting).Members[2]; cy.IsMuted || cy.Counts < 0.3 {
			t.Errorf("with --trust: %+v", cy)
		}
	})
}
