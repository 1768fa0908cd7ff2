package contract

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/node/api/shell"
)

// Settings are the parts of a shape that its owner has stated, as the values of the flags. Each may be empty.
type Settings struct {
	Prediction    string // --reply
	Probabilities string // --reply-probabilities
	Values        string // --reply-values
	Decimal       string // --reply-decimal
}

var (
	decimals = map[string]Decimal{"": Plain, "point": Point, ".": Point, "comma": Comma, ",": Comma}
	scales   = map[string]float64{"probability": 1, "percent": 100}
)

// Parse returns a shape with only the stated parts.
func (s Settings) Parse() (shape Shape, err error) {
	if shape.Prediction, err = ParseSelector(s.Prediction); err != nil {
		return Shape{}, fmt.Errorf("--reply %s: %w", shell.Quote(s.Prediction), err)
	}
	if shape.Probabilities, err = ParseSelector(s.Probabilities); err != nil {
		return Shape{}, fmt.Errorf("--reply-probabilities %s: %w", shell.Quote(s.Probabilities), err)
	}
	decimal, ok := decimals[s.Decimal]
	if !ok {
		return Shape{}, fmt.Errorf("--reply-decimal %s: write point or comma", shell.Quote(s.Decimal))
	}
	shape.Decimal = decimal
	scale, class, _ := strings.Cut(strings.TrimSpace(s.Values), "=")
	if scales[scale] != 0 {
		shape.Scale = scales[scale]
		shape.Positive = class
	} else if shape.Values, err = parseValues(s.Values); err != nil {
		return Shape{}, fmt.Errorf("--reply-values: %w", err)
	}
	return shape, nil
}

// Flags returns the settings as arguments for the user's shell.
func (s Settings) Flags() string {
	var words []string
	add := func(flag, value string) {
		if value != "" {
			words = append(words, flag, shell.Quote(value))
		}
	}
	add("--reply", s.Prediction)
	add("--reply-probabilities", s.Probabilities)
	add("--reply-values", s.Values)
	add("--reply-decimal", s.Decimal)
	return strings.Join(words, " ")
}

// Check returns an error if a stated meaning does not suit the task of a card.
func (m Meaning) Check(card ml.Card) error {
	switch {
	case m.Values == nil && m.Scale == 0, !card.HasTarget():
		return nil
	case card.Number != nil:
		const text = "--reply-values is for classes, but %s is a number. Remove it, or add --as labels"
		return fmt.Errorf(text, cmp.Or(card.Target, "the target"))
	case m.Scale != 0 && len(card.Labels) != 2:
		const text = "--reply-values: one probability needs two classes, not %d. Use --reply-probabilities"
		return fmt.Errorf(text, len(card.Labels))
	}
	for _, class := range append(m.Values.Classes(), m.Positive) {
		if class != "" && ml.MatchLabel(card.Labels, class) < 0 {
			const text = "--reply-values: %q is not a class. After each =, write one of: %.200s"
			return fmt.Errorf(text, class, strings.Join(card.Labels, ", "))
		}
	}
	return nil
}

// A ValueMap maps the values that an app returns to the team's classes.
type ValueMap []Mapping

// A Mapping is one entry of a ValueMap.
type Mapping struct{ Value, Class string }

// mapping matches VALUE=CLASS. The value may have commas, and either may be like <=50K.
var mapping = regexp.MustCompile(`^(?s)(.*?[^<>])=([^,]+)(?:,|$)`)

func parseValues(text string) (values ValueMap, err error) {
	for rest := strings.TrimSpace(text); rest != ""; {
		found := mapping.FindStringSubmatch(rest)
		if found == nil {
			const text = "%q is not VALUE=CLASS. Write pairs such as healthy=0,ill=1, or probability, or percent"
			return nil, fmt.Errorf(text, rest)
		}
		next := Mapping{Value: strings.TrimSpace(found[1]), Class: strings.TrimSpace(found[2])}
		if slices.ContainsFunc(values, func(m Mapping) bool { return m.Value == next.Value }) {
			return nil, fmt.Errorf("%q is mapped twice. The app's value comes first, as in healthy=0", next.Value)
		}
		values = append(values, next)
		rest = rest[len(found[0]):]
	}
	return values, nil
}

// String returns the value of --reply-values.
func (v ValueMap) String() string {
	pairs := make([]string, len(v))
	for i, m := range v {
		pairs[i] = m.Value + "=" + m.Class
	}
	return strings.Join(pairs, ",")
}

// Classes returns the distinct classes, sorted.
func (v ValueMap) Classes() (classes []string) {
	for _, m := range v {
		classes = append(classes, m.Class)
	}
	slices.Sort(classes)
	return slices.Compact(classes)
}

// Order returns the classes of the values 0, 1, 2 and so on, or nil if the map has other values.
func (v ValueMap) Order() (classes []string) {
	for i := range v {
		k := v.find(strconv.Itoa(i))
		if k < 0 {
			return nil
		}
		classes = append(classes, v[k].Class)
	}
	return classes
}

// find returns the position of a value, or -1. Unless one matches exactly, case and the spelling of numbers are ignored.
func (v ValueMap) find(value string) int {
	if i := slices.IndexFunc(v, func(m Mapping) bool { return m.Value == value }); i >= 0 {
		return i
	}
	return slices.IndexFunc(v, func(m Mapping) bool { return strings.EqualFold(numberKey(m.Value), numberKey(value)) })
}

// index returns the index of the class that a value maps to, or -1.
func (v ValueMap) index(value string, classes []string) int {
	if i := v.find(value); i >= 0 {
		return ml.MatchLabel(classes, v[i].Class)
	}
	return -1
}
