//go:build full

package agent_test

import (
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

func TestBatchIsCompressedAndStopsWaitingForOfflinePeer(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := laptop.New(t, "ana"), laptop.New(t, "bo")
		must.NoError(t, ana.Serve("--model", "tree"))
		team, _ := ana.API().Members(t.Context())
		must.NoError(t, bo.Serve("--model", "tree", "--join", team.JoinLink))
		time.Sleep(10 * time.Second)
		const rows = 1000
		file := api.Table{Options: api.Options{Patient: true}}
		file.CSV = "sepal_length,sepal_width,petal_length,petal_width\n" + strings.Repeat("5.1,3.5,1.4,0.2\n", rows)
		outcome := func() string {
			reply, err := ana.API().PredictTable(t.Context(), file)
			if err != nil || len(reply.Votes) != 2 {
				t.Fatal(reply.Votes, err)
			}
			return reply.Votes[1].Outcome
		}

		before := ana.Traffic().Sent
		if got, sent := outcome(), ana.Traffic().Sent-before; got != api.OK || sent > rows {
			t.Errorf("equal rows are not compressed: %s after %d bytes", got, sent)
		}

		t.Cut(ana.Host, bo.Host)
		frozen := time.Now()
		outcomes := make(chan string, 1)
		go func() { outcomes <- outcome() }()
		for len(team.Members) < 2 || team.Members[1].State != api.Offline {
			time.Sleep(time.Second)
			if team, _ = ana.API().Members(t.Context()); len(team.Members) < 2 || time.Since(frozen) > time.Minute {
				t.Fatalf("bo is not shown as offline: %+v", team.Members)
			}
		}
		select {
		case got := <-outcomes:
			if got != api.Offline {
				t.Errorf("the frozen member has the outcome %s", got)
			}
		case <-time.After(time.Second):
			t.Error("the file still waits for a member that is offline")
		}
	})
}
