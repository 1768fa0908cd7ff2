package upstream

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
)

// This file sends the fields of a URL such as /predict?model_name=small in the body of a question, too.
// Many small apps read all fields from there.

// withFixedFields puts before each format that has a body the same one with the fields of the URL in it. The plain
// format stays, because these fields may be meant for the URL alone, as api-version is.
func withFixedFields(base *url.URL, plain []guess) (all []guess) {
	if base.RawQuery == "" {
		return plain
	}
	for _, g := range plain {
		fixed := g
		switch f := g.format.(type) {
		case body:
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

// addFields adds fields to the end of a question that is an object in JSON. A value that is JSON, such as 2 or true,
// is sent as that, and any other as a text.
func addFields(question any, fields url.Values) json.RawMessage {
	object := show(question)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value := []byte(fields.Get(name))
		if !json.Valid(value) {
			value = show(fields.Get(name))
		}
		object = object[:len(object)-1]
		if len(object) > 1 { // else all values of the row are unknown
			object = append(object, ',')
		}
		object = slices.Concat(object, show(name), []byte(":"), value, []byte("}"))
	}
	return object
}

// withoutFixed returns a schema without the fields that the URL gives. So they are not taken for columns.
func (s schema) withoutFixed(fixed url.Values) schema {
	s.Properties = slices.DeleteFunc(slices.Clone(s.Properties), func(f field) bool { return fixed.Has(f.Name) })
	s.Required = slices.DeleteFunc(slices.Clone(s.Required), fixed.Has)
	return s
}

var secretName = regexp.MustCompile(`(?i)key|token|secret|passw|pwd|auth|sig|^code$`)

// withoutSecretFields hides the keys and passwords of a URL in the reply to a request. An app may quote the body that
// it refuses, and the node passes its words on to whoever has asked.
func withoutSecretFields(reply []byte, req *http.Request) []byte {
	const shortest = 6          // a shorter value may stand in the answer by chance
	if req.ContentLength == 0 { // the fields of such a URL are the row
		return reply
	}
	for name, values := range req.URL.Query() {
		if value := values[0]; secretName.MatchString(name) && len(value) >= shortest {
			reply = withoutKey(withoutKey(reply, value), url.QueryEscape(value))
		}
	}
	return reply
}
