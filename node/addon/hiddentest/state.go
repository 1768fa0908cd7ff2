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

// Names of the files in Dir.
const (
	stateFile    = "contest.gob"
	sentFile     = "sent"  // holds the number of the last offer that a member has fetched
	stagedEnding = ".next" // suffix of a state file that is not committed yet; see Commit
)

// A State is all that a keeper's node remembers of its contests. Only Change and WithTest make a new one. Each test's scores
// are in a separate file, since they change while the node runs.
type State struct {
	Tables  []*record // one record per table, the most recently handed out last
	Dropped []string  // the columns that --drop has kept from members
	Agreed  []string  // the files that the keeper has agreed to hand out; see Source.terms
	Tests   []keptTest

	HandsOut bool
	Digest   string // digest of the last offer, that is, of the table that members can fetch
	Offers   int32  // number of offers so far; each new digest is a new offer
	Sent     int32  // number of the last offer that a member has fetched

	checksum string // checksum of the file that the state was loaded from
	terms060 string // the Source.terms of release 0.6.0, set only at the first start after upgrading
}

// A keptTest is the saved description of a test that has a board.
type keptTest struct {
	Key      uint64 // identifies the test; 0 if it was last used by release 0.6.0
	Board    string // name of the file with the scores
	Source   string // name of the file that the test's rows came from
	Target   string
	IsNumber bool
	Rows     int
	Began    time.Time
	Note     string // warning shown with the board

	// The following fields are set only for a separate test file.
	Cells       *record
	Answer      string // the name of the column with the answers, in Cells
	AnswersLeft bool   // the keeper has agreed that members get the test's rows with the Answer column
}

// IsEmpty reports whether the node has never kept a test.
func (s State) IsEmpty() bool { return s.Tables == nil && s.Tests == nil && !s.HandsOut }

// wasSent reports whether a member has fetched the row with its answer.
func (s State) wasSent(r row) bool { return r.Offer > 0 && r.Offer <= s.Sent }

// Load reads the state of a node. settings is the text of the node's settings: with it, Load finishes or undoes a
// Commit that was interrupted.
func Load(folder *state.Folder, settings []byte) (s State, err error) {
	dir := folder.Path(Dir)
	path := filepath.Join(dir, stateFile)
	staged, _ := fs.Glob(os.DirFS(dir), "*"+stagedEnding) // fails only for a malformed pattern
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
		if err != nil { // the file is damaged, so assume that every offer was fetched
			sent = math.MaxInt32
		}
		s.Sent = max(s.Sent, min(int32(sent), s.Offers))
	}
	return s, nil
}

func unreadable(path string, err error) error {
	return fmt.Errorf("cannot read which rows were handed out before: %w. If no member has kept them, delete %s", err, path)
}

// Commit saves the state and the node's settings atomically: after a crash both are old or both are new. settings is the
// old text of the settings, and keepSettings writes the new text. The state is staged under a digest of the old text, and
// Load adopts it once the text differs.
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

// encode returns the state as a gob, followed by the records' raw cell hashes and a checksum. The hashes stay outside the
// gob, which would copy them several times.
func (s State) encode() []byte {
	var cells [][]uint32
	size := 0
	s.replaceRecords(func(r *record) *record {
		bare := *r
		bare.Cells, cells, size = nil, append(cells, r.Cells...), size+4*len(r.Cells)*len(r.Rows)
		return &bare
	})
	var value bytes.Buffer
	_ = gob.NewEncoder(&value).Encode(s) // writing to a buffer cannot fail
	file := slices.Grow(value.Bytes(), size+digestLength)
	for _, column := range cells {
		file, _ = binary.Append(file, binary.LittleEndian, column) // cannot fail for a []uint32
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

// noteSent records on disk that a member is about to fetch this offer.
func (t *HandOut) noteSent(folder *state.Folder) error {
	return writeIn(folder, sentFile, []byte(strconv.Itoa(int(t.number))))
}

// writeIn writes a file into the Dir of a state folder.
func writeIn(folder *state.Folder, name string, content []byte) error {
	_ = os.MkdirAll(folder.Path(Dir), 0o700) // ignore the error: Write then fails with a better message
	return folder.Write(filepath.Join(Dir, name), content)
}

// A Gate blocks access to a node's table, test and lent copy until its State is saved. The copy is included because it may
// have been trained on the hidden rows. A nil Gate is open.
type Gate struct {
	once    sync.Once
	decided chan struct{}
	isOpen  bool
}

// NewGate returns a gate whose Wait blocks until Decide is called.
func NewGate() *Gate { return &Gate{decided: make(chan struct{})} }

// Decide makes all calls of Wait return isOpen. Only the first call has an effect.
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
