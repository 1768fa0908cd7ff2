package uploads

import (
	"errors"
	"os"
	"slices"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/note"
)

const shownRows, shownLabels = 8, 50

// Preview shows how a node would read the file for training. It returns an error only if not even the columns can be read.
func (s *Store) Preview(path string, o dataset.Options) (api.Preview, error) {
	p := api.Preview{Columns: []string{}, Rows: [][]string{}, Label: o.Label, Labels: []api.LabelCount{}, Unused: []string{}, Notes: []string{}}
	rowsErr := firstRows(&p, path, o.Layout)
	t, err := dataset.Open(path, o)
	if err != nil && rowsErr != nil {
		return p, advice.Mark(errors.New(s.StripDir(err.Error())), advice.In(err))
	} else if err != nil {
		p.Problem, p.Advice = s.StripDir(err.Error()), advice.In(err)
		return p, nil
	}
	p.Count, p.Label, p.Pictures = t.Len(), t.AnswerName, t.InFile == nil
	noted := api.NewNoted(append(note.Warnings(s.StripDirs(t.Notes)...), note.Hints(t.Hints...)...))
	p.Notes = append(p.Notes, noted.Notes...)
	p.NoteDetails = noted.NoteDetails
	p.Advice = t.Advice
	p.NotDropped = t.NotDropped
	counts := make([]int, len(t.Labels))
	for _, label := range t.Y {
		counts[label]++
	}
	for i, name := range t.Labels[:min(shownLabels, len(t.Labels))] {
		p.Labels = append(p.Labels, api.LabelCount{Name: name, Rows: counts[i]})
	}
	known := slices.Concat(ml.Names(t.Columns), t.Dropped, []string{t.AnswerName})
	for _, name := range p.Columns {
		if !p.Pictures && ml.FindName(known, name) < 0 {
			p.Unused = append(p.Unused, name)
		}
	}
	return p, nil
}

// firstRows sets the column names, the first rows and the row count of p.
func firstRows(p *api.Preview, path string, layout tablefile.Layout) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	layout.Streamed = true
	rows, err := tablefile.Open(file, layout)
	if err != nil {
		return err
	}
	p.Columns = rows.Names()
	for cells, err := range rows.All() {
		if err != nil {
			break // dataset.Open reports a bad row
		}
		if p.Count++; p.Count <= shownRows {
			p.Rows = append(p.Rows, slices.Clone(cells))
		}
	}
	return nil
}
