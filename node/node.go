package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus/history"
	"caucus/node/event"
	"caucus/node/port"
	"caucus/node/privacy"
	"caucus/node/server"
	"caucus/node/status"
	"caucus/node/team"
)

// Node is one running node.
type Node struct {
	url     string // local address, such as http://localhost:5001
	folder  *state.Folder
	public  *port.Addresses
	team    *team.Team
	addOns  addOnStatus
	sent    *privacy.Counter
	cluster *cluster.Cluster
	port    *port.Port
	log     *slog.Logger

	consent     *privacy.Consent
	mailedFiles []string // the files of --with

	events   *event.Stream
	status   *status.Reporter
	observer *status.Observer

	started time.Time
	isDemo  bool
	links   []identity.Link // the links that the node was started with
	finder  cluster.Finder
	joined  chan error // receives the result of the first attempt to join

	rotating sync.Mutex // held while the password changes

	closers []func() error // called in reverse by Close
	closed  sync.Once
}

// Start starts a node. When it returns, the node serves requests; it joins its team in the background (see Joined).
func Start(ctx context.Context, c Config) (n *Node, err error) {
	c.Machine = c.Machine.OrThis()
	c.Events = cmp.Or(c.Events, event.NewStream(nil))
	n = &Node{
		log:         c.Events.Tee(cmp.Or(c.Log, slog.Default())),
		events:      c.Events,
		started:     time.Now(),
		isDemo:      c.IsDemo,
		links:       c.Join,
		joined:      make(chan error, 1),
		mailedFiles: c.MailedFiles,
	}
	n.addOns = noAddOns
	started := n // keep the pointer for the clean-up: "return nil, err" sets n to nil before the deferred call runs
	defer func() {
		if err != nil {
			started.Close()
		}
	}()
	if err := n.openFolder(&c); err != nil {
		return nil, err
	}
	if n.port = c.Port; n.port == nil {
		if n.port, err = OpenPort(c); err != nil {
			return nil, err
		}
		n.onClose(n.port.Close)
	}
	n.url = n.port.URL()
	n.finder = c.finder(n.url)

	background, stop := context.WithCancel(context.WithoutCancel(ctx))
	n.onClose(func() error {
		stop()
		return nil
	})
	addresses := port.AddressConfig{PublicURL: c.PublicURL, Tunnel: c.Tunnel, Folder: n.folder, Log: n.log}
	if n.public, err = n.port.WatchAddresses(background, addresses); err != nil {
		return nil, err
	}
	n.onClose(n.public.Close)

	if err := n.newTeam(c); err != nil {
		return nil, err
	}
	c.HiddenTest.MayHandOut = n.consent.MayHandOut
	s := n.newServer(c)
	if !c.CoreOnly {
		if err := n.startAddOns(c, s); err != nil {
			return nil, err
		}
		monitorModelServer(n.team)
	}
	n.newStatus(c, s)
	if err := n.serve(c, s); err != nil {
		return nil, err
	}
	if err := n.cluster.Start(background); err != nil {
		return nil, err
	}
	n.team.Go(func(ctx context.Context) { n.joined <- n.status.Join.AwaitFirstAttempt(ctx) })
	if c.OnTeamChange != nil {
		n.watchAudience(c.OnTeamChange)
	}
	return n, nil
}

// openFolder opens the state directory unless c has it already, and gives it the node's name.
func (n *Node) openFolder(c *Config) (err error) {
	if c.Folder == nil {
		if c.Folder, err = c.OpenFolder(); err != nil {
			return err
		}
	}
	n.folder = c.Folder
	if c.Port == nil {
		n.onClose(n.folder.Close)
	}
	if !n.folder.IsMigrated() {
		return fmt.Errorf("the state directory %s has an older format, and must be migrated first", n.folder.Path(""))
	}
	n.folder.Rename(c.ShownName())
	return nil
}

