// Package cluster lets nodes find each other, ask each other, and see who is here.
//
// How a node becomes a member:
//
//  1. It has a link, https://ab12.ngrok-free.app/#join=TOKEN. [Cluster.Join] calls the node at
//     that URL (websocket.go) and opens a session with it (package session). There each side
//     proves that it knows the token.
//  2. Over the session, memberlist exchanges what both know about the others (package gossip).
//     It also watches from now on who is alive.
//  3. The new node opens a session with everybody it heard of: directly if the other one can
//     be called, else through a member that relays. The two introduce themselves, so no list is
//     exchanged again. Only now they count for each other, so nobody can make up members by
//     talking about them.
//  4. Names and URLs are kept in the state folder. After a restart, and whenever a member is
//     missing, the node calls these URLs. So no link is needed the next day.
//  5. In another network, members have other URLs. Config.Nearby finds them on this machine and in
//     the local network. Whoever is there must still prove the token.
//
// How a question travels: [Cluster.Ask] sends it over the session with that member, on a stream
// that stays open. There the handler of its topic answers it ([Cluster.Handle]). If the session is gone, a new one is opened
// first, perhaps through another relay. Something large comes with [Cluster.Fetch], on a stream of
// its own: votes do not wait for it, and after a broken line it goes on where it was.
//
// No loop polls at rest: each change tells the observers ([Cluster.OnChange]), and calls wait for their time.
//
// In this folder: alive.go says who is offline, members.go who counts, news.go what they say about themselves.
// join.go enters and leaves a team, find.go calls those that are missing, nearby.go looks for those that moved,
// contacts.go knows their addresses, remove.go changes the token, gate.go is passed by all that features send.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/session"
	"caucus/cluster/state"
)

// Config is what a node needs to be a member.
type Config struct {
	Machine *machine.Machine // by default this computer
	Folder  *state.Folder
	Kind    string        // of the model, shown to the others
	Local   func() string // http://192.168.1.20:5001: where nodes of the same network reach this one
	Public  func() string // the URL of its tunnel; "" if it has none

	// Nearby returns URLs at which other members may be, on this machine or in the same network. It may
	// take a second. Without it, nobody is looked for.
	Nearby func(context.Context) []string
	Log    *slog.Logger
	// Held keeps the node away from the members that it knows, until Release. It is for a node that is about to join
	// another team: its new settings are not meant for the old one.
	Held bool
	// Pace is the time between two checks whether a member is alive, and most other times
	// follow from it. By default it is 2.5 s: a killed node is noticed within 12 s. Tests are faster.
	Pace time.Duration
}

// Cluster is this node's view of the cluster.
type Cluster struct {
	config   Config
	self     identity.ID
	sessions *session.Manager
	visitors visitors
	gate     Gate
	gossip   *gossip.Transport
	list     *memberlist.Memberlist
	started  time.Time
	released chan struct{}   // see Config.Held
	ctx      context.Context // ends with Close
	cancel   context.CancelFunc
	running  sync.WaitGroup
	changing sync.Mutex        // held while the token changes
	saving   sync.Mutex        // for saved
	saved    map[string]string // what the files in the state folder contain

	mu sync.Mutex // for what follows; nothing is called while it is held
	roster
}

// Topics of questions between clusters.
const (
	topicBye   = "cluster/bye"
	topicToken = "cluster/token"
	topicTeam  = "cluster/team" // since 0.3.0: see roll
	topicNews  = "cluster/news" // new metadata. 0.1.0 has them from gossip, which some hear late
)

// forGood is said with topicBye by who leaves the team.
const forGood = "for good"

// New makes a cluster of one. Mount it at GET /gossip, then call Start.
func New(config Config) (*Cluster, error) {
	if config.Pace == 0 {
		config.Pace = 2500 * time.Millisecond
	}
	config.Machine = config.Machine.OrThis()
	c := &Cluster{config: config, self: config.Folder.Key().ID(), started: time.Now(), saved: map[string]string{}}
	c.roster = roster{alive: map[identity.ID]Member{}, known: map[identity.ID]*known{}, typed: map[string]bool{}, version: rand.Uint32()}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.gate, c.released = openGate, make(chan struct{})
	if !config.Held {
		c.Release()
	}
	c.load()

	c.sessions = session.New(session.Config{
		Folder: config.Folder,
		URLs:   c.addresses,
		Dial:   c.dial,
		Tap:    config.Machine.Tap,
		Met:    c.met,
		Lost:   c.lost,
		Stream: func(_ identity.ID, stream net.Conn) { c.gossip.TakeStream(stream) },
	})
	c.gossip = gossip.New(c.self, c.sessions)
	c.sessions.Handle(gossip.Topic, noAnswer(c.gossip.TakePacket))
	c.sessions.Handle(topicBye, noAnswer(c.left))
	c.sessions.Handle(topicNews, noAnswer(c.takeNews))
	c.sessions.Handle(topicToken, func(_ context.Context, from identity.ID, body []byte) ([]byte, error) {
		return nil, c.takeToken(from, body)
	})
	c.sessions.Handle(topicTeam, c.tellRoll)
	var err error
	c.list, err = memberlist.Create(c.memberlistConfig())
	return c, err
}

