package sniff

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

const maxDepth, maxPath = 12, 500 // of a place that is visited

const maxValues = 300 // that one walk visits in a reply

// A place is one location in the JSON of all samples.
type place struct {
	path    string
	values  []any // of the samples that have it
	key     string
	rank    rank
	depth   int
	isAside bool                // it is inside an object whose name says nothing, such as "meta"
	isRow   bool                // it belongs to one row, so [0,1] is not the classes of two rows
	errors  []contract.Selector // the error fields of the objects around it
}

var isIdentifier = regexp.MustCompile(`^[A-Za-z_]\w*$`).MatchString

func memberPath(path, name string) string {
	if isIdentifier(name) {
		return path + "." + name
	}
	return fmt.Sprintf("%s[%s]", path, wire.ToJSON(name))
}

// member returns the place of a member of an object. Below an unnamed field, all are unnamed.
func (p place) member(name string, r rank) place {
	child := place{path: memberPath(p.path, name), key: name, rank: r, depth: p.depth + 1, errors: p.errors}
	child.isAside = p.isAside || p.rank == onlyField
	if p.rank == unnamed {
		child.rank = unnamed
	}
	for _, object := range ofType[map[string]any](p.values) {
		if object[name] != nil {
			child.values = append(child.values, object[name])
		}
	}
	return child
}

// item returns the place of an item of a list.
func (p place) item(i int) place {
	child := p
	child.path = fmt.Sprintf("%s[%d]", p.path, i)
	child.depth++
	child.isRow = true
	child.values = nil
	for _, list := range ofType[[]any](p.values) {
		if i < len(list) && list[i] != nil {
			child.values = append(child.values, list[i])
		}
	}
	return child
}

func ofType[T any](values []any) (found []T) {
	for _, value := range values {
		if x, ok := value.(T); ok {
			found = append(found, x)
		}
	}
	return found
}

// A proposer walks through the replies, and proposes readings by the names and the shapes that it finds.
type proposer struct {
	*evaluator
	budget int // how many more values may be visited
}

func newProposer(e *evaluator) *proposer {
	return &proposer{evaluator: e, budget: maxValues}
}

// readings returns all ways to read the samples that the stated settings allow, the most likely first.
func (e *evaluator) readings() []*reading {
	root := place{path: "$", errors: errorFields("$")}
	for _, document := range e.documents {
		root.values = append(root.values, document.Value)
	}
	pr := newProposer(e)
	if len(e.Samples) > 0 && e.Samples[0].Reply.Outputs != nil {
		return pr.applyStated(pr.proposeOutputs(root, e.Samples[0].Reply.Outputs))
	}
	return pr.applyStated(pr.propose(root))
}

func errorFields(path string) []contract.Selector {
	return []contract.Selector{contract.Path(path + `["error","Error","ERROR"]`)}
}

// propose returns the readings of the values at a place, the most likely first.
func (pr *proposer) propose(p place) []*reading {
	if len(p.values) == 0 || pr.budget == 0 || p.depth > maxDepth || len(p.path) > maxPath {
		return nil
	}
	pr.budget--
	switch first := p.values[0].(type) {
	case nil:
		return nil
	case []any:
		return pr.proposeList(p)
	case map[string]any:
		return pr.proposeObject(p, first)
	}
	return pr.interpret(pr.newReading(p, contract.Shape{Prediction: contract.Path(p.path)}))
}

func (e *evaluator) newReading(p place, shape contract.Shape) *reading {
	shape.Meaning = e.Stated.Meaning
	shape.Order = e.Stated.Values.Order()
	shape.Errors = p.errors
	return e.evaluate(&reading{Shape: shape, key: p.key, rank: p.rank, isAside: p.isAside})
}

func (pr *proposer) proposeObject(p place, first map[string]any) []*reading {
	if p.depth > 0 {
		p.errors = slices.Concat(p.errors, errorFields(p.path))
	}
	whole := pr.asProbabilities(p)
	if whole != nil && len(pr.Card.Labels) > 0 && whole.fits() {
		return []*reading{whole} // even if a class has the name of a usual key, such as ok or result
	}
	names := slices.Sorted(maps.Keys(first))
	isDistribution := whole != nil && pr.Card.Number == nil && addsUp(whole) && !slices.ContainsFunc(names, isMetadataKey)
	probabilities := pr.probabilitiesIn(p, names)
	classes := pr.classListIn(p, names)
	var members []member
	for _, key := range rankKeys(names, pr.Card, isDistribution) {
		if probabilities != nil && key.name == classes.key {
			continue // the list names the probabilities, so its first class need not be the prediction
		}
		if readings := pr.propose(p.member(key.name, key.rank)); readings != nil {
			members = append(members, member{rankedKey: key, readings: readings})
		}
	}
	all := pr.arrange(members)
	hasNamed := slices.ContainsFunc(all, func(r *reading) bool { return r.rank != unnamed })
	if !hasNamed && probabilities != nil {
		all = slices.Insert(all, 0, probabilities)
	} else if !hasNamed && whole != nil {
		all = slices.Insert(all, 0, whole)
	}
	const maxCompleted = 8 // each keeps a copy of all probabilities
	for _, r := range all[:min(len(all), maxCompleted)] {
		isOtherList := r.rank == unnamed && r.Prediction.IsZero()
		if probabilities != nil && !isOtherList {
			r.Probabilities = probabilities.Probabilities
			r.Classes = probabilities.Classes
		}
		if _, ok := first["trained"]; ok {
			r.Trained = contract.Path(p.path + ".trained")
		}
		pr.nameProbabilities(pr.evaluate(r), classes)
	}
	return all
}

