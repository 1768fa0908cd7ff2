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
	folder    *state.Folder
	port      *port.Port
	addresses *port.Addresses
	finder    cluster.Finder
	cluster   *cluster.Cluster
	team      *team.Team
	addOns    addOnStatus

	sent    *privacy.Counter
	consent *privacy.Consent

	events   *event.Stream
	status   *status.Reporter
	observer *status.Observer
	joined   chan error // receives the result of the first attempt to join

	closers []func() error // called in reverse by Close
	closed  sync.Once
}

// Start starts a node. When it returns, the node serves requests; it joins its team in the background (see Joined).
func Start(ctx context.Context, c Config) (*Node, error) { return start(ctx, c, (*Node).startAddOns) }

// start is Start with a choice of add-ons. startAddOns must set Node.addOns.
func start(ctx context.Context, c Config, startAddOns func(*Node, Config, *server.Server) error) (_ *Node, err error) {
	started := time.Now()
	c.Machine = c.Machine.OrThis()
	c.Events = cmp.Or(c.Events, event.NewStream(nil))
	log := c.Events.Tee(cmp.Or(c.Log, slog.Default()))
	n := &Node{events: c.Events, joined: make(chan error, 1)}
	defer func() {
		if err != nil {
			n.Close()
		}
	}()
	if err := n.openFolder(&c); err != nil {
		return nil, err
	}
	if err := n.openPort(c); err != nil {
		return nil, err
	}
	background := n.untilClosed(ctx)
	public := port.AddressConfig{PublicURL: c.PublicURL, Tunnel: c.Tunnel, IsUnshared: c.IsUnshared, Folder: n.folder, Log: log}
	if n.addresses, err = n.port.WatchAddresses(background, public); err != nil {
		return nil, err
	}
	n.onClose(n.addresses.Close)

	if err := n.newTeam(c, log); err != nil {
		return nil, err
	}
	login := newCredentials(c, n.port, started)
	s := n.newServer(c, login)
	if err := startAddOns(n, c, s); err != nil {
		return nil, err
	}
	n.newStatus(c, s, started)

	// Register before serving: a node that joins from this machine needs the entry to get the token. After a restart on
	// the same port, the old entry is still valid.
	if err := login.register(); err != nil && !n.port.IsRegistered() {
		return nil, fmt.Errorf("registering this node for local commands: %w", err)
	}
	n.serve(c, s)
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

// openPort opens the HTTP port unless c has it already.
func (n *Node) openPort(c Config) (err error) {
	if c.Port != nil {
		n.port = c.Port
		return nil
	}
	if n.port, err = OpenPort(c); err != nil {
		return err
	}
	n.onClose(n.port.Close)
	return nil
}

// untilClosed returns a context with the values of ctx that only Close ends.
func (n *Node) untilClosed(ctx context.Context) context.Context {
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	n.onClose(func() error {
		stop()
		return nil
	})
	return ctx
}

// newTeam creates the cluster, the team and the privacy filter for outgoing messages. Nothing is sent until the cluster
// starts.
func (n *Node) newTeam(c Config, log *slog.Logger) (err error) {
	n.finder = c.finder(n.URL())
	isRejoining := n.finder.IsRejoining(c.Join)
	n.cluster, err = cluster.New(cluster.Config{
		Machine:  c.Machine,
		Folder:   n.folder,
		Kind:     c.Model.Card().Kind,
		Local:    n.addresses.LocalURL,
		Public:   n.addresses.PublicURL,
		Log:      log,
		Links:    c.Join,
		Sources:  n.finder.Sources,
		Port:     n.port.Address().Port,
		OnJoined: func(ctx context.Context) { n.meet(ctx, isRejoining) },
		Admin:    c.Admin,
		Metered:  c.isRemoteStudent(),
		Records:  history.Records(c.Here),

		ForgetsTeam:   c.IsUnshared,
		AvoidsOldTeam: c.AvoidsOldTeam,
	})
	if err != nil {
		return err
	}
	n.sent = privacy.OpenCounter(n.cluster, n.folder)
	n.onClose(n.sent.Save)
	n.onClose(func() error {
		restarts := !n.port.IsStopping() // only a change of settings keeps the port open
		return n.cluster.Shutdown(n.port.DrainDeadline(), restarts)
	})
	countSentRows(c.Model, n.sent)
	n.addresses.OnChange(n.cluster.Changed)

	if packed, ok := c.Model.(team.Packed); ok {
		c.Model = packed.WithWeights(c.Weights)
	}
	n.team = team.New(n.cluster, n.folder, log, c.Model, c.card())
	n.onClose(n.team.Close)
	c.keepDroppedLocal(n.team)
	n.team.Overrule(c.Trust, c.Weights, n.localAddress())
	n.consent = privacy.NewConsent(n.cluster, c.Audience)
	n.cluster.SetGate(n.consent.Gate(n.sent.Gate(c.Switches, n.team)))
	return nil
}

// newServer returns the node's HTTP server, without add-ons. It handles no request until serve is called.
func (n *Node) newServer(c Config, login *credentials) *server.Server {
	facts := c.PrivacyFacts()
	if set, restart := c.Setup.Command, facts.Again; set != nil {
		facts.Again = func(setting, value string) string {
			return cmp.Or(set(n.localAddress(), setting, value), restart(setting, value))
		}
	}
	return &server.Server{
		Version:  c.Version,
		Origins:  c.Origins,
		Port:     n.port.LocalPort(),
		Events:   n.events,
		Stop:     c.Stop,
		StopOnly: c.StopOnly,
		Setup:    c.Setup,

		RefusesTunnels: c.IsUnshared,
		Password:       n.folder.Password,
		OldPasswords:   n.folder.OldPasswords,
		RotatePassword: login.rotatePassword,
		MetricsToken:   c.MetricsToken,

		Team:        n.team,
		Recent:      history.NewRecent(n.cluster, n.events),
		ClassShares: c.classShares(),
		Persons:     c.recognisedPersons(facts.Again),

		Sent:     n.sent,
		Switches: c.Switches,
		Facts:    func() privacy.Facts { return n.currentFacts(facts) },
	}
}

// serve starts publishing events, and handling HTTP requests with s.
func (n *Node) serve(c Config, s *server.Server) {
	n.observer = status.Observe(n.team, n.status.Members, n.addresses, n.events)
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
}

func (n *Node) onClose(f func() error) { n.closers = append(n.closers, f) }

// Close tells the other members that this node is shutting down, and stops it.
func (n *Node) Close() (err error) {
	n.closed.Do(func() {
		for _, closer := range slices.Backward(n.closers) {
			if e := closer(); !errors.Is(e, net.ErrClosed) {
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
func (n *Node) URL() string { return n.port.URL() }

// localAddress returns URL as --node takes it, such as localhost:5001.
func (n *Node) localAddress() string { return strings.TrimPrefix(n.URL(), "http://") }

// WebUILink returns the local URL of the web UI, with the password.
func (n *Node) WebUILink() string { return n.URL() + "/#password=" + n.folder.Password() }

// Failed returns a channel that receives an error if the HTTP server stops unexpectedly.
func (n *Node) Failed() <-chan error { return n.port.Failed() }
