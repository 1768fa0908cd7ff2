package upstream

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// openAPISpec holds the parts of an OpenAPI document that format detection needs. FastAPI and BentoML generate one.
type openAPISpec struct {
	Paths      map[string]struct{ Get, Post operation }
	Components struct{ Schemas map[string]schema }

	fixed url.Values // fields to send with every row, from the server URL's query, such as ?model=small
}

type operation struct {
	Parameters  []field
	RequestBody struct {
		Content map[string]struct{ Schema schema }
	}
}

type schema struct {
	Ref          string `json:"$ref"`
	Type         any
	Enum         []any
	Items        *schema
	Properties   fields
	AnyOf, AllOf []schema
	Required     []string
	Values       any `json:"additionalProperties"` // the schema of a map's values, or a Boolean

	Default, Example                   any
	MinLength, MaxLength               any
	Minimum, Maximum                   any
	ExclusiveMinimum, ExclusiveMaximum any
}

// allowed adjusts a synthetic value so that it satisfies the schema. If large is set, it prefers the last or highest
// option.
func (s schema) allowed(v ml.Value, large bool) ml.Value {
	x, isNumber := v.Number()
	if s.Type == "boolean" {
		s.Enum = []any{0, 1}
	}
	switch {
	case len(s.Enum) > 0 && large:
		return wire.ValueOf(s.Enum[len(s.Enum)-1])
	case len(s.Enum) > 0:
		return wire.ValueOf(s.Enum[0])
	case s.Type == "string":
		return cmp.Or(wire.ValueOf(s.Example), wire.ValueOf(s.Default), ml.Text(s.withAllowedLength(v.Original())))
	case !isNumber && s.Type == nil:
		return v
	}
	low, high := limit(-1, s.Minimum, s.ExclusiveMinimum), limit(1, s.Maximum, s.ExclusiveMaximum)
	if s.Type == "integer" {
		x, low, high = math.Round(x), math.Ceil(low), math.Floor(high)
	}
	if large && x < low && !math.IsInf(high, 0) {
		x = high
	}
	return ml.Number(min(max(x, low), high))
}

// withAllowedLength repeats or cuts a text.
func (s schema) withAllowedLength(text string) string {
	const maxPadded = 10_000
	letters := []rune(text)
	for float64(len(letters)) < min(limit(-1, s.MinLength, nil), maxPadded) {
		letters = append(letters, []rune(" "+text)...)
	}
	length := min(float64(len(letters)), max(0, limit(1, s.MaxLength, nil)))
	return string(letters[:int(length)])
}

// categories returns the strings among the allowed values.
func (s schema) categories() (list []string) {
	for _, value := range s.Enum {
		if category, ok := value.(string); ok {
			list = append(list, category)
		}
	}
	return list
}

// limit returns a schema's lowest (side -1) or highest (side 1) allowed number, given its inclusive and exclusive bound.
func limit(side int, inclusive, exclusive any) float64 {
	if x, ok := exclusive.(float64); ok {
		return x - float64(side)/1000
	}
	if x, ok := inclusive.(float64); ok {
		return x
	}
	return math.Inf(side)
}

type field struct {
	Name, In string
	Required bool
	Schema   schema
}

// fields holds a schema's properties in document order, which a map would lose.
type fields []field

func (f *fields) UnmarshalJSON(b []byte) error {
	d := json.NewDecoder(bytes.NewReader(b))
	_, err := d.Token()
	for err == nil && d.More() {
		var name json.Token
		if name, err = d.Token(); err == nil {
			next := field{Name: fmt.Sprint(name)}
			err = d.Decode(&next.Schema)
			*f = append(*f, next)
		}
	}
	return err
}

// predictPath matches the routes that are safe to try. Other routes might retrain or delete the model.
var predictPath = regexp.MustCompile(`(?i)^[^{]*(predict|classif|infer|score)[^{]*$`)

