package settings

import (
	"fmt"
	"strings"

	"caucus/cluster/state"
	"caucus/node/api/shell"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
)

// requestFile returns the path in --upstream @FILE.
func requestFile(name, value string) (path string, ok bool) {
	path, ok = strings.CutPrefix(value, "@")
	return path, ok && name == "upstream"
}

// plainURL removes what a browser adds to a URL that a user would type.
func plainURL(url string) string { return strings.TrimSuffix(strings.TrimPrefix(url, "http://"), "/") }

// HasSecrets reports whether a setting may hold credentials, and so must not be printed.
func (s Settings) HasSecrets(name string) bool {
	return name == "upstream" && curl.MayHaveSecrets(s[name])
}

// Printable returns the value of a setting for a printed command. It refers to a file in place of credentials.
func (s Settings) Printable(name string) string {
	if s.HasSecrets(name) {
		return "@FILE"
	}
	return s[name]
}

// IsExternal reports whether m names a model that runs in another program.
func (m Model) IsExternal() bool { return m.Upstream != "" || m.LLM != "" }

// IsPretrained reports whether m names an existing model, so that the node trains none.
func (m Model) IsPretrained() bool { return m.File != "" || m.IsExternal() }

// StatesContract reports whether m has settings for an app that releases before 0.9.0 would ignore or print.
func (m Model) StatesContract() bool {
	isRequest := strings.HasPrefix(m.Upstream, "@") || curl.IsTemplate(m.Upstream)
	return isRequest || m.Reply != contract.Settings{}
}

// hasLostRequest reports whether --upstream names a file that no longer exists.
func (s Settings) hasLostRequest() bool {
	path, ok := requestFile("upstream", s["upstream"])
	return ok && !state.Exists(path)
}

// endedReplyNotes names the settings for replies that a new app has ended. The node would otherwise detect them silently.
func endedReplyNotes(earlier, now Settings) (notes []string) {
	if earlier["upstream"] == "" || now["upstream"] == "" || earlier.agrees(now, "upstream") {
		return nil
	}
	for _, name := range namesWith(perServer) {
		_, stays := now[name]
		isForReplies := strings.HasPrefix(name, "reply") || name == "label-names"
		if isForReplies && earlier[name] != "" && !stays {
			const text = "this is another app, so a setting no longer applies (--%s %s). Give it again if it should"
			notes = append(notes, fmt.Sprintf(text, name, shell.Quote(earlier[name])))
		}
	}
	return notes
}
