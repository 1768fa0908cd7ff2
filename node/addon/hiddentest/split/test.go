package split

import (
	"context"
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/tablefile"
	"caucus/node/input"
)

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
	isFolder := images.IsFolder(path) && tablefile.Parts(path) == nil
	switch {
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
	t.IDs = t.cells.keys()
	t.file = file.without(drop...)
	for i, id := range t.IDs {
		t.cells.Rows[i].ID = id
	}
	answer := ml.FindName(t.file.names, own.Target)
	if answer < 0 {
		answer = ml.GuessTargetColumn(t.file.names)
	}
	if answer < 0 {
		const text = "%s lacks the target column %s. " +
			"Use a file that has it, or hand out your table (--hand-out), which holds out a test set"
		return fmt.Errorf(text, t.path, own.Target)
	}
	t.answer = t.file.names[answer]
	known := input.NamesOf(own.Columns)
	t.unused = slices.DeleteFunc(slices.Clone(file.names), func(name string) bool {
		return name == t.answer || known.Overlaps(input.NewNames([]string{name}))
	})
	others := slices.DeleteFunc(slices.Clone(t.unused), func(name string) bool {
		isHandedOut := offered != nil && ml.FindName(offered.Columns, name) >= 0
		return isHandedOut || !slices.Contains(t.file.names, name)
	})
	if len(others) > 0 {
		t.file = t.file.without(others...)
		const text = "these test columns are not sent to members, since your model does not use them: "
		t.Notes = append(t.Notes, text+phrase.Names(others))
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
		t.warn("handing out was off for a while, so the teacher's model may have been trained on the test. " +
			"Students could have got test labels from that model")
		const text = "your model may have been trained on test rows while handing out was off, and the leaderboard says so"
		t.Notes = append(t.Notes, text)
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
	t.file = newTextTable(names, names)
	t.label = "label"
	t.answer = "label"
	for _, file := range files {
		link, _ := images.Cell(ctx, file.Path, true) // ignore the error: a row without a link is left out
		t.file.add(file.Path, file.Label)
		t.images = append(t.images, link)
	}
	return err
}
