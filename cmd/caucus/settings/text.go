package settings

import (
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/node/api/shell"
)

// Parse sets a setting from the text of a flag, a variable or a file. If s states a list already, the text extends it.
// After an error, s is unchanged.
func (s *Settings) Parse(k Key, source Source, text string) error {
	value, err := parse(k, s.Value(k).Interface(), text)
	if err != nil {
		return err
	}
	s.Value(k).Set(reflect.ValueOf(value))
	s.sources[k.index()] = source
	if k == Upstream {
		s.app = findApp(text)
	}
	if k == Drop && text == "" && source == FromFlag {
		s.emptiesDrop = true
	}
	return nil
}

func parse(k Key, before any, text string) (any, error) {
	switch before := before.(type) {
	case bool:
		return strconv.ParseBool(text)
	case int:
		n, err := strconv.ParseInt(strings.TrimSpace(text), 0, strconv.IntSize)
		return max(int(n), 0), err // a negative size has always meant none
	case time.Duration:
		return time.ParseDuration(text)
	case []string:
		items, err := parseList(k, text)
		for i := range items {
			items[i] = strings.TrimSpace(items[i])
		}
		return slices.Concat(before, items), err
	case map[string]string:
		return parsePairs(before, text)
	}
	return text, nil
}

func parseList(k Key, text string) ([]string, error) {
	switch {
	case text == "":
		return nil, nil
	case k == Join: // a pasted message
		return []string{text}, nil
	case k.Is(Path):
		if paths := existingFiles(strings.Split(text, ",")); paths != nil { // such as Ng, Bo.caucus
			return paths, nil
		}
	}
	items, err := csv.NewReader(strings.NewReader(text)).Read()
	if err != nil && (k == Drop || k == Ignore) { // a column such as Screen 15"
		return strings.Split(text, ","), nil
	}
	return items, err
}

// parsePairs returns the pairs of before, and those of a text such as a=1,b=2.
func parsePairs(before map[string]string, text string) (map[string]string, error) {
	items, err := parseList(Params, text)
	if strings.Count(text, "=") == 1 {
		items = []string{strings.Trim(text, `"`)}
	} else if err != nil {
		return nil, err
	}
	pairs := map[string]string{}
	maps.Copy(pairs, before)
	for _, item := range items {
		name, value, isPair := strings.Cut(item, "=")
		if !isPair {
			return nil, fmt.Errorf("%s must be formatted as key=value", item)
		}
		pairs[name] = value
	}
	return pairs, nil
}

// Text returns a setting in the form that Parse reads, or "" if it is omitted.
func (s Settings) Text(k Key) string {
	if !s.Has(k) {
		return ""
	}
	switch value := reflect.ValueOf(s).Field(k.index()).Interface().(type) {
	case []string:
		if k == Join {
			return strings.Join(value, ",")
		}
		return csvLine(value)
	case map[string]string:
		var pairs []string
		for _, name := range slices.Sorted(maps.Keys(value)) {
			pairs = append(pairs, name+"="+value[name])
		}
		return csvLine(pairs)
	default:
		return fmt.Sprint(value)
	}
}

func csvLine(values []string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{values}) // writing to a strings.Builder cannot fail
	return strings.TrimSuffix(line.String(), "\n")
}

// Printable is like Text, but has a placeholder in place of credentials.
func (s Settings) Printable(k Key) string {
	switch {
	case !s.HasSecrets(k):
		return s.Text(k)
	case k == LLM:
		return "URL"
	}
	return "@FILE"
}

// Flags formats the stated settings for a command line, each after a space: " --data iris.csv --lend".
func (s Settings) Flags() (text string) {
	for _, k := range slices.Sorted(slices.Values(s.Keys())) {
		if k == Drop && s.emptiesDrop && len(s.Drop) > 0 {
			text += k.Flag("")
		}
		text += k.Flag(s.Printable(k))
	}
	return text
}

// Flag formats one setting for a command line, after a space.
func (k Key) Flag(value string) string {
	flag := " --" + string(k)
	switch {
	case k.IsBool() && value == "true":
		return flag
	case k.IsBool() || value == "": // PowerShell drops an empty argument
		return flag + "=" + value
	}
	return flag + " " + shell.Quote(value)
}

// texts are settings as a state directory has them.
type texts map[Key]string

func (s Settings) texts() texts {
	all := texts{}
	for _, k := range s.Keys() {
		all[k] = s.Text(k)
	}
	return all
}

// parse returns the valid settings, and what is wrong with each other one.
func (t texts) parse(source Source) (s Settings, invalid map[Key]error) {
	invalid = map[Key]error{}
	for k, text := range t {
		if !k.Exists() {
			invalid[k] = errors.New("unknown in this version")
		} else if err := s.Parse(k, source, text); err != nil {
			invalid[k] = err
		}
	}
	return s.Absolute(), invalid
}
