// Package settings has the decisions of a node's owner as one typed value, and the one function that changes it.
//
//	flags, environment, YAML ─┐
//	caucus set, the web UI ───┤
//	share(...), node.set ─────┼─> Change ─> Apply(Stored, Change) ─> Result ─> start or update the node
//	an invitation ────────────┘
//
// [Choose] picks which of the user's nodes a command means, [ReadLast] reads what that node has stored, and [Apply] has
// all rules for what lasts. Settings are text only at the edge: see text.go.
package settings

import "time"

// Settings are the flags of "caucus serve". A setting without a [Source] is omitted, which differs from false or empty.
//
// A field is the whole declaration of a setting. Its tags are:
//
//	flag         the name of the flag and of the YAML key, from which that of the environment variable follows
//	in           the other commands that have the flag
//	traits       see Trait
//	default      the value in Defaults, unless it is zero
//	description  the help, with the flag's argument between < and >
//
// The HTTP API can change a setting only if api.Settings names it.
type Settings struct {
	Model  string            `flag:"model" in:"set,train,export" traits:"selects,model" description:"Model <TYPE>: $KINDS (default: auto; knn for Iris)"`
	Data   string            `flag:"data" in:"up,train,export,probe" traits:"selects,model,task,backup,path" description:"Train on <FILE>: CSV, Excel, Parquet and others, or a folder of images (default: iris)"`
	Label  string            `flag:"label" in:"up,train,export,probe" traits:"model,task,per-table,backup" description:"Target <COLUMN> (default: inferred)"`
	As     string            `flag:"as" in:"up,train,export,probe" traits:"model,per-table" description:"<TASK> for a numeric target: number (regression) or labels (classification) (default: inferred; labels for a few distinct integers)"`
	Sheet  string            `flag:"sheet" in:"up,train,export,probe" traits:"model,task,per-table,backup" description:"Read the worksheet <NAME> of an .xlsx file (default: the first with a table)"`
	Drop   []string          `flag:"drop" in:"set,up,train,export,probe" traits:"model,per-table,backup,restriction" description:"Keep these comma-separated <COLUMNS> on this machine: your model is trained without them, and they are blank in all rows that teammates get"`
	Person string            `flag:"person" in:"set,up,train,export,probe" traits:"model,backup,restriction" description:"Treat rows with equal values in <COLUMN> as one person, in folds and in what is shared; none turns that off (default: inferred)"`
	Ignore []string          `flag:"ignore" in:"set,train,export,probe" traits:"model,per-table" description:"Exclude these <COLUMNS> from the model's features; unlike --drop, this leaves them in your table, and teammates' models still get them"`
	Params map[string]string `flag:"params" in:"set,train,export" traits:"model,per-table" description:"Hyperparameters as <KEY=VALUE> pairs, such as n_neighbors=7; see \"caucus train --help\""`

	ModelFile          string `flag:"model-file" in:"export" traits:"selects,model,task,path" description:"Serve a trained model from <FILE>: ONNX, XGBoost JSON, or the output of \"caucus train\" or \"caucus pack\""`
	Upstream           string `flag:"upstream" in:"export" traits:"selects,model,task" description:"Get predictions from a model server, such as a Flask app: its <URL>, a curl command with {{COLUMN}} placeholders, or @FILE with either"`
	Reply              string `flag:"reply" in:"export,probe" traits:"reply,model,per-server" description:"<SELECTOR> of the prediction in the server's reply: a JSONPath such as $.result, or a regular expression with one group (default: detected)"`
	ReplyProbabilities string `flag:"reply-probabilities" in:"export,probe" traits:"reply,model,per-server" description:"<SELECTOR> of the probabilities, as for --reply (default: detected)"`
	ReplyValues        string `flag:"reply-values" in:"export,probe" traits:"reply,model,per-server" description:"<MEANING> of the server's prediction: a map to your classes such as healthy=0,ill=1, or probability, or percent"`
	ReplyDecimal       string `flag:"reply-decimal" in:"export,probe" traits:"reply,model,per-server" description:"Decimal <MARK> of the number that --reply selects: point or comma (default: detected)"`
	LLM                string `flag:"llm" traits:"selects,model,task" description:"Get predictions from a language model with an OpenAI-compatible API at <URL>"`
	LLMModel           string `flag:"llm-model" traits:"model,per-server" description:"<NAME> of the language model, such as llama3.2"`
	LLMKeyFile         string `flag:"llm-key-file" traits:"per-server,path" description:"Read the language model's API key from <FILE> (default: $OPENAI_API_KEY)"`

	Groups        int      `flag:"groups" in:"set,export" traits:"backup,restriction" default:"5" description:"Let each shared centroid, category and end of a range rest on at least <N> rows; 0 shares no centroids"`
	Lend          bool     `flag:"lend" in:"set" traits:"sharing" description:"Give each teammate a copy of your model, which votes while you are offline"`
	SendRows      bool     `flag:"send-rows" in:"set" traits:"per-table,sharing" description:"Score teammates on up to 1,000 of your rows. Present and later members see their features and your scores, and can often infer the targets by asking your model"`
	Answers       string   `flag:"answers" in:"export" traits:"backup,path" description:"With --lend, lend predictions for the rows of <FILE> instead of the model"`
	ID            string   `flag:"id" in:"export" traits:"per-table,sharing" description:"Match rows with teammates by this id <COLUMN>; anyone who guesses an id can read your prediction for it"`
	AllowGuessing bool     `flag:"allow-guessing" in:"export" traits:"per-table" description:"Allow --answers and --id despite --here or --members-only; anyone who guesses a row or id can read its prediction"`
	With          []string `flag:"with" traits:"path" description:"Add teammates' exported model <FILES> as voters, comma-separated; --with= removes them"`
	HandOut       bool     `flag:"hand-out" traits:"per-table,sharing,backup" description:"Give your table to members who have none, keeping 30% of its rows as a hidden test set"`
	Test          string   `flag:"test" traits:"per-table,sharing,backup,path" description:"Score each member on the hidden test set in <FILE> or a folder; they get its features, never its targets"`
	NewContest    bool     `flag:"new-contest" traits:"once" description:"With --hand-out or --test, start an empty leaderboard; earlier scores are kept"`
	Yes           string   `flag:"yes" in:"export" traits:"once" description:"Confirm the change to the hidden test that has this <CODE>; \"all\" confirms any change unseen"`
	FeatureNames  []string `flag:"feature-names" in:"export,probe" traits:"model,per-server" description:"Feature <NAMES> in the model's order, if it does not declare them"`
	LabelNames    []string `flag:"label-names" in:"export,probe" traits:"model,per-server" description:"Class <NAMES> in the model's order, if it does not declare them"`

	Join        []string `flag:"join" traits:"once" description:"Join a team by the <LINK> that a member prints; HOST:PORT is enough on the same machine. --join= cancels a pending join"`
	Admin       bool     `flag:"admin" traits:"once" description:"Found a new team, with a new join link, in which only you can remove members; this lasts until you leave"`
	Name        string   `flag:"name" in:"set,export" description:"<NAME> that teammates see; a new name creates a new node (default: user and model type, such as ana-knn)"`
	Listen      string   `flag:"listen" description:"Listen on <HOST:PORT>, or on a port alone (default: the first free port from 5001)"`
	PublicURL   string   `flag:"public-url" description:"Public <URL> of this node (default: that of a running ngrok agent)"`
	Tunnel      string   `flag:"tunnel" traits:"sharing" description:"Expose this node to the Internet through <SERVER>: ngrok, cloudflared, or an SSH server such as srv.us; --tunnel= turns it off"`
	For         string   `flag:"for" in:"set" traits:"weighting" description:"<WHOSE> rows you predict: me (your model may get extra weight) or anyone (default: decided per row, by similarity to your table)"`
	Nearby      bool     `flag:"nearby" default:"true" description:"Discover teammates on the local network by mDNS, and be discoverable"`
	Here        bool     `flag:"here" in:"set,export" traits:"backup,restriction" description:"Predict locally, with your model and lent models; never send inputs or labelled rows to peers"`
	MembersOnly bool     `flag:"members-only" in:"set,export" traits:"backup,restriction" description:"Refuse predictions to clients without a password, here and on teammates' nodes"`
	LabelsFrom  []string `flag:"labels-from" in:"set" traits:"weighting" description:"Also learn vote weights from the labelled rows that these members share: <NAMES>, or \"members\" for all"`
	Weights     []string `flag:"weights" in:"set,up" traits:"weighting" description:"Fix the vote weights as <NAME=WEIGHT> pairs, such as knn=2,svm=1; unnamed members get 1, 0 excludes one, and --weights= learns them again"`
	Trust       []string `flag:"trust" in:"set,up" traits:"weighting" description:"Take the out-of-fold predictions of these members at face value, and never mute them for disagreeing with the team: <NAMES>, or \"members\" for all"`
	AllowOrigin []string `flag:"allow-origin" in:"up" description:"Allow cross-origin (CORS) requests from <ORIGINS>, such as https://ana.github.io; * allows all"`
	Config      string   `flag:"config" traits:"selects,path" description:"Read settings from the YAML <FILE>"`
	TokenFile   string   `flag:"token-file" traits:"path" description:"Read the team's token from <FILE>, for nodes that start together; the first one creates it"`

	LogFormat        string        `flag:"log-format" traits:"once" description:"Print only log records, without secrets or feature values, in <FORMAT>: text or json"`
	LogLevel         string        `flag:"log-level" traits:"once" description:"Log membership changes, failed votes and other events from <LEVEL> up: debug, info, warn or error (default: info)"`
	DrainTimeout     time.Duration `flag:"drain-timeout" traits:"once" default:"7s" description:"Wait up to <DURATION> for in-flight requests when stopping or restarting"`
	MetricsTokenFile string        `flag:"metrics-token-file" traits:"once,path" description:"Read the read-only token for /metrics from <FILE> (default: the one of \"caucus invite --metrics-token\")"`

	sources [maxSettings]Source // by field index; an array, so that a copy of Settings has its own
	app     app                 // what Upstream leads to

	emptiesDrop bool // Drop has come with --drop=
}

// Flowers is the value of --data that selects the built-in Iris data set.
const Flowers = "iris"

// Example names the built-in folder of three example tables, as in "caucus up --data flowers".
const Example = "flowers"

// YesToAll is the value of --yes that accepts every confirmation prompt about the hidden test, such as replacing it.
const YesToAll = "all"

// UnnamedPersons is the value of Person if a notebook has stated the persons by their ids, and not by a column.
const UnnamedPersons = "the ids that you passed to share"
