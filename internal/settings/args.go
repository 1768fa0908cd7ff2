package settings

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml/modelfile"
	"caucus/ml/onnx"
	"caucus/ml/train"
	"caucus/node/model/upstream/curl"
)

// Example names the built-in folder of three example tables, as in "caucus up --data flowers".
const Example = "flowers"

// extensions lists the file extensions that imply each flag. Unsupported ones such as .pkl are here to get a helpful error.
var extensions = map[string][]string{
	"data":       {".csv", ".tsv", ".txt", ".data", ".arff", ".xlsx", ".xls", ".ods", ".parquet", ".jsonl", ".ndjson", ".gz", ".zip"},
	"model-file": {".model", ".caucus", ".onnx", ".json", ".ubj", ".pkl", ".pickle", ".joblib", ".pt", ".pth", ".h5", ".keras", ".cbm", ".skops"},
	"config":     {".yaml", ".yml"},
}

// ParseArgs turns positional arguments into flags: a table is --data, a model file --model-file, a YAML file --config, and
// a link --join. If joins is true, the arguments contain a link, perhaps within a teammate's pasted message.
func ParseArgs(fs *pflag.FlagSet, words []string, joins bool) error {
	var rest []string
	isInvitation := len(words) > 2 && (joins || fs.Changed("join")) || joins && len(words) == 1
	for _, word := range words {
		isFileName := len(filepath.Ext(word)) > 1 && state.Exists(word) // such as adult.test, which no sentence has by chance
		name := settingFor(word, isInvitation && !isFileName)
		if info, err := os.Stat(word); err == nil && info.IsDir() && len(words) <= 2 { // more words are a pasted invitation, not paths
			name = cmp.Or(name, "data")
		}
		switch {
		case !isInvitation && curl.IsTemplate(word) && !state.Exists(word):
			return errors.New("a curl command goes after --upstream")
		case name == "":
			rest = append(rest, word)
		case name == "model-file" && fs.Changed("with") && modelfile.IsExport(StartOf(word, 1024)):
			// The shell expands "--with *.caucus" so that all files but the first are positional arguments.
			_ = fs.Lookup("with").Value.(pflag.SliceValue).Append(word) // fails only for lists of numbers
		case strings.Contains(word, "://"):
			return fmt.Errorf("%s is a URL, not a local file. Download it first", curl.Identity(word))
		case fs.Lookup(name) == nil:
			return fmt.Errorf("this command takes a table, and %s is not one. Try: caucus serve --%s %[1]q", word, name)
		case name == "data" && fs.Changed(name) && state.Exists(Given(fs)[name]) && state.Exists(word):
			return fmt.Errorf(twoTables, word)
		case fs.Changed(name):
			return unexpectedArgument(word)
		default:
			_ = fs.Set(name, word) // these flags accept any text
		}
	}
	if len(rest) == 0 {
		return nil
	}
	return takeLink(fs, rest, joins)
}

// takeLink appends positional arguments to --join. They are a link, or pieces of one that the shell split at spaces.
func takeLink(fs *pflag.FlagSet, words []string, joins bool) error {
	join, missing := fs.GetStringArray("join")
	text := strings.Join(append(join, words...), " ")
	_, err := identity.ParseLink(text)
	isLink := err == nil || strings.Contains(strings.Join(words, ""), "#join=")
	switch {
	case !isLink && !joins:
		return unexpectedArgument(words[0])
	case missing != nil:
		return fmt.Errorf("this command cannot join a team. Try: caucus serve --join %q", text)
	}
	_ = fs.Lookup("join").Value.(pflag.SliceValue).Replace(nil) // fails only for lists of numbers
	return fs.Set("join", text)
}

const twoTables = `%s is a second table, but a model is trained on one. Combine them, for example in pandas:
  to add the target or features:  first.merge(second, on="THE_ID_COLUMN")
  to add rows:                    pandas.concat([first, second])
If the second is a test set, run: caucus serve FIRST --test SECOND`

func unexpectedArgument(word string) error {
	return fmt.Errorf(`unexpected argument %s. Quote names with spaces, as in "my data.csv" or --name "Ana Lee". Name the target column with --label`, curl.Identity(word))
}

