// Package server is the HTTP side of a node: its routes, who may use them, and how much a client may send.
//
// Begin with predict.go and consensus.go. routes.go lists the routes, and access.go has the access rules. A client
// with the node's password is its owner, and any other client is a stranger.
//
// Add-ons extend a [Server] with [Server.Route] and [Hooks]. This package imports none of them.
package server

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/gin-gonic/gin"
	"golang.org/x/sync/semaphore"

	"caucus/node/api"
	"caucus/node/consensus/history"
	"caucus/node/event"
	"caucus/node/privacy"
	_ "caucus/node/server/ginmode" // runs before Gin reads the environment
	"caucus/node/server/web"
	"caucus/node/team"
)

// Server serves HTTP for one node.
type Server struct {
	Version      string
	Password     func() string // returns the password that identifies the owner
	Origins      []string      // other web sites that may send requests (CORS), such as https://ana.github.io, or * for all
	Port         int           // port for direct requests; tunnelled ones arrive at another, so they never pass as local
	Team         *team.Team
	Recent       *history.Recent
	Events       *event.Stream
	Sent         *privacy.Counter
	Setup        Setup
	MetricsToken string             // replaces the token that is derived from the password
	ClassShares  map[string]float64 // each class's share of the training table; nil without one
	Persons      RecognisedPersons
	// RefusesTunnels closes a node on the loopback interface to a tunnel or proxy that happens to lead to its port.
	RefusesTunnels bool
	privacy.Switches
	Hooks

	// These functions report on the node as a whole.
	Members   func(context.Context) api.Members
	Doctor    func() []api.Finding
	Facts     func() privacy.Facts
	Ready     func() error // returns why the node is not ready yet
	NotJoined func() bool  // reports whether the node has failed to join its team; may be nil

	RotatePassword func() error
	OldPasswords   func() []string // may be nil
	Stop           func()          // begins a graceful shutdown; nil if the node cannot stop itself
	StopOnly       func()          // in the demo, where Stop stops all nodes, stops only this one

	routes       []*Route
	uploadRoutes []*Route // those of routes that take a larger body
	metrics      *metrics
	guestStreams atomic.Int32        // number of open event streams of clients without the password
	guestBytes   *semaphore.Weighted // bounds the requests in progress of clients without the password
	tableBytes   *semaphore.Weighted // bounds the tables that those requests expand to
	imageBytes   *semaphore.Weighted // bounds the image uploads in progress of clients with the password
}

// Hooks let add-ons take part in the core routes. An add-on appends its functions when it starts.
type Hooks struct {
	OnRound      []func()                              // called after each ensemble prediction that somebody has requested
	Feeds        []func(*gin.Context) Feed             // add events to /events
	GuestFeeds   []func(*gin.Context) Feed             // add one kind of event each to /events/public
	OnAwait      []func() (done func())                // called when Server.Await begins to wait; done is called when the wait ends
	OnRemove     []func(nameOrID string) (found bool)  // called to forget a removed member
	OnLeave      []func(context.Context) (note string) // called before this node leaves its team, while the members can still be reached
	WeightsReady []func(*team.View) bool               // GET /weights waits a moment for all of these to return true

	// IsOverlap reports whether more of some rows are in a member's training data than chance explains. It may be nil.
	IsOverlap func(m *team.Member, trained, rows int) bool
}

// Handler returns the handler for all of the node's routes and its web UI. Call it once, after the add-ons have started.
func (s *Server) Handler() http.Handler {
	s.metrics = newMetrics(s)
	s.guestBytes = semaphore.NewWeighted(maxBytesInProgress)
	s.tableBytes = semaphore.NewWeighted(maxPublicTableBytes)
	s.imageBytes = semaphore.NewWeighted(maxBytesInProgress)
	gin.SetMode(gin.ReleaseMode)
	g := gin.New()
	g.HandleMethodNotAllowed = true
	g.Use(s.metrics.count, gin.CustomRecoveryWithWriter(nil, s.crashed), s.allowOrigin, s.guardMembersOnly, s.limit)
	if s.RefusesTunnels {
		g.Use(refuseTunnels)
	}
	s.addCoreRoutes()
	s.addInference()
	s.addDocs()
	s.mountRoutes(g)
	page := gin.WrapH(web.Handler())
	g.NoRoute(func(c *gin.Context) {
		isGet := c.Request.Method == http.MethodGet || c.Request.Method == http.MethodHead
		if isGet && (web.Has(c.Request.URL.Path) || strings.Contains(c.GetHeader("Accept"), "text/html")) {
			page(c)
			return
		}
		sendProblem(c, problem(http.StatusNotFound, fmt.Sprintf("unknown path %.40q: use /predict or /consensus, or see /docs for all routes", c.Request.URL.Path)))
	})
	g.NoMethod(func(c *gin.Context) {
		sendProblem(c, problem(http.StatusMethodNotAllowed, fmt.Sprintf("%.40q accepts only %s", c.Request.URL.Path, c.Writer.Header().Get("Allow"))))
	})
	return g
}
