package agent_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// patients is visits with a person column that is recognised.
func patients() []string {
	lines := visits()
	lines[0] = strings.Replace(lines[0], "nr", "patient_id", 1)
	return lines
}

// guestsVote returns the vote that a guest of p sees from a member's lent copy, for a patient.
func (p *person) guestsVote(member, id string) string {
	body := strings.NewReader(`{"features": {"patient_id": "` + id + `", "pulse": 70}, "wait": "all"}`)
	_, reply, err := p.Send("POST /consensus", body, "Authorization", "")
	must.NoError(p.T, err)
	var answer api.Consensus
	must.NoError(p.T, json.Unmarshal([]byte(reply), &answer))
	for _, vote := range answer.Votes {
		if vote.Name == member && !vote.Copy.IsZero() {
			return vote.Label
		}
	}
	return ""
}

func TestOnlyTheOwnerCanLookAPersonUpInAModelFile(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo")
		lines := []string{"patient_id,pulse,stays"}
		for i := range 240 {
			lines = append(lines, fmt.Sprintf("P%d,%d,%t", i/20, 60+i%20, i/20%2 == 0))
		}
		table := ana.write("t.csv", lines)
		whole, err := dataset.Open(table, dataset.Options{Person: dataset.NoPersons})
		must.NoError(ana.T, err)
		model, err := train.New(t.Context(), whole, train.Options{Kind: "linear", Save: true})
		must.NoError(ana.T, err)
		var file bytes.Buffer
		must.NoError(ana.T, model.Save(&file))
		must.WriteFile(ana.T, ana.path("ids.caucus"), file.Bytes())
		bo.serve(bo.write("own.csv", lines[:200]), "--model=bayes")

		for _, args := range [][]string{{"--join", bo.link().String()}, {"--data", table, "--label=stays"}} {
			ana.serve(append(args, "--model-file", ana.path("ids.caucus"), "--lend")...)
			bo.cardOf(ana)
			bo.until("the lent copy votes", func() bool { return bo.guestsVote("ana", "P0") != "" })
			if first, second := bo.guestsVote("ana", "P0"), bo.guestsVote("ana", "P1"); first != second {
				t.Errorf("with %v, a guest of bo gets %q and %q from ana's copy", args, first, second)
			}
			for name, c := range map[string]struct {
				asker          *person
				path, password string
				findsPerson    bool
			}{
				"the owner":  {ana, "/predict", ana.Password, true},
				"a guest":    {ana, "/predict", "", false},
				"a teammate": {bo, fmt.Sprint("/via/", ana.members().Self, "/predict"), bo.Password, false},
			} {
				label := func(id string) string {
					body := strings.NewReader(`{"features": {"patient_id": "` + id + `", "pulse": 70}}`)
					_, reply, err := c.asker.Send("POST "+c.path, body, "Authorization", strings.TrimSuffix("Bearer "+c.password, "Bearer "))
					must.NoError(ana.T, err)
					var prediction struct{ Label string }
					must.NoError(ana.T, json.Unmarshal([]byte(reply), &prediction))
					return prediction.Label
				}
				if first, second := label("P0"), label("P1"); first == "" || (first != second) != c.findsPerson {
					t.Errorf("with %v, %s gets %q and %q", args, name, first, second)
				}
			}
		}
	})
}

func TestPersonNoneEndsWithItsTableAndReachesNoTeammate(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo").serve()
		usesID := func() bool {
			return slices.Contains(ml.Names(replyOf[api.Card](ana, "GET /card", "").Columns), "patient_id")
		}
		ana.serve(ana.write("t.csv", patients()), "--model=tree", "--person=none", "--join", bo.link().String())
		card := bo.cardOf(ana.serve())
		if !usesID() || card.Columns[card.Find("patient_id")].HasRange() {
			t.Errorf("after a restart, bo has the columns %+v", card.Columns)
		}
		ana.want(200, "With --person none, ids such as patient_id may be features", "GET /privacy", "")
		if line := ana.members().Invitation; strings.Contains(line, "--person") {
			t.Errorf("the invitation is %s", line)
		}
		if card := bo.cardOf(ana.serve(ana.write("next.csv", patients()))); usesID() || !card.StatesPersons {
			t.Errorf("with the next table, bo has the columns %+v", card.Columns)
		}
		if report := ana.want(200, "patient_id seems to identify persons", "GET /privacy", ""); strings.Contains(report, "--person, ") {
			t.Errorf("the report says that --person is on: %s", report)
		}
	})
}

func TestPersonNoneEndsWhenItsFileIsOverwritten(t *testing.T) {
	renamed := func(old, name string) []string {
		lines := patients()
		lines[0] = strings.Replace(lines[0], old, name, 1)
		return lines
	}
	for name, c := range map[string]struct {
		next   []string
		usesID bool
	}{
		"with fewer rows":            {patients()[:len(patients())-8], true},
		"with another target":        {renamed("stays", "rich"), false},
		"with another id":            {renamed("patient_id", "record_id"), false},
		"with another person column": {renamed("patient_id", "customer_id"), false},
	} {
		t.Run(name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				ana := newPerson(t, "ana")
				ana.serve(ana.write("t.csv", patients()), "--model=tree", "--person=none")
				ana.write("t.csv", c.next)
				for range 2 {
					columns := ml.Names(replyOf[api.Card](ana.serve(), "GET /card", "").Columns)
					if slices.ContainsFunc(columns, dataset.IsIDName) != c.usesID {
						t.Errorf("the features are %v", columns)
					}
				}
			})
		})
	}
}

func TestPersonNoneLastsBesideAnIgnoredName(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		lines := patients()
		lines[0] = strings.Replace(lines[0], "ward", "user", 1)
		ana.serve(ana.write("t.csv", lines), "--model=tree", "--person=none", "--ignore=user")
		if card := replyOf[api.Card](ana.serve(), "GET /card", ""); card.Find("patient_id") < 0 {
			t.Errorf("the features are %v", ml.Names(card.Columns))
		}
	})
}
