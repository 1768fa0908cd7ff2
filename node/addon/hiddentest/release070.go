package hiddentest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"caucus/ml"
	"caucus/node/scoring/collect"
	"caucus/node/team"
)

// A legacyReading says how releases up to 0.7.0 read a file whose first line they misjudged, such as a row of numbers
// that they took for the header. It is empty for any other file.
type legacyReading struct {
	names   map[string]string // see dataset.LegacyNames
	content string            // their Source.content, if they took the first row for the header
}

func newLegacyReading(names map[string]string, file *textTable) legacyReading {
	if names == nil {
		return legacyReading{}
	}
	_, rows, _ := bytes.Cut(file.text(','), []byte("\n"))
	return legacyReading{names: names, content: digest(rows)}
}

// oldName returns what those releases called a column, or "".
func (l legacyReading) oldName(name string) string {
	for old, now := range l.names {
		if now == name {
			return old
		}
	}
	return ""
}

// describes reports whether r has all the old column names.
func (l legacyReading) describes(r *record) bool {
	for old := range l.names {
		if !slices.Contains(r.Names, old) {
			return false
		}
	}
	return l.names != nil
}

func (l legacyReading) renamed(old []string) (names []string) {
	for _, name := range old {
		names = append(names, cmp.Or(l.names[name], name))
	}
	return names
}

// migrateNames gives the saved version of source's table the column names that are read today, so that its competition
// continues. It returns the old name of the target, or "" if there was nothing to migrate.
func (s *State) migrateNames(source *Source) (formerTarget string) {
	legacy := source.legacy
	i := slices.IndexFunc(s.Tables, legacy.describes)
	if i < 0 {
		return ""
	}
	r := *s.Tables[i]
	r.Names = legacy.renamed(r.Names)
	r.Counters = legacy.renamed(r.Counters)
	r.Targets = legacy.renamed(r.Targets)
	s.Tables[i] = &r
	s.Dropped = legacy.renamed(s.Dropped)
	// The first row looks new, but members already got it as the header.
	if slices.Contains(s.Agreed, terms(legacy.content, source.test != nil)) {
		s.Agreed = append(s.Agreed, source.terms())
	}
	return legacy.oldName(source.whole.AnswerName)
}

// hasSavedCard reports whether m has the model card that earned its result r, apart from redaction. A release that
// redacts more, as 0.8.0 does with the balanced accuracy, changes the card's hash although the model is the same.
func (k *scorekeeper) hasSavedCard(m *team.Member, r result) bool {
	var p predictionSet
	if !collect.Load(k.team.Folder, k.test.predictionFile(m.ID), &p) || p.Answers != r.Answers {
		return false
	}
	var saved team.Card
	if json.Unmarshal(p.Submission.Card, &saved) != nil {
		return false
	}
	redacted := func(card ml.Card) []byte {
		text, _ := json.Marshal(card.Redacted(card.Least)) // cannot fail: cards are sent as JSON
		return text
	}
	return bytes.Equal(redacted(saved.Card), redacted(m.Card.Card))
}
