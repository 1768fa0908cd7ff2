package host

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/addon/hiddentest"
)

// This file has the part of the export policy that searches a model's training rows for those of a hidden test.

// checkRows applies protectHiddenRows for each of the user's nodes.
func (h *Host) checkRows(ctx context.Context, d *draft, settings configs.Model, past history) error {
	nodes := h.otherNodes(d)
	if d.Folder != nil {
		nodes = append(nodes, configs.ReadLast(d.Folder.Path("")))
	}
	for _, l := range nodes {
		if err := h.protectHiddenRows(ctx, d, settings, past, l); err != nil {
			return err
		}
	}
	return nil
}

// checkRowsLater postpones checkRows for a node that does not lend, and so may never make a copy.
func (h *Host) checkRowsLater(ctx context.Context, started draft, settings configs.Model) func() error {
	trainedOn := fileVersion(started.File)
	return func() error {
		d := started
		d.isFileStale = fileVersion(d.File) != trainedOn
		if err := h.checkRows(ctx, &d, settings, history{}); err != nil {
			return err
		}
		return d.Policy.CheckAnswers()
	}
}

// checkRowsAgain repeats a checkRows that has passed, whenever another of the user's nodes has changed its hidden test,
// or begins to share it.
func (h *Host) checkRowsAgain(ctx context.Context, started draft, settings configs.Model) func() error {
	testsVersion := func() (version string) {
		for _, l := range h.otherNodes(&started) {
			version += fmt.Sprintln(fileVersion(hiddentest.StatePath(l.Path)), started.sharedTest(settings, l))
		}
		return version
	}
	var mu sync.Mutex
	var err error
	check, checked := h.checkRowsLater(ctx, started, settings), testsVersion()
	return func() error {
		mu.Lock()
		defer mu.Unlock()
		if now := testsVersion(); now != checked {
			checked, err = now, check()
		}
		return err
	}
}

// distrustOwnNodes sets d.Policy.MaxRows. Another node of the user may have lent its model before this node's hidden test
// began. A copy has no row fingerprints, so the evidence is that node's table, or else the number of its training rows.
func (h *Host) distrustOwnNodes(d *draft, settings configs.Model) {
	if d.HiddenTest.Test == nil {
		return
	}
	contest, test := d.HiddenTest.State, settings.Test
	if d.Here {
		test = "" // nobody else is scored on it
	}
	d.Policy.MaxRows = map[identity.ID]int{}
	for _, l := range h.otherNodes(d) {
		secrets, err := state.Peek(l.Path)
		other, _ := hiddentest.Peek(l.Path) // ignore the error: then the user has agreed to nothing
		if err != nil || slices.Contains(other.Copies, contest.CopyQuestion("", 0).Code) {
			continue
		}
		id := secrets.Key.ID()
		if d.HiddenTest.Offered != nil && d.Table != nil {
			d.Policy.MaxRows[id] = d.Table.Len()
		}
		if l.Effective["lend"] != "true" || other.HandsOut || !isRegular(l.Effective["data"]) {
			continue
		}
		rows, err := hiddentest.ReadTrainingRows(l.Effective["data"], l.Effective["sheet"])
		if err != nil {
			continue
		}
		if n := max(contest.CountHidden(rows), contest.CountInTest(rows, test)); n > 0 {
			d.Policy.MaxRows[id] = 0
			const text = "the table of your node %s has %s of this hidden test, so its lent model is not passed on. " +
				"To withdraw the copies that members have already, restart it without lending (--lend=false)"
			h.note(d, fmt.Sprintf(text, l.NameAmong(nil), ml.CountRows(n)))
		}
	}
}

// fileVersion returns a text that changes when the file does.
func fileVersion(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	return fmt.Sprint(info.Size(), info.ModTime().UnixNano())
}

