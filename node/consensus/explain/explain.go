// Package explain computes the Shapley values of an ensemble prediction. The members predict one batch of made-up rows,
// which works for every kind of model.
package explain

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
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/input"
	"caucus/node/note"
)

// What one explanation may cost each member.
const (
	maxExplainedFeatures   = 100
	MaxRows                = 1000 // approximately
	explanationRowsWithApp = 200  // an app may need one request for each
	explanationBytes       = 16 << 20
	explanationTimeout     = 30 * time.Second
)

// An explainer adds to the answer of a round.
type explainer struct {
	round  *consensus.Round
	answer *api.Consensus
}

// Add adds the explanation of a round's single row to its reply.
func Add(ctx context.Context, r *consensus.Round, c *api.Consensus) { explainer{r, c}.explain(ctx) }

func (e explainer) explain(ctx context.Context) {
	c, row := e.answer, e.round.Rows.Values[0]
	if e.round.Rows.AreImages() {
		c.Because = "Explanations need tabular data: an image has no features to vary one at a time."
		return
	}
	features := e.explainedFeatures()
	if c.Prediction == nil || features == nil {
		return
	}
	source := e.backgroundSource()
	rowsPerFeature := max(3, e.explanationBudget()/len(features))
	alternatives := min(max(rowsPerFeature/5, 1), 10)
	plan := shapley.NewPlan(row, source.Background(row, features, rowsPerFeature-alternatives))
	varied := e.askVariants(ctx, slices.Concat(plan.Rows, withAlternatives(row, source, features, alternatives)))
	results := varied.CountAll()
	without := e.noteUnexplained(varied)
	if results[0].Counted > 0 {
		c.Why = e.reasons(features, results[0], results[len(plan.Rows):])
	}
	values, ok := plan.Values(outputsOf(results))
	if !ok {
		c.Because = "There is no explanation: too few variations of this row got a vote."
		return
	}
	c.Explanation = e.explanation(features, values)
	c.Explanation.Without = without
	if source.Centroids == nil {
		c.Explanation.Background = api.FromCard
		e.warn("%s", e.roughExplanationNote())
	}
	c.Because = because(c.Explanation)
	if missing := e.missingFeatures(varied); len(missing) > 0 {
		const text = "The effect of missing values (%s) is part of the base value. Apart from that, %s"
		c.Because = fmt.Sprintf(text, phrase.Names(missing), strings.ToLower(c.Because[:1])+c.Because[1:])
	}
}

// missingFeatures returns the features that an explained model reads and the row lacks.
func (e explainer) missingFeatures(varied *consensus.Round) []string {
	given := e.round.Rows.Filled()
	missing := input.NewNames(nil)
	for _, v := range varied.Voters {
		if !v.Voted(0) {
			continue
		}
		for _, c := range given.Lacks(v.Columns, v.Names) {
			if e.round.MayName(c.Name) && !given.Has(c.Name) && !missing.Has(c.Name) {
				missing.Add(c.Name)
			}
		}
	}
	return missing.List
}

// explainedFeatures returns the values that some model reads. A missing value stays missing: filling it in would change the
// weights of the members that need it, and so the prediction to explain.
func (e explainer) explainedFeatures() (features []shapley.Feature) {
	for j, name := range e.round.Rows.List {
		isTarget := ml.ColumnKey(name) == ml.ColumnKey(e.round.View.Self.Target)
		isRead := e.round.View.IsRead(e.round.Rows, name, e.round.Options.IsOwner)
		if isRead && !isTarget && e.round.Rows.HasValue(j) {
			features = append(features, shapley.Feature{Index: j, Column: e.describeColumn(name)})
		}
	}
	if len(features) > maxExplainedFeatures {
		e.warn("the explanation varies only %d of the %d features", maxExplainedFeatures, len(features))
		slices.SortStableFunc(features, func(a, b shapley.Feature) int { return b.Column.Tells - a.Column.Tells })
		features = features[:maxExplainedFeatures]
	}
	return features
}

// describeColumn returns a column from the first card that has its range or categories, beginning with this node's.
func (e explainer) describeColumn(name string) ml.Column {
	for _, m := range e.round.View.Voters {
		if c := m.Column(name); c != nil && (c.HasRange() || c.Support > 0 || len(c.Values) > 0) {
			return *c
		}
	}
	return ml.Column{Name: name, Text: true}
}

