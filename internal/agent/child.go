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
	"path/filepath"
	"slices"
	"strings"
	"time"

	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/internal/terminal/describe"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/export"
	"caucus/node/privacy"
	"caucus/node/question"
	"caucus/node/scoring/heldout"
)

// parentSends says which lines of JSON the parent process (such as a notebook) writes to standard input, in this order.
type parentSends struct {
	rows, answers, ids, persons, file bool
	lentRows                          int  // how many rows follow whose predictions are lent; they come in batches, ended by an empty one
	heldOut                           bool // the out-of-fold predictions arrive later, while the node runs
}

// fromParent is the data that the parent process sends on standard input.
type fromParent struct {
	rows    []ml.Row   // the model's training rows
	answers []ml.Value // the target of each row: a label from the card, or a number
	ids     []string   // the id of each row; nil without --id
	persons []int32    // the person of each row, counted from 1; nil unless the user has stated them
	file    []byte     // an exported model file that predicts like the parent's model

	lentRows int           // the number of rows whose predictions are lent
	parts    chan []ml.Row // those rows, in batches
}

func (p fromParent) lends() bool { return p.file != nil || p.lentRows > 0 }

func (s parentSends) read(stdin *bufio.Reader) (p fromParent, err error) {
	line := func(comes bool, to any) error {
		if !comes {
			return nil
		}
		text, err := stdin.ReadBytes('\n')
		if err != nil {
			return err
		}
		return json.Unmarshal(text, to)
	}
	err = cmp.Or(line(s.rows, &p.rows), line(s.answers, &p.answers), line(s.ids, &p.ids), line(s.persons, &p.persons), line(s.file, &p.file))
	if err == nil && s.ids && len(p.ids) != len(p.rows) {
		err = fmt.Errorf("there are %d rows, but %d ids", len(p.rows), len(p.ids))
	}
	if err == nil && s.persons && len(p.persons) != len(p.rows) {
		err = fmt.Errorf("there are %d rows, but persons for %d", len(p.rows), len(p.persons))
	}
	return p, err
}

