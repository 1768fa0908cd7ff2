package weight

import (
	"slices"

	"caucus/ml"
	"caucus/node/input"
)

// maxGapCost is the rise of the MAE, in percent, at which a 90% interval covers only about 85% of the rows.
const maxGapCost = 15

// gapCosts returns by how many percent the MAE of a regression model rises if a feature is missing. It returns nil for
// classification. If that was not measured, any feature that may matter costs too much.
func gapCosts(card ml.Card) (costs []int) {
	if card.Number == nil {
		return nil
	}
	isMeasured := slices.ContainsFunc(card.Columns, func(c ml.Column) bool { return c.GapCost > 0 })
	for _, c := range card.Columns {
		isMinor := card.Facts.KnowsReliance() && !input.IsKeyFeature(card, c) && !slices.Contains(card.Facts.ImportantFeatures(), c.Name)
		switch {
		case isMeasured:
			costs = append(costs, c.GapCost)
		case isMinor || c.Ignored || c.Empty:
			costs = append(costs, 0)
		case c.HasGaps: // the errors on the card include such rows, but only with so many gaps at once
			costs = append(costs, (maxGapCost-1)/max(1, card.Number.UsualGaps))
		default:
			costs = append(costs, maxGapCost)
		}
	}
	return costs
}

// UnmeasuredGap names the costliest feature that row lacks, if the model's prediction interval does not hold without
// those. Otherwise it returns "".
func (n *Importance) UnmeasuredGap(row ml.Row) string {
	total, largest, name := 0, 0, ""
	for j, cost := range n.gapCosts {
		if cost <= 0 || n.hasValue(row, j) {
			continue
		}
		total += min(cost, maxGapCost)
		if cost > largest {
			largest = cost
			name = n.columns[j].Name
		}
	}
	if total < maxGapCost {
		return ""
	}
	return name
}
