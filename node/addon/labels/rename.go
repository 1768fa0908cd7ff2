package labels

import (
	"cmp"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// renamed returns the row with its columns renamed by a map. A column keeps its name if the new one is taken.
func (p Packed) renamed(names map[string]string) Packed {
	row := p.unpack()
	features := make(map[string]ml.Value, len(row.Features))
	for name, value := range row.Features {
		if _, isTaken := row.Features[names[name]]; !isTaken {
			name = cmp.Or(names[name], name)
		}
		features[name] = value
	}
	row.Features = features
	return row.Pack()
}

// withPresentNames applies Config.LegacyNames to stored rows. A row that has since been labelled again under the
// present names is replaced by the later one.
func (s *Store) withPresentNames(stored []Packed) []Packed {
	names := s.config.LegacyNames
	if names == nil {
		return stored
	}
	cells := without(stored, nil)
	isStored := map[string]bool{}
	for _, row := range cells {
		isStored[row.key] = true
	}
	rows := slices.Clone(stored)
	for i, row := range stored {
		// An id hashes the old names, and perhaps dropped cells. So it cannot prove that an equal row is the same one.
		// Under its old names the row is kept, but does not count twice.
		mayBeRelabelled := row.apart != "" && isStored[cells[i].renamed(names).key]
		if !mayBeRelabelled {
			rows[i] = row.renamed(names)
		}
	}
	return distinct(rows, Packed.Key)
}

// idFinder returns a function that gives the id for the nth copy of a new row. If the row was first stored under
// Config.LegacyNames, that is the id of then, so that the new label replaces the old one. The caller must hold s.mu.
func (s *Store) idFinder() func(row Packed, n int) string {
	newID := func(row Packed, n int) string { return rowmatch.SecretID(s.idKey, row.content, n) }
	if s.config.LegacyNames == nil {
		return newID
	}
	toLegacy := map[string]string{}
	for legacy, name := range s.config.LegacyNames {
		toLegacy[name] = legacy
	}
	isStored := map[string]bool{}
	for _, row := range s.own {
		isStored[row.apart] = true
	}
	return func(row Packed, n int) string {
		id := newID(row, n)
		if legacyID := newID(row.renamed(toLegacy), n); isStored[legacyID] && !isStored[id] {
			return legacyID
		}
		return id
	}
}
