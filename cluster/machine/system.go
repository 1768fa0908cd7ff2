package machine

import (
	"context"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"time"
)

// KeepAlive is the TCP keep-alive setting between nodes. It can be slow, since sessions ping every 50 s. With Go's default
// of 15 s, the probes were half of a large team's idle traffic.
var KeepAlive = net.KeepAliveConfig{Enable: true, Idle: time.Minute}

// system is the network of the operating system.
type system struct{}

func (system) Listen(address string) (net.Listener, error) {
	config := net.ListenConfig{KeepAliveConfig: KeepAlive}
	return config.Listen(context.Background(), "tcp", address)
}

func (system) Dial(ctx context.Context, d *net.Dialer, address string) (net.Conn, error) {
	return d.DialContext(ctx, "tcp", address)
}

func (system) Lookup(ctx context.Context, name string) ([]netip.Addr, error) {
	return net.DefaultResolver.LookupNetIP(ctx, "ip", name)
}

func (system) Address() netip.Addr {
	ip, card := LANAddress()
	if card == nil {
		ip, _ = bestAddress(netip.Addr.Is6, "[2001:db8::1]:9")
	}
	return ip
}

func (system) Has(ip netip.Addr) bool {
	return slices.ContainsFunc(interfaces(), func(c networkCard) bool { return slices.Contains(c.addresses, ip) })
}

// virtual matches names of network interfaces for VPNs, virtual machines and containers. Teammates in the same Wi-Fi cannot
// use their addresses.
var virtual = regexp.MustCompile(`(?i)^(tun|tap|utun|wg|ppp|zt|br-|docker|veth|virbr|vmnet|vbox|lxc|cni|podman|bridge1)|vethernet|virtual|vmware|vpn|tailscale|zerotier|wireguard|nordlynx|proton`)

// LANAddress returns the IPv4 address that teammates in the same network can use, and its interface. It prefers the
// interface of the default route, unless that is a VPN. Without a network, it returns loopback and nil.
func LANAddress() (netip.Addr, *net.Interface) { return bestAddress(netip.Addr.Is4, "198.51.100.1:9") }

// bestAddress is LANAddress for one version of IP. faraway is an address of that version outside the local network.
func bestAddress(isOfVersion func(netip.Addr) bool, faraway string) (netip.Addr, *net.Interface) {
	best, card, maxPoints := netip.AddrFrom4([4]byte{127, 0, 0, 1}), (*net.Interface)(nil), 0
	var defaultRoute netip.Addr
	if c, err := net.Dial("udp", faraway); err == nil { // finds the default route; a UDP dial sends nothing
		defaultRoute = netip.MustParseAddrPort(c.LocalAddr().String()).Addr()
		c.Close()
	}
	for _, i := range interfaces() {
		for _, ip := range i.addresses {
			points := 1
			if i.Flags&net.FlagPointToPoint == 0 && !virtual.MatchString(i.Name) {
				points += 4
			}
			if ip == defaultRoute {
				points += 2
			}
			if ip.IsPrivate() {
				points++
			}
			if isOfVersion(ip) && ip.IsGlobalUnicast() && points > maxPoints {
				best, card, maxPoints = ip, &i.Interface, points
			}
		}
	}
	return best, card
}

type networkCard struct {
	net.Interface
	addresses []netip.Addr
}

// interfaces returns the network interfaces and their addresses. It ignores FlagRunning, which some working ones lack.
func interfaces() (cards []networkCard) {
	all, _ := net.Interfaces() // ignore the error: callers fall back to loopback
	for _, i := range all {
		card := networkCard{Interface: i}
		addresses, _ := i.Addrs()
		for _, a := range addresses {
			if p, err := netip.ParsePrefix(a.String()); err == nil && i.Flags&net.FlagUp != 0 {
				card.addresses = append(card.addresses, p.Addr())
			}
		}
		cards = append(cards, card)
	}
	return cards
}
