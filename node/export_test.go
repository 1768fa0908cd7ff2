package node

import (
	"context"

	"caucus/cluster/identity"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/server"
	"caucus/node/team"
)

// StartCore starts a node without add-ons, which does not validate its members either.
func StartCore(ctx context.Context, c Config) (*Node, error) {
	return start(ctx, c, func(n *Node, _ Config, _ *server.Server) error {
		n.addOns = noAddOns
		return nil
	})
}

var noAddOns = addOnStatus{
	overBaseline:   func() (metric.Lead, bool) { return metric.Lead{}, false },
	adoptNames:     func(context.Context, *team.View) {},
	namesNote:      func() (string, bool) { return "", false },
	labels:         func() api.Labels { return api.Labels{} },
	mayHoldCopy:    func(identity.ID) bool { return false },
	newTableNote:   func() string { return "" },
	teamHasHandOut: func() bool { return false },
}