// A member is a key of an object, with the readings of its value.
type member struct {
	rankedKey
	readings []*reading
}

// arrange returns the readings of an object's members in the order of their keys. Among the keys that say little, a
// value that is no vote comes last. Once a named field has values that are no votes, the later
// ones lose their name: its unknown class may mean that their indexes are of another task.
func (pr *proposer) arrange(members []member) (all []*reading) {
	const vote, noVote = 1, 2
	position := func(m member) int {
		switch best := m.readings[0]; {
		case m.rank == explicit:
			return 0
		case m.rank > likely:
			return noVote + int(m.rank)
		case !best.isUsable():
			return noVote
		}
		return vote
	}
	slices.SortStableFunc(members, func(a, b member) int { return position(a) - position(b) })
	var misfit *reading
	isFound := false
	for _, m := range members {
		for _, r := range m.readings {
			if !isFound && misfit != nil && !pr.mayReplace(r, misfit) {
				r.rank = unnamed
			}
			isFound = isFound || r.isUsable()
		}
		if best := m.readings[0]; misfit == nil && best.rank != unnamed {
			misfit = best
		}
		all = append(all, m.readings...)
	}
	return all
}

// mayReplace reports whether r may be the prediction, although a field with a better name has no votes.
func (pr *proposer) mayReplace(r, misfit *reading) bool {
	isForDisplay := every(present(misfit.answers), func(a contract.RawPrediction) bool { return a.IsText })
	isStatus := r.rank != explicit && misfit.varies() && !r.varies()
	misfitIsStatus := misfit.rank == vague && !misfit.varies()
	isDecision := pr.Card.Number == nil && r.varies() && !pr.isScore(r)
	if misfitIsStatus && isDecision {
		return true
	}
	if !isForDisplay || isStatus {
		return false
	}
	isClass := func(label string) bool { return slices.Contains(pr.Card.Labels, label) }
	return pr.Card.Number != nil || r.isTwoSided || every(r.labels(), isClass)
}

func (pr *proposer) proposeList(p place) []*reading {
	lists := ofType[[]any](p.values)
	hasOneItem := func(list []any) bool { return len(list) == 1 }
	switch {
	case len(lists[0]) == 0:
		return nil
	case every(lists, hasOneItem) && contract.Scalar(lists[0][0]) != "":
		only := p.item(0)
		only.path = p.path // selectors unwrap it, and a longer list is then no vote
		return pr.propose(only)
	case every(lists, hasOneItem), pr.startsWithLabel(lists):
		return pr.propose(p.item(0))
	}
	items := slices.Concat(lists...)
	shape := contract.Shape{Probabilities: contract.Path(p.path)}
	mayBeRows := !p.isRow && every(items, isInteger)
	if class, score := rankedPaths(items[0]); class != "" {
		shape.Classes = contract.Path(p.path + "[*]" + class)
		shape.Probabilities = contract.Path(p.path + "[*]" + score)
	} else if mayBeRows || !every(lists[0], isNumber) {
		p.rank = unnamed
		return slices.Concat(pr.propose(p.item(0)), pr.propose(p.item(1)))
	}
	return []*reading{pr.newReading(p, shape)}
}

// startsWithLabel reports whether the first item of each list is the prediction. That is so for a class with its score,
// as in ["cat",0.9] or [1,0.9], and for an image model's list of classes, as in ["cat","dog"].
func (pr *proposer) startsWithLabel(lists [][]any) bool {
	name, isName := lists[0][0].(string)
	if isName && pr.Card.TakesFile() && pr.areClasses([]string{name}) {
		return true
	}
	isPair := false
	for _, list := range lists {
		if len(list) != 2 || !isNumber(list[1]) {
			continue
		}
		class, isNumeric := contract.Number(list[0])
		score, _ := contract.Number(list[1])
		if isNumeric && !isWhole(class) {
			return false
		}
		areProbabilities := contract.Normalize([]float64{class, score}) != nil
		isRemainder := areProbabilities && score <= 0.02 // as in [1,2e-9], with 1.0 written as 1
		isScore := score >= 0 && !isInteger(list[1]) && !isRemainder
		isIndex := isInteger(list[0]) || isNumeric && score <= 1 && !areProbabilities
		isPair = isPair || isName || isIndex && isScore
	}
	return isPair
}

// rankedPaths returns where an item such as ["cat",0.9] or {"label":"cat","score":0.9} has its class and its score.
func rankedPaths(item any) (class, score string) {
	if pair, _ := item.([]any); len(pair) == 2 && isNumber(pair[1]) {
		if _, isName := pair[0].(string); isName || isInteger(pair[0]) {
			return "[0]", "[1]"
		}
	}
	object, _ := item.(map[string]any)
	i := slices.IndexFunc(itemScoreKeys, func(key string) bool { return isNumber(object[key]) })
	if i < 0 {
		return "", ""
	}
	for _, key := range rankKeys(slices.Sorted(maps.Keys(object)), ml.Card{}, false) {
		isNamed := key.rank != unnamed || key.name == "name"
		if isNamed && key.name != itemScoreKeys[i] && contract.Scalar(object[key.name]) != "" {
			return memberPath("", key.name), memberPath("", itemScoreKeys[i])
		}
	}
	return "", ""
}

func isNumber(value any) bool {
	_, ok := contract.Number(value)
	return ok
}

// isInteger reports whether a JSON number was written as an integer. Python writes a class as 1, a probability as 1.0.
func isInteger(value any) bool {
	n, ok := value.(json.Number)
	return ok && !strings.ContainsAny(string(n), ".eE")
}
