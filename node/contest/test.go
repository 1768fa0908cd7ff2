package contest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"caucus/ml"
	"caucus/ml/picture"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/rows"
)

// mostTested rows of a test are asked: more would tell little more.
const mostTested = 5000

// A Test is rows whose answers stay on this node.
type Test struct {
	Notes    []string // for its owner
	IsHidden bool     // it is a part of the table that is handed out

	file     *sheet
	label    string   // the column with the answers; empty: as for "caucus evaluate"
	pictures []string // a link for each row, if it is about pictures
	ids      []uint64 // of the rows, with their dropped cells: so --drop makes no other test, and no new try. They never leave

	// After Prepare.
	asked   rows.Rows
	answers []string
	key     uint64 // tells it from other tests
}

// OpenTest reads a file or a folder of pictures. The columns of drop are left out. own is the card of this node.
func OpenTest(ctx context.Context, path string, own ml.Card, drop []string) (t *Test, err error) {
	t = &Test{}
	switch isFolder := picture.IsFolder(path) && table.Parts(path) == nil; {
	case isFolder && !own.IsPictures():
		return nil, fmt.Errorf("%s is a folder, and this node predicts from a table. Name a file such as test.csv", path)
	case own.IsPictures():
		err = t.readPictures(ctx, path, isFolder)
	default:
		if t.file, err = readSheet(path, table.Layout{}); err == nil {
			t.ids, t.file = t.file.keys(), t.file.without(drop)
		}
		if err == nil && ml.FindName(t.file.names, own.Target) < 0 && ml.LabelColumn(t.file.names) < 0 {
			err = fmt.Errorf("%s has no column %s with the right answers. Name a file that has them, or let --hand-out hide some of your rows", path, own.Target)
		}
	}
	if err != nil {
		return nil, err
	}
	return t, t.Prepare(own)
}

func (t *Test) readPictures(ctx context.Context, path string, isFolder bool) (err error) {
	var files []picture.File
	if isFolder {
		files, t.Notes, err = picture.Labelled(path, picture.Test)
	} else if files, err = picture.Listed(path, "", nil); err == nil {
		err = picture.CheckInside(path, files)
	}
	if err == nil && files == nil {
		return fmt.Errorf("this node predicts from pictures, and %s has none. Name a folder that has one folder for each label", path)
	}
	t.file, t.label = &sheet{header: []string{"picture", "label"}}, "label"
	for _, file := range files {
		link, _ := picture.Cell(ctx, file.Path, true) // then its row is left out
		t.file.rows, t.pictures = append(t.file.rows, []string{file.Path, file.Label}), append(t.pictures, link)
	}
	return err
}

// Prepare makes questions of the rows that have an answer. They are shuffled, since many files are sorted by it.
func (t *Test) Prepare(own ml.Card) error {
	file, err := rows.OpenTest(own, api.TestTable{CSV: string(t.file.text(',')), Label: t.label, Pictures: t.pictures})
	if err != nil {
		return err
	}
	all, err := file.Take(len(t.file.rows))
	if err == io.EOF {
		return errors.New("the test has no rows")
	} else if err != nil {
		return err
	}
	keys := make([]uint64, all.Len())
	for i, row := range all.Values {
		if own.IsPictures() {
			row = row[:len(row)-1] // the link has the label, and changes with the folder
			t.ids = append(t.ids, table.Hash(0, fmt.Sprint(row, all.Right[i])))
		}
		keys[i] = table.Hash(0, fmt.Sprint(row))
	}
	places := slices.DeleteFunc(byKey(keys), func(i int) bool {
		_, isNumber := ml.ReadNumber(all.Right[i])
		return all.Right[i] == "" || own.Number != nil && !isNumber
	})
	if t.Notes = append(t.Notes, file.Notes...); len(places) > mostTested {
		t.Notes = append(t.Notes, fmt.Sprintf("the test takes %d of its %d rows", mostTested, len(places)))
	}
	places = places[:min(len(places), mostTested)]
	t.asked, t.answers = all.Pick(places)
	ids := make([]uint64, len(places))
	for k, i := range places {
		ids[k] = t.ids[i]
		t.key += table.Hash(ids[k], own.Target)
	}
	t.ids, t.file = ids, nil
	if own.Number == nil && !slices.ContainsFunc(t.answers, func(answer string) bool { return ml.MatchLabel(own.Labels, answer) >= 0 }) || len(t.answers) == 0 {
		return fmt.Errorf("no row of the test has an answer that this node can give. It needs them in the column %s", own.Target)
	}
	return nil
}

// Len returns how many rows are asked.
func (t *Test) Len() int { return len(t.answers) }

func (t *Test) boardFile() string { return fmt.Sprintf("board-%x.json", t.key) }

// EndsABoard reports whether a folder has the boards of other tests, and none of this one.
func (t *Test) EndsABoard(dir string) bool {
	boards, _ := fs.Glob(os.DirFS(dir), "board-*.json") // the pattern is sound
	return boards != nil && !slices.Contains(boards, t.boardFile())
}
