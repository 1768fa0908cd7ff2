package split

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/input"
)

// maxTested limits the rows that a test asks about. More would hardly make the score more precise.
const maxTested = 5000

// A Test is a test set whose labels never leave this node, with what is needed to read it and to recognise it later.
type Test struct {
	TestSet          // complete after Prepare and State.WithTest
	Notes   []string // messages for the test's owner

	path   string
	file   *textTable // the raw rows; nil after Prepare
	label  string     // name of the target column; if empty, it is guessed as "caucus evaluate" does
	images []string   // a link to each row's image; nil for a table
	key    uint64     // identifies the test

	// Set only if IsHidden.
	drawn        []uint64 // IDs of the rows that were hidden when the competition began
	formerTarget string   // the name that the target column had in an earlier test, in case it was renamed

	// Set only for a separate test file.
	cells  *record
	answer string   // name of the target column in t.cells
	inFile []int    // for each row of t.Inputs, its index in t.cells
	unused []string // the columns that this node's model does not use
}

// OpenTest reads a test set from a file or a folder of images, without the columns named in drop. It takes this node's
// model card (own), and the training table that members get (offered), which may be nil.
func OpenTest(ctx context.Context, path string, own ml.Card, drop []string, offered *HandOut) (t *Test, err error) {
	t = &Test{path: path}
	t.setOffered(offered)
	switch isFolder := images.IsFolder(path) && tablefile.Parts(path) == nil; {
	case isFolder && !own.IsImageModel():
		return nil, fmt.Errorf("%s is a folder, and this node predicts from a table. Use a file such as test.csv", path)
	case own.IsImageModel():
		err = t.readImages(ctx, path, isFolder)
	default:
		err = t.readFile(own, drop, offered)
	}
	if err == nil {
		err = t.Prepare(own)
	}
	if err != nil {
		return nil, err
	}
	return t, t.inspect(own)
}

// readFile reads a test table. Its rows will be sent to members, so it keeps only the columns that the user already shares:
// those on the model card, or in the training table that members get.
func (t *Test) readFile(own ml.Card, drop []string, offered *HandOut) error {
	file, err := readTest(t.path)
	if err != nil {
		return err
	}
	t.cells = recordOf(file, file.counters())
	t.Columns = input.NewNames(file.names)
	t.IDs, t.file = t.cells.keys(), file.without(drop...)
	for i, id := range t.IDs {
		t.cells.Rows[i].ID = id
	}
	answer := ml.FindName(t.file.names, own.Target)
	if answer < 0 {
		answer = ml.GuessTargetColumn(t.file.names)
	}
	if answer < 0 {
		return fmt.Errorf("%s lacks the target column %s. Use a file that has it, or hand out your table (--hand-out), which holds out a test set", t.path, own.Target)
	}
	t.answer = t.file.names[answer]
	known := input.NamesOf(own.Columns)
	t.unused = slices.DeleteFunc(slices.Clone(file.names), func(name string) bool {
		return name == t.answer || known.Overlaps(input.NewNames([]string{name}))
	})
	others := slices.DeleteFunc(slices.Clone(t.unused), func(name string) bool {
		return !slices.Contains(t.file.names, name) || offered != nil && ml.FindName(offered.Columns, name) >= 0
	})
	if len(others) > 0 {
		t.file = t.file.without(others...)
		t.Notes = append(t.Notes, "these test columns are not sent to members, since your model does not use them: "+phrase.Names(others))
	}
	return nil
}

// setOffered notes which table is handed out, if any. It adds a warning if this node's own model may have been trained on
// test rows.
func (t *Test) setOffered(offered *HandOut) {
	if offered == nil {
		return
	}
	t.Table = offered.Digest
	if offered.isTrainedOnTest {
		t.warn("handing out was off for a while, so the teacher's model may have been trained on the test. Students could have got test labels from that model")
		t.Notes = append(t.Notes, "your model may have been trained on test rows while handing out was off, and the leaderboard says so")
	}
}

func (t *Test) warn(warning string) { t.Warnings = append(t.Warnings, warning) }

func (t *Test) readImages(ctx context.Context, path string, isFolder bool) (err error) {
	var files []images.File
	if isFolder {
		files, t.Notes, err = images.Labelled(path, images.Test)
	} else if files, err = images.ReadFileList(path, "", nil); err == nil {
		err = images.CheckInside(path, files)
		files, t.Notes = images.WithLabel(files)
	}
	if err == nil && files == nil {
		return fmt.Errorf("this node classifies images, and %s has none. Use a folder with one subfolder per class", path)
	}
	names := []string{"picture", "label"}
	t.file, t.label, t.answer = newTextTable(names, names), "label", "label"
	for _, file := range files {
		link, _ := images.Cell(ctx, file.Path, true) // ignore the error: a row without a link is left out
		t.file.add(file.Path, file.Label)
		t.images = append(t.images, link)
	}
	return err
}

