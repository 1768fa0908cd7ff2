package sniff

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api/shell"
	"caucus/node/model/upstream/contract"
)

// asProbabilities reads an object of two or more numbers as the probabilities of its keys. Otherwise it returns nil.
func (pr *proposer) asProbabilities(p place) *reading {
	if len(p.values) == 0 {
		return nil
	}
	object, _ := p.values[0].(map[string]any)
	if len(object) < 2 || !every(slices.Collect(maps.Values(object)), isNumber) {
		return nil
	}
	own := errorFields(p.path)[0].String() // a class may be named error
	p.errors = filter(p.errors, func(s contract.Selector) bool { return s.String() != own })
	return pr.newReading(p, contract.Shape{Probabilities: contract.Path(p.path)})
}

func addsUp(r *reading) bool {
	return every(present(r.answers), func(a contract.RawPrediction) bool {
		return a.Named == nil || contract.Normalize(slices.Collect(maps.Values(a.Named))) != nil
	})
}

// scoredClasses returns the sorted names in a reading that is only a probability for each of them. Otherwise it is nil.
func scoredClasses(r *reading) []string {
	answers := present(r.answers)
	if !r.Prediction.IsZero() || answers == nil || !addsUp(r) {
		return nil
	}
	return slices.Sorted(maps.Keys(answers[0].Named))
}

// unknownClasses returns the names in a distribution that is no vote, if it has one for each class. Otherwise it is nil.
func (c chooser) unknownClasses(r *reading) []string {
	if names := scoredClasses(r); !r.fits() && len(names) == len(c.Card.Labels) {
		return names
	}
	return nil
}

// distributionAdvice says how to make votes of a distribution that detection has passed over.
func (c chooser) distributionAdvice(r *reading) string {
	names, settings := scoredClasses(r), contract.Settings{Probabilities: r.Probabilities.String()}
	switch {
	case r.fits() && len(c.Card.Labels) > 0:
		return "Select its probabilities with " + settings.Flags()
	case c.HasTable && c.unknownClasses(r) != nil:
		settings.Values = strings.Join(names, "=CLASS,") + "=CLASS"
		return fmt.Sprintf("Select its probabilities, and map their names, with %.400s", settings.Flags())
	case c.HasTable:
		return fmt.Sprintf("It has probabilities for other classes than %.200s. Check --data and --label", strings.Join(c.Card.Labels, ", "))
	}
	const text = "Add the app's training table with --data, or name its classes and probabilities with%.200s %.200s"
	return fmt.Sprintf(text, cmp.Or(shell.Flag("label-names", strings.Join(names, ",")), " --label-names"), settings.Flags())
}

// probabilitiesIn returns the reading of the member of an object that has the probabilities, or nil.
func (pr *proposer) probabilitiesIn(p place, names []string) *reading {
	for _, key := range scoreKeys {
		i := slices.IndexFunc(names, func(name string) bool { return ml.ColumnKey(name) == key })
		if i < 0 {
			continue
		}
		child := p.member(names[i], explicit)
		child.isRow = true
		if r := pr.asProbabilities(child); r != nil {
			return r
		}
		if all := pr.propose(child); len(all) > 0 && all[0].Prediction.IsZero() {
			return all[0]
		}
	}
	return nil
}

// UnreadProbabilities returns the values of --reply-probabilities that would add probabilities to votes without any. They
// select numbers that are keyed by the classes, add up, differ between rows, and do not contradict the votes.
func UnreadProbabilities(e Evidence) []string {
	known, err := Detect(e)
	if err != nil || len(e.Card.Labels) == 0 {
		return nil
	}
	pr := newProposer(newEvaluator(e))
	hasProbabilities := func(p ml.Prediction) bool { return p.Probabilities != nil }
	before := pr.evaluate(&reading{Shape: known.Reply.Shapes[0]})
	if slices.ContainsFunc(present(before.votes), hasProbabilities) {
		return nil
	}
	return filter(pr.keyedPaths(place{path: "$", values: []any{pr.documents[0].Value}}), func(path string) bool {
		e.Stated.Probabilities = contract.Path(path)
		result, err := Detect(e)
		if err != nil || len(result.Warnings) > len(known.Warnings) {
			return false
		}
		after := pr.evaluate(&reading{Shape: result.Reply.Shapes[0]})
		votes := present(after.votes)
		differs := func(p ml.Prediction) bool { return !slices.Equal(p.Probabilities, votes[0].Probabilities) }
		return every(votes, hasProbabilities) && slices.ContainsFunc(votes, differs) && !after.disagreesWith(before)
	})
}

