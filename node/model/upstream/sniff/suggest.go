package sniff

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// A Suggestion is a way to read the replies, for the owner to check. A node never applies one by itself.
type Suggestion struct {
	Settings contract.Settings
	Examples []string // values that it selects
	ToDo     string   // what the owner must fill in, or ""
	Rows     int      // how many labelled rows it was tried on
	Loss     float64  // its error rate or MAE on these

	IsRival   bool // it may as well be the prediction as the first suggestion, so the owner must choose
	IsInDoubt bool // more labelled rows may change its map of values, or its rank

	reading *reading
}

// Suggest returns settings for the fields and texts that differ between the replies, the most plausible first. It
// keeps what is stated.
func Suggest(e Evidence, stated contract.Settings) (all []Suggestion) {
	d := newDetector(e)
	tried := map[string]bool{}
	for _, selector := range d.selectors() {
		if tried[selector] {
			continue
		}
		tried[selector] = true
		stated.Prediction = selector
		s, ok := d.complete(stated)
		if !ok {
			continue
		}
		i := slices.IndexFunc(all, func(other Suggestion) bool { return d.isSamePlace(s, other) })
		if i < 0 {
			all = append(all, s)
		} else if s.ToDo == "" && !d.agree(s, all[i]) && d.compare(s, all[i]) < 0 {
			all[i] = s
		}
	}
	for i, s := range all {
		isOpen := s.ToDo != "" && s.reading.Values != nil
		isWeak := len(all) > 1 && s.reading.Values != nil && !d.clearlyBeatsChance(s.reading)
		all[i].IsInDoubt = isOpen || isWeak || d.followsOneInput(s.reading)
	}
	// The loss does not rank them: on training rows, an overfitted member beats the ensemble that the app reports.
	slices.SortStableFunc(all, func(a, b Suggestion) int { return cmp.Or(d.penalty(a)-d.penalty(b), d.doubtRank(a)-d.doubtRank(b)) })
	for i := 1; i < len(all); i++ {
		all[i].IsRival = d.isRivalSuggestion(all[i], all[:i])
	}
	for i, s := range all {
		all[i].Settings = d.advised(s.Settings, s.reading)
	}
	return all
}

// penalty puts the app's own decision before a probability, unless it is no better than chance.
func (d *detector) penalty(s Suggestion) (n int) {
	isTested := s.Rows > 0 || s.reading.Values != nil && slices.ContainsFunc(d.Samples, func(x Sample) bool { return x.Target != nil })
	if isTested && !d.beatsChance(s.reading) {
		n += 2
	}
	if d.isScore(s.reading) {
		n++
	}
	return n
}

// doubtRank orders suggestions of equal penalty. What may be an input comes last.
func (d *detector) doubtRank(s Suggestion) int {
	switch {
	case d.followsOneInput(s.reading):
		return 2
	case s.IsInDoubt:
		return 1
	}
	return 0
}

// followsOneInput reports whether the values of r pair off with those of a feature, as "male" does with 1. It may be
// that feature in other words, or the prediction of a model that relies on it.
func (d *detector) followsOneInput(r *reading) bool {
	values := len(r.distinct())
	if values > len(d.Card.Labels) || len(r.labels()) < 2*values {
		return false
	}
	for j := range d.Samples[0].Row {
		inputs, pairs := map[string]bool{}, map[[2]string]bool{}
		for i, a := range r.answers {
			if a != nil {
				input := d.Samples[i].Row[j].String()
				inputs[input] = true
				pairs[[2]string{input, a.Label}] = true
			}
		}
		if values > 1 && len(inputs) == values && len(pairs) == values {
			return true
		}
	}
	return false
}

// compare orders two ways to read the same text, the better first.
func (d *detector) compare(a, b Suggestion) int {
	return cmp.Or(d.penalty(a)-d.penalty(b), b.Rows-a.Rows, cmp.Compare(a.Loss, b.Loss))
}

// isRivalSuggestion reports whether s seems to be another model's prediction than the earlier ones. The same class names
// in two places are, even if they agree on these few rows.
func (d *detector) isRivalSuggestion(s Suggestion, earlier []Suggestion) bool {
	hasSameValues := func(other Suggestion) bool { return slices.Equal(s.Examples, other.Examples) }
	if d.Card.Number == nil && !d.isScore(s.reading) && slices.ContainsFunc(earlier, hasSameValues) {
		return true
	}
	return d.penalty(s) == d.penalty(earlier[0]) && (!d.agree(s, earlier[0]) || d.followsOneInput(earlier[0].reading))
}

func (d *detector) agree(a, b Suggestion) bool {
	if !d.Card.HasTarget() || a.reading.Values == nil && a.ToDo != "" {
		return slices.Equal(a.Examples, b.Examples)
	}
	return d.isScore(a.reading) == d.isScore(b.reading) && !a.reading.disagreesWith(b.reading)
}

// isSamePlace reports whether two suggestions read the same part of the replies.
func (d *detector) isSamePlace(a, b Suggestion) bool {
	first, second := expressionOf(a), expressionOf(b)
	if first == nil || second == nil {
		return first != second && d.agree(a, b) // an expression may find the value of a path
	}
	overlapping := filter(d.Samples, func(s Sample) bool {
		x, y := first.FindStringSubmatchIndex(s.Reply.Text()), second.FindStringSubmatchIndex(s.Reply.Text())
		return x != nil && y != nil && max(x[2], y[2]) < min(x[3], y[3])
	})
	return 2*len(overlapping) >= len(d.Samples)
}

