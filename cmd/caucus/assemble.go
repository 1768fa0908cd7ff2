package main

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"

	"caucus/cluster"
	"caucus/cluster/session"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/groups"
	"caucus/node"
	"caucus/node/contest"
	"caucus/node/exam/heldout"
	"caucus/node/lend"
)

// A source is the model of a node, and what comes with it.
type source struct {
	model   ml.Model
	table   *dataset.Table       // that it has learnt from, if that is known
	rows    []ml.Row             // the same from a notebook, with all columns of the model
	heldOut <-chan heldout.Given // a notebook sends its held-out votes when it has them
	copy    []byte               // to lend
	notLent error                // why there is no copy, though one was asked for

	contest contest.Config
	file    string // that has table; empty: that of the settings
	taken   string // the name of the member who has handed it out
}

// openOwn opens the model of a node with a state folder. It predicts in the way of its team.
func openOwn(ctx context.Context, config node.Config, model configs.Model) (source, error) {
	if config.Here || config.MembersOnly {
		if err := config.Folder.Protect(); err != nil {
			return source{}, err
		}
	}
	taken, err := followTeam(ctx, config, &model)
	if err != nil {
		return source{}, err
	}
	if taken.Taken != nil && model.HandOut {
		return source{}, usageError("only %s can hand out this table. To hand out one of your own, name its file", taken.Taken.KeeperName)
	}
	s, err := openKeeper(ctx, config, model, config.Folder.Path(contest.Dir), len(config.Join) > 0 || cluster.HasMembers(config.Folder))
	if s.contest.Takes, s.contest.Taken = taken.Takes, taken.Taken; taken.Taken != nil {
		s.taken = taken.Taken.KeeperName
	}
	if err == nil {
		showContest(s.contest, config.Folder.Path(contest.Dir), config.Here)
	}
	return s, err
}

// openSource fits, loads or connects to the model that the settings name. joins is as for openModel.
func openSource(ctx context.Context, settings configs.Model, joins bool) (s source, err error) {
	if s.model, s.table, err = openModel(ctx, settings, joins); err != nil {
		return s, err
	}
	if settings.Lend {
		s.copy, s.notLent = lend.Pack(s.model, settings.File)
	}
	return s, nil
}

// assemble puts a node together. Each command that starts a node comes here, and so does the sheet of a node that
// has not started: it shows what the node would send.
func assemble(config node.Config, s source, settings configs.Model) node.Config {
	config.Model, config.Table, config.Copy, config.Contest = s.model, s.table, s.copy, s.contest
	config.Least, config.Version, config.HeldOut = settings.Groups, version(), s.heldOut
	if file := cmp.Or(s.file, settings.Data.File); exists(file) {
		config.File, _ = filepath.Abs(file) // else it has none
	}
	if config.Drop = settings.Drop; s.table != nil {
		config.Drop = s.table.Dropped // as the file spells them
	}
	switch card := s.model.Card(); {
	case settings.Groups <= 0:
	case s.rows != nil:
		config.Groups = groups.OfRows(card.Columns, len(s.rows), func(i int) ml.Row { return s.rows[i] }, settings.Groups)
	case s.table != nil:
		config.Groups = groups.Of(s.table, settings.Groups, card)
	}
	if s.model.Card().TakesFile() { // looks say where its pictures lie, and nothing about how good it is
		config.Table = nil
	}
	return config
}

// awaitJoin waits for the first try of a node to join. If that fails and the node tries on, problem says why.
func awaitJoin(ctx context.Context, n *node.Node) (problem, err error) {
	select {
	case problem = <-n.Joined():
	case <-ctx.Done():
	}
	if errors.Is(problem, session.ErrToken) {
		return nil, &exitError{exitNotJoined, problem}
	}
	return problem, nil
}
