// Package configs reads and saves the settings of a node. A setting comes from the first of these that has it: the command
// line, the environment (CAUCUS_PUBLIC_URL for --public-url), the --config file, the node's last start, the default.
//
// table.go lists all settings. [Load] reads the environment and the file, [Choose] picks which of the user's nodes to
// start, and [ReadLast] reads the settings that this node saved at its last start.
package configs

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
	"caucus/ml/groups"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
)

// Flowers is the value of --data that selects the built-in Iris data set.
const Flowers = "iris"

// YesToAll is the value of --yes that confirms any question about a contest.
const YesToAll = "all"

// IsForOneStart reports whether a flag is never remembered, and has no say in which node starts.
func IsForOneStart(name string) bool { return name == "new-contest" || name == "yes" }

const defaultModel = "knn"

// Data says which table to learn from.
type Data struct {
	File   string // empty: the Iris flowers
	Label  string
	As     string // "number" or "labels": how to predict a numeric label column
	TeamAs string // the team's value of As; used if As is empty and the column allows it
	Drop   []string
	Sheet  string

	InTeam     bool // InTeam, IsForeign and TeamLabels are passed on to dataset.Options
	IsForeign  bool
	TeamLabels []string
	IsQuiet    bool // don't print the notes about the table: the user has seen them already
}

// Flags declares the settings of d.
func (d *Data) Flags(fs *pflag.FlagSet) {
	fs.StringVar(&d.File, "data", "", "learn from this `FILE`: .csv, .xlsx and others, or a folder of pictures (default: iris, the flowers)")
	fs.StringVar(&d.Label, "label", "", "predict this `COLUMN` (default: a good guess)")
	fs.StringVar(&d.As, "as", "", "predict a column of numbers as `number` or as labels (default: up to 50 whole numbers are labels)")
	fs.StringVar(&d.Sheet, "sheet", "", "`NAME` of the sheet, if FILE is an .xlsx file (default: the first one with a table)")
	fs.StringSliceVar(&d.Drop, "drop", nil, "leave out these `COLUMNS`, with commas between")
	drop := fs.Lookup("drop")
	drop.Value, drop.DefValue = columnNames{drop.Value, drop.Value.(pflag.SliceValue)}, ""
}

// Fit says which model to fit.
type Fit struct {
	Data
	Kind   string
	Params map[string]string
}

// Flags declares the settings of f.
func (f *Fit) Flags(fs *pflag.FlagSet) {
	fs.StringVar(&f.Kind, "model", defaultModel, "`KIND` of model: "+strings.Join(train.Kinds(), ", ")+" (default: auto, but knn for the flowers)")
	fs.Lookup("model").DefValue = "" // for the help
	f.Data.Flags(fs)
	fs.StringToStringVar(&f.Params, "params", nil, "settings of the model, named as in scikit-learn, such as `n_neighbors=7`")
	params := fs.Lookup("params")
	params.Value, params.DefValue = allowEmpty{params.Value}, ""
}

// Model says where a node's model comes from and what it shares. The model is fitted unless File, Upstream or LLM is set.
type Model struct {
	Fit
	File         string // path of a model that is already trained
	Upstream     string // URL of a model server
	LLM          string // URL of a language model
	LLMModel     string
	LLMKeyFile   string
	FeatureNames []string
	LabelNames   []string
	Lend         bool   // leave a copy of the model with each teammate
	Groups       int    // minimum size of the row groups whose averages teammates get; 0: send no groups
	Test         string // a file or folder with rows on which each member is measured
	HandOut      bool   // members get the table, except for the rows of a hidden test
	HandOutTyped bool   // --hand-out was given at this start, not restored from the last one
	NewContest   bool   // begin with an empty board
	Yes          string // the code of the contest question that the user confirms, or YesToAll
	DefaultKind  bool   // the user did not choose Kind
}

