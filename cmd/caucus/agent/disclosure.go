package agent

import (
	"slices"
	"strings"

	"caucus/cluster"
	"caucus/cluster/state"
	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/model/lentpredictions"
	"caucus/node/note"
	"caucus/node/privacy"
)

// showConsents tells the user whether teammates get rows or a copy of the model.
func showConsents(show note.Sink, config node.Config) {
	showContest(show.Logged(), config.HiddenTest, config.Here)
	couldLend := ml.IsBuiltIn(config.Model) && ml.PropertiesOf(config.Model).Lendable
	switch {
	case config.NotLent != nil:
		show(note.Notice("%v", config.NotLent))
	case config.LentFile != nil:
		what := "model"
		if lentpredictions.Is(config.LentFile) {
			what = "predictions"
		}
		const text = "your teammates get a copy of your %s. They may keep it, whatever you do later. %s"
		show(note.Notice(text, what, advice.StopLending).Logged())
		show(note.Status("%s", config.LentFileDisclosure()))
		firstTime(config.Folder, "lending-told") // whoever stops lending needs no hint to begin
	case couldLend && cluster.HasMembers(config.Folder) && firstTime(config.Folder, "lending-told"):
		show(note.Hint("while your node is offline, it votes only if you lend its model").WithFix(advice.Lend))
	}
	if config.SendsRows {
		show(note.Notice("%s %s", config.SampleDisclosure(), advice.StopSending).Logged())
	}
}

// showMailedAndRare names the members from files, and the rare labels that teammates will see.
func showMailedAndRare(show note.Sink, config node.Config) {
	var names []string
	for _, member := range config.Mailed {
		if !slices.Contains(names, member.Name) {
			names = append(names, member.Name)
		}
	}
	if names != nil {
		show(note.Status("Members from files: %s.", phrase.Names(names)))
	}
	if text := privacy.RareLabels(config.Table, config.MinRows); text != "" {
		show(note.Warning("%s", text))
	}
}

// showContest tells the owner of a hidden test which rows leave the machine.
func showContest(show note.Sink, c hiddentest.Config, here bool) {
	if c.Test == nil {
		return
	}
	if c.Offered != nil {
		const aboutRows = "rows leave this machine. " +
			"Anyone with your join link gets %s of your table, with their labels"
		show(note.Notice(aboutRows, ml.CountRows(c.Offered.Rows)))
		columns := strings.Join(c.Offered.Columns[:min(50, len(c.Offered.Columns))], ", ")
		const aboutColumns = "they get these columns, including any that your model does not use: %s. %s"
		show(note.Notice(aboutColumns, columns, advice.WithholdColumn))
	}
	switch n := ml.CountRows(c.Test.Len()); {
	case c.Test.IsHidden:
		const text = "the other %s are the hidden test. " +
			"Members get them with the same columns, but without their labels"
		show(note.Notice(text, n))
	case here:
		show(note.Notice("the %s of your test set stay here, so only your model and lent models are scored", n))
	default:
		show(note.Notice("each member gets the %s of your test set, without their labels", n))
	}
	switch t := c.Offered; {
	case t == nil || c.Test.IsHidden && t.Withheld == 0:
	case c.Test.IsHidden:
		const text = "members also don't get %s from an earlier test, or in the same group as a hidden row"
		show(note.Notice(text, ml.CountRows(t.Withheld)))
	case t.Withheld == 0:
		const text = "no test row was found in your table. If it has any, remove them: members would get their labels"
		show(note.Notice(text))
	default:
		const text = "%s of your table match test rows, and are withheld. Edited rows may go undetected"
		show(note.Notice(text, ml.CountRows(t.Withheld)))
	}
}

// firstTime reports whether a one-time note is still due, and creates a marker file so that it is not shown again.
func firstTime(folder *state.Folder, file string) bool {
	shown := state.Exists(folder.Path(file))
	_ = folder.Write(file, nil) // ignore the error: at worst, the note is shown again
	return !shown
}
