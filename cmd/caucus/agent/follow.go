package agent

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/ml"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/note"
)

// AskTeam asks a team which column it predicts, and which training table it gives to members. It tries the join links in
// turn, and returns the first that answers, or nil.
func AskTeam(ctx context.Context, m *machine.Machine, links []identity.Link) (_ *identity.Link, _ split.Offer, err error) {
	for _, link := range cluster.ResponsiveFirst(ctx, m, links) {
		for _, link := range node.LinkVariants(ctx, m, link) {
			offer, problem := hiddentest.FetchOffer(ctx, m, link)
			if problem == nil {
				return &link, offer, nil
			}
			err = cmp.Or(err, problem)
		}
	}
	return nil, split.Offer{}, err
}

// How long a start waits to hear what its team predicts. A member knows that already, and only asks for news.
const (
	newcomerTimeout = 10 * time.Second
	memberTimeout   = 2 * time.Second
)

// awaitOffer returns the team's offer and the link that gave it, or nil. Joining reports a failure later.
func (b builder) awaitOffer(ctx context.Context, config node.Config, model spec, takesTable bool) (*identity.Link, split.Offer) {
	timeout := newcomerTimeout
	if resume.IsInTeamOf(config.Folder, model.Join) {
		timeout = memberTimeout
	}
	slow := time.AfterFunc(memberTimeout+time.Second, func() { fmt.Fprintln(b.stderr, "Waiting for the team to answer ...") })
	defer slow.Stop()
	ask := func(links []identity.Link) (*identity.Link, split.Offer) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		link, offer, _ := AskTeam(ctx, b.Machine, links)
		return link, offer
	}
	if takesTable && len(config.Join) == 0 { // the table may have changed while this node was off
		return ask(settings.OrganiserLinks(config.Folder))
	}
	start := time.Now()
	link, offer := ask(config.Join)
	hasTimedOut := time.Since(start) >= timeout // so would a search, which begins by calling the same address
	if link != nil || hasTimedOut {
		return link, offer
	}
	search, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return ask(node.NearbyLinks(search, config))
}

// followTeam completes the model's settings by asking the team. A node without data or a model downloads the training table
// that the team gives to members. A node with its own data finds out which column the team predicts.
func (b builder) followTeam(ctx context.Context, config node.Config, model *spec) (c hiddentest.Config, err error) {
	dir := config.Folder.Path(split.Dir)
	c.Takes = model.Data == "" && !model.IsPretrained()
	if !c.Takes && (model.Data == "" || model.Label != "" && model.As != "") {
		return c, nil
	}
	isOutdated := func(link identity.Link) bool { return cluster.IsOutdated(config.Folder, link) } // it may be a removed member's
	config.Join = slices.DeleteFunc(slices.Clone(config.Join), isOutdated)
	start := time.Now()
	link, offer := b.awaitOffer(ctx, config, *model, c.Takes)
	if link == nil {
		model.unanswered = time.Since(start)
	}
	token, _ := config.Folder.Token()
	staysInTeam := link == nil || link.Token == nil || *link.Token == token
	if !c.Takes {
		if staysInTeam {
			model.TeamLabels = model.last.TeamTargets()
		}
		if offer.Target != "" {
			model.TeamLabels = slices.Insert(model.TeamLabels, 0, offer.Target)
		}
		if model.Label == "" || offer.Target == "" || ml.ColumnKey(model.Label) == ml.ColumnKey(offer.Target) {
			model.TeamAs = cmp.Or(offer.As, model.TeamAs)
		}
		return c, nil
	}
	// Reuse the table downloaded earlier if the team is the same. A new token need not mean a new team, since removing a
	// member changes it. So also reuse the table if the team predicts the same column, and offers no table now.
	if old := split.LoadHandOut(dir); old != nil && (staysInTeam || old.Target == offer.Target && offer.Digest == "") {
		c.Taken = old
		old.KeeperName = organiserName(old.Offer, offer, config.Folder)
	}
	// A student's node keeps its table as long as the member who handed it out (the organiser) is in the team. It switches to
	// another member's table only if the user has joined with that member's own link.
	isChosen := len(config.Join) > 0 && !offer.IsRelayed
	keepsTable := c.Taken != nil && offer.Keeper != c.Taken.Keeper && !isChosen && teammateName(c.Taken.Keeper, config.Folder) != ""
	if offer.Digest != "" && !keepsTable && (c.Taken == nil || c.Taken.Digest != offer.Digest) {
		fmt.Fprintf(b.stderr, "Downloading the table of %s ...\n", terminal.Clean(offer.KeeperName))
		if t, err := hiddentest.FetchHandOut(ctx, b.Machine, *link); err == nil {
			if edits := t.EditsSince(c.Taken); edits != "" {
				b.Show(note.Notice("%s has changed the table: %s", t.KeeperName, edits))
			}
			c.Taken = t
		} else {
			b.Show(note.Notice("downloading the table failed: %v. Your node retries once it runs", err).Logged())
		}
	}
	if c.Taken == nil {
		return c, nil
	}
	if model.Source(settings.Model) == settings.Implied && len(model.Params) == 0 {
		model.Model = train.Auto
	}
	b.Show(note.Status("Training on the table that %s has handed out.", c.Taken.KeeperName).Logged())
	model.taken = c.Taken
	return c, learnFrom(c.Taken, dir, model)
}

// organiserName returns the newest known name of old.Keeper, the member who handed out the table that this node has.
func organiserName(old, now split.Offer, folder *state.Folder) string {
	if now.Keeper == old.Keeper {
		return now.KeeperName
	}
	return cmp.Or(teammateName(old.Keeper, folder), old.KeeperName)
}

// teammateName returns the name of a member of the node's team at its last run, or "".
func teammateName(id identity.ID, folder *state.Folder) string {
	for _, m := range settings.ReadLast(folder).Teammates {
		if m.ID == string(id) {
			return m.Name
		}
	}
	return ""
}

// learnFrom saves t, the training table given to students, in dir, and makes it the model's training data.
func learnFrom(t *split.HandOut, dir string, model *spec) (err error) {
	if model.Label == "" || ml.ColumnKey(model.Label) == ml.ColumnKey(t.Target) {
		model.Label = t.Target
		model.TeamAs = t.As
	}
	model.IsForeign = true
	model.Data, err = t.Save(dir)
	return err
}
