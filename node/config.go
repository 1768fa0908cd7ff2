// Package node starts and stops one node: one model, one HTTP port, one member of a cluster.
//
// It only wires packages together: [Start] builds the core, and addons.go starts the add-ons. A request arrives in
// package port, package server routes it, package consensus asks the members, and package vote counts their votes.
// Package status describes the running node.
package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/lend"
	"caucus/node/addon/uploads"
	"caucus/node/api"
	"caucus/node/event"
	"caucus/node/export"
	"caucus/node/port"
	"caucus/node/privacy"
	"caucus/node/scoring/heldout"
	"caucus/node/server"
	"caucus/node/team"
)

// Config describes a node. Only Model is required.
type Config struct {
	Machine     *machine.Machine             // network and disk; the default is this computer
	Name        string                       // name of the node and its state directory; the default is like ana-knn
	DisplayName string                       // overrides the name that other members see
	Model       ml.Model                     // the model that votes
	Params      map[string]string            // Model's hyperparameters as the user typed them, shown in GET /tries
	Groups      *centroids.Set               // summary of the training rows for other members; nil sends none
	Table       *dataset.Dataset             // training data, also used to score the members' models; requires Groups
	MinRows     int                          // categories in fewer rows are kept private; Groups must be built with the same minimum
	File        string                       // path of the training data, for messages; may be empty
	FileDigest  string                       // hash of that file's content; may be empty
	HeldOut     <-chan heldout.ExternalVotes // out-of-fold predictions of a Model that was fitted elsewhere; may be nil
	RowIDs      *team.RowIDs                 // set to match rows with teammates by an id column; Table must then have IDs
	Drop        []string                     // columns dropped from Table; they are also dropped from labelled rows
	Withheld    []string                     // columns that SendsRows leaves blank, such as ids
	LentFile    []byte                       // the serialised Model (lent.Encode) or its predictions, for teammates; nil shares neither
	NotLent     error                        // why LentFile is nil, although the user asked for it
	NotSent     error                        // why SendsRows is false, although the user asked for it
	Policy      export.Policy                // which copies may leave; LentFile has passed it
	Mailed      []*lend.SignedModel          // other people's models, loaded from files (--with); they vote like members
	MailedFiles []string                     // the absolute paths of those files
	Listen      string                       // host:port; the defaults are all interfaces and the first free port from 5001
	PublicURL   string                       // address on the Internet; by default the node asks a local ngrok agent
	Tunnel      string                       // tunnel to open: ngrok, cloudflared, or an SSH host; empty for none
	For         string                       // whether this node's own vote gets extra weight by default: see api.ForMe
	Nearby      bool                         // find teammates by mDNS; ignored if Listen is a loopback address
	Join        []identity.Link              // members to join; one that answers is enough
	Token       *identity.Token              // the team's token if it is set from outside, as in Compose
	TokenFile   string                       // the file that Token was read from, in which an operator may replace it
	StateRoot   string                       // parent of all state directories; the default is in the user's home
	Folder      *state.Folder                // the state directory, if it is open already; the node closes it
	Port        *port.Port                   // an open port to reuse; if set, the caller must close both Port and Folder
	Setup       server.Setup                 // lets the web UI change the node's settings
	Uploads     *uploads.Store               // files uploaded from the web UI; nil means the store in the state directory
	LabelsFrom  []string                     // whose labelled rows to learn from: "me", "members" (all), or members' names
	Trust       []string                     // members whose out-of-fold predictions count at face value, in the form of LabelsFrom
	Weights     api.FixedWeights             // vote weights that replace the learned ones; may be empty
	Origins     []string                     // other web sites that may ask (CORS), such as https://ana.github.io; * for all
	HiddenTest  hiddentest.Config            // the node's hidden test, and the training table that it gives to members or got from one
	Version     string                       // version of the program
	Log         *slog.Logger

	Admin        bool          // found a new team, as its administrator
	Events       *event.Stream // gets what happens in the node; may be nil
	Stop         func()        // is called by POST /stop, and should lead to Close; may be nil
	StopOnly     func()        // in the demo, like Stop for this node alone
	IsDemo       bool          // Stop also stops the other nodes of "caucus up"
	IsUnshared   bool          // only this machine reaches the node, which starts without its earlier teammates
	DrainTimeout time.Duration // how long Close waits for requests in flight; 0 means port.DefaultDrainTimeout
	MetricsToken string        // read-only token for /metrics; by default it is derived from the password

	// RestartCommand, if not nil, returns the shell command that restarts this node with one setting changed ("" changes
	// none).
	RestartCommand func(setting, value string) string

	PersonCounts []map[string]int // see ml.Card.CountingPersons; nil if each row counts
	Persons      ml.Persons

	Person          string      // the stated person column, if any; Table may lack it
	IsTableOutdated func() bool // reports whether Table's file has changed since it was read; may be nil
	ServerURL       string      // where an external model runs; the node leaves its port free
	AvoidsOldTeam   bool        // see cluster.Config

	Audience     privacy.Audience      // the teams that may get LentFile, sent rows and a handed-out table
	OnTeamChange func(context.Context) // is called when the team has become known, or is no longer that of Audience; may be nil

	privacy.Switches
}

