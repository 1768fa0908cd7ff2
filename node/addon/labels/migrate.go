package labels

import (
	"fmt"
	"slices"
)

// load reads this node's rows, and migrates what earlier releases have stored. If the result cannot be saved, the next
// start migrates again. That is an error only if this start turns --here off, since the next would not know that it
// was on.
func (s *Store) load() error {
	stored, err := readRows(s.folder, labelsFile, s.log)
	if err != nil {
		return err
	}
	s.own = s.migrate(stored)
	err = s.saveMigration(stored)
	turnsHereOff := s.config.WasHere && !s.config.Here
	if err != nil && turnsHereOff {
		return fmt.Errorf("cannot record which labelled rows stay on this machine: %w", err)
	}
	if err != nil {
		s.log.Warn("saving the migrated labelled rows failed; will retry at the next start", "error", err)
	}
	return nil
}

// saveMigration migrates undoFile, and saves s.own if that differs from stored.
func (s *Store) saveMigration(stored []Packed) error {
	if err := s.recoverUndo(); err != nil {
		return err
	}
	before, err := readRows(s.folder, undoFile, s.log)
	if err != nil {
		return err
	}
	if migrated := s.migrate(before); !slices.Equal(migrated, before) {
		if err := s.writeRows(undoFile, migrated); err != nil {
			return err
		}
	}
	if slices.Equal(s.own, stored) {
		return nil
	}
	return s.writeRows(labelsFile, s.own)
}

// migrate returns stored rows as this release would have stored them.
func (s *Store) migrate(stored []Packed) []Packed {
	rows := slices.Clone(stored)
	for i, row := range rows {
		if row.scope == unknownScope {
			rows[i].scope = scopeUnder(s.config.WasHere)
		}
	}
	return s.withPresentNames(rows)
}
