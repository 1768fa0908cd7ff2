package labels

import (
	"cmp"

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

// idFinder returns a function that gives the id for the nth copy of a new row. If the row was first stored under
// Config.FormerNames, that is the id of then, so that the new label replaces the old one. The caller must hold s.mu.
func (s *Store) idFinder() func(row Packed, n int) string {
	newID := func(row Packed, n int) string { return rowmatch.SecretID(s.idKey, row.content, n) }
	if s.config.FormerNames == nil {
		return newID
	}
	toFormer := map[string]string{}
	for former, name := range s.config.FormerNames {
		toFormer[name] = former
	}
	isStored := map[string]bool{}
	for _, row := range s.own {
		isStored[row.apart] = true
	}
	return func(row Packed, n int) string {
		id := newID(row, n)
		if formerID := newID(row.renamed(toFormer), n); isStored[formerID] && !isStored[id] {
			return formerID
		}
		return id
	}
}
