package host

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/fit"
	"caucus/node"
	"caucus/node/contest"
	"caucus/node/lend"
)

// AskTeam asks the first link that answers what its team predicts and hands out. The link is nil if none does.
func (h *Host) AskTeam(ctx context.Context, links []identity.Link) (_ *identity.Link, _ contest.Offer, err error) {
	for _, link := range links {
		for _, link := range node.Meanings(ctx, h.Machine, link) {
			offer, problem := contest.Ask(ctx, h.Machine, link)
			if err = cmp.Or(err, problem); problem == nil {
				return &link, offer, nil
			}
		}
	}
	return nil, contest.Offer{}, err
}

// followTeam gives a model what its team has chosen: a table if it has none, else the column to predict.
func (h *Host) followTeam(ctx context.Context, config node.Config, model *configs.Model) (c contest.Config, err error) {
	dir := config.Folder.Path(contest.Dir)
	c.Takes = model.Data.File+model.File+model.Upstream+model.LLM == ""
	if !c.Takes && (model.Data.File == "" || model.Label != "" && model.As != "") {
		return c, nil
	}
	link, offer, _ := h.AskTeam(ctx, config.Join) // joining says what is wrong
	token, _ := config.Folder.Token()
	staysInTeam := link == nil || link.Token == nil || *link.Token == token
	if !c.Takes {
		if staysInTeam {
			model.TeamLabels = configs.ReadLast(config.Folder.Path("")).TeamLabels()
		}
		if offer.Target != "" {
			model.TeamLabels = slices.Insert(model.TeamLabels, 0, offer.Target)
		}
		model.Team = cmp.Or(offer.As, model.Team)
		return c, nil
	}
	if old := contest.Taken(dir); old != nil && (staysInTeam || old.Target == offer.Target && offer.Digest == "") { // a removal changes the token
		c.Taken = old
	}
	if offer.Digest != "" && (c.Taken == nil || c.Taken.Digest != offer.Digest) {
		fmt.Fprintf(h.Terminal.Err, "Getting the table of %s ...\n", terminal.Clean(offer.KeeperName)) // it is no note for the page
		if t, err := contest.Take(ctx, h.Machine, *link); err == nil {
			c.Taken = t
		} else {
			h.Terminal.Say("Note: the table has not come: %v. Your node tries again when it runs", err)
		}
	}
	if c.Taken == nil {
		return c, nil
	}
	if model.DefaultKind && len(model.Params) == 0 {
		model.Kind = fit.Auto
	}
	h.Terminal.Say("It learns from the table that %s has handed out.", c.Taken.KeeperName)
	return c, learnFrom(c.Taken, dir, model)
}

// learnFrom makes a handed-out table that of a model.
func learnFrom(t *contest.Table, dir string, model *configs.Model) (err error) {
	if model.Label == "" || ml.ColumnKey(model.Label) == ml.ColumnKey(t.Target) {
		model.Label, model.Team = t.Target, t.As
	}
	model.IsForeign = true
	model.Data.File, err = t.Save(dir)
	return err
}

// openKeeper opens the model of a node, and with --hand-out or --test its test. dir is for package contest. joins is
// as for openModel.
func (h *Host) openKeeper(ctx context.Context, config node.Config, model configs.Model, dir string, joins bool) (d draft, err error) {
	d.Config = config
	c, whole := &d.Contest, &dataset.Table{}
	if model.HandOut {
		if c.Offered, c.Test, whole, err = h.split(config, model, dir); err != nil {
			return d, err
		}
		model.Data = configs.Data{IsQuiet: true}
		if err := learnFrom(c.Offered, dir, &model); err != nil {
			return d, err
		}
	}
	if d.Model, d.Table, err = h.openModel(ctx, model, joins); err != nil {
		return d, err
	}
	if model.Lend {
		d.Copy, d.notLent = lend.Pack(d.Model, model.File)
	}
	if exists(model.Data.File) {
		d.File, _ = filepath.Abs(model.Data.File) // else it has none
	}
	if d.Table != nil {
		d.Table.Dropped = append(d.Table.Dropped, whole.Dropped...)
		if model.Drop = d.Table.Dropped; whole.Units != nil && d.Table.Units == nil {
			h.Terminal.Say("Note: without the dropped columns, no model can tell which rows belong together. So believe only the board: the other figures look too good")
		}
	}
	if c.Test != nil {
		err = c.Test.Prepare(d.Model.Card())
	} else if model.Test != "" {
		c.Test, err = contest.OpenTest(ctx, model.Test, d.Model.Card(), model.Drop, c.Offered)
	}
	if least := max(contest.LeastRows, model.Groups); err == nil && c.Test != nil && c.Test.Len() < least {
		err = fmt.Errorf("it has only %s, so its board would give their answers away. It needs %d", terminal.Rows(c.Test.Len()), least)
	}
	if err != nil {
		return d, fmt.Errorf("the test cannot be used: %w", err)
	}
	return d, nil
}

