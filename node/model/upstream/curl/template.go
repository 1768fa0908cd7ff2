package curl

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// A Template is an HTTP request with placeholders for features. It is immutable.
type Template struct {
	method            string
	origin            url.URL
	header            http.Header
	password          string
	path, query, body []part
}

// A part is a placeholder, or else a text that is sent as it is.
type part struct {
	feature  string // the name in a placeholder
	text     string
	constant *Field // set if text is the value of a field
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
		if p.constant != nil && p.constant.Name != "" {
			fields = append(fields, *p.constant)
		}
	}
	return fields
}

// Bind returns a template in which constant fields have become placeholders. features has the feature for each of them.
func (t *Template) Bind(features map[string]string) *Template {
	return t.withConstants(func(p part) part {
		if feature, ok := features[p.constant.Name]; ok {
			return part{feature: feature, position: p.position}
		}
		return p
	})
}

// Mask stands for a value that is not shown.
const Mask = "***"

// Masked returns a template for display. It has no headers but the Content-Type, and no values of constant fields.
func (t *Template) Masked() *Template {
	masked := t.withConstants(func(part) part { return part{text: Mask} })
	masked.header = maps.Clone(t.header)
	maps.DeleteFunc(masked.header, func(name string, _ []string) bool { return name != "Content-Type" })
	return masked
}

func (t *Template) withConstants(replace func(part) part) *Template {
	changed := *t
	changed.query = slices.Clone(t.query)
	changed.body = slices.Clone(t.body)
	for _, parts := range [][]part{changed.query, changed.body} {
		for i, p := range parts {
			if p.constant != nil {
				parts[i] = replace(p)
			}
		}
	}
	return &changed
}

// Secrets returns the values that may be credentials: those of headers, cookies and constant fields, and a password.
func (t *Template) Secrets() (secrets []string) {
	for name, values := range t.header {
		if name != "Content-Type" && name != "Accept" {
			secrets = append(secrets, values...)
		}
	}
	for cookie := range strings.SplitSeq(t.header.Get("Cookie"), ";") {
		_, value, _ := strings.Cut(cookie, "=")
		secrets = append(secrets, value)
	}
	_, token, _ := strings.Cut(t.header.Get("Authorization"), " ")
	secrets = append(secrets, token, t.password)
	for _, p := range t.parts() {
		if p.constant != nil {
			secrets = append(secrets, p.constant.Value)
		}
	}
	return slices.DeleteFunc(secrets, func(secret string) bool { return secret == "" })
}
