package host

import (
	"cmp"
	"context"
	"errors"

	"caucus/cluster"
	"caucus/cluster/session"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/groups"
	"caucus/node"
)

// A draft is a node whose model is open. assemble finishes it.
type draft struct {
	node.Config
	rows    []ml.Row // that the model of a notebook has learnt from, with all its columns
	notLent error    // why there is no copy, though one was asked for
}

// openOwn opens the model of a node with a state folder. It predicts in the way of its team.
func (h *Host) openOwn(ctx context.Context, config node.Config, model configs.Model) (draft, error) {
	if config.Here || config.MembersOnly {
		if err := config.Folder.Protect(); err != nil {
			return draft{}, err
		}
	}
	taken, err := h.followTeam(ctx, config, &model)
	if err != nil {
		return draft{}, err
	}
	if taken.Taken != nil && model.HandOut {
		return draft{}, terminal.UsageError("only %s can hand out this table. To hand out one of your own, name its file", taken.Taken.KeeperName)
	}
	if model.HandOut {
		defer h.lowerGCTarget()()
	}
	past, err := h.readHistory(config.Folder, model)
	if err != nil {
		return draft{}, err
	}
	d, err := h.openKeeper(ctx, config, model, past, len(config.Join) > 0 || cluster.HasMembers(config.Folder))
	if err != nil {
		return d, err
	}
	d.Contest.Takes, d.Contest.Taken = taken.Takes, taken.Taken
	h.showContest(d.Contest, config.Here)
	return d, nil
}

// Assemble finishes a node whose model is open already. Teammates get groups of at least leastRows rows, or none with 0.
func (h *Host) Assemble(config node.Config, leastRows int) node.Config {
	return h.assemble(draft{Config: config}, configs.Model{Groups: leastRows})
}

// assemble puts a node together. Each command that starts a node comes here, and so does the sheet of a node that
// has not started: it shows what the node would send.
func (h *Host) assemble(d draft, settings configs.Model) node.Config {
	d.Machine, d.Log = h.Machine, cmp.Or(d.Log, h.Log)
	d.Least, d.Version, d.Drop = settings.Groups, h.Version, settings.Drop
	if d.Table != nil {
		d.Drop = d.Table.Dropped // as the file spells them
	}
	card := d.Model.Card()
	switch {
	case settings.Groups <= 0:
	case d.rows != nil:
		d.Groups = groups.OfRows(card.Columns, len(d.rows), func(i int) ml.Row { return d.rows[i] }, settings.Groups)
	case d.Table != nil:
		d.Groups = groups.Of(d.Table, settings.Groups, card)
	}
	if card.TakesFile() { // looks say where its pictures lie, and nothing about how good it is
		d.Table = nil
	}
	return d.Config
}

// awaitJoin waits for the first try of a node to join. If that fails and the node tries on, problem says why.
func awaitJoin(ctx context.Context, n *node.Node) (problem, err error) {
	select {
	case problem = <-n.Joined():
	case <-ctx.Done():
	}
	if errors.Is(problem, session.ErrToken) {
		return nil, terminal.WithCode(terminal.ExitNotJoined, problem)
	}
	return problem, nil
}