// keyedPaths returns the paths at or below p of objects of numbers, and of lists of names with scores.
func (pr *proposer) keyedPaths(p place) (paths []string) {
	if p.values == nil || pr.budget == 0 || len(p.path) > maxPath {
		return nil
	}
	pr.budget--
	switch value := p.values[0].(type) {
	case []any:
		if len(value) < 2 {
			return pr.keyedPaths(p.item(0))
		}
		if class, _ := rankedPaths(value[0]); class != "" {
			return []string{p.path}
		}
	case map[string]any:
		if _, err := (contract.Shape{Probabilities: contract.Path(p.path)}).Extract(pr.documents[0]); err == nil {
			return []string{p.path}
		}
		for _, name := range slices.Sorted(maps.Keys(value)) {
			paths = append(paths, pr.keyedPaths(p.member(name, unnamed))...)
		}
	}
	return paths
}

// A classList is a list of classes beside the probabilities: {"classes":["b","a"],"probabilities":[0.9,0.1]}.
type classList struct {
	place
	names []string
}

// classListIn returns an object's list of two or more distinct classes, if any. It prefers one that fits the card.
func (pr *proposer) classListIn(p place, keys []string) (best classList) {
	for _, key := range keys {
		if !isClassListKey(ml.ColumnKey(key)) {
			continue
		}
		c := classList{place: p.member(key, unnamed)}
		if len(c.values) > 0 {
			c.names = namesIn(c.values[0])
		}
		isBetter := best.names == nil || pr.areClasses(c.names) && !pr.areClasses(best.names)
		if c.names != nil && isBetter {
			best = c
		}
	}
	return best
}

// namesIn returns the items of a list of two or more distinct scalars other than probabilities, or nil.
func namesIn(value any) (names []string) {
	list, _ := value.([]any)
	if len(list) == 1 {
		list, _ = list[0].([]any) // a batch of one row
	}
	seen := map[string]bool{"": true}
	for _, item := range list {
		name := contract.Scalar(item)
		if seen[name] || len(list) < 2 || (contract.RawPrediction{Label: name}).IsFraction() {
			return nil
		}
		seen[name] = true
		names = append(names, name)
	}
	return names
}

// areClasses reports whether each name is one of the card's classes. While these are unknown, any name may be.
func (e *evaluator) areClasses(names []string) bool {
	isClass := func(name string) bool { return contract.LabelIndex(e.Card.Labels, name) >= 0 }
	return len(e.Card.Labels) == 0 || every(names, isClass)
}

// nameProbabilities makes a list of classes name the probabilities of r. If the app has other names than the card, and
// always lists them in one order, they are paired with the classes.
func (pr *proposer) nameProbabilities(r *reading, list classList) {
	answers, classes := present(r.answers), pr.Card.Labels
	if list.names == nil || answers == nil || len(answers[0].Scores) != len(list.names) {
		return
	}
	if strings.HasPrefix(r.Probabilities.String()+"[", list.path+"[") {
		return // a list cannot name itself
	}
	isKnown := pr.areClasses(list.names) || pr.Stated.Values != nil
	if !isKnown && !r.Prediction.IsZero() {
		return // settleProbabilities checks their order against the prediction
	}
	r.Classes = contract.Path(list.path)
	isConstant := every(list.values, func(value any) bool { return slices.Equal(namesIn(value), list.names) })
	if !isKnown && isConstant && len(list.names) == len(classes) {
		r.Values = pr.pairClasses(*r, list.names)
		r.warning = "the server has other names for the classes, so their pairing is a guess. " +
			"Confirm or change it with " + contract.Settings{Values: r.Values.String()}.Flags()
	}
	pr.evaluate(r)
}