// Flags declares the settings of m.
func (m *Model) Flags(fs *pflag.FlagSet) {
	m.Fit.Flags(fs)
	fs.Lookup("data").Usage = "learn from this `FILE`: .csv, .xlsx and others, or a folder of pictures (default: that of last time, else iris, the flowers)"
	fs.Lookup("drop").Usage += "; +COLUMNS adds to those of last time"
	fs.StringVar(&m.File, "model-file", "", "use a trained model: a `FILE` of \"caucus train\", an ONNX file, or XGBoost's JSON")
	fs.StringVar(&m.Upstream, "upstream", "", "vote with a model server that already runs, such as a Flask app, at this `URL`")
	fs.StringVar(&m.LLM, "llm", "", "vote with a language model that has OpenAI's API, at this `URL`; its key is in OPENAI_API_KEY")
	fs.StringVar(&m.LLMModel, "llm-model", "", "`NAME` of the language model, such as llama3.2")
	fs.StringVar(&m.LLMKeyFile, "llm-key-file", "", "`FILE` with the key of the language model (default: OPENAI_API_KEY)")
	fs.IntVar(&m.Groups, "groups", groups.LeastRows, "teammates get the averages of groups of your rows; each group has at least `N` rows; 0: no groups")
	fs.BoolVar(&m.Lend, "lend", false, "leave a copy of your model with each teammate: it votes while you are away")
	fs.BoolVar(&m.HandOut, "hand-out", false, "give your table to members who have none, but hide 30% of its rows as a test")
	fs.StringVar(&m.Test, "test", "", "measure each member on this `FILE` or folder: its rows go to them, and its answers stay here")
	fs.BoolVar(&m.NewContest, "new-contest", false, "with --hand-out or --test: begin with an empty board; the marks so far are kept")
	fs.StringVar(&m.Yes, "yes", "", "agree to the question about your contest that has this `CODE`; all agrees to any, unread")
	fs.StringSliceVar(&m.FeatureNames, "feature-names", nil, "`NAMES` of the columns, if the model does not have them")
	fs.StringSliceVar(&m.LabelNames, "label-names", nil, "`NAMES` of the labels, if the model does not have them")
	for _, name := range modelFlags {
		noteRepeats(fs, name)
	}
	onlyOnce(fs, "test", "Put all rows of the test into one file")
}

// Node says how a node runs.
type Node struct {
	config    node.Config
	join      []string
	tokenFile string
}

// Flags declares the settings of n.
func (n *Node) Flags(fs *pflag.FlagSet) {
	c := &n.config
	fs.StringArrayVar(&n.join, "join", nil, "join a teammate: the `LINK` that their node prints; host:port is enough on this machine")
	fs.StringVar(&c.Name, "name", "", "`NAME` that the others see; a new name begins a new node (default: yours and the kind of model, such as ana-knn)")
	fs.StringVar(&c.Listen, "listen", "", "answer at this `HOST:PORT`, or at a port alone (default: the first free port from 5001)")
	fs.StringVar(&c.PublicURL, "public-url", "", "`URL` of this node for the Internet (default: that of ngrok, if it runs)")
	fs.StringVar(&c.Tunnel, "tunnel", "", "let the whole Internet reach this node through `SERVER`: ngrok, cloudflared, or an SSH server such as srv.us; --tunnel= ends it")
	fs.StringVar(&c.For, "for", "", "`WHOSE` rows you ask about: me or anyone. Without it, or with --for=, a row counts as yours if it is like those of your table")
	fs.BoolVar(&c.Nearby, "nearby", true, "find teammates in the same network, and be found there")
	fs.BoolVar(&c.Here, "here", false, "let no question and no labelled row leave: only your model and lent copies answer")
	fs.BoolVar(&c.MembersOnly, "members-only", false, "answer nobody without a password, here and at teammates' nodes")
	fs.StringSliceVar(&c.LabelsFrom, "labels-from", nil, "also learn from the labelled rows of these members: `NAMES`, or members for everyone")
	fs.StringSliceVar(&c.Origins, "allow-origin", nil, "let web pages of other sites ask this node: `ORIGINS` such as https://ana.github.io, or * for all")
	fs.String("config", "", "read settings from this `FILE.yaml`")
	fs.StringVar(&n.tokenFile, "token-file", "", "`FILE` with a token for nodes that start together; the first one makes it")
}

// LinkError says what is wrong with a link of --join.
type LinkError struct{ error }

// Config validates the settings and returns the node's configuration, without its model.
func (n *Node) Config(m *machine.Machine) (node.Config, error) {
	c := n.config
	c.Machine = m
	if c.For != "" && c.For != api.ForMe && c.For != api.ForAnyone {
		return c, fmt.Errorf(`--for %s: write --for me or --for anyone. With --for= the node decides it for each row`, c.For)
	}
	if err := tunnel.Check(c.Tunnel); err != nil && c.Tunnel != "" {
		return c, fmt.Errorf("--tunnel: %w", err)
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
	if c.Join, err = identity.FindLinks(strings.Join(n.join, ",")); err != nil {
		return c, LinkError{err}
	}
	if n.tokenFile == "" {
		return c, nil
	}
	if slices.ContainsFunc(c.Join, func(l identity.Link) bool { return l.Token != nil }) { // A link with its own token leads to another team. Use a separate state folder, so that both memberships survive.
		c.StateRoot, err = m.Folder("joined")
		return c, err
	}
	token, err := readToken(n.tokenFile)
	c.Token = &token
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
			return fmt.Errorf("%s:%d: there is no setting %q", path, e.line, name)
		}
	}
	var problem error
	fs.VisitAll(func(f *pflag.Flag) {
		defer trim(f)
		if f.Changed {
			return
		}
		variable := envName(f.Name)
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

func envName(setting string) string {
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
