package labels

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"caucus/cluster"
	"caucus/cluster/membership"
	"caucus/cluster/state"
)

// TeamFile has the tag of the team that the rows of teamScope were shared with. In any other, they count as unshared.
// A second line has the columns that the consent named, as JSON.
const TeamFile = "labels-team"

// An audience is the team for which Share was last called.
type audience struct {
	team      membership.Tag
	isCurrent bool     // the node is in that team
	columns   []string // sorted; nil for rows that were shared before a consent named any
}

func readAudience(folder *state.Folder) (audience, error) {
	text, err := folder.ReadFile(TeamFile)
	if errors.Is(err, fs.ErrNotExist) {
		return audience{}, nil
	}
	tag, columns, hasColumns := bytes.Cut(text, []byte("\n"))
	a := audience{team: membership.Tag(tag)}
	if hasColumns && json.Unmarshal(columns, &a.columns) != nil {
		return audience{}, err // nothing is shared until the next consent
	}
	a.isCurrent = a.team == teamOf(folder)
	return a, err
}

func (a audience) mayGet(column string) bool {
	_, isNamed := slices.BinarySearch(a.columns, column)
	return isNamed || a.columns == nil
}

func teamOf(folder *state.Folder) membership.Tag {
	token, _ := folder.Token()
	return membership.TagOf(token)
}

// sharedWith returns the team that may fetch rows.
func (s *Store) sharedWith() membership.Tag {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.audience.team
}

// followTeam withdraws the shared rows while the node is in another team. A removal changes only the team's token.
func (s *Store) followTeam(c *cluster.Cluster) {
	team := s.sharedWith()
	isCurrent := c.Membership().IsTeam(team)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.audience.team != team || s.audience.isCurrent == isCurrent {
		return
	}
	s.audience.isCurrent = isCurrent
	s.takeShared()
	s.announce(s.digest())
}

// scopeOf returns the scope of a row in the node's current team. The caller must hold s.mu.
func (s *Store) scopeOf(row Packed) scope {
	if row.scope == teamScope && !s.audience.isCurrent {
		return scoringScope
	}
	return row.scope
}

// setAudience saves the current team and the columns that it gets. It ends all that was shared with another team, also
// in the undo point. The caller must hold s.mu.
func (s *Store) setAudience(columns []string) error {
	before, err := s.readRows(undoFile)
	if err != nil {
		return err
	}
	if now := s.withCurrentScopes(before); !slices.Equal(now, before) {
		if err := s.writeRows(undoFile, now); err != nil {
			return err
		}
	}
	own := s.withCurrentScopes(s.own) // Share saves these, and its consent covers them all
	team := teamOf(s.folder)
	columns = append([]string{}, columns...) // nil would allow any
	names, _ := json.Marshal(columns)        // cannot fail for strings
	if err := s.folder.Write(TeamFile, fmt.Appendf(nil, "%s\n%s", team, names)); err != nil {
		return err
	}
	s.own = own
	s.audience = audience{team: team, isCurrent: true, columns: columns}
	return nil
}

func (s *Store) withCurrentScopes(rows []Packed) []Packed {
	rows = slices.Clone(rows)
	for i, row := range rows {
		rows[i].scope = s.scopeOf(row)
	}
	return rows
}
