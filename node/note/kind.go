package note

import (
	"strconv"
	"strings"
	"sync"
	"text/template"

	"caucus/internal/phrase"
	"caucus/ml"
)

// A Kind is an entry of the catalogue. Its sentence is a text/template of the note's values.
type Kind struct {
	Code     string
	severity Severity
	audience Audience
	sentence func() *template.Template
}

// Catalogue has every Kind.
var Catalogue []*Kind

func warning(code, sentence string) *Kind {
	k := &Kind{Code: code, sentence: sync.OnceValue(func() *template.Template { return parse(sentence) })}
	Catalogue = append(Catalogue, k)
	return k
}

func hint(code, sentence string) *Kind {
	k := warning(code, sentence)
	k.severity = IsHint
	return k
}

// public lets guests read the notes of this kind.
func (k *Kind) public() *Kind {
	k.audience = Anyone
	return k
}

// With returns a note of this kind, given its values as name-value pairs: Best.With("member", "ana").
func (k *Kind) With(namesAndValues ...any) Note {
	n := Note{Code: k.Code, Values: map[string]any{}, Severity: k.severity, Audience: k.audience}
	for i := 0; i < len(namesAndValues); i += 2 {
		n.Values[namesAndValues[i].(string)] = namesAndValues[i+1]
	}
	n.Text = execute(k.sentence(), n.Values)
	return n
}

func parse(sentence string) *template.Template {
	return template.Must(template.New("").Funcs(formats).Parse(sentence))
}

func execute(sentence *template.Template, values map[string]any) string {
	var text strings.Builder
	_ = sentence.Execute(&text, values) // the golden file covers the templates
	return text.String()
}

var formats = template.FuncMap{
	"count":   count,
	"percent": Percent,
	"off":     FormatError,
	"few":     Few,
	"names":   phrase.Few,
	"list":    phrase.NamesAnd,
	"rows":    countRows,
	"ifOne":   ifOne,
}

func count(n int) string { return ml.Thousands(strconv.Itoa(n)) }

// countRows writes "1 row" or, with the kind "new ", "1,200 new rows".
func countRows(n int, kind string) string {
	if n == 1 {
		return "1 " + kind + "row"
	}
	return count(n) + " " + kind + "rows"
}

// ifOne chooses the words that agree with a list of names.
func ifOne(names []string, one, several string) string {
	if len(names) == 1 {
		return one
	}
	return several
}

// Few writes a number of rows, or "fewer than 5" if it is below least and could single out a person.
func Few(rows, least int) string {
	if rows > 0 && rows < least {
		return "fewer than " + strconv.Itoa(least)
	}
	return strconv.Itoa(rows)
}

// Percent formats an accuracy as a whole percentage.
func Percent(share float64) string { return strconv.FormatFloat(100*share, 'f', 0, 64) + "%" }

// FormatError formats a prediction error with three significant digits.
func FormatError(x float64) string { return ml.Thousands(ml.Round(x, x/10)) }
