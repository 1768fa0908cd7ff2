package configs

import (
	"net"
	"net/url"
	"slices"
	"strings"

	"caucus/cluster/identity"
)

// A Script is what a node remembers of the scripts that have started it.
type Script struct {
	Lines  []string `json:"lines,omitempty"`  // as lineOf writes them, the newest first
	Beside bool     `json:"beside,omitempty"` // it began while another node without a name ran
}

const mostLines = 10

// lineOf writes what tells the lines of a script apart. A link may be another one each day.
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

// After returns what a node remembers when a wish has started it.
func (s Script) After(w Wish, beside bool) Script {
	if !w.InScript || w.Node != "" {
		return s
	}
	others := slices.DeleteFunc(slices.Clone(s.Lines), func(line string) bool { return line == w.line() })
	lines := append([]string{w.line()}, others...)
	return Script{Lines: lines[:min(len(lines), mostLines)], Beside: s.Beside || beside}
}

// started reports whether this line of a script has started a node before.
func (w Wish) started(l *Last) bool { return w.InScript && slices.Contains(l.Script.Lines, w.line()) }

// AsksForNew reports whether a table, a model or a link is given.
func (w Wish) AsksForNew() bool { return w.Given.hasAny(tableAndModel) || len(w.Links) > 0 }

// withoutHeld leaves out the nodes that other lines of the script may start just now. With one node at a time,
// that is none. And "serve" alone, which asks for nothing new, goes on with the node of "serve x.csv".
func (w Wish) withoutHeld(nodes []*Last) []*Last {
	several := w.AsksForNew() && slices.ContainsFunc(nodes, func(l *Last) bool { return l.Script.Beside })
	return slices.DeleteFunc(slices.Clone(nodes), func(l *Last) bool {
		return w.InScript && len(l.Script.Lines) > 0 && !w.started(l) && (several || w.joins(l))
	})
}

// joins reports whether a link leads to where a node was on this machine.
func (w Wish) joins(l *Last) bool {
	return slices.ContainsFunc(w.Links, func(link identity.Link) bool {
		u, err := url.Parse(link.URL)
		if err != nil || u.Port() != l.Port || link.Token != nil && *link.Token != l.Token {
			return false
		}
		return strings.EqualFold(u.Hostname(), "localhost") || net.ParseIP(u.Hostname()).IsLoopback()
	})
}
