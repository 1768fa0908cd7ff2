package configs

import (
	"net"
	"net/url"
	"slices"
	"strings"

	"caucus/cluster/identity"
)

// A Script records the non-interactive command lines that started a node, so that each line gets the same node next time.
type Script struct {
	Lines  []string `json:"lines,omitempty"`  // command lines encoded by lineOf, the newest first
	Beside bool     `json:"beside,omitempty"` // the node was started while another unnamed node was running
}

const maxLines = 10

// lineOf encodes the settings that identify a command line in a script. It omits the link, which may change daily.
func lineOf(s Settings, joins bool) string {
	line := url.Values{}
	for _, name := range append(namesWith(definesModel|selectsNode), "name", "listen") {
		if s[name] != "" {
			line.Set(name, s[name])
		}
	}
	if joins {
		line.Set("join", "")
	}
	return line.Encode()
}

func (r Request) line() string { return lineOf(r.Given, len(r.Links) > 0) }

// After returns s with the command line of r added, if r comes from a script.
func (s Script) After(r Request, beside bool) Script {
	if !r.InScript || r.Node != "" {
		return s
	}
	others := slices.DeleteFunc(slices.Clone(s.Lines), func(line string) bool { return line == r.line() })
	lines := append([]string{r.line()}, others...)
	return Script{Lines: lines[:min(len(lines), maxLines)], Beside: s.Beside || beside}
}

// started reports whether the same command line of a script has started l before.
func (r Request) started(l *Last) bool {
	return r.InScript && slices.Contains(l.Script.Lines, r.line())
}

// AsksForNew reports whether a table, a model or a link is given.
func (r Request) AsksForNew() bool { return r.Given.hasAny(namesWith(selectsNode)) || len(r.Links) > 0 }

// withoutReserved removes the nodes that other lines of the same script may be starting right now. A script that runs one
// node at a time reserves none, and a plain "serve" still resumes the node of "serve x.csv".
func (r Request) withoutReserved(nodes []*Last) []*Last {
	several := r.AsksForNew() && slices.ContainsFunc(nodes, func(l *Last) bool { return l.Script.Beside })
	return slices.DeleteFunc(slices.Clone(nodes), func(l *Last) bool {
		return r.InScript && len(l.Script.Lines) > 0 && !r.started(l) && (several || r.joins(l))
	})
}

// joins reports whether one of the join links points to l's last port on this machine.
func (r Request) joins(l *Last) bool {
	return slices.ContainsFunc(r.Links, func(link identity.Link) bool {
		u, err := url.Parse(link.URL)
		if err != nil || u.Port() != l.Port || link.Token != nil && *link.Token != l.Token {
			return false
		}
		return strings.EqualFold(u.Hostname(), "localhost") || net.ParseIP(u.Hostname()).IsLoopback()
	})
}
