package labels

import (
	"bytes"
	"os"
	"slices"

	"caucus/cluster/state"
)

// An addition changes two files, and a kill must change both or neither. So it copies labelsFile to stagedFile, writes
// labelsFile, which commits the addition, and only then moves stagedFile over undoFile.
const (
	undoFile   = "labels-before.jsonl" // the content of labelsFile before the last Add
	stagedFile = "labels-staged.jsonl"
)

// replaceWithUndo replaces this node's rows, and makes the old ones the undo point. The caller must hold s.mu.
func (s *Store) replaceWithUndo(own []Packed) error {
	if err := s.recoverUndo(); err != nil {
		return err
	}
	before, err := readFile(s.folder, labelsFile)
	if err != nil {
		return err
	}
	if err := writeFile(s.folder, stagedFile, before); err != nil {
		return err
	}
	// If the staged file cannot be removed or moved, recoverUndo does that before the next change.
	if err := s.replace(own); err != nil {
		_ = s.folder.Remove(stagedFile)
		return err
	}
	if err := s.folder.Move(stagedFile, undoFile); err != nil {
		s.log.Warn("saving the undo point failed; will retry before the next change", "error", err)
	}
	return nil
}

// recoverUndo completes or rolls back an interrupted addition. Call it before changing labelsFile or using undoFile.
func (s *Store) recoverUndo() error {
	if !state.Exists(s.folder.Path(stagedFile)) {
		return nil
	}
	staged, err := readFile(s.folder, stagedFile)
	if err != nil {
		return err
	}
	current, err := readFile(s.folder, labelsFile)
	if err != nil {
		return err
	}
	if bytes.Equal(staged, current) { // the addition was not committed
		return s.folder.Remove(stagedFile)
	}
	return s.folder.Move(stagedFile, undoFile)
}

// Undo restores the rows as they were before the last Add, even after a restart.
func (s *Store) Undo() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.recoverUndo(); err != nil {
		return err
	}
	if !state.Exists(s.folder.Path(undoFile)) {
		return ErrNoUndo
	}
	rows, err := s.readRows(undoFile)
	if err != nil {
		return err
	}
	if slices.Equal(rows, s.own) { // the last addition was for another table
		return ErrNoUndo
	}
	if err := s.replace(rows); err != nil {
		return err
	}
	return os.RemoveAll(s.folder.Path(undoFile))
}

// Clear deletes all labelled rows of this node, for any target.
func (s *Store) Clear() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.recoverUndo(); err != nil {
		return err
	}
	aside := s.aside
	s.aside = nil
	if err := s.replace([]Packed{}); err != nil {
		s.aside = aside
		return err
	}
	return os.RemoveAll(s.folder.Path(undoFile))
}
