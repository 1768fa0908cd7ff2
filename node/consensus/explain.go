package consensus

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/shapley"
	"caucus/node/api"
	"caucus/node/input"
)

// What one explanation may cost each member.
const (
	maxExplainedFeatures   = 100
	explanationRows        = 1000
	explanationRowsWithApp = 200 // an app may need one request for each
	explanationBytes       = 16 << 20
	explanationTimeout     = 30 * time.Second
)

// explain adds the Shapley values of the ensemble to the reply for a single row. The members predict one batch of made-up
// rows, which works for every kind of model.
func (r *Round) explain(ctx context.Context) {
	c, row := r.Consensus, r.Rows.Values[0]
	if r.Rows.AreImages() {
		c.Because = "Explanations need tabular data: an image has no features to vary one at a time."
		return
	}
	features := r.explainedFeatures()
	if c.Prediction == nil || features == nil {
		return
	}
	source := r.backgroundSource()
	rowsPerFeature := max(3, r.explanationBudget()/len(features))
	alternatives := min(max(rowsPerFeature/5, 1), 10)
	plan := shapley.NewPlan(row, source.Background(row, features, rowsPerFeature-alternatives))
	varied := r.askVariants(ctx, slices.Concat(plan.Rows, withAlternatives(row, source, features, alternatives)))
	tallies := varied.countAll()
	without := r.noteUnexplained(varied)
	if tallies[0].counted > 0 {
		c.Why = r.reasons(features, tallies[0], tallies[len(plan.Rows):])
	}
	values, ok := plan.Values(outputsOf(tallies))
	if !ok {
		c.Because = "There is no explanation: too few variations of this row got a vote."
		return
	}
	c.Explanation = r.explanation(features, values)
	c.Explanation.Without = without
	if source.Centroids == nil {
		c.Explanation.Background = api.FromCard
		c.Notes = append(c.Notes, r.roughExplanationNote())
	}
	c.Because = because(c.Explanation)
	if missing := r.missingFeatures(varied); len(missing) > 0 {
		const text = "The effect of missing values (%s) is part of the base value. Apart from that, %s"
		c.Because = fmt.Sprintf(text, phrase.Names(missing), strings.ToLower(c.Because[:1])+c.Because[1:])
	}
}

// missingFeatures returns the features that an explained model reads and the row lacks. A stranger is told only names
// that are in the request or in this node's card.
func (r *Round) missingFeatures(varied *Round) []string {
	given := r.Rows.Filled()
	missing := input.NewNames(nil)
	for _, v := range varied.voters {
		if !v.voted(0) {
			continue
		}
		for _, c := range given.Lacks(v.Columns, v.Names) {
			mayName := r.options.IsOwner || r.Rows.Has(c.Name) || r.Self.Names.Has(c.Name)
			if mayName && !given.Has(c.Name) && !missing.Has(c.Name) {
				missing.Add(c.Name)
			}
		}
	}
	return missing.List
}

// explainedFeatures returns the values that some model reads. A missing value stays missing: filling it in would change the
// weights of the members that need it, and so the prediction to explain.
func (r *Round) explainedFeatures() (features []shapley.Feature) {
	for j, name := range r.Rows.List {
		isTarget := ml.ColumnKey(name) == ml.ColumnKey(r.Self.Target)
		isRead := r.HasColumn(name) || isDecoded(r.Voters, r.Rows, name)
		if isRead && !isTarget && r.Rows.HasValue(j) {
			features = append(features, shapley.Feature{Index: j, Column: r.describeColumn(name)})
		}
	}
	if len(features) > maxExplainedFeatures {
		const text = "the explanation varies only %d of the %d features"
		r.Consensus.Notes = append(r.Consensus.Notes, fmt.Sprintf(text, maxExplainedFeatures, len(features)))
		slices.SortStableFunc(features, func(a, b shapley.Feature) int { return b.Column.Tells - a.Column.Tells })
		features = features[:maxExplainedFeatures]
	}
	return features
}

// describeColumn returns a column from the first card that has its range or categories, beginning with this node's.
func (r *Round) describeColumn(name string) ml.Column {
	for _, m := range r.Voters {
		if c := columnOf(m, name); c != nil && (c.HasRange() || len(c.Values) > 0) {
			return *c
		}
	}
	return ml.Column{Name: name, Text: true}
}

// backgroundSource uses the centroids only for the owner. They are published to members, and not to strangers.
func (r *Round) backgroundSource() shapley.Source {
	if !r.options.IsOwner {
		return shapley.Source{}
	}
	return shapley.Source{Centroids: r.Self.Groups, Card: r.Self.Card.Card}
}

func (r *Round) roughExplanationNote() string {
	const text = "the explanation is rough: its background is guessed from the model card, since "
	if !r.options.IsOwner {
		return text + "centroids need the password"
	}
	return text + "this node has no centroids"
}

