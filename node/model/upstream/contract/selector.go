package contract

import (
	"encoding/json"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"

	"github.com/theory/jsonpath"
	"github.com/theory/jsonpath/spec"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

// A Selector is a JSONPath (RFC 9535), or a regular expression with one group. The zero value selects nothing.
type Selector struct {
	text    string
	path    *jsonpath.Path
	pattern *regexp.Regexp
}

// ParseSelector parses a JSONPath if text starts with $, and otherwise a regular expression.
func ParseSelector(text string) (Selector, error) {
	if text == "" {
		return Selector{}, nil
	}
	if strings.HasPrefix(text, "$") {
		path, err := jsonpath.Parse(text)
		if err != nil {
			const advice = `Write a JSONPath like $.result[0].label. In a regular expression, write \$ for a dollar sign`
			return Selector{}, fmt.Errorf("%w. %s", err, advice)
		}
		return Selector{text: text, path: path}, nil
	}
	pattern, err := regexp.Compile(text)
	if err != nil {
		return Selector{}, err
	}
	if n := pattern.NumSubexp(); n != 1 {
		const advice = `Put the value in parentheses, as in 'Result: (\w+)', or write a JSONPath such as '$.result'`
		return Selector{}, fmt.Errorf("a regular expression needs one group, not %d. %s", n, advice)
	}
	return Selector{text: text, pattern: pattern}, nil
}

// Path returns the selector for a generated JSONPath. An invalid one selects nothing.
func Path(text string) Selector {
	s, _ := ParseSelector(text)
	return s
}

func (s Selector) String() string { return s.text }

// IsZero reports whether s is the zero value.
func (s Selector) IsZero() bool { return s.text == "" }

// first returns the only node of a path, or the first match of an expression. It returns nil if there is none.
func (s Selector) first(d Document) any {
	var found []any
	if s.path != nil {
		found = s.path.Select(d.Value)
	} else if s.pattern != nil {
		found = s.matches(d, 1)
	}
	if len(found) != 1 {
		return nil
	}
	return unwrap(found[0])
}

// HasOtherMatch reports whether s is a regular expression that finds different values in a reply.
func (s Selector) HasOtherMatch(r wire.Reply) bool {
	return s.pattern != nil && len(slices.Compact(s.matches(Document{Reply: r}, 10))) > 1
}

// all returns everything that s selects, as one value. Several members of an object keep their names.
func (s Selector) all(d Document) any {
	const maxMatches = 10_000
	if s.pattern != nil {
		return unwrap(s.matches(d, maxMatches))
	}
	if only := s.first(d); only != nil || s.path == nil {
		return only
	}
	nodes := s.path.SelectLocated(d.Value)
	if strings.Contains(s.text, "*") || !strings.Contains(s.text, ",") { // only $[1,0] states an order
		nodes.Sort()
	}
	members := map[string]any{}
	for _, node := range nodes {
		if len(node.Path) == 0 {
			continue
		}
		if name, ok := node.Path[len(node.Path)-1].(spec.Name); ok {
			members[string(name)] = node.Node
		}
	}
	if len(members) == len(nodes) {
		return members
	}
	return slices.Collect(nodes.Nodes())
}

// matches returns the group of up to n matches, as a person would see it: without escapes and extra spaces.
func (s Selector) matches(d Document, n int) (groups []any) {
	for _, match := range s.pattern.FindAllStringSubmatch(d.Reply.Text(), n) {
		text := match[1]
		if d.Reply.IsJSON() {
			_ = json.Unmarshal([]byte(`"`+text+`"`), &text) // on error, the text stays
		}
		groups = append(groups, strings.Join(strings.Fields(html.UnescapeString(text)), " "))
	}
	return groups
}

// unwrap returns the item of a list that has only one, as the batch of one row has.
func unwrap(value any) any {
	for {
		list, _ := value.([]any)
		if len(list) != 1 {
			return value
		}
		value = list[0]
	}
}

// A Document is a reply as selectors see it.
type Document struct {
	Reply wire.Reply
	Value any // like Reply.Value, but strings that hold JSON or a Python list are decoded
}

// NewDocument prepares a reply for selectors. A string that is one of the card's classes is never decoded.
func NewDocument(r wire.Reply, card ml.Card) Document {
	const maxEncodings = 3
	d := Document{Reply: r, Value: r.Value}
	if r.IsPage() && !slices.Contains(card.Labels, strings.TrimSpace(r.Text())) {
		d.Value = nil
	}
	for i := 0; i < maxEncodings && mayBeEncoded(d.Value); i++ {
		d.Value = decodeStrings(d.Value, card.Labels)
	}
	return d
}

func mayBeEncoded(value any) bool {
	switch value := value.(type) {
	case string:
		return strings.HasPrefix(value, "[") || strings.HasPrefix(value, "{")
	case []any:
		return slices.ContainsFunc(value, mayBeEncoded)
	case map[string]any:
		for _, member := range value {
			if mayBeEncoded(member) {
				return true
			}
		}
	}
	return false
}

// pythonList matches the text of a Python list with one value: ['setosa'] or [np.int64(2)].
var pythonList = regexp.MustCompile(`^\[(?:np\.\w+\()?['"]?([^][,'"()]+)['"]?\)?\]$`)

func decodeStrings(value any, classes []string) any {
	switch value := value.(type) {
	case string:
		if !mayBeEncoded(value) || slices.Contains(classes, value) {
			return value
		}
		if json.Valid(wire.WithoutNaN([]byte(value))) {
			return wire.Decode([]byte(value))
		}
		if item := pythonList.FindStringSubmatch(value); item != nil {
			return []any{item[1]}
		}
	case []any:
		list := make([]any, len(value))
		for i, item := range value {
			list[i] = decodeStrings(item, classes)
		}
		return list
	case map[string]any:
		object := make(map[string]any, len(value))
		for name, member := range value {
			object[name] = decodeStrings(member, classes)
		}
		return object
	}
	return value
}
