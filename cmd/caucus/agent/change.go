package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/advice"
	"caucus/node"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/server"
)

// A change is a request to change the node's settings.
type change struct {
	server.Change
	done chan error

	isReview bool // nothing is asked, but the node's team has changed
}

// errTableLeft aborts a settings change if a member first downloaded the table of --hand-out while the change was being
// prepared. The prepared change would treat rows as secret that the member has by now.
var errTableLeft = errors.New("a member has just downloaded your table. Try the change again")

// setup returns the callbacks behind GET and PATCH /settings. A PATCH that is still queued when ctx ends gets an error.
func (h *runner) setup(ctx context.Context, fixed string) server.Setup {
	now := func() api.Setup {
		shown := *h.shown.Load()
		shown.Progress = h.progress.Load()
		return shown
	}
	ask := func(asked server.Change) error {
		if !h.changing.TryLock() {
			return api.NewProblem(http.StatusLocked, "your node is busy with another change. Try again when that is done")
		}
		defer h.changing.Unlock()
		if asked.Seen != "" && asked.Seen != h.shown.Load().Revision {
			return api.NewProblem(http.StatusPreconditionFailed, "nothing was done, since your node has just been changed from elsewhere. Check its settings, and try again")
		}
		c := change{Change: asked, done: make(chan error, 1)}
		select {
		case h.changes <- c:
			return <-c.done
		case <-ctx.Done():
			return api.NewProblem(http.StatusServiceUnavailable, "your node is stopping. Restart it, and then change it")
		}
	}
	return server.Setup{Fixed: fixed, Now: now, Change: ask, Command: setCommand}
}

// watch prints status updates and applies changes from the web UI, until ctx ends or the node fails.
func (h *runner) watch(ctx context.Context) error {
	for {
		c, err := h.awaitChange(ctx)
		if c == nil {
			return err
		}
		if c.isReview {
			if err := h.followTeamChange(ctx); err != nil {
				return err
			}
			continue
		}
		h.progress.Store(&api.Progress{What: "reading"})
		asked := h.asked
		err = h.change(ctx, *c)
		// Prepare the change again. One retry is enough, since a table has only one first download.
		if errors.Is(err, errTableLeft) && h.node != nil {
			h.asked = asked
			err = h.change(ctx, *c)
		}
		h.progress.Store(nil)
		h.files.Use(h.plan.files()...)
		if _, hasStatus := errors.AsType[*api.Problem](err); err != nil && !hasStatus {
			h.Terminal.Say("\nNothing has changed: %v", err)
			err = api.NewProblem(http.StatusBadRequest, h.files.StripDir(err.Error()), advice.In(err)...)
		}
		c.done <- err
		if h.node == nil {
			return err
		}
	}
}

// change restarts the node with new settings. The old node runs until the new model is ready, and is restarted if the new
// node fails. If that restart fails too, h.node is nil.
func (h *runner) change(ctx context.Context, c change) error {
	sent := split.LastSent(h.folder)
	if !c.IsConfirmed {
		h.asked = ""
	}
	if err := h.renewBudget(c); err != nil {
		return err
	}
	next, err := h.prepare(ctx, c)
	if question, ok := errors.AsType[budgetQuestion](err); ok {
		h.offered = &question.budget
		return api.NewProblem(http.StatusConflict, question.Error())
	}
	if question, ok := errors.AsType[*split.ConfirmationError](err); ok {
		h.asked = question.Code
		return api.NewProblem(http.StatusConflict, question.Text+" Do you want that?")
	}
	h.asked = ""
	if err != nil {
		return err
	}
	if c.To.Join != nil {
		if err := h.node.CheckLinks(ctx, next.config); err != nil {
			return err
		}
	}
	if err := h.replace(ctx, next, sent); err != nil {
		return err
	}
	if err := h.reviewConsents(ctx); err != nil {
		return err
	}
	return h.owner.announce(ctx)
}

