package settings

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"caucus/ml/groups"
	"caucus/ml/train"
	"caucus/node"
)

// A setting is a flag of "caucus serve". Its name is also its key in YAML files, and gives its environment variable.
type setting struct {
	name   string
	field  any // pointer to the field that receives the value
	traits trait
	help   string
}

// A trait is a property of a setting. Traits are combined with |.
type trait int

const (
	inUp         trait = 1 << iota // "caucus up" and "caucus train" have the flag too
	onlyInUp                       // "caucus up" has the flag too
	inTrain                        // "caucus train" has the flag too
	inExport                       // "caucus export" has the flag too, as well as those of "caucus train"
	inProbe                        // "caucus probe" and "caucus aggregate" have the flag too, as well as those of "caucus up"
	selectsNode                    // the value helps to decide which saved node is resumed, or whether a new one starts
	definesModel                   // changing the value changes the model
	definesTask                    // changing the value may change what the model predicts
	perTable                       // the saved value is cleared when --data changes
	perServer                      // the saved value is cleared when the model's server, file or kind changes
	sharing                        // the setting shares something with others, and is off by default
	backedUp                       // the value matters for privacy, so it is saved twice; see Last.restore
	filePath                       // the value is a file name, and is saved as an absolute path
	fileList                       // like filePath, for a list of files
	oneStart                       // the value applies to this run only: it is not saved, and does not select a saved node
)

