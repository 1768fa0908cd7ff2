package split

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/input"
)

// maxTested limits the rows that a test asks about. More would hardly make the score more precise.
const maxTested = 5000

// Prepare parses the test's rows for this node's model card, and derives the test's ID and the name of its leaderboard
// file.
func (t *Test) Prepare(own ml.Card) error {
	if err := t.makeInputs(own); err != nil {
		return err
	}
	t.Target = own.Target
	t.Labels = own.Labels
	t.IsNumber = own.Number != nil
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
		t.file = t.file.pick(indexes)
		t.IDs = table.Pick(t.IDs, indexes)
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
		return all.Truth[i] == "" || (own.Number != nil && !isNumber)
	})
	t.Notes = slices.Concat(t.Notes, file.Notes, file.MissingNotes())
	if len(indexes) > maxTested {
		t.Notes = append(t.Notes, fmt.Sprintf("the hidden test uses a sample of %d of its %d rows", maxTested, total))
	}
	indexes = indexes[:min(len(indexes), maxTested)]
	t.Inputs, t.Answers = all.Pick(indexes)
	t.IDs = table.Pick(t.IDs, indexes)
	t.inFile = table.Pick(t.file.rows, indexes)
	t.file = nil
	t.Units = table.Pick(t.Units, indexes)
	t.Hashes = table.Pick(keys, indexes)
	for _, key := range t.Hashes {
		t.Order = table.Mix(t.Order + key)
	}
	return checkAnswers(t.Answers, own)
}

// checkAnswers fails if a model with this card could get none of a test's answers right.
func checkAnswers(answers []string, own ml.Card) error {
	if len(answers) == 0 {
		return fmt.Errorf("no test row has a usable target value. Put them in the column %s", own.Target)
	}
	isClass := func(answer string) bool { return ml.MatchLabel(own.Labels, answer) >= 0 }
	if own.Number == nil && !slices.ContainsFunc(answers, isClass) {
		const text = "it has labels such as %.40q, but this node's classes are %s. Use the same class names in both files"
		return fmt.Errorf(text, answers[0], phrase.Names(own.Labels))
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
		keys = append(keys, rowmatch.PrintedHash(embedding))
		t.IDs = append(t.IDs, rowmatch.PrintedHash(embedding, answers[i]))
		t.cells.Rows = append(t.cells.Rows, row{ID: t.IDs[i]})
		t.cells.Cells[0] = append(t.cells.Cells[0], uint32(keys[i]))
		t.cells.Cells[1] = append(t.cells.Cells[1], uint32(table.Hash(0, answers[i])))
	}
	return keys
}
