package export

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/addon/hiddentest/split"
)

// This file searches a model's training rows for those of a hidden test.

// newRowCheck returns Policy.checkRows. It postpones the search for a node that may never make a copy.
func (r *Request) newRowCheck(ctx context.Context) (func() error, error) {
	searchLater := func() error {
		later := *r // only consent at the start is saved
		later.Test.WasHandedOut = false
		refusal, question := later.search(context.WithoutCancel(ctx))
		return cmp.Or(question, refusal)
	}
	if !r.Lend && r.Consent.Code == "" && r.Model.Rows == nil {
		return searchLater, nil
	}
	refusal, question := r.search(ctx)
	switch {
	case question != nil:
		return nil, question
	case refusal != nil:
		return func() error { return refusal }, nil
	}
	return r.whenTestsChange(searchLater), nil
}

// whenTestsChange returns a function that repeats a check that has passed, whenever another of the user's nodes has
// changed its hidden test, or begins to share it.
func (r *Request) whenTestsChange(check func() error) func() error {
	testsVersion := func() (version string) {
		for _, n := range r.otherNodes() {
			version += fmt.Sprintln(fileVersion(n.Files.Path(split.StateFile)), r.sharedTest(n))
		}
		return version
	}
	var mu sync.Mutex
	var err error
	checked := testsVersion()
	return func() error {
		mu.Lock()
		defer mu.Unlock()
		if now := testsVersion(); now != checked {
			checked = now
			err = check()
		}
		return err
	}
}

// search returns a refusal if the model is trained on rows that one of the user's nodes withholds, unless the user has
// agreed to share it. A teacher who begins to lend such a model to her own class gets a question instead.
func (r *Request) search(ctx context.Context) (refusal, question error) {
	own := &r.Test.State
	for _, n := range r.Nodes() {
		contest, err := r.stateOf(n)
		if err != nil && n.HandsOut {
			refusal = err
		}
		rows := r.countHidden(ctx, contest, n)
		if rows == 0 {
			continue
		}
		q := contest.ExportConfirmation(n.Name, rows)
		switch {
		case slices.Contains(own.Copies, q.Code):
		case r.Consent.Code == q.Code, r.Consent.ToAll && r.Lend:
			own.Copies = append(slices.Clip(own.Copies), q.Code)
			r.Note(q.Text)
		case r.mayAsk(n):
			return nil, q
		default:
			const text = "nothing is lent or exported. %s Retrain without these rows. " +
				"To agree, start or export again in a terminal or a notebook, with --yes %s"
			refusal = fmt.Errorf(text, q.Text, q.Code)
		}
	}
	return refusal, nil
}

// CheckSample returns an error if the training rows must not be sent, because one of the user's nodes withholds some.
// Consent to a copy of the model does not cover the rows.
func (r Request) CheckSample(ctx context.Context) error {
	r.Lend = true // a test counts even before the node has teammates
	for _, n := range r.Nodes() {
		contest, err := r.stateOf(n)
		if err != nil && n.HandsOut {
			return err
		}
		if rows := r.countHidden(ctx, contest, n); rows > 0 {
			return fmt.Errorf("your table has %s of a hidden test, of now or earlier. Use a table without them", ml.CountRows(rows))
		}
	}
	return nil
}

// mayAsk reports whether a question about the hidden test of n may stop the start.
func (r *Request) mayAsk(n Node) bool {
	wasLending := n.Lends && n.Data == r.Model.File && !r.Test.WasHandedOut
	beginsToLend := n.IsSelf && r.Lend && !wasLending
	mayStop := r.Test.State.Tables != nil || r.Consent.HasDialog // --test alone stops no script
	return beginsToLend && mayStop && r.Consent.Code == ""       // --yes can answer only one question
}

// countHidden returns how many of the model's training rows the competition of node n withholds. It returns 0 if the
// training rows are unknown, as for an ONNX file without --data.
func (r *Request) countHidden(ctx context.Context, contest split.State, n Node) (count int) {
	m := r.Model
	card := m.Card()
	test := r.sharedTest(n)
	hasTest := contest.Tables != nil || test != ""
	if !hasTest || card.IsImageModel() {
		return 0
	}
	if contest.File == "" { // the table is not recorded, so take that of the settings
		contest.File = n.Data
		contest.Sheet = n.Sheet
	}
	features := ml.Names(card.Columns)
	hasFingerprints := ml.IsBuiltIn(m.Model)
	if hasFingerprints && m.IsLoaded && contest.HasTableLike(features) && isRegular(contest.File) {
		if rows, err := split.FindTrainingRows(ctx, m.Model, contest.File, contest.Sheet); err == nil {
			count = contest.CountHidden(rows)
		}
	}
	var rows split.TrainingRows
	switch {
	case m.Rows != nil:
		rows = split.NewTrainingRows(features, len(m.Rows), func(i int) ml.Row { return m.Rows[i] })
		rows.Total = card.Rows
	case m.Table == nil || m.IsHandedOut: // the class has a handed-out table anyway
		return count
	case test != "" && m.Sheet == "" && r.IsSameFile(m.File, test):
		return m.Table.Len()
	default:
		rows = m.tableRows()
		rows.IsSource = r.IsSameFile(m.File, contest.File) && m.Sheet == contest.Sheet
	}
	return max(count, contest.CountHidden(rows), contest.CountInTest(rows, test))
}

// limitsOfOwnNodes returns Policy.maxRows. Another node of the user may have lent its model before this node's hidden
// test began. A copy has no row fingerprints, so the evidence is that node's table, or else its number of rows.
func (r *Request) limitsOfOwnNodes() map[identity.ID]int {
	if r.Test.Test == nil {
		return nil
	}
	contest := r.Test.State
	limits := map[identity.ID]int{}
	for _, n := range r.otherNodes() {
		secrets, err := state.Peek(n.Files.Path(""))
		other, _ := split.Peek(n.Files) // ignore the error: then the user has agreed to nothing
		if err != nil || hasAgreed(other, contest) {
			continue
		}
		id := secrets.Key.ID()
		if r.Test.Offered != nil && r.Model.Table != nil {
			limits[id] = r.Model.Table.Len()
		}
		if !n.Lends || other.HandsOut || !isRegular(n.Data) {
			continue
		}
		rows, err := split.ReadTrainingRows(n.Data, n.Sheet)
		if err != nil {
			continue
		}
		if count := max(contest.CountHidden(rows), contest.CountInTest(rows, r.Test.File)); count > 0 {
			limits[id] = 0
			const text = "the table of your node %s has %s of this hidden test, so its lent model is not passed on. " +
				"To withdraw the copies that members have already, restart it without lending (--lend=false)"
			r.Note(fmt.Sprintf(text, n.Name, ml.CountRows(count)))
		}
	}
	return limits
}

// hasAgreed reports whether the user has agreed that the lender's model leaves with hidden rows of the contest.
func hasAgreed(lender, contest split.State) bool {
	return slices.Contains(lender.Copies, contest.ExportConfirmation("", 0).Code)
}
