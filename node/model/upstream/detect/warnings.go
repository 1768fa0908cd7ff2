package detect

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api/shell"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/sniff"
)

// Warnings describes what the verification has found: the cause, and the flag that fixes it.
func (d *Detected) Warnings() []string {
	if !d.IsFound() {
		return nil
	}
	if d.imageWarning != "" {
		return []string{d.imageWarning}
	}
	notes := d.findings()
	for i := range notes {
		notes[i] = d.known.Stated.Secrets.RedactMessage(notes[i])
	}
	return notes
}

// findings returns the warnings before secrets are hidden in them.
func (d *Detected) findings() (notes []string) {
	r := d.reading()
	if r.Reply.Problem != "" {
		return []string{r.Reply.Problem}
	}
	if err := d.known.Stated.Reply.Check(d.Card()); err != nil { // the classes may have come from a teammate
		return []string{err.Error()}
	}
	if d.ignoresRow {
		return []string{"the server seems to ignore its input: every test row, even an invalid one, gets the same prediction. " +
			"Remove example values from the URL, or give its field names with --feature-names"}
	}
	if d.unfinished != "" {
		notes = append(notes, "verification is unfinished: the server was too slow or busy to test "+d.unfinished+
			". Compare a few votes with its own predictions")
	}
	if note := d.orderWarning(); note != "" {
		notes = append(notes, note)
	}
	if note := d.echoWarning(); note != "" {
		notes = append(notes, note)
	}
	if d.untyped != nil {
		const text = "the server gets numbers for %s, without units or leading zeros. " +
			"If its model takes strings there, give its training table with --data"
		notes = append(notes, fmt.Sprintf(text, strings.Join(d.untyped[:min(len(d.untyped), 12)], ", ")))
	}
	if fixed := formats.FixedColumns(d.known.URL, d.known.Given.Columns); fixed != nil {
		notes = append(notes, fmt.Sprintf("the URL sets %s for every row. "+
			"If that is an example, remove it from --upstream", strings.Join(fixed, ", ")))
	}
	if note := d.typeWarning(); note != "" {
		notes = append(notes, note)
	}
	notes = slices.Concat(notes, d.statedWarnings(), r.Warnings)
	isMisread := d.hasOtherClassOrder()
	if isMisread && d.known.Stated.Settings.Values != "" {
		notes = append(notes, "the server predicts your table far better with its classes in another order. "+
			"Check --reply-values")
	} else if isMisread && r.Warnings == nil {
		notes = append(notes, "the server predicts your table far better with its classes in another order. "+
			"If it returns class indexes, give their order with"+listFlag("label-names", d.classOrder))
	}
	if d.isConstant && !d.known.Training.isImbalanced() && notes == nil {
		notes = append(notes, "rows of every class in your table get the same prediction. "+
			"Check that the server expects these names, categories and units")
	}
	return notes
}

func (d *Detected) hasOtherClassOrder() bool {
	return d.classOrder != nil && !slices.Equal(d.classOrder, d.Card().Labels)
}

// BetterOrders returns the orders of the features and of the classes that the warnings propose. Either may be nil.
func (d *Detected) BetterOrders() (features, classes []string) {
	if d.betterOrder != nil {
		features = ml.Names(d.betterOrder)
	}
	if d.hasOtherClassOrder() && d.known.Stated.Settings.Values == "" && d.reading().Warnings == nil {
		classes = d.classOrder
	}
	return features, classes
}

// statedWarnings returns the doubts about what the owner has stated.
func (d *Detected) statedWarnings() (notes []string) {
	if d.known.Stated.Request != nil {
		notes = append(notes, d.known.Stated.Request.Warnings...)
	}
	if unmapped := d.unmappedClasses(); len(unmapped) > 0 {
		const text = "--reply-values gives no reply the class %s. " +
			"If the app never predicts it, check the codes and units that it expects"
		notes = append(notes, fmt.Sprintf(text, phrase.Names(unmapped)))
	}
	isAmbiguous := func(sample sniff.Sample) bool { return d.known.Stated.Reply.Prediction.HasOtherMatch(sample.Reply) }
	if slices.ContainsFunc(d.samples.list(), isAmbiguous) {
		notes = append(notes, "--reply matches different values in one reply, and the first counts. "+
			"Add some of the text around the prediction")
	}
	if d.isConstantNumber() {
		notes = append(notes, `every test row gets the same number. Check the field names and --reply with "caucus probe"`)
	}
	return notes
}

