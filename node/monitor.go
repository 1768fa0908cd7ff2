package node

import (
	"context"

	"caucus/ml"
	"caucus/node/team"
)

// monitorModelServer tells the team when this node's model server, if it has one, goes down or comes back.
func monitorModelServer(t *team.Team) {
	model, ok := t.CurrentView().Self.Model.(ml.External)
	if !ok {
		return
	}
	announce := func(isDown bool) {
		current, ok := t.CurrentView().Self.Model.(ml.External) // adopting a teammate's names replaces the model
		if ok && !isDown {
			current.ForgetOutage()
		}
		t.Cluster.SetModelDown(isDown)
	}
	t.Go(func(ctx context.Context) { model.Monitor(ctx, announce) })
}
