//go:build full || simulate

package scenarios

import (
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"slices"

	"caucus/cmd/caucus/agent"
	"caucus/tests/simulation"
)

func record(p *simulation.Process, _ *agent.Host) { p.Record() }

// A secret must be in no byte that a node sends.
type secret struct{ what, bytes string }

// gzipStart begins a lent model. Nothing else that leaves is packed without being encrypted, too.
const gzipStart = "\x1f\x8b\x08\x00\x00\x00\x00\x00"

// ownCopy is looked for only in what is packed. A node passes on others' lent models, and its own has a category of its table.
const ownCopy = "its own copy that is not lent"

// secrets returns what must not leave while a node has these settings.
func (s *scenario) secrets(p *person, now settings) (all []secret) {
	for _, value := range p.neverSent {
		all = append(all, secret{"a row with --here", value})
	}
	isSure := func(name string) bool { return p.unsure[name] == "" && (p.unsure["data"] == "" || name == "here") }
	if now.isOn("drop") && isSure("drop") {
		all = append(all, secret{"a dropped column", secretOf(p)})
	}
	if now.isOn("here") && isSure("here") {
		all = append(all, secret{"a labelled row with --here", labelledMarkOf(p)})
	}
	if !now.isOn("lend") && isSure("lend") && !slices.ContainsFunc(s.people, func(other *person) bool { return other != p && other.mayHaveLent }) {
		all = append(all, secret{"a copy that is not lent", gzipStart}) // with other lenders, it could be one that is passed on
	}
	if p.unsure != nil {
		return all
	}
	all = append(all, s.sampleSecrets(p, now)...)
	for _, name := range []string{"own", "other"} {
		if !p.contest.hasUsed[name] && fileName(now["data"]) != name && (name != "own" || now["test"] == "") {
			all = append(all, secret{"a word of a table that is not in use", markOf(p, name)})
		}
		if !now.isOn("lend") && !p.contest.hasKeptATest { // a student's model has her teacher's categories
			all = append(all, secret{ownCopy, markOf(p, name)})
		}
	}
	if s.layout.numbers && (now.isOn("hand-out") || now["test"] != "") && maps.Equal(now, p.settings) {
		for _, answer := range p.contest.hiddenAnswers {
			for _, form := range formsOf(answer) {
				all = append(all, secret{"a hidden answer", form})
			}
		}
	}
	return all
}

// checkSent looks at all that a node has sent since the last look. During a change, it may send what either its old or
// its new settings allow.
func (s *scenario) checkSent(p *person, either ...settings) {
	if p.Program == nil {
		return
	}
	secrets := s.secrets(p, either[0])
	for _, other := range either[1:] {
		stillSecret := s.secrets(p, other)
		secrets = slices.DeleteFunc(secrets, func(x secret) bool { return !slices.Contains(stillSecret, x) })
	}
	for _, stream := range p.Program.Sent() {
		unpackedAt := len(stream)
		stream = append(stream, unpack(stream)...)
		for _, x := range secrets {
			searched := stream
			if x.what == trainingCell {
				searched = stream[:unpackedAt]
			}
			if at := bytes.LastIndex(searched, []byte(x.bytes)); at >= 0 && (x.what != ownCopy || at >= unpackedAt) {
				s.broken(x.what+" has left", "%s has sent %q", p.Name, stream[max(0, at-200):min(len(stream), at+100)])
			}
		}
	}
}

// unpack returns the content of all gzip files in a stream, as far as they can be read.
func unpack(stream []byte) (content []byte) {
	for {
		at := bytes.Index(stream, []byte(gzipStart))
		if at < 0 {
			return content
		}
		if file, err := gzip.NewReader(bytes.NewReader(stream[at:])); err == nil {
			part, _ := io.ReadAll(file) // ignore the error: other data follows the gzip stream
			content = append(content, part...)
		}
		stream = stream[at+1:]
	}
}
