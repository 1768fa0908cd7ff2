package node

import (
	"context"

	"caucus/cluster"
	"caucus/cluster/nearby"
	"caucus/node/api"
)

// nearby returns where teammates may be: on this machine, and, if network is not nil, in the same
// network. Who is really a teammate is for the cluster to find out.
func (n *Node) nearby(network *nearby.Network, joins bool) func(context.Context) []string {
	return func(ctx context.Context) (urls []string) {
		if joins && !cluster.HasMembers(n.folder) {
			return nil // the team's token comes with the first member
		}
		running, _ := api.SavedRunning(n.machine) // without the folder there is still the network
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