// replace stops the node, and starts it with another plan. sent is split.LastSent from before that was made.
func (h *runner) replace(ctx context.Context, next *plan, sent string) error {
	old := h.plan
	joins := next.Change.Typed.Has(settings.Join)
	next.Record = h.owner.record(next, next.config.Model.Card())
	// Its links have worked, or "caucus leave" has ended them. Beside a token file, their DNS names lead to new members.
	if !h.node.IsJoining() && old.config.Token == nil {
		old.config.Join = nil
	}
	if !joins && old.config.Join == nil {
		next.Record.Joining = nil
	}
	commit, clean, err := next.Record.Stage(h.folder)
	defer clean()
	if err != nil {
		return err
	}
	undoJoin := h.saveJoin(next.Record)
	if !joins {
		next.config.Join = old.config.Join
	}
	old.config.Admin = false // it has founded its team already, and may have left that since
	h.node.Close()
	if split.LastSent(h.folder) != sent {
		h.node, err = nil, errTableLeft
	} else if err = h.start(ctx, next); err == nil && joins {
		// CheckLinks has just passed. If joining fails now, the node reports it and retries.
		_ = awaitJoin(ctx, h.node, silenceTimeout)
		err = ctx.Err()
	}
	if err == nil {
		err = h.commit(next, commit)
	}
	if err != nil {
		next.config.HiddenTest.Gate.Decide(false)
		if h.node != nil {
			h.node.Close()
		}
		undoJoin()
		return errors.Join(err, h.start(ctx, old))
	}
	h.setPlan(next)
	return nil
}

// prepare builds the configuration and the model for a node with the changed settings, as Serve does for a command line.
func (h *runner) prepare(ctx context.Context, c change) (*plan, error) {
	typed, err := h.typedBy(c.To)
	if err != nil {
		return nil, err
	}
	if c.MustLast {
		if err := h.checkSet(typed); err != nil {
			return nil, err
		}
	}
	asked := settings.Change{FrontEnd: settings.API, Typed: typed}
	if err := h.owner.admit(asked); err != nil {
		return nil, err
	}
	asked.Typed = typed.Without(settings.Name) // --name selects the state directory, which stays
	last := settings.ReadLast(h.folder)
	last.Record = h.plan.Record
	last.Notes = nil
	last = resume.CancelJoin(h.folder, last, asked)
	request, err := h.checkTask(ctx, c, asked.Typed, last)
	if err != nil {
		return nil, err
	}
	_, asked.OtherTask = request.ChangesTask(last)
	asked.OtherPersons = typed.Has(settings.Data) && request.FindsOtherPersons(last)
	d := resume.Decide(h.folder, last, asked)
	if shown := typed.Without(settings.Join).Merge(d.Invited); !shown.IsEmpty() {
		h.Terminal.Say("\nChanging:%s", shown.Flags())
	}
	if d.Invited.Has(settings.Drop) && !d.Settings.HasTable() {
		d.Notes = append(d.Notes, "your team drops these columns, and so will your node: "+d.Invited.Text(settings.Drop))
	}
	d.Change.Typed = typed
	d.Settings.Yes = h.asked // the user agrees only to the warning that was shown last
	if !h.isChild {
		d.Record.Name = cmp.Or(typed.Name, h.node.Name())
		d.Record.KeepsName = d.Record.KeepsName || typed.Name != "" || !c.MustLast // a student tries many models
	}
	return h.nextPlan(ctx, d)
}

// nextPlan makes the plan for a change of the running node.
func (h *runner) nextPlan(ctx context.Context, d resume.Decision) (*plan, error) {
	if err := cmp.Or(h.folder.CheckReadable(), checkSavedNodes(h.Machine)); err != nil {
		return nil, err
	}
	if h.plan.suffices(d) {
		return h.reusePlan(ctx, d)
	}
	return h.remakePlan(ctx, d)
}

// remakePlan is makePlan for a running node. It fails if one of that node's files has changed, even during training.
func (h *runner) remakePlan(ctx context.Context, d resume.Decision) (*plan, error) {
	digests, err := h.plan.loaded.digests.Renew(d.Settings)
	if err != nil {
		return nil, err
	}
	p, err := h.makePlan(ctx, d, digests)
	if err != nil {
		return nil, err
	}
	_, err = h.plan.loaded.digests.Renew(d.Settings)
	return p, err
}

