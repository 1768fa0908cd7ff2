package node_test

import (
	"testing"

	"caucus/internal/must"
	"caucus/node"
	"caucus/node/model/upstream"
	"caucus/tests/simulation"
)

// Yesterday's port is free, but the model server that is still starting will need it.
func TestThePortOfTheModelServerStaysFree(t *testing.T) {
	simulation.Run(t, testThePortOfTheModelServerStaysFree)
}

func testThePortOfTheModelServerStaysFree(t *simulation.T) {
	root := t.TempDir()
	yesterday := start(t, root, "ana", passengers(0, "Age"))
	yesterday.Close()
	url := "http://" + addressOf(yesterday) + "/score"
	server, err := upstream.Open(t.Context(), url, upstream.Options{Machine: t.Local.Machine})
	must.NoError(t, err)
	if today := run(t, root, node.Config{Name: "ana", Model: server, ServerURL: url, Listen: "127.0.0.1:"}); today.URL() == yesterday.URL() {
		t.Errorf("the node has taken %s, and asks itself", today.URL())
	}
}