// backgroundSource uses the centroids only for the owner. They are published to members, and not to strangers.
func (e explainer) backgroundSource() shapley.Source {
	if !e.round.Options.IsOwner {
		return shapley.Source{}
	}
	return shapley.Source{Centroids: e.round.View.Self.Groups, Card: e.round.View.Self.Card.Card}
}

func (e explainer) roughExplanationNote() string {
	const text = "the explanation is rough: its background is guessed from the model card, since "
	if !e.round.Options.IsOwner {
		return text + "centroids need the password"
	}
	return text + "this node has no centroids"
}

// explanationBudget returns about how many rows the members are asked to predict.
func (e explainer) explanationBudget() int {
	rows := MaxRows
	isApp := func(v consensus.Voter) bool { return v.Outcome == api.OK && v.IsExternal() && v.MaxRows == 0 }
	if slices.ContainsFunc(e.round.Voters, isApp) {
		rows = explanationRowsWithApp
	}
	return min(rows, explanationBytes/e.round.Rows.Size(0))
}

// askVariants sends rows to the members that have responded in this round. A member that can predict only some of them, for
// a reason other than their values, loses all its votes: its coming and going would be credited to the features.
func (e explainer) askVariants(ctx context.Context, rows []ml.Row) *consensus.Round {
	o := e.round.Options
	o.Explain = false
	o.OnVote = nil
	o.Internal = true
	o.WeighAlone = true // like the row to explain
	o.MinTimeout = max(o.MinTimeout, explanationTimeout)
	o.LeftOut = map[string]string{}
	for _, v := range e.round.Voters {
		if !api.Responded(v.Outcome, v.Down) {
			o.LeftOut[v.Name] = "it did not respond before"
		}
	}
	varied := consensus.Ask(ctx, e.round.View, input.Rows{Names: e.round.Rows.Names, Values: rows}, o)
	for i := range varied.Voters {
		if v := &varied.Voters[i]; v.WasBusyForSome() {
			v.Outcome = api.Busy
		} else if v.NotLent > 0 {
			*v = e.round.WithoutLentPredictions(v.Member, v.Lookup)
		}
	}
	return varied
}

// noteUnexplained returns the members whose votes are in the prediction, but not in its explanation, and says why in notes.
func (e explainer) noteUnexplained(varied *consensus.Round) (names []string) {
	for i, v := range varied.Voters {
		if !e.round.Voters[i].Voted(0) || v.Voted(0) {
			continue
		}
		names = append(names, v.Name)
		if v.Outcome == api.Busy {
			e.warn("too busy to take part in the explanation: %s", v.Name)
		} else {
			e.warn("the explanation leaves out the vote of %s (%s)", v.Name, cmp.Or(v.Reason, api.Abstain))
		}
	}
	return names
}

func (e explainer) warn(format string, args ...any) { e.answer.AddNotes(note.Warning(format, args...)) }

// outputsOf returns each row's probabilities or predicted number, and nil if nobody voted.
func outputsOf(results []consensus.Result) [][]float64 {
	outputs := make([][]float64, len(results))
	for i, t := range results {
		switch {
		case t.Counted == 0:
		case len(t.Shares) == 0:
			outputs[i] = []float64{t.Number}
		default:
			outputs[i] = t.Shares
		}
	}
	return outputs
}

// explanation names the Shapley values, and sorts them by their size for the predicted class.
func (e explainer) explanation(features []shapley.Feature, values shapley.Values) *api.Explanation {
	out := &api.Explanation{Background: api.FromCentroids}
	byClass := func([]float64) map[string]float64 { return nil }
	output := 0
	if len(e.round.View.Labels) > 0 {
		out.Class = e.answer.Label
		output = slices.Index(e.round.View.Labels, out.Class)
		byClass = func(x []float64) map[string]float64 { return reply.ByClass(e.round.View.Labels, x, true) }
	}
	out.Base = values.Base[output]
	out.BaseByClass = byClass(values.Base)
	out.Output = out.Base
	for _, f := range features {
		effects := values.Contributions[f.Index]
		out.Output += effects[output]
		out.Contributions = append(out.Contributions, api.Contribution{
			Column: e.round.Rows.List[f.Index], Value: e.round.Rows.Values[0][f.Index], Effect: effects[output], ByClass: byClass(effects),
		})
	}
	slices.SortStableFunc(out.Contributions, func(a, b api.Contribution) int {
		return cmp.Compare(math.Abs(b.Effect), math.Abs(a.Effect))
	})
	return out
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
