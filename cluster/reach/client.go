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

// cloudCredentials lists cloud metadata services, which give the machine's credentials to any local program. The usual one,
// 169.254.169.254, is already refused as link-local.
var cloudCredentials = []netip.Addr{
	netip.MustParseAddr("fd00:ec2::254"),   // AWS
	netip.MustParseAddr("100.100.100.200"), // Alibaba
	netip.MustParseAddr("168.63.129.16"),   // Azure
}

// checkAddress guards against server-side request forgery (SSRF): it refuses addresses where no node can be. Loopback and
// private addresses are allowed, since teammates may share a machine or network. That risk is small: a member that supplies
// a URL chooses only where a GET request goes. It cannot choose the method or body, and never sees the response.
func checkAddress(_, address string, _ syscall.RawConn) error {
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

// Dialer returns a dialer for addresses supplied by other members. It checks the address after DNS resolution, so a host
// name cannot hide a forbidden one.
func Dialer() *net.Dialer {
	return &net.Dialer{Timeout: 5 * time.Second, Control: checkAddress, KeepAliveConfig: machine.KeepAlive}
}

// newClient returns a client for URLs supplied by other members. It follows no redirects, and uses no proxy, which would
// bypass the dialer's address check.
func newClient(m *machine.Machine) *http.Client {
	transport := m.Transport(Dialer())
	transport.Proxy, transport.MaxResponseHeaderBytes = nil, 16<<10
	return &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}