// readOpenAPI returns the document at a path of the server. If there is none, it has no routes.
func readOpenAPI(ctx context.Context, base wire.Endpoint, file string) openAPISpec {
	d := openAPISpec{fixed: base.Query()}
	at := url.URL{Scheme: base.Scheme, User: base.User, Host: base.Host, Path: file}
	_ = fetchMetadata(ctx, base, at.String(), nil, &d)
	return d
}

// postRoutes returns the paths that take a body, sorted.
func (d *openAPISpec) postRoutes() (paths []string) {
	for _, path := range slices.Sorted(maps.Keys(d.Paths)) {
		if d.Paths[path].Post.RequestBody.Content != nil {
			paths = append(paths, path)
		}
	}
	return paths
}

// findOpenAPI returns the request formats that the server's OpenAPI document describes, for a model with the given columns.
func findOpenAPI(ctx context.Context, base wire.Endpoint, own []ml.Column) (all []candidate) {
	for _, file := range []string{"/openapi.json", "/docs.json"} { // FastAPI's and BentoML's path, respectively
		d := readOpenAPI(ctx, base, file)
		for _, path := range slices.Sorted(maps.Keys(d.Paths)) {
			if base.Path != path && (base.Path != "" || !predictPath.MatchString(path)) {
				continue
			}
			all = append(all, d.candidates(path, d.Paths[path].Get, false, own)...)
			all = append(all, d.candidates(path, d.Paths[path].Post, true, own)...)
		}
	}
	return all
}

// findOpenAPIAtRoot is like findOpenAPI, for the route "/".
func findOpenAPIAtRoot(ctx context.Context, base wire.Endpoint, own []ml.Column) []candidate {
	base.URL = new(*base.URL)
	base.Path = "/"
	return findOpenAPI(ctx, base, own)
}

func (d *openAPISpec) candidates(path string, o operation, isPost bool, own []ml.Column) []candidate {
	if content, ok := o.RequestBody.Content[wire.FormType]; ok {
		s := d.resolve(content.Schema)
		return []candidate{byName(wire.Query{Path: path, Form: true}, d.resolveAll(s.Properties, s.Required), own)}
	}
	content, ok := o.RequestBody.Content["application/json"]
	inURL := slices.DeleteFunc(o.Parameters, func(f field) bool { return f.In != "query" || d.fixed.Has(f.Name) })
	switch {
	case ok: // the row goes in the JSON body, so query parameters are only settings
	case len(inURL) == 1 && d.isContainer(inURL[0].Schema):
		return []candidate{{Format: wire.Query{Path: path, Post: isPost, Names: slices.Repeat([]string{inURL[0].Name}, len(own))}}}
	case len(inURL) > 0:
		return []candidate{byName(wire.Query{Path: path, Post: isPost}, d.resolveAll(inURL, nil), own)}
	}
	var wrappers []string
	for s := d.resolve(content.Schema); ok && len(wrappers) < 5; {
		switch {
		case len(s.Properties) > 0 && len(s.Required) < 2 && d.isContainer(s.Properties[0].Schema):
			wrappers, s = append(wrappers, s.Properties[0].Name), d.resolve(s.Properties[0].Schema)
		case len(s.Properties) > 0:
			return []candidate{byName(wire.JSONBody{Path: path, Wrappers: wrappers}, d.resolveAll(s.Properties, s.Required), own)}
		case s.Type == "object": // a dict, or a DataFrame as records or columns
			values, _ := s.Values.(map[string]any)
			return []candidate{withOwnNames(wire.JSONBody{Path: path, Wrappers: wrappers, Lists: values["type"] == "array"}, own)}
		case s.Items != nil && d.isContainer(*s.Items):
			wrappers, s = append(wrappers, ""), d.resolve(*s.Items)
		default: // the array may be one row or a list of rows: try both
			return []candidate{{Format: wire.JSONBody{Path: path, Wrappers: wrappers}}, {Format: wire.JSONBody{Path: path, Wrappers: append(slices.Clip(wrappers), "")}}}
		}
	}
	return nil
}

