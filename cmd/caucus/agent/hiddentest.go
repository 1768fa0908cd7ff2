package agent

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/note"
)

// A history is what a node remembers of its last start, and of its competitions: the hidden tests that it has run, each with a
// leaderboard.
type history struct {
	dir      string // the directory in which package split stores its files
	state    split.State
	settings settings.Settings // those of the last start
	lent     []string          // the column names, if the last run lent a model trained on the whole table; else nil
}

// readHistory reads the history from a state directory. A damaged competition file is an error only with --hand-out or --test.
func (b builder) readHistory(folder *state.Folder, model spec) (past history, err error) {
	past.dir = folder.Path(split.Dir)
	past.state, err = split.Load(folder, settings.Written(folder))
	if !model.HandOut && model.Test == "" {
		if err != nil {
			b.Show(note.Notice("%v", err).Logged())
		}
		return past, nil
	}
	last := model.last
	past.settings = last.Effective
	if last.Effective.Lend && !last.Effective.HandOut && len(last.Teammates) > 0 {
		past.lent = last.Task.Columns
	}
	return past, err
}

// openModelAndTest opens a node's model and, with --hand-out or --test, its hidden test. Set joins if the node is in a team
// or about to join one. If the user must first confirm a change to the competition, the error is a
// *split.ConfirmationError. The next step is applyExportPolicy.
func (b builder) openModelAndTest(ctx context.Context, d draft, model spec, past history, joins bool) (_ draft, err error) {
	if err := checkNewContest(model); err != nil {
		return d, err
	}
	testSettings := split.Settings{HandOutTyped: model.given.HandOut, NewContest: model.NewContest, Dropped: slices.Concat(past.settings.Drop, model.Drop), HasLent: past.lent}
	var dropped []string // the dropped columns, spelled as in the original table
	var absent []string  // the names in --drop that it lacks
	var hasUnits, hasPersons bool
	if model.HandOut {
		whole, err := b.openWhole(d.Config, model)
		if err != nil {
			return d, err
		}
		dropped = whole.Dropped
		hasUnits = whole.Units != nil
		hasPersons = whole.Persons != nil
		if d.HiddenTest, err = b.handOut(ctx, whole, model, past.state, testSettings); err != nil {
			return d, err
		}
		keepsSplit := past.settings.HandOut && model.Test == "" && !model.NewContest
		if keepsSplit && hasPersons && model.Person != past.settings.Person {
			const text = "an existing hidden test keeps its rows, so it may split a person. " +
				"A new competition would not (--new-contest)"
			b.Show(note.Notice(text).Logged())
		}
		absent = whole.NotDropped
		model.Spec = loader.Spec{Settings: model.Without(settings.Label, settings.As, settings.Sheet, settings.Drop), IsQuiet: true}
		if err := learnFrom(d.HiddenTest.Offered, past.dir, &model); err != nil {
			return d, err
		}
	}
	if d.Model, d.Table, err = b.openWithFallback(ctx, model, joins); err != nil {
		return d, err
	}
	if state.Exists(model.Data) {
		d.File, _ = filepath.Abs(model.Data) // ignore the error: File is optional
	}
	if d.Table != nil {
		d.Table.Dropped = append(d.Table.Dropped, dropped...)
		d.Table.NotDropped = append(d.Table.NotDropped, absent...)
		model.Drop = slices.Concat(d.Table.Dropped, d.Table.NotDropped)
		lostPersons := hasPersons && d.Table.Persons == nil
		if hasUnits && (d.Table.Units == nil || lostPersons) {
			const text = "without the dropped columns, cross-validation cannot keep related rows together, " +
				"so its scores are too optimistic. Trust only the leaderboard"
			b.Show(note.Notice(text).Logged())
		}
	}
	if err := b.openMailed(ctx, &d, model); err != nil {
		return d, err
	}
	if err := b.restrict(&d, model); err != nil {
		return d, err
	}
	d.addExtremes()
	if parser, ok := d.Model.(ml.DateParser); ok {
		d.Model = parser.WithDatesOf(d.parent.rows)
	}
	if err := checkID(&d, model); err != nil {
		return d, err
	}
	model = model.forModel(d.Model.Card())
	if err := checkNewContest(model); err != nil { // its test may have lapsed
		return d, err
	}
	if err := b.addTest(ctx, &d, model, past.state, testSettings); err != nil {
		return d, err
	}
	err = b.addExportPolicy(ctx, &d, model, past)
	return d, err
}

func checkNewContest(model spec) error {
	if model.NewContest && !model.HandOut && model.Test == "" {
		return terminal.UsageError("a new competition needs a test set. %w", advice.AddTest)
	}
	return nil
}

// addTest prepares the hidden test of d, if it has one, and updates the competition's state.
func (b builder) addTest(ctx context.Context, d *draft, model spec, old split.State, testSettings split.Settings) error {
	test, err := openTest(ctx, d.HiddenTest, model, d.Model.Card())
	if err != nil {
		return err
	}
	if !model.HandOut {
		testSettings.Learns = ml.Names(d.Model.Card().Columns)
		if !d.Here {
			testSettings.Test = test
		}
		if d.HiddenTest, err = b.changeContest(old, testSettings, model); err != nil {
			return err
		}
	}
	if test != nil {
		d.HiddenTest.Test = test
		d.HiddenTest.State = d.HiddenTest.State.WithTest(test, model.NewContest, time.Now())
	}
	return nil
}

