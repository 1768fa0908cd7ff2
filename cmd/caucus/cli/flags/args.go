package flags

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
	"caucus/internal/textfile"
	"caucus/ml/modelfile"
	"caucus/ml/onnx"
	"caucus/ml/train"
	"caucus/node/model/upstream/curl"
)

// extensions lists the file extensions that imply each flag. Unsupported ones such as .pkl are here to get a helpful error.
var extensions = map[settings.Key][]string{
	settings.Data:      {".csv", ".tsv", ".txt", ".data", ".arff", ".xlsx", ".xls", ".ods", ".parquet", ".jsonl", ".ndjson", ".gz", ".zip"},
	settings.ModelFile: {".model", ".caucus", ".onnx", ".json", ".ubj", ".pkl", ".pickle", ".joblib", ".pt", ".pth", ".h5", ".keras", ".cbm", ".skops"},
	settings.Config:    {".yaml", ".yml"},
}

// ParseArgs turns positional arguments into flags: a table is --data, a model file --model-file, a YAML file --config, and
// a link --join. If joins is true, the arguments contain a link, perhaps within a teammate's pasted message.
func (s *Set) ParseArgs(words []string, joins bool) error {
	var rest []string
	isInvitation := len(words) > 2 && (joins || s.Typed.Has(settings.Join)) || joins && len(words) == 1
	for _, word := range words {
		isFileName := len(filepath.Ext(word)) > 1 && state.Exists(word) // such as adult.test, which no sentence has by chance
		name := settingFor(word, isInvitation && !isFileName)
		if info, err := os.Stat(word); err == nil && info.IsDir() && len(words) <= 2 { // more words are a pasted invitation, not paths
			name = cmp.Or(name, settings.Data)
		}
		switch {
		case !isInvitation && curl.IsTemplate(word) && !state.Exists(word):
			return errors.New("a curl command goes after --upstream")
		case name == "":
			rest = append(rest, word)
		case name == settings.ModelFile && s.Typed.Has(settings.With) && modelfile.IsExport(settings.StartOf(word, 1024)):
			// The shell expands "--with *.caucus" so that all files but the first are positional arguments.
			s.Typed.With = append(s.Typed.With, word)
		case strings.Contains(word, "://"):
			return fmt.Errorf("%s is a URL, not a local file. Download it first", curl.Display(word))
		case !slices.Contains(s.keys, name):
			return fmt.Errorf("this command takes a table, and %s is not one. Try: caucus serve --%s %[1]q", word, name)
		case name == settings.Data && state.Exists(s.Typed.Data) && state.Exists(word):
			return fmt.Errorf(twoTables, word)
		case s.Typed.Has(name):
			return unexpectedArgument(word)
		default:
			_ = s.Typed.Parse(name, settings.FromFlag, word) // these flags accept any text
		}
	}
	if len(rest) == 0 {
		return nil
	}
	return s.takeLink(rest, joins)
}

// takeLink appends positional arguments to --join. They are a link, or pieces of one that the shell split at spaces.
func (s *Set) takeLink(words []string, joins bool) error {
	text := strings.Join(slices.Concat(s.Typed.Join, words), " ")
	_, err := identity.ParseLink(text)
	isLink := err == nil || strings.Contains(strings.Join(words, ""), "#join=")
	switch {
	case !isLink && !joins:
		return unexpectedArgument(words[0])
	case !slices.Contains(s.keys, settings.Join):
		return fmt.Errorf("this command cannot join a team. Try: caucus serve --join %q", text)
	}
	s.Typed.Join = nil
	return s.Typed.Parse(settings.Join, settings.FromFlag, text)
}

const twoTables = `%s is a second table, but a model is trained on one. Combine them, for example in pandas:
  to add the target or features:  first.merge(second, on="THE_ID_COLUMN")
  to add rows:                    pandas.concat([first, second])
If the second is a test set, run: caucus serve FIRST --test SECOND`

func unexpectedArgument(word string) error {
	return fmt.Errorf(`unexpected argument %s. Quote names with spaces, as in "my data.csv" or --name "Ana Lee". Name the target column with --label`, curl.Display(word))
}

// settingFor returns the flag that a positional argument stands for, such as "data" for iris.csv, or "". If the word is
// part of a pasted invitation (inMessage), only its file extension counts.
func settingFor(word string, inMessage bool) settings.Key {
	if strings.EqualFold(filepath.Ext(word), ".json") && isJSONTable(word) {
		return settings.Data
	}
	if onnx.IsLightGBM(settings.StartOf(word, 100)) {
		return settings.ModelFile
	}
	for name, list := range extensions {
		if slices.Contains(list, strings.ToLower(filepath.Ext(word))) && !strings.Contains(word, "#join=") && !isSite(word) {
			return name
		}
	}
	switch {
	case inMessage:
		return ""
	case isModelFile(word) && !isJSONTable(word):
		return settings.ModelFile
	case word == settings.Flowers || word == settings.Example || state.Exists(word):
		return settings.Data
	case slices.Contains(train.Kinds(), word):
		return settings.Model
	}
	return ""
}

// NamesModel reports whether path is a model file, even one in a format that Caucus cannot read.
func NamesModel(path string) bool {
	return state.Exists(path) && settingFor(path, true) == settings.ModelFile
}

// isSite reports whether a word is a URL without a path, such as https://lab.pt.
func isSite(word string) bool {
	_, rest, ok := strings.Cut(word, "://")
	return ok && !strings.Contains(rest, "/")
}

var (
	jsonStart = regexp.MustCompile(`^\s*(\[|\{\s*")`)

	// jsonModel matches the start of what XGBoost, LightGBM, CatBoost and Keras save as JSON.
	jsonModel = regexp.MustCompile(`"learner"\s*:\s*\{\s*"[a-z]|"nodeid\\?":\s*0,\s*\\?"(depth|leaf)|"max_feature_idx"|` +
		`"(features_info|ctr_data|model_info)"\s*:\s*\{|"class_name"\s*:\s*"\w+",\s*"config"`)
)

// isJSONTable reports whether a file is JSON, and no known model. The reader of tables then says which layout it needs.
func isJSONTable(path string) bool {
	start, _ := io.ReadAll(textfile.NewReader(bytes.NewReader(settings.StartOf(path, 4096)))) // it may end in mid-character
	return jsonStart.Match(start) && !jsonModel.Match(start)
}

func isModelFile(path string) bool {
	_, err := onnx.Kind(settings.StartOf(path, 100))
	return err == nil
}