// table lists all settings, bound to the fields of m and n. A new setting needs a row here and, if the web UI is to
// change it, a field with the same JSON name in api.Settings.
func table(m *Model, n *Node) []setting {
	c := &n.config
	m.Kind, m.Groups, c.Nearby = defaultModel, groups.MinRows, true // all other defaults are zero values
	n.Service.DrainTimeout = node.DefaultDrainTimeout
	const ofReply = inExport | inProbe | definesModel | perServer
	return []setting{
		{"model", &m.Kind, inTrain | selectsNode | definesModel, "Model `TYPE`: " + strings.Join(train.Kinds(), ", ") + " (default: auto; knn for Iris)"},
		{"data", &m.Data.File, inUp | selectsNode | definesModel | definesTask | backedUp | filePath, "Train on `FILE`: CSV, Excel, Parquet and others, or a folder of images (default: iris)"},
		{"label", &m.Label, inUp | definesModel | definesTask | perTable | backedUp, "Target `COLUMN` (default: inferred)"},
		{"as", &m.As, inUp | definesModel | perTable, "`TASK` for a numeric target: number (regression) or labels (classification) (default: labels for up to 50 distinct integers)"},
		{"sheet", &m.Sheet, inUp | definesModel | definesTask | perTable | backedUp, "Read the worksheet `NAME` of an .xlsx file (default: the first with a table)"},
		{"drop", &m.Drop, inUp | definesModel | perTable | backedUp, "Remove these comma-separated `COLUMNS` from your table and labelled rows, but not from the input rows that teammates predict"},
		{"person", &m.Person, inUp | definesModel | backedUp, "Treat rows with equal values in `COLUMN` as one person, in cross-validation and centroids (default: inferred)"},
		{"ignore", &m.Ignore, inTrain | inProbe | definesModel | perTable, "Exclude these `COLUMNS` from the model's features; unlike --drop, this leaves them in your table and labelled rows"},
		{"params", &m.Params, inTrain | definesModel | perTable, "Hyperparameters as `KEY=VALUE` pairs, such as n_neighbors=7; see \"caucus train --help\""},

		{"model-file", &m.File, inExport | selectsNode | definesModel | definesTask | filePath, "Serve a trained model from `FILE`: ONNX, XGBoost JSON, or the output of \"caucus train\" or \"caucus pack\""},
		{"upstream", &m.Upstream, inExport | selectsNode | definesModel | definesTask, "Get predictions from a model server, such as a Flask app: its `URL`, a curl command with {{COLUMN}} placeholders, or @FILE with either"},
		{"reply", &m.Reply.Prediction, ofReply, "`SELECTOR` of the prediction in the server's reply: a JSONPath such as $.result, or a regular expression with one group (default: detected)"},
		{"reply-probabilities", &m.Reply.Probabilities, ofReply, "`SELECTOR` of the probabilities, as for --reply (default: detected)"},
		{"reply-values", &m.Reply.Values, ofReply, "`MEANING` of the server's prediction: a map to your classes such as healthy=0,ill=1, or probability, or percent"},
		{"reply-decimal", &m.Reply.Decimal, ofReply, "Decimal `MARK` of the number that --reply selects: point or comma (default: detected)"},
		{"llm", &m.LLM, selectsNode | definesModel | definesTask, "Get predictions from a language model with an OpenAI-compatible API at `URL`"},
		{"llm-model", &m.LLMModel, definesModel | perServer, "`NAME` of the language model, such as llama3.2"},
		{"llm-key-file", &m.LLMKeyFile, perServer | filePath, "Read the language model's API key from `FILE` (default: $OPENAI_API_KEY)"},

		{"groups", &m.Groups, inExport | backedUp, "Share centroids, each the mean of at least `N` rows; 0 shares none"},
		{"lend", &m.Lend, sharing, "Give each teammate a copy of your model, which votes while you are offline"},
		{"answers", &m.Answers, inExport | backedUp | filePath, "With --lend, lend predictions for the rows of `FILE` instead of the model"},
		{"id", &m.ID, inExport | perTable | sharing, "Match rows with teammates by this id `COLUMN`; anyone who guesses an id can read your prediction for it"},
		{"allow-guessing", &m.AllowGuessing, inExport | perTable, "Allow --answers and --id despite --here or --members-only; anyone who guesses a row or id can read its prediction"},
		{"with", &m.With, fileList, "Add teammates' exported model `FILES` as voters, comma-separated; --with= removes them"},
		{"hand-out", &m.HandOut, perTable | sharing | backedUp, "Give your table to members who have none, keeping 30% of its rows as a hidden test set"},
		{"test", &m.Test, perTable | sharing | backedUp | filePath, "Score each member on the hidden test set in `FILE` or a folder; they get its features, never its targets"},
		{"new-contest", &m.NewContest, oneStart, "With --hand-out or --test, start an empty leaderboard; earlier scores are kept"},
		{"yes", &m.Yes, inExport | oneStart, "Confirm the change to the hidden test that has this `CODE`; \"all\" confirms any change unseen"},
		{"feature-names", &m.FeatureNames, inExport | inProbe | definesModel | perServer, "Feature `NAMES` in the model's order, if it does not declare them"},
		{"label-names", &m.LabelNames, inExport | inProbe | definesModel | perServer, "Class `NAMES` in the model's order, if it does not declare them"},

		{"join", &n.join, 0, "Join a team by the `LINK` that a member prints; HOST:PORT is enough on the same machine"},
		{"admin", &c.Admin, oneStart, "Found a new team, with a new join link, in which only you can remove members; this lasts until you leave"},
		{"name", &c.Name, inExport, "`NAME` that teammates see; a new name creates a new node (default: user and model type, such as ana-knn)"},
		{"listen", &c.Listen, 0, "Listen on `HOST:PORT`, or on a port alone (default: the first free port from 5001)"},
		{"public-url", &c.PublicURL, 0, "Public `URL` of this node (default: that of a running ngrok agent)"},
		{"tunnel", &c.Tunnel, sharing, "Expose this node to the Internet through `SERVER`: ngrok, cloudflared, or an SSH server such as srv.us; --tunnel= turns it off"},
		{"for", &c.For, 0, "`WHOSE` rows you predict: me (your model may get extra weight) or anyone (default: decided per row, by similarity to your table)"},
		{"nearby", &c.Nearby, 0, "Discover teammates on the local network by mDNS, and be discoverable"},
		{"here", &c.Here, inExport | backedUp, "Predict locally, with your model and lent models; never send inputs or labelled rows to peers"},
		{"members-only", &c.MembersOnly, inExport | backedUp, "Refuse predictions to clients without a password, here and on teammates' nodes"},
		{"labels-from", &c.LabelsFrom, 0, "Also learn vote weights from the labelled rows of these members: `NAMES`, or \"members\" for all"},
		{"weights", &n.weights, onlyInUp, "Fix the vote weights as `NAME=WEIGHT` pairs, such as knn=2,svm=1; unnamed members get 1, 0 excludes one, and --weights= learns them again"},
		{"trust", &c.Trust, onlyInUp, "Take the out-of-fold predictions of these members at face value, and never mute them for disagreeing with the team: `NAMES`, or \"members\" for all"},
		{"allow-origin", &c.Origins, 0, "Allow cross-origin (CORS) requests from `ORIGINS`, such as https://ana.github.io; * allows all"},
		{"config", new(""), selectsNode | filePath, "Read settings from the YAML `FILE`"},
		{"token-file", &n.tokenFile, filePath, "Read the team's token from `FILE`, for nodes that start together; the first one creates it"},

		{"log-format", &n.Service.LogFormat, oneStart, "Print only log records, without secrets or feature values, in `FORMAT`: text or json"},
		{"log-level", &n.Service.LogLevel, oneStart, "Log membership changes, failed votes and other events from `LEVEL` up: debug, info, warn or error (default: info)"},
		{"drain-timeout", &n.Service.DrainTimeout, oneStart, "Wait up to `DURATION` for in-flight requests when stopping or restarting"},
		{"metrics-token-file", &n.Service.MetricsTokenFile, oneStart | filePath, "Read the read-only token for /metrics from `FILE` (default: the one of \"caucus invite --metrics-token\")"},
	}
}