// split divides the table of a model.
func (h *Host) split(config node.Config, model configs.Model, dir string) (_ *contest.Table, hidden *contest.Test, whole *dataset.Table, err error) {
	switch {
	case config.Here:
		return nil, nil, nil, terminal.UsageError("handing out gives rows to members, so it cannot go with keeping all rows here. Switch one off (--hand-out=false or --here=false)")
	case model.Data.File == "" || model.Data.File == configs.Flowers:
		return nil, nil, nil, terminal.UsageError("--hand-out needs a table of your own, such as: caucus serve credit.csv --label Status --hand-out")
	case model.File+model.Upstream+model.LLM != "" && model.Test == "":
		return nil, nil, nil, terminal.UsageError("your model may have learnt from the rows that --hand-out would hide. Name a test that it has not seen: --test FILE")
	}
	if whole, err = h.OpenTable(model.Data); err != nil {
		return nil, nil, nil, err
	}
	out, hidden, err := contest.Split(dir, contest.Source{
		File: model.Data.File, Sheet: model.Sheet, Whole: whole, Test: model.Test,
		HandOutTyped: model.HandOutTyped, DropTyped: model.DropTyped,
	})
	return out, hidden, whole, err
}

// showContest says which rows leave a node that keeps a test.
func (h *Host) showContest(c contest.Config, dir string, here bool) {
	if c.Offered == nil && contest.HasHandedOut(dir) {
		h.Terminal.Say("Note: your node no longer hands out, so no row is hidden from your own model. With --hand-out, the same test and its board come back")
	}
	if c.Test == nil {
		return
	}
	if h.Terminal.Notes(c.Test.Notes); c.Offered != nil {
		h.Terminal.Say("Note: rows leave this machine. Everybody who has your link gets %s of your table, with their answers", terminal.Rows(c.Offered.Rows))
		h.Terminal.Say("Note: they get these columns, also those that your model leaves out: %s. To keep some here: --drop", strings.Join(c.Offered.Columns[:min(50, len(c.Offered.Columns))], ", "))
	}
	if c.Test.EndsABoard(dir) {
		h.Terminal.Say("Note: this is another test than before, so its board begins empty. The earlier marks are in %s, and come back with their test", dir)
	}
	switch n := terminal.Rows(c.Test.Len()); {
	case c.Test.IsHidden:
		h.Terminal.Say("Note: the other %s are the hidden test. Members get them with the same columns, but their answers stay here", n)
	case here:
		h.Terminal.Say("Note: the %s of your test stay here, so only your model and lent copies are measured", n)
	default:
		h.Terminal.Say("Note: each member is asked about the %s of your test, and their answers stay here", n)
	}
	switch t := c.Offered; {
	case t == nil || c.Test.IsHidden:
	case t.Hidden == 0:
		h.Terminal.Say("Note: no row of your test was found in your table. If it has some, take them out: members would get their answers")
	default:
		h.Terminal.Say("Note: %s of your table look like rows of your test, and are not handed out. Edited rows can be missed", terminal.Rows(t.Hidden))
	}
}
