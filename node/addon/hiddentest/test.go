package hiddentest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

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

// A Test is a test set whose labels never leave this node.
type Test struct {
	Notes    []string // messages for the test's owner
	IsHidden bool     // the test was split off the competition's training table, and is not a separate file

	path     string
	file     *textTable  // the raw rows; nil after Prepare
	label    string      // name of the target column; if empty, it is guessed as "caucus evaluate" does
	images   []string    // a link to each row's image; nil for a table
	ids      []uint64    // private ID of each row; --drop does not change it, so the test stays the same test
	version  uint64      // hash of the test's rows and their labels
	table    string      // digest of the table that is handed out with the test, or ""
	columns  input.Names // the columns that the file has or once had, under their latest names
	warnings []string    // shown to everyone on the leaderboard

	// Set only if IsHidden.
	drawn        []uint64 // IDs of the rows that were hidden when the competition began
	units        []int32  // group of each row, as in GroupKFold
	lastVersion  uint64   // t.version when the node last ran
	formerTarget string   // the name that the target column had in an earlier test, in case it was renamed

	// Set only for a separate test file.
	cells       *record
	answer      string   // name of the target column in t.cells
	inFile      []int    // for each row of t.asked, its index in t.cells
	unused      []string // the columns that this node's model does not use
	isGivenAway bool     // a column leaks the labels, so a high score is no sign of cheating

	questions // set by Prepare
}

// questions holds a test's rows in the form and order in which members are asked.
type questions struct {
	asked    input.Rows
	hashes   []uint64 // of each row of asked
	answers  []string
	target   string
	labels   []string // the class labels of this node's model
	isNumber bool

	key   uint64 // identifies the test
	board string // name of the file with the scores
	order uint64 // hash of the rows as members get them, in order; changes with --drop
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
	t.columns = input.NewNames(file.names)
	t.ids, t.file = t.cells.keys(), file.without(drop...)
	for i, id := range t.ids {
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
	t.table = offered.Digest
	if offered.isTrainedOnTest {
		t.warn("handing out was off for a while, so the teacher's model may have been trained on the test. Students could have got test labels from that model")
		t.Notes = append(t.Notes, "your model may have been trained on test rows while handing out was off, and the leaderboard says so")
	}
}

func (t *Test) note() string { return strings.Join(t.warnings, "; ") }

func (t *Test) warn(warning string) { t.warnings = append(t.warnings, warning) }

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
	t.target, t.labels, t.isNumber = own.Target, own.Labels, own.Number != nil
	if !t.IsHidden {
		t.setVersion()
	}
	t.key = t.keyFor(own.Target)
	t.board = fmt.Sprintf("board-%x.json", t.key)
	return nil
}

// keyFor returns the hash that identifies the test, given the name of its target column. The formula must never
// change, because saved leaderboards are named after the hash.
func (t *Test) keyFor(target string) uint64 {
	if t.IsHidden {
		return testKey(t.drawn, target, t.isNumber)
	}
	return testKey(t.ids, target, t.isNumber)
}

func testKey(ids []uint64, target string, isNumber bool) (key uint64) {
	for _, id := range ids {
		key += table.Hash(id, target+asOf(isNumber))
	}
	return key
}

// setVersion hashes the row ids and labels of a test file into t.version.
func (t *Test) setVersion() {
	t.version = 0
	for i, id := range t.ids {
		t.version += table.Hash(id, t.answers[i])
	}
}

// makeInputs reads the rows that have a label. It shuffles them, since many files are sorted by label.
func (t *Test) makeInputs(own ml.Card) error {
	total := len(t.file.rows)
	if t.images == nil && total > 2*maxTested { // reading all would take much memory
		indexes := rowmatch.Order(t.ids)[:2*maxTested]
		t.file, t.ids = t.file.pick(indexes), table.Pick(t.ids, indexes)
	}
	text := t.file.originalText()
	if t.table != "" { // students were trained on the handed-out table, whose cells are normalised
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
	t.asked, t.answers = all.Pick(indexes)
	t.ids, t.inFile, t.file = table.Pick(t.ids, indexes), table.Pick(t.file.rows, indexes), nil
	t.units, t.hashes = table.Pick(t.units, indexes), table.Pick(keys, indexes)
	for _, key := range t.hashes {
		t.order = table.Mix(t.order + key)
	}
	if len(t.answers) == 0 {
		return fmt.Errorf("no test row has a usable target value. Put them in the column %s", own.Target)
	}
	if own.Number == nil && !slices.ContainsFunc(t.answers, func(answer string) bool { return ml.MatchLabel(own.Labels, answer) >= 0 }) {
		return fmt.Errorf("it has labels such as %.40q, but this node's classes are %s. Use the same class names in both files", t.answers[0], phrase.Names(own.Labels))
	}
	return nil
}

// hashInputs returns a hash of each input. For images it also derives t.ids and t.cells from the embeddings.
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
		keys, t.ids = append(keys, rowmatch.PrintedHash(embedding)), append(t.ids, rowmatch.PrintedHash(embedding, answers[i]))
		t.cells.Rows = append(t.cells.Rows, row{ID: t.ids[i]})
		t.cells.Cells[0] = append(t.cells.Cells[0], uint32(keys[i]))
		t.cells.Cells[1] = append(t.cells.Cells[1], uint32(table.Hash(0, answers[i])))
	}
	return keys
}

// Len returns how many rows are asked.
func (t *Test) Len() int { return len(t.answers) }

// HasKeptATest reports whether dir contains the leaderboard file of any hidden test.
func HasKeptATest(dir string) bool {
	boards, _ := fs.Glob(os.DirFS(dir), "board-*.json") // fails only for a malformed pattern
	return boards != nil
}

// lacks returns the first of columns that was dropped or deleted from the test, or "". A renamed column is still there.
func (t *Test) lacks(columns []string) string {
	for _, name := range columns {
		if !t.asked.Has(name) && t.columns.Has(name) {
			return name
		}
	}
	return ""
}