// pairClasses pairs an app's names with the card's classes by position, unless the labelled samples rule that out.
func (pr *proposer) pairClasses(r reading, names []string) contract.ValueMap {
	with := func(classes []string) *reading {
		paired := r
		for i, name := range names {
			paired.Values = append(paired.Values, contract.Mapping{Value: name, Class: classes[i]})
		}
		return pr.evaluate(&paired)
	}
	byPosition := with(pr.Card.Labels)
	var predicted, truth []int
	for i, s := range pr.Samples {
		if p := byPosition.votes[i]; p != nil && s.Target != nil {
			predicted = append(predicted, p.Label)
			truth = append(truth, s.Target.Label)
		}
	}
	order, _ := MatchClasses(predicted, truth, len(names))
	if byTargets := with(table.Pick(pr.Card.Labels, order)); pr.clearlyBeats(byTargets, byPosition) {
		return byTargets.Values
	}
	return byPosition.Values
}

// settleProbabilities checks the probabilities against the predicted classes, and drops them if these contradict each
// other, unless they were stated. It returns a warning, or "".
func (c chooser) settleProbabilities(r *reading) string {
	var votes, named []ml.Prediction // whose probabilities are matched to the classes by position, and by name
	hasAny := false
	for i, p := range r.votes {
		if p == nil || p.Probabilities == nil {
			continue
		}
		hasAny = true
		if a := r.answers[i]; a.Label != "" && a.Scores != nil {
			votes = append(votes, *p)
		} else if a.Label != "" {
			named = append(named, *p)
		}
	}
	isStated := !c.Stated.Probabilities.IsZero()
	isWrong := !c.Card.TakesFile() && (contradict(votes) || contradict(named))
	advice := "Give the order of its probabilities with" +
		cmp.Or(shell.Flag("label-names", strings.Join(scoreOrder(votes, c.Card.Labels), ",")), " --label-names")
	if votes == nil {
		advice = "Check how the app names them"
	}
	isMostProbable := func(p ml.Prediction) bool { return p.Probabilities[p.Label] == slices.Max(p.Probabilities) }
	isVerifiable := c.Stated.Prediction.IsZero() && c.Stated.Values == nil // else there may be few samples
	switch {
	case isStated && !hasAny && len(c.Card.Labels) > 0:
		return "--reply-probabilities selects no probabilities of the classes in the test replies, so only the class counts"
	case isStated && isWrong:
		return "the server's probabilities contradict the class that it predicts. " + advice
	case isStated:
	case isWrong:
		r.Probabilities = contract.Selector{}
		return "the server's probabilities contradict the class that it predicts, so only the class counts. " + advice
	case !isVerifiable && !every(votes, isMostProbable):
		r.Probabilities = contract.Selector{}
	}
	return ""
}

// contradict reports whether probabilities cannot be in the order of the classes. That is so if a class is mostly not
// the most probable one when it is predicted, and is then no more probable than otherwise. A decision threshold
// explains only the former.
func contradict(votes []ml.Prediction) bool {
	return slices.ContainsFunc(votes, func(example ml.Prediction) bool {
		var when, otherwise []float64
		highest := 0
		for _, p := range votes {
			x := p.Probabilities[example.Label]
			if p.Label != example.Label {
				otherwise = append(otherwise, x)
				continue
			}
			when = append(when, x)
			if x == slices.Max(p.Probabilities) {
				highest++
			}
		}
		return 2*highest < len(when) && otherwise != nil && stat.Mean(when, nil) <= stat.Mean(otherwise, nil)
	})
}

// scoreOrder returns the classes in the order of the probabilities, or nil if the votes do not determine it.
func scoreOrder(votes []ml.Prediction, classes []string) []string {
	order := make([]string, len(classes))
	for _, p := range votes {
		highest, class := floats.MaxIdx(p.Probabilities), classes[p.Label]
		if order[highest] != class && (order[highest] != "" || slices.Contains(order, class)) {
			return nil
		}
		order[highest] = class
	}
	if slices.Contains(order, "") {
		return nil
	}
	return order
}
