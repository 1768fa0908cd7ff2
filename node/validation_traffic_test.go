package node_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/nodetest"
	"caucus/node/team"
	"caucus/tests/simulation"
)

// A member that notes all that it is sent gets nothing from measuring but what the card has told it.
func TestValidationSendsOnlyCentroids(t *testing.T) {
	simulation.Run(t, testValidationSendsOnlyCentroids)
}

func testValidationSendsOnlyCentroids(t *simulation.T) {
	root, bo := t.TempDir(), town(t, "bo", 4)
	n := run(t, root, town(t, "ana", 1))
	spy, heard := spyOn(t, root, n, bo, team.Card{Groups: bo.Groups})
	reliesOnItself(t, n)
	told := spy.Refresh().Members[1]
	for g := range told.Groups.Rows {
		if got, want := <-heard, fmt.Sprint(told.Groups.MeanRow(told.Columns, g)); got != want {
			t.Errorf("it was sent %s, and the card says %s", got, want)
		}
	}
	if len(heard) > 0 || len(spy.Cluster.Records().Records()) > 0 || told.Credit != nil || told.LabelsDigest.Rows > 0 || get(n, "/rounds", nodetest.Password(n.Node)) != "[]\n" {
		t.Errorf("it was sent %d more things, and the card %+v", len(heard), told.Card)
	}
}

// spyOn joins a node with a member that notes all that it is sent.
func spyOn(t *simulation.T, root string, n *running, bo node.Config, card team.Card) (*team.Team, chan string) {
	folder, err := state.OpenFolder(root, bo.Name)
	must.NoError(t, err)
	t.Cleanup(func() { folder.Close() })
	log, nowhere := slog.New(slog.DiscardHandler), func() string { return "" }
	c, err := cluster.New(cluster.Config{Machine: t.Local.Machine, Folder: folder, Local: nowhere, Public: nowhere, Log: log})
	must.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	heard := make(chan string, 1000)
	noting := modeltest.Before(bo.Model, func(_ context.Context, rows []ml.Row) error {
		for _, row := range rows {
			heard <- fmt.Sprint(row)
		}
		return nil
	})
	spy := team.New(c, folder, log, noting, card)
	t.Cleanup(func() { spy.Close() })
	for _, topic := range []string{"labels", "copy", "held-out"} { // all others that carry something
		c.Handle(cluster.Topic{Name: topic}, func(_ context.Context, _ identity.ID, body []byte) ([]byte, error) {
			heard <- topic + string(body)
			return nil, nil
		})
	}
	link := nodetest.Link(t, n.Node)
	must.NoError(t, cmp.Or(c.Start(t.Context()), c.Joiner.Join(t.Context(), link)))
	spy.AwaitCards(t.Context())
	return spy, heard
}