// checkSet refuses what "caucus set" cannot do.
func (h *runner) checkSet(typed settings.Settings) error {
	if target := h.plan.label; target != "" && typed.Drops(target) && !typed.Has(settings.Label) {
		return fmt.Errorf("%s is the target, so it cannot be dropped. Restart the node with another one first", target)
	}
	hasRows := h.plan.Settings.HasTable() || h.plan.Settings.HasFlowers() || h.node.CanTakeTable()
	if typed.Model != "" && !typed.Has(settings.Data) && !hasRows && !h.isChild {
		return fmt.Errorf("this node has no table to train %s on. Restart it with one: %s serve FILE", typed.Model, terminal.Program())
	}
	return h.plan.Stored.CheckLasting(typed, h.command)
}

// setCommand returns the "caucus set" command that changes a setting of the node at an address, or "" if there is none.
func setCommand(address, setting, value string) string {
	k := settings.Key(setting)
	if !slices.Contains(settings.KeysOf("set"), k) {
		return ""
	}
	return terminal.Program() + " set --node " + address + k.Flag(value)
}

// checkTask returns a change as a request, which tells whether the node would predict something else. It fails with a
// question if that, or a link, would leave something behind.
func (h *runner) checkTask(ctx context.Context, c change, typed settings.Settings, last *settings.Last) (request settings.Request, err error) {
	asked, err := h.configure(typed)
	if err != nil && c.To.Join != nil && !strings.Contains(*c.To.Join, "#join=") {
		return request, fmt.Errorf("%.60q is not a join link. Paste the whole line that you were sent, including #join=", *c.To.Join)
	} else if err != nil {
		return request, err
	}
	h.files.Use(slices.Concat(h.plan.files(), typed.Files())...)
	reading := h.Loader()
	reading.Progress = h.beginStep
	request = settings.Request{Given: typed, TaskOf: resume.TaskReader(reading)}
	if typed.Has(settings.Data) && typed.Data == "" && h.node.CanTakeTable() {
		err = h.node.FetchTable(ctx)
	} else if !c.IsConfirmed {
		if question := withInvited(h.leftBehind(ctx, request, asked.Join, last), h.invitedChanges(c, typed)); question != "" {
			err = api.NewProblem(http.StatusConflict, question)
		}
	}
	return request, err
}

// beginStep returns the callback for the progress of a step, which both the terminal and the web UI show.
func (h *runner) beginStep(what string) func(part float64) {
	draw := h.Terminal.Progress(what)
	return func(part float64) {
		h.progress.Store(&api.Progress{What: what, Part: part})
		draw(part)
	}
}

// leftBehind returns the question that the user must confirm if a change would cost the node its teammates or its labelled
// rows, by joining another team or by predicting something else. Otherwise it returns "".
func (h *runner) leftBehind(ctx context.Context, request settings.Request, links []identity.Link, last *settings.Last) string {
	var left []string
	switch n := len(last.Teammates); {
	case len(links) > 0 && h.node.Members(ctx).LinkOutdated: // a new link is the way back to them
	case n == 1:
		left = append(left, "your teammate "+last.Teammates[0].Name)
	case n > 1:
		left = append(left, fmt.Sprintf("your %d teammates", n))
	}
	teammates := strings.Join(left, "")
	if last.Labelled {
		left = append(left, "your labelled rows")
	}
	leadsAway := func(link identity.Link) bool {
		return cluster.Finder{Folder: h.folder}.IsForeign(node.LinkVariants(ctx, h.Machine, link)[0])
	}
	switch what := strings.Join(left, " and "); {
	case left == nil:
	case slices.ContainsFunc(links, leadsAway):
		warning := "This link leads to another team. "
		if teammates != "" {
			warning += "That may leave " + teammates + " behind. "
		}
		if last.Labelled && !last.Effective.Here {
			warning += "The new team gets the features of your labelled rows. "
		}
		if mayLeaveCopy(ctx, h.Machine, h.folder, links) {
			warning += copyStays + ". To take it back, first switch off lending while a teammate is online. "
		}
		return warning + "Join it anyway?"
	case request.LeavesTask(last):
		return fmt.Sprintf("Your node would no longer predict %s from the same features. That leaves %s behind. Change it anyway?", last.Task.Target, what)
	}
	return ""
}