// expressionOf returns the regular expression of s, or nil if it has a JSONPath.
func expressionOf(s Suggestion) *regexp.Regexp {
	if strings.HasPrefix(s.Settings.Prediction, "$") {
		return nil
	}
	expression, _ := regexp.Compile(s.Settings.Prediction) // complete has parsed it
	return expression
}

// selectors returns the values of --reply that are worth trying.
func (d *detector) selectors() (all []string) {
	if !d.Stated.Prediction.IsZero() || len(d.Samples) == 0 {
		return []string{d.Stated.Prediction.String()}
	}
	for _, r := range d.readings() {
		all = append(all, d.settings(r).Prediction)
	}
	// An unusual test row may have got an error page. So try all replies, and then each few in a row.
	const few, maxTries = 4, 4
	var replies []wire.Reply
	for _, s := range d.Samples {
		replies = append(replies, s.Reply)
	}
	all = append(all, patterns(replies)...)
	for some := range slices.Chunk(replies[:min(len(replies), few*maxTries)], few) {
		all = append(all, patterns(some)...)
	}
	return all
}

// read returns the reading that settings lead to, or nil if they are invalid.
func (d *detector) read(settings contract.Settings) *reading {
	stated, err := settings.Parse()
	if err != nil || stated.Prediction.IsZero() {
		return nil
	}
	other := *d
	other.Stated = stated
	other.budget = maxValues
	return other.readings()[0]
}

// complete adds the meaning of the values that settings select. It fails if these do not look like predictions.
func (d *detector) complete(settings contract.Settings) (s Suggestion, ok bool) {
	r := d.read(settings)
	if r == nil || d.isEcho(r) || 4*len(r.labels()) < 3*len(d.Samples) {
		return s, false
	}
	r.dropErrorMessages()
	if !r.varies() {
		return s, false
	}
	values := r.distinct()
	s = Suggestion{Settings: settings, Examples: values[:min(len(values), 3)]}
	switch {
	case r.fits() && len(present(r.votes)) == len(r.labels()):
	case r.problem == contract.ErrAmbiguous.Error():
		s.Settings.Decimal = "MARK"
		s.ToDo = "Replace MARK with point or comma, whichever is the app's decimal mark."
	case d.Card.Number != nil || settings.Values != "":
		return s, false
	case len(values) <= len(d.Card.Labels) && !every(values, hasScore):
		likely, certain := d.mapValues(r, values)
		s.Settings.Values = likely.String()
		if !slices.Equal(likely, certain) {
			if isErrorMessage(settings.Prediction) { // it selects the rest of one
				return s, false
			}
			r = cmp.Or(d.read(s.Settings), r) // its votes compare it with other suggestions
			s.Settings.Values = certain.String()
			s.ToDo = fmt.Sprintf("Replace each CLASS with one of: %.200s.", strings.Join(d.Card.Labels, ", "))
		}
	default:
		s.Settings.Values = d.percentOf(settings)
	}
	if s.reading = r; s.ToDo != "" {
		return s, true
	}
	if s.reading = d.read(s.Settings); s.reading == nil || !s.reading.fits() {
		return s, false
	}
	for i, sample := range d.Samples {
		if sample.Target != nil && s.reading.votes[i] != nil {
			s.Rows++
		}
	}
	s.Loss = d.meanLoss(s.reading.votes)
	return s, !d.isScore(s.reading) || s.reading.votesVary() // a confidence is never below a half
}

// isErrorMessage matches the usual ways in which an app prints an exception. The word "error" alone may be a class.
var isErrorMessage = regexp.MustCompile(`(?i)(error|exception)( occurr?ed)?( (in|during) \w+)?: |` +
	`invalid (input|literal)|could not convert|contains NaN|something went wrong`).MatchString

// dropErrorMessages removes the answers that report a failure. Mapped to a class, they would turn failed rows into votes.
func (r *reading) dropErrorMessages() {
	for i, a := range r.answers {
		if a != nil && r.votes[i] == nil && isErrorMessage(a.Label) {
			r.answers[i] = nil
		}
	}
}

// hasScore matches a text such as "spam (94.6%)". That is no value to map, since other rows get other numbers.
var hasScore = regexp.MustCompile(`\d[.,]\d+ ?%|\pL.*\b0\.\d\d`).MatchString

// percentOf returns the value of --reply-values for percentages: those of the second class, unless the table objects.
func (d *detector) percentOf(settings contract.Settings) string {
	if len(d.Card.Labels) != 2 {
		return "percent"
	}
	ofFirst := settings
	ofFirst.Values = "percent=" + d.Card.Labels[0]
	settings.Values = "percent"
	if d.clearlyBeats(d.read(ofFirst), d.read(settings)) {
		return ofFirst.Values
	}
	return settings.Values
}

// mapValues gives each value the class that it coincides with on the labelled samples. certain has CLASS in place of each
// class that these leave in doubt.
func (d *detector) mapValues(r *reading, values []string) (likely, certain contract.ValueMap) {
	var predicted, truth []int
	for i, s := range d.Samples {
		if a := r.answers[i]; a != nil && s.Target != nil {
			predicted = append(predicted, slices.Index(values, a.Label))
			truth = append(truth, s.Target.Label)
		}
	}
	order, _ := MatchClasses(predicted, truth, len(d.Card.Labels))
	for i, value := range values {
		mapping := contract.Mapping{Value: value, Class: d.Card.Labels[order[i]]}
		likely = append(likely, mapping)
		if !isClearMatch(i, order, predicted, truth) {
			mapping.Class = "CLASS"
		}
		certain = append(certain, mapping)
	}
	return likely, certain
}
