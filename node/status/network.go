package status

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"caucus/cluster"
	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/internal/phrase"
	"caucus/node/api"
)

// Addresses say how a node is reached from the Internet.
type Addresses interface {
	PublicURL() string    // returns "" if there is none
	HasTunnel() bool      // reports whether the node has a tunnel of its own, open or not
	TunnelProblem() error // returns why that is down, or nil
}

// A Network says whether others can reach a node.
type Network struct {
	Cluster   *cluster.Cluster
	Machine   *machine.Machine
	Addresses Addresses
	LocalPort int

	// RestartCommand returns the shell command that restarts the node with one setting changed.
	RestartCommand func(setting, value string) string
}

// withTunnel returns the command that starts the node with an address on the Internet.
func (n *Network) withTunnel() string { return n.RestartCommand("tunnel", "srv.us") }

// isLocalOnly reports whether the node has no address on the Internet, and is not trying to get one.
func (n *Network) isLocalOnly() bool {
	return n.Addresses.PublicURL() == "" && !n.Addresses.HasTunnel()
}

// usesTeammatesTunnel reports whether the node's join link leads to another member.
func (n *Network) usesTeammatesTunnel() bool { return n.Cluster.Link().URL != n.Cluster.Self().URL }

// TunnelNote says that the tunnel is open, or why it is not. Without a tunnel it returns "".
func (n *Network) TunnelNote() string {
	if !n.Addresses.HasTunnel() {
		return ""
	}
	if problem := n.Addresses.TunnelProblem(); problem != nil {
		return fmt.Sprintf("The tunnel is NOT open: %v\nThis node keeps trying.", problem)
	}
	const text = "The tunnel is open: anyone on the Internet can query %s\nTo close it, press Ctrl-C and run: %s"
	return fmt.Sprintf(text, n.Addresses.PublicURL(), n.RestartCommand("tunnel", ""))
}

// outsideContainer says how others reach a node in a container. It names no command, since a file usually starts it.
const outsideContainer = "Others need a tunnel (--tunnel srv.us), " +
	"or a published port (--public-url http://HOST:PORT). In Compose, set CAUCUS_TUNNEL or CAUCUS_PUBLIC_URL."

// LinkNote returns a warning if some teammates may be unable to use the join link, and otherwise "".
func (n *Network) LinkNote() string {
	if !n.Machine.InContainer || n.usesTeammatesTunnel() {
		return ""
	}
	if strings.HasPrefix(n.Cluster.Link().URL, "http://") && n.isLocalOnly() {
		return "This node runs in a container, so only other containers can use this link. " + outsideContainer
	}
	return ""
}

// check tests whether teammates can reach the node. Without a public URL, it cannot tell whether a firewall blocks them.
func (n *Network) check(ctx context.Context, teammates presence) api.Finding {
	url := n.Addresses.PublicURL()
	local := n.Cluster.Self().URL
	tunnelProblem := n.Addresses.TunnelProblem()
	isLoopback := strings.HasPrefix(local, "http://127.0.0.1:")
	switch {
	case tunnelProblem != nil:
		return canReach.failed("Not from other networks: the tunnel is not open.", tunnelProblem.Error())
	case url != "":
		return n.checkPublicURL(ctx, url)
	case !teammates.isAlone():
		return canReach.passed("Yes. Connected: "+phrase.First(teammates.online, 3)+".", "")
	case isLoopback && n.Machine.Address().IsLoopback():
		const do = "Connect it to a network. The node needs no restart."
		return canReach.failed("No. This machine has no network connection.", do)
	case isLoopback:
		do := "To let others in, restart it with: " + n.RestartCommand("listen", ":"+strconv.Itoa(n.LocalPort))
		return canReach.failed("No. This node listens only on the loopback interface.", do)
	case n.LinkNote() != "":
		return canReach.failed("No. Only other containers can.", outsideContainer)
	}
	do := "For other networks, restart it with a tunnel: " + n.withTunnel()
	return canReach.passed("On your local network, yes, unless a firewall blocks them: "+local, do)
}

// checkPublicURL calls the node at its public URL, as a client and as a teammate would.
func (n *Network) checkPublicURL(ctx context.Context, url string) api.Finding {
	if problem := reach.Check(ctx, n.Machine, url); problem != "" {
		do := "Restart your tunnel. If its URL has changed, set it once: " + n.RestartCommand("public-url", "NEW")
		if n.Addresses.HasTunnel() {
			do = "A new address may need a minute. " +
				"Your own SSH server needs GatewayPorts clientspecified, and the port open in its firewall."
		}
		return canReach.failed(fmt.Sprintf("No. %s does not reach this node: %s.", url, problem), do)
	}
	if err := n.Cluster.Joiner.CheckAddress(ctx, url); err != nil {
		const do = "The tunnel or proxy must lead to this node, and pass WebSockets for /gossip. " +
			"For nginx, use configs/nginx/caucus.conf."
		return canReach.failed("No. HTTP requests arrive, but teammates cannot join: "+err.Error()+".", do)
	}
	return canReach.passed("Yes, from everywhere: "+url, "")
}
