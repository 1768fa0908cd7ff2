package configs

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/identity"
	"caucus/ml/fit"
	"caucus/ml/onnx"
)

// Example is the folder with three tables that "caucus up" has built in.
const Example = "flowers"

// endings say which setting a file is for. With the models that only Python reads, the error says what to do.
var endings = map[string][]string{
	"data":       {".csv", ".tsv", ".txt", ".data", ".arff", ".xlsx", ".xls", ".ods", ".parquet", ".jsonl", ".ndjson", ".gz", ".zip"},
	"model-file": {".model", ".caucus", ".onnx", ".json", ".ubj", ".pkl", ".pickle", ".joblib", ".pt", ".pth", ".h5", ".keras", ".cbm"},
	"config":     {".yaml", ".yml"},
}

// TakeWords turns words without a flag into settings: a table is --data, a model file --model-file, a YAML file
// --config, and a link --join. joins says that there is a link, perhaps in the whole message of a teammate.
func TakeWords(fs *pflag.FlagSet, words []string, joins bool) error {
	var rest []string
	for _, word := range words {
		name := settingFor(word, joins || fs.Changed("join"))
		if info, err := os.Stat(word); err == nil && info.IsDir() && len(words) <= 2 { // a message has more words
			name = cmp.Or(name, "data")
		}
		switch {
		case name == "":
			rest = append(rest, word)
		case strings.Contains(word, "://"):
			return fmt.Errorf("%s is not on this machine. Download it, and type the name of the file", word)
		case fs.Lookup(name) == nil:
			return fmt.Errorf("this command takes a table, and %s is none. Try: caucus serve --%s %[1]q", word, name)
		case fs.Changed(name):
			return oneTooMany(word)
		default:
			_ = fs.Set(name, word) // any text will do
		}
	}
	if err := checkOneModel(fs); err != nil || len(rest) == 0 {
		return err
	}
	return takeLink(fs, rest, joins)
}

// takeLink adds words to --join: they are a link, or blanks have cut one.
func takeLink(fs *pflag.FlagSet, words []string, joins bool) error {
	join, missing := fs.GetStringArray("join")
	text := strings.Join(append(join, words...), " ")
	_, err := identity.ParseLink(text)
	isLink := err == nil || strings.Contains(strings.Join(words, ""), "#join=")
	switch {
	case !isLink && !joins:
		return oneTooMany(words[0])
	case missing != nil:
		return fmt.Errorf("this command joins no team. Try: caucus serve --join %q", text)
	}
	_ = fs.Lookup("join").Value.(pflag.SliceValue).Replace(nil) // fails only for lists of numbers
	return fs.Set("join", text)
}

func oneTooMany(word string) error {
	return fmt.Errorf(`%s is one word too many. A name with a blank needs quotes, such as "my data.csv" or --name "Ana Lee". The column to predict needs --label`, word)
}

// settingFor returns the setting that a word is a value of, or nothing. In a message, only endings count.
func settingFor(word string, inMessage bool) string {
	if strings.EqualFold(filepath.Ext(word), ".json") && jsonLines.Match(StartOf(word, 4<<20)) {
		return "data"
	}
	for name, list := range endings {
		if slices.Contains(list, strings.ToLower(filepath.Ext(word))) && !strings.Contains(word, "#join=") && !isSite(word) {
			return name
		}
	}
	switch {
	case inMessage:
		return ""
	case isModelFile(word):
		return "model-file"
	case word == Flowers || word == Example || exists(word):
		return "data"
	case slices.Contains(fit.Kinds(), word):
		return "model"
	}
	return ""
}

// isSite reports whether a word is a URL without a path, such as https://lab.pt.
func isSite(word string) bool {
	_, rest, ok := strings.Cut(word, "://")
	return ok && !strings.Contains(rest, "/")
}

// jsonLines finds the second row of a table. A model in JSON is one object.
var jsonLines = regexp.MustCompile(`\}\s*\n\{`)

func isModelFile(path string) bool {
	_, err := onnx.Kind(StartOf(path, 100))
	return err == nil
}

// StartOf returns the first bytes of a file, as far as it can be read.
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

// OtherNames gives flags the names that they have in other programs.
func OtherNames(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	switch name {
	case "target":
		return "label"
	case "port":
		return "listen"
	}
	return pflag.NormalizedName(name)
}

// columnNames is a list with commas that also takes a name with a quote in it, such as Screen 15".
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

// onlyOnce makes a flag refuse a second value, where people would think that both count. Of other flags the last value
// counts: scripts override settings so.
func onlyOnce(fs *pflag.FlagSet, name, advice string) {
	fs.Lookup(name).Value = single{fs.Lookup(name).Value, advice}
}

type single struct {
	pflag.Value
	advice string
}

func (s single) Set(text string) error {
	if first := s.String(); first != "" && text != "" && text != first {
		return fmt.Errorf("it takes one value, and has %q already. %s", first, s.advice)
	}
	return s.Value.Set(text)
}

const oneModel = "A node has one model. Start one node for each, with its own --name, and let them join the first"

// checkOneModel refuses a command line that names two models.
func checkOneModel(fs *pflag.FlagSet) error {
	given := Given(fs)
	named := slices.DeleteFunc([]string{"model-file", "upstream", "llm"}, func(name string) bool { return given[name] == "" })
	if len(named) > 1 {
		return fmt.Errorf("--%s and --%s each name a model. %s", named[0], named[1], oneModel)
	}
	return nil
}

// orNothing also takes the empty text, which ends a setting of last time.
type orNothing struct{ pflag.Value }

func (o orNothing) Set(text string) error {
	if text == "" {
		return nil
	}
	return o.Value.Set(text)
}
