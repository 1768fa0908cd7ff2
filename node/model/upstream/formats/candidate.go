// Package formats lists the request formats that a model server may take: those that it describes, and the common ones.
// It reads a server's metadata, but sends no rows. Package detect tries the candidates.
package formats

import (
	"cmp"
	"net/http"
	"reflect"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// A Candidate is a request format to try on a server, with what is known about the server's inputs.
type Candidate struct {
	wire.Format
	Columns []ml.Column   // the columns under the server's names; nil if the format has no names
	Fields  Fields        // the schema of each column, if the server publishes one
	Form    contract.Form // how cells are sent; AsText applies only to numbers that may be categories
}

// OwnCard returns the model card of a server that describes itself.
func (c Candidate) OwnCard() (_ ml.Card, ok bool) {
	caucus, ok := c.Format.(wire.Caucus)
	return caucus.Card, ok
}

// HasRealNames reports whether c follows the server's schema, or is a flat record without placeholder names.
func (c Candidate) HasRealNames() bool {
	return c.Fields != nil || c.Traits().Flat && !naming.IsNumbered(c.Columns)
}

// DiffersOnlyInNames reports whether two candidates send the same request, apart from the names of its fields.
func (c Candidate) DiffersOnlyInNames(other Candidate) bool {
	return reflect.DeepEqual(withNames(c.Format, nil), withNames(other.Format, nil))
}

// withNames returns a query or a JSON body with these field names, and other formats unchanged.
func withNames(format wire.Format, names []string) wire.Format {
	switch f := format.(type) {
	case wire.Query:
		f.Names = names
		return f
	case wire.JSONBody:
		f.Names = names
		return f
	}
	return format
}

// WithForm returns variants of the candidates that send cells in another form.
func WithForm(form contract.Form, all []Candidate) []Candidate {
	all = slices.Clone(all)
	for i := range all {
		all[i].Form = form
	}
	return all
}

var schemaTypes = map[string]ml.Type{
	"boolean": ml.TypeBool,
	"integer": ml.TypeInteger,
	"number":  ml.TypeFloat,
	"string":  ml.TypeString,
}

// Declares reports whether the server Declares a type for column j.
func (c Candidate) Declares(j int) bool { return c.DeclaredInput(j, ml.Input{}).Type != ml.TypeAny }

// DeclaredInput overrides in with what the server Declares for column j.
func (c Candidate) DeclaredInput(j int, in ml.Input) ml.Input {
	if m, ok := c.Format.(wire.OpenInference); ok {
		in.Type = cmp.Or(m.DeclaredType(j), in.Type)
	}
	if j >= len(c.Fields) {
		return in
	}
	s := c.Fields[j].Schema
	if categories := s.categories(); categories != nil && len(categories) == len(s.Enum) {
		return ml.NewInput(ml.TypeString, categories)
	}
	name, _ := s.Type.(string)
	in.Type = cmp.Or(schemaTypes[name], in.Type)
	return in
}

// PairColumns returns the column for each of the server's inputs. Equal names are paired first. If as many of the user's
// columns as inputs remain, they are paired in order. An input without a partner is a column of its own.
func (c Candidate) PairColumns(own []ml.Column) []ml.Column {
	if naming.IsNumbered(own) {
		return c.Columns
	}
	if len(own) == len(c.Columns) && (naming.SameOrder(own, c.Columns) || naming.CountCommon(own, c.Columns) == 0) {
		return own
	}
	columns := slices.Clone(c.Columns)
	unused := slices.Clone(own)
	var unpaired []int
	for j, input := range columns {
		k := ml.FindName(ml.Names(unused), input.Name)
		if k < 0 {
			unpaired = append(unpaired, j)
			continue
		}
		if unused[k].Text || unused[k].Min < unused[k].Max { // it has more than a name
			columns[j] = unused[k]
			columns[j].Name = input.Name
		}
		unused = slices.Delete(unused, k, k+1)
	}
	// An optional input may be a setting, such as a threshold.
	isOptional := func(j int) bool { return c.Fields != nil && !c.Fields[j].Required }
	if len(unpaired) == len(unused) && !slices.ContainsFunc(unpaired, isOptional) {
		for k, j := range unpaired {
			columns[j] = unused[k]
		}
	}
	return columns
}

// DescribedBy returns the format to try next if the refusal of c lists the fields, as those of FastAPI and MLflow do.
func (c Candidate) DescribedBy(no *wire.Refusal, own []ml.Column) []Candidate {
	m, isMLflow := c.Format.(wire.MLflow)
	signature := signatureIn(no.Body)
	missing := MissingFields(no)
	switch {
	case isMLflow && signature != nil:
		return []Candidate{withSignature(m, signature, own)}
	case len(missing) < 2:
		return nil
	case missing[len(missing)-1].In == "query":
		_, isJSON := c.Format.(wire.JSONBody)
		return []Candidate{byName(wire.Query{Post: isJSON}, missing, own)}
	}
	return []Candidate{byName(wire.JSONBody{}, missing, own)}
}

// WantsRealRows reports whether the format is probably right although the server refused it: the request followed the
// server's own schema, so the server may have rejected only the synthetic values.
func (c Candidate) WantsRealRows(no *wire.Refusal) bool {
	if c.Fields == nil || MissingFields(no) != nil {
		return false
	}
	if no.Status == http.StatusUnprocessableEntity || no.Status == http.StatusBadRequest {
		return true
	}
	isGuessed := func(in Field) bool { return in.Required && in.Schema.Type == "string" && in.Schema.Enum == nil }
	isAppError := no.Status == http.StatusInternalServerError || no.Status == 0 && no.Kind == wire.Explained
	return isAppError && slices.ContainsFunc(c.Fields, isGuessed)
}
