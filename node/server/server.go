// Package server is the HTTP side of a node: its routes, who may use them, and how much
// strangers may send. It is the only package with Gin.
package server

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"caucus/cluster"
	"caucus/node/addon/evaluate"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/labels"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/privacy"
	"caucus/node/server/web"
	"caucus/node/team"
)

// Server answers HTTP for one node.
type Server struct {
	Version  string
	Password string   // opens everything but questions
	Origins  []string // web pages of other sites that may ask, such as https://ana.github.io, or * for all
	Team     *team.Team
	Recent   *consensus.Recent
	Labels   *labels.Store
	Exam     *evaluate.Examiner
	Contest  *hiddentest.Contest
	Cluster  *cluster.Cluster
	Members  func(context.Context) api.Members
	Pack     func() (*api.Pack, error)
	Doctor   func() []api.Finding
	Ready    func() error // says why the node is not ready yet
	Log      *slog.Logger
	Setup    Setup
	Port     int // of the node; its tunnel has another one

	privacy.Switches
	Sent  *privacy.Counter
	Sheet func() api.Sheet

	metrics      *metrics
	publicSlots  chan struct{} // holds one item for each large question of a stranger
	pictureSlots chan struct{} // the same for the pictures of who has the password
}

// A route is one thing that a node does. The OpenAPI document is made from the same list.
type route struct {
	method, path string
	open         bool   // to everybody; the others need the password
	about        string // one sentence
	in, out      any    // types of the body and of the reply, for the document
	handle       func(*gin.Context) (any, error)
}

func (s *Server) routes() []route {
	return []route{
		{"GET", "/predict", true, "This node's own answer. Give values by the names of the columns, or as feature0, feature1, ...", nil, api.Prediction{}, s.predict},
		{"POST", "/predict", true, "The same for features, or for many rows in instances.", api.Question{}, api.Prediction{}, s.predict},
		{"GET", "/consensus", true, "The joint answer of all members, with every vote.", api.Options{}, api.Consensus{}, s.consensus},
		{"POST", "/consensus", true, "The same for features, or for many rows in instances. A picture is a file in a form. With the header Accept: text/event-stream it sends the votes as they come.", api.Question{}, api.Consensus{}, s.consensus},
		{"POST", "/consensus/table", true, "The joint answer for each row of a CSV file, as new columns of the same rows.", api.Table{}, api.ScoredTable{}, s.consensusTable},
		{"GET", "/card", true, "What one can ask here: columns, labels, accuracy.", nil, api.Card{}, s.card},
		{"GET", "/board", true, "How good each member is on the test that one of them keeps. It is null if nobody does.", nil, api.Board{}, s.board},
		{"GET", "/via/:id/predict", true, "The answer of one member, asked through this node.", nil, api.Prediction{}, s.predict},
		{"POST", "/via/:id/predict", true, "The same with a body.", api.Question{}, api.Prediction{}, s.predict},
		{"GET", "/healthz", true, "The node runs.", nil, api.Health{}, s.healthy},
		{"GET", "/readyz", true, "The node has joined and can answer.", nil, api.Health{}, s.ready},

		{"POST", "/table", false, "A file with a table, as it was saved: .csv, .xlsx and others. It comes back as clean CSV.", nil, api.File{}, s.readFile},
		{"POST", "/table/:name", false, "The same for all that the terminal reads, if it comes from this machine: Parquet, and folders as for PUT /files.", nil, api.File{}, s.readSent},
		{"GET", "/members", false, "Who is in the team.", nil, api.Members{}, s.members},
		{"GET", "/compare", false, "The tables of all members side by side, and where they differ.", nil, api.Comparison{}, s.compare},
		{"POST", "/members/:name/remove", false, "Remove a member for good. The others get a new token.", nil, api.Removed{}, s.remove},
		{"POST", "/leave", false, "Leave the team for good. The others forget this node.", nil, api.Members{}, s.leave},
		{"GET", "/rounds", false, "Recent questions of the whole team, without their features.", nil, []api.Round{}, s.rounds},
		{"GET", "/labels", false, "Whose labelled rows teach this node.", nil, api.Labels{}, s.labels},
		{"POST", "/labels", false, "Add rows with their right answers.", []api.Labelled{}, api.Labels{}, s.addLabels},
		{"POST", "/labels/table", false, "The same for a CSV file in which one column has the right answers.", api.TestTable{}, api.Labels{}, s.addLabelTable},
		{"POST", "/labels/undo", false, "Take back the rows that were added last.", nil, api.Labels{}, s.changeLabels(s.Labels.Undo)},
		{"POST", "/labels/clear", false, "Delete all labelled rows of this node.", nil, api.Labels{}, s.changeLabels(s.Labels.Clear)},
		{"GET", "/evaluate", false, "How good each member is, and the joint answer, on the table and the labelled rows of this node.", nil, api.Evaluation{}, s.scoreboard},
		{"POST", "/evaluate", false, "The same on a CSV file with the right answers. Its other columns go to the members.", api.TestTable{}, api.Evaluation{}, s.evaluate},
		{"POST", "/evaluate/:name", false, "The same for a file or folder as it was saved. It takes ?label= and sheet.", nil, api.Evaluation{}, s.evaluateSent},
		{"GET", "/report", false, "The board, or else the scoreboard, as a web page to print.", nil, "", s.report},
		{"GET", "/report.csv", false, "The board as a table, for marks.", nil, "", s.report},
		{"GET", "/marks", false, "The board of each test that this node has kept, the oldest first.", nil, []api.Marks{}, s.marks},
		{"GET", "/marks/:name", false, "One of these as a file, by its number: 1.csv or 1.html.", nil, "", s.marksFile},
		{"GET", "/weights", false, "How much each vote counts, and what the team is worth.", nil, api.Weights{}, s.weights},
		{"GET", "/pack", false, "The models that members lend, as one model file.", nil, api.Pack{}, s.pack},
		{"GET", "/phone", false, "Where phones can ask this node, also as a QR code.", nil, api.Phone{}, s.phone},
		{"GET", "/privacy", false, "What leaves this node, and what has left.", nil, api.Sheet{}, s.sheet},
		{"GET", "/doctor", false, "What does not work, and what to do.", nil, []api.Finding{}, s.doctor},

		{"GET", "/settings", false, "The settings of this node, or why they cannot be changed. This and the next routes work only on its own machine.", nil, api.Setup{}, s.setup},
		{"PATCH", "/settings", false, "Start this node again with other settings. If it asks first, with status 409, send it again with ?confirm=true. It may ask twice.", api.Settings{}, api.Setup{}, s.changing(s.changeSetup)},
		{"GET", "/files", false, "The uploads in the folder of this node.", nil, []api.Upload{}, s.changing(s.listFiles)},
		{"PUT", "/files/:name", false, "Upload a file as the body, or a folder as a form whose fields are named like cat/1.jpg.", nil, api.Upload{}, s.changing(s.putFile)},
		{"GET", "/files/:name", false, "How Caucus reads an upload. It takes ?label=, as, sheet and drop.", nil, api.Preview{}, s.changing(s.previewFile)},
		{"DELETE", "/files/:name", false, "Delete an upload that is not in use.", nil, []api.Upload{}, s.changing(s.deleteFile)},
	}
}

