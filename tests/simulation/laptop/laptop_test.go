//go:build full || bench

package laptop_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"caucus/cmd/caucus/agent"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// The scenarios assume that a record has all that leaves, so here something must be in it.
func TestTrafficRecorderSeesInputRowBeforeEncryption(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := laptop.New(t, "ana"), laptop.New(t, "bo")
		bo.Prepare = func(p *simulation.Process, _ *agent.Host) { p.Record() }
		table := filepath.Join(t.TempDir(), "table.csv")
		must.WriteFile(t, table, "colour,ripe\n"+strings.Repeat("red,yes\ngreen,no\n", 20))
		must.NoError(t, ana.Serve(table, "--model", "tree"))
		team, _ := ana.API().Members(t.Context())
		must.NoError(t, bo.Serve(table, "--model", "tree", "--join", team.JoinLink))
		for _, here := range []bool{true, false} {
			row := api.Features{List: ml.Row{ml.Text("planted")}}
			if _, err := bo.API().Consensus(t.Context(), row, api.Options{Wait: "all", Here: here}); err != nil {
				t.Fatal(err)
			}
			if hasLeft := bytes.Contains(bytes.Join(bo.Program.Sent(), nil), []byte("planted")); hasLeft == here {
				t.Errorf("with here=%t, the value has left: %t", here, hasLeft)
			}
		}
	})
}

func TestAKilledMemberIsOffline(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := laptop.New(t, "ana"), laptop.New(t, "bo")
		ana.Serve()
		team, _ := ana.API().Members(t.Context())
		bo.Serve("--join", team.JoinLink)
		bo.Kill()
		time.Sleep(time.Minute) // takes no real time
		if team, _ = ana.API().Members(t.Context()); len(team.Members) != 2 || team.Members[1].State != api.Offline {
			t.Error(team.Members, ana.Terminal())
		}
	})
}

func TestANodeLeavesThePortOfItsLinkToATeammateOnTheSameMachine(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo, cy := laptop.New(t, "ana"), laptop.New(t, "bo"), laptop.New(t, "cy")
		bo.Host, bo.Browser = ana.Host, ana.Browser
		cy.Serve()
		team, _ := cy.API().Members(t.Context())
		ana.Serve("--name", "ana", "--join", team.JoinLink)
		bo.Serve("--name", "bo", "--join", team.JoinLink)
		team, _ = ana.API().Members(t.Context())
		ana.Stop()
		bo.Stop()
		bo.Serve("--name", "bo", "--listen", ":5001") // bo takes ana's port for one run
		bo.Stop()
		bo.Serve("--name", "bo", "--listen", ":", "--join", team.JoinLink)
		if err := ana.Serve("--name", "ana", "--listen", ":5001"); err != nil {
			t.Error(err, bo.Terminal())
		}
	})
}

func TestCrashDuringLeaveLeavesNoMemberMissing(t *testing.T) {
	for write := 1; write <= 4; write++ {
		simulation.RunCase(t, fmt.Sprint("at write ", write), func(t *simulation.T) {
			ana, bo := laptop.New(t, "ana"), laptop.New(t, "bo")
			ana.Serve()
			team, _ := ana.API().Members(t.Context())
			bo.Serve("--join", team.JoinLink)
			time.Sleep(time.Minute)
			ana.CrashAtWrite(write)
			ana.Send("POST /leave", nil)
			ana.Kill()
			ana.CrashAtWrite(0)
			ana.Serve()
			time.Sleep(time.Minute)
			answer, err := ana.API().Consensus(t.Context(), api.Features{List: ml.Row{ml.Number(5), ml.Number(3), ml.Number(1), ml.Number(0)}}, api.Options{})
			if err != nil || len(answer.Missing) > 0 {
				t.Error(err, answer.Missing, ana.Terminal())
			}
		})
	}
}
