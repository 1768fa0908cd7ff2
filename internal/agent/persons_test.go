package agent_test

import (
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// patients is visits with a person column that is recognised.
func patients() []string {
	lines := visits()
	lines[0] = strings.Replace(lines[0], "nr", "patient_id", 1)
	return lines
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
		if line := ana.members().Invitation; strings.Contains(line, "--person") {
			t.Errorf("the invitation is %s", line)
		}
		if card := bo.cardOf(ana.serve(ana.write("next.csv", patients()))); usesID() || !card.StatesPersons {
			t.Errorf("with the next table, bo has the columns %+v", card.Columns)
		}
	})
}
