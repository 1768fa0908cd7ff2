// Package node starts and stops one node: one model, one HTTP port, one place in a cluster.
package node

import (
	"cmp"
	"fmt"
	"log/slog"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/groups"
	"caucus/node/addon/evaluate/heldout"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/uploads"
	"caucus/node/api"
	"caucus/node/privacy"
)

// Config is what a node is made of. Model is required, the rest has defaults.
type Config struct {
	Machine    *machine.Machine     // that it runs on; by default this computer
	Name       string               // what the others call it; by default ana-knn, after its owner and its model
	Shown      string               // what the others call it, if that has nothing to do with its folder or its model
	Model      ml.Model             // what it votes with
	Groups     *groups.Set          // of the rows that Model has learnt from, for the other members; nil: they are not told
	Table      *dataset.Dataset     // that Model has learnt from, to measure lent models on it; it needs Groups
	Least      int                  // others are told no word that fewer rows have; Groups must be made with the same
	File       string               // that has Table, for advice; may be empty
	HeldOut    <-chan heldout.Given // brings the held-out votes of a Model that was fitted elsewhere; may be nil
	Drop       []string             // columns that were left out of Table: labelled rows go without them
	Copy       []byte               // of Model, for the other members: see lend.Pack; nil: it is not lent
	Listen     string               // host:port; without a port the first free one from 5001 on, without a host all interfaces
	PublicURL  string               // where the Internet reaches it; by default it looks for an ngrok agent
	Tunnel     string               // that the node opens: ngrok, cloudflared, or the host of an SSH server; empty: none
	For        string               // whose row it is if a question does not say: see api.ForMe
	Nearby     bool                 // find teammates in the local network, and be found there; never with a Listen of this machine only
	Join       []identity.Link      // members to join; one that answers is enough
	Token      *identity.Token      // of a cluster whose token is given from outside, as in Compose
	StateRoot  string               // the folder that holds the state folders of all nodes; by default the user's
	Folder     *state.Folder        // the state folder, if it is open already; the node closes it
	Port       *Port                // if it is open already; then the node closes neither it nor Folder
	Setup      Setup                // lets the page change it
	LabelsFrom []string             // whose labels teach this node: me, members, or names
	Origins    []string             // web pages of other sites that may ask it, such as https://ana.github.io; * for all
	Contest    hiddentest.Config    // the test that it keeps, and the table that it hands out or has taken
	CoreOnly   bool                 // start no add-ons
	Version    string               // of the program
	Log        *slog.Logger

	// Again returns the command that starts this node, and no other, with one new setting or none. It is nil if there is none.
	Again func(setting, value string) string

	privacy.Switches
}

// Setup is what the routes /settings and /files work with.
type Setup struct {
	Files  *uploads.Store
	Fixed  string
	Now    func() api.Setup
	Change func(api.Settings, bool) error
}

// ShownName returns the name that the node gets. Its folder must be open.
func (c Config) ShownName() string {
	if c.Shown != "" {
		return c.Shown
	}
	if c.Name == "" {
		return cmp.Or(c.Machine.OrThis().Owner, "node") + "-" + c.Model.Card().Kind
	}
	return c.Folder.Name()
}

// restartCommand is Again for all nodes.
func (c Config) restartCommand(setting, value string) string {
	if c.Again != nil {
		return c.Again(setting, value)
	}
	return fmt.Sprintf("stop this node, and start one with --%s=%s", setting, value)
}

// OpenFolder opens the state folder that the node gets: the first free one for its name.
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
