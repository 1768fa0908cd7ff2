package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/nearby"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/addon/batch"
	"caucus/node/addon/evaluate"
	"caucus/node/addon/evaluate/heldout"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/labels"
	"caucus/node/addon/lend"
	"caucus/node/addon/pack"
	"caucus/node/addon/uploads"
	"caucus/node/addon/upstream"
	"caucus/node/addon/upstream/names"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/privacy"
	"caucus/node/server"
	"caucus/node/team"
)

// Node is one running node.
type Node struct {
	url     string // http://localhost:5001
	machine *machine.Machine
	folder  *state.Folder
	public  *addresses
	team    *team.Team
	recent  *consensus.Recent
	labels  *labels.Store
	exam    *evaluate.Examiner
	contest *hiddentest.Contest
	names   *names.Finder
	sent    *privacy.Counter
	cluster *cluster.Cluster
	port    *Port
	log     *slog.Logger

	switches     privacy.Switches
	privacyFlags string // for the invitation

	started time.Time
	joined  chan error // gets one value: what came of the first try to join
	mu      sync.Mutex // for what follows
	joinErr error      // why the node has not joined yet

	working sync.WaitGroup // what goes on in the background
	closers []func() error // called in reverse by Close
	closed  sync.Once
}

// Start starts a node. When it returns, the node answers questions; joining goes on.
func Start(ctx context.Context, c Config) (n *Node, err error) {
	c.Machine = c.Machine.OrThis()
	n = &Node{machine: c.Machine, log: cmp.Or(c.Log, slog.Default()), started: time.Now(), joined: make(chan error, 1)}
	started := n // what is returned with an error is nil
	defer func() {
		if err != nil {
			started.Close()
		}
	}()
	if n.folder = c.Folder; n.folder == nil {
		if n.folder, err = c.OpenFolder(); err != nil {
			return nil, err
		}
	}
	if c.Port == nil {
		n.onClose(n.folder.Close)
	}
	card := c.Model.Card()
	c.Folder, n.switches, n.privacyFlags = n.folder, c.Switches, c.privacyFlags()
	n.folder.Rename(c.ShownName())
	if c.Token != nil {
		// After a removal the cluster has a token with a higher number.
		if token, number := n.folder.Token(); token != *c.Token && number == 0 {
			if err := n.folder.SetToken(*c.Token, 0); err != nil {
				return nil, err
			}
		}
	}

	if n.port = c.Port; n.port == nil {
		if n.port, err = OpenPort(c); err != nil {
			return nil, err
		}
		n.onClose(n.port.Close)
	}
	port := n.port.address().Port
	n.url = "http://localhost:" + strconv.Itoa(port)

	background, stop := context.WithCancel(context.WithoutCancel(ctx))
	n.onClose(func() error {
		stop()
		started.working.Wait() // it writes into the folder
		return nil
	})
	if n.public, err = n.findAddresses(background, c); err != nil {
		return nil, err
	}

	var network *nearby.Network
	if ip := n.port.address().IP; c.Nearby && c.Machine.Multicast && !ip.IsLoopback() {
		network = nearby.New(port, func() identity.Token { token, _ := n.folder.Token(); return token })
		n.onClose(network.Close)
	}
	n.cluster, err = cluster.New(cluster.Config{
		Machine: c.Machine, Folder: n.folder, Kind: card.Kind, Local: n.public.Local, Public: n.public.URL, Nearby: n.nearby(network, len(c.Join) > 0),
		Log: n.log, Held: cluster.HasMembers(n.folder) && slices.ContainsFunc(c.Join, n.leadsToOtherTeam),
	})
	if err != nil {
		return nil, err
	}
	n.sent = privacy.OpenCounter(n.cluster, n.folder)
	n.onClose(n.sent.Save)
	n.onClose(n.cluster.Close)
	n.countSentRows(c.Model)
	n.public.cluster.Store(n.cluster)
	if err := n.addFeatures(c); err != nil {
		return nil, err
	}
	if err := n.serve(c); err != nil {
		return nil, err
	}
	if err := n.cluster.Start(background); err != nil {
		return nil, err
	}
	n.join(background, c.Join)
	return n, nil
}

