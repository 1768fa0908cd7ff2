package node

import (
	"context"
	"slices"
	"sync"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/ml"
	"caucus/ml/metric"
	"caucus/node/addon/batch"
	"caucus/node/addon/evaluate"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/addon/hiddentest/student"
	"caucus/node/addon/hiddentest/tries"
	"caucus/node/addon/labels"
	"caucus/node/addon/lend"
	"caucus/node/addon/pack"
	"caucus/node/addon/uploads"
	"caucus/node/api"
	"caucus/node/model/upstream/naming"
	"caucus/node/names"
	"caucus/node/privacy"
	"caucus/node/scoring"
	"caucus/node/scoring/heldout"
	"caucus/node/server"
	"caucus/node/team"
)

// startAddOns starts the optional features in node/addon, and connects them with each other and with scoring. Each
// registers its own HTTP routes and message topics, and keeps its own files.
func (n *Node) startAddOns(c Config, s *server.Server) error {
	files := c.Uploads
	if files == nil {
		files = uploads.Open(c.Machine, c.Folder)
	}
	uploads.Start(s, files)
	uploadReader := batch.Start(s, files)
	pack.Start(s, pack.Own{File: c.LentFile, Refusal: c.NotLent}, c.Policy)
	finder := names.Start(s.Team, cluster.HasMembers(n.folder) && !slices.ContainsFunc(c.Join, n.finder.IsForeign))
	countSent := func(to identity.ID, votes int) { s.Sent.Add(to, api.SentHeldOut, votes) }
	heldOut := heldout.Start(s.Team, heldout.Config{Table: c.Table, Given: c.HeldOut, Sent: countSent, RowIDs: c.RowIDs})
	s.IsOverlap = heldOut.IsOverlap
	holders, err := lend.Start(s, c.lendConfig(heldOut))
	if err != nil {
		return err
	}
	labelled, err := labels.Start(s, c.labelsConfig(), uploadReader)
	if err != nil {
		return err
	}
	c.HiddenTest.MayHandOut = n.consent.MayHandOut
	test, err := hiddentest.Start(s, c.HiddenTest)
	if err != nil {
		return err
	}
	student.Start(s, student.Config{Taken: test.Taken, Table: c.Table})
	tries.Start(s, tries.Config{Table: c.Table, FileDigest: c.FileDigest, Taken: test.Taken, Params: c.Params, Gate: test.Gate})
	evaluator := scoring.Start(s.Team, c.scoringConfig(heldOut, labelled, test))
	s.OnRound = append(s.OnRound, evaluator.OnRound)
	s.OnAwait = append(s.OnAwait, evaluator.SkipDebounce)
	evaluate.Start(s, evaluator, test.Board, uploadReader, c.ReportsGain(c.MinRows))

	n.team.Refresh() // update the team's snapshot (View) with what the add-ons have loaded from disk
	test.StartMeasuring()
	n.addOns = addOnStatus{
		overBaseline:   heldOut.OverBaseline,
		adoptNames:     finder.Adopt,
		namesNote:      finder.Note,
		labels:         labelled.Labels,
		mayHoldCopy:    holders.Has,
		newTableNote:   test.NewTableNotice,
		teamHasHandOut: test.IsHandedOut,
		fetchTable:     test.FetchTable,
		handsOut:       test.Offered != nil,
	}
	if test.Taken != nil {
		n.addOns.teacher = test.Taken.Keeper
	}
	monitorModelServer(n.team)
	return nil
}

// keepsTest reports whether the node has a hidden test, or an earlier one that it may use again.
func (c Config) keepsTest() bool {
	return c.HiddenTest.Test != nil || split.HasKeptATest(c.Folder.Path(split.Dir))
}

// isRemoteStudent reports whether the node was trained on a teacher's table (--hand-out), and reaches the other members
// through a tunnel.
func (c Config) isRemoteStudent() bool {
	urls := cluster.MemberURLs(c.Folder)
	for _, link := range c.Join {
		urls = append(urls, link.URL)
	}
	return c.HiddenTest.Taken != nil && slices.ContainsFunc(urls, reach.IsTunnel)
}

