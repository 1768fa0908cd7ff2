package labels

import (
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"

	"caucus/internal/plain"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/privacy"
	"caucus/node/team"
)

// A scope says how much of one of this node's rows may leave its machine. Nothing does while the node runs with --here.
type scope string

const (
	localScope   scope = "local"   // labelled under --here: nothing
	scoringScope scope = "scoring" // its features, to score the members' models
	teamScope    scope = "team"    // also its target, after Share
)

func scopeUnder(here bool) scope {
	if here {
		return localScope
	}
	return scoringScope
}

// IsLocal reports whether the row must stay on this machine, whatever the node's settings are.
func (r Row) IsLocal() bool { return r.scope == localScope }

// Errors of Share.
var (
	ErrHere    = errors.New("this node predicts locally, so no labelled row leaves. Turn that off first (--here=false)")
	ErrChanged = errors.New("your labelled rows or the team's columns have changed since the question, so nothing was shared. Try again")
)

// widestScope returns the scope that Share gives a row.
func (s *Store) widestScope(row Packed) scope {
	if s.config.KeepsTest || row.isImage {
		return scoringScope
	}
	return teamScope
}

// sharesTarget reports whether members can fetch a row, unless the node runs with --here.
func (s *Store) sharesTarget(row Packed) bool {
	return s.scopeOf(row) == teamScope && s.widestScope(row) == teamScope
}

// awaitsConsent reports whether Share would let more of a row leave.
func (s *Store) awaitsConsent(row Packed) bool {
	if s.sharesTarget(row) {
		return s.withholdsColumns
	}
	now := s.scopeOf(row)
	return now != teamScope && now != s.widestScope(row)
}

// columnsToName returns the columns that members can fetch after Share. The caller must hold s.mu.
func (s *Store) columnsToName() []string {
	return s.usedColumns(s.ownWhere(func(row Packed) bool { return s.widestScope(row) == teamScope }))
}

// ownWhere returns some of this node's rows. The caller must hold s.mu.
func (s *Store) ownWhere(isWanted func(Packed) bool) []Packed {
	return slices.DeleteFunc(slices.Clone(s.own), func(row Packed) bool { return !isWanted(row) })
}

// Consent returns what to ask the user before Share.
func (s *Store) Consent() api.LabelConsent {
	s.mu.Lock()
	defer s.mu.Unlock()
	rows := s.ownWhere(s.awaitsConsent)
	columns := s.columnsToName()
	consent := api.LabelConsent{Version: versionOf(rows, columns)}
	switch {
	case len(rows) == 0 || s.config.Here:
	case s.widestScope(rows[0]) == scoringScope:
		const text = "Members will get %s that you labelled while predicting locally, without the targets, and may keep them. Send them?"
		consent.Question = fmt.Sprintf(text, ml.CountRows(len(rows)))
	default:
		const text = "Present and later members of this team can fetch %s that you have labelled, with the targets, and may keep them. " +
			"Of the other columns, they get those that a member's model uses, now: %s. Later labels are not included. Share them?"
		consent.Question = fmt.Sprintf(text, ml.CountRows(len(rows)), plain.Line(strings.Join(columns, ", ")))
	}
	return consent
}

func versionOf(rows []Packed, columns []string) string {
	hash := fnv.New64a()
	fmt.Fprintf(hash, "%q", columns)
	for _, row := range rows {
		fmt.Fprintln(hash, row.key, row.Label)
	}
	return fmt.Sprintf("%x", hash.Sum64())
}

// Share records the user's consent to share the rows that are stored now. It keeps the undo point. version is that of
// the Consent that the user has seen, or "".
func (s *Store) Share(version string) error {
	if s.config.Here {
		return ErrHere
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	asked := s.ownWhere(s.awaitsConsent)
	columns := s.columnsToName()
	if version != "" && version != versionOf(asked, columns) {
		return ErrChanged
	}
	if len(asked) == 0 {
		return nil
	}
	if err := s.recoverUndo(); err != nil {
		return err
	}
	if err := s.setAudience(columns); err != nil {
		return err
	}
	before, err := s.readRows(undoFile)
	if err != nil {
		return err
	}
	isAgreed := map[Packed]bool{}
	for _, row := range s.ownWhere(s.awaitsConsent) {
		isAgreed[row] = true
	}
	widened := func(rows []Packed) []Packed {
		rows = slices.Clone(rows)
		for i, row := range rows {
			if isAgreed[row] { // the consent does not cover a label that has been replaced
				rows[i].scope = s.widestScope(row)
			}
		}
		return rows
	}
	if err := s.replace(widened(s.own)); err != nil {
		return err
	}
	if now := widened(before); !slices.Equal(now, before) {
		_ = s.writeRows(undoFile, now) // ignore the error: at worst, Undo withholds the rows again
	}
	return nil
}

// modelsIn returns the distinct lists of features of the team's models. The first has this node's, without dropped ones.
func modelsIn(v *team.View) []input.Names {
	isDropped := func(c ml.Column) bool { return slices.Contains(v.Self.Dropped, c.Name) }
	models := []input.Names{input.NamesOf(slices.DeleteFunc(slices.Clone(v.Schema.Columns), isDropped))}
	for _, m := range slices.Concat(v.Members, v.Away) {
		if m.Profile == nil || m.OtherTask != "" {
			continue
		}
		if !slices.ContainsFunc(models, func(known input.Names) bool { return haveSameNames(known, m.Names) }) {
			models = append(models, m.Names)
		}
	}
	return models
}

func haveSameNames(a, b input.Names) bool { return slices.Equal(a.List, b.List) }

// SetModels tells the store the features of each model. No other column of a row is shared.
func (s *Store) SetModels(models []input.Names) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.EqualFunc(models, s.models, haveSameNames) {
		return
	}
	s.models = models
	s.takeShared()
	if len(s.shared) > 0 {
		s.announce(s.digest())
	}
}

// usedColumns returns the columns of some rows that a model uses, unless they stay here. The caller must hold s.mu.
func (s *Store) usedColumns(rows []Packed) []string {
	all := map[string]bool{}
	for _, row := range without(rows, s.config.Drop) {
		for name := range row.unpack().Features {
			all[name] = true
		}
	}
	var foreign []ml.Column // these may be one-hot encodings of a dropped column
	for name := range all {
		isUsed := slices.ContainsFunc(s.models, func(features input.Names) bool { return features.Has(name) })
		if !isUsed || s.config.Persons.Has(name) {
			delete(all, name)
		} else if s.models[0].Find(name) < 0 {
			foreign = append(foreign, ml.Column{Name: name})
		}
	}
	for _, name := range privacy.DroppedFeatures(foreign, s.config.Drop, nil) {
		delete(all, name)
	}
	return slices.Sorted(maps.Keys(all))
}

// takeShared recomputes s.shared. The caller must hold s.mu.
func (s *Store) takeShared() {
	rows := s.withoutCopies(s.ownWhere(s.sharesTarget))
	isShared := map[string]bool{}
	s.withholdsColumns = false
	for _, name := range s.usedColumns(rows) {
		isShared[name] = s.audience.mayGet(name)
		s.withholdsColumns = s.withholdsColumns || !isShared[name]
	}
	for i, packed := range rows {
		row := packed.unpack()
		maps.DeleteFunc(row.Features, func(name string, _ ml.Value) bool { return !isShared[name] })
		rows[i] = row.Pack()
	}
	s.shared = s.sampleOf(rows)
}
