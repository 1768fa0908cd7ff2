package privacy_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/internal/must"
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
		topic := cluster.Topic{Name: "card", Request: content}
		_, err := c.Ask(t.Context(), ana, topic, nil)
		has(t, fmt.Sprint(err), "no privacy rule allows")
		_, err = c.Fetch(t.Context(), ana, topic, nil)
		has(t, fmt.Sprint(err), "no privacy rule allows")
	}
	_, err := c.Ask(t.Context(), ana, cluster.Topic{Name: "card", Request: cluster.SingleItem(api.SentNothing)}, nil)
	must.NoError(t, err)
}

func TestGateGuardsTrainingRows(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		privacy.Switches
		forwards bool
		want     string
	}{
		"with the setting":    {Switches: privacy.Switches{SendsRows: true}, want: "<nil>"},
		"without the setting": {want: "does not send"},
		"with --here":         {Switches: privacy.Switches{SendsRows: true, Here: true}, want: "keeps its rows"},
		"to a forwarder":      {Switches: privacy.Switches{SendsRows: true}, forwards: true, want: "does not send"},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := lab(t, "ana", patients(1, 60))
			if c.forwards {
				ana.Model = elsewhere(t, ana.Model)
			}
			bo := newWitness(t, start(t, ana))
			time.Sleep(time.Minute) // until ana's last card is here
			gate := privacy.OpenCounter(bo.team.Cluster, bo.team.Folder).Gate(c.Switches, bo.team)
			_, err := gate(cluster.Message{To: bo.team.Refresh().Members[1].ID, What: api.SentSample})
			has(t, fmt.Sprint(err), c.want)
		})
	}
}

func TestSampleIsCountedAndCannotBeFetched(t *testing.T) {
	simulation.Run(t, testSampleIsCountedAndCannotBeFetched)
}

func testSampleIsCountedAndCannotBeFetched(t *simulation.T) {
	config := lab(t, "ana", patients(1, 210))
	config.SendsRows = true
	config.MinRows = 5
	config.Withheld = []string{"doctor"}
	ana := start(t, config)
	bo := newWitness(t, ana)
	time.Sleep(time.Minute)
	reply, err := bo.team.Cluster.Ask(t.Context(), bo.team.Refresh().Members[1].ID, cluster.Topic{Name: "gain"}, nil)
	var gain api.Gain
	must.NoError(t, cmp.Or(err, json.Unmarshal(reply, &gain)))
	checkRules(t, gain)
	for line := range strings.Lines(bo.askAll()) {
		if strings.HasPrefix(line, askedRows) {
			lacks(t, line, `\bill\b|\bwell\b|Dr `)
		}
	}
	counts := ana.sent("bo")
	if got := bo.counts[askedRows]; got == 0 || got != counts[api.SentSample] || bo.counts[api.SentLabelled] > 0 {
		t.Errorf("bo has got %v, and ana counts %v", bo.counts, counts)
	}
	report := ana.asOwner("GET /privacy")
	has(t, report, "Yes: members get the features of up to 1,000 rows", "stay blank: doctor", "--send-rows=false")
	has(t, report, "training rows, without targets", "rounded to three digits", api.SentGains)
}
