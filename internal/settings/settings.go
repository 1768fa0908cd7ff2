package settings

import (
	"cmp"
	"encoding/csv"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"caucus/ml/train"
	"caucus/node/model/upstream/curl"
)

// Settings maps the names of flags to their values as text.
type Settings map[string]string

// sources are the settings that say where the model comes from. Settings.Model returns the first one that is set.
var sources = []string{"model-file", "upstream", "llm", "model"}

// over applies s on top of the earlier settings. It drops those that s makes obsolete: a new --data drops the old --label.
func (s Settings) over(earlier Settings) Settings {
	left := Settings{}
	maps.Copy(left, earlier)
	end := func(names ...string) {
		for _, name := range names {
			delete(left, name)
		}
	}
	for _, source := range sources {
		if _, ok := s[source]; !ok {
			continue
		}
		end(sources...)
		if !s.agrees(earlier, source) {
			end("params")
			if source == "model-file" { // a trained model does not use the earlier table
				end("data", "label", "as", "drop", "ignore", "sheet", "hand-out", "id", "person")
			}
		}
		// A different model invalidates the settings for the old model's server. Keep them if no old model was saved: it
		// may have come from a --config file, and be the same as now. So may an app whose @FILE is gone.
		name, _ := earlier.Model()
		isKnown := earlier[name] != "" && (source != name || !earlier.hasLostRequest())
		if isKnown && plainURL(earlier.value(name)) != plainURL(s.value(source)) {
			end(namesWith(perServer)...)
		}
	}
	if value, ok := s["data"]; ok {
		end("model-file")
		if value != earlier["data"] {
			end(namesWith(perTable)...)
			if s["model-file"] == "" {
				end("feature-names", "label-names") // the new table provides the names
			}
		}
	}
	if value, ok := s["label"]; ok && value != earlier["label"] {
		end("as")
		if left["drop"] = withoutColumn(left["drop"], value); left["drop"] == "" {
			end("drop")
		}
	}
	if value, ok := s["answers"]; ok && value != earlier["answers"] {
		end("allow-guessing")
	}
	if s["id"] != "" && s["id"] != earlier["id"] { // an id is far easier to guess than a row
		end("allow-guessing")
	}
	if value, ok := s["tunnel"]; ok && value != earlier["tunnel"] {
		end("public-url")
	}
	maps.Copy(left, s)
	return left
}

// Model returns the setting that says where the model comes from.
func (s Settings) Model() (name, value string) {
	for _, name := range sources {
		if s[name] != "" {
			return name, s[name]
		}
	}
	return "model", defaultModel
}

// value returns the named setting. If Caucus trains the model itself, "data" defaults to the Iris data set. An app is
// identified by its URL without credentials, so that a new cookie does not make it another model.
func (s Settings) value(name string) string {
	if name == "upstream" {
		return curl.Identity(s[name])
	}
	if source, _ := s.Model(); name == "data" && source == "model" {
		return cmp.Or(s[name], Flowers)
	}
	return s[name]
}

// agrees reports whether a setting has the same meaning in s and other.
func (s Settings) agrees(other Settings, name string) bool {
	if name == "upstream" {
		return plainURL(s.value(name)) == plainURL(other.value(name))
	}
	return s.value(name) == other.value(name)
}

// HasFlowers reports whether the model is trained on Iris.
func (s Settings) HasFlowers() bool { return s.value("data") == Flowers }

func (s Settings) hasAny(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return s[name] != "" })
}

// differences returns the names of the settings that differ between s and other. It compares only settings with one of the
// given traits, such as definesModel.
func (s Settings) differences(other Settings, traits trait) []string {
	return slices.DeleteFunc(namesWith(traits), func(name string) bool { return s.agrees(other, name) })
}

// DefaultKind returns the kind of model to use without --model. For backward compatibility, --params alone implies knn.
func (s Settings) DefaultKind() string {
	if s.HasFlowers() || s["params"] != "" {
		return defaultModel
	}
	return train.Auto
}

// Typed returns the settings to save for the next start: the command line, plus the environment variables for the node's
// name, model and --config file. Call it before Load, which sets more flags than the user has entered.
func Typed(fs *pflag.FlagSet) Settings {
	s := Given(fs)
	for _, name := range append(namesWith(definesModel|selectsNode), "name") {
		if value := os.Getenv(EnvName(name)); value != "" && !fs.Changed(name) {
			s[name] = absolute(name, value)
		}
	}
	return s
}

// Given returns the flags that have been set so far, with absolute paths, so that they can be reused from another
// directory. It omits flags that apply to one start only, such as --join.
func Given(fs *pflag.FlagSet) Settings {
	s := Settings{}
	fs.Visit(func(f *pflag.Flag) {
		value := f.Value.String()
		if strings.HasSuffix(f.Value.Type(), "Slice") || f.Value.Type() == "stringToString" {
			value = value[1 : len(value)-1] // pflag prints lists as [a,b]
		}
		if list, ok := f.Value.(pflag.SliceValue); ok && slices.Contains(namesWith(fileList), f.Name) {
			value = absoluteList(list.GetSlice())
		}
		if f.Name != "join" && f.Name != "child" && f.Name != "node" && !IsForOneStart(f.Name) {
			s[f.Name] = absolute(f.Name, value)
		}
	})
	return s
}

// Files returns the files that the flags name.
func Files(fs *pflag.FlagSet) (paths []string) {
	given := Given(fs)
	for _, name := range namesWith(filePath) {
		if given[name] != "" && given[name] != Flowers {
			paths = append(paths, given[name])
		}
	}
	if path, ok := requestFile("upstream", given["upstream"]); ok {
		paths = append(paths, path)
	}
	for _, name := range namesWith(fileList) {
		list, _ := fs.GetStringSlice(name) // ignore the error: not every command has the flag
		paths = append(paths, list...)
	}
	return paths
}

// absolute makes value an absolute path if the named setting is a file.
func absolute(name, value string) string {
	if path, ok := requestFile(name, value); ok {
		path, _ = filepath.Abs(path)
		return "@" + path
	}
	if IsFile(name) && value != "" && value != Flowers {
		value, _ = filepath.Abs(value)
	}
	return value
}

// absoluteList returns absolute paths as the value of a list flag, which is a line of CSV.
func absoluteList(paths []string) string {
	paths = slices.Clone(paths)
	for i, path := range paths {
		paths[i], _ = filepath.Abs(strings.TrimSpace(path))
	}
	return csvLine(paths)
}

func csvLine(values []string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{values}) // writing to a strings.Builder cannot fail
	return strings.TrimSuffix(line.String(), "\n")
}