var errHandOutHere = terminal.UsageError(
	"a node cannot both hand out its table and keep all rows on this machine. %w", advice.HandOutOrHere)

// openWhole checks that --hand-out fits the other flags, and reads the full table, before any test rows are split off.
func (b builder) openWhole(config node.Config, model spec) (*dataset.Dataset, error) {
	switch {
	case config.Here:
		return nil, errHandOutHere
	case !model.HasTable():
		return nil, terminal.UsageError("handing out needs a table of your own. %w", advice.NameHandOut)
	case model.IsPretrained() && model.Test == "":
		return nil, terminal.UsageError("your model may have been trained on the rows that would be held out, so it needs unseen rows. %w", advice.ChooseTestFile)
	}
	model.Ignore = nil // --ignore concerns only this node's model, and must not change which rows are hidden
	return b.OpenTable(model.Spec)
}

// handOut splits the table into the rows that members get and the hidden test.
func (b builder) handOut(ctx context.Context, whole *dataset.Dataset, model spec, old split.State, testSettings split.Settings) (_ hiddentest.Config, err error) {
	if testSettings.Source, err = split.ReadSource(model.Data, model.Sheet, whole, model.Test); err != nil {
		return hiddentest.Config{}, err
	}
	old, testSettings.FormerTarget = migrate.HiddenTest(old, whole, testSettings.Source)
	testSettings.Others = b.otherTests(model)
	testSettings.Dates = func() []float64 {
		if newest, _, _ := whole.Newest(); newest == nil {
			return nil
		}
		dates, _ := whole.Dates()
		if order := train.FindTimeOrder(ctx, whole); order != nil && order.FollowsDates {
			return dates
		}
		trial, err := b.FitModel(ctx, whole, model.Settings, train.Options{})
		if err != nil || trial.Card().Later == nil { // ignore err: fitting the real model will report it
			return nil
		}
		return dates
	}
	return b.changeContest(old, testSettings, model)
}

// otherTests returns the hidden tests of the user's other nodes.
func (b builder) otherTests(model spec) (tests []split.OtherTest) {
	for _, n := range exportNodes(b.Machine, model.last) {
		contest, _ := split.Peek(n.Files) // that node reports a damaged file, in which no row can be recognised
		if n.IsSelf || contest.IsEmpty() {
			continue
		}
		test := split.OtherTest{Node: n.Name, State: contest, IsSameFile: settings.IsSameFile(model.Data, contest.File)}
		if n.HasTeam {
			test.File = n.Test
		}
		tests = append(tests, test)
	}
	return tests
}

// changeContest applies testSettings to the competition. If the user must confirm that first, it returns the question as an error.
func (b builder) changeContest(old split.State, testSettings split.Settings, model spec) (hiddentest.Config, error) {
	outcome, err := split.Change(old, testSettings)
	if err != nil {
		return hiddentest.Config{}, err
	}
	// A test file replaces the hidden rows, so these could be handed out. A command line does not stop to ask: they stay back.
	if question := outcome.Impact.Confirmation(); question != nil && model.Test != "" && !model.hasDialog() && !isAgreed(question, model.Yes) {
		testSettings.KeepsHidden = true
		if outcome, err = split.Change(old, testSettings); err != nil {
			return hiddentest.Config{}, err
		}
		if n := outcome.Impact.StillHidden; n > 0 && outcome.Impact.Confirmation() == nil {
			const text = "the %s of your earlier hidden test are still withheld. To hand them out, add --yes %s"
			b.Show(note.Notice(text, ml.CountRows(n), question.Code).Logged())
		}
	}
	if question := outcome.Impact.Confirmation(); question != nil {
		if !isAgreed(question, model.Yes) {
			return hiddentest.Config{}, question
		}
		agreement := "you have agreed"
		if model.isPreview {
			agreement = "the report assumes that you agree"
		}
		b.Show(note.Notice("%s to this: %s", agreement, question.Text))
	}
	b.Show(note.Warnings(outcome.Impact.Notes()...)...)
	return hiddentest.Config{State: outcome.State, Offered: outcome.Offered, Test: outcome.Hidden, Edits: outcome.Impact.Edits}, nil
}

// isAgreed reports whether the value of --yes confirms the question.
func isAgreed(q *split.ConfirmationError, yes string) bool {
	return yes == q.Code || yes == settings.YesToAll
}

// openTest returns the prepared test of a node, or nil if it has none.
func openTest(ctx context.Context, c hiddentest.Config, model spec, own ml.Card) (test *split.Test, err error) {
	test = c.Test
	switch {
	case test != nil:
		err = test.Prepare(own)
	case model.Test != "":
		test, err = split.OpenTest(ctx, model.Test, own, model.Drop, c.Offered)
	default:
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("the test set cannot be used: %w", err)
	}
	return test, checkTestSize(test, model.Groups)
}

// checkTestSize refuses a test with too few rows for the value of --groups. test may be nil.
func checkTestSize(test *split.Test, groups int) error {
	minRows := max(split.MinRows, groups)
	if test == nil || test.Len() >= minRows {
		return nil
	}
	const text = "the test set cannot be used: it has only %s, so the leaderboard would reveal their labels. " +
		"It needs at least %d"
	return fmt.Errorf(text, ml.CountRows(test.Len()), minRows)
}
