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

// A suggester completes and ranks the settings that an owner could state.
type suggester struct{ *evaluator }

// Suggest returns settings for the fields and texts that differ between the replies, the most plausible first. It
// keeps what is stated.
func Suggest(e Evidence, stated contract.Settings) (all []Suggestion) {
	sg := suggester{newEvaluator(e)}
	tried := map[string]bool{}
	for _, selector := range sg.selectors() {
		if tried[selector] {
			continue
		}
		tried[selector] = true
		stated.Prediction = selector
		s, ok := sg.complete(stated)
		if !ok {
			continue
		}
		i := slices.IndexFunc(all, func(other Suggestion) bool { return sg.isSamePlace(s, other) })
		if i < 0 {
			all = append(all, s)
		} else if s.ToDo == "" && !sg.agree(s, all[i]) && sg.compare(s, all[i]) < 0 {
			all[i] = s
		}
	}
	for i, s := range all {
		isOpen := s.ToDo != "" && s.reading.Values != nil
		isWeak := len(all) > 1 && s.reading.Values != nil && !sg.clearlyBeatsChance(s.reading)
		all[i].IsInDoubt = isOpen || isWeak || sg.followsOneInput(s.reading)
	}
	// The loss does not rank them: on training rows, an overfitted member beats the ensemble that the app reports.
	slices.SortStableFunc(all, func(a, b Suggestion) int { return cmp.Or(sg.penalty(a)-sg.penalty(b), sg.doubtRank(a)-sg.doubtRank(b)) })
	for i := 1; i < len(all); i++ {
		all[i].IsRival = sg.isRivalSuggestion(all[i], all[:i])
	}
	for i, s := range all {
		all[i].Settings = sg.advised(s.Settings, s.reading)
	}
	return all
}

// penalty puts the app's own decision before a probability, unless it is no better than chance.
func (sg suggester) penalty(s Suggestion) (n int) {
	isTested := s.Rows > 0 || s.reading.Values != nil && slices.ContainsFunc(sg.Samples, func(x Sample) bool { return x.Target != nil })
	if isTested && !sg.beatsChance(s.reading) {
		n += 2
	}
	if sg.isScore(s.reading) {
		n++
	}
	return n
}

// doubtRank orders suggestions of equal penalty. What may be an input comes last.
func (sg suggester) doubtRank(s Suggestion) int {
	switch {
	case sg.followsOneInput(s.reading):
		return 2
	case s.IsInDoubt:
		return 1
	}
	return 0
}