// misorderedReason says why a server abstains whose features are clearly right in another order.
func misorderedReason(better []ml.Column) string {
	return "the server reads features by position, and scores clearly better on your table in another order, so it abstains. " +
		"Give its training order, perhaps" + listFlag("feature-names", ml.Names(better))
}

func (d *Detected) orderWarning() string {
	switch {
	case d.known.Ordered || d.order == ordering.Right:
		return ""
	case d.betterOrder != nil:
		return misorderedReason(d.betterOrder)
	case !naming.IsNumbered(d.Columns):
		return d.Pairing()
	case d.order == ordering.Wrong:
		return "the server reads features by position, and predicts your table far worse than a single feature does. " +
			"Check the order of its features (--feature-names) and classes (--label-names)"
	case d.order == ordering.Untried && d.known.Training.table != nil && len(d.byPosition()) > 1:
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
func (d *Detected) typeWarning() string {
	var pairs []string
	columns := d.Card().Columns
	for _, j := range d.byPosition() {
		c := columns[j]
		isCode := !c.Text && d.known.Training.inferredInput(c).Categories() != nil
		if isCode && j < len(d.Fields) && d.Fields[j].Schema.Type == "string" {
			pairs = append(pairs, fmt.Sprintf("%s as %.60q", c.Name, d.Fields[j].Name))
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
func (d *Detected) isConstantNumber() bool {
	isNumber := d.Card().Number != nil || d.known.Stated.Reply.Scale != 0
	if !d.Traits().Stated || !isNumber {
		return false
	}
	answers := d.reading().answers()
	return len(answers) > 2 && allEqual(answers)
}

// unmappedClasses returns the classes of the table that a stated map of values leaves out.
func (d *Detected) unmappedClasses() []string {
	mapped := d.known.Stated.Reply.Values.Classes()
	if d.known.Training.table == nil || mapped == nil {
		return nil
	}
	isMapped := func(class string) bool { return ml.MatchLabel(mapped, class) >= 0 }
	return slices.DeleteFunc(slices.Clone(d.known.Given.Labels), isMapped)
}

// echoWarning names the fields that an app reads under another spelling than it gets, if its replies show that.
func (d *Detected) echoWarning() string {
	names := ml.Names(d.Columns)
	ignored := sniff.EchoedDefaults(d.samples.list(), names)
	var sent, read []string
	corrected := slices.Clone(names)
	for j, name := range names {
		if key, ok := ignored[name]; ok {
			sent = append(sent, name)
			read = append(read, key)
			corrected[j] = key
		}
	}
	if sent == nil {
		return ""
	}
	const text = "the server seems to ignore %s: its replies have the same %s for every test row. " +
		"Give its field names, perhaps"
	return fmt.Sprintf(text, phrase.NamesAnd(sent), phrase.NamesAnd(read)) + listFlag("feature-names", corrected)
}

// ClassNote tells how the server's class indexes are read, if no training rows have checked that. Otherwise it returns "".
func (d *Detected) ClassNote() string {
	card := d.Card()
	if !d.IsFound() || d.classOrder != nil || card.IsIris() || card.TakesFile() {
		return ""
	}
	reply := d.reading().Reply
	if reply.Problem != "" || len(reply.Shapes) == 0 || reply.Shapes[0].Values != nil || reply.Shapes[0].Positive != "" {
		return ""
	}
	isUnnamed := func(a contract.RawPrediction) bool {
		isIndex := contract.IsNumber(a.Label) || a.Label == "True" || a.Label == "False" || a.Label == "" && a.Scores != nil
		return isIndex && !slices.Contains(card.Labels, a.Label)
	}
	if len(card.Labels) < 2 || ml.AreNumbers(card.Labels) || !slices.ContainsFunc(d.reading().answers(), isUnnamed) {
		return ""
	}
	var pairs []string
	for i, label := range card.Labels[:min(len(card.Labels), 8)] {
		pairs = append(pairs, fmt.Sprintf("%d as %.40s", i, label))
	}
	const text = "the node reads the server's predictions as class indexes: %s. " +
		"If that is wrong, give their order with --label-names"
	return fmt.Sprintf(text, strings.Join(pairs, ", "))
}
