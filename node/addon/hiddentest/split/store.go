package split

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

	"caucus/cluster/state"
)

// StateFile is the file with the State, in a state directory.
const StateFile = Dir + "/" + stateFile

// Names of the files in Dir.
const (
	stateFile    = "contest.gob"
	sentFile     = "sent"  // holds State.Sent, which changes while the node runs
	stagedEnding = ".next" // suffix of a state file that is not committed yet; see Commit
)

// Load reads the State from a node's folder. It needs the content of the node's settings file to decide whether to finish
// or undo an interrupted Commit.
func Load(folder *state.Folder, settings []byte) (s State, err error) {
	dir := folder.Path(Dir)
	path := filepath.Join(dir, stateFile)
	staged, _ := fs.Glob(os.DirFS(dir), "*"+stagedEnding) // fails only for a malformed pattern
	for _, name := range staged {
		if name == Digest(settings)+stagedEnding {
			err = os.Remove(filepath.Join(dir, name))
		} else {
			err = state.Rename(filepath.Join(dir, name), path)
		}
		if err != nil {
			return s, state.CannotWrite(path, err)
		}
	}
	return Peek(folder)
}

// Peek reads the last committed State from the folder of a node, which may be running.
func Peek(folder state.Files) (s State, err error) {
	file, err := folder.ReadFile(StateFile)
	if errors.Is(err, fs.ErrNotExist) {
		return State{}, nil
	}
	if err == nil {
		s, err = decode(file)
	}
	if err != nil {
		return State{}, Unreadable(folder.Path(StateFile), err)
	}
	if text, err := folder.ReadFile(filepath.Join(Dir, sentFile)); !errors.Is(err, fs.ErrNotExist) {
		sent, err := strconv.ParseInt(string(text), 10, 32)
		if err != nil { // the file is damaged, so assume that members have downloaded every version of the table
			sent = math.MaxInt32
		}
		s.Sent = max(s.Sent, min(int32(sent), s.Offers))
	}
	return s, nil
}

// Unreadable returns the error for a damaged file that says which rows were handed out.
func Unreadable(path string, err error) error {
	return fmt.Errorf("cannot read which rows were handed out before: %w. If no member has kept them, delete %s", err, path)
}

// Commit saves the state and the node's settings atomically: after a crash both are old or both are new. It writes the
// state to a temporary file named after the hash of the old settings, calls keepSettings to save the new ones, and renames
// the file. After a crash, Load keeps the temporary file only if the settings no longer match its name.
func (s State) Commit(folder *state.Folder, settings []byte, keepSettings func() error) error {
	dir := folder.Path(Dir)
	path := filepath.Join(dir, stateFile)
	staged := filepath.Join(dir, Digest(settings)+stagedEnding)
	file := s.Encode()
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

// Encode returns the state as a gob, followed by the records' raw cell hashes and a checksum. The hashes stay outside the
// gob, which would copy them several times.
func (s State) Encode() []byte {
	var cells [][]uint32
	size := 0
	s.replaceRecords(func(r *record) *record {
		bare := *r
		bare.Cells = nil
		cells = append(cells, r.Cells...)
		size += 4 * len(r.Cells) * len(r.Rows)
		return &bare
	})
	var value bytes.Buffer
	_ = gob.NewEncoder(&value).Encode(s) // writing to a buffer cannot fail
	file := slices.Grow(value.Bytes(), size+digestLength)
	for _, column := range cells {
		file, _ = binary.Append(file, binary.LittleEndian, column) // cannot fail for a []uint32
	}
	return append(file, Digest(file)...)
}

func decode(file []byte) (s State, err error) {
	end := len(file) - digestLength
	if end < 0 || string(file[end:]) != Digest(file[:end]) {
		return s, errors.New("the file is damaged")
	}
	rest := bytes.NewReader(file[:end])
	s.checksum = string(file[end:])
	err = gob.NewDecoder(rest).Decode(&s)
	s.replaceRecords(func(r *record) *record {
		for range r.Names {
			column := make([]uint32, len(r.Rows))
			err = cmp.Or(err, binary.Read(rest, binary.LittleEndian, column))
			r.Cells = append(r.Cells, column)
		}
		return r
	})
	return s, err
}

// replaceRecords sets each record r in s.Tables and s.Tests to replace(r), in a fixed order. It does not affect copies of
// s.
func (s *State) replaceRecords(replace func(*record) *record) {
	s.Tables = slices.Clone(s.Tables)
	s.Tests = slices.Clone(s.Tests)
	for i, r := range s.Tables {
		s.Tables[i] = replace(r)
	}
	for i, test := range s.Tests {
		if test.Cells != nil {
			s.Tests[i].Cells = replace(test.Cells)
		}
	}
}

// MarkSent records on disk that a member is about to download this version of the training table.
func (t *HandOut) MarkSent(folder *state.Folder) error {
	return writeIn(folder, sentFile, []byte(strconv.Itoa(int(t.number))))
}

// LastSent returns a value that changes when a version of the table is downloaded for the first time. If it changes after
// Load, the loaded State is stale: it still treats rows as secret that members have received.
func LastSent(folder *state.Folder) string {
	text, _ := os.ReadFile(filepath.Join(folder.Path(Dir), sentFile)) // ignore the error: most nodes have sent no table
	return string(text)
}

// writeIn writes a file into Dir.
func writeIn(folder *state.Folder, name string, content []byte) error {
	_ = os.MkdirAll(folder.Path(Dir), 0o700) // ignore the error: Write then fails with a better message
	return folder.Write(filepath.Join(Dir, name), content)
}

// HasKeptATest reports whether dir contains the leaderboard file of any hidden test.
func HasKeptATest(dir string) bool {
	boards, _ := fs.Glob(os.DirFS(dir), "board-*.json") // fails only for a malformed pattern
	return boards != nil
}
