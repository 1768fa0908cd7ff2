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
	units    []int32  // of hidden rows, as in dataset.Table

	// After Prepare.
	asked     rows.Rows
	answers   []string
	key       uint64 // tells it from other tests
	questions uint64 // a hash of asked, in its order: that changes with --drop
}

// OpenTest reads a file or a folder of pictures. The columns of drop are left out. own is the card of this node, and
// offered the table that it hands out, or nil.
func OpenTest(ctx context.Context, path string, own ml.Card, drop []string, offered *Table) (t *Test, err error) {
	t = &Test{}
	switch isFolder := picture.IsFolder(path) && table.Parts(path) == nil; {
	case isFolder && !own.IsPictures():
		return nil, fmt.Errorf("%s is a folder, and this node predicts from a table. Name a file such as test.csv", path)
	case own.IsPictures():
		err = t.readPictures(ctx, path, isFolder)
	default:
		if t.file, err = readTest(path); err == nil {
			t.ids, t.file = t.file.keys(), t.file.without(drop)
			t.keepColumns(own, offered)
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

// keepColumns leaves out the columns that members don't know from the card or the handed-out table. The owner has agreed
// to no others.
func (t *Test) keepColumns(own ml.Card, offered *Table) {
	known, answer := rows.NamesOf(own.Columns), ml.FindName(t.file.names, own.Target)
	if answer < 0 {
		answer = ml.LabelColumn(t.file.names)
	}
	var others []string
	for j, name := range t.file.names {
		if j != answer && !known.Shares(rows.NewNames([]string{name})) && (offered == nil || ml.FindName(offered.Columns, name) < 0) {
			others = append(others, name)
		}
	}
	if others != nil {
		t.file = t.file.without(others)
		t.Notes = append(t.Notes, "these columns of the test stay here, since your model does not use them: "+rows.ListNames(others))
	}
}

func (t *Test) readPictures(ctx context.Context, path string, isFolder bool) (err error) {
	var files []picture.File
	if isFolder {
		files, t.Notes, err = picture.Labelled(path, picture.Test)
	} else if files, err = picture.Listed(path, "", nil); err == nil {
		err = picture.CheckInside(path, files)
		files, t.Notes = picture.WithLabel(files)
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
	total := len(t.file.rows)
	if t.pictures == nil && total > 2*mostTested { // reading all would take much memory
		places := byKey(t.ids)[:2*mostTested]
		t.file, t.ids = t.file.pick(places), pick(t.ids, places)
	}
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
		t.Notes = append(t.Notes, fmt.Sprintf("the test takes %d of its %d rows", mostTested, total))
	}
	places = places[:min(len(places), mostTested)]
	t.asked, t.answers = all.Pick(places)
	t.ids, t.file = pick(t.ids, places), nil
	if t.units != nil {
		t.units = pick(t.units, places)
	}
	for i, id := range t.ids {
		t.key += table.Hash(id, own.Target+asOf(own.Number != nil))
		t.questions = table.Mix(t.questions + keys[places[i]])
	}
	if len(t.answers) == 0 {
		return fmt.Errorf("no row of the test has an answer that this node can give. It needs them in the column %s", own.Target)
	}
	if own.Number == nil && !slices.ContainsFunc(t.answers, func(answer string) bool { return ml.MatchLabel(own.Labels, answer) >= 0 }) {
		return fmt.Errorf("the test has answers such as %.40q, and this node's labels are %s. Use the same words in both files", t.answers[0], rows.ListNames(own.Labels))
	}
	return nil
}

// Len returns how many rows are asked.
func (t *Test) Len() int { return len(t.answers) }

func (t *Test) boardFile() string { return fmt.Sprintf("board-%x.json", t.key) }

// EndsABoard reports whether a folder has the boards of other tests, and none of this one.
func (t *Test) EndsABoard(dir string) bool {
	return HasKeptATest(dir) && !slices.Contains(boardsIn(dir), t.boardFile())
}

// HasKeptATest reports whether a folder has the board of any test.
func HasKeptATest(dir string) bool { return boardsIn(dir) != nil }

func boardsIn(dir string) []string {
	boards, _ := fs.Glob(os.DirFS(dir), "board-*.json") // the pattern is sound
	return boards
}

// lacks names one of some columns that the test no longer has, or nothing.
func (t *Test) lacks(columns []string) string {
	for _, name := range columns {
		if !t.asked.Has(name) {
			return name
		}
	}
	return ""
}