// Prepare parses the test's rows for this node's model card, and derives the test's ID and the name of its leaderboard
// file.
func (t *Test) Prepare(own ml.Card) error {
	if err := t.makeInputs(own); err != nil {
		return err
	}
	t.Target, t.Labels, t.IsNumber = own.Target, own.Labels, own.Number != nil
	t.HasImages = t.images != nil
	if !t.IsHidden {
		t.setVersion()
	}
	t.key = t.keyFor(own.Target)
	t.Board = fmt.Sprintf("board-%x.json", t.key)
	return nil
}

// keyFor returns the hash that identifies the test, given the name of its target column. The formula must never
// change, because saved leaderboards are named after the hash.
func (t *Test) keyFor(target string) uint64 {
	if t.IsHidden {
		return testKey(t.drawn, target, t.IsNumber)
	}
	return testKey(t.IDs, target, t.IsNumber)
}

func testKey(ids []uint64, target string, isNumber bool) (key uint64) {
	for _, id := range ids {
		key += table.Hash(id, target+asOf(isNumber))
	}
	return key
}

// setVersion hashes the row ids and labels of a test file into t.Version.
func (t *Test) setVersion() {
	t.Version = 0
	for i, id := range t.IDs {
		t.Version += table.Hash(id, t.Answers[i])
	}
}

// makeInputs reads the rows that have a label. It shuffles them, since many files are sorted by label.
func (t *Test) makeInputs(own ml.Card) error {
	total := len(t.file.rows)
	if t.images == nil && total > 2*maxTested { // reading all would take much memory
		indexes := rowmatch.Order(t.IDs)[:2*maxTested]
		t.file, t.IDs = t.file.pick(indexes), table.Pick(t.IDs, indexes)
	}
	text := t.file.originalText()
	if t.Table != "" { // students were trained on the handed-out table, whose cells are normalised
		text = t.file.text(',')
	}
	file, err := input.OpenTest(own, api.TestTable{CSV: string(text), Label: t.label, Pictures: t.images})
	if err != nil {
		return err
	}
	all, err := file.Take(len(t.file.rows))
	if err == io.EOF {
		return errors.New("it has no rows")
	} else if err != nil {
		return err
	}
	keys := t.hashInputs(all.Values, all.Truth)
	indexes := slices.DeleteFunc(rowmatch.Order(keys), func(i int) bool {
		_, isNumber := ml.ReadNumber(all.Truth[i])
		return all.Truth[i] == "" || own.Number != nil && !isNumber
	})
	t.Notes = slices.Concat(t.Notes, file.Notes, file.MissingNotes())
	if len(indexes) > maxTested {
		t.Notes = append(t.Notes, fmt.Sprintf("the hidden test uses a sample of %d of its %d rows", maxTested, total))
	}
	indexes = indexes[:min(len(indexes), maxTested)]
	t.Inputs, t.Answers = all.Pick(indexes)
	t.IDs, t.inFile, t.file = table.Pick(t.IDs, indexes), table.Pick(t.file.rows, indexes), nil
	t.Units, t.Hashes = table.Pick(t.Units, indexes), table.Pick(keys, indexes)
	for _, key := range t.Hashes {
		t.Order = table.Mix(t.Order + key)
	}
	if len(t.Answers) == 0 {
		return fmt.Errorf("no test row has a usable target value. Put them in the column %s", own.Target)
	}
	if own.Number == nil && !slices.ContainsFunc(t.Answers, func(answer string) bool { return ml.MatchLabel(own.Labels, answer) >= 0 }) {
		return fmt.Errorf("it has labels such as %.40q, but this node's classes are %s. Use the same class names in both files", t.Answers[0], phrase.Names(own.Labels))
	}
	return nil
}

// hashInputs returns a hash of each input. For images it also derives t.IDs and t.cells from the embeddings.
func (t *Test) hashInputs(values []ml.Row, answers []string) (keys []uint64) {
	if t.images != nil {
		t.cells = &record{Names: t.file.names, Cells: make([][]uint32, 2)}
	}
	for i, value := range values {
		if t.images == nil {
			keys = append(keys, rowmatch.PrintedHash(value))
			continue
		}
		embedding := value[:len(value)-1] // omit the last cell, the file's path: it contains the label and changes if files move
		keys, t.IDs = append(keys, rowmatch.PrintedHash(embedding)), append(t.IDs, rowmatch.PrintedHash(embedding, answers[i]))
		t.cells.Rows = append(t.cells.Rows, row{ID: t.IDs[i]})
		t.cells.Cells[0] = append(t.cells.Cells[0], uint32(keys[i]))
		t.cells.Cells[1] = append(t.cells.Cells[1], uint32(table.Hash(0, answers[i])))
	}
	return keys
}

// HasKeptATest reports whether dir contains the leaderboard file of any hidden test.
func HasKeptATest(dir string) bool {
	boards, _ := fs.Glob(os.DirFS(dir), "board-*.json") // fails only for a malformed pattern
	return boards != nil
}