// table builds a data set from the rows and answers. It goes through CSV, so unusable columns are dropped as for a file.
func (p fromParent) table(card ml.Card, drop []string) (*dataset.Dataset, error) {
	if len(p.answers) != len(p.rows) {
		return nil, fmt.Errorf("there are %d rows, but %d target values", len(p.rows), len(p.answers))
	}
	o := dataset.Options{Label: cmp.Or(card.Target, "the answer"), As: dataset.AsLabels, Drop: drop, Layout: tablefile.Layout{Clean: true}}
	if card.Number != nil {
		o.As = dataset.AsNumber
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
	return dataset.Read(&file, o)
}

// addParentTable makes the parent's training data the table of d, without the dropped columns.
func (h *Host) addParentTable(d *draft, drop []string) {
	if d.parent.answers == nil {
		return
	}
	var err error
	dropped := export.Model{Model: d.Model, Table: d.Table}.DroppedFeatures(drop)
	if d.Table, err = d.parent.table(d.Model.Card(), dropped); err != nil {
		h.Terminal.Say("Note: the team cannot be evaluated on your rows: %v", err)
		return
	}
	if d.parent.persons != nil {
		d.Table.Persons, _ = rowmatch.FirstRows(table.Pick(d.parent.persons, d.Table.InFile))
		d.Table.Units = dataset.JoinPersons(d.Table.Persons, d.Table.Units)
		d.Table.StatesPersons = true
	}
	for _, name := range drop { // labelled rows can have columns that the model lacks
		if ml.FindName(d.Table.Dropped, name) < 0 {
			d.Table.Dropped = append(d.Table.Dropped, name)
		}
	}
}

// readParts reads batches of rows, one JSON list per line, and sends them to parts. It closes parts at the first empty or
// invalid batch.
func readParts(stdin *bufio.Reader, parts chan<- []ml.Row) {
	defer close(parts)
	for {
		var rows []ml.Row
		if line, err := stdin.ReadBytes('\n'); err != nil || json.Unmarshal(line, &rows) != nil || len(rows) == 0 {
			return
		}
		parts <- rows
	}
}

// parentID names the id in the lent rows of a parent. The id column may also be a feature, under its own name.
const parentID = "the id of the row"

// lentBatches returns a function that yields the rows whose predictions are lent, and then io.EOF. If the parent sends ids,
// each row ends with one.
func (p fromParent) lentBatches(card ml.Card) func() (question.Rows, error) {
	names, missing := question.NamesOf(card.Columns), p.lentRows
	if p.ids != nil {
		names.Add(parentID)
	}
	return func() (question.Rows, error) {
		part, ok := <-p.parts
		missing -= len(part)
		switch {
		case ok:
			return question.Rows{Names: names, Values: part}, nil
		case missing != 0:
			return question.Rows{}, fmt.Errorf("%d of %d rows were not received", missing, p.lentRows)
		}
		return question.Rows{}, io.EOF
	}
}

// childStarted is the line of JSON that tells the parent process that the node has started.
type childStarted struct {
	Page     string   `json:"page"`
	Notes    []string `json:"notes"`
	NotLent  string   `json:"not_lent,omitempty"`
	ByPolicy bool     `json:"by_policy,omitempty"` // the export policy has refused the model, so another kind would not help

	RareLabels string `json:"rare_labels,omitempty"`
	InCopy     string `json:"in_copy,omitempty"`

	Units []int32 `json:"units,omitempty"` // the group of each row, for grouped cross-validation

	Name       string   `json:"name"`
	LeftBehind []string `json:"left_behind,omitempty"` // stopped notebook nodes with teammates, which the user may want to resume
}

// shownName is the state file with the name that teammates see for a notebook's node. The default is the folder's name.
const shownName = "shown-name"

// openChildFolder opens the state directory of a notebook's node. If that starts a new team, it returns the names of the
// stopped notebook nodes that already have teammates, so that the user can go back to one.
func (h *Host) openChildFolder(config *node.Config, unnamed bool) (leftBehind []string, err error) {
	before, _ := os.ReadDir(config.StateRoot) // the folder does not exist before the first start
	if config.Folder, err = config.OpenFolder(); err != nil {
		return nil, err
	}
	folder := config.Folder
	isNew := !slices.ContainsFunc(before, func(f os.DirEntry) bool { return strings.EqualFold(f.Name(), folder.Name()) })
	if name := cmp.Or(h.Machine.Owner, "node") + "-" + folder.Name(); isNew && unnamed && len(name) <= 60 {
		_ = folder.Write(shownName, []byte(name)) // ignore the error: the node is then named after its folder
	}
	if name, _ := os.ReadFile(folder.Path(shownName)); len(name) > 0 {
		folder.Rename(string(name))
	}
	if !isNew || len(config.Join) > 0 || config.Token != nil {
		return nil, nil
	}
	running, _ := api.FindRunning(h.Machine) // ignore the error: at worst, running nodes are listed too
	for _, f := range before {
		l := settings.ReadLast(filepath.Join(config.StateRoot, f.Name()))
		runs := func(r api.Running) bool { return r.Password == l.Password }
		if len(l.Teammates) > 0 && !l.WasServed() && !slices.ContainsFunc(running, runs) {
			leftBehind = append(leftBehind, f.Name())
		}
	}
	return leftBehind, nil
}

// withStdin returns a context that is cancelled when standard input closes, which happens even if the parent is killed. It
// first passes the next lines of input to lentRows and then to heldOut, unless these are nil.
func withStdin(ctx context.Context, stdin *bufio.Reader, lentRows chan<- []ml.Row, heldOut chan<- heldout.ExternalVotes) context.Context {
	ctx, stop := context.WithCancel(ctx)
	go func() {
		if lentRows != nil {
			readParts(stdin, lentRows)
		}
		if heldOut != nil {
			var given heldout.ExternalVotes
			if line, err := stdin.ReadBytes('\n'); err != nil || json.Unmarshal(line, &given) != nil {
				given.Votes = nil
			}
			heldOut <- given
		}
		_, _ = io.Copy(io.Discard, stdin) // treat any error like EOF
		stop()
		time.Sleep(3 * time.Second)
		os.Exit(1) // the graceful shutdown has timed out
	}()
	return ctx
}

// serveChild runs a node for a parent process, such as a notebook. It reads the training rows and an exported model, if the
// parent sends them. After the first attempt to join, it prints childStarted as one line of JSON.
func (h *Host) serveChild(ctx context.Context, config node.Config, model settings.Model, sends parentSends, leftBehind []string) error {
	stdin := bufio.NewReader(os.Stdin)
	sent, err := sends.read(stdin)
	if err != nil {
		return err
	}
	var heldOut chan heldout.ExternalVotes
	if sends.heldOut {
		heldOut = make(chan heldout.ExternalVotes, 1)
	}
	if sends.lentRows > 0 {
		sent.lentRows, sent.parts = sends.lentRows, make(chan []ml.Row)
	}
	ctx = withStdin(ctx, stdin, sent.parts, heldOut)
	model.HereUnsaved = true
	h.isChild = true
	own, err := h.openDraft(ctx, config, model, sent)
	if err != nil {
		return err
	}
	if sent.parts != nil {
		for range sent.parts { // nothing has read them if the export policy refuses the copy
		}
	}
	own.HeldOut = heldOut
	config = h.assemble(own, model)
	config.Setup.Fixed = "This node was started by a notebook or a script. Change it there, in caucus.share."
	if !sends.rows { // tell the user which data leaves the machine; a parent that sends rows does that itself
		h.showWhatLeaves(config, own.notLent)
	}
	return h.runChild(ctx, config, own, leftBehind)
}

// runChild starts a notebook's node, tells the parent how that went, and waits for the end.
func (h *Host) runChild(ctx context.Context, config node.Config, own draft, leftBehind []string) error {
	started := childStarted{RareLabels: privacy.RareLabels(config.Table, config.MinRows)}
	if own.HeldOut != nil && own.Table != nil {
		started.Units = own.Table.Units
	}
	if own.notLent != nil {
		started.NotLent = own.notLent.Error()
		started.ByPolicy = own.Policy.CheckModel() != nil
	} else if config.LentCopy != nil {
		started.InCopy = config.InCopy()
	}
	// Teammates will get a copy of this model. It may have been trained on the hidden test rows of an earlier competition, and
	// so reveal them. Record that in the contest's saved state before the node starts.
	if config.LentCopy != nil {
		if err := commitContest(config, func() error { return nil }); err != nil {
			return err
		}
	}
	n, err := node.Start(ctx, config)
	if err != nil {
		return err
	}
	defer n.Close()
	switch problem, err := awaitJoin(ctx, n); {
	case err != nil || ctx.Err() != nil:
		return err
	case problem != nil && n.HasNotJoined():
		started.Notes = []string{"NOT joined: " + problem.Error()}
	case problem != nil:
		started.Notes = []string{"You are still in your team, but " + problem.Error()}
	default:
		team := n.Members(ctx)
		started.Notes = append(describe.MemberNotes(team), describe.FindingNotes(team.Differences)...)
	}
	started.Notes = append(started.Notes, own.notes...)
	if rows := n.WithheldLabels(); rows > 0 {
		started.Notes = append(started.Notes, describe.Withheld(rows, "caucus", n.URL()))
	}
	if note := n.TunnelNote(); note != "" {
		started.Notes = append(started.Notes, note)
	}
	started.Page, started.Name, started.LeftBehind = n.PageLink(), n.Name(), leftBehind
	if err := json.NewEncoder(terminal.Data(os.Stdout)).Encode(started); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case err := <-n.Failed():
		return err
	}
}
