package upstream

import (
	"context"
	"math"
	"math/rand/v2"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/dataset"
)

// This file finds out whether a model without names has its columns in the order of a teammate.

// How alike the answers of two models are, as a correlation.
const (
	alike  = 0.6  // below this, nothing shows that they mean the same columns
	better = 0.08 // a swap of two columns that adds less says nothing
)

// A trial is some rows, and what a model with the right order says about them.
type trial struct {
	card    ml.Card
	rows    []ml.Row
	answers []ml.Prediction
}

// answersLike asks both models about made-up rows. No row of anybody's table is sent.
func answersLike(ctx context.Context, m ml.Model, mate Teammate) bool {
	if mate.Predict == nil || mate.Card.MaxRows > 0 { // its answers are few, or cost money
		return false
	}
	rows, _ := effort(m)
	t := trial{card: mate.Card, rows: madeUp(mate, rows)}
	var err error
	if t.answers, err = mate.Predict(ctx, t.rows); err != nil || len(t.answers) != len(t.rows) {
		return false
	}
	return t.passes(ctx, m, alike)
}

// asIris names the columns of a model for the flowers in the order that all courses have. It returns nil for another
// team, and if the flowers speak against that order.
func asIris(ctx context.Context, own Nameless, team ml.Card) ml.Model {
	if columns := own.Card().Columns; !team.IsIris() || len(columns) != 4 || !isNumbered(columns) {
		return nil
	}
	iris := dataset.Iris()
	t := trial{card: ml.Card{Target: iris.Target, Labels: iris.Labels, Columns: iris.Columns}}
	named := own.Named(t.card)
	if !named.Card().Usual().IsIris() {
		return nil
	}
	for i := 0; i < iris.Len(); i += 5 {
		t.rows, t.answers = append(t.rows, iris.Row(i)), append(t.answers, ml.Prediction{Label: iris.Y[i]})
	}
	// A model that has not seen all three flowers is often wrong, in any order. Tunnels have few requests.
	if c := named.Card(); len(c.Labels) == len(iris.Labels) && c.Asks == "" && goesByPlace(ctx, named) && !t.passes(ctx, named, 0) {
		return nil
	}
	return named
}

// effort returns with how many rows and swaps of columns a model may be tried.
func effort(m ml.Model) (rows, swaps int) {
	switch card := m.Card(); {
	case card.Asks != "": // tunnels have few requests
		return 60, 0
	case card.Kind == flask{}.kind() || card.Kind == gradio{}.kind() || len(card.Columns) > 200: // each row takes long
		return 100, 10
	}
	return 300, 120
}

// passes reports whether the model's answers are at least so alike, and no swap of two columns makes them clearly more so.
func (t trial) passes(ctx context.Context, m ml.Model, least float64) bool {
	now := t.likeness(ctx, m, t.rows)
	if now < least {
		return false
	}
	_, swaps := effort(m)
	clearly := now + better
	if now >= alike {
		clearly = max(clearly, now+0.6*(1-now)) // of many swaps, some help a little by chance
	}
	for apart := 1; apart < len(t.card.Columns) && clearly < 1; apart++ {
		for i := 0; i+apart < len(t.card.Columns) && swaps > 0; i, swaps = i+1, swaps-1 {
			swapped := ml.CloneRows(t.rows)
			for _, row := range swapped {
				row[i], row[i+apart] = row[i+apart], row[i]
			}
			if t.likeness(ctx, m, swapped) > clearly {
				return false
			}
		}
	}
	return ctx.Err() == nil
}

// likeness returns the correlation of the model's answers with those of the trial; 0 if one side always says the same.
func (t trial) likeness(ctx context.Context, m ml.Model, rows []ml.Row) float64 {
	answers, err := m.Predict(ctx, rows)
	if err != nil {
		return 0
	}
	var own, other []ml.Prediction
	for i, p := range answers {
		if p.Abstain == "" && t.answers[i].Abstain == "" {
			own, other = append(own, p), append(other, t.answers[i])
		}
	}
	if 2*len(own) < len(rows) {
		return 0
	}
	var x, y []float64
	card := m.Card().Usual()
	if card.Number != nil {
		x, y = centred(own, -1), centred(other, -1)
	}
	for i, label := range card.Labels {
		if j := labelIndex(t.card.Labels, label); j >= 0 {
			x, y = append(x, centred(own, i)...), append(y, centred(other, j)...)
		}
	}
	if r := floats.Dot(x, y) / (floats.Norm(x, 2)*floats.Norm(y, 2) + 1e-12); r > 0 {
		return r
	}
	return 0
}

// centred returns how much more than usual each answer speaks for a label. With -1, it does so for their numbers.
func centred(answers []ml.Prediction, label int) []float64 {
	list := make([]float64, len(answers))
	for i, p := range answers {
		switch {
		case label < 0:
			list[i] = p.Number
		case label < len(p.Probabilities):
			list[i] = p.Probabilities[label]
		case label == p.Label:
			list[i] = 1
		}
	}
	floats.AddConst(-stat.Mean(list, nil), list)
	return list
}

// madeUp returns rows like those of a teammate: near the means of its groups, or else near its typical values.
func madeUp(mate Teammate, n int) []ml.Row {
	random := rand.New(rand.NewPCG(1, 2))
	rows := make([]ml.Row, n)
	for i := range rows {
		rows[i] = make(ml.Row, len(mate.Card.Columns))
		if g := mate.Groups; g != nil && g.Columns == nil && len(g.Means) > 0 {
			rows[i] = g.MeanRow(mate.Card.Columns, random.IntN(len(g.Means)))
		}
		for j, c := range mate.Card.Columns {
			if c.Text {
				continue
			}
			x, ok := rows[i][j].Number()
			step := random.Float64() * random.Float64() / 2
			if !ok {
				x, step = c.Typical, 2*step
			}
			x += step * ([]float64{c.Min, c.Max}[random.IntN(2)] - x)
			if c.Min == math.Round(c.Min) && c.Max == math.Round(c.Max) && c.Typical == math.Round(c.Typical) {
				x = math.Round(x)
			}
			rows[i][j] = ml.Number(x)
		}
	}
	return rows
}
