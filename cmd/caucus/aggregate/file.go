package aggregate

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/contract"
	"caucus/node/scoring/metrics"
)

// A File is a poll on all rows of a table.
type File struct {
	*Poll
	Outline  dataset.Outline
	Progress func(part float64)
	OnResult func(Result)

	scores     *metrics.Accumulator // nil without a target
	done, ties int
}

// OpenFile completes the task of the poll from the table at path.
func (p *Poll) OpenFile(path string, o dataset.Options) (*File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	known := ml.Card{Target: p.Task.Target, Labels: p.Task.Labels, Number: p.Task.Number, Columns: p.Task.Columns}
	if p.Task.Table != nil {
		known.Spelling = p.Task.Table.Spelling
	}
	if known.IsImageModel() {
		return nil, errors.New(`aggregate takes tables. For images, start a node with "caucus serve --upstream URL"`)
	}
	o.Layout.Names = ml.Names(known.Columns)
	o.Layout.Partitioned = true
	f := &File{Poll: p}
	rows, err := tablefile.Open(file, o.Layout)
	if err == nil {
		f.Outline, err = dataset.ReadOutline(rows, known, o)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	f.setTask(known)
	if f.Outline.Target != "" {
		f.scores = newScores(p)
	}
	return f, nil
}

var numberedName = regexp.MustCompile(`^(feature|column)?\d+$`)

// setTask takes from the outline what the user has not stated.
func (f *File) setTask(known ml.Card) {
	card := &f.Outline.Card
	if numberedName.MatchString(card.Columns[0].Name) {
		f.Unnamed = card.Columns
	} else if known.Columns == nil {
		f.GuessedOrder = AsInFile
	}
	f.Task.Columns = ml.AsStored(card.Columns)
	if f.Task.Table == nil {
		f.Task.Columns = widenConstants(f.Task.Columns)
	}
	f.Task.Labels = card.Labels
	f.Task.Number = card.Number
	f.guessesClasses = !known.HasTarget() && card.Labels != nil && f.Task.Reply.Values == ""
	f.completeIris(known)
	f.sortsTies = !f.hasTask()
}

// widenConstants gives a range to the features that are one whole number in all rows. Otherwise the test rows would
// have fractions there, which an app may refuse.
func widenConstants(features []ml.Column) []ml.Column {
	features = slices.Clone(features)
	for j, c := range features {
		if c.HasRange() && c.Min == c.Max && c.Min == math.Trunc(c.Min) {
			near := upstream.ExampleColumn(c.Name, ml.Number(c.Min).String())
			features[j].Widen(near)
		}
	}
	return features
}

// completeIris gives a table of Iris flowers the usual order of the features, and all three species.
func (f *File) completeIris(known ml.Card) {
	card, iris := &f.Outline.Card, dataset.Iris()
	var flower []ml.Column
	for _, c := range iris.Columns {
		if i := card.Find(c.Name); i >= 0 {
			flower = append(flower, card.Columns[i])
		}
	}
	isFlower := len(flower) == len(iris.Columns)
	species := ml.Card{Columns: card.Columns, Labels: card.Labels}.Canonical()
	hasSpecies := species.Target != ""
	mayHaveSpecies := isFlower && (known.Labels != nil || !card.HasTarget())
	if !hasSpecies && !mayHaveSpecies {
		return
	}
	switch {
	case known.Columns != nil:
	case isFlower:
		card.Columns = flower
		f.Task.Columns = flower
		f.GuessedOrder = ""
	case len(f.Unnamed) == len(iris.Columns):
		f.Task.Columns = iris.Columns
	}
	if known.HasTarget() {
		return
	}
	f.guessesClasses = false
	f.Task.Labels = iris.Labels
	f.classes = slices.Clone(iris.Labels)
	if card.Labels != nil && ml.AreNumbers(card.Labels) {
		f.classes = []string{"0", "1", "2"}
	}
	for i, name := range species.Labels {
		f.classes[slices.Index(iris.Labels, name)] = card.Labels[i]
	}
}

// Predict replies to a chunk of the table as a node would.
func (f *File) Predict(ctx context.Context, chunk api.Table) (reply api.ScoredTable, _ error) {
	card := f.Outline.Card
	if !card.HasTarget() {
		card.Number = &ml.NumberCard{} // the reader wants a task, but needs it only for a target
	}
	rows, err := input.OpenTable(card, chunk)
	if err != nil {
		return reply, err
	}
	reply.Number = f.Task.Number != nil
	for _, app := range f.Apps {
		reply.Members = append(reply.Members, table.EscapeFormula(app.Name))
	}
	var text strings.Builder
	w := csv.NewWriter(&text)
	w.Comma = rows.Separator()
	w.WriteAll([][]string{slices.Concat(rows.Header(), []string{"prediction", "agreement"}, reply.Members)})
	reply.Header = text.String()

	step := max(minStep, f.Outline.Rows/100)
	for part, err := rows.Take(step); err != io.EOF; part, err = rows.Take(step) {
		if err != nil {
			return reply, err
		}
		for i, r := range f.Ask(ctx, part.Rows) {
			f.add(r, f.truth(part, i))
			w.Write(append(table.AppendFormatted(nil, part.Cells[i]), f.cells(r, rows.DecimalComma())...))
		}
		f.Progress(min(1, float64(f.done)/float64(f.Outline.Rows)))
		if ctx.Err() != nil || f.hasFailedWith(errNoTask) || f.hasFailedWith(errOtherClass) {
			break
		}
	}
	w.Flush()
	reply.Rows = strings.TrimPrefix(text.String(), reply.Header)
	reply.Notes = rows.Notes
	return reply, cmp.Or(ctx.Err(), f.Err())
}

// minStep is the least number of rows between two reports of progress. It keeps a server with several workers busy.
const minStep = 16

// truth returns the true target of a row as the votes spell it, or "". The table may have class indexes.
func (f *File) truth(part *input.Chunk, row int) string {
	if part.Truth[row] == "" || f.scores == nil {
		return ""
	}
	for _, text := range []string{part.Truth[row], table.FormatRaw(part.Cells[row][part.Find(f.Outline.Target)])} {
		if i := contract.LabelIndex(f.Task.Labels, text); i >= 0 {
			return f.Classes()[i]
		}
	}
	return part.Truth[row]
}

func (f *File) add(r Result, truth string) {
	f.done++
	if r.Tie {
		f.ties++
	}
	r.Truth = truth
	if truth != "" && r.Label != "" {
		f.scores.Add(truth, r.ballots())
	}
	f.OnResult(r)
}

// cells returns the columns that a result adds to its row.
func (f *File) cells(r Result, hasDecimalComma bool) []string {
	number := func(text string) string {
		if hasDecimalComma {
			return strings.Replace(text, ".", ",", 1)
		}
		return text
	}
	prediction := func(class string) string { return table.EscapeFormula(f.Outline.Spelling.Class(class)) }
	if f.Task.Number != nil {
		prediction = number
	}
	cells := []string{prediction(r.Label), ""}
	if r.Agreement > 0 {
		cells[1] = number(ml.Number(r.Agreement).String())
	}
	for _, v := range r.Votes {
		cells = append(cells, prediction(v.Label))
	}
	return cells
}

// Notes returns the caveats about the predictions so far.
func (f *File) Notes() (notes []string) {
	if f.ties > 0 {
		notes = append(notes, "the vote is a tie on "+ml.CountRows(f.ties))
	}
	needsClasses := func(a *App) bool { return a.Voted > 0 && a.server.Detected().ClassNote() != "" }
	if f.guessesClasses && slices.ContainsFunc(f.Apps, needsClasses) {
		const text = "the classes are those in the file, in this order: %s. " +
			"If the apps have more, or number them differently, list them with --label-names"
		notes = append(notes, fmt.Sprintf(text, phrase.Names(f.Task.Labels)))
	}
	return notes
}