// Handler returns all that the node serves on its port.
func (s *Server) Handler() http.Handler {
	s.metrics = newMetrics(s)
	s.publicSlots, s.pictureSlots = make(chan struct{}, maxLargeRequests), make(chan struct{}, maxLargeRequests)
	gin.SetMode(gin.ReleaseMode)
	g := gin.New()
	g.HandleMethodNotAllowed = true
	g.Use(s.metrics.count, gin.CustomRecovery(s.crashed), s.allowOrigin, s.guardMembersOnly, s.limit)
	for _, r := range s.routes() {
		if r.open {
			g.Handle(r.method, r.path, reply(r.handle, sendProblem))
		} else {
			g.Handle(r.method, r.path, s.needPassword, reply(r.handle, sendProblem))
		}
	}
	g.GET("/gossip", gin.WrapH(s.Cluster))
	g.GET("/hand-out", gin.WrapH(s.Contest))
	g.GET("/events", s.needPassword, s.events)
	g.POST("/events", s.needPassword, s.events) // Cloudflare's quick tunnels hold back the events of a GET
	g.GET("/metrics", s.needPassword, gin.WrapH(promhttp.HandlerFor(s.metrics.registry, promhttp.HandlerOpts{})))
	s.addInference(g.Group("/v2"))
	s.addDocs(g)
	page := gin.WrapH(web.Handler())
	g.NoRoute(func(c *gin.Context) {
		isGet := c.Request.Method == http.MethodGet || c.Request.Method == http.MethodHead
		if isGet && (web.Has(c.Request.URL.Path) || strings.Contains(c.GetHeader("Accept"), "text/html")) {
			page(c)
			return
		}
		sendProblem(c, problem(http.StatusNotFound, fmt.Sprintf("there is no %.40q here: ask /predict or /consensus. The page /docs lists more", c.Request.URL.Path)))
	})
	g.NoMethod(func(c *gin.Context) {
		sendProblem(c, problem(http.StatusMethodNotAllowed, fmt.Sprintf("%.40q takes %s here", c.Request.URL.Path, c.Writer.Header().Get("Allow"))))
	})
	return g
}

func (s *Server) pack(*gin.Context) (any, error) {
	packed, err := s.Pack()
	if err != nil {
		return nil, problem(http.StatusConflict, err.Error())
	}
	return packed, nil
}
