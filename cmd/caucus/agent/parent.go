package agent

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/export"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/scoring/heldout"
	"caucus/node/scoring/sample"
)

// A Parent is a program, such as a notebook, that starts a node. The first fields say which lines of JSON it writes to
// standard input, in this order.
type Parent struct {
	Rows, Answers, IDs, Persons, File bool
	LentRows                          int  // how many rows follow whose predictions are lent; they come in batches, ended by an empty one
	HeldOut                           bool // the out-of-fold predictions arrive later, while the node runs

	Unnamed bool // it has generated --name; the user did not choose that
}

// fromParent is the data that the parent process sends on standard input.
type fromParent struct {
	rows    []ml.Row   // the model's training rows
	answers []ml.Value // the target of each row: a label from the card, or a number
	ids     []string   // the id of each row; nil without --id
	persons []int32    // the person of each row, counted from 1; nil unless the user has stated them
	file    []byte     // an exported model file that predicts like the parent's model

	idFeatures []int // see idFeaturesVariable

	person    string   // the setting that persons belong to
	lentCount int      // the number of rows whose predictions are lent
	lentParts [][]byte // those rows, in batches of JSON, which is smaller than parsed rows

	heldOut func() <-chan heldout.ExternalVotes // delivers the out-of-fold predictions to one node; may be nil
}

// idFeaturesVariable has a JSON list of the indexes of the features whose values are the ids or the persons. The settings
// may not name those. It is no flag, since a parent may run an earlier binary, which would refuse that.
const idFeaturesVariable = "CAUCUS_CHILD_ID_FEATURES"

// idFeatureNames returns the names of the features that the parent has found to be the ids or the persons.
func (p fromParent) idFeatureNames(card ml.Card) (names []string) {
	for j, column := range card.Columns {
		if slices.Contains(p.idFeatures, j) {
			names = append(names, column.Name)
		}
	}
	return names
}

func (p fromParent) lends() bool { return p.file != nil || p.lentCount > 0 }

// read reads what the parent sends before the node starts. It stops at the first error.
func (s Parent) read(stdin *bufio.Reader) (p fromParent, err error) {
	lines := []struct {
		isSent bool
		to     any
	}{
		{s.Rows, &p.rows},
		{s.Answers, &p.answers},
		{s.IDs, &p.ids},
		{s.Persons, &p.persons},
		{s.File, &p.file},
	}
	for _, line := range lines {
		if !line.isSent {
			continue
		}
		if err := readJSONLine(stdin, line.to); err != nil {
			return p, err
		}
	}
	if list := os.Getenv(idFeaturesVariable); list != "" {
		if err := json.Unmarshal([]byte(list), &p.idFeatures); err != nil {
			return p, err
		}
	}
	if s.IDs && len(p.ids) != len(p.rows) {
		return p, fmt.Errorf("there are %d rows, but %d ids", len(p.rows), len(p.ids))
	}
	if s.Persons && len(p.persons) != len(p.rows) {
		return p, fmt.Errorf("there are %d rows, but persons for %d", len(p.rows), len(p.persons))
	}
	p.lentCount = s.LentRows
	if p.lentCount > 0 {
		p.lentParts, err = readBatches(stdin)
	}
	return p, err
}

// readBatches returns the lines of JSON up to an empty list.
func readBatches(stdin *bufio.Reader) (batches [][]byte, _ error) {
	for {
		var batch json.RawMessage
		if err := readJSONLine(stdin, &batch); err != nil {
			return nil, err
		}
		if string(batch) == "[]" {
			return batches, nil
		}
		batches = append(batches, batch)
	}
}

func readJSONLine(stdin *bufio.Reader, to any) error {
	line, err := stdin.ReadBytes('\n')
	if err != nil {
		return err
	}
	return json.Unmarshal(line, to)
}

