package privacy_test

import (
	"fmt"
	"testing"

	"caucus/cluster"
	"caucus/node/api"
	"caucus/node/privacy"
	"caucus/tests/simulation"
)

func TestGateRejectsContentWithoutPrivacyRule(t *testing.T) {
	simulation.Run(t, testGateRejectsContentWithoutPrivacyRule)
}

func testGateRejectsContentWithoutPrivacyRule(t *simulation.T) {
	bo := newWitness(t, start(t, lab(t, "ana", patients(1, 60))))
	c, ana := bo.team.Cluster, bo.team.Refresh().Members[1].ID
	bo.gate.Store(new(privacy.OpenCounter(c, bo.team.Folder).Gate(privacy.Switches{}, bo.team)))

	for _, content := range []cluster.Content{nil, cluster.SingleItem("secrets")} {
		topic := cluster.Topic{Name: "labels", Request: content}
		_, err := c.Ask(t.Context(), ana, topic, nil)
		has(t, fmt.Sprint(err), "no privacy rule allows")
		_, err = c.Fetch(t.Context(), ana, topic, nil)
		has(t, fmt.Sprint(err), "no privacy rule allows")
	}
	_, err := c.Ask(t.Context(), ana, cluster.Topic{Name: "labels", Request: cluster.SingleItem(api.SentNothing)}, nil)
	check(t, err)
}
