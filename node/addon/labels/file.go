package labels

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"caucus/cluster/state"
)

const labelsFile = "labels.jsonl"

// A storedRow is a line of labelsFile.
type storedRow struct {
	rowJSON
	Scope  scope  `json:"scope"`
	Target string `json:"target"` // a knownTable.Name; empty if it was not known
}

func (stored storedRow) row() Row {
	row := stored.rowJSON.row()
	row.scope = localScope
	if stored.Scope == teamScope || stored.Scope == scoringScope { // only a row that says so may leave
		row.scope = stored.Scope
	}
	return row
}

// load reads this node's rows. Those of other targets or tables are set aside, and those without one get the present one.
func (s *Store) load() error {
	byTarget, err := s.readByTarget(labelsFile)
	if err != nil {
		return err
	}
	lacksTarget := byTarget[""] != nil
	s.own = s.takeOwn(byTarget)
	s.aside = byTarget
	if len(s.own) > 0 {
		_ = s.saveTables() // on a full disk, the next write tries again
	}
	wasShared := false
	for _, rows := range s.aside {
		for i, row := range rows {
			if row.scope == teamScope { // a later consent, perhaps in another team, must not cover it
				rows[i].scope, wasShared = scoringScope, true
			}
		}
	}
	if !lacksTarget && !wasShared || s.recoverUndo() != nil {
		return nil
	}
	if wasShared {
		_ = s.folder.Remove(undoFile) // there may be none
	}
	_ = s.writeRows(labelsFile, s.own) // on a full disk, the next start tries again
	return nil
}

// takeOwn moves the rows for the present table out of byTarget.
func (s *Store) takeOwn(byTarget map[string][]Packed) []Packed {
	own := slices.Concat(byTarget[""], byTarget[s.table()])
	delete(byTarget, "")
	delete(byTarget, s.table())
	return distinct(own, Packed.Key)
}

// readRows returns those rows of a file that are for the present target.
func (s *Store) readRows(file string) ([]Packed, error) {
	byTarget, err := s.readByTarget(file)
	return s.takeOwn(byTarget), err
}

func (s *Store) readByTarget(file string) (map[string][]Packed, error) {
	data, err := readFile(s.folder, file)
	if err != nil {
		return nil, err
	}
	byTarget, line := map[string][]Packed{}, 0
	for text := range bytes.Lines(data) {
		line++
		var row storedRow
		if err := json.Unmarshal(text, &row); err != nil || row.Label == "" {
			s.log.Warn("skipping a damaged labelled row", "file", s.folder.Path(file), "line", line)
			continue
		}
		byTarget[row.Target] = append(byTarget[row.Target], row.row().Pack())
	}
	return byTarget, nil
}

// writeRows writes one line of JSON for each row, and for each that is set aside.
func (s *Store) writeRows(file string, rows []Packed) error {
	if err := s.saveTables(); err != nil {
		return notSaved(err)
	}
	var lines []byte
	for _, target := range slices.Sorted(maps.Keys(s.aside)) {
		lines = appendRows(lines, s.aside[target], target)
	}
	return writeFile(s.folder, file, appendRows(lines, rows, s.table()))
}

func appendRows(lines []byte, rows []Packed, target string) []byte {
	name, _ := json.Marshal(target) // cannot fail for a string
	size := 0
	for _, row := range rows {
		size += len(row.key) + len(row.Label) + len(name) + len(`{"features":,"label":"","scope":"scoring","target":} `)
	}
	lines = slices.Grow(lines, size)
	for _, row := range rows {
		label, _ := json.Marshal(row.Label)
		lines = fmt.Appendf(lines, `{"features":%s,"label":%s`, row.key, label)
		if row.originals != "" {
			lines = append(lines, `,"originals":`+row.originals...)
		}
		lines = fmt.Appendf(lines, ",\"scope\":%q,\"target\":%s}\n", row.scope, name)
	}
	return lines
}

func writeFile(folder *state.Folder, file string, data []byte) error {
	if err := folder.Write(file, data); err != nil {
		return notSaved(err)
	}
	return nil
}

func notSaved(err error) error {
	return fmt.Errorf("saving the labelled rows failed, so nothing has changed: %w", err)
}

// readFile treats a missing file as an empty one.
func readFile(folder *state.Folder, file string) ([]byte, error) {
	data, err := folder.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read this node's labelled rows: %w", err)
	}
	return data, nil
}
