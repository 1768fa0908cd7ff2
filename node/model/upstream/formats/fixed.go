package formats

import (
	"maps"
	"net/url"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// This file copies fixed fields, the query parameters of a URL such as /predict?model_name=small, into the request body.
// Many small apps read all their fields from the body.

// WithFixedFields extends the list of request formats to try. Each format with a body is preceded by a variant that repeats
// the URL's query parameters in the body. The original stays, because a parameter such as api-version may belong in the URL
// only.
func WithFixedFields(base *url.URL, plain []Candidate) (all []Candidate) {
	if base.RawQuery == "" {
		return plain
	}
	for _, g := range plain {
		fixed := g
		switch f := g.Format.(type) {
		case wire.JSONBody:
			if f.IsObject() {
				f.Fixed = base.Query()
				fixed.Format = f
				all = append(all, fixed)
			}
		case wire.Query:
			if f.Form {
				f.Fixed = base.Query()
				fixed.Format = f
				all = append(all, fixed)
			}
		}
		all = append(all, g)
	}
	return all
}

// FixedColumns returns the query parameters of u that are named after one of the columns.
func FixedColumns(u *url.URL, columns []ml.Column) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(u.Query())) {
		if ml.FindName(ml.Names(columns), name) >= 0 {
			names = append(names, name)
		}
	}
	return names
}

// RemoveExampleRow removes a whole row from the query of u, which was probably copied from a browser. The app would read
// these values in place of the ones that are asked.
func RemoveExampleRow(u *url.URL, columns []ml.Column) {
	if len(columns) == 0 {
		columns = naming.Columns(irisNames[0])
	}
	for _, spelling := range [][]ml.Column{columns, naming.Placeholders(len(columns))} {
		if names := FixedColumns(u, spelling); len(names) == len(columns) {
			query := u.Query()
			for _, name := range names {
				query.Del(name)
			}
			u.RawQuery = query.Encode()
		}
	}
}

// withoutFixed removes the fixed fields (the URL's query parameters) from s, so that they are not mistaken for columns.
func (s schema) withoutFixed(fixed url.Values) schema {
	s.Properties = slices.DeleteFunc(slices.Clone(s.Properties), func(f Field) bool { return fixed.Has(f.Name) })
	s.Required = slices.DeleteFunc(slices.Clone(s.Required), fixed.Has)
	return s
}
