package sniff

import (
	"cmp"
	"fmt"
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

	reading *reading
}

// Suggest returns settings for the fields and texts that differ between the replies, the most plausible first. It
// keeps what is stated.
func Suggest(e Evidence, stated contract.Settings) (all []Suggestion) {
	d := newDetector(e)
	for _, selector := range d.selectors() {
		stated.Prediction = selector
		s, ok := d.complete(stated)
		isSame := func(other Suggestion) bool { return d.isSameSuggestion(s, other) }
		if ok && !slices.ContainsFunc(all, isSame) {
			all = append(all, s)
		}
	}
	// The app's own decision comes before a probability, unless it is no better than chance.
	penalty := func(s Suggestion) (n int) {
		if s.Rows > 0 && !d.beatsChance(s.reading) {
			n += 2
		}
		if d.isScore(s.reading) {
			n++
		}
		return n
	}
	slices.SortStableFunc(all, func(a, b Suggestion) int { return cmp.Or(penalty(a)-penalty(b), cmp.Compare(a.Loss, b.Loss)) })
	return all
}

func (d *detector) isSameSuggestion(a, b Suggestion) bool {
	if a.ToDo != "" || b.ToDo != "" || !d.Card.Predicts() {
		return slices.Equal(a.Examples, b.Examples)
	}
	return d.isScore(a.reading) == d.isScore(b.reading) && !a.reading.disagreesWith(b.reading)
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
	if r == nil || !r.varies() || d.isEcho(r) || 4*len(r.labels()) < 3*len(d.Samples) {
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
	case len(values) <= len(d.Card.Labels):
		s.Settings.Values, s.ToDo = d.mapValues(r, values)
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

// mapValues gives each value the class that it coincides with on the labelled samples.
func (d *detector) mapValues(r *reading, values []string) (flag, toDo string) {
	var predicted, truth []int
	for i, s := range d.Samples {
		if a := r.answers[i]; a != nil && s.Target != nil {
			predicted = append(predicted, slices.Index(values, a.Label))
			truth = append(truth, s.Target.Label)
		}
	}
	order, _ := MatchClasses(predicted, truth, len(d.Card.Labels))
	mappings := make(contract.ValueMap, len(values))
	for i, value := range values {
		mappings[i] = contract.Mapping{Value: value, Class: d.Card.Labels[order[i]]}
		if !slices.Contains(predicted, i) {
			mappings[i].Class = "CLASS"
			toDo = fmt.Sprintf("Replace each CLASS with one of: %.200s.", strings.Join(d.Card.Labels, ", "))
		}
	}
	return mappings.String(), toDo
}
