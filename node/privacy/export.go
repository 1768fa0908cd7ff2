package privacy

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/question"
)

// An ExportPolicy decides which copies may leave a node. Lending, "caucus export", "caucus pack" and Python's node.save all
// ask it. The zero value allows everything.
type ExportPolicy struct {
	Dropped   []string // features of this node's model that are dropped columns; see DroppedFeatures
	OneHot    []string // those of Dropped whose name has a category, such as town_Oslo
	Withdrawn []string // dropped columns that students may have from a table that was handed out earlier

	// MaxRows lists those of the user's other nodes that may know this node's hidden test. The copy of such a node is passed
	// on only if it has at most so many training rows.
	MaxRows map[identity.ID]int

	// CheckRows fails if the model is trained on rows of a hidden test, and the user has not agreed to share it. It may take
	// seconds, and may be nil.
	CheckRows func() error
}

// CheckModel returns an error if this node's model must not leave. A column cannot be removed from a trained model.
func (p ExportPolicy) CheckModel() error {
	if len(p.Dropped) > 0 {
		const text = "the model is trained on dropped columns (%s), so it cannot be lent or exported. Retrain it without them"
		return fmt.Errorf(text, question.ListNames(p.Dropped))
	}
	return p.CheckAnswers()
}

// CheckAnswers returns an error if the model's stored predictions must not leave. Of a dropped feature, they hold the name.
func (p ExportPolicy) CheckAnswers() error {
	if len(p.OneHot) > 0 {
		const text = "feature names reveal categories of a dropped column (%s), so nothing is lent or exported. Retrain the model without them"
		return fmt.Errorf(text, question.ListNames(p.OneHot))
	}
	if p.CheckRows == nil {
		return nil
	}
	return p.CheckRows()
}

// CheckBorrowed returns an error if the copy of a teammate with this card must not be passed on.
func (p ExportPolicy) CheckBorrowed(owner identity.ID, card ml.Card) error {
	if limit, isOwn := p.MaxRows[owner]; isOwn && card.Rows > limit {
		return errors.New("it is another node of yours, and its lent model may be trained on rows of your hidden test")
	}
	for _, name := range p.Withdrawn {
		if card.Find(name) >= 0 {
			return fmt.Errorf("its lent model uses the column %s, which you have dropped", name)
		}
	}
	return nil
}

// DroppedFeatures returns the names of the features that drop names, in any spelling, or that are one-hot encodings of such
// a column. Only a model that was trained elsewhere has any. kept lists the columns that are known not to be dropped.
func DroppedFeatures(features []ml.Column, drop, kept []string) (names []string) {
	candidates := namesIn(drop)
	for _, c := range features {
		if !slices.Contains(kept, c.Name) && slices.ContainsFunc(candidates, question.NamesOf([]ml.Column{c}).Has) {
			names = append(names, c.Name)
		}
	}
	return names
}

// OneHotFeatures returns those results of DroppedFeatures that drop does not name directly.
func OneHotFeatures(dropped, drop []string) []string {
	candidates := namesIn(drop)
	return slices.DeleteFunc(slices.Clone(dropped), func(name string) bool {
		return slices.ContainsFunc(candidates, question.NewNames([]string{name}).Has)
	})
}

// namesIn returns the column names that the values of --drop may mean.
func namesIn(drop []string) (names []string) {
	for i, name := range drop {
		names = append(names, strings.Split(name, " and ")...) // as in a list that Caucus has printed
		for end := i + 1; end <= min(len(drop), i+maxNameParts); end++ {
			names = append(names, strings.Join(drop[i:end], ","))
		}
	}
	return names
}

// maxNameParts is how many values of --drop may be one column name: the flag splits a name at its commas.
const maxNameParts = 10
