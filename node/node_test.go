package node_test

import (
	"encoding/json"
	"strings"
	"testing"

	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestMembersWithDifferentFeaturesAndClassesVote(t *testing.T) {
	simulation.Run(t, testMembersWithDifferentFeaturesAndClassesVote)
}

func testMembersWithDifferentFeaturesAndClassesVote(t *simulation.T) {
	root := t.TempDir()
	ana := start(t, root, "ana", passengers(1, "Age", "Sex"))
	start(t, root, "bo", passengers(1, "Age", "FamilySize"), ana)
	cy := passengers(0, "Age")
	cy.card.Labels = []string{"no", "perhaps", "yes"}
	start(t, root, "cy", cy, ana)
	di := passengers(0, "Age")
	di.abstain = "Age is far from all that it knows"
	start(t, root, "di", di, ana)
	other := passengers(0, "Age")
	other.card.Target = "Fare"
	start(t, root, "ed", other, ana)

	eventually(t, "yes ok 3/4: 2 of 4 predict yes, cy predicts no; di abstains", consensus(ana, "Age=29&Sex=1"))
	var reply api.Consensus
	json.Unmarshal([]byte(get(ana, "/consensus?wait=all&Age=29&Sex=1")), &reply)
	if bo := reply.Votes[1]; *bo.Read != 0.5 || bo.Weight != 0.2 || reply.Votes[2].Read != nil {
		t.Errorf("bo could read half of what it needs, and cy all: %+v", reply.Votes)
	}
	if *reply.Prediction != 2 { // the labels are no, perhaps, yes
		t.Errorf("the index is %v", *reply.Prediction)
	}
	members, err := clientOf(ana).Members(t.Context())
	if err != nil || len(members.Members) != 5 {
		t.Fatal(members, err)
	}
	if ed := members.Members[4]; ed.State != api.OtherTask || ed.Reason != "it predicts Fare, and this node Survived. Both need the same target" {
		t.Errorf("ed: %+v", ed)
	}
}

func TestMembersReconnectAfterRestartWithoutLink(t *testing.T) {
	simulation.Run(t, testMembersReconnectAfterRestartWithoutLink)
}

func testMembersReconnectAfterRestartWithoutLink(t *simulation.T) {
	root := t.TempDir()
	ana := start(t, root, "ana", passengers(1, "Age"))
	bo := start(t, root, "bo", passengers(1, "Age"), ana)
	cy := start(t, root, "cy", passengers(1, "Age"), bo)
	eventually(t, "yes ok 3/3: all 3 predict yes", consensus(cy, "Age=29"))
	for _, n := range []*running{ana, bo, cy} {
		n.Close()
	}
	// Any two find each other, without a link.
	cy = startAt(t, addressOf(cy), root, "cy", passengers(1, "Age"))
	bo = startAt(t, addressOf(bo), root, "bo", passengers(1, "Age"))
	eventually(t, "yes ok 2/2: all 2 predict yes", consensus(bo, "Age=29"))
	eventually(t, "yes ok 2/2: all 2 predict yes", consensus(cy, "Age=29"))
}

func TestAFailedStartSaysWhy(t *testing.T) { simulation.Run(t, testAFailedStartSaysWhy) }

func testAFailedStartSaysWhy(t *simulation.T) {
	n := start(t, t.TempDir(), "ana", passengers(1, "Age"))
	_, err := node.Start(t.Context(), node.Config{Machine: t.Local.Machine, Model: passengers(1, "Age"), Listen: addressOf(n)})
	if err == nil || !strings.Contains(err.Error(), "choose another address with --listen") {
		t.Errorf("got %v", err)
	}
}