// ShownName returns the node's name as other members will see it. c.Folder must be open.
func (c Config) ShownName() string {
	if c.DisplayName != "" {
		return c.DisplayName
	}
	if c.Name == "" {
		return cmp.Or(c.Machine.OrThis().Owner, "node") + "-" + c.Model.Card().Kind
	}
	return c.Folder.Name()
}

// restartCommand calls RestartCommand, or gives general advice if that is nil.
func (c Config) restartCommand(setting, value string) string {
	if c.RestartCommand != nil {
		return c.RestartCommand(setting, value)
	}
	return fmt.Sprintf("restart this node with --%s=%s", setting, value)
}

// OpenFolder opens the node's state directory: the first one for c.Name that no other running node uses.
func (c Config) OpenFolder() (*state.Folder, error) {
	m := c.Machine.OrThis()
	if c.StateRoot == "" {
		var err error
		if c.StateRoot, err = m.Folder("nodes"); err != nil {
			return nil, err
		}
	}
	return m.Disk.OpenFolder(c.StateRoot, cmp.Or(c.Name, "node"))
}

// OpenPort starts listening on the node's HTTP port. The state directory, c.Folder, must be open.
func OpenPort(c Config) (*port.Port, error) {
	if c.IsUnshared {
		c.Listen = "127.0.0.1:"
	}
	return port.Open(port.Config{
		Machine:      c.Machine.OrThis(),
		Folder:       c.Folder,
		Listen:       c.Listen,
		Join:         c.Join,
		ServerURL:    c.ServerURL,
		DrainTimeout: c.DrainTimeout,
		Events:       c.Events,
		Log:          c.Log,
	})
}

// FormerNames returns the table's dataset.FormerNames, unless the model still uses those: a model file keeps the names
// that it was trained on.
func (c Config) FormerNames() map[string]string {
	if c.Table == nil {
		return nil
	}
	for _, feature := range ml.Names(c.Model.Card().Columns) {
		if name, isFormer := c.Table.FormerNames[feature]; isFormer && name != feature {
			return nil
		}
	}
	return c.Table.FormerNames
}

// classShares returns each class's share of the training table, or nil.
func (c Config) classShares() map[string]float64 {
	if c.Table == nil || len(c.Table.Labels) == 0 {
		return nil
	}
	shares := map[string]float64{}
	for _, y := range c.Table.Y {
		shares[c.Table.Labels[y]]++
	}
	for class := range shares {
		shares[class] /= float64(len(c.Table.Y))
	}
	return shares
}

// CheckFounder returns an error if c.Admin is set, but the node is not founding a team. c.Folder must be open.
func (c Config) CheckFounder() error {
	if !c.Admin {
		return nil
	}
	joins := len(c.Join) > 0 || c.Token != nil
	switch err := cluster.CheckFounder(c.Folder, joins); {
	case err == nil:
		return nil
	case joins:
		return fmt.Errorf("%w (--admin), but this node has a join link or a token file", err)
	default:
		return fmt.Errorf(`%w, and this node is in a team already. Leave that first, or start a new node (--name)`, err)
	}
}
