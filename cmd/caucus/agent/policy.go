package agent

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"

	"caucus/cluster/machine"
	"caucus/cmd/caucus/settings"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/node/export"
	"caucus/node/model/lent"
	"caucus/node/note"
)

// addExportPolicy sets d.Policy. The error is a *split.ConfirmationError if the node must not start before the
// user has answered.
func (b builder) addExportPolicy(ctx context.Context, d *draft, wanted spec, past history) (err error) {
	d.request = b.exportRequest(d, wanted, past)
	d.Policy, err = export.NewPolicy(ctx, d.request)
	d.HiddenTest.State = d.request.Test.State
	return err
}

// applyExportPolicy makes the copy that the settings ask for (d.LentFile), and the row ids that go with it, and
// decides whether rows may be sent. Every copy of the user's model is made here, for the terminal, the web UI and
// notebooks alike. If d.Policy refuses it, d.NotLent says why.
func (b builder) applyExportPolicy(ctx context.Context, d *draft, wanted spec) error {
	d.MinRows = wanted.Groups
	d.Policy = d.Policy.WithGroups(d.Model, wanted.StatedMinRows())
	if err := b.addRowIDs(d, wanted); err != nil {
		return err
	}
	if err := b.applySendRows(ctx, d, wanted); err != nil {
		return err
	}
	if err := b.makeCopy(ctx, d, wanted); err != nil || d.LentFile == nil {
		return err
	}
	b.warn(d, note.Warnings(d.request.ColumnWarnings(wanted.Groups)...)...)
	b.warn(d, note.Warnings(d.Policy.Warnings()...)...)
	return nil
}

// exportRequest describes d to package export, which cannot import the settings.
func (b builder) exportRequest(d *draft, wanted spec, past history) *export.Request {
	test := export.OwnTest{Config: d.HiddenTest, WasHandedOut: past.state.HandsOut}
	if !d.Here {
		test.File = wanted.Test
	}
	return &export.Request{
		Model: export.Model{
			Model:       d.Model,
			Table:       d.Table,
			File:        d.File,
			Sheet:       wanted.Sheet,
			Rows:        d.parent.rows,
			IsLoaded:    wanted.ModelFile != "",
			IsHandedOut: wanted.IsForeign,
		},
		Consent: export.Consent{
			Code:      wanted.Yes,
			ToAll:     wanted.Yes == settings.YesToAll,
			HasDialog: wanted.hasDialog(),
		},
		Test:       test,
		Drop:       wanted.Drop,
		Lend:       wanted.Lend,
		Nodes:      func() []export.Node { return exportNodes(b.Machine, wanted.last) },
		IsSameFile: settings.IsSameFile,
		Note:       func(text string) { b.warn(d, note.Warning("%s", text)) },
	}
}

// exportNodes returns the user's saved nodes, and last own, which may be nil.
func exportNodes(m *machine.Machine, own *settings.Last) (nodes []export.Node) {
	for _, l := range savedNodes(m) {
		if own == nil || own.Path != l.Path {
			nodes = append(nodes, exportNode(l))
		}
	}
	if own == nil {
		return nodes
	}
	self := exportNode(own)
	self.IsSelf = true
	return append(nodes, self)
}

func exportNode(l *settings.Last) export.Node {
	n := export.Node{
		Name:     l.NameAmong(nil),
		Files:    l.Files,
		Data:     l.Effective.Data,
		Sheet:    l.Effective.Sheet,
		Drops:    l.Effective.Drops,
		Lends:    l.Effective.Lend,
		HandsOut: l.Effective.HandOut,
		HasTeam:  len(l.Teammates) > 0,
	}
	if !l.Effective.Here {
		n.Test = l.Effective.Test
	}
	return n
}

// makeCopy sets d.LentFile to the model or its predictions, if d.Policy allows that.
func (b builder) makeCopy(ctx context.Context, d *draft, wanted spec) (err error) {
	running := wanted.running
	lendsModel := wanted.Answers == "" && d.parent.lentCount == 0
	keepsCopy := running != nil && (running.Settings.StatedMinRows() == wanted.StatedMinRows() || !ml.IsBuiltIn(d.Model))
	switch {
	case !wanted.Lend && wanted.Answers != "":
		d.NotLent = fmt.Errorf("your predictions for %s are not lent. %w", filepath.Base(wanted.Answers), advice.Lend)
	case !wanted.Lend:
	case lendsModel && keepsCopy:
		d.LentFile = running.config.LentFile
		d.NotLent = running.config.NotLent
	case lendsModel:
		d.LentFile, d.NotLent = d.copyModel(ctx, wanted.ModelFile)
	default:
		d.NotLent = cmp.Or(export.CheckGuessing(d.Switches, wanted.AllowGuessing), d.Policy.CheckPredictions())
		if d.NotLent == nil {
			d.LentFile, err = b.lentPredictions(ctx, d, wanted)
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
		return lent.Encode(d.Model, path)
	}
	if err := lent.CheckFile(ctx, d.parent.file, d.Model, d.parent.rows); err != nil {
		return nil, err
	}
	return d.parent.file, nil
}
