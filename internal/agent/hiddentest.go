package agent

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/advice"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/addon/hiddentest"
)

// AskTeam asks a team which column it predicts, and which training table it gives to members. It tries the join links in
// turn, and returns the first that answers, or nil.
func (h *Host) AskTeam(ctx context.Context, links []identity.Link) (_ *identity.Link, _ hiddentest.Offer, err error) {
	for _, link := range links {
		for _, link := range node.LinkVariants(ctx, h.Machine, link) {
			offer, problem := hiddentest.FetchOffer(ctx, h.Machine, link)
			if err = cmp.Or(err, problem); problem == nil {
				return &link, offer, nil
			}
		}
	}
	return nil, hiddentest.Offer{}, err
}

// followTeam completes the model's settings by asking the team. A node without data or a model downloads the training table
// that the team gives to members. A node with its own data finds out which column the team predicts.
func (h *Host) followTeam(ctx context.Context, config node.Config, model *settings.Model) (c hiddentest.Config, err error) {
	dir := config.Folder.Path(hiddentest.Dir)
	c.Takes = model.Data.File == "" && !model.IsPretrained()
	if !c.Takes && (model.Data.File == "" || model.Label != "" && model.As != "") {
		return c, nil
	}
	link, offer, _ := h.AskTeam(ctx, config.Join) // ignore the error: joining reports it later
	if link == nil {
		link, offer, _ = h.AskTeam(ctx, node.NearbyLinks(ctx, config))
	}
	if c.Takes && len(config.Join) == 0 { // the table may have changed while this node was off
		// Don't wait long: the teacher, who hands out the table, is often offline.
		briefly, cancel := context.WithTimeout(ctx, 2*time.Second)
		link, offer, _ = h.AskTeam(briefly, settings.TeacherLinks(config.Folder.Path("")))
		cancel()
	}
	token, _ := config.Folder.Token()
	staysInTeam := link == nil || link.Token == nil || *link.Token == token
	if !c.Takes {
		if staysInTeam {
			model.TeamLabels = settings.ReadLast(config.Folder.Path("")).TeamLabels()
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
	if old := hiddentest.Taken(dir); old != nil && (staysInTeam || old.Target == offer.Target && offer.Digest == "") {
		c.Taken, old.KeeperName = old, organiserName(old.Offer, offer, config.Folder)
	}
	// A student's node keeps its table as long as the member who handed it out (the organiser) is in the team. It switches to
	// another member's table only if the user has joined with that member's own link.
	isChosen := len(config.Join) > 0 && !offer.IsRelayed
	keepsTable := c.Taken != nil && offer.Keeper != c.Taken.Keeper && !isChosen && teammateName(c.Taken.Keeper, config.Folder) != ""
	if offer.Digest != "" && !keepsTable && (c.Taken == nil || c.Taken.Digest != offer.Digest) {
		fmt.Fprintf(h.Terminal.Err, "Downloading the table of %s ...\n", terminal.Clean(offer.KeeperName)) // terminal only, not the web page
		if t, err := hiddentest.Take(ctx, h.Machine, *link); err == nil {
			if edits := t.EditsSince(c.Taken); edits != "" {
				h.Terminal.Say("Note: %s has changed the table: %s", t.KeeperName, edits)
			}
			c.Taken = t
		} else {
			h.Terminal.Say("Note: downloading the table failed: %v. Your node retries once it runs", err)
		}
	}
	if c.Taken == nil {
		return c, nil
	}
	if model.DefaultKind && len(model.Params) == 0 {
		model.Kind = train.Auto
	}
	h.Terminal.Say("Training on the table that %s has handed out.", c.Taken.KeeperName)
	return c, learnFrom(c.Taken, dir, model)
}

// organiserName returns the newest known name of old.Keeper, the member who handed out the table that this node has.
func organiserName(old, now hiddentest.Offer, folder *state.Folder) string {
	if now.Keeper == old.Keeper {
		return now.KeeperName
	}
	return cmp.Or(teammateName(old.Keeper, folder), old.KeeperName)
}

// teammateName returns the name of a member of the node's team at its last run, or "".
func teammateName(id identity.ID, folder *state.Folder) string {
	for _, m := range settings.ReadLast(folder.Path("")).Teammates {
		if m.ID == string(id) {
			return m.Name
		}
	}
	return ""
}

// learnFrom saves t, the training table given to students, in dir, and makes it the model's training data.
func learnFrom(t *hiddentest.HandOut, dir string, model *settings.Model) (err error) {
	if model.Label == "" || ml.ColumnKey(model.Label) == ml.ColumnKey(t.Target) {
		model.Label, model.TeamAs = t.Target, t.As
	}
	model.IsForeign = true
	model.Data.File, err = t.Save(dir)
	return err
}

// A history is what a node remembers of its last start, and of its competitions: the hidden tests that it has run, each with a
// leaderboard.
type history struct {
	dir      string // the directory in which package hiddentest stores its files
	state    hiddentest.State
	dropped  []string          // the columns of --drop at the last start
	settings settings.Settings // those of the last start
	lent     []string          // the column names, if the last run lent a model trained on the whole table; else nil
}

// readHistory reads the history from a state directory. A damaged competition file is an error only with --hand-out or --test.
func (h *Host) readHistory(folder *state.Folder, model settings.Model) (past history, err error) {
	past.dir = folder.Path(hiddentest.Dir)
	past.state, err = hiddentest.Load(folder, settings.Written(folder))
	if !model.HandOut && model.Test == "" {
		if err != nil {
			h.Terminal.Say("Note: %v", err)
		}
		return past, nil
	}
	last := settings.ReadLast(folder.Path(""))
	past.settings = last.Effective
	past.dropped = strings.Split(last.Effective["drop"], ",")
	if last.Effective["lend"] == "true" && last.Effective["hand-out"] != "true" && len(last.Teammates) > 0 {
		past.lent = last.Task.Columns
	}
	return past, err
}

// commitContest saves the competition's state and the node's settings atomically. Until that succeeds, members get no training
// table, test rows or model copy from this node.
func commitContest(config node.Config, saveSettings func() error) (err error) {
	if state := config.HiddenTest.State; state.IsEmpty() {
		err = saveSettings()
	} else {
		err = state.Commit(config.Folder, settings.Written(config.Folder), saveSettings)
	}
	config.HiddenTest.Gate.Decide(err == nil)
	return err
}

// openModelAndTest opens a node's model and, with --hand-out or --test, its hidden test. Set joins if the node is in a team
// or about to join one. If the user must first confirm a change to the competition, the error is a *hiddentest.Question.
func (h *Host) openModelAndTest(ctx context.Context, d draft, model settings.Model, past history, joins bool) (_ draft, err error) {
	if model.NewContest && !model.HandOut && model.Test == "" {
		return d, terminal.UsageError("a new competition needs a test set. %w", advice.AddTest)
	}
	d.MinRows = model.Groups
	testSettings := hiddentest.Settings{HandOutTyped: model.HandOutTyped, NewContest: model.NewContest, Dropped: slices.Concat(past.dropped, model.Drop), HasLent: past.lent}
	var dropped []string // the dropped columns, spelled as in the original table
	var hasUnits bool
	if model.HandOut {
		whole, err := h.openWhole(d.Config, model)
		if err != nil {
			return d, err
		}
		dropped, hasUnits = whole.Dropped, whole.Units != nil
		if d.HiddenTest, err = h.handOut(ctx, whole, model, past.state, testSettings); err != nil {
			return d, err
		}
		keepsSplit := past.settings["hand-out"] == "true" && model.Test == "" && !model.NewContest
		if keepsSplit && whole.StatesPersons && model.Person != past.settings["person"] {
			h.Terminal.Say("Note: an existing hidden test keeps its rows, so it may split a person. A new competition would not (--new-contest)")
		}
		model.Data = settings.Data{IsQuiet: true, Ignore: model.Ignore, ID: model.ID, Person: model.Person}
		if err := learnFrom(d.HiddenTest.Offered, past.dir, &model); err != nil {
			return d, err
		}
	}
	if d.Model, d.Table, err = h.Loader().OpenModel(ctx, model, joins); err != nil {
		return d, err
	}
	if state.Exists(model.Data.File) {
		d.File, _ = filepath.Abs(model.Data.File) // ignore the error: File is optional
	}
	if d.Table != nil {
		d.Table.Dropped = append(d.Table.Dropped, dropped...)
		model.Drop = d.Table.Dropped
		lostPersons := model.Person != "" && !d.Table.StatesPersons
		if hasUnits && (d.Table.Units == nil || lostPersons) {
			h.Terminal.Say("Note: without the dropped columns, cross-validation cannot keep related rows together, so its scores are too optimistic. Trust only the leaderboard")
		}
	}
	h.addParentTable(&d, model.Drop)
	if err := h.openMailed(ctx, &d, model); err != nil {
		return d, err
	}
	if err := h.addRowIDs(&d, model); err != nil {
		return d, err
	}
	if err := h.addTest(ctx, &d, model, past.state, testSettings); err != nil {
		return d, err
	}
	err = h.applyExportPolicy(ctx, &d, model, past)
	return d, err
}

// addTest prepares the hidden test of d, if it has one, and updates the competition's state.
func (h *Host) addTest(ctx context.Context, d *draft, model settings.Model, old hiddentest.State, testSettings hiddentest.Settings) error {
	test, err := openTest(ctx, d.HiddenTest, model, d.Model.Card())
	if err != nil {
		return err
	}
	if !model.HandOut {
		testSettings.Learns = ml.Names(d.Model.Card().Columns)
		if !d.Here {
			testSettings.Test = test
		}
		if d.HiddenTest, err = h.changeContest(old, testSettings, model); err != nil {
			return err
		}
	}
	if test != nil {
		d.HiddenTest.Test, d.HiddenTest.State = test, d.HiddenTest.State.WithTest(test, model.NewContest, time.Now())
	}
	return nil
}

// openWhole checks that --hand-out fits the other flags, and reads the full table, before any test rows are split off.
func (h *Host) openWhole(config node.Config, model settings.Model) (*dataset.Dataset, error) {
	switch {
	case config.Here:
		return nil, terminal.UsageError("a node cannot both hand out its table and keep all rows on this machine. %w", advice.HandOutOrHere)
	case model.Data.File == "" || model.Data.File == settings.Flowers:
		return nil, terminal.UsageError("handing out needs a table of your own. %w", advice.NameHandOut)
	case model.IsPretrained() && model.Test == "":
		return nil, terminal.UsageError("your model may have been trained on the rows that would be held out, so it needs unseen rows. %w", advice.ChooseTestFile)
	}
	model.Ignore = nil // --ignore concerns only this node's model, and must not change which rows are hidden
	return h.Loader().OpenTable(model.Data)
}

// handOut splits the table into the rows that members get and the hidden test.
func (h *Host) handOut(ctx context.Context, whole *dataset.Dataset, model settings.Model, old hiddentest.State, testSettings hiddentest.Settings) (_ hiddentest.Config, err error) {
	if testSettings.Source, err = hiddentest.ReadSource(model.Data.File, model.Sheet, whole, model.Test); err != nil {
		return hiddentest.Config{}, err
	}
	testSettings.Dates = func() []float64 {
		if newest, _, _ := whole.Newest(); newest == nil {
			return nil
		}
		trial, err := h.Loader().FitModel(ctx, whole, model.Fit, train.Options{})
		if err != nil || trial.Card().Later == nil { // ignore err: fitting the real model will report it
			return nil
		}
		dates, _ := whole.Dates()
		return dates
	}
	return h.changeContest(old, testSettings, model)
}

// changeContest applies testSettings to the competition. If the user must confirm that first, it returns the question as an error.
func (h *Host) changeContest(old hiddentest.State, testSettings hiddentest.Settings, model settings.Model) (hiddentest.Config, error) {
	outcome, err := hiddentest.Change(old, testSettings)
	if err != nil {
		return hiddentest.Config{}, err
	}
	// A test file replaces the hidden rows, so these could be handed out. A command line does not stop to ask: they stay back.
	if question := outcome.News.Question(); question != nil && model.Test != "" && !model.HasDialog && !isAgreed(question, model.Yes) {
		testSettings.KeepsHidden = true
		if outcome, err = hiddentest.Change(old, testSettings); err != nil {
			return hiddentest.Config{}, err
		}
		if n := outcome.News.StillHidden; n > 0 && outcome.News.Question() == nil {
			h.Terminal.Say("Note: the %s of your earlier hidden test are still withheld. To hand them out, add --yes %s", ml.CountRows(n), question.Code)
		}
	}
	if question := outcome.News.Question(); question != nil {
		if !isAgreed(question, model.Yes) {
			return hiddentest.Config{}, question
		}
		h.Terminal.Say("Note: you have agreed to this: %s", question.Text)
	}
	h.Terminal.Notes(outcome.News.Notes())
	return hiddentest.Config{State: outcome.State, Offered: outcome.Offered, Test: outcome.Hidden, Edits: outcome.News.Edits}, nil
}

// isAgreed reports whether the value of --yes confirms the question.
func isAgreed(q *hiddentest.Question, yes string) bool {
	return q.Accepts(yes) || yes == settings.YesToAll
}

// openTest returns the prepared test of a node, or nil if it has none.
func openTest(ctx context.Context, c hiddentest.Config, model settings.Model, own ml.Card) (test *hiddentest.Test, err error) {
	switch test = c.Test; {
	case test != nil:
		err = test.Prepare(own)
	case model.Test != "":
		test, err = hiddentest.OpenTest(ctx, model.Test, own, model.Drop, c.Offered)
	default:
		return nil, nil
	}
	if minRows := max(hiddentest.MinRows, model.Groups); err == nil && test.Len() < minRows {
		err = fmt.Errorf("it has only %s, so the leaderboard would reveal their labels. It needs at least %d", ml.CountRows(test.Len()), minRows)
	}
	if err != nil {
		return nil, fmt.Errorf("the test set cannot be used: %w", err)
	}
	return test, nil
}

// showContest tells the owner of a hidden test which rows leave the machine.
func (h *Host) showContest(c hiddentest.Config, here bool) {
	if c.Test == nil {
		return
	}
	if h.Terminal.Notes(c.Test.Notes); c.Offered != nil {
		h.Terminal.Say("Note: rows leave this machine. Anyone with your join link gets %s of your table, with their labels", ml.CountRows(c.Offered.Rows))
		h.Terminal.Say("Note: they get these columns, including any that your model does not use: %s. %s",
			strings.Join(c.Offered.Columns[:min(50, len(c.Offered.Columns))], ", "), advice.WithholdColumn)
	}
	switch n := ml.CountRows(c.Test.Len()); {
	case c.Test.IsHidden:
		h.Terminal.Say("Note: the other %s are the hidden test. Members get them with the same columns, but without their labels", n)
	case here:
		h.Terminal.Say("Note: the %s of your test set stay here, so only your model and lent models are scored", n)
	default:
		h.Terminal.Say("Note: each member gets the %s of your test set, without their labels", n)
	}
	switch t := c.Offered; {
	case t == nil || c.Test.IsHidden && t.Withheld == 0:
	case c.Test.IsHidden:
		h.Terminal.Say("Note: members also don't get %s from an earlier test, or in the same group as a hidden row", ml.CountRows(t.Withheld))
	case t.Withheld == 0:
		h.Terminal.Say("Note: no test row was found in your table. If it has any, remove them: members would get their labels")
	default:
		h.Terminal.Say("Note: %s of your table match test rows, and are withheld. Edited rows may go undetected", ml.CountRows(t.Withheld))
	}
}
