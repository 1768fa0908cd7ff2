package curl

import (
	"net/http"
	"net/url"
	"slices"
)

// A Template is an HTTP request with placeholders for features. It is immutable.
type Template struct {
	method            string
	origin            url.URL
	header            http.Header
	user              string // with its password
	path, query, body []part
}

// A part is a placeholder, or else a text that is sent as it is.
type part struct {
	feature  string // the name in a placeholder
	text     string
	pasted   *Field // set if text is the value of a field, or test rows take this feature from one
	position position
}

// A Field is a field of a query, a form or a JSON object, with the value that the command gives it.
type Field struct{ Name, Value string }

func (t *Template) parts() []part { return slices.Concat(t.path, t.query, t.body) }

// Origin returns the scheme and the host of all requests.
func (t *Template) Origin() *url.URL { return new(t.origin) }

// Address returns the URL without credentials and query, and with its placeholders.
func (t *Template) Address() string {
	address := t.origin.String()
	for _, p := range t.path {
		address += p.text
		if p.feature != "" {
			address += "{{" + p.feature + "}}"
		}
	}
	return address
}

// Features returns the distinct names in the placeholders, in their order.
func (t *Template) Features() (names []string) {
	seen := map[string]bool{"": true}
	for _, p := range t.parts() {
		if !seen[p.feature] {
			seen[p.feature] = true
			names = append(names, p.feature)
		}
	}
	return names
}

// Images counts the files that the command uploads. A row's image takes the place of each.
func (t *Template) Images() (n int) {
	for _, p := range t.body {
		if p.position == imageContent {
			n++
		}
	}
	return n
}

// Unquoted returns the set of features that have a placeholder in JSON outside of a string.
func (t *Template) Unquoted() map[string]bool {
	features := map[string]bool{}
	for _, p := range t.body {
		if p.feature != "" && p.position == inJSON {
			features[p.feature] = true
		}
	}
	return features
}

// Constants returns the named fields that have the same value in every request. Each item of a list is one.
func (t *Template) Constants() (fields []Field) {
	for _, p := range t.parts() {
		if p.feature == "" && p.pasted != nil && p.pasted.Name != "" {
			fields = append(fields, *p.pasted)
		}
	}
	return fields
}

// Bind returns a template in which constant fields have become placeholders. features has the feature for each of them.
// If their values serve as examples for test rows, they stay masked.
func (t *Template) Bind(features map[string]string, areExamples bool) *Template {
	return t.withPasted(func(p part) part {
		feature, ok := features[p.pasted.Name]
		switch {
		case !ok:
			return p
		case areExamples:
			return part{feature: feature, position: p.position, pasted: p.pasted}
		}
		return part{feature: feature, position: p.position}
	})
}

func (t *Template) withPasted(replace func(part) part) *Template {
	changed := *t
	changed.query = slices.Clone(t.query)
	changed.body = slices.Clone(t.body)
	for _, parts := range [][]part{changed.query, changed.body} {
		for i, p := range parts {
			if p.pasted != nil {
				parts[i] = replace(p)
			}
		}
	}
	return &changed
}
