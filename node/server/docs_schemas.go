package server

import (
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"

	"github.com/swaggest/jsonschema-go"
	"github.com/swaggest/openapi-go/openapi31"

	"caucus/ml"
	"caucus/node/api"
)

// This file has the schemas and examples of the OpenAPI document that do not follow from a Go type alone.

const (
	shownColumns = 20  // limit of features with an example
	typedColumns = 200 // limit of features with a type
)

func addSchemas(r *openapi31.Reflector, card ml.Card) {
	r.AddTypeMapping(ml.Value{}, cell{})
	r.AddTypeMapping(api.Features{}, row{card.Columns})
	r.AddTypeMapping(api.Threshold{}, threshold{})
	r.DefaultOptions = append(r.DefaultOptions, jsonschema.InterceptProp(completeField))
}

// completeField marks a field as required if its JSON is never omitted.
func completeField(p jsonschema.InterceptPropParams) error {
	if !p.Processed || p.Context.PropertyNameTag != "json" {
		return nil
	}
	if !strings.Contains(p.Field.Tag.Get("json"), ",omit") {
		p.ParentSchema.Required = append(p.ParentSchema.Required, p.Name)
	}
	if p.Name == "originals" { // a row in which numbers are texts, too
		p.PropertySchema.Ref = nil
	}
	return nil
}

// These types have the schemas that reflection cannot derive: those of null, ml.Value, api.Features and api.Threshold.
type (
	null      struct{}
	cell      struct{}
	row       struct{ columns []ml.Column }
	threshold struct{}
)

const cellSchema = `{"type": ["number", "string", "boolean", "null"]}`

func (null) InlineJSONSchema() {}

func (null) JSONSchemaBytes() ([]byte, error) { return []byte(`{"type": "null"}`), nil }

func (cell) JSONSchemaBytes() ([]byte, error) { return []byte(cellSchema), nil }

// JSONSchemaBytes omits additionalProperties if it can. They stay allowed, but generated types then catch a misspelled name.
func (r row) JSONSchemaBytes() ([]byte, error) {
	type object = map[string]any
	features := object{}
	for _, c := range r.columns[:min(typedColumns, len(r.columns))] {
		features[c.Name] = object{"type": append(featureType(c), "null"), "description": featureDescription}
	}
	byName := object{"type": "object", "properties": features}
	if len(r.columns) == 0 || len(r.columns) > typedColumns {
		byName["additionalProperties"] = true
	}
	return json.Marshal(object{"oneOf": []object{byName, {"type": "array", "items": json.RawMessage(cellSchema)}}})
}

func (threshold) JSONSchemaBytes() ([]byte, error) {
	return []byte(`{"type": ["string", "object"], "pattern": "^balanced$", "additionalProperties": {"type": "number"}}`), nil
}

// featureType returns the JSON types of a feature's values.
func featureType(c ml.Column) []string {
	switch {
	case c.IsUntyped():
		return []string{"string", "number", "boolean"}
	case !c.Text && c.Date == "":
		return []string{"number"}
	case ml.MatchLabel(c.Values, "true") >= 0:
		return []string{"string", "boolean"}
	}
	return []string{"string"}
}

const featureDescription = "a feature of this node's model"

// featureParameters describes the features as query parameters.
func featureParameters(card ml.Card) (parameters []openapi31.ParameterOrReference) {
	for i, column := range card.Columns[:min(typedColumns, len(card.Columns))] {
		if isURLOption(column.Name) {
			continue
		}
		p := (&openapi31.Parameter{}).WithName(column.Name).WithIn(openapi31.ParameterInQuery).WithDescription(featureDescription)
		if types := featureType(column); len(types) == 1 {
			p.WithSchemaItem("type", types[0])
		} else {
			p.WithSchemaItem("type", types)
		}
		if i < shownColumns {
			p.WithExample(exampleValue(column))
		}
		parameters = append(parameters, openapi31.ParameterOrReference{Parameter: p})
	}
	return parameters
}

// exampleValue returns a typical value of the feature's type.
func exampleValue(c ml.Column) ml.Value {
	if x, ok := c.Read(ml.Parse(c.Example())); ok && slices.Contains(featureType(c), "number") {
		return ml.Number(x)
	}
	return ml.Text(c.Example())
}

// exampleBody returns an example request of the same type as kind, with values that suit this node's model.
func exampleBody(kind any, card ml.Card) any {
	row := api.Features{ByName: map[string]ml.Value{}}
	names, cells := []string{card.Target}, []string{""}
	if len(card.Labels) > 0 {
		cells[0] = card.Labels[0]
	} else if card.Number != nil {
		cells[0] = ml.Number(card.Number.Typical).String()
	}
	for _, column := range card.Columns[:min(shownColumns, len(card.Columns))] {
		row.ByName[column.Name] = exampleValue(column)
		names, cells = append(names, column.Name), append(cells, column.Example())
	}
	var table strings.Builder
	_ = csv.NewWriter(&table).WriteAll([][]string{names, cells}) // writing to a strings.Builder cannot fail
	switch kind.(type) {
	case api.Table:
		return api.Table{CSV: table.String()}
	case api.TestTable:
		return api.TestTable{CSV: table.String()}
	case api.RemoveOptions:
		return kind
	case api.Settings:
		return api.Settings{Model: new("tree")}
	case []api.Labelled:
		return []api.Labelled{{Features: &row, Label: cells[0]}}
	}
	return api.Question{Features: &row}
}
