package server

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/gin-gonic/gin"
	"github.com/swaggest/jsonschema-go"
	"github.com/swaggest/openapi-go"
	"github.com/swaggest/openapi-go/openapi31"
	"github.com/swaggest/swgui/v5emb"

	"caucus/ml"
	"caucus/node/api"
)

// addDocs serves /openapi.json, generated from the routes, and its viewer /docs. The examples use the model's feature names,
// which can change: a model without names adopts a teammate's.
func (s *Server) addDocs() {
	var mu sync.Mutex
	var shown ml.Card
	var document json.RawMessage // cached until the model card changes: building it takes 20 ms
	s.Route("GET /openapi.json", Public, func(c *gin.Context) (any, error) {
		s.CountSent(c, api.SentCards, 1)
		mu.Lock()
		defer mu.Unlock()
		card := s.Team.Now().Self.ForDisplay()
		if document != nil && reflect.DeepEqual(card, shown) {
			return document, nil
		}
		made, err := s.document(card)
		if err != nil {
			return nil, problem(http.StatusInternalServerError, "cannot generate the OpenAPI document: "+err.Error())
		}
		shown, document = card, made
		return document, nil
	})
	viewer := Wrap(v5emb.New("Caucus", "/openapi.json", "/docs/"))
	s.Route("GET /docs", Public, viewer)
	s.Route("GET /docs/*file", Public, viewer)
}

var pathParameter = regexp.MustCompile(`:(\w+)`)

func (s *Server) document(card ml.Card) ([]byte, error) {
	r := openapi31.NewReflector()
	r.Spec.Info.WithTitle("Caucus").WithVersion(cmp.Or(s.Version, "dev")).
		WithDescription("A node of a peer-to-peer ensemble. /predict queries its own model, and /consensus combines the votes of all members. " +
			"Not listed: /v2 (Open Inference Protocol), /metrics (Prometheus), the web UI's event streams, and routes between nodes.")
	r.Spec.SetHTTPBearerTokenSecurity("password", "", "The node's password. To print it: caucus invite --password")
	r.AddTypeMapping(ml.Value{}, cell{})
	r.AddTypeMapping(api.Features{}, row{})
	r.AddTypeMapping(api.Threshold{}, threshold{})
	for _, route := range s.routes {
		if route.summary == "" {
			continue
		}
		path := pathParameter.ReplaceAllString(route.path, "{$1}")
		o, err := r.NewOperationContext(route.method, path)
		if err != nil {
			return nil, err
		}
		o.SetSummary(route.summary)
		for _, match := range pathParameter.FindAllStringSubmatch(route.path, -1) { // the library reads parameters from struct tags
			tag := fmt.Sprintf("path:%q description:%q", match[1], describePathParameter(path))
			field := reflect.StructField{Name: "Value", Type: reflect.TypeFor[string](), Tag: reflect.StructTag(tag)}
			o.AddReqStructure(reflect.New(reflect.StructOf([]reflect.StructField{field})).Interface())
		}
		describeRequest(o, route.in)
		operation := o.(openapi31.OperationExposer).Operation()
		if route.method == http.MethodGet && (path == "/consensus" || strings.HasSuffix(path, "/predict")) {
			operation.Parameters = valueParameters(card)
		}
		describeReply(o, route.out)
		if route.access >= Monitor {
			o.AddSecurity("password")
		}
		if err := r.AddOperation(o); err != nil {
			return nil, err
		}
		_, isFile := route.in.(File)
		if body := operation.RequestBody; body != nil && body.RequestBody != nil && !isFile {
			content := body.RequestBody.Content["application/json"]
			body.RequestBody.Content["application/json"] = *content.WithExample(exampleBody(route.in, card))
		}
	}
	return r.Spec.MarshalJSON()
}

func describePathParameter(path string) string {
	switch {
	case strings.HasPrefix(path, "/via/"):
		return "id of the member"
	case strings.HasPrefix(path, "/members/"):
		return "name or id of the member"
	}
	return "name of the file, with its extension, or of the folder"
}

// File stands for a body that is not JSON in [Route.Doc]. It lists the possible content types.
type File []string

// AnyFile is the body of an upload.
var AnyFile = File{"application/octet-stream"}

// anyOf stands for a reply that has the type of one of its elements.
type anyOf []any

// streamOf stands for a reply of server-sent events, each with JSON of one type as its data.
type streamOf struct{ data any }

// These types have the schemas that reflection cannot derive: those of null, ml.Value, api.Features and api.Threshold.
type (
	null      struct{}
	cell      struct{}
	row       struct{}
	threshold struct{}
)

const cellSchema = `{"type": ["number", "string", "boolean", "null"]}`

func (null) InlineJSONSchema() {}

func (null) JSONSchemaBytes() ([]byte, error) { return []byte(`{"type": "null"}`), nil }

func (cell) JSONSchemaBytes() ([]byte, error) { return []byte(cellSchema), nil }

func (row) JSONSchemaBytes() ([]byte, error) {
	return []byte(`{"type": ["array", "object"], "items": ` + cellSchema + `, "additionalProperties": ` + cellSchema + `}`), nil
}

func (threshold) JSONSchemaBytes() ([]byte, error) {
	return []byte(`{"type": ["string", "object"], "pattern": "^balanced$", "additionalProperties": {"type": "number"}}`), nil
}

func describeRequest(o openapi.OperationContext, in any) {
	switch in := in.(type) {
	case nil:
	case File:
		for _, contentType := range in {
			o.AddReqStructure(nil, openapi.WithContentType(contentType), func(cu *openapi.ContentUnit) { cu.Format = "binary" })
		}
	default:
		o.AddReqStructure(in)
	}
}

func describeReply(o openapi.OperationContext, out any) {
	switch body := out.(type) {
	case File:
		for _, contentType := range body {
			o.AddRespStructure(nil, openapi.WithContentType(contentType))
		}
	case streamOf:
		o.AddRespStructure(body.data, openapi.WithContentType("text/event-stream"))
	case anyOf:
		o.AddRespStructure(jsonschema.AnyOf(body...))
	default:
		if kind := reflect.TypeOf(out).Kind(); kind == reflect.Pointer || kind == reflect.Slice { // nil is encoded as null
			out = jsonschema.AnyOf(out, null{})
		}
		o.AddRespStructure(out)
	}
	o.AddRespStructure(api.Problem{}, openapi.WithContentType("application/problem+json"), func(cu *openapi.ContentUnit) { cu.IsDefault = true })
}

// valueParameters describes the features as query parameters.
func valueParameters(card ml.Card) (parameters []openapi31.ParameterOrReference) {
	for _, column := range card.Columns[:min(shownColumns, len(card.Columns))] {
		if slices.Contains(optionNames, column.Name) {
			continue // a column with the name of an option cannot be given in the URL
		}
		p := (&openapi31.Parameter{}).WithName(column.Name).WithIn(openapi31.ParameterInQuery).
			WithDescription("a feature of this node's model").WithSchemaItem("type", "string").WithExample(column.Example())
		parameters = append(parameters, openapi31.ParameterOrReference{Parameter: p})
	}
	return parameters
}

const shownColumns = 20 // limit of features in the examples of /docs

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
		row.ByName[column.Name] = ml.Parse(column.Example())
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