// table builds a data set from the rows and answers. It goes through CSV, so unusable columns are dropped as for a file.
func (p fromParent) table(card ml.Card, drop []string, person string) (*dataset.Dataset, error) {
	if len(p.answers) != len(p.rows) {
		return nil, fmt.Errorf("there are %d rows, but %d target values", len(p.rows), len(p.answers))
	}
	o := dataset.Options{Label: cmp.Or(card.Target, sample.UnnamedTarget), As: dataset.Classification, Drop: drop, Layout: tablefile.Layout{Clean: true}}
	if dataset.IsNoPersons(person) && p.persons == nil {
		o.Person = person
	}
	if card.Number != nil {
		o.As = dataset.Regression
	}
	lines := [][]string{append(ml.Names(card.Columns), o.Label)}
	for i, row := range p.rows {
		var cells []string
		for _, value := range row {
			cells = append(cells, value.String())
		}
		lines = append(lines, append(cells, p.answers[i].String()))
	}
	var file bytes.Buffer
	if err := csv.NewWriter(&file).WriteAll(lines); err != nil {
		return nil, err
	}
	t, err := dataset.Read(&file, o)
	if err == nil {
		t.Spelling = ml.Spelling{} // the card has it, without a made-up target
	}
	return t, err
}

// addParentTable makes the parent's training data the table of d, without the dropped columns.
func (b builder) addParentTable(d *draft, drop []string, person string) {
	if d.parent.answers == nil {
		return
	}
	var err error
	dropped := export.Model{Model: d.Model, Table: d.Table}.DroppedFeatures(drop)
	if d.Table, err = d.parent.table(d.Model.Card(), dropped, person); err != nil {
		b.Show(note.Notice("the team cannot be evaluated on your rows: %v", err))
		return
	}
	if d.parent.persons != nil {
		d.Table.StatePersons(table.Pick(d.parent.persons, d.Table.InFile))
	}
	for _, name := range drop { // labelled rows can have columns that the model lacks
		if ml.FindName(d.Table.Dropped, name) < 0 {
			d.Table.Dropped = append(d.Table.Dropped, name)
		}
	}
}

// parentID names the id in the lent rows of a parent. The id column may also be a feature, under its own name.
const parentID = "the id of the row"

// lentBatches returns a function that yields the rows whose predictions are lent, and then io.EOF. If the parent sends ids,
// each row ends with one.
func (p fromParent) lentBatches(card ml.Card) func() (input.Rows, error) {
	names, missing := input.NamesOf(card.Columns), p.lentCount
	if p.ids != nil {
		names.Add(parentID)
	}
	return func() (input.Rows, error) {
		switch {
		case len(p.lentParts) > 0:
			part := input.Rows{Names: names}
			err := json.Unmarshal(p.lentParts[0], &part.Values)
			p.lentParts = p.lentParts[1:]
			missing -= len(part.Values)
			return part, err
		case missing != 0:
			return input.Rows{}, fmt.Errorf("%d of %d rows were not received", missing, p.lentCount)
		}
		return input.Rows{}, io.EOF
	}
}

// follow reads the rest of standard input in the background. The context that it returns ends when that closes, which
// happens even if the parent is killed. If the process is still running 3 s later, it calls cleanUp and exits.
func (p *fromParent) follow(ctx context.Context, stdin *bufio.Reader, sendsHeldOut bool, cleanUp func()) context.Context {
	readVotes := sync.OnceValue(func() (given heldout.ExternalVotes) {
		if err := readJSONLine(stdin, &given); err != nil {
			given.Votes = nil
		}
		return given
	})
	if sendsHeldOut {
		p.heldOut = func() <-chan heldout.ExternalVotes {
			votes := make(chan heldout.ExternalVotes, 1)
			go func() { votes <- readVotes() }()
			return votes
		}
	}
	ctx, stop := context.WithCancel(ctx)
	go func() {
		readVotes()
		_, _ = io.Copy(io.Discard, stdin) // treat any error like EOF
		stop()
		time.Sleep(3 * time.Second)
		cleanUp()
		os.Exit(1) // the graceful shutdown has timed out
	}()
	return ctx
}
