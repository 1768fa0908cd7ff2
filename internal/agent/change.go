package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/identity"
	"caucus/internal/advice"
	"caucus/internal/agent/loader"
	"caucus/internal/agent/resume"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/api"
	"caucus/node/server"
)

// A change is a request from the web UI to change the node's settings.
type change struct {
	to        api.Settings
	confirmed bool
	done      chan error
}

// errTableLeft aborts a settings change if a member first downloaded the table of --hand-out while the change was being
// prepared. The prepared change would treat rows as secret that the member has by now.
var errTableLeft = errors.New("a member has just downloaded your table. Try the change again")

// setup returns the callbacks behind GET and PATCH /settings. A PATCH that is still queued when ctx ends gets an error.
func (h *runner) setup(ctx context.Context) server.Setup {
	now := func() api.Setup {
		shown := *h.shown.Load()
		shown.Progress = h.progress.Load()
		return shown
	}
	ask := func(to api.Settings, confirmed bool) error {
		if !h.changing.TryLock() {
			return api.NewProblem(http.StatusLocked, "your node is busy with another change. Try again when that is done")
		}
		defer h.changing.Unlock()
		c := change{to, confirmed, make(chan error, 1)}
		select {
		case h.changes <- c:
			return <-c.done
		case <-ctx.Done():
			return api.NewProblem(http.StatusServiceUnavailable, "your node is stopping. Restart it, and then change it")
		}
	}
	return server.Setup{Now: now, Change: ask}
}

// watch prints status updates and applies changes from the web UI, until ctx ends or the node fails.
func (h *runner) watch(ctx context.Context) error {
	for {
		c, err := h.screen.watch(ctx, h.changes)
		if c == nil {
			return err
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
		if c.done <- err; h.node == nil {
			return err
		}
	}
}

// change restarts the node with new settings. The old node runs until the new model is ready, and is restarted if the new
// node fails. If that restart fails too, h.node is nil.
func (h *runner) change(ctx context.Context, c change) error {
	old, sent := h.plan, hiddentest.LastSent(h.selected.Folder)
	if !c.confirmed {
		h.asked = ""
	}
	next, err := h.prepare(ctx, c)
	if question, ok := errors.AsType[*hiddentest.Question](err); ok {
		h.asked = question.Code
		return api.NewProblem(http.StatusConflict, question.Text+" Do you want that?")
	}
	h.asked = ""
	if err != nil {
		return err
	}
	if err := h.node.CheckLinks(ctx, next.config); err != nil {
		return node.WithoutRetry(err)
	}
	card := next.config.Model.Card()
	resume.AddNames(next.next.Settings, next.config, card)
	commit, clean, err := next.next.Stage(h.selected.Folder, settings.TaskOf(card))
	defer clean()
	if err != nil {
		return err
	}
	if h.node.JoinProblem() == nil { // the node is not trying to join a team, so forget its invitation links
		old.config.Join = nil
	}
	if c.to.Join == nil {
		next.config.Join = old.config.Join
	}
	old.config.Admin = false // it has founded its team already, and may have left that since
	h.node.Close()
	if hiddentest.LastSent(h.selected.Folder) != sent {
		h.node, err = nil, errTableLeft
	} else if err = h.start(ctx, next); err == nil && c.to.Join != nil {
		awaitJoin(ctx, h.node) // CheckLinks has just passed; if joining fails now, the node reports it and retries
		err = ctx.Err()
	}
	if err == nil {
		err = commitContest(next.config, commit)
	}
	if err != nil {
		next.config.HiddenTest.Gate.Decide(false)
		if h.node != nil {
			h.node.Close()
		}
		err = errors.Join(err, h.start(ctx, old))
		h.screen.Node = h.node
		return err
	}
	if back := h.selected.Last.NoLongerDropped(next.next.AsLast(h.selected.Folder), card); back != nil {
		note := fmt.Sprintf("%s is no longer dropped, so others can see data about it", strings.Join(back, ", "))
		h.Terminal.Say("Note: %s", note)
		next.notes = append(next.notes, note)
	}
	h.setPlan(next)
	h.announce()
	return nil
}

// prepare builds the configuration and the model for a node with the changed settings, as Serve does for a command line.
func (h *runner) prepare(ctx context.Context, c change) (*plan, error) {
	var s Command
	flags := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	s.SettingFlags(flags)
	if err := h.setFlags(flags, c.to); err != nil {
		return nil, err
	}
	asked, err := h.configure(&s.node)
	if err != nil && c.to.Join != nil && !strings.Contains(*c.to.Join, "#join=") {
		return nil, fmt.Errorf("%.60q is not a join link. Paste the whole line that you were sent, including #join=", *c.to.Join)
	} else if err != nil {
		return nil, err
	}
	typed, last := settings.Given(flags), h.plan.next.AsLast(h.selected.Folder)
	h.files.Use(slices.Concat(h.plan.files(), s.model.With, []string{typed["data"], typed["test"]})...)
	reading := h.Terminal.With(terminal.Listener{Progress: h.setProgress})
	request := settings.Request{Given: typed, TaskOf: resume.TaskReader(reading, loader.LoadModel)}
	if data, isTyped := typed["data"]; isTyped && data == "" && h.node.CanTakeTable() {
		if err := h.node.FetchTable(ctx); err != nil {
			return nil, err
		}
	} else if question := h.leftBehind(ctx, request, asked.Join, last); question != "" && !c.confirmed {
		return nil, api.NewProblem(http.StatusConflict, question)
	}
	if len(typed) > 0 { // no flag is set if the change only joins a team or adopts its table; those print their own messages
		h.Terminal.Say("\nChange from the web UI:%s", resume.AsTyped(typed))
	}
	_, otherTask := request.ChangesTask(last)
	next, notes := last.Repeat(flags, typed, otherTask)
	if drop := pastedDrop.FindStringSubmatch(*cmp.Or(c.to.Join, new(""))); drop != nil && typed["drop"] == "" {
		notes = append(notes, "your team drops these columns, so exclude them when you upload your table: "+drop[1][1:])
	}
	next.Script, next.Name, next.KeepsName = last.Script, h.node.Name(), true
	if c.to.Name != nil && *c.to.Name != "" {
		next.Name = *c.to.Name
	}
	h.selected.Last, s.model.Yes = last, h.asked // like --yes CODE: the user agrees only to the warning that the web UI showed last
	s.model.HasDialog = c.to.Test != nil || c.to.HandOut != nil
	p, err := h.makePlan(ctx, &s, flags, next, typed, notes)
	if err == nil {
		p.typed = typed
	}
	return p, err
}

func (h *runner) setProgress(what string, part float64) {
	h.progress.Store(&api.Progress{What: what, Part: part})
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
	if last.Labelled {
		left = append(left, "your labelled rows")
	}
	leadsAway := func(link identity.Link) bool {
		token := node.LinkVariants(ctx, h.Machine, link)[0].Token
		return token != nil && *token != last.Token
	}
	switch what := strings.Join(left, " and "); {
	case left == nil:
	case slices.ContainsFunc(links, leadsAway):
		warning := "This link leads to another team. That may leave " + what + " behind. "
		if h.mayLeaveCopy(ctx, h.selected.Folder, links) {
			warning += copyStays + ". To take it back, first switch off lending while a teammate is online. "
		}
		return warning + "Join it anyway?"
	case request.LeavesTask(last):
		return fmt.Sprintf("Your node would no longer predict %s from the same features. That leaves %s behind. Change it anyway?", last.Task.Target, what)
	}
	return ""
}
