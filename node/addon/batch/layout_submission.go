package batch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/addon/batch/submission"
	"caucus/node/api"
)

// A submissionLayout has the columns of a sample submission.
type submissionLayout struct {
	in      *source
	columns *columns
	sample  *submission.Sample
	writer  *submission.Writer
}

// open tells the sample about the model, opens the input, and tells the sample about that.
func (l submissionLayout) open(ctx context.Context, client *api.Client, f format) error {
	in := l.in
	l.sample.SetModel(in.card.Card, l.columns.spelling.Target)
	if l.sample.HasStandardClasses(l.columns.spelling) {
		l.columns.spelling = ml.Spelling{}
	}
	if in.card.IsImageModel() {
		return l.openImages()
	}
	in.layout.KeepEmptyRows = false // a submission needs an id in each row
	return in.open(func(in *source) error {
		if in.file.rewind() == nil { // reading all rows reports an error
			l.sample.ReadInput(in.file.file, in.layout)
		}
		if err := errors.Join(l.checkPersons(ctx, client), l.sample.CheckClasses(in.card.Unconfirmed)); err != nil {
			return err
		}
		return f.checkRows(in)
	})
}

func (l submissionLayout) openImages() error {
	if err := l.in.open(nil); err != nil {
		return err
	}
	if l.in.file.isImages() {
		l.sample.SetImages(l.in.images.files)
		return nil
	}
	list, err := os.Open(l.in.file.path) // the source is reading the file that is open already
	if err != nil {
		return err
	}
	defer list.Close()
	l.sample.ReadInput(list, l.in.layout)
	return nil
}

// checkPersons refuses a submission for the persons of the training table, if the node has only guessed them.
func (l submissionLayout) checkPersons(ctx context.Context, client *api.Client) error {
	const maxPersons = 10_000
	if l.in.card.PersonColumn == "" {
		return nil
	}
	column := l.sample.InputColumn(l.in.card.PersonColumn)
	if column < 0 {
		return nil
	}
	ids, err := l.in.distinctCells(column, maxPersons)
	if err != nil {
		return err
	}
	return client.CheckPersons(ctx, slices.DeleteFunc(ids, table.IsMissing))
}

func (l submissionLayout) begin(first reply) error {
	return l.writer.Plan(first.header[:len(l.in.rows.Header())], first.Labels)
}

// beginWithoutReply derives the columns of the replies, which the final checks and a workbook need.
func (l submissionLayout) beginWithoutReply() error {
	inputs := l.in.rows.Header()
	l.columns.labels = l.columns.classes()
	l.columns.header = slices.Concat(inputs, l.columns.labels, []string{"prediction", "agreement"})
	return l.writer.Plan(inputs, l.columns.labels)
}

func (l submissionLayout) format(r reply, withHeader bool) (string, error) {
	rows := make([][]string, len(r.rows))
	for i := range rows {
		rows[i] = r.fullRow(i)
	}
	var text strings.Builder
	err := l.writer.Write(&text, rows, withHeader)
	return text.String(), err
}

func (l submissionLayout) check() { l.writer.Check() }

func (l submissionLayout) separator(*os.File) (rune, error) { return l.sample.Separator(), nil }

func (l submissionLayout) finalColumns() (final []finalColumn) {
	for i, source := range l.writer.Sources() {
		final = append(final, finalColumn{name: l.sample.Names()[i], source: source, cell: i})
	}
	return final
}

func (l submissionLayout) spell(class string) string { return l.writer.Spell(class) }

func (l submissionLayout) restore(header []string) (copied []int, ok bool) {
	copied = l.writer.Resume(l.in.rows.Header(), l.columns.classes())
	return copied, slices.Equal(header, l.sample.Names())
}

func (l submissionLayout) restoreParquet(header []string) (copied []int, ok bool) {
	copied, _ = l.restore(header)
	return copied, slices.EqualFunc(header, l.sample.Names(), strings.HasPrefix)
}

func (l submissionLayout) skip(saved []string) (savedRow, error) {
	input, err := l.in.rows.Next()
	return savedRow{output: saved, prediction: l.writer.AddSaved(saved), input: input}, err
}

func (l submissionLayout) locate(line int) string { return fmt.Sprintf(undoInEitherFile, line) }

func (l submissionLayout) predictsAsSaved(replied, saved []string) bool {
	for i, source := range l.writer.Sources() {
		isResult := source >= len(l.in.rows.Header())
		if isResult && !isSameResult(l.writer.Cell(i, replied), saved[i]) {
			return false
		}
	}
	return true
}

func (l submissionLayout) hasVotes() bool { return false }

// hidesOrder is true if the input's parts have one order by name and another by number, and the output copies no id.
func (l submissionLayout) hidesOrder() bool {
	byName := tablefile.Parts(l.in.file.path)
	hasTwoOrders := byName != nil && !slices.Equal(byName, partsOf(l.in.file.path))
	return hasTwoOrders && l.sample.HidesOrder(l.in.rows.Header())
}
