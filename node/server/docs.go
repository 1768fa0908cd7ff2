package server

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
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
		card := s.Team.CurrentView().Self.ForDisplay()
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

// A Tag is a section of /docs.
type Tag int

// The tags, in their order.
const (
	TagConsensus Tag = iota
	TagModel
	TagTeam
	TagScores
	TagFiles
	TagNode
)

var tags = []openapi31.Tag{
	TagConsensus: {Name: "consensus", Description: new("Predictions of the ensemble")},
	TagModel:     {Name: "model", Description: new("One member's model")},
	TagTeam:      {Name: "team", Description: new("Members and their activity")},
	TagScores:    {Name: "scores", Description: new("Evaluation, weights and labelled rows")},
	TagFiles:     {Name: "files", Description: new("Tables and model files")},
	TagNode:      {Name: "node", Description: new("Health, settings and credentials")},
}

func (s *Server) document(card ml.Card) ([]byte, error) {
	r := openapi31.NewReflector()
	r.Spec.Info.WithTitle("Caucus").WithVersion(cmp.Or(s.Version, "dev")).
		WithDescription("A node of a peer-to-peer ensemble. /predict queries its own model, and /consensus combines the votes of all members. " +
			"Not listed: /v2 (Open Inference Protocol), /metrics (Prometheus), the web UI's event streams, and routes between nodes.")
	r.Spec.WithTags(tags...)
	r.Spec.SetHTTPBearerTokenSecurity("password", "", "The node's password. To print it: caucus invite --password")
	addSchemas(r, card)
	for _, route := range s.routes {
		if route.summary == "" {
			continue
		}
		if err := route.describe(r, card); err != nil {
			return nil, err
		}
	}
	return r.Spec.MarshalJSON()
}

// describe adds the route to a document.
func (r *Route) describe(document *openapi31.Reflector, card ml.Card) error {
	path := pathParameter.ReplaceAllString(r.path, "{$1}")
	o, err := document.NewOperationContext(r.method, path)
	if err != nil {
		return err
	}
	o.SetID(r.operationID())
	o.SetTags(tags[r.tag].Name)
	o.SetSummary(r.summary)
	for _, match := range pathParameter.FindAllStringSubmatch(r.path, -1) { // the library reads parameters from struct tags
		tag := fmt.Sprintf("path:%q description:%q", match[1], describePathParameter(path))
		field := reflect.StructField{Name: "Value", Type: reflect.TypeFor[string](), Tag: reflect.StructTag(tag)}
		o.AddReqStructure(reflect.New(reflect.StructOf([]reflect.StructField{field})).Interface())
	}
	describeRequest(o, r.query)
	describeRequest(o, r.in)
	operation := o.(openapi31.OperationExposer).Operation()
	if r.method == http.MethodGet && (path == "/consensus" || strings.HasSuffix(path, "/predict")) {
		operation.Parameters = featureParameters(card)
	}
	describeReply(o, r.out)
	if r.access >= Monitor {
		o.AddSecurity("password")
	}
	if err := document.AddOperation(o); err != nil {
		return err
	}
	if _, isStream := r.out.(streamOf); isStream {
		wrapInEvent(operation.Responses.MapOfResponseOrReferenceValues["200"].Response)
	}
	if r.in == nil {
		return nil
	}
	body := operation.RequestBody.RequestBody
	_, isOptional := r.in.(api.RemoveOptions)
	body.WithRequired(!isOptional)
	if content, ok := body.Content["application/json"]; ok {
		body.Content["application/json"] = *content.WithExample(exampleBody(r.in, card))
	}
	return nil
}

// operationID returns the name of the route's function in generated clients, such as getMarksByName.
func (r *Route) operationID() string {
	id := strings.ToLower(r.method)
	for word := range strings.FieldsSeq(strings.NewReplacer("/", " ", ".", " ", ":", "by ").Replace(r.path)) {
		id += strings.ToUpper(word[:1]) + word[1:]
	}
	return id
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

// wrapInEvent turns the schema of a stream's data into that of a server-sent event, in which the data are a text.
func wrapInEvent(reply *openapi31.Response) {
	content := reply.Content["text/event-stream"]
	data := map[string]any{"type": "string", "contentMediaType": "application/json", "contentSchema": content.Schema}
	content.Schema = map[string]any{"type": "object", "properties": map[string]any{"data": data}}
	reply.Content["text/event-stream"] = content
}
