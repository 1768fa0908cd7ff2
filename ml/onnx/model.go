package onnx

import (
	"cmp"
	"context"
	"math"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"
	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// A Model is an ml.Model loaded from an ONNX or XGBoost file.
type Model struct {
	file   *file
	card   ml.Card
	kinds  []int      // ONNX element type of each column, such as typeFloat
	inputs []ml.Input // the declared type and the categories of each column
	labels []float64  // the value that the graph outputs for each of card.Labels

	categories [][]float64 // the string IDs that the file lists for each column

	namedColumns, namedLabels bool // the names come from the file or the user, and are not defaults such as feature0
}

var (
	_ ml.Nameless       = (*Model)(nil)
	_ ml.CategoryLister = (*Model)(nil)
)

// Card describes the model.
func (m *Model) Card() ml.Card { return m.card }

// Categories returns the strings that the file lists for a column. The card has them only if they are few.
func (m *Model) Categories(column int) (all []string) {
	for _, id := range m.categories[column] {
		if isStringID(id) && id != firstStringID {
			all = append(all, m.file.strings.text(id))
		}
	}
	return all
}

// Properties implements ml.Declarer. An SVM's support vectors are training rows.
func (m *Model) Properties() ml.Properties {
	keepsRows := m.file.hasOperator("SVMClassifier") || m.file.hasOperator("SVMRegressor")
	return ml.Properties{InProcess: true, Imported: true, Lendable: !keepsRows}
}

func (f *file) hasOperator(op string) bool {
	return slices.ContainsFunc(f.nodes, func(n *node) bool { return n.op == op })
}

// Named returns a copy of the model that takes the target, label and column names from a teammate's card, where it has none.
func (m *Model) Named(team ml.Card) ml.Model {
	named := *m
	named.card.Target = cmp.Or(m.card.Target, team.Target)
	if !m.namedLabels && len(team.Labels) == len(m.labels) {
		named.card.Labels = team.Labels
	}
	sameType := func(a, b ml.Column) bool { return a.Text == b.Text }
	if !m.namedColumns && slices.EqualFunc(team.Columns, m.card.Columns, sameType) {
		named.card.Columns = team.Columns
	}
	return &named
}

// batchRows is how many rows go through the model at once.
const batchRows = 256

// Predict returns a prediction for each row. It abstains on rows that the model cannot process.
func (m *Model) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	answers := make([]ml.Prediction, len(rows))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(min(runtime.GOMAXPROCS(0), 16))
	for start := 0; start < len(rows); start += batchRows {
		end := min(start+batchRows, len(rows))
		group.Go(func() error { return m.predict(ctx, rows[start:end], answers[start:end]) })
	}
	return answers, group.Wait()
}

func (m *Model) predict(ctx context.Context, rows []ml.Row, answers []ml.Prediction) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	err := try(func() {
		cells := make([]float64, 0, len(rows)*len(m.kinds))
		for _, row := range rows {
			cells = m.appendCells(cells, row)
		}
		outputs := m.file.compute(cells, len(rows), nil)
		for i := range rows {
			answers[i] = m.answer(outputs, i, len(rows))
		}
	})
	if err == nil {
		return nil
	}
	if len(rows) == 1 {
		answers[0] = ml.Prediction{Abstain: m.explain(rows[0], err)}
		return nil
	}
	// One bad row fails the whole batch, so bisect the batch to isolate it.
	half := len(rows) / 2
	if err := m.predict(ctx, rows[:half], answers[:half]); err != nil {
		return err
	}
	return m.predict(ctx, rows[half:], answers[half:])
}

// answer extracts one row's prediction from a batch's outputs: the labels or numbers, optionally followed by the scores.
func (m *Model) answer(outputs []*tensor, row, rows int) (p ml.Prediction) {
	if m.file.number {
		if len(outputs[0].nums) != rows {
			refuse("Caucus cannot find the classes of this model")
		}
		if p.Number = outputs[0].nums[row]; math.IsNaN(p.Number) || math.IsInf(p.Number, 0) {
			return ml.Prediction{Abstain: missingValue}
		}
		return p
	}
	if n := len(outputs[0].nums); n != rows {
		refuse("The model returns %d predictions instead of %d. skl2onnx exports BaggingClassifier like this if its estimators have no predict_proba", n, rows)
	}
	if p.Label = slices.Index(m.labels, outputs[0].nums[row]); p.Label < 0 {
		panic(errUnsupported)
	}
	n := len(m.labels)
	if len(outputs) == 1 {
		return p
	}
	if count := len(outputs[1].nums) / rows; count > 1 && count < n {
		refuse(`This model has scores for only %d of its %d classes. onnxmltools exports LightGBM's boosting_type="rf" like this`, count, n)
	}
	if len(outputs[1].nums) != n*rows {
		return p
	}
	scores := outputs[1].nums[row*n : (row+1)*n]
	total := floats.Sum(scores)
	if math.IsNaN(total) {
		return ml.Prediction{Abstain: missingValue}
	}
	if math.Abs(total-1) < 1e-3 && slices.Min(scores) >= 0 { // ignore scores that are not probabilities
		p.Probabilities = slices.Clone(scores)
	}
	return p
}
