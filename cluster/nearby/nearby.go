// Package nearby finds members of the same team in the local network, with mDNS. So laptops that meet
// in another Wi-Fi find each other, although all have new addresses.
//
// Everybody in the network can see these records, and they say little: an address, a port, and a name
// such as 7f3kq2mzt5yhw4xa-K6PAQ2DN. Its first part is a hash of the team's token and the day, the second
// part is random. No name of a team, a person or a machine is in them. A node that forges a record
// is dialled, but fails the handshake because it lacks the token.
//
// A removal replaces the token. So the TXT record has such hashes of the IDs of the team's recent tokens, and one in
// common is enough.
package nearby

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"io"
	"log"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/mdns"
	"github.com/miekg/dns"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
)

const service = "_caucus._tcp"

var silent = log.New(io.Discard, "", 0) // silences mdns, which logs each foreign packet that it cannot parse

// Network announces a node in the local network, and discovers its teammates.
type Network struct {
	port    int
	token   func() identity.Token
	history func() []string
	random  string

	mu     sync.Mutex
	card   *net.Interface // the interface that server answers on; nil if there is none
	ip     netip.Addr
	server *mdns.Server
}

// New returns the Network of a node that listens on port. Nothing is announced until Announce or Find is called.
// history returns the IDs of the team's tokens, the newest last.
func New(port int, token func() identity.Token, history func() []string) *Network {
	return &Network{port: port, token: token, history: history, random: rand.Text()[:8]}
}

// Find returns the URLs of other members that answer within a second. From now on, this node answers
// them, too. Call it again when the machine has another address.
func (n *Network) Find(ctx context.Context) []string {
	if !n.Announce() {
		return nil
	}
	return n.query(ctx)
}

// Lookup returns the URLs of the members of a token's team that answer within a second. It announces nothing.
func Lookup(ctx context.Context, token identity.Token) []string {
	_, card := machine.LANAddress()
	if card == nil {
		return nil
	}
	n := &Network{card: card, token: func() identity.Token { return token }, history: func() []string { return nil }}
	return n.query(ctx)
}

func (n *Network) query(ctx context.Context) (urls []string) {
	n.mu.Lock()
	card := n.card
	n.mu.Unlock()
	entries := make(chan *mdns.ServiceEntry, 100)
	err := mdns.QueryContext(ctx, &mdns.QueryParam{
		Service: service, Timeout: time.Second, Interface: card, Entries: entries, DisableIPv6: true, Logger: silent,
	})
	close(entries)
	if err != nil {
		return nil // this network has no multicast
	}
	for e := range entries {
		tag, random, _ := strings.Cut(strings.TrimSuffix(e.Name, "."+service+".local."), "-")
		if random != n.random && n.isOfTeam(tag, e.InfoFields) && e.AddrV4 != nil {
			urls = append(urls, "http://"+net.JoinHostPort(e.AddrV4.String(), strconv.Itoa(e.Port)))
		}
	}
	return urls
}

// isOfTeam reports whether a record with this name tag and TXT fields has a token in common with this node.
func (n *Network) isOfTeam(tag string, fields []string) bool {
	known := slices.Concat(n.historyTags(-1), n.historyTags(0), n.historyTags(1))
	isKnown := func(field string) bool { return slices.Contains(known, field) }
	return slices.Contains(n.tags(), tag) || slices.ContainsFunc(fields, isKnown)
}

// historyTags returns a hash of each token's ID, for the day that is so many days from now.
func (n *Network) historyTags(days int) (tags []string) {
	for _, id := range n.history() {
		tags = append(tags, identity.Token(sha256.Sum256([]byte(id))).Tag(time.Now().AddDate(0, 0, days)))
	}
	return tags
}

// tags returns the team's mDNS identifiers, which change daily, for today, yesterday and tomorrow: clocks may differ.
func (n *Network) tags() (tags []string) {
	for _, days := range []int{0, -1, 1} {
		tags = append(tags, n.token().Tag(time.Now().AddDate(0, 0, days)))
	}
	return tags
}

// Announce starts the mDNS server, or restarts it if the machine's address has changed. It reports whether one runs.
func (n *Network) Announce() bool {
	ip, card := machine.LANAddress()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.server != nil && ip == n.ip {
		return true
	}
	_ = n.stop() // the old address may be gone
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

// Close stops the mDNS server.
func (n *Network) Close() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.stop()
}

func (n *Network) stop() error {
	if n.server == nil {
		return nil
	}
	err := n.server.Shutdown()
	n.server = nil
	return err
}

// zone serves this node's mDNS records. It builds them per query, since they change at midnight and with the token.
type zone struct {
	*Network
	ip netip.Addr
}

func (z zone) Records(q dns.Question) []dns.RR {
	name := z.tags()[0] + "-" + z.random
	const maxFields = 32 // so that the reply fits one packet
	fields := z.historyTags(0)
	fields = fields[max(0, len(fields)-maxFields):]
	s, err := mdns.NewMDNSService(name, service, "", name+".local.", z.port, []net.IP{z.ip.AsSlice()}, fields)
	if err != nil {
		return nil // only happens if the port is 0
	}
	return s.Records(q)
}