func (c Config) labelsConfig() labels.Config {
	config := labels.Config{
		Target:      ml.ColumnKey(c.Model.Card().Target),
		From:        c.LabelsFrom,
		Drop:        slices.Clone(c.Drop),
		Persons:     c.personColumns(),
		FormerNames: c.FormerNames(),
		Here:        c.Here,
		KeepsTest:   c.keepsTest(),
	}
	columns := c.Model.Card().Columns
	config.Width = len(columns)
	if !naming.IsNumbered(columns) {
		config.Columns = ml.Names(columns)
	}
	if c.Table == nil {
		return config
	}
	config.Columns = append(config.Columns, c.Table.Ignored...)
	config.CommonestShare = sync.OnceValue(c.Table.CommonestShare)
	for former, name := range c.Table.FormerNames {
		if slices.Contains(c.Drop, name) { // a stored row may have kept the former names
			config.Drop = append(config.Drop, former)
		}
	}
	return config
}

// personColumns returns the stated or recognised person column, and the features that identify persons.
func (c Config) personColumns() (p privacy.PersonColumns) {
	p.Names = append(slices.Clone(c.Persons.Features), c.Person)
	features := ml.Names(c.Model.Card().Columns)
	if t := c.Table; t != nil {
		p.Names = slices.Concat(p.Names, t.Identifying, []string{t.PersonsFrom()})
		features = ml.Names(t.WithIgnored().Columns)
	}
	p.Names = slices.DeleteFunc(p.Names, func(name string) bool { return name == "" })
	p.Others = slices.DeleteFunc(features, func(name string) bool { return ml.FindName(p.Names, name) >= 0 })
	return p
}

func (c Config) lendConfig(heldOut *heldout.Votes) lend.Config {
	return lend.Config{
		File: c.LentFile, Refusal: c.NotLent, MaySend: c.HiddenTest.Gate.Wait,
		HeldOut: heldOut, Mailed: c.Mailed, Policy: c.Policy,
	}
}

func (c Config) scoringConfig(heldOut *heldout.Votes, labelled *labels.Store, test *hiddentest.Contest) scoring.Config {
	config := scoring.Config{
		Table:    c.Table,
		HeldOut:  heldOut,
		File:     c.File,
		Labelled: labelled.TrainingRows,
		Credits:  c.lendsModel() && ml.PropertiesOf(c.Model).InProcess,
		For:      c.For,
		Here:     c.Here,
		InClass:  test.Offered != nil || test.Taken != nil,
		Sending: scoring.Sending{
			IsOn:       c.SendsRows,
			Withheld:   c.withheldFeatures(),
			Wait:       c.HiddenTest.Gate.Wait,
			IsOutdated: c.IsTableOutdated,
		},
	}
	if test.Test != nil {
		config.Test = test.Board.Scorekeeper
	}
	return config
}

// addOnStatus holds the add-ons' callbacks, which the node uses to join a team and to answer /members, /doctor and
// /privacy.
type addOnStatus struct {
	overBaseline   func() (_ metric.Lead, ok bool)
	adoptNames     func(context.Context, *team.View)
	namesNote      func() (note string, adopted bool)
	labels         func() api.Labels
	mayHoldCopy    func(identity.ID) bool
	newTableNote   func() string
	teamHasHandOut func() bool
	fetchTable     func(context.Context) error
	handsOut       bool
	teacher        identity.ID // the member whose handed-out table this node is trained on
}

// WithheldLabels returns how many labelled rows await the user's consent to be sent.
func (n *Node) WithheldLabels() int { return n.addOns.labels().Withheld }

// HandsOut reports whether this node gives a training table to its teammates (--hand-out).
func (n *Node) HandsOut() bool { return n.addOns.handsOut }

// CanTakeTable reports whether a teammate offers a training table for this node to download.
func (n *Node) CanTakeTable() bool { return !n.HandsOut() && n.addOns.teamHasHandOut() }

// FetchTable downloads the handed-out table for the next start. Call it only if CanTakeTable is true.
func (n *Node) FetchTable(ctx context.Context) error { return n.addOns.fetchTable(ctx) }
