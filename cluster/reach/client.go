package reach

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"caucus/cluster/machine"
)

// Clouds give a machine's credentials to every program on it that asks one of these. Most
// clouds use 169.254.169.254, which is link-local.
var cloudCredentials = []netip.Addr{
	netip.MustParseAddr("fd00:ec2::254"),   // AWS
	netip.MustParseAddr("100.100.100.200"), // Alibaba
	netip.MustParseAddr("168.63.129.16"),   // Azure
}

// allowed refuses addresses at which no node can be, although a member says so. Loopback and
// private addresses are allowed: teammates on one machine or in one network are there. This is
// enough because a member chooses only where a GET request goes. It cannot choose another
// method or a body, and it never sees the answer.
func allowed(_, address string, _ syscall.RawConn) error {
	a, err := netip.ParseAddrPort(address)
	if err != nil {
		return err
	}
	ip := a.Addr().Unmap()
	if !ip.IsGlobalUnicast() && !ip.IsLoopback() || slices.Contains(cloudCredentials, ip) {
		return fmt.Errorf("%s is not an address of a node", ip)
	}
	return nil
}

// Dialer connects to addresses that other members told this node. Its Control runs after a name was resolved, so a
// name cannot hide an address.
func Dialer() *net.Dialer {
	return &net.Dialer{Timeout: 5 * time.Second, Control: allowed, KeepAliveConfig: machine.KeepAlive}
}

// newClient returns a client for URLs that other members told this node. It follows no redirects, and uses no proxy,
// which would connect without asking the dialer.
func newClient(m *machine.Machine) *http.Client {
	transport := m.Transport(Dialer())
	transport.Proxy, transport.MaxResponseHeaderBytes = nil, 16<<10
	return &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}
