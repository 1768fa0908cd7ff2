package export

import (
	"fmt"
	"os"
	"slices"

	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/privacy"
)

// A Request has the facts from which a Policy is made.
type Request struct {
	Model   Model
	Test    OwnTest
	Consent Consent
	Drop    []string // the columns of --drop
	Lend    bool     // the user has asked for a copy

	Nodes      func() []Node          // reads the user's nodes; this one comes last, if it has a state directory
	IsSameFile func(a, b string) bool // reports whether two paths have the same content
	Note       func(string)           // shows a warning
}

// A Model is a node's model, with what is known about its training rows.
type Model struct {
	ml.Model
	Table       *dataset.Dataset // may be nil
	File, Sheet string           // where Table was read from
	Rows        []ml.Row         // the training rows that a notebook has sent
	IsLoaded    bool             // the model comes from a model file
	IsHandedOut bool             // Table is a table that somebody hands out

	trainedOn string // the fileVersion of File when the model was trained
}

// OwnTest is the hidden test of the node that is starting. It may be empty.
type OwnTest struct {
	hiddentest.Config
	File         string // the value of --test; empty if no teammate can be scored on it
	WasHandedOut bool   // the node's last start had --hand-out
}

// Consent says how the user answers questions.
type Consent struct {
	Code      string // the value of --yes
	ToAll     bool   // that value agrees to any question
	HasDialog bool   // the web UI can ask
}

// A Node is one of the user's nodes on this machine, with the settings of its last start.
type Node struct {
	Name        string
	Files       state.Files // its state directory
	Data, Sheet string
	Test        string // like OwnTest.File
	Drops       func(column string) bool

	IsSelf, Lends, HandsOut, HasTeam bool
}

func (r *Request) otherNodes() []Node {
	return slices.DeleteFunc(r.Nodes(), func(n Node) bool { return n.IsSelf })
}

// stateOf returns the competitions of a node.
func (r *Request) stateOf(n Node) (split.State, error) {
	if n.IsSelf {
		return r.Test.State, nil
	}
	return split.Peek(n.Files)
}

// sharedTest returns the --test file of a node, if teammates are or will be scored on it.
func (r *Request) sharedTest(n Node) string {
	if n.IsSelf {
		n.Test = r.Test.File
		n.HasTeam = n.HasTeam || r.Lend
	}
	if !n.HasTeam {
		return ""
	}
	return n.Test
}

// DroppedFeatures returns the dropped columns that the model takes nevertheless, because it was trained elsewhere.
func (m Model) DroppedFeatures(drop []string) []string {
	var kept []string
	if m.Table != nil {
		kept = ml.Names(m.Table.Columns)
	}
	return privacy.DroppedFeatures(m.Card().Columns, drop, kept)
}

// sharedColumns returns the columns of which a copy has values: on its card, or in the summary of its training rows.
func (m Model) sharedColumns(dropped []string, minRows int) []string {
	isDropped := func(name string) bool { return slices.Contains(dropped, name) }
	names := slices.DeleteFunc(ml.Names(m.Card().Columns), isDropped)
	if m.Table != nil && minRows > 0 {
		names = append(names, ml.Names(slices.Concat(m.Table.Columns, centroids.SharedConstants(m.Table)))...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// canRereadFile reports whether File still has the training rows. A pipe cannot be read twice.
func (m Model) canRereadFile() bool { return isRegular(m.File) && fileVersion(m.File) == m.trainedOn }

// tableRows returns the rows of Table. It prefers the file, which also has ids.
func (m Model) tableRows() split.TrainingRows {
	if m.canRereadFile() {
		if rows, err := split.ReadTrainingRows(m.File, m.Sheet); err == nil {
			return rows
		}
	}
	return split.NewTrainingRows(m.Table.FeatureNames(), m.Table.Len(), m.Table.Row)
}

// fileVersion returns a text that changes when the file does.
func fileVersion(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	return fmt.Sprint(info.Size(), info.ModTime().UnixNano())
}

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
