package agent

import (
	"fmt"

	"caucus/cmd/caucus/terminal"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node/export"
	"caucus/node/note"
	"caucus/node/privacy"
	"caucus/node/team"
)

const idNeedsConsent = "rows are not matched by id, because of your privacy settings: whoever guesses an id could read " +
	"your prediction for it. To match them anyway, add --allow-guessing"

// checkID checks the setting --id. The model and the table of d must be open.
func checkID(d *draft, wanted spec) error {
	column, card := wanted.ID, d.Model.Card()
	switch {
	case column == "":
		return nil
	case card.IsImageModel():
		return terminal.UsageError("images have no id column: omit --id")
	}
	dropped := privacy.DroppedFeatures([]ml.Column{{Name: column}}, wanted.Drop, nil)
	if err := dataset.CheckIDColumn(column, card.Target, dropped); err != nil {
		return err
	}
	if ml.IsBuiltIn(d.Model) && card.Find(column) >= 0 {
		return fmt.Errorf("the model uses %s as a feature, so it cannot be the id. Retrain the model without it (--ignore), or omit --id", column)
	}
	return nil
}

// addRowIDs sets d.RowIDs if --id applies.
func (b builder) addRowIDs(d *draft, wanted spec) error {
	column := wanted.ID
	if column == "" {
		return nil
	}
	if export.CheckGuessing(d.Switches, wanted.AllowGuessing) != nil {
		b.warn(d, note.Warning(idNeedsConsent).Logged())
		return nil
	}
	if d.Table != nil && d.parent.ids != nil {
		d.Table = new(*d.Table) // the running node may use the same table
		warning, err := d.Table.SetIDs(column, table.Pick(d.parent.ids, d.Table.InFile))
		if err != nil {
			return err
		}
		if warning != "" {
			b.warn(d, note.Warning("%s", warning))
		}
	}
	d.RowIDs = &team.RowIDs{Column: column}
	switch {
	case d.Table == nil:
	case d.Table.IDs == nil:
		return fmt.Errorf("the table has no id column %q: omit --id", column)
	default:
		d.RowIDs.Table = d.Table.Sketch(d.MinRows)
	}
	return nil
}
