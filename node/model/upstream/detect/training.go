package detect

import (
	"context"
	"iter"
	"math/rand/v2"
	"slices"
	"sync"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/images"
	"caucus/ml/table"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
)

// Training holds the data on which an app's model was trained. The zero value has none. Its rows and images go only to an
// app on this machine.
type Training struct {
	table  *dataset.Dataset
	inputs func() []ml.Input // the type of each of the table's columns
	images []images.File
}

// NewTraining returns the training data in a table, or in image files. Either may be nil.
func NewTraining(table *dataset.Dataset, files []images.File) Training {
	t := Training{table: table, images: files}
	if table != nil {
		t.inputs = sync.OnceValue(table.Inputs)
	}
	return t
}

// namesInFile returns the names of the columns as the table's file spells them.
func (t Training) namesInFile(columns []ml.Column) []string {
	names := ml.Names(columns)
	for j, c := range columns {
		if k := t.tableIndex(c); k >= 0 {
			names[j] = t.table.NameInFile(k)
		}
	}
	return names
}

// tableIndex returns the index of c in the training table, or -1.
func (t Training) tableIndex(c ml.Column) int {
	if t.table == nil || c.Picture {
		return -1
	}
	return ml.Card{Columns: t.table.Columns}.Find(c.Name)
}

// inferredInput returns a column's type in the training table or, without one, in the model card.
func (t Training) inferredInput(c ml.Column) ml.Input {
	if j := t.tableIndex(c); j >= 0 {
		return t.inputs()[j]
	}
	switch {
	case c.Text && table.AreBools(c.Values):
		return ml.NewInput(ml.TypeBool, c.Values)
	case c.Text:
		return ml.Input{Type: ml.TypeString}
	}
	return ml.Input{}
}

// hasUnit reports whether the numbers of c are written like 85 kg, 12% or $1,200.
func (t Training) hasUnit(c ml.Column) bool {
	if j := t.tableIndex(c); j >= 0 {
		return t.table.HasSymbols(j)
	}
	return !c.Text && (c.Form.Unit != "" || c.Form.Percent && !c.Form.Fractions)
}

// mayBeText reports whether the numbers of c have a unit, or so few values in the table that they may be categories.
func (t Training) mayBeText(c ml.Column) bool {
	return !c.Text && (t.hasUnit(c) || t.inferredInput(c).Categories() != nil)
}

// lackingColumns returns the card's features that the table does not have.
func (t Training) lackingColumns(card ml.Card) (names []string) {
	if t.table == nil || card.TakesFile() || naming.IsNumbered(card.Columns) {
		return nil
	}
	for _, c := range card.Columns {
		if _, isUnused := t.table.FindUnused(c.Name); t.tableIndex(c) < 0 && !isUnused {
			names = append(names, c.Name)
		}
	}
	return names
}

// isImbalanced reports whether one class has over 80% of the training rows. A correct model may then predict no other.
func (t Training) isImbalanced() bool {
	counts := make([]int, len(t.table.Labels))
	for _, class := range t.table.Y {
		counts[class]++
	}
	return slices.ContainsFunc(counts, func(n int) bool { return 5*n > 4*t.table.Len() })
}

// trainingTrial returns up to n training rows with the card's columns, and their targets. It has no rows if the server is on
// another host, or the table lacks a column.
func (t Training) trainingTrial(card ml.Card, n int) ordering.Trial {
	trial := ordering.Trial{Card: card.Canonical()}
	trial.Card.Columns = card.Columns
	if t.table == nil || card.Asks != "" {
		return trial
	}
	var columns []int
	var others []dataset.UnusedColumn
	for _, c := range card.Columns {
		j := t.tableIndex(c)
		if j < 0 {
			unused, ok := t.table.FindUnused(c.Name)
			if !ok {
				return trial
			}
			j = len(t.table.Columns) + len(others)
			others = append(others, unused)
		}
		columns = append(columns, j)
	}
	for _, i := range t.balancedSample(n) {
		row := t.table.Cells(i)
		for _, c := range others {
			row = append(row, c.Cell(i))
		}
		trial.Rows = append(trial.Rows, table.Pick(row, columns))
		if t.table.Numbers != nil {
			trial.Answers = append(trial.Answers, ml.Prediction{Number: t.table.Numbers[i]})
		} else {
			class := trial.Card.Label(t.table.TargetText(i))
			trial.Answers = append(trial.Answers, ml.Prediction{Label: ml.MatchLabel(trial.Card.Labels, class)})
		}
	}
	trial.Rows = card.ReadTexts(trial.Rows)
	return trial
}

// balancedSample returns the indexes of up to n training rows in random order, with equally many of each class if possible.
func (t Training) balancedSample(n int) []int {
	random := rand.New(rand.NewPCG(1, 2))
	rows := random.Perm(t.table.Len())
	if y := t.table.Y; y != nil {
		alternateClasses(rows, func(i int) int { return y[i] })
	}
	rows = rows[:min(n, len(rows))]
	return table.Pick(rows, random.Perm(len(rows)))
}

// alternateClasses sorts a permutation of row indexes, so that the classes take turns.
func alternateClasses[C comparable](rows []int, classOf func(row int) C) {
	seen := map[C]int{}
	rank := make([]int, len(rows))
	for _, i := range rows {
		rank[i] = seen[classOf(i)]
		seen[classOf(i)]++
	}
	slices.SortFunc(rows, func(a, b int) int { return rank[a] - rank[b] })
}

// tableTrial returns training rows as a node would get them: a feature that the table lacks is missing.
func (t Training) tableTrial(card ml.Card, n int) ordering.Trial {
	lacking := t.lackingColumns(card)
	isLacking := func(c ml.Column) bool { return slices.Contains(lacking, c.Name) }
	known := card
	known.Columns = slices.DeleteFunc(slices.Clone(card.Columns), isLacking)
	trial := t.trainingTrial(known, n)
	for i := range trial.Rows {
		for j, c := range card.Columns {
			if isLacking(c) {
				trial.Rows[i] = slices.Insert(trial.Rows[i], j, ml.Value{})
			}
		}
	}
	return trial
}

// trainingImages yields up to n training pictures with their classes, which take turns. Another host gets none.
func (t Training) trainingImages(ctx context.Context, card ml.Card, n int) iter.Seq2[ml.Row, ml.Prediction] {
	return func(yield func(ml.Row, ml.Prediction) bool) {
		if card.Asks != "" {
			return
		}
		order := rand.New(rand.NewPCG(1, 2)).Perm(len(t.images))
		alternateClasses(order, func(i int) string { return t.images[i].Label })
		for _, i := range order[:min(n, len(order))] {
			truth := contract.LabelIndex(card.Labels, t.images[i].Label)
			cell, err := images.Cell(ctx, t.images[i].Path, false)
			if err == nil && truth >= 0 && !yield(ml.Row{ml.Text(cell)}, ml.Prediction{Label: truth}) {
				return
			}
		}
	}
}

// imageTrial returns the pictures of trainingImages.
func (t Training) imageTrial(ctx context.Context, card ml.Card, n int) (trial ordering.Trial) {
	for row, target := range t.trainingImages(ctx, card, n) {
		trial.Rows = append(trial.Rows, row)
		trial.Answers = append(trial.Answers, target)
	}
	return trial
}
