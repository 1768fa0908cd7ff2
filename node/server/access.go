package server

import (
	"cmp"
	"crypto/subtle"
	"fmt"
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

// Access says who may use a route. The zero value lets nobody in.
type Access int

// The access rules, from the most open to the strictest.
const (
	AlwaysOpen Access = iota + 1 // anyone, even with --members-only
	Public                       // anyone; with --members-only, only a client with the password
	Monitor                      // a client with the password or the read-only metrics token
	Owner                        // a client with the password
	Local                        // like Owner, but only from this machine
	LocalOwner                   // like Local, but only if the web UI may change settings
)

// authorize returns the middleware that enforces an access rule. The password is needed on this machine, too: behind
// a tunnel, every request seems to come from here.
func (s *Server) authorize(access Access) gin.HandlerFunc {
	return func(c *gin.Context) {
		switch {
		case access != AlwaysOpen && s.hasOldPassword(c.Request): // as a guest, the client would silently get fewer votes
			askForPassword(c, "this password has been replaced. To print the new one, "+s.passwordAdvice())
		case access == AlwaysOpen || access == Public: // guardMembersOnly has run already
		case access == Monitor && s.hasMetricsToken(c.Request):
		case access < Monitor || access > LocalOwner:
			sendProblem(c, problem(http.StatusForbidden, "this route has no access rule, so it is closed. Please report this"))
		case !s.HasPassword(c.Request):
			askForPassword(c, "this route needs the password. To print it, "+s.passwordAdvice())
		case access == Local && !s.IsLocal(c.Request):
			const text = "this route works only on the node's own machine, and not through a tunnel or proxy"
			sendProblem(c, problem(http.StatusForbidden, text))
		case access == LocalOwner:
			reason := s.whyReadOnly(c.Request)
			if c.FullPath() != "/settings" { // a notebook's node takes no uploads
				reason = cmp.Or(s.Setup.Fixed, reason)
			}
			if reason != "" {
				sendProblem(c, problem(http.StatusForbidden, reason))
				return
			}
			ClearReplyTimeout(c) // these routes read tables and train models
		}
	}
}

// guardMembersOnly rejects clients without the password if the node has --members-only. It runs even for unknown paths.
func (s *Server) guardMembersOnly(c *gin.Context) {
	if !s.MembersOnly || s.HasPassword(c.Request) {
		return
	}
	isPage := c.FullPath() == "" && web.Has(c.Request.URL.Path)
	isOpen := func(r *Route) bool {
		isWrongMethod := c.FullPath() == "" && r.path == c.Request.URL.Path // let it pass, so that Gin replies 405
		isAllowed := r.access == AlwaysOpen || r.access == Monitor && s.hasMetricsToken(c.Request)
		return isAllowed && (r.matches(c) || isWrongMethod)
	}
	if !isPage && !slices.ContainsFunc(s.routes, isOpen) {
		askForPassword(c, "this node is for members only: join its team, and query your own node")
	}
}

// passwordAdvice names the command that prints this node's password, even if its machine runs other nodes too.
func (s *Server) passwordAdvice() string {
	return fmt.Sprintf("run on the node's machine: caucus invite --password --node localhost:%d", s.Port)
}

func askForPassword(c *gin.Context, text string) {
	c.Header("WWW-Authenticate", "Bearer")
	sendProblem(c, problem(http.StatusUnauthorized, text))
}

// HasPassword reports whether a request has the node's password as its bearer token.
func (s *Server) HasPassword(r *http.Request) bool { return hasToken(r) && hasBearer(r, s.Password()) }

// hasToken spares a guest's request the lock on the passwords, which it would take about ten times.
func hasToken(r *http.Request) bool { return r.Header["Authorization"] != nil }

func (s *Server) hasOldPassword(r *http.Request) bool {
	if !hasToken(r) || s.OldPasswords == nil {
		return false
	}
	return slices.ContainsFunc(s.OldPasswords(), func(old string) bool { return hasBearer(r, old) })
}

func (s *Server) hasMetricsToken(r *http.Request) bool {
	return hasBearer(r, s.currentCredentials().MetricsToken)
}

func hasBearer(r *http.Request, secret string) bool {
	given, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	return ok && subtle.ConstantTimeCompare([]byte(given), []byte(secret)) == 1
}

// allowOrigin adds CORS headers for the sites in Origins. It does not allow the Authorization header.
func (s *Server) allowOrigin(c *gin.Context) {
	origin := c.GetHeader("Origin")
	isAllowed := func(allowed string) bool { return allowed == "*" || strings.TrimSuffix(allowed, "/") == origin }
	if origin == "" || !slices.ContainsFunc(s.Origins, isAllowed) {
		return
	}
	c.Header("Access-Control-Allow-Origin", origin)
	c.Header("Vary", "Origin")
	if c.Request.Method == http.MethodOptions { // CORS preflight
		// Without the second header, a free ngrok tunnel answers a browser with its warning page.
		c.Header("Access-Control-Allow-Headers", "Content-Type, Ngrok-Skip-Browser-Warning")
		c.AbortWithStatus(http.StatusNoContent)
	}
}

var (
	localHost  = regexp.MustCompile(`^(?i:localhost|127\.0\.0\.1|\[::1\])(:\d+)?$`)
	forwarding = regexp.MustCompile(`^(?i:forwarded|via|x-forwarded.*|x-original-.*|cf-.*|ngrok-.*|tailscale-.*|.*-(real|client)-ip)$`)
)

// IsLocal reports whether a request comes from this machine, and neither through a tunnel nor from another website. Tunnels
// also connect from 127.0.0.1: the node's own is recognised by its separate port, and others by their forwarding headers.
func (s *Server) IsLocal(r *http.Request) bool {
	peer, _, _ := net.SplitHostPort(r.RemoteAddr)
	local, isTCP := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	origin := r.Header.Get("Origin")
	return net.ParseIP(peer).IsLoopback() && isTCP && local.Port == s.Port &&
		!isForwarded(r) && (origin == "" || strings.EqualFold(origin, "http://"+r.Host))
}

// isForwarded reports whether a request was meant for another host, or has passed a tunnel or proxy.
func isForwarded(r *http.Request) bool {
	for name := range r.Header {
		if forwarding.MatchString(name) {
			return true
		}
	}
	return !localHost.MatchString(r.Host)
}

func refuseTunnels(c *gin.Context) {
	c.Request.Header.Del("Ngrok-Skip-Browser-Warning") // nodes send it to any address
	if isForwarded(c.Request) {
		sendProblem(c, problem(http.StatusForbidden, `this demo stays on its own machine. To share a table, use "caucus serve"`))
	}
}

// viewFor returns the team as the client may see it. Teammates that use --members-only are hidden from a client without the
// password.
func (s *Server) viewFor(c *gin.Context, v *team.View) *team.View {
	if s.HasPassword(c.Request) {
		return v
	}
	return v.Public
}

// CountSent adds n items of the kind what to the counts in GET /privacy. Replies to the owner (a client with the password)
// are not counted.
func (s *Server) CountSent(c *gin.Context, what string, n int) {
	if !s.HasPassword(c.Request) {
		s.Sent.Add(privacy.Guests, what, n)
	}
}
