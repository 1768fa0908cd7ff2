package migrate

import (
	"cmp"
	"maps"
)

// renameLabelColumns renames the columns of the rows that were labelled with a release up to 0.7.0.
func renameLabelColumns(f *folder, names map[string]string) {
	if names == nil {
		return
	}
	f.editLabels(func(rows []labelledRow) (isChanged bool) {
		isStored := map[string]bool{}
		for _, r := range rows {
			isStored[r.keyWithoutID()] = true
		}
		for i, r := range rows {
			now := r.renamed(names)
			// An id hashes the former names, and perhaps dropped cells. So it cannot prove that an equal row is the same
			// one. Under its former names the row is kept, but does not count twice.
			mayBeRelabelled := r.hasID() && isStored[now.keyWithoutID()]
			if !mayBeRelabelled && now.row().Key() != r.row().Key() {
				rows[i] = now
				isChanged = true
			}
		}
		return isChanged
	})
}

func (r labelledRow) keyWithoutID() string {
	r.Features = maps.Clone(r.Features)
	delete(r.Features, idColumn)
	return r.row().Key()
}

// renamed returns a copy of the row. A column keeps its name if the new one is taken.
func (r labelledRow) renamed(names map[string]string) labelledRow {
	nameOf := func(column string) string {
		if _, isTaken := r.Features[names[column]]; isTaken {
			return column
		}
		return cmp.Or(names[column], column)
	}
	now := r
	now.Features = withKeys(r.Features, nameOf)
	now.Originals = withKeys(r.Originals, nameOf)
	return now
}

func withKeys[V any](cells map[string]V, nameOf func(string) string) map[string]V {
	now := make(map[string]V, len(cells))
	for column, value := range cells {
		now[nameOf(column)] = value
	}
	return now
}
