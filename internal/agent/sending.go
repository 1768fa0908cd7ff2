package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/ml/train"
)

// applySendRows sets d.SendsRows if --send-rows applies. If the node cannot send, stating the setting is an error, and a
// saved one gets a note.
func (h *Host) applySendRows(ctx context.Context, d *draft, wanted spec) error {
	d.SendsRows = false
	if !wanted.SendRows {
		return nil
	}
	if d.Here {
		h.note(d, "no rows are sent, since your node predicts locally (--here)")
		return nil
	}
	err := d.checkSendRows(ctx, wanted)
	switch {
	case err == nil:
		d.SendsRows = true
		ids := append(d.parent.idFeatureNames(d.Model.Card()), wanted.ID, wanted.Person)
		d.Withheld = slices.Concat(wanted.Ignore, ids)
		// In about one of twenty public tables cut to 30 rows, an ordinary feature separates the classes; with 100 rows, in
		// none. A built-in model is trained on that feature anyway, but a notebook may have made its target from it.
		const enoughRows = 100
		withRanges := d.parent.rows != nil || d.Table.Len() >= enoughRows
		if copies := d.Table.CopiesOfTarget(withRanges); copies != nil {
			d.Withheld = append(d.Withheld, copies...)
			h.note(d, "the rows that you send lack the columns that give away the target: "+phrase.Names(copies))
		}
	case wanted.given.Has(settings.SendRows):
		return terminal.UsageError("your rows cannot be sent: %w (--send-rows)", err)
	default:
		h.note(d, fmt.Sprintf("no rows are sent: %v", err))
	}
	return nil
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
