package host

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"caucus/cmd/caucus/resume"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/groups"
	"caucus/ml/train"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/lend"
	"caucus/node/api/shell"
	"caucus/node/privacy"
	"caucus/node/question"
)

// applyExportPolicy works out what may leave (d.Policy), and makes the copy that the settings ask for (d.LentCopy). Every
// copy of the user's model is made here, for the terminal, the web UI and notebooks alike. If the policy refuses it,
// d.notLent says why. The error is a *hiddentest.Question if the node must not start before the user has answered.
func (h *Host) applyExportPolicy(ctx context.Context, d *draft, settings configs.Model, past history) error {
	settings.Lend = settings.Lend || d.parent.lends()
	d.Policy.Dropped = d.droppedFeatures(settings.Drop)
	d.Policy.OneHot = privacy.OneHotFeatures(d.Policy.Dropped, settings.Drop)
	if d.Policy.Dropped != nil {
		const text = "the model still takes dropped columns (%s). Others see their names, and its predictions may depend on them"
		h.note(d, fmt.Sprintf(text, question.ListNames(d.Policy.Dropped)))
	}
	if d.HiddenTest.State.Offers > 0 {
		d.Policy.Withdrawn = settings.Drop
	}
	others := slices.DeleteFunc(h.savedNodes(), d.isNode)
	nodes := others
	if d.Folder != nil {
		nodes = append(slices.Clip(others), configs.ReadLast(d.Folder.Path("")))
	}
	for _, l := range nodes {
		if err := h.protectHiddenRows(ctx, d, settings, past, l); err != nil {
			return err
		}
	}
	if err := h.makeCopy(ctx, d, settings); err != nil || d.LentCopy == nil {
		return err
	}
	if d.Table == nil && len(settings.Drop) > 0 && d.Policy.Dropped == nil { // with a table, a typo is an error
		const text = "the model has no feature %s to drop. The copy has: %s"
		h.note(d, fmt.Sprintf(text, question.ListNames(settings.Drop), question.ListNames(d.sharedColumns(settings.Groups))))
	}
	if names := configs.DroppedByAny(others, d.sharedColumns(settings.Groups)); names != nil {
		drop := configs.Settings{"drop": shell.Columns(append(names, settings.Drop...))}
		h.note(d, "the copy has columns that a node of yours drops. To keep them here, lend or export again with"+resume.AsTyped(drop))
	}
	return nil
}

var errNeedsConsent = errors.New("your answers stay here, because of your privacy settings: whoever guesses a row " +
	"could confirm it, and read its answer. To lend them anyway, add --allow-guessing")

// makeCopy sets d.LentCopy to the model or its predictions, if d.Policy allows that.
func (h *Host) makeCopy(ctx context.Context, d *draft, settings configs.Model) (err error) {
	switch {
	case !settings.Lend && settings.Answers != "":
		d.notLent = fmt.Errorf("your answers to %s are not lent. To lend them, add --lend", filepath.Base(settings.Answers))
	case !settings.Lend:
	case settings.Answers == "" && d.parent.lentRows == 0:
		d.LentCopy, d.notLent = d.copyModel(ctx, settings.File)
	case (d.Here || d.MembersOnly) && !settings.AllowGuessing:
		d.notLent = errNeedsConsent
	default:
		if d.notLent = d.Policy.CheckAnswers(); d.notLent == nil {
			d.LentCopy, err = h.copyAnswers(ctx, d, settings)
		}
	}
	return err
}

// copyModel serialises the model. path is its file, if it has one.
func (d *draft) copyModel(ctx context.Context, path string) ([]byte, error) {
	if err := d.Policy.CheckModel(); err != nil {
		return nil, err
	}
	if d.parent.file == nil {
		return lend.Pack(d.Model, path)
	}
	if err := lend.CheckFile(ctx, d.parent.file, d.Model, d.parent.rows); err != nil {
		return nil, err
	}
	return d.parent.file, nil
}

