package upstream

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api/shell"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/sniff"
)

// warnings describes what verify has found: the cause, and the flag that fixes it.
func (s *Server) warnings(f *candidate) (notes []string) {
	d := s.detected(f)
	if d.Reply.Problem != "" {
		return []string{d.Reply.Problem}
	}
	if err := s.stated.reply.Check(s.cardOf(f)); err != nil { // the classes may have come from a teammate
		return []string{err.Error()}
	}
	if f.ignoresRow {
		return []string{"the server seems to ignore its input: every test row, even an invalid one, gets the same prediction. " +
			"Remove example values from the URL, or give its field names with --feature-names"}
	}
	if f.unfinished != "" {
		notes = append(notes, "verification is unfinished: the server was too slow or busy to test "+f.unfinished+
			". Compare a few votes with its own predictions")
	}
	if note := s.orderWarning(f); note != "" {
		notes = append(notes, note)
	}
	if note := echoWarning(f); note != "" {
		notes = append(notes, note)
	}
	if f.untyped != nil {
		const text = "the server gets numbers for %s, without units or leading zeros. " +
			"If its model takes strings there, give its training table with --data"
		notes = append(notes, fmt.Sprintf(text, strings.Join(f.untyped[:min(len(f.untyped), 12)], ", ")))
	}
	if fixed := formats.FixedColumns(s.base.URL, s.given.Columns); fixed != nil {
		notes = append(notes, fmt.Sprintf("the URL sets %s for every row. "+
			"If that is an example, remove it from --upstream", strings.Join(fixed, ", ")))
	}
	if note := s.typeWarning(f); note != "" {
		notes = append(notes, note)
	}
	notes = slices.Concat(notes, s.statedWarnings(f), d.Warnings)
	isMisread := s.hasOtherClassOrder(f)
	if isMisread && s.stated.settings.Values != "" {
		notes = append(notes, "the server predicts your table far better with its classes in another order. "+
			"Check --reply-values")
	} else if isMisread && d.Warnings == nil {
		notes = append(notes, "the server predicts your table far better with its classes in another order. "+
			"If it returns class indexes, give their order with"+listFlag("label-names", f.classOrder))
	}
	if f.isConstant && !s.isImbalanced() && notes == nil {
		notes = append(notes, "rows of every class in your table get the same prediction. "+
			"Check that the server expects these names, categories and units")
	}
	return notes
}

func (s *Server) hasOtherClassOrder(f *candidate) bool {
	return f.classOrder != nil && !slices.Equal(f.classOrder, s.cardOf(f).Labels)
}

// BetterOrders returns the orders of the features and of the classes that the warnings propose. Either may be nil.
func (s *Server) BetterOrders() (features, classes []string) {
	f := s.format.Load()
	if f == nil {
		return nil, nil
	}
	if f.betterOrder != nil {
		features = ml.Names(f.betterOrder)
	}
	if s.hasOtherClassOrder(f) && s.stated.settings.Values == "" && s.detected(f).Warnings == nil {
		classes = f.classOrder
	}
	return features, classes
}

// statedWarnings returns the doubts about what the owner has stated.
func (s *Server) statedWarnings(f *candidate) (notes []string) {
	if s.stated.request != nil {
		notes = append(notes, s.stated.request.warnings...)
	}
	if unmapped := s.unmappedClasses(); len(unmapped) > 0 {
		const text = "--reply-values gives no reply the class %s. " +
			"If the app never predicts it, check the codes and units that it expects"
		notes = append(notes, fmt.Sprintf(text, phrase.Names(unmapped)))
	}
	isAmbiguous := func(sample sniff.Sample) bool { return s.stated.reply.Prediction.HasOtherMatch(sample.Reply) }
	if slices.ContainsFunc(f.samples(), isAmbiguous) {
		notes = append(notes, "--reply matches different values in one reply, and the first counts. "+
			"Add some of the text around the prediction")
	}
	if s.isConstantNumber(f) {
		notes = append(notes, `every test row gets the same number. Check the field names and --reply with "caucus probe"`)
	}
	return notes
}

// misorderedReason says why a server abstains whose features are clearly right in another order.
func misorderedReason(f *candidate) string {
	return "the server reads features by position, and scores clearly better on your table in another order, so it abstains. " +
		"Give its training order, perhaps" + listFlag("feature-names", ml.Names(f.betterOrder))
}

func (s *Server) orderWarning(f *candidate) string {
	switch {
	case s.ordered || f.order == ordering.Right:
		return ""
	case f.betterOrder != nil:
		return misorderedReason(f)
	case !naming.IsNumbered(f.Columns):
		return s.Pairing()
	case f.order == ordering.Wrong:
		return "the server reads features by position, and predicts your table far worse than a single feature does. " +
			"Check the order of its features (--feature-names) and classes (--label-names)"
	case f.order == ordering.Untried && s.table != nil && len(s.byPosition(f)) > 1:
		return "the feature order is not verified: the server gets your table's order. " +
			"Confirm or change it with --feature-names"
	}
	return ""
}

// listFlag returns " --name", followed by the values if there are any that a shell can take.
func listFlag(name string, values []string) string {
	if flag := shell.Flag(name, strings.Join(values, ",")); flag != "" {
		return flag
	}
	return " --" + name
}

// typeWarning names the numeric columns that fill a string field of another name, as a dummy column would fill the
// field of its category. Such a server often takes every number for one category, which no test can tell from a weak feature.
func (s *Server) typeWarning(f *candidate) string {
	var pairs []string
	columns := s.cardOf(f).Columns
	for _, j := range s.byPosition(f) {
		c := columns[j]
		isCode := !c.Text && s.inferredInput(c).Categories() != nil
		if isCode && j < len(f.Fields) && f.Fields[j].Schema.Type == "string" {
			pairs = append(pairs, fmt.Sprintf("%s as %.60q", c.Name, f.Fields[j].Name))
		}
	}
	if pairs == nil {
		return ""
	}
	const text = "the server expects text, but gets the numbers of %s. " +
		"If it expects a category's name, its votes are wrong. " +
		"Add a column with that name and its categories to your table"
	return fmt.Sprintf(text, strings.Join(pairs, ", "))
}

// isConstantNumber reports whether a stated request got one number for all test rows. One class would not be unusual.
func (s *Server) isConstantNumber(f *candidate) bool {
	if !f.Traits().Stated || s.cardOf(f).Number == nil && s.stated.reply.Scale == 0 {
		return false
	}
	answers := s.answers(f)
	return len(answers) > 2 && allEqual(answers)
}

// unmappedClasses returns the classes of the table that a stated map of values leaves out.
func (s *Server) unmappedClasses() []string {
	mapped := s.stated.reply.Values.Classes()
	if s.table == nil || mapped == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.given.Labels), func(class string) bool { return ml.MatchLabel(mapped, class) >= 0 })
}
