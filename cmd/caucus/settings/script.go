package settings

import (
	"net"
	"net/url"
	"slices"
	"strings"

	"caucus/cluster/identity"
)

// A Script lists the "caucus serve" command lines with which a shell script has started a node. When the script runs again,
// each line resumes the same saved node.
type Script struct {
	Lines  []string `json:"lines,omitempty"`  // command lines encoded by LineOf, the newest first
	Beside bool     `json:"beside,omitempty"` // the node was started while another unnamed node was running
}

const maxLines = 10

// LineOf returns a key by which a script's command line is recognised on its next run. It records whether the line joins a
// team, but not the join link, which may change daily.
func LineOf(s Settings, joins bool) string {
	line := url.Values{}
	for _, k := range append(KeysWith(definesModel, selectsNode), Name, Listen) {
		if s.IsOn(k) {
			line.Set(string(k), s.meaning(k))
		}
	}
	if joins {
		line.Set("join", "")
	}
	return line.Encode()
}

func (r Request) line() string { return LineOf(r.Given, len(r.Links) > 0) }

// After returns s with the command line of r added, if r comes from a script.
func (s Script) After(r Request, beside bool) Script {
	if !r.InScript || r.Node != "" {
		return s
	}
	others := slices.DeleteFunc(slices.Clone(s.Lines), func(line string) bool { return line == r.line() })
	lines := append([]string{r.line()}, others...)
	return Script{Lines: lines[:min(len(lines), maxLines)], Beside: s.Beside || beside}
}

// started reports whether r comes from a script, and the same command line has started the saved node l before.
func (r Request) started(l *Last) bool {
	return r.InScript && slices.Contains(l.Script.Lines, r.line())
}

// AsksForNew reports whether the command names a table, a model or a join link, rather than just resuming a saved node.
func (r Request) AsksForNew() bool {
	return slices.ContainsFunc(KeysWith(selectsNode), r.Given.IsOn) || len(r.Links) > 0
}

// withoutReserved returns the saved nodes that r may resume. If a script runs several nodes side by side, each of its command
// lines must get its own node back. So the nodes that another line has started are left out. A script that runs one node at
// a time is not restricted, and a plain "serve" still resumes the node of "serve x.csv".
func (r Request) withoutReserved(nodes []*Last) []*Last {
	several := r.AsksForNew() && slices.ContainsFunc(nodes, func(l *Last) bool { return l.Script.Beside })
	return slices.DeleteFunc(slices.Clone(nodes), func(l *Last) bool {
		return r.InScript && len(l.Script.Lines) > 0 && !r.started(l) && (several || r.joins(l))
	})
}

// joins reports whether one of r's join links points to the saved node l: to its last port, on this machine.
func (r Request) joins(l *Last) bool {
	return slices.ContainsFunc(r.Links, func(link identity.Link) bool {
		u, err := url.Parse(link.URL)
		if err != nil || u.Port() != l.Port || link.Token != nil && *link.Token != l.Token {
			return false
		}
		return strings.EqualFold(u.Hostname(), "localhost") || net.ParseIP(u.Hostname()).IsLoopback()
	})
}