// addFeatures makes the team and all that watches it. Each feature registers its own topics.
func (n *Node) addFeatures(c Config) (err error) {
	n.team = team.New(n.cluster, n.folder, n.log, c.Model, c.card())
	n.onClose(n.team.Close)
	n.cluster.SetGate(n.sent.Gate(c.Switches, n.team))
	n.recent = consensus.Remember(n.cluster)
	n.names = names.Start(n.team)
	closed := make(chan struct{})
	n.onClose(func() error { close(closed); return nil })
	if err := lend.Start(n.team, c.Copy, func() bool { return c.Contest.Gate.Wait(closed) }); err != nil {
		return err
	}
	keepsTest := c.Contest.Test != nil || hiddentest.HasKeptATest(n.folder.Path(hiddentest.Dir)) // it may come back
	if n.labels, err = labels.Start(n.team, labels.Config{From: c.LabelsFrom, Drop: c.Drop, Here: c.Here, KeepsTest: keepsTest}); err != nil {
		return err
	}
	countTable := func() { n.sent.Add("who has the link", api.SentTables, 1) }
	if n.contest, err = hiddentest.Start(n.team, c.Contest, c.Here, countTable); err != nil {
		return err
	}
	_, notebook := c.Model.(*upstream.Server)
	countHeldOut := func(to identity.ID, votes int) { n.sent.Add(to, api.SentHeldOut, votes) }
	n.exam = evaluate.Start(n.team, evaluate.Config{
		Config: heldout.Config{Table: c.Table, Given: c.HeldOut, Sent: countHeldOut},
		File:   c.File, Labelled: n.labels.Taught, Credits: c.Copy != nil && !notebook, For: c.For, Here: c.Here,
		Test: n.contest.Evidence, TestUnits: n.contest.TestUnits(), InClass: c.Contest.Offered != nil || c.Contest.Taken != nil,
	})
	n.team.Refresh() // with all that is kept from yesterday
	n.contest.Measure()
	return nil
}

// serve begins to answer HTTP.
func (n *Node) serve(c Config) error {
	facts := c.Facts()
	s := &server.Server{
		Switches: c.Switches, Sent: n.sent, Sheet: func() api.Sheet { return n.sheet(facts) },
		Version: c.Version, Password: n.folder.Key().Password(), Origins: c.Origins, Team: n.team, Recent: n.recent,
		Members: n.Members, Doctor: n.doctor, Ready: n.ready, Setup: server.Setup{Fixed: c.Setup.Fixed, Now: c.Setup.Now, Change: c.Setup.Change}, Port: n.port.address().Port,
	}
	files := uploads.Start(s, c.Setup.Files)
	batch.Start(s, files)
	pack.Start(s, c.Copy)
	labels.AddRoutes(s, n.labels)
	hiddentest.AddRoutes(s, n.contest)
	evaluate.AddRoutes(s, n.exam, n.contest, files)
	// This comes before it answers: who joins it from the same machine looks there for the token.
	running := api.Running{Name: n.Name(), URL: n.url, Password: s.Password, Started: time.Now()}
	if forget, err := running.Save(n.machine); err == nil {
		n.port.unregister = forget
	} else if n.port.unregister == nil { // else the node before it has written the same address and password
		return fmt.Errorf("cannot write down where this node runs, so that the commands find it: %w", err)
	}
	n.port.begin(s.Handler())
	if c.Port == nil {
		n.onClose(n.port.Close)
	} else {
		n.onClose(n.port.release)
	}
	return nil
}

func (n *Node) onClose(f func() error) { n.closers = append(n.closers, f) }

// Close says goodbye to the other members and stops the node.
func (n *Node) Close() (err error) {
	n.closed.Do(func() {
		for i := len(n.closers) - 1; i >= 0; i-- {
			if e := n.closers[i](); !errors.Is(e, net.ErrClosed) {
				err = errors.Join(err, e)
			}
		}
	})
	return err
}

// Name returns the name of the node.
func (n *Node) Name() string { return n.folder.Name() }

// Card says what the model predicts. It may have got its names from another member.
func (n *Node) Card() ml.Card { return n.team.Now().Self.Card.Card }

// Changed is closed at the next change of the team, of what it is worth, or of how this node is reached.
func (n *Node) Changed() <-chan struct{} { return n.team.Now().Replaced() }

// Worth says what the team is worth on the rows of this node.
func (n *Node) Worth() api.Worth { return n.team.Now().Worth() }

// URL returns the address of the node on this machine.
func (n *Node) URL() string { return n.url }

// PageLink opens the page with the password. It is for this machine.
func (n *Node) PageLink() string { return n.url + "/#password=" + n.folder.Key().Password() }

// Joined gets one value when the node has joined, or cannot.
func (n *Node) Joined() <-chan error { return n.joined }

// Failed gets a value if the node takes no more questions, although nobody closed it.
func (n *Node) Failed() <-chan error { return n.port.failed }
