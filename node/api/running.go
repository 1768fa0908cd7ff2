package api

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"caucus/cluster/machine"
	"caucus/cluster/state"
)

// Running describes a node that runs on this machine. Each node saves one to a file, so that commands can find it.
type Running struct {
	Name     string    `json:"name"`
	URL      string    `json:"url"` // http://localhost:5001
	Password string    `json:"password"`
	Started  time.Time `json:"started"`

	PID             int      `json:"pid,omitempty"`
	Folder          string   `json:"folder,omitempty"`           // its state directory
	IsDemo          bool     `json:"demo,omitempty"`             // "caucus up" runs it, in one process with others
	With            []string `json:"with,omitempty"`             // teammates' files, which no output may replace
	OldFingerprints []string `json:"old_fingerprints,omitempty"` // of the passwords that rotation has replaced

	path string // the file that this record was read from
}

// Fingerprint identifies a node by its password, which derives from its key, without revealing either. Python's pickles
// store it, so it must not change.
func Fingerprint(password string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(password))) }

// The extensions of a record's file.
const (
	runningExt  = ".json"
	startingExt = ".starting"
)

// Save writes r to a file that only this user can read. Call remove before the node gives up
// its port: a later node on the same port uses the same file.
func (r Running) Save(m *machine.Machine) (remove func(), err error) { return r.save(m, runningExt) }

// SaveStarting is like Save, for a node whose port is open, but which does not run yet. Only FindStarting lists it.
func (r Running) SaveStarting(m *machine.Machine) (remove func(), err error) {
	return r.save(m, startingExt)
}

func (r Running) save(m *machine.Machine, ext string) (remove func(), err error) {
	dir, err := m.Folder("running")
	if err != nil {
		return nil, err
	}
	u, err := url.Parse(r.URL)
	if err != nil || u.Port() == "" {
		return nil, fmt.Errorf("the address %q of this node has no port", r.URL)
	}
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return nil, err
	}
	if err := state.MakeDir(m.Home, dir); err != nil {
		return nil, err
	}
	path := filepath.Join(dir, u.Port()+ext)
	if err := m.Disk(path, text); err != nil {
		return nil, err
	}
	return func() { os.Remove(path) }, nil
}

// FindRunning returns the nodes that run on this machine, the newest first. It deletes the stale files of nodes that no
// longer listen, as after a crash.
func FindRunning(m *machine.Machine) ([]Running, error) { return findListening(m, runningExt) }

// FindStarting is like FindRunning, for the nodes that do not run yet. They have no names, and requests to them wait.
func FindStarting(m *machine.Machine) ([]Running, error) { return findListening(m, startingExt) }

func findListening(m *machine.Machine, ext string) ([]Running, error) {
	saved, err := readRecords(m, ext)
	return slices.DeleteFunc(saved, func(r Running) bool {
		if u, err := url.Parse(r.URL); err == nil && m.Listens(u.Host, 3*time.Second) {
			return false
		}
		os.Remove(r.path)
		return true
	}), err
}

// SavedRunning returns the saved nodes, newest first. Unlike FindRunning, it does not check that they still run.
func SavedRunning(m *machine.Machine) ([]Running, error) { return readRecords(m, runningExt) }

func readRecords(m *machine.Machine, ext string) ([]Running, error) {
	dir, err := m.Folder("running")
	if err != nil {
		return nil, err
	}
	files, err := state.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var found []Running
	for _, file := range files {
		path := filepath.Join(dir, file.Name())
		if filepath.Ext(path) != ext {
			continue
		}
		text, err := state.ReadFile(path)
		if errors.Is(err, state.ErrUnreadable) {
			return nil, err
		}
		r := Running{path: path}
		if json.Unmarshal(text, &r) == nil { // a node may just have removed its file
			found = append(found, r)
		}
	}
	slices.SortFunc(found, func(a, b Running) int { return b.Started.Compare(a.Started) })
	return found, nil
}