// explanationBudget returns about how many rows the members are asked to predict.
func (r *Round) explanationBudget() int {
	rows := explanationRows
	if slices.ContainsFunc(r.voters, func(v voter) bool { return v.outcome == api.OK && v.IsExternal() && v.MaxRows == 0 }) {
		rows = explanationRowsWithApp
	}
	return min(rows, explanationBytes/r.Rows.Size(0))
}

// askVariants sends rows to the members that have responded in this round. A member that can predict only some of them, for
// a reason other than their values, loses all its votes: its coming and going would be credited to the features.
func (r *Round) askVariants(ctx context.Context, rows []ml.Row) *Round {
	o := r.options
	o.Explain = false
	o.OnVote = nil
	o.Internal = true
	o.weighAlone = true // like the row to explain
	o.MinTimeout = max(o.MinTimeout, explanationTimeout)
	o.leftOut = r.namesOf(func(v *voter) bool { return !api.Responded(v.outcome, v.down) })
	varied := Ask(ctx, r.View, input.Rows{Names: r.Rows.Names, Values: rows}, o)
	for i := range varied.voters {
		if v := &varied.voters[i]; v.wasBusyForSome() {
			v.outcome = api.Busy
		} else if v.notLent > 0 {
			*v = r.withoutLentPredictions(v.Member, v.lookup)
		}
	}
	return varied
}

// noteUnexplained returns the members whose votes are in the prediction, but not in its explanation, and says why in notes.
func (r *Round) noteUnexplained(varied *Round) (names []string) {
	for i, v := range varied.voters {
		if !r.voters[i].voted(0) || v.voted(0) {
			continue
		}
		note := fmt.Sprintf("the explanation leaves out the vote of %s (%s)", v.Name, cmp.Or(v.reason, api.Abstain))
		if v.outcome == api.Busy {
			note = "too busy to take part in the explanation: " + v.Name
		}
		names = append(names, v.Name)
		r.Consensus.Notes = append(r.Consensus.Notes, note)
	}
	return names
}

// outputsOf returns each row's probabilities or predicted number, and nil if nobody voted.
func outputsOf(tallies []tally) [][]float64 {
	outputs := make([][]float64, len(tallies))
	for i, t := range tallies {
		switch {
		case t.counted == 0:
		case len(t.Shares) == 0:
			outputs[i] = []float64{t.Number}
		default:
			outputs[i] = t.Shares
		}
	}
	return outputs
}

// explanation names the Shapley values, and sorts them by their size for the predicted class.
func (r *Round) explanation(features []shapley.Feature, values shapley.Values) *api.Explanation {
	e := &api.Explanation{Background: api.FromCentroids}
	byClass := func([]float64) map[string]float64 { return nil }
	output := 0
	if len(r.Labels) > 0 {
		e.Class = r.Consensus.Label
		output = slices.Index(r.Labels, e.Class)
		byClass = func(x []float64) map[string]float64 { return sharesByLabel(r.Labels, x, true) }
	}
	e.Base = values.Base[output]
	e.BaseByClass = byClass(values.Base)
	e.Output = e.Base
	for _, f := range features {
		effects := values.Contributions[f.Index]
		e.Output += effects[output]
		e.Contributions = append(e.Contributions, api.Contribution{
			Column: r.Rows.List[f.Index], Value: r.Rows.Values[0][f.Index], Effect: effects[output], ByClass: byClass(effects),
		})
	}
	slices.SortStableFunc(e.Contributions, func(a, b api.Contribution) int {
		return cmp.Compare(math.Abs(b.Effect), math.Abs(a.Effect))
	})
	return e
}

// because names the one or two values that give over half of the support for the prediction. In regression, support is
// what moves the base value towards the prediction.
func because(e *api.Explanation) string {
	const (
		minSupport = 0.15 // of a probability; with less, sampling noise decides the order
		ofOne      = 0.67 // these shares exceed a half, since the largest estimates tend to be too large
		ofTwo      = 0.6
	)
	direction := 1.0
	if e.Class == "" && e.Output < e.Base {
		direction = -1
	}
	supporting := slices.DeleteFunc(slices.Clone(e.Contributions), func(c api.Contribution) bool { return direction*c.Effect <= 0 })
	total := 0.0
	for _, c := range supporting {
		total += c.Effect
	}
	is := func(i int) string { return fmt.Sprintf("%s is %s", supporting[i].Column, supporting[i].Value) }
	isWeak := total == 0 || e.Class != "" && total < minSupport
	switch largest := e.Contributions[0]; {
	case isWeak && e.Class != "" && largest.Effect < -minSupport/3:
		return fmt.Sprintf("The prediction is %s, although %s is %s.", e.Class, largest.Column, largest.Value)
	case isWeak:
		return "No single feature decides: none adds much to the base value."
	case e.Background == api.FromCard: // on some tables, "mostly" would nearly always be false
		return "In this rough estimate, it counts most that " + is(0) + "."
	case supporting[0].Effect/total > ofOne:
		return "Mostly because " + is(0) + "."
	case (supporting[0].Effect+supporting[1].Effect)/total > ofTwo:
		return "Mostly because " + is(0) + " and " + is(1) + "."
	}
	return "No single feature decides: several contribute."
}
