package server

import (
	"crypto/subtle"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"caucus/node/privacy"
	"caucus/node/server/web"
	"caucus/node/team"
)

// needPassword lets only those in who have the password, wherever they call from: behind a
// tunnel every request seems to come from this machine.
func (s *Server) needPassword(c *gin.Context) {
	if !s.HasPassword(c.Request) {
		c.Header("WWW-Authenticate", "Bearer")
		sendProblem(c, problem(http.StatusUnauthorized, "this needs the password: on the machine of this node, run: caucus invite --password"))
	}
}

func (s *Server) HasPassword(r *http.Request) bool {
	given, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	return ok && subtle.ConstantTimeCompare([]byte(given), []byte(s.Password)) == 1
}

// guardMembersOnly keeps strangers out of a node that is for members only.
func (s *Server) guardMembersOnly(c *gin.Context) {
	path := c.Request.URL.Path
	isOpen := slices.Contains([]string{"/healthz", "/readyz", "/gossip", "/hand-out"}, path) || c.FullPath() == "" && web.Has(path)
	if s.MembersOnly && !isOpen && !s.HasPassword(c.Request) {
		c.Header("WWW-Authenticate", "Bearer")
		sendProblem(c, problem(http.StatusUnauthorized, "this node is for members only: join its team, and ask your own node"))
	}
}

// allowOrigin lets the pages of other sites ask, if the owner wants that. They cannot send the password of
// somebody who looks at them.
func (s *Server) allowOrigin(c *gin.Context) {
	origin := c.GetHeader("Origin")
	isAllowed := func(allowed string) bool { return allowed == "*" || strings.TrimSuffix(allowed, "/") == origin }
	if origin == "" || !slices.ContainsFunc(s.Origins, isAllowed) {
		return
	}
	c.Header("Access-Control-Allow-Origin", origin)
	c.Header("Vary", "Origin")
	if c.Request.Method == http.MethodOptions { // the browser asks before it sends JSON
		c.Header("Access-Control-Allow-Headers", "Content-Type")
		c.AbortWithStatus(http.StatusNoContent)
	}
}

var (
	localHost  = regexp.MustCompile(`^(?i:localhost|127\.0\.0\.1|\[::1\])(:\d+)?$`)
	forwarding = regexp.MustCompile(`^(?i:forwarded|via|x-forwarded.*|x-original-.*|cf-.*|ngrok-.*|tailscale-.*|.*-(real|client)-ip)$`)
)

// IsLocal reports whether a request comes from this machine, and neither through a tunnel nor from another site.
// The node's own tunnel ends at another port. Those of other programs call from 127.0.0.1, so only headers tell.
func (s *Server) IsLocal(r *http.Request) bool {
	for name := range r.Header {
		if forwarding.MatchString(name) {
			return false
		}
	}
	peer, _, _ := net.SplitHostPort(r.RemoteAddr)
	local, isTCP := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	origin := r.Header.Get("Origin")
	return net.ParseIP(peer).IsLoopback() && isTCP && local.Port == s.Port &&
		localHost.MatchString(r.Host) && (origin == "" || strings.EqualFold(origin, "http://"+r.Host))
}

// viewFor returns the team as it serves who asks.
func (s *Server) viewFor(c *gin.Context, v *team.View) *team.View {
	if s.HasPassword(c.Request) {
		return v
	}
	return v.Outside
}

// CountSent counts what a stranger gets.
func (s *Server) CountSent(c *gin.Context, what string, n int) {
	if !s.HasPassword(c.Request) {
		s.Sent.Add(privacy.Strangers, what, n)
	}
}