// newTeam creates the cluster, the team and the privacy filter for outgoing messages. Nothing is sent until the cluster
// starts.
func (n *Node) newTeam(c Config) (err error) {
	isRejoining := n.finder.IsRejoining(c.Join)
	n.cluster, err = cluster.New(cluster.Config{
		Machine:  c.Machine,
		Folder:   n.folder,
		Kind:     c.Model.Card().Kind,
		Local:    n.public.LocalURL,
		Public:   n.public.PublicURL,
		Log:      n.log,
		Links:    c.Join,
		Sources:  n.finder.Sources,
		Port:     n.port.Address().Port,
		OnJoined: func(ctx context.Context) { n.meet(ctx, isRejoining) },
		Admin:    c.Admin,
		Metered:  c.isRemoteStudent(),
		Records:  history.Records(c.Here),

		AvoidsOldTeam: c.AvoidsOldTeam,
	})
	if err != nil {
		return err
	}
	n.sent = privacy.OpenCounter(n.cluster, n.folder)
	n.onClose(n.sent.Save)
	n.onClose(func() error { return n.cluster.Shutdown(n.port.DrainDeadline()) })
	n.countSentRows(c.Model)
	n.public.OnChange(n.cluster.Changed)

	if packed, ok := c.Model.(team.Packed); ok {
		c.Model = packed.WithWeights(c.Weights)
	}
	n.team = team.New(n.cluster, n.folder, n.log, c.Model, c.card())
	n.onClose(n.team.Close)
	n.keepDroppedLocal(c)
	n.team.Overrule(c.Trust, c.Weights, strings.TrimPrefix(n.url, "http://"))
	n.consent = privacy.NewConsent(n.cluster, c.Audience)
	n.cluster.SetGate(n.consent.Gate(n.sent.Gate(c.Switches, n.team)))
	return nil
}

// newServer returns the node's HTTP server, without add-ons. It handles no request until serve is called.
func (n *Node) newServer(c Config) *server.Server {
	facts := c.PrivacyFacts()
	if set, restart := c.Setup.Command, facts.Again; set != nil {
		facts.Again = func(setting, value string) string {
			return cmp.Or(set(strings.TrimPrefix(n.url, "http://"), setting, value), restart(setting, value))
		}
	}
	return &server.Server{
		Version: c.Version, Origins: c.Origins, Port: n.port.LocalPort(), Events: n.events, Stop: c.Stop, StopOnly: c.StopOnly,
		Password: n.folder.Password, OldPasswords: n.folder.OldPasswords, RotatePassword: n.rotatePassword, MetricsToken: c.MetricsToken,
		Team: n.team, Recent: history.NewRecent(n.cluster, n.events), Sent: n.sent, Switches: c.Switches, Setup: c.Setup, ClassShares: c.classShares(),
		Persons: c.recognisedPersons(facts.Again),
		Facts:   func() privacy.Facts { return n.currentFacts(facts) },
	}
}

// serve starts handling HTTP requests with s, and registers the node so that the caucus commands can find it.
func (n *Node) serve(c Config, s *server.Server) error {
	// List this node among the machine's running nodes first: a node that joins from this machine needs the entry to get
	// the token.
	if err := n.register(); err != nil && !n.port.IsRegistered() { // after a restart on the same Port, the old entry is still valid
		return fmt.Errorf("registering this node for local commands: %w", err)
	}
	n.observer = status.Observe(n.team, n.status.Members, n.public, n.events)
	n.onClose(n.observer.Close)
	handler := s.Handler()
	if !slices.ContainsFunc(c.Join, n.finder.IsForeign) {
		handler = n.port.AwaitingTeammates(n.team, handler)
	}
	n.port.Begin(handler)
	if c.Port == nil {
		n.onClose(n.port.Close)
	} else {
		n.onClose(func() error {
			n.port.Release(n.cluster)
			return nil
		})
	}
	return nil
}

func (n *Node) onClose(f func() error) { n.closers = append(n.closers, f) }

// Close tells the other members that this node is shutting down, and stops it.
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

// Card returns the model card. If the model came without column or label names, they may be taken from another member.
func (n *Node) Card() ml.Card { return n.team.CurrentView().Self.Card.Card }

// Changed returns a channel that is closed when the members, their evaluation results or the node's address change.
func (n *Node) Changed() <-chan struct{} { return n.team.CurrentView().Replaced() }

// EnsembleGain says whether the team predicts this node's rows better than this node's model does alone.
func (n *Node) EnsembleGain() api.Worth { return n.team.CurrentView().EnsembleGain() }

// Events returns the stream of what happens in the node and its team.
func (n *Node) Events() *event.Stream { return n.events }

// URL returns the address of the node on this machine.
func (n *Node) URL() string { return n.url }

// WebUILink returns the local URL of the web UI, with the password.
func (n *Node) WebUILink() string { return n.url + "/#password=" + n.folder.Password() }

// Failed returns a channel that receives an error if the HTTP server stops unexpectedly.
func (n *Node) Failed() <-chan error { return n.port.Failed() }
