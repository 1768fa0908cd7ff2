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
	maxRemote    int64 // the same for the owner elsewhere, or behind a proxy
	maxGuest     int64 // the same for a client without the password

	tag     Tag
	summary string // text for /docs; a route without one is not listed
	in, out any    // values with the types of the request and reply bodies
	query   any    // a struct whose fields with the tag "query" are the parameters, or nil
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
func (r *Route) Doc(tag Tag, in, out any, summary string) {
	r.tag = tag
	r.in = in
	r.out = out
	r.summary = summary
}

// Query documents the parameters in the URL, which are the fields of a struct that have the tag "query".
func (r *Route) Query(parameters any) *Route {
	r.query = parameters
	return r
}

// Upload raises the body limit to maxBytes for the node's owner on localhost. The handler must stream the body to disk.
func (r *Route) Upload(maxBytes int64) *Route {
	r.maxUpload = maxBytes
	return r
}

// RemoteUpload raises the body limit to maxBytes for a client elsewhere that has the password. Call [Route.Upload] too.
func (r *Route) RemoteUpload(maxBytes int64) *Route {
	r.maxRemote = maxBytes
	return r
}

// GuestUpload raises the body limit to maxBytes for a client without the password. Such a request takes none of the guests'
// slots, so its handler must limit their disk space and memory. Call [Route.Upload] too.
func (r *Route) GuestUpload(maxBytes int64) *Route {
	r.maxGuest = maxBytes
	return r
}

func (r *Route) matches(c *gin.Context) bool {
	return r.path == c.FullPath() && r.method == c.Request.Method
}

func (s *Server) mountRoutes(g *gin.Engine) {
	for _, r := range s.routes {
		g.Handle(r.method, r.path, s.authorize(r.access), adapt(r.handle, r.sendError))
		if r.maxUpload > 0 {
			s.uploadRoutes = append(s.uploadRoutes, r)
		}
	}
}