// settingFor returns the flag that a positional argument stands for, such as "data" for iris.csv, or "". If the word is
// part of a pasted invitation (inMessage), only its file extension counts.
func settingFor(word string, inMessage bool) string {
	if strings.EqualFold(filepath.Ext(word), ".json") && jsonLines.Match(StartOf(word, 4<<20)) {
		return "data"
	}
	if onnx.IsLightGBM(StartOf(word, 100)) {
		return "model-file"
	}
	for name, list := range extensions {
		if slices.Contains(list, strings.ToLower(filepath.Ext(word))) && !strings.Contains(word, "#join=") && !isSite(word) {
			return name
		}
	}
	switch {
	case inMessage:
		return ""
	case isModelFile(word):
		return "model-file"
	case word == Flowers || word == Example || state.Exists(word):
		return "data"
	case slices.Contains(train.Kinds(), word):
		return "model"
	}
	return ""
}

// NamesModel reports whether path is a model file, even one in a format that Caucus cannot read.
func NamesModel(path string) bool {
	return state.Exists(path) && settingFor(path, true) == "model-file"
}

// isSite reports whether a word is a URL without a path, such as https://lab.pt.
func isSite(word string) bool {
	_, rest, ok := strings.Cut(word, "://")
	return ok && !strings.Contains(rest, "/")
}

// jsonLines matches where one JSON object ends and another starts on a new line. A JSON Lines table has that, and a
// model in JSON does not.
var jsonLines = regexp.MustCompile(`\}\s*\n\{`)

func isModelFile(path string) bool {
	_, err := onnx.Kind(StartOf(path, 100))
	return err == nil
}

// StartOf returns up to size bytes from the start of a regular file, or nil if the file cannot be read.
func StartOf(path string, size int64) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, size))
	return start
}

// FlagAliases maps flag names known from other programs, such as --target, to ours.
func FlagAliases(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	switch name {
	case "target":
		return "label"
	case "port":
		return "listen"
	}
	return pflag.NormalizedName(name)
}

// columnNames is a comma-separated list flag that also accepts a name with a quote in it, such as Screen 15".
type columnNames struct {
	pflag.Value
	pflag.SliceValue
}

func (c columnNames) Set(text string) error {
	if c.Value.Set(text) == nil {
		return nil
	}
	return c.Value.Set(`"` + strings.NewReplacer(`"`, `""`, `,`, `","`).Replace(text) + `"`)
}

// unsplitList is a flag that can be repeated, and whose values are not split at commas.
type unsplitList []string

// single wraps a flag to detect that it was given twice. It is for flags where users might expect both values to apply, such
// as --model-file. Other flags silently take the last value, which scripts use to override settings.
type single struct {
	pflag.Value
	refusal  string // if set, a second value is an error with this advice
	replaced bool   // a second value has replaced the first
}

func (s *single) Set(text string) error {
	if first := s.String(); first != "" && text != "" && text != first {
		if s.refusal != "" {
			return fmt.Errorf("it takes one value, and has %q already. %s", first, s.refusal)
		}
		s.replaced = true
	}
	return s.Value.Set(text)
}

// SeveralModels returns a warning if a command line names more than one model, or "". For backward compatibility this is
// not an error: the node starts with one of the models.
func SeveralModels(fs *pflag.FlagSet) string {
	given := Given(fs)
	var named []string
	isRepeated := false
	for _, name := range modelFlags {
		if given[name] != "" {
			named = append(named, name)
			isRepeated = isRepeated || fs.Lookup(name).Value.(*single).replaced
		}
	}
	if len(named) < 2 && !isRepeated {
		return ""
	}
	const text = "a node has one model, so only --%s %s votes. For each other model, start a node with its own --name and --join"
	return fmt.Sprintf(text, named[0], given.Printable(named[0]))
}

// modelFlags are the flags that name an already trained model, in order of precedence.
var modelFlags = []string{"model-file", "llm", "upstream"}

// allowEmpty wraps a flag so that it accepts an empty value, which clears the saved setting.
type allowEmpty struct{ pflag.Value }

func (o allowEmpty) Set(text string) error {
	if text == "" {
		return nil
	}
	return o.Value.Set(text)
}
