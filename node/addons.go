package node

import (
	"context"

	"caucus/cluster/identity"
	"caucus/node/addon/batch"
	"caucus/node/addon/evaluate"
	"caucus/node/addon/evaluate/heldout"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/labels"
	"caucus/node/addon/lend"
	"caucus/node/addon/pack"
	"caucus/node/addon/uploads"
	"caucus/node/addon/upstream"
	"caucus/node/addon/upstream/names"
	"caucus/node/api"
	"caucus/node/server"
	"caucus/node/team"
)

// startAddOns starts all that is not core. Each add-on registers its own routes and topics, and keeps its own files.
func (n *Node) startAddOns(c Config, s *server.Server) error {
	files := uploads.Start(s, c.Setup.Files)
	batch.Start(s, files)
	pack.Start(s, c.LentCopy)
	finder := names.Start(n.team)
	closed := make(chan struct{})
	n.onClose(func() error { close(closed); return nil })
	if err := lend.Start(n.team, c.LentCopy, func() bool { return c.HiddenTest.Gate.Wait(closed) }); err != nil {
		return err
	}
	keepsTest := c.HiddenTest.Test != nil || hiddentest.HasKeptATest(n.folder.Path(hiddentest.Dir)) // it may come back
	labelled, err := labels.Start(n.team, labels.Config{From: c.LabelsFrom, Drop: c.Drop, Here: c.Here, KeepsTest: keepsTest})
	if err != nil {
		return err
	}
	countTable := func() { n.sent.Add("who has the link", api.SentTables, 1) }
	test, err := hiddentest.Start(n.team, c.HiddenTest, c.Here, countTable)
	if err != nil {
		return err
	}
	_, notebook := c.Model.(*upstream.Server)
	countHeldOut := func(to identity.ID, votes int) { n.sent.Add(to, api.SentHeldOut, votes) }
	exam := evaluate.Start(n.team, evaluate.Config{
		Config: heldout.Config{Table: c.Table, Given: c.HeldOut, Sent: countHeldOut},
		File:   c.File, Labelled: labelled.TrainingRows, Credits: c.LentCopy != nil && !notebook, For: c.For, Here: c.Here,
		Test: test.Evidence, TestUnits: test.TestUnits(), InClass: c.HiddenTest.Offered != nil || c.HiddenTest.Taken != nil,
	})
	labels.AddRoutes(s, labelled)
	hiddentest.AddRoutes(s, test)
	evaluate.AddRoutes(s, exam, test, files)

	n.team.Refresh() // build a view with all that the add-ons have loaded from the disk
	test.StartMeasuring()
	n.addOns = addOnStatus{
		adoptNames: finder.Adopt, namesNote: finder.Note, labels: labelled.Labels,
		newTableNote: test.NewTableNotice, teamHasHandOut: test.IsHandedOut, handsOut: test.Offered != nil,
	}
	return nil
}

// addOnStatus is what the node asks of its add-ons when it joins, and for /members, /doctor and /privacy.
type addOnStatus struct {
	adoptNames     func(context.Context, *team.View)
	namesNote      func() (note string, adopted bool)
	labels         func() api.Labels
	newTableNote   func() string
	teamHasHandOut func() bool
	handsOut       bool
}

// noAddOns is the status of a node with Config.CoreOnly.
var noAddOns = addOnStatus{
	adoptNames:     func(context.Context, *team.View) {},
	namesNote:      func() (string, bool) { return "", false },
	labels:         func() api.Labels { return api.Labels{} },
	newTableNote:   func() string { return "" },
	teamHasHandOut: func() bool { return false },
}
