// Package export decides which copies of a model may leave a node. Lending, "caucus export", "caucus pack" and Python's
// node.save all ask its [Policy], which tests/export_policy_test.go enforces.
//
// A copy must reveal no dropped column, no category that a stated --groups hides, and no labels of a hidden test. The
// search for hidden rows can prove that a model is trained on them, but not that it is clean: see [Policy.Warnings].
package export

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"caucus/cluster/identity"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api/shell"
	"caucus/node/privacy"
)

// A Policy decides which copies may leave a node. The zero value allows everything.
type Policy struct {
	Dropped []string // features of this node's model that are dropped columns

	unpooled  int      // the stated --groups, if the built-in model was trained with less
	oneHot    []string // those of Dropped whose name has a category, such as town_Oslo
	withdrawn []string // dropped columns that students may have from a table that was handed out earlier

	// maxRows lists those of the user's other nodes that may know this node's hidden test. The copy of such a node is
	// passed on only if it has at most so many training rows.
	maxRows map[identity.ID]int

	// checkRows fails if the model is trained on rows of a hidden test, and the user has not agreed to share it. It may
	// take seconds.
	checkRows func() error
	warnings  func() []string
}

// NewPolicy returns the policy of a node that is about to start. It adds what the user agrees to to r.Test.State. The
// error is a *split.ConfirmationError if the node must not start before the user has answered.
func NewPolicy(ctx context.Context, r *Request) (p Policy, err error) {
	r.Model.trainedOn = fileVersion(r.Model.File)
	p.Dropped = r.Model.DroppedFeatures(r.Drop)
	p.oneHot = privacy.OneHotFeatures(p.Dropped, r.Drop)
	if p.Dropped != nil {
		const text = "the model still uses dropped columns (%s). " +
			"Others see their names, and its predictions may depend on them"
		r.Note(fmt.Sprintf(text, phrase.Names(p.Dropped)))
	}
	if r.Test.State.Offers > 0 {
		p.withdrawn = r.Drop
	}
	if p.checkRows, err = r.newRowCheck(ctx); err != nil {
		return Policy{}, err
	}
	p.maxRows = r.limitsOfOwnNodes()
	p.warnings = r.uncheckedTests
	return p, nil
}

// WithGroups returns the policy for a stated --groups, which can change while the model runs. 0 states no minimum.
func (p Policy) WithGroups(model ml.Model, minRows int) Policy {
	p.unpooled = 0
	if builtIn, ok := model.(ml.BuiltIn); ok && !builtIn.RestsOn(minRows) {
		p.unpooled = minRows
	}
	return p
}

// CheckModel returns an error if this node's model must not leave. A column cannot be removed from a trained model.
func (p Policy) CheckModel() error {
	if p.unpooled > 0 {
		const text = "the model has categories, words or ranges of fewer than %d rows, so it cannot be lent or exported. " +
			"Retrain it: start the node again from its table"
		return fmt.Errorf(text, p.unpooled)
	}
	if len(p.Dropped) > 0 {
		const text = "the model is trained on dropped columns (%s), so it cannot be lent or exported. " +
			"Retrain it without them"
		return fmt.Errorf(text, phrase.Names(p.Dropped))
	}
	return p.CheckPredictions()
}

// CheckPredictions returns an error if the model's stored predictions must not leave. They name its dropped features.
func (p Policy) CheckPredictions() error {
	if len(p.oneHot) > 0 {
		const text = "feature names reveal categories of a dropped column (%s), so nothing is lent or exported. " +
			"Retrain the model without them"
		return fmt.Errorf(text, phrase.Names(p.oneHot))
	}
	if p.checkRows == nil {
		return nil
	}
	return p.checkRows()
}

// CheckBorrowed returns an error if the copy of a teammate with this card must not be passed on.
func (p Policy) CheckBorrowed(owner identity.ID, card ml.Card) error {
	if limit, isOwn := p.maxRows[owner]; isOwn && card.Rows > limit {
		return errors.New("it is another node of yours, and its lent model may be trained on rows of your hidden test")
	}
	for _, name := range p.withdrawn {
		if card.Find(name) >= 0 {
			return fmt.Errorf("its lent model uses the column %s, which you have dropped", name)
		}
	}
	return nil
}

// Warnings names the hidden tests against which this node's model could not be checked. Show them when a copy leaves.
func (p Policy) Warnings() []string {
	if p.warnings == nil {
		return nil
	}
	return p.warnings()
}

// CheckGuessing returns an error if the privacy settings forbid sharing predictions that others can read by guessing a
// row or an id. isAllowed is the value of --allow-guessing.
func CheckGuessing(s privacy.Switches, isAllowed bool) error {
	isPrivate := s.Here || s.MembersOnly
	if isPrivate && !isAllowed {
		return errors.New("your privacy settings prevent lending predictions: anyone who guesses a row " +
			"could confirm it, and read its prediction. To lend them anyway, add --allow-guessing")
	}
	return nil
}

// ColumnWarnings names the columns of a copy that the user may have meant to drop. minRows is the value of --groups.
func (r *Request) ColumnWarnings(minRows int) (warnings []string) {
	dropped := r.Model.DroppedFeatures(r.Drop)
	shared := r.Model.sharedColumns(dropped, minRows)
	isUnchecked := r.Model.Table == nil && r.Model.Rows == nil // loading a table or a notebook's rows reports a typo
	if isUnchecked && len(r.Drop) > 0 && dropped == nil {
		const text = "the model has no feature %s to drop. What you lend or export has: %s"
		warnings = append(warnings, fmt.Sprintf(text, phrase.Names(r.Drop), phrase.Names(shared)))
	}
	others := r.otherNodes()
	droppedByOthers := slices.DeleteFunc(shared, func(name string) bool {
		return !slices.ContainsFunc(others, func(n Node) bool { return n.Drops(name) })
	})
	if len(droppedByOthers) > 0 { // only a warning: two tables can have equal names by chance
		const text = "what you lend or export has columns that a node of yours drops. " +
			"To keep them here, lend or export again without them (--drop %s)"
		warnings = append(warnings, fmt.Sprintf(text, shell.Quote(shell.Columns(append(droppedByOthers, r.Drop...)))))
	}
	return warnings
}
