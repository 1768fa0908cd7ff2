package configs

import (
	"strings"

	"caucus/node/addon/upstream/contract"
	"caucus/node/addon/upstream/curl"
)

// requestFile returns the path in --upstream @FILE.
func requestFile(name, value string) (path string, ok bool) {
	path, ok = strings.CutPrefix(value, "@")
	return path, ok && name == "upstream"
}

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

// StatesContract reports whether m has settings for an app that releases before 0.9.0 would ignore or print.
func (m Model) StatesContract() bool {
	isRequest := strings.HasPrefix(m.Upstream, "@") || curl.IsTemplate(m.Upstream)
	return isRequest || m.Reply != contract.Settings{}
}
