// Package migrate brings what earlier releases have stored in a state directory to the current format, so that all other
// packages know only that one.
//
// There are two stages. [Folder] runs the steps that need only the directory, once, and then raises its format number.
// [Peek] runs them in memory, for the directory of another node. The second stage needs the user's table and the settings
// of a start, so it is tried at each one: see [Task], [HiddenTest], [Labels] and [CheckDrops].
//
// The samples of --send-rows concern all the user's nodes, so [Folder] imports them at each start.
//
// A step goes by the content of the files, since releases up to 0.11.0 wrote the oldest format number that they could.
// It must do nothing if it has run before, and each of its writes must leave a directory on which all steps can run
// again. Then a kill or a full disk loses nothing. It leaves a damaged file to the package that owns it.
//
// To add a step, put it into a file of its own, append it to steps, and add its case to the test's table.
package migrate

import (
	"fmt"

	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
)

// A step changes the files in memory.
type step struct {
	apply    func(*folder)
	isPeeked bool // other nodes read these files
}

// steps is the first stage, in order. Those for the settings come first, since later ones read them.
var steps = []step{
	{apply: convertServeJSON, isPeeked: true},
	{apply: createFoundJSON, isPeeked: true},
	{apply: keepConfigDrop, isPeeked: true},
	{apply: inferScriptLines, isPeeked: true},
	{apply: convertHiddenTest, isPeeked: true},
	{apply: bindConsents},
	{apply: keepForAnyone},
	{apply: scopeLabels},
	{apply: bindSharedLabels},
	{apply: numberImageCopies},
	{apply: assumeProvedTokens},
	{apply: invertNameBindings},
	{apply: addAuditVerdicts},
	{apply: addVerdictMetrics},
	{apply: removeTemporaryFiles},
	{apply: convertUploads},
}

// Folder migrates a state directory that has just been opened. After an error the node must not start, and a later call
// continues.
func Folder(open *state.Folder) error {
	if err := importSamples(open); err != nil {
		return fmt.Errorf("upgrading the list of sent rows failed, and nothing is lost: %w", err)
	}
	if open.IsMigrated() {
		return nil
	}
	f := newFolder(open.Path(""))
	for _, s := range steps {
		s.apply(f)
	}
	err := f.save(open)
	if err == nil {
		err = open.MarkMigrated() // last, since scopeLabels reads the old number
	}
	if err != nil {
		return fmt.Errorf("upgrading the state directory failed, and nothing is lost: %w", err)
	}
	return nil
}

// Start describes a node whose table is read, and that is about to run.
type Start struct {
	FormerNames map[string]string // see dataset.FormerNames; usually nil

	// SuggestsHere is set if the node may have run with --here without saving that: it runs with --here now, a notebook
	// starts it, or the command line or the environment states --here with any value.
	SuggestsHere bool
}

// Labels is the second stage for the labelled rows. No node may be running on the directory.
func Labels(open *state.Folder, start Start) error {
	f := newFolder(open.Path(""))
	scopeDoubtfulLabels(f, start.SuggestsHere)
	renameLabelColumns(f, start.FormerNames)
	if err := f.save(open); err != nil {
		return fmt.Errorf("upgrading the labelled rows failed, and nothing is lost: %w", err)
	}
	return nil
}

// Peek returns the settings and the hidden test of a state directory in the current format. It writes nothing and takes
// no lock, so the node may be running, with any release.
func Peek(path string) state.Files {
	f := newFolder(path)
	if f.secrets.Format >= state.Format {
		return f.Dir
	}
	for _, s := range steps {
		if s.isPeeked {
			s.apply(f)
		}
	}
	return f
}

// Root returns the user's nodes in a directory, as Peek reads them.
func Root(path string) settings.Root { return settings.Root{Path: path, Peek: Peek} }
