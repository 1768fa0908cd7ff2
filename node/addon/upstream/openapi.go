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
)

// description is what matters of an OpenAPI file. FastAPI and BentoML write one by themselves.
type description struct {
	Paths      map[string]struct{ Get, Post operation }
	Components struct{ Schemas map[string]schema }

	fixed url.Values // the fields that the URL gives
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

	Default, Example                   any
	Minimum, Maximum                   any
	ExclusiveMinimum, ExclusiveMaximum any
}

// allowed returns a value for a trial question: v, or one near it that the server takes.
func (s schema) allowed(v ml.Value, large bool) ml.Value {
	x, isNumber := v.Number()
	if s.Type == "boolean" {
		s.Enum = []any{0, 1}
	}
	switch {
	case len(s.Enum) > 0 && large:
		return valueOf(s.Enum[len(s.Enum)-1])
	case len(s.Enum) > 0:
		return valueOf(s.Enum[0])
	case s.Type == "string":
		return cmp.Or(valueOf(s.Example), valueOf(s.Default), ml.Text(v.String()))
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

// limit returns the last allowed number on one side, -1 or 1.
func limit(side int, inside, outside any) float64 {
	if x, ok := outside.(float64); ok {
		return x - float64(side)/1000
	}
	if x, ok := inside.(float64); ok {
		return x
	}
	return math.Inf(side)
}

func valueOf(x any) (v ml.Value) {
	_ = v.UnmarshalJSON(show(x)) // else it is unknown
	return v
}

type field struct {
	Name, In string
	Required bool
	Schema   schema
}

// fields are in the order of the file.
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

// predicts matches the paths that we may ask. Others could train the model again, or delete it.
var predicts = regexp.MustCompile(`(?i)^[^{]*(predict|classif|infer|score)[^{]*$`)

// described returns the questions that the server itself describes. own are the columns as we know them.
func described(ctx context.Context, base site, own []ml.Column) (all []guess) {
	for _, file := range []string{"/openapi.json", "/docs.json"} { // of FastAPI, and of BentoML
		d := description{fixed: base.Query()}
		at := url.URL{Scheme: base.Scheme, User: base.User, Host: base.Host, Path: file}
		_ = base.Call(ctx, at.String(), "", nil, &d) // else it describes nothing
		for _, path := range slices.Sorted(maps.Keys(d.Paths)) {
			if base.Path != path && (base.Path != "" || !predicts.MatchString(path)) {
				continue
			}
			all = append(all, d.guesses(path, d.Paths[path].Get, false, own)...)
			all = append(all, d.guesses(path, d.Paths[path].Post, true, own)...)
		}
	}
	return all
}

func (d *description) guesses(path string, o operation, isPost bool, own []ml.Column) []guess {
	if content, ok := o.RequestBody.Content[formType]; ok {
		s := d.resolve(content.Schema)
		return []guess{byName(query{path: path, form: true}, d.resolveAll(s.Properties, s.Required), own)}
	}
	content, ok := o.RequestBody.Content["application/json"]
	inURL := slices.DeleteFunc(o.Parameters, func(f field) bool { return f.In != "query" || d.fixed.Has(f.Name) })
	switch {
	case ok: // then those in the URL are settings
	case len(inURL) == 1 && d.isList(inURL[0].Schema):
		return []guess{{format: query{path: path, post: isPost, names: slices.Repeat([]string{inURL[0].Name}, len(own))}}}
	case len(inURL) > 0:
		return []guess{byName(query{path: path, post: isPost}, d.resolveAll(inURL, nil), own)}
	}
	var around []string
	for s := d.resolve(content.Schema); ok && len(around) < 5; {
		switch {
		case len(s.Properties) > 0 && len(s.Required) < 2 && d.isList(s.Properties[0].Schema):
			around, s = append(around, s.Properties[0].Name), d.resolve(s.Properties[0].Schema)
		case len(s.Properties) > 0:
			return []guess{byName(body{path: path, around: around}, d.resolveAll(s.Properties, s.Required), own)}
		case s.Items != nil && d.isList(*s.Items):
			around, s = append(around, ""), d.resolve(*s.Items)
		default: // a row, or a list of rows
			return []guess{{format: body{path: path, around: around}}, {format: body{path: path, around: append(around[:len(around):len(around)], "")}}}
		}
	}
	return nil
}

// resolve returns what a schema refers to, or the first of what it allows.
func (d *description) resolve(s schema) schema {
	for range 5 {
		if options := slices.Concat(s.AnyOf, s.AllOf); len(options) > 0 {
			s = options[0]
		} else if s.Ref != "" {
			s = d.Components.Schemas[s.Ref[strings.LastIndex(s.Ref, "/")+1:]]
		}
	}
	return s.withoutFixed(d.fixed)
}

// isList reports whether a value is more than a number or a text.
func (d *description) isList(s schema) bool {
	s = d.resolve(s)
	return len(s.Properties) > 0 || s.Type == "array" || s.Type == "tensor"
}

// resolveAll returns the fields with all that the description says about them.
func (d *description) resolveAll(list fields, required []string) (all fields) {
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

// columns leaves out the limits of numbers: they do not say where the rows of the model lie.
func (f fields) columns() (columns []ml.Column) {
	hasWords := func(name string) bool { return strings.TrimRight(name, "0123456789") == name && name != "" }
	if !slices.ContainsFunc(f.names(), hasWords) { // x1 and x2 say nothing
		return columnsOf(numbered("feature", 0, len(f)))
	}
	for _, field := range f {
		c := ml.Column{Name: field.Name, Text: field.Schema.Type == "string"}
		for _, value := range field.Schema.Enum {
			if word, ok := value.(string); ok {
				c.Text, c.Values = true, append(c.Values, word)
			}
		}
		columns = append(columns, c)
	}
	return columns
}

// byName returns the question with the names of the server's fields. If they are those of our own columns, they come in
// our order.
func byName(f format, list fields, own []ml.Column) guess {
	if iris := (ml.Card{Columns: columnsOf(irisNames[0])}); isNumbered(own) && common(iris.Columns, list.columns()) == len(iris.Columns) {
		// People type four numbers, also if the server would take a comment with them.
		list = slices.DeleteFunc(list, func(f field) bool { return iris.Find(f.Name) < 0 && !f.Required })
	}
	if at := (ml.Card{Columns: own}).Find; len(list) == len(own) && common(columnsOf(list.names()), own) == len(own) {
		slices.SortFunc(list, func(a, b field) int { return at(a.Name) - at(b.Name) })
	}
	names := list.names()
	switch q := f.(type) {
	case query:
		q.names = names
		f = q
	case body:
		q.names = names
		f = q
	}
	return guess{format: f, columns: list.columns(), fields: list}
}

// common returns how many columns are also among the others.
func common(columns, others []ml.Column) (n int) {
	for _, c := range columns {
		if (ml.Card{Columns: others}).Find(c.Name) >= 0 {
			n++
		}
	}
	return n
}
