package labels

import (
	"errors"
	"slices"
)

// A scope says whether one of this node's rows may leave its machine.
type scope string

const (
	teamScope  scope = "team"  // leaves unless the node runs with --here
	localScope scope = "local" // labelled under --here; never leaves until the user calls Share
)

func scopeUnder(here bool) scope {
	if here {
		return localScope
	}
	return teamScope
}

// IsLocal reports whether the row must stay on this machine, whatever the node's settings are.
func (r Row) IsLocal() bool { return r.scope == localScope }

func (p Packed) isLocal() bool { return p.scope == localScope }

// ErrHere is the error of Share on a node that runs with --here.
var ErrHere = errors.New("this node predicts locally, so no labelled row leaves. Turn that off first (--here=false)")

// Share records the user's consent to send the rows that were labelled under --here. It keeps the undo point.
func (s *Store) Share() error {
	if s.config.Here {
		return ErrHere
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.recoverUndo(); err != nil {
		return err
	}
	before, err := readRows(s.folder, undoFile, s.log)
	if err != nil {
		return err
	}
	own := slices.Clone(s.own)
	isAgreed := map[Packed]bool{}
	for i, row := range own {
		isAgreed[row] = true
		own[i].scope = teamScope
	}
	if err := s.replace(own); err != nil {
		return err
	}
	if !slices.ContainsFunc(before, Packed.isLocal) {
		return nil
	}
	for i, row := range before {
		if isAgreed[row] { // the consent does not cover a label that has been replaced
			before[i].scope = teamScope
		}
	}
	_ = s.writeRows(undoFile, before) // ignore the error: at worst, Undo withholds the rows again
	return nil
}

// shareable returns this node's rows without the local ones. The caller must hold s.mu.
func (s *Store) shareable() []Packed { return slices.DeleteFunc(slices.Clone(s.own), Packed.isLocal) }
