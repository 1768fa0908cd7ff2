package upstream

import (
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
)

// This file copies fixed fields, the query parameters of a URL such as /predict?model_name=small, into the request body.
// Many small apps read all their fields from the body.

// withFixedFields extends the list of request formats to try. Each format with a body is preceded by a variant that repeats
// the URL's query parameters in the body. The original stays, because a parameter such as api-version may belong in the URL
// only.
func withFixedFields(base *url.URL, plain []candidate) (all []candidate) {
	if base.RawQuery == "" {
		return plain
	}
	for _, g := range plain {
		fixed := g
		switch f := g.format.(type) {
		case jsonBody:
			if f.isObject() {
				f.fixed = base.Query()
				fixed.format = f
				all = append(all, fixed)
			}
		case query:
			if f.form {
				f.fixed = base.Query()
				fixed.format = f
				all = append(all, fixed)
			}
		}
		all = append(all, g)
	}
	return all
}

// fixedColumns returns the query parameters of u that are named after one of the columns.
func fixedColumns(u *url.URL, columns []ml.Column) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(u.Query())) {
		if ml.FindName(ml.Names(columns), name) >= 0 {
			names = append(names, name)
		}
	}
	return names
}

// removeExampleRow removes a whole row from the query of u, which was probably copied from a browser. The app would read
// these values in place of the ones that are asked.
func removeExampleRow(u *url.URL, columns []ml.Column) {
	if len(columns) == 0 {
		columns = columnsOf(irisNames[0])
	}
	for _, spelling := range [][]ml.Column{columns, columnsOf(numbered("feature", 0, len(columns)))} {
		if names := fixedColumns(u, spelling); len(names) == len(columns) {
			query := u.Query()
			for _, name := range names {
				query.Del(name)
			}
			u.RawQuery = query.Encode()
		}
	}
}

// addFields encodes question, which must be a JSON object, and appends fields to it. A value that is valid JSON, such as 2
// or true, is sent unquoted, and any other as a string.
func addFields(question any, fields url.Values) json.RawMessage {
	object := toJSON(question)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value := []byte(fields.Get(name))
		if !json.Valid(value) {
			value = toJSON(fields.Get(name))
		}
		object = object[:len(object)-1]
		if len(object) > 1 { // the object is empty if all of the row's values are missing
			object = append(object, ',')
		}
		object = slices.Concat(object, toJSON(name), []byte(":"), value, []byte("}"))
	}
	return object
}

// withoutFixed removes the fixed fields (the URL's query parameters) from s, so that they are not mistaken for columns.
func (s schema) withoutFixed(fixed url.Values) schema {
	s.Properties = slices.DeleteFunc(slices.Clone(s.Properties), func(f field) bool { return fixed.Has(f.Name) })
	s.Required = slices.DeleteFunc(slices.Clone(s.Required), fixed.Has)
	return s
}

var secretName = regexp.MustCompile(`(?i)key|token|secret|passw|pwd|auth|sig|^code$`)

// secretsIn returns a pattern for each key or password in the query of server. An app may quote a request that it refuses,
// and the node forwards that message to its caller.
func secretsIn(server *url.URL) (secrets []*regexp.Regexp) {
	const minLength = 6 // a shorter value might appear in a reply by chance
	for name, values := range server.Query() {
		if value := values[0]; secretName.MatchString(name) && len(value) >= minLength {
			secrets = append(secrets, anySpelling(value))
		}
	}
	return secrets
}

// anySpelling matches a value of a URL's query however an app quotes it. Apps escape some of its signs, all, or all twice:
// "a/b" may come back as a/b, a%2Fb or a%252Fb. They also mix up "+" and a space.
func anySpelling(value string) *regexp.Regexp {
	var pattern strings.Builder
	for _, r := range value {
		if sign := string(r); url.QueryEscape(sign) == sign {
			pattern.WriteString(regexp.QuoteMeta(sign))
		} else {
			pattern.WriteString(`(?:\\?` + regexp.QuoteMeta(sign) + `|[+ ]|(?:%(?:25)*[[:xdigit:]]{2})+)`)
		}
	}
	return regexp.MustCompile(pattern.String())
}