// Release ends Config.Held. Further calls do nothing.
func (c *Cluster) Release() {
	c.mu.Lock()
	defer c.unlockChanged()
	if c.isHeld() {
		close(c.released)
	}
}

func (c *Cluster) isHeld() bool {
	select {
	case <-c.released:
		return false
	default:
		return true
	}
}

// Ask asks a member and waits for its answer.
func (c *Cluster) Ask(ctx context.Context, id identity.ID, topic Topic, body []byte) ([]byte, error) {
	if err := c.sessions.Connect(ctx, id); err != nil { // the gate sees only what can leave
		return nil, err
	}
	body, err := c.pass(ctx, topic, Message{To: id, Body: body})
	if err != nil {
		return nil, err
	}
	return c.sessions.Ask(ctx, id, topic.Name, body)
}

// Program returns the version of a member with which there is a session.
func (c *Cluster) Program(id identity.ID) string { return c.sessions.Program(id) }

// Fetch asks a member for something large, such as labelled rows or the file of a model. It comes on a
// stream of its own, so that votes need not wait for it. have tells the member what is here already,
// for instance since a line broke in the middle; what it means is up to the topic. The handler at the
// member writes the rest. The caller reads until io.EOF: any other error means that there is more.
// A member with 0.1.0 gives its whole answer to an Ask instead.
func (c *Cluster) Fetch(ctx context.Context, id identity.ID, topic Topic, have []byte) (io.ReadCloser, error) {
	if err := c.sessions.Connect(ctx, id); err != nil {
		return nil, err
	}
	have, err := c.pass(ctx, topic, Message{To: id, Body: have})
	if err != nil {
		return nil, err
	}
	return c.sessions.Fetch(ctx, id, topic.Name, have)
}

// Tell tells all members something: it comes to their handler of the topic. Nobody answers, and who is
// not here misses it.
func (c *Cluster) Tell(topic Topic, news []byte) {
	for id := range c.sessions.Peers() {
		if body, err := c.pass(c.ctx, topic, Message{To: id, Body: news}); err == nil {
			c.sessions.Tell(id, topic.Name, body)
		}
	}
}

// Handle says what answers the other members' questions about a topic. Call it before Start.
func (c *Cluster) Handle(topic Topic, h session.Handler) {
	c.sessions.Handle(topic.Name, func(ctx context.Context, from identity.ID, question []byte) ([]byte, error) {
		body, err := h(ctx, from, question)
		if err != nil {
			return nil, err
		}
		return c.pass(ctx, topic, Message{To: from, Answer: true, Body: body})
	})
}

// HandleFetch says what writes the answer when a member calls Fetch with this topic. It writes all with one
// call. An error tells the other side that this is not all. Call it before Start.
func (c *Cluster) HandleFetch(topic Topic, h func(have []byte, w io.Writer) error) {
	c.sessions.HandleFetch(topic.Name, func(from identity.ID, have []byte, w io.Writer) error {
		return h(have, gatedWriter{w, c, from, topic})
	})
}

func noAnswer(take func(from identity.ID, body []byte)) session.Handler {
	return func(_ context.Context, from identity.ID, body []byte) ([]byte, error) {
		take(from, body)
		return nil, nil
	}
}

// OnChange has f called whenever Self, Members, Away or Knows may return something else, and never at rest.
// f must not block.
func (c *Cluster) OnChange(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.observers = append(c.observers, f)
}

// unlockChanged ends a change of the roster: it unlocks, and tells the observers.
func (c *Cluster) unlockChanged() {
	observers := c.observers
	c.mu.Unlock()
	for _, f := range observers {
		f()
	}
}

// Changed tells the observers of a change outside the state. Call it when Config.Local or Config.Public has changed.
func (c *Cluster) Changed() {
	c.mu.Lock()
	c.unlockChanged()
}

// Link returns what lets a new member in. If this node has no tunnel and another one has, it
// leads there: people in other networks cannot call this one.
func (c *Cluster) Link() identity.Link {
	token, _ := c.config.Folder.Token()
	var tunnels []string
	for _, m := range c.Members() {
		if m.Online && strings.HasPrefix(m.URL, "https://") {
			tunnels = append(tunnels, m.URL)
		}
	}
	if c.config.Public() != "" || len(tunnels) == 0 {
		return identity.Link{URL: c.url(), Token: &token}
	}
	return identity.Link{URL: slices.Min(tunnels), Token: &token}
}

// url returns where the others can call this node.
func (c *Cluster) url() string { return cmp.Or(c.config.Public(), c.config.Local()) }

// Close says goodbye and ends all sessions.
func (c *Cluster) Close() error {
	c.sayBye("")
	return c.stop()
}

func (c *Cluster) sayBye(how string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	var asking sync.WaitGroup
	for id := range c.sessions.Peers() {
		asking.Go(func() { c.sessions.Ask(ctx, id, topicBye, []byte(how)) })
	}
	asking.Wait()
}

func (c *Cluster) stop() error {
	c.cancel()
	err := c.list.Shutdown()
	c.sessions.Close()
	c.running.Wait()
	return errors.Join(err, c.save())
}