// namesWith returns the names of the settings that have any of the traits.
func namesWith(traits trait) (names []string) {
	for _, s := range table(new(Model), new(Node)) {
		if s.traits&traits != 0 {
			names = append(names, s.name)
		}
	}
	return names
}

// IsForOneStart reports whether a flag, such as --yes, applies to this run only: it is not saved, and does not select a
// saved node.
func IsForOneStart(name string) bool { return slices.Contains(namesWith(oneStart), name) }

// IsPerTable reports whether the saved value of a setting is cleared when --data changes.
func IsPerTable(name string) bool { return slices.Contains(namesWith(perTable), name) }

// IsFile reports whether the value of a setting is a file name.
func IsFile(name string) bool { return slices.Contains(namesWith(filePath), name) }

// Flags declares all settings as flags. Parsing fs then fills in m and n.
func Flags(fs *pflag.FlagSet, m *Model, n *Node) {
	for _, s := range table(m, n) {
		s.declare(fs)
	}
	data := fs.Lookup("data")
	data.Usage = strings.Replace(data.Usage, "default: ", "default: as last time, else ", 1)
	fs.Lookup("drop").Usage += "; +COLUMNS adds to the saved list"
}

// UpFlags declares the settings of "caucus up".
func UpFlags(fs *pflag.FlagSet, m *Model, n *Node) { flagsWith(fs, m, n, inUp|onlyInUp) }

// TrainFlags declares the settings of "caucus train".
func (m *Model) TrainFlags(fs *pflag.FlagSet) { flagsWith(fs, m, new(Node), inUp|inTrain) }

// ProbeFlags declares the settings of "caucus probe" and "caucus aggregate".
func (m *Model) ProbeFlags(fs *pflag.FlagSet) {
	flagsWith(fs, m, new(Node), inUp|inProbe)
	fs.Lookup("data").Usage = "Take the features and classes from the training table in `FILE`"
}

// ExportFlags declares the settings of "caucus export".
func ExportFlags(fs *pflag.FlagSet, m *Model, n *Node) {
	flagsWith(fs, m, n, inUp|inTrain|inExport)
	fs.Lookup("data").Usage = "Train on `FILE`: CSV, Excel, Parquet and others, or a folder of images"
	fs.Lookup("name").Usage = "`NAME` that teammates see (default: that of the saved file)"
	fs.Lookup("answers").Usage = "Export predictions for the rows of `FILE` instead of the model"
	// An export only inherits --here, from the user's node with the same table. With it, --answers needs --allow-guessing.
	fs.Lookup("here").Hidden = true
	fs.Lookup("members-only").Usage = "Refuse predictions to clients without a password on teammates' nodes"
}

func flagsWith(fs *pflag.FlagSet, m *Model, n *Node, traits trait) {
	for _, s := range table(m, n) {
		if s.traits&traits != 0 {
			s.declare(fs)
		}
	}
}

// declare adds the setting to fs as a flag of its field's type.
func (s setting) declare(fs *pflag.FlagSet) {
	switch field := s.field.(type) {
	case *string:
		fs.StringVar(field, s.name, *field, s.help)
	case *bool:
		fs.BoolVar(field, s.name, *field, s.help)
	case *int:
		fs.IntVar(field, s.name, *field, s.help)
	case *time.Duration:
		fs.DurationVar(field, s.name, *field, s.help)
	case *[]string:
		fs.StringSliceVar(field, s.name, *field, s.help)
	case *unsplitList:
		fs.StringArrayVar((*[]string)(field), s.name, *field, s.help)
	case *map[string]string:
		fs.StringToStringVar(field, s.name, *field, s.help)
	default:
		panic("settings: unsupported type of --" + s.name)
	}
	// A few flags parse their values in a special way. An empty DefValue keeps pflag from adding a default to the help.
	switch f := fs.Lookup(s.name); {
	case s.name == "model":
		f.DefValue = ""
	case s.name == "drop" || s.name == "ignore":
		f.Value, f.DefValue = columnNames{f.Value, f.Value.(pflag.SliceValue)}, ""
	case s.traits&fileList != 0:
		f.Value, f.DefValue = fileNames{f.Value, f.Value.(pflag.SliceValue)}, ""
	case s.name == "params":
		f.Value, f.DefValue = allowEmpty{f.Value}, ""
	case s.name == "test":
		f.Value = &single{Value: f.Value, refusal: "Put the whole test set into one file"}
	case slices.Contains(modelFlags, s.name):
		f.Value = &single{Value: f.Value}
	}
}
