package formats

import (
	"context"
	"maps"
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
	Parameters  []Field
	RequestBody struct {
		Content map[string]struct{ Schema schema }
	}
}

// predictPath matches the routes that are safe to try. Other routes might retrain or delete the model.
var predictPath = regexp.MustCompile(`(?i)^[^{]*(predict|classif|infer|score)[^{]*$`)

// readOpenAPI returns the document at a path of the server. If there is none, it has no routes.
func (m Metadata) readOpenAPI(ctx context.Context, file string) openAPISpec {
	d := openAPISpec{fixed: m.Server.Query()}
	at := url.URL{Scheme: m.Server.Scheme, User: m.Server.User, Host: m.Server.Host, Path: file}
	_ = m.fetch(ctx, at.String(), nil, &d)
	return d
}

// openAPI returns the request formats that the server's OpenAPI document describes, for a model with the given columns.
func (m Metadata) openAPI(ctx context.Context, own []ml.Column) (all []Candidate) {
	for _, file := range []string{"/openapi.json", "/docs.json"} { // FastAPI's and BentoML's path, respectively
		d := m.readOpenAPI(ctx, file)
		for _, path := range slices.Sorted(maps.Keys(d.Paths)) {
			if m.Server.Path != path && (m.Server.Path != "" || !predictPath.MatchString(path)) {
				continue
			}
			all = append(all, d.candidates(path, d.Paths[path].Get, false, own)...)
			all = append(all, d.candidates(path, d.Paths[path].Post, true, own)...)
		}
	}
	return all
}

// AtRoot returns the formats that the server's OpenAPI document describes for the route "/".
func (m Metadata) AtRoot(ctx context.Context, own []ml.Column) []Candidate {
	m.Server.URL = new(*m.Server.URL)
	m.Server.Path = "/"
	return WithFixedFields(m.Server.URL, m.openAPI(ctx, own))
}

// PostRoutes returns the paths that take a body according to the server's OpenAPI document, sorted.
func (m Metadata) PostRoutes(ctx context.Context) (paths []string) {
	d := m.readOpenAPI(ctx, "/openapi.json")
	for _, path := range slices.Sorted(maps.Keys(d.Paths)) {
		if d.Paths[path].Post.RequestBody.Content != nil {
			paths = append(paths, path)
		}
	}
	return paths
}

func (d *openAPISpec) candidates(path string, o operation, isPost bool, own []ml.Column) []Candidate {
	if content, ok := o.RequestBody.Content[wire.FormType]; ok {
		s := d.resolve(content.Schema)
		return []Candidate{byName(wire.Query{Path: path, Form: true}, d.resolveAll(s.Properties, s.Required), own)}
	}
	content, ok := o.RequestBody.Content["application/json"]
	inURL := slices.DeleteFunc(o.Parameters, func(f Field) bool { return f.In != "query" || d.fixed.Has(f.Name) })
	switch {
	case ok: // the row goes in the JSON body, so query parameters are only settings
	case len(inURL) == 1 && d.isContainer(inURL[0].Schema):
		names := slices.Repeat([]string{inURL[0].Name}, len(own))
		return []Candidate{{Format: wire.Query{Path: path, Post: isPost, Names: names}}}
	case len(inURL) > 0:
		return []Candidate{byName(wire.Query{Path: path, Post: isPost}, d.resolveAll(inURL, nil), own)}
	}
	var wrappers []string
	for s := d.resolve(content.Schema); ok && len(wrappers) < 5; {
		switch {
		case len(s.Properties) > 0 && len(s.Required) < 2 && d.isContainer(s.Properties[0].Schema):
			wrappers = append(wrappers, s.Properties[0].Name)
			s = d.resolve(s.Properties[0].Schema)
		case len(s.Properties) > 0:
			body := wire.JSONBody{Path: path, Wrappers: wrappers}
			return []Candidate{byName(body, d.resolveAll(s.Properties, s.Required), own)}
		case s.Type == "object": // a dict, or a DataFrame as records or columns
			values, _ := s.Values.(map[string]any)
			body := wire.JSONBody{Path: path, Wrappers: wrappers, Lists: values["type"] == "array"}
			return []Candidate{withOwnNames(body, own)}
		case s.Items != nil && d.isContainer(*s.Items):
			wrappers = append(wrappers, "")
			s = d.resolve(*s.Items)
		default: // the array may be one row or a list of rows: try both
			return []Candidate{
				{Format: wire.JSONBody{Path: path, Wrappers: wrappers}},
				{Format: wire.JSONBody{Path: path, Wrappers: append(slices.Clip(wrappers), "")}},
			}
		}
	}
	return nil
}

// withOwnNames returns the candidate for a server that takes named columns, but does not list them.
func withOwnNames(b wire.JSONBody, own []ml.Column) Candidate {
	b.Names = ml.Names(own)
	return Candidate{Format: b, Columns: naming.Columns(b.Names)}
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
func (d *openAPISpec) resolveAll(list Fields, required []string) (all Fields) {
	for _, f := range list {
		f.Schema = d.resolve(f.Schema)
		f.Required = f.Required || slices.Contains(required, f.Name)
		all = append(all, f)
	}
	return all
}

// byName returns a variant of request format f that sends each value under its field name. If the fields are exactly the
// model's columns (own), they are sorted into the same order.
func byName(f wire.Format, list Fields, own []ml.Column) Candidate {
	iris := ml.Card{Columns: naming.Columns(irisNames[0])}
	if naming.IsNumbered(own) && naming.CountCommon(iris.Columns, list.columns()) == len(iris.Columns) {
		// The server seems to host an Iris model. Drop its optional fields, such as a comment, so that users type only four
		// values.
		list = slices.DeleteFunc(list, func(f Field) bool { return iris.Find(f.Name) < 0 && !f.Required })
	}
	at := ml.Card{Columns: own}.Find
	if len(list) == len(own) && naming.CountCommon(naming.Columns(list.Names()), own) == len(own) {
		slices.SortFunc(list, func(a, b Field) int { return at(a.Name) - at(b.Name) })
	}
	return Candidate{Format: withNames(f, list.Names()), Columns: list.columns(), Fields: list}
}
