package upstream

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/dataset"
)

// This file finds out whether a model without names has its columns in the order of a teammate.

// How alike the answers of two models are, as a correlation. Of 72 pairs of models on 8 tables with the right order,
// 18 were less alike than 0.6, and swaps gained up to 0.17 by chance. Of 76 harmful orders, 66 are found.
const (
	alike     = 0.6  // below this, nothing shows that they mean the same columns
	leastGain = 0.08 // another order that adds less says nothing
	clearGain = 0.25 // one that adds more is better; between both, it must close most of the gap to 1
	mostSwaps = 3
)

// A trial is some rows, and what a model with the right order says about them.
type trial struct {
	card    ml.Card
	rows    []ml.Row
	answers []ml.Prediction
}

// A verdict says whether a model has its columns in some order.
type verdict int

const (
	untried  verdict = iota // one side did not answer: try again later
	unsure                  // nothing speaks for it, or against it
	inPlace                 // the answers are alike
	disorder                // another order is clearly better
)

// compare asks both models about made-up rows. No row of anybody's table is sent.
func compare(ctx context.Context, m ml.Model, mate Teammate) verdict {
	if mate.Predict == nil || mate.Card.MaxRows > 0 { // its answers are few, or cost money
		return unsure
	}
	rows, _ := effort(m)
	t := trial{card: mate.Card, rows: madeUp(mate, rows)}
	var err error
	if t.answers, err = mate.Predict(ctx, t.rows); err != nil || len(t.answers) != len(t.rows) {
		return untried
	}
	switch now, better := t.betterOrder(ctx, m); {
	case ctx.Err() != nil:
		return untried
	case better != nil:
		return disorder
	case now < alike:
		return unsure
	}
	return inPlace
}

// asIris names the columns of a model for the flowers in the order that all courses have. It returns nil for another
// team.
func asIris(ctx context.Context, own Nameless, team ml.Card) (ml.Model, verdict) {
	if columns := own.Card().Columns; !team.IsIris() || len(columns) != 4 || !isNumbered(columns) {
		return nil, untried
	}
	iris := dataset.Iris()
	t := trial{card: ml.Card{Target: iris.Target, Labels: iris.Labels, Columns: iris.Columns}}
	named := own.Named(t.card)
	if !named.Card().Usual().IsIris() {
		return nil, untried
	}
	for i := 0; i < iris.Len(); i += 5 {
		t.rows, t.answers = append(t.rows, iris.Row(i)), append(t.answers, ml.Prediction{Label: iris.Y[i]})
	}
	// A model that has not seen all three flowers is often wrong, in any order. Tunnels have few requests.
	if c := named.Card(); len(c.Labels) == len(iris.Labels) && c.Asks == "" && goesByPlace(ctx, named) {
		if _, better := t.betterOrder(ctx, named); better != nil || ctx.Err() != nil {
			return named, disorder
		}
	}
	return named, inPlace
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

// betterOrder returns how alike the model's answers are, and the places of the columns in an order that makes them
// clearly more so, or nil. It takes the best swap of two columns, a few times.
func (t trial) betterOrder(ctx context.Context, m ml.Model) (now float64, order []int) {
	for i := range t.card.Columns {
		order = append(order, i)
	}
	now = t.likeness(ctx, m, order)
	clearly := now + min(max(0.6*(1-now), leastGain), clearGain)
	if clearly >= 1 {
		return now, nil
	}
	best := now
	for range mostSwaps {
		from := order
		_, swaps := effort(m)
		for apart := 1; apart < len(from); apart++ {
			for i := 0; i+apart < len(from) && swaps > 0 && ctx.Err() == nil; i, swaps = i+1, swaps-1 {
				swapped := slices.Clone(from)
				swapped[i], swapped[i+apart] = from[i+apart], from[i]
				if likeness := t.likeness(ctx, m, swapped); likeness > best {
					best, order = likeness, swapped
				}
			}
		}
		if slices.Equal(from, order) || now >= alike { // there, several swaps of similar columns add up by chance
			break
		}
	}
	if best <= clearly {
		return now, nil
	}
	return now, order
}

// inOrder returns the elements at these places.
func inOrder[S ~[]E, E any](list S, places []int) S {
	ordered := make(S, len(places))
	for i, place := range places {
		ordered[i] = list[place]
	}
	return ordered
}

// likeness returns the correlation of the model's answers with those of the trial; 0 if one side always says the same.
func (t trial) likeness(ctx context.Context, m ml.Model, order []int) float64 {
	var rows []ml.Row
	for _, row := range t.rows {
		rows = append(rows, inOrder(row, order))
	}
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
