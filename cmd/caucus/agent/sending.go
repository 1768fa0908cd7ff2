package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/note"
	"caucus/node/scoring/sample"
)

// A budgetQuestion asks whether further rows may leave. Only a change of a running node can answer it.
type budgetQuestion struct {
	budget     sample.Budget
	spent      sample.SpentError
	disclosure string
}

func (q budgetQuestion) Error() string {
	return fmt.Sprintf("This needs a new budget: %v. %s Allow up to 1,000 more rows?", q.spent, q.disclosure)
}

// renewBudget opens a new budget if a change confirms the budgetQuestion of the one before.
func (h *runner) renewBudget(c change) error {
	offered := h.offered
	h.offered = nil
	turnsOn := c.To.SendRows != nil && *c.To.SendRows
	if offered == nil || !c.IsConfirmed || !turnsOn {
		return nil
	}
	return offered.Renew()
}

// applySendRows sets d.SendsRows if --send-rows applies. If the node cannot send, stating the setting is an error, and a
// saved one gets a note. A spent budget stops no start, and is a budgetQuestion for a change that states the setting.
func (b builder) applySendRows(ctx context.Context, d *draft, wanted spec) error {
	d.SendsRows = false
	d.NotSent = nil
	ids := append(d.parent.idFeatureNames(d.Model.Card()), wanted.ID, wanted.Person)
	if d.Table != nil && dataset.IsNoPersons(wanted.Person) {
		for _, c := range d.Table.Columns {
			if c.MayIdentifyPersons() {
				ids = append(ids, c.Name)
			}
		}
	}
	d.Withheld = slices.Concat(wanted.Ignore, ids) // the web UI names the other columns before the setting is on
	if !wanted.SendRows {
		return nil
	}
	if d.Here {
		d.NotSent = errors.New("no rows are sent, since your node predicts locally (--here)")
		b.warn(d, note.Warning("%v", d.NotSent).Logged())
		return nil
	}
	err := d.checkSendRows(ctx, wanted)
	var copies, added []string
	if err == nil {
		copies = d.copiesOfTarget()
		d.Withheld = append(d.Withheld, copies...)
		added = d.columnsBeyond(wanted.agreedColumns)
		d.Withheld = append(d.Withheld, added...)
		err = d.checkBudget(wanted)
	}
	spent, isSpent := errors.AsType[sample.SpentError](err)
	cut, isCut := errors.AsType[sample.CutError](err)
	const toRenew = "To allow more, turn the setting on again while the node runs"
	switch {
	case isSpent && wanted.given.Source(settings.SendRows) == settings.FromSet:
		return budgetQuestion{d.budget(), spent, d.SampleDisclosure()}
	case err == nil, isCut:
		d.SendsRows = true
		if isCut {
			b.warn(d, note.Warning("only %s are sent: %v. %s", ml.CountRows(cut.Rows), err, toRenew).Logged())
		}
		if copies != nil {
			const text = "the rows that you send lack the columns that give away the target: %s"
			b.warn(d, note.Warning(text, phrase.Names(copies)).Logged())
		}
		if added != nil {
			const text = "the rows that you send lack the columns that your consent did not name: %s. To include them, turn the setting on again (--send-rows)"
			b.warn(d, note.Warning(text, phrase.Names(added)).Logged())
		}
	case isSpent:
		d.NotSent = fmt.Errorf("no rows are sent: %w. %s", err, toRenew)
	case wanted.given.Has(settings.SendRows):
		return terminal.UsageError("your rows cannot be sent: %w (--send-rows)", err)
	default:
		d.NotSent = fmt.Errorf("no rows are sent: %w", err)
	}
	if d.NotSent != nil {
		b.warn(d, note.Warning("%v", d.NotSent).Logged())
	}
	return nil
}

// columnsBeyond returns the columns that would leave although a consent has not named them. A new consent names all.
func (d *draft) columnsBeyond(agreed []string) (added []string) {
	if agreed == nil {
		return nil
	}
	isAgreed := map[string]bool{}
	for _, name := range agreed {
		isAgreed[ml.ColumnKey(name)] = true
	}
	for _, name := range d.SentColumns() {
		if !isAgreed[ml.ColumnKey(name)] {
			added = append(added, name)
		}
	}
	return added
}

// copiesOfTarget returns the features from which the target can be read.
func (d *draft) copiesOfTarget() []string {
	// In about one of twenty public tables cut to 30 rows, an ordinary feature separates the classes; with 100 rows, in
	// none. A built-in model is trained on that feature anyway, but a notebook may have made its target from it.
	const enoughRows = 100
	withRanges := d.parent.rows != nil || d.Table.Len() >= enoughRows
	return d.Table.CopiesOfTarget(withRanges)
}

// checkBudget returns why the user's list of sent rows allows no sample of d's table, or only a part of one.
func (d *draft) checkBudget(wanted spec) error {
	if wanted.isPreview || d.Folder == nil { // a report shows the most that could leave
		return nil
	}
	return d.budget().Check(sample.KeysOf(d.Table))
}

func (d *draft) budget() sample.Budget {
	return sample.Budget{Folder: d.Folder, Target: d.Table.Target}
}

// checkSendRows returns why d's training rows cannot, or must not, be used to score teammates.
func (d *draft) checkSendRows(ctx context.Context, wanted spec) error {
	hasOwnVotes := train.IsFittedOn(d.Model, d.Table) || d.parent.heldOut != nil
	switch {
	case d.Model.Card().IsImageModel():
		return errors.New("they are images")
	case d.HiddenTest.Taken != nil, d.HiddenTest.Offered != nil:
		return errors.New("they are the table that your whole class has")
	case d.Table == nil:
		return errors.New("this node has no training table")
	case d.lacksPersons && wanted.Person == settings.UnnamedPersons:
		return errors.New("an earlier call had person=, and without it a feature with their ids cannot be left blank")
	case !hasOwnVotes:
		return errors.New("this node cannot cross-validate its model, so it has no score to compare the team with")
	}
	return d.request.CheckSample(ctx)
}