// addCoreRoutes adds the routes that every node has. Each add-on has its own in a routes.go.
func (s *Server) addCoreRoutes() {
	s.Route("GET /predict", Public, s.predict).Doc(TagModel, nil, api.Prediction{},
		"Predict one row with this node's own model. Pass features by name, or by position as feature0, feature1 and so on.")
	s.Route("POST /predict", Public, s.predict).Doc(TagModel, api.Question{}, anyOf{api.Prediction{}, api.Predictions{}},
		"Predict one row (features) or many (instances) with this node's own model.")
	s.Route("GET /consensus", Public, s.consensus).Query(api.Options{}).Doc(TagConsensus, nil, api.Consensus{},
		"Get the ensemble prediction for one row, with every member's vote.")
	s.Route("POST /consensus", Public, s.consensus).Doc(TagConsensus, api.Question{}, anyOf{api.Consensus{}, api.Batch{}},
		"Get the ensemble prediction for one row (features) or many (instances). Send an image as a file in a form. "+
			"With Accept: text/event-stream, the votes on one row are streamed.")
	s.Route("POST /consensus/table", Public, s.consensusTable).Doc(TagConsensus, api.Table{}, api.ScoredTable{},
		"Predict each row of a CSV file, and return the rows with new columns.")
	s.Route("GET /card", Public, s.card).Doc(TagModel, nil, api.Card{},
		"Get the model card: features, target, classes and score.")
	s.Route("POST /persons/check", Owner, s.checkPersons).Doc(TagModel, api.PersonIDs{}, api.KnownPersons{},
		"Check the ids of a submission: 409 if most are those of recognised persons in the training table.")
	s.Route("GET /via/:id/predict", Public, s.predict).Doc(TagModel, nil, api.Prediction{},
		"Predict one row with a member's model, relayed by this node.")
	s.Route("POST /via/:id/predict", Public, s.predict).Doc(TagModel, api.Question{}, anyOf{api.Prediction{}, api.Predictions{}},
		"Predict one row (features) or many (instances) with a member's model, relayed by this node.")
	s.Route("HEAD /healthz", AlwaysOpen, s.healthy).Doc(TagNode, nil, api.Health{},
		"The liveness check without a body.")
	s.Route("HEAD /readyz", AlwaysOpen, s.ready).Doc(TagNode, nil, api.Health{},
		"The readiness check without a body.")
	s.Route("GET /healthz", AlwaysOpen, s.healthy).Doc(TagNode, nil, api.Health{},
		"Liveness check: the node is running.")
	s.Route("GET /readyz", AlwaysOpen, s.ready).Doc(TagNode, nil, api.Health{},
		"Readiness check: the node has joined its team, and can predict.")
	s.Route("GET /gossip", AlwaysOpen, Wrap(s.Team.Cluster)) // the handshake checks the team's token

	s.Route("GET /members", Owner, s.members).Query(membersQuery{}).Doc(TagTeam, nil, api.Members{},
		"List the members of the team.")
	s.Route("GET /compare", Owner, s.compare).Doc(TagTeam, nil, api.Comparison{},
		"Compare the members' tables, and list likely mismatches.")
	s.Route("POST /members/:name/remove", Owner, s.remove).Doc(TagTeam, api.RemoveOptions{}, api.Removed{},
		"Remove a member permanently. The others get a new token.")
	s.Route("POST /members/:name/retire", Owner, s.retire).Doc(TagTeam, nil, api.Removed{},
		"Make the team forget an offline member. The token stays, so that member can rejoin.")
	s.Route("POST /leave", Owner, s.leave).Doc(TagTeam, nil, api.Members{},
		"Leave the team permanently. The others forget this node.")
	s.Route("GET /rounds", Owner, s.rounds).Doc(TagTeam, nil, []api.Round{},
		"List the team's recent predictions, the newest first. Only this node's own requests have their features.")
	s.Route("GET /weights", Owner, s.weights).Doc(TagScores, nil, api.Weights{},
		"Get each member's weight, and how the ensemble compares with this node's own model.")
	s.Route("GET /phone", Owner, s.phone).Doc(TagNode, nil, api.Phone{},
		"Get the URL of the web UI for phones, also as a QR code.")
	s.Route("GET /privacy", Owner, s.sheet).Doc(TagNode, nil, api.Sheet{},
		"Get the privacy report: what this node shares with whom, and what it has sent.")
	s.Route("GET /privacy/page", Owner, s.sheetForPage)
	s.Route("GET /doctor", Owner, s.doctor).Doc(TagNode, nil, []api.Finding{},
		"Run diagnostic checks, with a fix for each failure.")
	s.Route("GET /settings", Owner, s.setup).Doc(TagNode, nil, api.Setup{},
		"Get this node's settings, or why they cannot be changed. They are shown only on the node's own machine.")
	s.Route("PATCH /settings", LocalOwner, s.changeSetup).Query(settingsQuery{}).Doc(TagNode, api.Settings{}, api.Setup{},
		"Restart this node with other settings; only from its own machine. "+
			"Status 409 asks for confirmation, at most twice: repeat the request with ?confirm=true.")
	s.Route("GET /credentials", Owner, s.credentials).Doc(TagNode, nil, api.Credentials{},
		"Get the node's password, and its read-only token for /metrics.")
	s.Route("POST /credentials/rotate", Owner, s.rotateCredentials).Doc(TagNode, nil, api.Credentials{},
		"Replace the password and the token derived from it. The node keeps its identity and its team.")
	s.Route("GET /events", Owner, s.events)
	s.Route("POST /events", Owner, s.events) // Cloudflare's quick tunnels buffer an event stream in reply to a GET
	s.Route("POST /events/public", Public, s.guestEvents)
	s.Route("GET /monitor", Owner, s.monitor).Query(monitorQuery{}).Doc(TagTeam, nil, streamOf{api.Event{}},
		"Stream this node's recent and new events, such as joins, votes and gossiped rounds, as server-sent events.")
	s.Route("POST /monitor", Owner, s.monitor).Query(monitorQuery{}).Doc(TagTeam, nil, streamOf{api.Event{}},
		"The same as GET /monitor, for proxies that buffer a GET.")
	s.Route("POST /stop", Local, s.stop).Doc(TagNode, nil, api.Stopping{},
		"Stop this node gracefully; only from its own machine.")
	s.Route("POST /stop/only", Local, s.stopOnly).Doc(TagNode, nil, api.Stopping{},
		"The same as POST /stop, but the other nodes of caucus up carry on.")
	s.Route("GET /metrics", Monitor, Wrap(promhttp.HandlerFor(s.metrics.registry, promhttp.HandlerOpts{})))
}
