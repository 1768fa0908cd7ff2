package host

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"caucus/cmd/caucus/resume"
	"caucus/configs"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/groups"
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
		const text = "the model still uses dropped columns (%s). Others see their names, and its predictions may depend on them"
		h.note(d, fmt.Sprintf(text, question.ListNames(d.Policy.Dropped)))
	}
	if d.HiddenTest.State.Offers > 0 {
		d.Policy.Withdrawn = settings.Drop
	}
	if !settings.Lend && settings.Yes == "" && d.parent.rows == nil {
		d.Policy.CheckRows = h.checkRowsLater(context.WithoutCancel(ctx), *d, settings)
	} else if err := h.checkRows(ctx, d, settings, past); err != nil {
		return err
	} else if d.Policy.CheckRows == nil {
		d.Policy.CheckRows = h.checkRowsAgain(context.WithoutCancel(ctx), *d, settings)
	}
	h.distrustOwnNodes(d, settings)
	if err := h.makeCopy(ctx, d, settings); err != nil || d.LentCopy == nil {
		return err
	}
	if d.Table == nil && len(settings.Drop) > 0 && d.Policy.Dropped == nil { // with a table, a typo is an error
		const text = "the model has no feature %s to drop. What you lend or export has: %s"
		h.note(d, fmt.Sprintf(text, question.ListNames(settings.Drop), question.ListNames(d.sharedColumns(settings.Groups))))
	}
	if names := configs.DroppedByAny(h.otherNodes(d), d.sharedColumns(settings.Groups)); names != nil {
		drop := configs.Settings{"drop": shell.Columns(append(names, settings.Drop...))}
		h.note(d, "what you lend or export has columns that a node of yours drops. To keep them here, lend or export again with"+resume.AsTyped(drop))
	}
	return nil
}

var errNeedsConsent = errors.New("your privacy settings prevent lending predictions: anyone who guesses a row " +
	"could confirm it, and read its prediction. To lend them anyway, add --allow-guessing")

// lacksConsent reports whether the privacy settings forbid sharing predictions that others can read by guessing a row or an id.
func lacksConsent(s privacy.Switches, settings configs.Model) bool {
	return (s.Here || s.MembersOnly) && !settings.AllowGuessing
}

// makeCopy sets d.LentCopy to the model or its predictions, if d.Policy allows that.
func (h *Host) makeCopy(ctx context.Context, d *draft, settings configs.Model) (err error) {
	switch {
	case !settings.Lend && settings.Answers != "":
		d.notLent = fmt.Errorf("your predictions for %s are not lent. %w", filepath.Base(settings.Answers), advice.Lend)
	case !settings.Lend:
	case settings.Answers == "" && d.parent.lentRows == 0:
		d.LentCopy, d.notLent = d.copyModel(ctx, settings.File)
	case lacksConsent(d.Switches, settings):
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

// otherNodes returns the user's saved nodes, except the one that d is for.
func (h *Host) otherNodes(d *draft) []*configs.Last {
	return slices.DeleteFunc(h.savedNodes(), d.isNode)
}
