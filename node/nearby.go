package node

import (
	"context"

	"caucus/cluster"
	"caucus/cluster/nearby"
	"caucus/node/api"
)

// nearby returns a function that lists the URLs of other nodes on this machine and, if network is not nil, in the local
// network. The cluster's handshake decides which of them are teammates.
func (n *Node) nearby(network *nearby.Network, joins bool) func(context.Context) []string {
	return func(ctx context.Context) (urls []string) {
		if joins && !cluster.HasMembers(n.folder) {
			return nil // before its first join, the node lacks the team's token
		}
		running, _ := api.SavedRunning(n.machine) // ignore the error: mDNS may still find teammates
		for _, r := range running {
			if r.URL != n.url {
				urls = append(urls, r.URL)
			}
		}
		if network != nil {
			urls = append(urls, network.Find(ctx)...)
		}
		return urls
	}
}
