// Package nearby finds members of the same team in the local network, with mDNS. So laptops that meet
// in another Wi-Fi find each other, although all have new addresses.
//
// Everybody in the network can see these records, and they say little: an address, a port, and a name
// such as 7f3kq2mzt5yhw4xa-K6PAQ2DN. Its first part is a hash of the team's token and the day, the second
// part is random. No name of a team, a person or a machine is in them. Whoever makes up such a record
// gets a call, and then cannot prove the token.
package nearby

import (
	"context"
	"crypto/rand"
	"io"
	"log"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/mdns"
	"github.com/miekg/dns"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
)

const service = "_caucus._tcp"

var silent = log.New(io.Discard, "", 0) // other programs send packets that mdns cannot read

// Network is how a node is found in the local network, and finds others.
type Network struct {
	port   int
	token  func() identity.Token
	random string

	card   *net.Interface // the network card on which it answers; nil if there is none
	ip     netip.Addr
	server *mdns.Server
}

// New returns the Network of a node that listens on port. It says nothing before Find is called.
func New(port int, token func() identity.Token) *Network {
	return &Network{port: port, token: token, random: rand.Text()[:8]}
}

// Find returns the URLs of other members that answer within a second. From now on, this node answers
// them, too. Call it again when the machine has another address. Only one call may run at a time.
func (n *Network) Find(ctx context.Context) (urls []string) {
	if !n.announce() {
		return nil
	}
	entries := make(chan *mdns.ServiceEntry, 100)
	err := mdns.QueryContext(ctx, &mdns.QueryParam{
		Service: service, Timeout: time.Second, Interface: n.card, Entries: entries, DisableIPv6: true, Logger: silent,
	})
	close(entries)
	if err != nil {
		return nil // this network has no multicast
	}
	for e := range entries {
		tag, random, _ := strings.Cut(strings.TrimSuffix(e.Name, "."+service+".local."), "-")
		if random != n.random && slices.Contains(n.tags(), tag) && e.AddrV4 != nil {
			urls = append(urls, "http://"+net.JoinHostPort(e.AddrV4.String(), strconv.Itoa(e.Port)))
		}
	}
	return urls
}

// tags returns those of today, yesterday and tomorrow: clocks differ.
func (n *Network) tags() (tags []string) {
	for _, days := range []int{0, -1, 1} {
		tags = append(tags, n.token().Tag(time.Now().AddDate(0, 0, days)))
	}
	return tags
}

// announce answers from now on in the network in which this machine is now.
func (n *Network) announce() bool {
	ip, card := machine.NetworkCard()
	if n.server != nil && ip == n.ip {
		return true
	}
	n.Close()
	if card == nil {
		return false
	}
	server, err := mdns.NewServer(&mdns.Config{Zone: zone{n, ip}, Iface: card, Logger: silent})
	if err != nil {
		return false
	}
	n.ip, n.card, n.server = ip, card, server
	return true
}

// Close stops answering.
func (n *Network) Close() error {
	if n.server == nil {
		return nil
	}
	err := n.server.Shutdown()
	n.server = nil
	return err
}

// zone has the records of this node. They are made for each question, because they change at midnight
// and with the token.
type zone struct {
	*Network
	ip netip.Addr
}

func (z zone) Records(q dns.Question) []dns.RR {
	name := z.tags()[0] + "-" + z.random
	s, err := mdns.NewMDNSService(name, service, "", name+".local.", z.port, []net.IP{z.ip.AsSlice()}, []string{""})
	if err != nil {
		return nil // the port is 0
	}
	return s.Records(q)
}
