// Package settings reads and saves the settings of a node. A setting comes from the first of these that has it: the command
// line, the environment (CAUCUS_PUBLIC_URL for --public-url), the --config file, the node's last start, the default.
//
// flags.go lists all settings. [Load] reads the environment and the file, [Choose] picks which of the user's nodes to
// start, and [ReadLast] reads the settings that this node saved at its last start.
package settings

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/tunnel"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/upstream/contract"
)

// Flowers is the value of --data that selects the built-in Iris data set.
const Flowers = "iris"

// YesToAll is the value of --yes that accepts every confirmation prompt about the hidden test, such as replacing it.
const YesToAll = "all"

const defaultModel = "knn"

// Data says which table to train on.
type Data struct {
	File   string // empty: Iris
	Label  string
	As     string // "number" or "labels": how to predict a numeric label column
	TeamAs string // the team's value of As; used if As is empty and the column allows it
	Drop   []string
	Ignore []string
	Sheet  string
	ID     string // the column by which rows are matched with teammates
	Person string // the column that says whose row it is

	InTeam     bool // InTeam, IsForeign and TeamLabels are passed on to dataset.Options
	IsForeign  bool
	TeamLabels []string
	IsQuiet    bool // don't print the notes about the table: the user has seen them already
}

// Fit says which model to fit.
type Fit struct {
	Data
	Kind   string
	Params map[string]string
}

// Model says where a node's model comes from and what it shares. The model is fitted unless File, Upstream or LLM is set.
type Model struct {
	Fit
	File          string // path of a model that is already trained
	Upstream      string // a model server: its URL, a curl command, or @FILE
	Reply         contract.Settings
	LLM           string // URL of a language model
	LLMModel      string
	LLMKeyFile    string
	FeatureNames  []string
	LabelNames    []string
	Lend          bool     // leave a copy of the model with each teammate
	Answers       string   // with Lend: lend only the predictions for the rows of this file
	AllowGuessing bool     // lend predictions and match by ID even with --here or --members-only
	With          []string // files whose models vote as members
	Groups        int      // teammates get the means of clusters of at least this many training rows; 0 sends none
	Test          string   // a file or folder with rows on which each member is measured
	HandOut       bool     // members get the table, except for the rows of a hidden test
	HandOutTyped  bool     // --hand-out was given at this start, not restored from the last one
	HereUnsaved   bool     // --here may have been on without being saved: this start turns it off, or is a notebook's
	HasDialog     bool     // the user is changing the test in the web UI, where a question does not stop the node
	NewContest    bool     // start the hidden test anew, with an empty leaderboard
	Yes           string   // accepts a confirmation prompt about the hidden test: the code shown with it, or YesToAll
	DefaultKind   bool     // the user did not choose Kind
}

// Node says how a node runs.
type Node struct {
	config    node.Config
	join      unsplitList
	tokenFile string
	weights   []string // NAME=WEIGHT pairs
	Service   Service
}

// LinkError says what is wrong with a link of --join.
type LinkError struct{ error }

// Config validates the settings and returns the node's configuration, without its model.
func (n *Node) Config(m *machine.Machine) (node.Config, error) {
	c := n.config
	c.Machine = m
	if c.For != "" && c.For != api.ForMe && c.For != api.ForAnyone {
		return c, fmt.Errorf(`--for %s: use --for me or --for anyone. With an empty value, the node decides per row`, c.For)
	}
	if err := tunnel.Check(c.Tunnel); err != nil && c.Tunnel != "" {
		return c, fmt.Errorf("--tunnel: %w", err)
	}
	if n.Service.DrainTimeout < 0 {
		return c, fmt.Errorf("--drain-timeout %v: it cannot be negative. Use a duration such as 25s", n.Service.DrainTimeout)
	}
	c.Listen = withColon(c.Listen)
	if c.PublicURL != "" {
		if !strings.Contains(c.PublicURL, ":") { // a bare host name is taken to be a tunnel, which uses https
			c.PublicURL = "https://" + c.PublicURL
		}
		link, err := identity.ParseLink(c.PublicURL)
		if err != nil {
			return c, fmt.Errorf("--public-url: %w", err)
		}
		c.PublicURL = link.URL
	}
	var err error
	if c.Weights, err = api.ParseFixedWeights(n.weights); err != nil {
		return c, fmt.Errorf("--weights: %w", err)
	}
	if c.Join, err = identity.FindLinks(strings.Join(n.join, ",")); err != nil {
		return c, LinkError{err}
	}
	if n.tokenFile == "" {
		return c, nil
	}
	// A join link with its own token leads to another team than that of --token-file. Use a separate state directory for it, so
	// that the node keeps both memberships.
	if slices.ContainsFunc(c.Join, func(l identity.Link) bool { return l.Token != nil }) {
		c.StateRoot, err = m.Folder("joined")
		return c, err
	}
	token, err := readToken(n.tokenFile)
	c.Token = &token
	c.TokenFile = n.tokenFile
	return c, err
}

// withColon turns a bare port such as "8080" into the address ":8080".
func withColon(address string) string {
	if _, err := strconv.Atoi(address); err == nil {
		return ":" + address
	}
	return address
}

// Load sets the flags that the command line leaves out from the environment or, failing that, from the --config file.
func Load(fs *pflag.FlagSet) error {
	path, file := "", map[string]entry{}
	if f := fs.Lookup("config"); f != nil {
		path = cmp.Or(f.Value.String(), os.Getenv("CAUCUS_CONFIG"))
	}
	if path != "" {
		var err error
		if file, err = readFile(path); err != nil {
			return err
		}
	}
	for name, e := range file {
		if fs.Lookup(name) == nil {
			return fmt.Errorf("%s:%d: unknown setting %q", path, e.line, name)
		}
	}
	var problem error
	fs.VisitAll(func(f *pflag.Flag) {
		defer trim(f)
		if f.Changed {
			return
		}
		variable := EnvName(f.Name)
		source, values := fmt.Sprintf("%s:%d", path, file[f.Name].line), file[f.Name].values
		if text := os.Getenv(variable); text != "" {
			source, values = variable, []string{text}
		}
		for _, text := range values {
			if err := fs.Set(f.Name, text); err != nil && problem == nil {
				problem = fmt.Errorf("%s: %w", source, err)
			}
		}
	})
	return problem
}

// EnvName returns the environment variable of a setting, such as CAUCUS_PUBLIC_URL for public-url.
func EnvName(setting string) string {
	return "CAUCUS_" + strings.ToUpper(strings.ReplaceAll(setting, "-", "_"))
}

// trim removes the spaces around the items of a list flag.
func trim(f *pflag.Flag) {
	if list, ok := f.Value.(pflag.SliceValue); ok {
		items := list.GetSlice()
		for i := range items {
			items[i] = strings.TrimSpace(items[i])
		}
		_ = list.Replace(items) // fails only for lists of numbers
	}
}
