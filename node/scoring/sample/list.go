package sample

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"time"

	"github.com/gofrs/flock"

	"caucus/cluster/state"
	"caucus/ml"
)

// The files lie beside the state directories of the user's nodes. No node's name begins with a dot.
const (
	sharedDir = "../.sent-rows"
	lockFile  = sharedDir + "/lock"

	listFile state.File[record] = sharedDir + "/lists.json"
)

// ErrDamaged means that nobody knows which rows have left.
var ErrDamaged = errors.New("the list of sent rows is damaged")

// A record is the content of listFile.
type record struct {
	Secret string           `json:"secret"`
	Lists  map[string]*list `json:"lists"` // by the ml.ColumnKey of the target
}

// A list has the rows that have left for one target.
type list struct {
	Keys
	Drawn int `json:"drawn"` // how many; imported samples may lack the keys of some
	Limit int `json:"limit"` // the record.total at which the current budget ends
}

func (r *record) listOf(target string) *list {
	key := ml.ColumnKey(target)
	if r.Lists[key] == nil {
		r.Lists[key] = &list{Limit: MaxRows}
	}
	return r.Lists[key]
}

// UnnamedTarget stands in for the name of a target that has none.
const UnnamedTarget = "the answer"

// positionalName matches the key of no name, and of a column in a file without a header.
var positionalName = regexp.MustCompile(`^(column\d+)?$`)

func isUnnamed(key string) bool {
	return key == ml.ColumnKey(UnnamedTarget) || positionalName.MatchString(key)
}

// total returns how many rows may have left for a target. One without a name may be any other.
func (r *record) total(target string) (rows int) {
	own := ml.ColumnKey(target)
	for key, l := range r.Lists {
		if key == own || isUnnamed(key) || isUnnamed(own) {
			rows += l.Drawn
		}
	}
	return rows
}

func (l *list) add(keys Keys, row int) {
	l.Cells = append(l.Cells, keys.Cells[row])
	l.Features = append(l.Features, keys.Features[row])
}

func (r *record) isValid() bool {
	for _, l := range r.Lists {
		if l == nil || len(l.Cells) != len(l.Features) || l.Drawn < len(l.Cells) {
			return false
		}
	}
	return r.Secret != "" && r.Lists != nil
}

// read needs no lock, since the file is replaced atomically.
func read(folder *state.Folder) (*record, error) {
	r, err := listFile.Load(folder)
	if errors.Is(err, fs.ErrNotExist) {
		secret := sha256.Sum256([]byte("caucus sample " + folder.Key().HashKey()))
		return &record{Secret: fmt.Sprintf("%x", secret), Lists: map[string]*list{}}, nil
	}
	if err != nil && !errors.Is(err, state.ErrDamaged) {
		return nil, fmt.Errorf("the list of sent rows: %w", err)
	}
	if err != nil || !r.isValid() {
		path := folder.Path(string(listFile))
		return nil, fmt.Errorf("%w. Restore %s, or delete it to count from zero", ErrDamaged, path)
	}
	return &r, nil
}

// update applies a change under the lock of all the user's nodes, and saves it unless it fails.
func update(folder *state.Folder, change func(*record) error) error {
	if err := os.MkdirAll(folder.Path(sharedDir), 0o700); err != nil {
		return state.CannotWrite(folder.Path(sharedDir), err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	lock := flock.New(folder.Path(lockFile))
	defer lock.Close()
	if _, err := lock.TryLockContext(ctx, 10*time.Millisecond); err != nil {
		return fmt.Errorf("cannot lock the list of sent rows: %w", err)
	}
	r, err := read(folder)
	if err != nil {
		return err
	}
	before, _ := json.Marshal(r) // cannot fail for numbers and strings
	if err := change(r); err != nil {
		return err
	}
	if after, _ := json.Marshal(r); !bytes.Equal(after, before) {
		return listFile.Save(folder, *r)
	}
	return nil
}

// Import lists rows that have left without Take. drawn is their number, including those whose keys are lost, and secret
// the key that chose them, or "". Importing the same rows again changes nothing.
func (b Budget) Import(keys Keys, drawn int, secret string) error {
	return update(b.Folder, func(r *record) error {
		if len(r.Lists) == 0 && secret != "" {
			r.Secret = secret
		}
		l := r.listOf(b.Target)
		listed := indexOf(l.Cells)
		count := min(len(keys.Cells), len(keys.Features))
		known := 0
		for row := range count {
			if _, ok := listed[keys.Cells[row]]; ok {
				known++
			} else {
				l.add(keys, row)
			}
		}
		if known < count {
			l.Drawn += max(drawn, count) - known
		}
		l.Drawn = max(l.Drawn, drawn)
		return nil
	})
}