// protectHiddenRows sets d.Policy.CheckRows if the model is trained on rows that the saved node l keeps back for a test,
// unless the user has agreed to share it. A teacher who begins to lend such a model to her own class gets the question
// as an error. Any other start goes on without a copy.
func (h *Host) protectHiddenRows(ctx context.Context, d *draft, settings configs.Model, past history, l *configs.Last) error {
	own := &d.HiddenTest.State
	contest := *own
	if !d.isNode(l) {
		var err error
		if contest, err = hiddentest.Peek(l.Path); err != nil && l.Effective["hand-out"] == "true" {
			d.Policy.CheckRows = func() error { return err }
		}
	}
	rows := d.countHidden(ctx, settings, contest, l)
	if rows == 0 {
		return nil
	}
	q := contest.CopyQuestion(l.NameAmong(nil), rows)
	wasLending := !past.state.HandsOut && l.Effective["lend"] == "true" && l.Effective["data"] == d.File
	mayAsk := d.isNode(l) && !wasLending && (contest.Tables != nil || settings.HasDialog) // --test alone stops no script
	switch {
	case slices.Contains(own.Copies, q.Code):
	case isAgreed(q, settings.Yes) && (settings.Lend || settings.Yes == q.Code):
		own.Copies = append(slices.Clip(own.Copies), q.Code)
		h.note(d, q.Text)
	case settings.Lend && mayAsk && settings.Yes == "": // --yes can answer only one question
		return q
	default:
		const text = `nothing is lent or exported. %s Retrain without these rows. To agree, start or export again in a terminal or a notebook, with --yes %s`
		d.Policy.CheckRows = func() error { return fmt.Errorf(text, q.Text, q.Code) }
	}
	return nil
}

// countHidden returns how many of the model's training rows the competition of node l keeps back. It returns 0 if the training
// rows are unknown, as for an ONNX file without --data.
func (d *draft) countHidden(ctx context.Context, settings configs.Model, contest hiddentest.State, l *configs.Last) (n int) {
	card, test := d.Model.Card(), d.sharedTest(settings, l)
	if contest.Tables == nil && test == "" || card.IsPictures() {
		return 0
	}
	if contest.File == "" { // releases before 0.8.0 did not save it
		contest.File, contest.Sheet = l.Effective["data"], l.Effective["sheet"]
	}
	features := ml.Names(card.Columns)
	_, hasFingerprints := d.Model.(*train.Model)
	if hasFingerprints && settings.File != "" && contest.HasTableLike(features) && isRegular(contest.File) {
		if rows, err := hiddentest.FindTrainingRows(ctx, d.Model, contest.File, contest.Sheet); err == nil {
			n = contest.CountHidden(rows)
		}
	}
	var rows hiddentest.TrainingRows
	switch sent := d.parent.rows; {
	case sent != nil:
		rows = hiddentest.NewTrainingRows(features, len(sent), func(i int) ml.Row { return sent[i] })
		rows.Total = card.Rows
	case d.Table == nil || settings.IsForeign: // the class has a handed-out table anyway
		return n
	case test != "" && settings.Sheet == "" && configs.IsSameFile(d.File, test):
		return d.Table.Len()
	default:
		rows = d.tableRows(settings.Sheet)
		rows.IsSource = configs.IsSameFile(d.File, contest.File) && settings.Sheet == contest.Sheet
	}
	return max(n, contest.CountHidden(rows), contest.CountInTest(rows, test))
}

// sharedTest returns the --test file of node l, if teammates are or will be scored on it.
func (d *draft) sharedTest(settings configs.Model, l *configs.Last) string {
	test, isLocal, hasTeam := l.Effective["test"], l.Effective["here"] == "true", len(l.Teammates) > 0
	if d.isNode(l) {
		test, isLocal, hasTeam = settings.Test, d.Here, hasTeam || settings.Lend
	}
	if isLocal || !hasTeam {
		return ""
	}
	return test
}

// tableRows returns the rows of d.Table. It prefers the file, which also has ids, but a pipe cannot be read twice.
func (d *draft) tableRows(sheet string) hiddentest.TrainingRows {
	if isRegular(d.File) && !d.isFileStale {
		if rows, err := hiddentest.ReadTrainingRows(d.File, sheet); err == nil {
			return rows
		}
	}
	return hiddentest.NewTrainingRows(d.Table.FeatureNames(), d.Table.Len(), d.Table.Row)
}

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
