package weight

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
)

// Importance holds a model's feature importances, to judge its votes on rows with missing or extreme values.
type Importance struct {
	columns  []ml.Column
	isServer bool
	shares   []float64 // each column's importance; they add up to 1
	width    float64   // width of the target's range in the training data
	losses   []float64 // per column, the cost of lacking it: from 0 (none) to 1 (the model is no better than a constant)
	gapCosts []int     // see the function gapCosts
}

// ImportanceOf rates each column by how well it alone predicts the target, or all equally if the model card does not say.
func ImportanceOf(card ml.Card) Importance {
	n, total := Importance{columns: card.Columns, isServer: card.IsServer()}, 0.0
	importance := func(c ml.Column) float64 { return float64(min(max(c.Tells, 1), 100)) }
	for _, c := range card.Columns {
		total += importance(c)
	}
	n.gapCosts = gapCosts(card)
	n.losses = make([]float64, len(card.Columns))
	for j, c := range card.Columns {
		n.shares = append(n.shares, importance(c)/total)
		if !card.Facts.KnowsReliance() && c.Tells >= 20 && n.shares[j] > 0.5 { // no measured loss: estimate it for a dominant column
			n.losses[j] = n.shares[j]
		} else if k := slices.Index(card.Facts.ImportantFeatures(), c.Name); k >= 0 {
			n.losses[j] = card.Facts.Relies[k].Loss
		}
	}
	if card.Number != nil {
		target := card.Number.Column()
		n.width = target.Extent().Width()
	}
	return n
}

// MissingShare returns the total importance of the columns in which row has a missing value or an unseen category.
func (n *Importance) MissingShare(row ml.Row) (part float64) {
	for j, v := range row[:min(len(row), len(n.columns))] {
		if _, isNumber := v.Number(); !isNumber && !n.canRead(j, v) {
			part += n.shares[j]
		}
	}
	return min(part, 1-Negligible)
}

// A total loss below minMissingLoss is ignored. The scale is that of Importance.losses.
const minMissingLoss = 0.3

// MissingColumns names a few columns that are scarce in rows, the most important first. missingLoss says how much worse
// the model is without them: 1 means no better than a constant prediction. Below minMissingLoss it is 0.
func (n *Importance) MissingColumns(rows []ml.Row) (names []string, missingLoss float64) {
	var lacking []int
	loss := 0.0
	for j := range n.columns {
		if n.isScarce(rows, j) {
			lacking, loss = append(lacking, j), loss+n.losses[j]
		}
	}
	slices.SortStableFunc(lacking, func(a, b int) int {
		return cmp.Or(cmp.Compare(n.losses[b], n.losses[a]), cmp.Compare(n.shares[b], n.shares[a]))
	})
	for _, j := range lacking[:min(len(lacking), ml.MaxNamedColumns)] {
		names = append(names, n.columns[j].Name)
	}
	return names, boundedLoss(loss)
}

// MissingLosses returns each row's loss, as in MissingColumns, from the columns that are scarce in rows. It returns nil if
// there are none. Other gaps cost nothing here: the model was probably trained and validated with such gaps.
func (n *Importance) MissingLosses(rows []ml.Row) []float64 {
	var scarce []int
	for j, loss := range n.losses {
		if loss > 0 && n.isScarce(rows, j) {
			scarce = append(scarce, j)
		}
	}
	if scarce == nil {
		return nil
	}
	losses := make([]float64, len(rows))
	for k, row := range rows {
		for _, j := range scarce {
			if !n.hasValue(row, j) {
				losses[k] += n.losses[j]
			}
		}
		losses[k] = boundedLoss(losses[k])
	}
	return losses
}

// isScarce reports whether no row has a value in the column, or at most a third do although most training rows had one.
func (n *Importance) isScarce(rows []ml.Row, column int) bool {
	values, limit := 0, len(rows)/3
	if n.columns[column].Empty {
		limit = 0
	}
	for _, row := range rows {
		if n.hasValue(row, column) {
			values++
		}
		if values > limit {
			return false
		}
	}
	return true
}

func boundedLoss(loss float64) float64 {
	if loss < minMissingLoss {
		return 0
	}
	return min(loss, 1-Negligible)
}

func (n *Importance) hasValue(row ml.Row, column int) bool {
	v := row.At(column)
	_, isNumber := v.Number()
	return isNumber || n.canRead(column, v)
}

func (n *Importance) canRead(column int, v ml.Value) bool {
	c := &n.columns[column]
	word, isText := v.Text()
	switch {
	case !isText:
		return false
	case n.isServer && c.MayBeCategory(v):
		return true
	case !c.Text:
		return c.MayHoldText() || !c.IsUnparsable(v)
	case len(c.Values) == 0 || c.Hidden > 0 || slices.Contains(c.Values, word):
		return true
	}
	word = ml.FoldCategory(word)
	return slices.ContainsFunc(c.Values, func(known string) bool { return ml.FoldCategory(known) == word })
}

// ExtraMargin estimates the added error for a row outside the training range, and returns the column that adds most. It
// assumes that the target continues linearly. It ignores dates, since new rows always have later ones.
func (n *Importance) ExtraMargin(row ml.Row) (margin float64, column int) {
	largest := 0.0
	for j := 0; j < min(len(row), len(n.columns)) && n.width > 0; j++ {
		c := &n.columns[j]
		x, ok := row[j].Number()
		if !ok || c.Min == c.Max || c.Date != "" {
			continue
		}
		extent := c.Extent()
		more := min(n.shares[j]*n.width*math.Abs(x-extent.Clip(x))/extent.Width(), 1/tiny)
		margin += more
		if more > largest {
			largest, column = more, j
		}
	}
	return margin, column
}