// followsOneInput reports whether the values of r pair off with those of a feature, as "male" does with 1. It may be
// that feature in other words, or the prediction of a model that relies on it.
func (sg suggester) followsOneInput(r *reading) bool {
	values := len(r.distinct())
	if values > len(sg.Card.Labels) || len(r.labels()) < 2*values {
		return false
	}
	for j := range sg.Samples[0].Row {
		inputs, pairs := map[string]bool{}, map[[2]string]bool{}
		for i, a := range r.answers {
			if a != nil {
				input := sg.Samples[i].Row[j].String()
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
func (sg suggester) compare(a, b Suggestion) int {
	return cmp.Or(sg.penalty(a)-sg.penalty(b), b.Rows-a.Rows, cmp.Compare(a.Loss, b.Loss))
}

// isRivalSuggestion reports whether s seems to be another model's prediction than the earlier ones. The same class names
// in two places are, even if they agree on these few rows.
func (sg suggester) isRivalSuggestion(s Suggestion, earlier []Suggestion) bool {
	hasSameValues := func(other Suggestion) bool { return slices.Equal(s.Examples, other.Examples) }
	if sg.Card.Number == nil && !sg.isScore(s.reading) && slices.ContainsFunc(earlier, hasSameValues) {
		return true
	}
	return sg.penalty(s) == sg.penalty(earlier[0]) && (!sg.agree(s, earlier[0]) || sg.followsOneInput(earlier[0].reading))
}

func (sg suggester) agree(a, b Suggestion) bool {
	if !sg.Card.HasTarget() || a.reading.Values == nil && a.ToDo != "" {
		return slices.Equal(a.Examples, b.Examples)
	}
	return sg.isScore(a.reading) == sg.isScore(b.reading) && !a.reading.disagreesWith(b.reading)
}

// isSamePlace reports whether two suggestions read the same part of the replies.
func (sg suggester) isSamePlace(a, b Suggestion) bool {
	first, second := expressionOf(a), expressionOf(b)
	if first == nil || second == nil {
		return first != second && sg.agree(a, b) // an expression may find the value of a path
	}
	overlapping := filter(sg.Samples, func(s Sample) bool {
		x, y := first.FindStringSubmatchIndex(s.Reply.Text()), second.FindStringSubmatchIndex(s.Reply.Text())
		return x != nil && y != nil && max(x[2], y[2]) < min(x[3], y[3])
	})
	return 2*len(overlapping) >= len(sg.Samples)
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
func (sg suggester) selectors() (all []string) {
	if !sg.Stated.Prediction.IsZero() || len(sg.Samples) == 0 {
		return []string{sg.Stated.Prediction.String()}
	}
	for _, r := range sg.readings() {
		all = append(all, sg.settings(r).Prediction)
	}
	// An unusual test row may have got an error page. So try all replies, and then each few in a row.
	const few, maxTries = 4, 4
	var replies []wire.Reply
	for _, s := range sg.Samples {
		replies = append(replies, s.Reply)
	}
	all = append(all, patterns(replies)...)
	for some := range slices.Chunk(replies[:min(len(replies), few*maxTries)], few) {
		all = append(all, patterns(some)...)
	}
	return all
}

// read returns the reading that settings lead to, or nil if they are invalid.
func (sg suggester) read(settings contract.Settings) *reading {
	stated, err := settings.Parse()
	if err != nil || stated.Prediction.IsZero() {
		return nil
	}
	other := *sg.evaluator
	other.Stated = stated
	return other.readings()[0]
}

// complete adds the meaning of the values that settings select. It fails if these do not look like predictions.
func (sg suggester) complete(settings contract.Settings) (s Suggestion, ok bool) {
	r := sg.read(settings)
	if r == nil || sg.isEcho(r) || 4*len(r.labels()) < 3*len(sg.Samples) {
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
	case sg.Card.Number != nil || settings.Values != "":
		return s, false
	case len(values) <= len(sg.Card.Labels) && !every(values, hasScore):
		likely, certain := sg.mapValues(r, values)
		s.Settings.Values = likely.String()
		if !slices.Equal(likely, certain) {
			if isErrorMessage(settings.Prediction) { // it selects the rest of one
				return s, false
			}
			r = cmp.Or(sg.read(s.Settings), r) // its votes compare it with other suggestions
			s.Settings.Values = certain.String()
			s.ToDo = fmt.Sprintf("Replace each CLASS with one of: %.200s.", strings.Join(sg.Card.Labels, ", "))
		}
	default:
		s.Settings.Values = sg.percentOf(settings)
	}
	if s.reading = r; s.ToDo != "" {
		return s, true
	}
	if s.reading = sg.read(s.Settings); s.reading == nil || !s.reading.fits() {
		return s, false
	}
	for i, sample := range sg.Samples {
		if sample.Target != nil && s.reading.votes[i] != nil {
			s.Rows++
		}
	}
	s.Loss = sg.meanLoss(s.reading.votes)
	return s, !sg.isScore(s.reading) || s.reading.votesVary() // a confidence is never below a half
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
func (sg suggester) percentOf(settings contract.Settings) string {
	if len(sg.Card.Labels) != 2 {
		return "percent"
	}
	ofFirst := settings
	ofFirst.Values = "percent=" + sg.Card.Labels[0]
	settings.Values = "percent"
	if sg.clearlyBeats(sg.read(ofFirst), sg.read(settings)) {
		return ofFirst.Values
	}
	return settings.Values
}

// mapValues gives each value the class that it coincides with on the labelled samples. certain has CLASS in place of each
// class that these leave in doubt.
func (sg suggester) mapValues(r *reading, values []string) (likely, certain contract.ValueMap) {
	var predicted, truth []int
	for i, s := range sg.Samples {
		if a := r.answers[i]; a != nil && s.Target != nil {
			predicted = append(predicted, slices.Index(values, a.Label))
			truth = append(truth, s.Target.Label)
		}
	}
	order, _ := MatchClasses(predicted, truth, len(sg.Card.Labels))
	for i, value := range values {
		mapping := contract.Mapping{Value: value, Class: sg.Card.Labels[order[i]]}
		likely = append(likely, mapping)
		if !isClearMatch(i, order, predicted, truth) {
			mapping.Class = "CLASS"
		}
		certain = append(certain, mapping)
	}
	return likely, certain
}
