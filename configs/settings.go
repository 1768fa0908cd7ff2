package configs

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/ml/train"

	"github.com/spf13/pflag"
)

// Settings are the text of each setting that has a value.
type Settings map[string]string

var (
	// These settings say where the model comes from. Only one of them counts.
	sources = []string{"model-file", "upstream", "llm", "model"}
	// These tell one node of a person from the others.
	tableAndModel = slices.Concat(sources, []string{"data", "config"})
	// These make a model what it is.
	ofModel = slices.Concat(sources, []string{"data", "label", "as", "drop", "sheet", "params", "feature-names", "label-names", "llm-model"})
)

// over returns what counts if these settings are given, and others are from earlier.
func (s Settings) over(earlier Settings) Settings {
	left := Settings{}
	maps.Copy(left, earlier)
	end := func(names ...string) {
		for _, name := range names {
			delete(left, name)
		}
	}
	for _, source := range sources {
		value, ok := s[source]
		if !ok {
			continue
		}
		end(sources...)
		if value != earlier[source] {
			end("params")
			if source == "model-file" {
				end("data", "label", "as", "drop", "sheet", "hand-out")
			}
		}
		// Without an old value, these may belong to the same server: a settings file may name it each day.
		if name, old := earlier.Model(); earlier[name] != "" && old != value {
			end("feature-names", "label-names", "llm-model", "llm-key-file")
		}
	}
	if value, ok := s["data"]; ok {
		end("model-file")
		if value != earlier["data"] {
			end("label", "as", "drop", "params", "sheet", "hand-out", "test")
			if s["model-file"] == "" {
				end("feature-names", "label-names") // the table has them
			}
		}
	}
	if value, ok := s["label"]; ok && value != earlier["label"] {
		end("as")
		if left["drop"] = withoutColumn(left["drop"], value); left["drop"] == "" {
			end("drop")
		}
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

// value returns a setting. Without a table, there are the flowers.
func (s Settings) value(name string) string {
	if source, _ := s.Model(); name == "data" && source == "model" {
		return cmp.Or(s[name], Flowers)
	}
	return s[name]
}

// HasFlowers reports whether the model learns from the Iris flowers.
func (s Settings) HasFlowers() bool { return s.value("data") == Flowers }

func (s Settings) hasAny(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return s[name] != "" })
}

// differences returns those of the names that have another value in other.
func (s Settings) differences(other Settings, names ...string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return s.value(name) == other.value(name) })
}

// DefaultKind returns the kind of model if nobody names one. Parameters alone are those of knn, as they always were.
func (s Settings) DefaultKind() string {
	if s.HasFlowers() || s["params"] != "" {
		return defaultModel
	}
	return train.Auto
}

// Typed returns what a node keeps for the next day: the command line, and what the environment says about its name
// and its model. Call it before Load.
func Typed(fs *pflag.FlagSet) Settings {
	s := Given(fs)
	for _, name := range slices.Concat(ofModel, []string{"name", "config"}) {
		if value := os.Getenv(variableOf(name)); value != "" && !fs.Changed(name) {
			s[name] = absolute(name, value)
		}
	}
	return s
}

// Given returns the settings that have a value by now, as one would type them tomorrow, perhaps in another
// folder. A link to join is good for one day.
func Given(fs *pflag.FlagSet) Settings {
	s := Settings{}
	fs.Visit(func(f *pflag.Flag) {
		value := f.Value.String()
		if strings.HasSuffix(f.Value.Type(), "Slice") || f.Value.Type() == "stringToString" {
			value = value[1 : len(value)-1] // [a,b]
		}
		if f.Name != "join" && f.Name != "child" && f.Name != "node" && !IsForOneStart(f.Name) {
			s[f.Name] = absolute(f.Name, value)
		}
	})
	return s
}

// absolute returns the value of a setting for other folders: the names of files become longer.
func absolute(name, value string) string {
	if isFile(name) && value != "" && value != Flowers {
		value, _ = filepath.Abs(value)
	}
	return value
}

func isFile(name string) bool {
	return slices.Contains([]string{"data", "test", "model-file", "config", "token-file", "llm-key-file"}, name)
}
