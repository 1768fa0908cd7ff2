package configs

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
	inTrain                        // "caucus train" has the flag too
	inExport                       // "caucus export" has the flag too, as well as those of "caucus train"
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

// table lists all settings, bound to the fields of m and n. A new setting needs a row here and, if the web page is to
// change it, a field with the same JSON name in api.Settings.
func table(m *Model, n *Node) []setting {
	c := &n.config
	m.Kind, m.Groups, c.Nearby = defaultModel, groups.MinRows, true // all other defaults are zero values
	n.Service.DrainTimeout = node.DefaultDrainTimeout
	return []setting{
		{"model", &m.Kind, inTrain | selectsNode | definesModel, "`KIND` of model: " + strings.Join(train.Kinds(), ", ") + " (default: auto, but knn for the flowers)"},
		{"data", &m.Data.File, inUp | selectsNode | definesModel | definesTask | backedUp | filePath, "learn from this `FILE`: .csv, .xlsx and others, or a folder of pictures (default: iris, the flowers)"},
		{"label", &m.Label, inUp | definesModel | definesTask | perTable | backedUp, "predict this `COLUMN` (default: a good guess)"},
		{"as", &m.As, inUp | definesModel | perTable, "predict a column of numbers as `number` or as labels (default: up to 50 whole numbers are labels)"},
		{"sheet", &m.Sheet, inUp | definesModel | definesTask | perTable | backedUp, "`NAME` of the sheet, if FILE is an .xlsx file (default: the first one with a table)"},
		{"drop", &m.Drop, inUp | definesModel | perTable | backedUp, "leave out these `COLUMNS`, with commas between"},
		{"ignore", &m.Ignore, inTrain | definesModel | perTable, "the model does not use these `COLUMNS`, but they stay in your table; to keep them private, use --drop"},
		{"params", &m.Params, inTrain | definesModel | perTable, "settings of the model, named as in scikit-learn, such as `n_neighbors=7`; \"caucus train --help\" explains them"},

		{"model-file", &m.File, inExport | selectsNode | definesModel | definesTask | filePath, "use a trained model: a `FILE` of \"caucus train\", an ONNX file, or XGBoost's JSON"},
		{"upstream", &m.Upstream, inExport | selectsNode | definesModel | definesTask, "vote with a model server that already runs, such as a Flask app, at this `URL`"},
		{"llm", &m.LLM, selectsNode | definesModel | definesTask, "vote with a language model that has OpenAI's API, at this `URL`; its key is in OPENAI_API_KEY"},
		{"llm-model", &m.LLMModel, definesModel | perServer, "`NAME` of the language model, such as llama3.2"},
		{"llm-key-file", &m.LLMKeyFile, perServer | filePath, "`FILE` with the key of the language model (default: OPENAI_API_KEY)"},

		{"groups", &m.Groups, inExport | backedUp, "teammates get the averages of groups of your rows; each group has at least `N` rows; 0: no groups"},
		{"lend", &m.Lend, sharing, "leave a copy of your model with each teammate: it votes while you are away"},
		{"answers", &m.Answers, inExport | backedUp | filePath, "with --lend: lend no model, but its answers to the rows of this `FILE`; any model can do that"},
		{"id", &m.ID, inExport | perTable | sharing, "match rows with teammates by this `COLUMN`; whoever guesses an id can read your prediction for it"},
		{"allow-guessing", &m.AllowGuessing, inExport | perTable, "allow --answers and --id despite --here or --members-only: whoever guesses a row or an id can read its prediction"},
		{"with", &m.With, fileList, "let the models in these `FILES` of teammates vote as members, with commas between; --with= ends it"},
		{"hand-out", &m.HandOut, perTable | sharing | backedUp, "give your table to members who have none, but hide 30% of its rows as a test"},
		{"test", &m.Test, perTable | sharing | backedUp | filePath, "measure each member on this `FILE` or folder: its rows go to them, and its answers stay here"},
		{"new-contest", &m.NewContest, oneStart, "with --hand-out or --test: begin with an empty board; the marks so far are kept"},
		{"yes", &m.Yes, inExport | oneStart, "agree to the question about your contest that has this `CODE`; all agrees to any, unread"},
		{"feature-names", &m.FeatureNames, inExport | definesModel | perServer, "`NAMES` of the columns, if the model does not have them"},
		{"label-names", &m.LabelNames, inExport | definesModel | perServer, "`NAMES` of the labels, if the model does not have them"},

		{"join", &n.join, 0, "join a teammate: the `LINK` that their node prints; host:port is enough on this machine"},
		{"name", &c.Name, inExport, "`NAME` that the others see; a new name begins a new node (default: yours and the kind of model, such as ana-knn)"},
		{"listen", &c.Listen, 0, "answer at this `HOST:PORT`, or at a port alone (default: the first free port from 5001)"},
		{"public-url", &c.PublicURL, 0, "`URL` of this node for the Internet (default: that of ngrok, if it runs)"},
		{"tunnel", &c.Tunnel, sharing, "let the whole Internet reach this node through `SERVER`: ngrok, cloudflared, or an SSH server such as srv.us; --tunnel= ends it"},
		{"for", &c.For, 0, "`WHOSE` rows you ask about: me or anyone. Without it, or with --for=, a row counts as yours if it is like those of your table"},
		{"nearby", &c.Nearby, 0, "find teammates in the same network, and be found there"},
		{"here", &c.Here, inExport | backedUp, "let no question and no labelled row leave: only your model and lent copies answer"},
		{"members-only", &c.MembersOnly, inExport | backedUp, "answer nobody without a password, here and at teammates' nodes"},
		{"labels-from", &c.LabelsFrom, 0, "also learn from the labelled rows of these members: `NAMES`, or members for everyone"},
		{"allow-origin", &c.Origins, 0, "let web pages of other sites ask this node: `ORIGINS` such as https://ana.github.io, or * for all"},
		{"config", new(""), selectsNode | filePath, "read settings from this `FILE.yaml`"},
		{"token-file", &n.tokenFile, filePath, "`FILE` with a token for nodes that start together; the first one makes it"},

		{"log-format", &n.Service.LogFormat, oneStart, "print only log records, without secrets or feature values, in this `FORMAT`: text or json"},
		{"log-level", &n.Service.LogLevel, oneStart, "log membership changes, failed votes and more from this `LEVEL` up: debug, info, warn or error (default: info)"},
		{"drain-timeout", &n.Service.DrainTimeout, oneStart, "when stopping or restarting, wait this `DURATION` for requests in flight"},
		{"metrics-token-file", &n.Service.MetricsTokenFile, oneStart | filePath, "`FILE` with the read-only token for /metrics (default: see \"caucus invite --metrics-token\")"},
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

// IsFile reports whether the value of a setting is a file name.
func IsFile(name string) bool { return slices.Contains(namesWith(filePath), name) }

// Flags declares all settings as flags. Parsing fs then fills in m and n.
func Flags(fs *pflag.FlagSet, m *Model, n *Node) {
	for _, s := range table(m, n) {
		s.declare(fs)
	}
	data := fs.Lookup("data")
	data.Usage = strings.Replace(data.Usage, "default: ", "default: that of last time, else ", 1)
	fs.Lookup("drop").Usage += "; +COLUMNS adds to those of last time"
}

// UpFlags declares the settings of "caucus up".
func (m *Model) UpFlags(fs *pflag.FlagSet) { flagsWith(fs, m, new(Node), inUp) }

// TrainFlags declares the settings of "caucus train".
func (m *Model) TrainFlags(fs *pflag.FlagSet) { flagsWith(fs, m, new(Node), inUp|inTrain) }

// ExportFlags declares the settings of "caucus export".
func ExportFlags(fs *pflag.FlagSet, m *Model, n *Node) {
	flagsWith(fs, m, n, inUp|inTrain|inExport)
	fs.Lookup("data").Usage = "learn from this `FILE`: .csv, .xlsx and others, or a folder of pictures"
	fs.Lookup("name").Usage = "`NAME` that the others see (default: that of the saved file)"
	fs.Lookup("answers").Usage = "save no model, but its answers to the rows of this `FILE`; any model can do that"
	// An export only inherits --here, from the user's node with the same table. With it, --answers needs --allow-guessing.
	fs.Lookup("here").Hidden = true
	fs.Lookup("members-only").Usage = "at teammates' nodes, answer nobody without a password"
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
		panic("configs: unsupported type of --" + s.name)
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
		f.Value = &single{Value: f.Value, refusal: "Put all rows of the test into one file"}
	case slices.Contains(modelFlags, s.name):
		f.Value = &single{Value: f.Value}
	}
}
