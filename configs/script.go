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

const mostLines = 10

// lineOf encodes the settings that identify a command line in a script. It omits the join link itself, which may change
// daily.
func lineOf(s Settings, joins bool) string {
	line := url.Values{}
	for _, name := range slices.Concat(ofModel, []string{"name", "config", "listen"}) {
		if s[name] != "" {
			line.Set(name, s[name])
		}
	}
	if joins {
		line.Set("join", "")
	}
	return line.Encode()
}

func (w Wish) line() string { return lineOf(w.Given, len(w.Links) > 0) }

// After returns s with the command line of w added, if w comes from a script.
func (s Script) After(w Wish, beside bool) Script {
	if !w.InScript || w.Node != "" {
		return s
	}
	others := slices.DeleteFunc(slices.Clone(s.Lines), func(line string) bool { return line == w.line() })
	lines := append([]string{w.line()}, others...)
	return Script{Lines: lines[:min(len(lines), mostLines)], Beside: s.Beside || beside}
}

// started reports whether the same command line of a script has started l before.
func (w Wish) started(l *Last) bool { return w.InScript && slices.Contains(l.Script.Lines, w.line()) }

// AsksForNew reports whether a table, a model or a link is given.
func (w Wish) AsksForNew() bool { return w.Given.hasAny(tableAndModel) || len(w.Links) > 0 }

// withoutReserved removes the nodes that other lines of the same script may be starting right now. A script that runs one
// node at a time reserves none, and a plain "serve" still resumes the node of "serve x.csv".
func (w Wish) withoutHeld(nodes []*Last) []*Last {
	several := w.AsksForNew() && slices.ContainsFunc(nodes, func(l *Last) bool { return l.Script.Beside })
	return slices.DeleteFunc(slices.Clone(nodes), func(l *Last) bool {
		return w.InScript && len(l.Script.Lines) > 0 && !w.started(l) && (several || w.joins(l))
	})
}

// joins reports whether one of the join links points to l's last port on this machine.
func (w Wish) joins(l *Last) bool {
	return slices.ContainsFunc(w.Links, func(link identity.Link) bool {
		u, err := url.Parse(link.URL)
		if err != nil || u.Port() != l.Port || link.Token != nil && *link.Token != l.Token {
			return false
		}
		return strings.EqualFold(u.Hostname(), "localhost") || net.ParseIP(u.Hostname()).IsLoopback()
	})
}