// droppedFeatures returns the dropped columns that the model takes nevertheless, because it was trained elsewhere.
func (d *draft) droppedFeatures(drop []string) []string {
	var kept []string
	if d.Table != nil {
		kept = ml.Names(d.Table.Columns)
	}
	return privacy.DroppedFeatures(d.Model.Card().Columns, drop, kept)
}

// sharedColumns returns the columns of which a copy has values: on its card, or in the summary of its training rows.
func (d *draft) sharedColumns(minRows int) []string {
	names := slices.DeleteFunc(ml.Names(d.Model.Card().Columns), d.isDropped)
	if d.Table != nil && minRows > 0 {
		names = append(names, ml.Names(slices.Concat(d.Table.Columns, groups.SharedConstants(d.Table)))...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (d *draft) isDropped(feature string) bool { return slices.Contains(d.Policy.Dropped, feature) }

// isNode reports whether l is the last start of the node that d is for.
func (d *draft) isNode(l *configs.Last) bool {
	return d.Folder != nil && filepath.Clean(d.Folder.Path("")) == l.Path
}

// protectHiddenRows sets d.Policy.HiddenRows if the model is trained on rows that the saved node l keeps back for a test,
// unless the user has agreed to share it. A teacher who begins to lend such a model to her own class gets the question
// as an error. Any other start goes on without a copy.
func (h *Host) protectHiddenRows(ctx context.Context, d *draft, settings configs.Model, past history, l *configs.Last) error {
	own := &d.HiddenTest.State
	contest := *own
	if !d.isNode(l) {
		var err error
		if contest, err = hiddentest.Peek(l.Path); err != nil && l.Effective["hand-out"] == "true" {
			d.Policy.HiddenRows = err
		}
	}
	rows := d.countHidden(ctx, settings, contest, l)
	if rows == 0 {
		return nil
	}
	q := contest.CopyQuestion(l.NameAmong(nil), rows)
	wasLending := !past.state.HandsOut && l.Effective["lend"] == "true" && l.Effective["data"] == d.File
	switch {
	case slices.Contains(own.Copies, q.Code):
	case isAgreed(q, settings.Yes) && (settings.Lend || settings.Yes == q.Code):
		own.Copies = append(slices.Clip(own.Copies), q.Code)
		h.note(d, q.Text)
	case settings.Lend && d.isNode(l) && !wasLending && settings.Yes == "": // --yes can answer only one question
		return q
	default:
		const text = `no copy leaves. %s Train on the handed-out rows, which "caucus table" saves. In a terminal or a notebook, you can agree with --yes %s`
		d.Policy.HiddenRows = fmt.Errorf(text, q.Text, q.Code)
	}
	return nil
}

// countHidden returns how many of the model's training rows the contest of node l keeps back. It returns 0 if the training
// rows are unknown, as for an ONNX file without --data.
func (d *draft) countHidden(ctx context.Context, settings configs.Model, contest hiddentest.State, l *configs.Last) (n int) {
	test, isPrivate := l.Effective["test"], l.Effective["here"] == "true"
	if d.isNode(l) {
		test, isPrivate = settings.Test, d.Here
	}
	if isPrivate { // no teammate is asked about such a test
		test = ""
	}
	card := d.Model.Card()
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
	case d.Table == nil || settings.IsForeign: // the class has a handed-out table anyway
		return n
	default:
		rows = d.tableRows(settings.Sheet)
		rows.IsSource = configs.IsSameFile(d.File, contest.File) && settings.Sheet == contest.Sheet
	}
	return max(n, contest.CountHidden(rows), contest.CountInTest(rows, test))
}

// tableRows returns the rows of d.Table. It prefers the file, which also has ids, but a pipe cannot be read twice.
func (d *draft) tableRows(sheet string) hiddentest.TrainingRows {
	if isRegular(d.File) {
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
