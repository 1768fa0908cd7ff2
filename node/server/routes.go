package server

import (
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"caucus/node/api"
)

// A Handler returns the body of a JSON reply, or an error. It returns neither if it has written the reply itself.
type Handler func(*gin.Context) (any, error)

// Wrap turns a handler of net/http into a Handler.
func Wrap(h http.Handler) Handler {
	return func(c *gin.Context) (any, error) {
		h.ServeHTTP(c.Writer, c.Request)
		return nil, nil
	}
}

// A Route is one method and path that a node serves.
type Route struct {
	method, path string
	access       Access
	handle       Handler
	sendError    func(*gin.Context, error)
	maxUpload    int64 // size limit of a request body from the node's owner on localhost; 0 means the usual limit

	summary string // text for /docs; a route without one is not listed
	in, out any    // values with the types of the request and reply bodies
}

// Route adds a route with a pattern such as "GET /marks/:name". Call it before [Server.Handler].
func (s *Server) Route(pattern string, access Access, handle Handler) *Route {
	method, path, _ := strings.Cut(pattern, " ")
	r := &Route{method: method, path: path, access: access, handle: handle, sendError: sendProblem}
	s.routes = append(s.routes, r)
	return r
}

// Doc lists the route in /docs and /openapi.json. in and out have the types of the request and the reply; in may be nil.
// Use [File] for a body that is not JSON, and a pointer for a reply that can be null.
func (r *Route) Doc(in, out any, summary string) { r.in, r.out, r.summary = in, out, summary }

// Upload raises the body limit to maxBytes for the node's owner on localhost. The handler must stream the body to disk.
func (r *Route) Upload(maxBytes int64) *Route {
	r.maxUpload = maxBytes
	return r
}

func (r *Route) matches(c *gin.Context) bool {
	return r.path == c.FullPath() && r.method == c.Request.Method
}

func (s *Server) mountRoutes(g *gin.Engine) {
	for _, r := range s.routes {
		g.Handle(r.method, r.path, s.authorize(r.access), reply(r.handle, r.sendError))
	}
}

// addCoreRoutes adds the routes that every node has. Each add-on has its own in a routes.go.
func (s *Server) addCoreRoutes() {
	s.Route("GET /predict", Public, s.predict).Doc(nil, api.Prediction{},
		"This node's own answer. Give values by the names of the columns, or as feature0, feature1, ...")
	s.Route("POST /predict", Public, s.predict).Doc(api.Question{}, anyOf{api.Prediction{}, api.Predictions{}},
		"The same for features, or for many rows in instances.")
	s.Route("GET /consensus", Public, s.consensus).Doc(api.Options{}, api.Consensus{},
		"The joint answer of all members, with every vote.")
	s.Route("POST /consensus", Public, s.consensus).Doc(api.Question{}, anyOf{api.Consensus{}, api.Batch{}},
		"The same for features, or for many rows in instances. A picture is a file in a form. With the header Accept: text/event-stream it sends the votes as they come.")
	s.Route("POST /consensus/table", Public, s.consensusTable).Doc(api.Table{}, api.ScoredTable{},
		"The joint answer for each row of a CSV file, as new columns of the same rows.")
	s.Route("GET /card", Public, s.card).Doc(nil, api.Card{},
		"What one can ask here: columns, labels, accuracy.")
	s.Route("GET /via/:id/predict", Public, s.predict).Doc(nil, api.Prediction{},
		"The answer of one member, asked through this node.")
	s.Route("POST /via/:id/predict", Public, s.predict).Doc(api.Question{}, anyOf{api.Prediction{}, api.Predictions{}},
		"The same with a body.")
	s.Route("GET /healthz", AlwaysOpen, s.healthy).Doc(nil, api.Health{},
		"The node runs.")
	s.Route("GET /readyz", AlwaysOpen, s.ready).Doc(nil, api.Health{},
		"The node has joined and can answer.")
	s.Route("GET /gossip", AlwaysOpen, Wrap(s.Team.Cluster)) // the handshake checks the team's token

	s.Route("GET /members", Owner, s.members).Doc(nil, api.Members{},
		"Who is in the team.")
	s.Route("GET /compare", Owner, s.compare).Doc(nil, api.Comparison{},
		"The tables of all members side by side, and where they differ.")
	s.Route("POST /members/:name/remove", Owner, s.remove).Doc(nil, api.Removed{},
		"Remove a member for good. The others get a new token.")
	s.Route("POST /leave", Owner, s.leave).Doc(nil, api.Members{},
		"Leave the team for good. The others forget this node.")
	s.Route("GET /rounds", Owner, s.rounds).Doc(nil, []api.Round{},
		"Recent questions of the whole team, without their features.")
	s.Route("GET /weights", Owner, s.weights).Doc(nil, api.Weights{},
		"The weight of each vote, and what the team is worth.")
	s.Route("GET /phone", Owner, s.phone).Doc(nil, api.Phone{},
		"Where phones can ask this node, also as a QR code.")
	s.Route("GET /privacy", Owner, s.sheet).Doc(nil, api.Sheet{},
		"What leaves this node, and what has left.")
	s.Route("GET /doctor", Owner, s.doctor).Doc(nil, []api.Finding{},
		"What does not work, and what to do.")
	s.Route("GET /settings", Owner, s.setup).Doc(nil, api.Setup{},
		"The settings of this node, or why they cannot be changed. This and the next routes work only on its own machine.")
	s.Route("PATCH /settings", LocalOwner, s.changeSetup).Doc(api.Settings{}, api.Setup{},
		"Start this node again with other settings. If it asks first, with status 409, send it again with ?confirm=true. It may ask twice.")
	s.Route("GET /credentials", Owner, s.credentials).Doc(nil, api.Credentials{},
		"The node's password, and its read-only token for /metrics.")
	s.Route("POST /credentials/rotate", Owner, s.rotateCredentials).Doc(nil, api.Credentials{},
		"Replace the password and the token derived from it. The node keeps its identity and its team.")
	s.Route("GET /events", Owner, s.events)
	s.Route("POST /events", Owner, s.events) // Cloudflare's quick tunnels buffer an event stream if it answers a GET
	s.Route("GET /metrics", Monitor, Wrap(promhttp.HandlerFor(s.metrics.registry, promhttp.HandlerOpts{})))
}