// withOwnNames returns the candidate for a server that takes named columns, but does not list them.
func withOwnNames(b wire.JSONBody, own []ml.Column) candidate {
	b.Names = ml.Names(own)
	return candidate{Format: b, columns: naming.Columns(b.Names)}
}

// resolve follows $ref and takes the first option of anyOf or allOf. It omits fields whose value the server's URL already
// sets.
func (d *openAPISpec) resolve(s schema) schema {
	for range 5 {
		if options := slices.Concat(s.AnyOf, s.AllOf); len(options) > 0 {
			s = options[0]
			if s.Type != "array" && slices.ContainsFunc(options[1:], func(o schema) bool { return o.Type == "string" }) {
				s.Type, s.Enum = nil, nil // a union such as int | str
			}
		} else if s.Ref != "" {
			s = d.Components.Schemas[s.Ref[strings.LastIndex(s.Ref, "/")+1:]]
		}
	}
	return s.withoutFixed(d.fixed)
}

// isContainer reports whether s describes an object, array or tensor, rather than a scalar.
func (d *openAPISpec) isContainer(s schema) bool {
	s = d.resolve(s)
	return len(s.Properties) > 0 || s.Type == "array" || s.Type == "object" || s.Type == "tensor"
}

// resolveAll returns the fields with their schemas resolved and Required set.
func (d *openAPISpec) resolveAll(list fields, required []string) (all fields) {
	for _, f := range list {
		f.Schema, f.Required = d.resolve(f.Schema), f.Required || slices.Contains(required, f.Name)
		all = append(all, f)
	}
	return all
}

func (f fields) names() (names []string) {
	for _, field := range f {
		names = append(names, field.Name)
	}
	return names
}

// columns converts the fields to columns. It omits numeric bounds, which don't reflect the range of the training data.
func (f fields) columns() (columns []ml.Column) {
	hasWords := func(name string) bool { return strings.TrimRight(name, "0123456789") == name && name != "" }
	if !slices.ContainsFunc(f.names(), hasWords) { // treat names such as x1 and x2 as placeholders
		return naming.Placeholders(len(f))
	}
	for _, field := range f {
		categories := field.Schema.categories()
		columns = append(columns, ml.Column{Name: field.Name, Text: field.Schema.Type == "string" || categories != nil, Values: categories})
	}
	return columns
}

// byName returns a variant of request format f that sends each value under its field name. If the fields are exactly the
// model's columns (own), they are sorted into the same order.
func byName(f wire.Format, list fields, own []ml.Column) candidate {
	if iris := (ml.Card{Columns: naming.Columns(irisNames[0])}); naming.IsNumbered(own) && naming.CountCommon(iris.Columns, list.columns()) == len(iris.Columns) {
		// The server seems to host an Iris model. Drop its optional fields, such as a comment, so that users type only four
		// values.
		list = slices.DeleteFunc(list, func(f field) bool { return iris.Find(f.Name) < 0 && !f.Required })
	}
	if at := (ml.Card{Columns: own}).Find; len(list) == len(own) && naming.CountCommon(naming.Columns(list.names()), own) == len(own) {
		slices.SortFunc(list, func(a, b field) int { return at(a.Name) - at(b.Name) })
	}
	names := list.names()
	switch q := f.(type) {
	case wire.Query:
		q.Names = names
		f = q
	case wire.JSONBody:
		q.Names = names
		f = q
	}
	return candidate{Format: f, columns: list.columns(), fields: list}
}

// missingFields returns the fields that an error of FastAPI lists as missing.
func missingFields(no *wire.Refusal) (missing fields) {
	var failure struct {
		Detail []struct {
			Loc  []any // such as ["body", "petal_length"]
			Type string
		}
	}
	_ = json.Unmarshal(no.Body, &failure) // most servers are not FastAPI
	for _, d := range failure.Detail {
		if len(d.Loc) == 2 && strings.HasSuffix(d.Type, "missing") {
			missing = append(missing, field{Name: fmt.Sprint(d.Loc[1]), In: fmt.Sprint(d.Loc[0]), Required: true})
		}
	}
	return missing
}
