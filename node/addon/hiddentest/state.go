package hiddentest

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"caucus/cluster/state"
)

// In Dir:
const (
	stateFile    = "contest.gob"
	sentFile     = "sent"  // the number of the last offer that somebody has taken
	stagedEnding = ".next" // of a State that waits for its settings; see Commit
)

// A State is all that a keeper's node remembers of its contests. Only Change and Keep make a new one. The marks of each
// test are in a file of their own, since they change while the node runs.
type State struct {
	Tables  []*record // one for each table; the last one was handed out last
	Dropped []string  // the columns that were kept back
	Agreed  []string  // the files that the keeper has agreed to hand out; see Source.terms
	Tests   []keptTest

	HandsOut bool
	Digest   string // of the last offer. Each other table that members can get is one
	Offers   int32  // how many there were
	Sent     int32  // as in sentFile

	checksum string // of the file that it was loaded from
	of060    string // the terms on which 0.6.0 handed out, if this is the first start after it
}

// A keptTest is a test that has a board.
type keptTest struct {
	Key      uint64 // as in Test; 0 if only 0.6.0 has kept it
	Board    string // the file with its marks
	Source   string // the name of the file that its rows are from
	Target   string
	IsNumber bool
	Rows     int
	Began    time.Time
	Note     string // as in api.Board

	// Of a test file.
	Cells       *record
	Answer      string // the name of the column with the answers, in Cells
	AnswersLeft bool   // the keeper has agreed that members get its rows with that column
}

// IsEmpty reports whether the node has never kept a test.
func (s State) IsEmpty() bool { return s.Tables == nil && s.Tests == nil && !s.HandsOut }

// hasLeft reports whether somebody has got a row with its answer.
func (s State) hasLeft(r row) bool { return r.Offer > 0 && r.Offer <= s.Sent }

// Load reads the state of a node. settings is the text of the node's settings: with it, Load finishes or undoes a
// Commit that was interrupted.
func Load(folder *state.Folder, settings []byte) (s State, err error) {
	dir := folder.Path(Dir)
	path := filepath.Join(dir, stateFile)
	staged, _ := fs.Glob(os.DirFS(dir), "*"+stagedEnding) // the pattern is sound
	for _, name := range staged {
		if name == digest(settings)+stagedEnding {
			err = os.Remove(filepath.Join(dir, name))
		} else {
			err = state.Rename(filepath.Join(dir, name), path)
		}
		if err != nil {
			return s, state.CannotWrite(path, err)
		}
	}
	file, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return load060(dir)
	}
	if err == nil {
		s, err = decode(file)
	}
	if err != nil {
		return State{}, unreadable(path, err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, sentFile)); !errors.Is(err, fs.ErrNotExist) {
		sent, err := strconv.ParseInt(string(text), 10, 32)
		if err != nil { // in doubt, all has left
			sent = math.MaxInt32
		}
		s.Sent = max(s.Sent, min(int32(sent), s.Offers))
	}
	return s, nil
}

func unreadable(path string, err error) error {
	return fmt.Errorf("cannot read which rows were handed out before: %w. If no member has kept them, delete %s", err, path)
}

// Commit writes a state together with the node's settings, so that a kill leaves both old or both new. settings is their
// text so far, and keepSettings replaces it. The state is staged under a digest of the old text: it counts as soon as the
// text is another one.
func (s State) Commit(folder *state.Folder, settings []byte, keepSettings func() error) error {
	dir := folder.Path(Dir)
	path, staged := filepath.Join(dir, stateFile), filepath.Join(dir, digest(settings)+stagedEnding)
	file := s.encode()
	if s.checksum == string(file[len(file)-digestLength:]) {
		return keepSettings()
	}
	if err := writeIn(folder, filepath.Base(staged), file); err != nil {
		return err
	}
	if err := keepSettings(); err != nil {
		return errors.Join(err, os.Remove(staged))
	}
	return state.CannotWrite(path, state.Rename(staged, path))
}

// encode returns the state as a gob, then the cells of its records as they are in memory, and a checksum. In the gob, the
// cells of a large table would be copied several times.
func (s State) encode() []byte {
	var cells [][]uint32
	size := 0
	s.replaceRecords(func(r *record) *record {
		bare := *r
		bare.Cells, cells, size = nil, append(cells, r.Cells...), size+4*len(r.Cells)*len(r.Rows)
		return &bare
	})
	var value bytes.Buffer
	_ = gob.NewEncoder(&value).Encode(s) // a buffer takes all
	file := slices.Grow(value.Bytes(), size+digestLength)
	for _, column := range cells {
		file, _ = binary.Append(file, binary.LittleEndian, column) // it takes each slice of numbers
	}
	return append(file, digest(file)...)
}

func decode(file []byte) (s State, err error) {
	end := len(file) - digestLength
	if end < 0 || string(file[end:]) != digest(file[:end]) {
		return s, errors.New("the file is damaged")
	}
	rest := bytes.NewReader(file[:end])
	s.checksum = string(file[end:])
	err = gob.NewDecoder(rest).Decode(&s)
	s.replaceRecords(func(r *record) *record {
		for range r.Names {
			column := make([]uint32, len(r.Rows))
			r.Cells, err = append(r.Cells, column), cmp.Or(err, binary.Read(rest, binary.LittleEndian, column))
		}
		return r
	})
	return s, err
}

// replaceRecords replaces each record of a state, always in the same order. Copies of the state stay as they are.
func (s *State) replaceRecords(replace func(*record) *record) {
	s.Tables, s.Tests = slices.Clone(s.Tables), slices.Clone(s.Tests)
	for i, r := range s.Tables {
		s.Tables[i] = replace(r)
	}
	for i, test := range s.Tests {
		if test.Cells != nil {
			s.Tests[i].Cells = replace(test.Cells)
		}
	}
}

// noteSent writes down that somebody is about to get a table.
func (t *HandOut) noteSent(folder *state.Folder) error {
	return writeIn(folder, sentFile, []byte(strconv.Itoa(int(t.number))))
}

// writeIn writes a file into the Dir of a state folder.
func writeIn(folder *state.Folder, name string, content []byte) error {
	_ = os.MkdirAll(folder.Path(Dir), 0o700) // else writing says why
	return folder.Write(filepath.Join(Dir, name), content)
}

// A Gate holds a node's table, test and copy back until its State is written: a copy may have learnt the hidden rows.
// A nil Gate is open.
type Gate struct {
	once    sync.Once
	decided chan struct{}
	isOpen  bool
}

// NewGate returns a gate at which all wait.
func NewGate() *Gate { return &Gate{decided: make(chan struct{})} }

// Decide lets all who wait pass, or turns them away. Only the first call counts.
func (g *Gate) Decide(isOpen bool) {
	if g != nil {
		g.once.Do(func() { g.isOpen = isOpen; close(g.decided) })
	}
}

// Wait reports whether the gate has opened. It gives up when done is closed.
func (g *Gate) Wait(done <-chan struct{}) bool {
	if g == nil {
		return true
	}
	select {
	case <-g.decided:
		return g.isOpen
	case <-done:
		return false
	}
}
