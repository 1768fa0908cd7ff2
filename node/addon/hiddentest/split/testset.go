package split

import (
	"strings"

	"caucus/node/input"
)

// A TestSet is all that a leaderboard knows of a test. Only this package modifies it.
type TestSet struct {
	// One entry for each row, in the order in which members are asked.
	Inputs  input.Rows
	Answers []string // the true labels
	Hashes  []uint64 // of Inputs
	IDs     []uint64 // private; neither edits nor --drop change them. Duplicates of a row share one
	Units   []int32  // the groups, as in GroupKFold; may be nil

	Target   string
	Labels   []string // the classes of this node's model
	IsNumber bool
	Columns  input.Names // the columns that the file has or once had, under their latest names

	IsHidden    bool     // the test was split off the competition's training table, and is not a separate file
	HasImages   bool     // the inputs are embeddings of images
	IsGivenAway bool     // a column leaks the labels, so a high score is no sign of cheating
	Warnings    []string // shown to everyone on the leaderboard

	// These tell whether a stored score is still current.
	Board       string // name of the file with the scores, in Dir
	Table       string // digest of the table that is handed out with the test, or ""
	Version     uint64 // hash of the rows' IDs and labels
	LastVersion uint64 // Version when the node last ran; set only if IsHidden
	Order       uint64 // hash of Inputs, in order; changes with --drop
}

// Len returns how many rows are asked.
func (t *TestSet) Len() int { return len(t.Answers) }

// Note returns the warnings as one text.
func (t *TestSet) Note() string { return strings.Join(t.Warnings, "; ") }
