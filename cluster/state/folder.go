// Package state keeps the files of a node on disk, so that it is the same node after a restart.
//
// A [Folder] has the node's key, the team's token, and the files of all other packages. Each write is atomic: after a
// crash or on a full disk, a file has its old content or its new one.
package state

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"unicode"

	"caucus/cluster/identity"

	"github.com/gofrs/flock"
)

// Folder is the state directory of one node. Only one running node can use it.
type Folder struct {
	name      atomic.Pointer[string]   // atomic, so that Name need not wait for mu, which is held during disk writes
	passwords atomic.Pointer[[]string] // the current one first; atomic for the same reason
	path      string
	disk      Disk
	lock      *flock.Flock
	key       *identity.Key

	mu     sync.Mutex
	secret secret

	writing   sync.Mutex
	unwritten map[string][]byte // content of the files whose write failed and will be retried
}

// secret is the content of secret.json.
type secret struct {
	Key    []byte `json:"key"`
	Token  []byte `json:"token"`
	Number uint64 `json:"number"`         // sequence number of the token; grows with each removal of a member
	Format int    `json:"format"`         // format version of the whole folder
	Made   int    `json:"made,omitempty"` // Format of the program that created the key

	Rotations uint64 `json:"rotations,omitempty"` // how often the password was replaced
}

const (
	secretFile = "secret.json"
	lockFile   = "lock"
)

// Format is the format version that this program writes. Package migrate brings an older folder to it.
const Format = 12

// OpenFolder opens root/name, or root/name-2 and so on if a running node uses that one. At
// the first start it makes a key and a token.
func (d Disk) OpenFolder(root, name string) (*Folder, error) {
	if err := CheckName(name); err != nil {
		return nil, err
	}
	for n := 1; n <= 100; n++ {
		folder := name
		if n > 1 {
			folder = fmt.Sprintf("%s-%d", name, n)
		}
		if f, err := d.OpenFree(root, folder); f != nil || err != nil {
			return f, err
		}
	}
	return nil, fmt.Errorf("100 nodes named %q are running: choose another name", name)
}

// OpenFree opens root/folder. It returns nil if a running node uses it, and an error if any file in it cannot be read.
func (d Disk) OpenFree(root, folder string) (*Folder, error) {
	f := &Folder{disk: d, path: filepath.Join(root, folder), unwritten: map[string][]byte{}}
	f.Rename(folder)
	if err := MakeDir(filepath.Dir(root), f.path); err != nil {
		return nil, err
	}
	f.lock = flock.New(f.Path(lockFile))
	free, err := f.tryLock()
	if err != nil {
		return nil, CannotWrite(f.Path(lockFile), err)
	}
	if !free {
		return nil, nil
	}
	removeHalfWritten(f.path)
	if err := f.load(); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// OpenFolder is Disk.OpenFolder on the real disk.
func OpenFolder(root, name string) (*Folder, error) { return Disk(Replace).OpenFolder(root, name) }

// AwaitUnlocked waits until no process uses the state directory at path. It blocks instead of polling, since a node
// that found the lock taken by a poll would start as a new one.
func AwaitUnlocked(ctx context.Context, path string) error {
	lock := flock.New(filepath.Join(path, lockFile))
	done := make(chan error, 1)
	go func() { done <- errors.Join(lock.RLock(), lock.Unlock()) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// CheckName checks that a node name is a valid folder name on every system, and fits into memberlist's metadata.
func CheckName(name string) error {
	odd := func(r rune) bool {
		return !unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit) && !strings.ContainsRune(" -_.'’", r)
	}
	if len(name) > 60 || !filepath.IsLocal(name) || strings.HasPrefix(name, ".") || strings.ContainsFunc(name, odd) {
		return fmt.Errorf("%.60q cannot be the name of a node: use at most 60 letters, digits, spaces, dots, apostrophes, - and _", name)
	}
	return nil
}

func (f *Folder) load() error {
	if err := f.CheckReadable(); err != nil {
		return err
	}
	if err := f.read(); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f.key = identity.Generate()
	f.secret = secret{Key: f.key.Seed(), Made: Format}
	if f.isEmpty() { // otherwise only the key was deleted, and the other files may have any format
		f.secret.Format = Format
	}
	f.derivePasswords()
	return f.SetToken(identity.NewToken(), 0)
}

func (f *Folder) isEmpty() bool {
	files, err := os.ReadDir(f.path)
	return err == nil && len(files) == 1 && files[0].Name() == lockFile
}

// Secrets are what Peek reads.
type Secrets struct {
	Key      *identity.Key
	Token    identity.Token
	Password string
	Format   int // of the folder
	Made     int // the format of the program that created the key, or 0 if that did not save it
}

// Peek reads the secrets of a state directory without locking it, so it works while the node runs.
func Peek(path string) (Secrets, error) {
	f := &Folder{path: path}
	if err := f.read(); err != nil {
		return Secrets{}, err
	}
	return Secrets{
		Key:      f.key,
		Token:    identity.Token(f.secret.Token),
		Password: f.Password(),
		Format:   f.secret.Format,
		Made:     f.secret.Made,
	}, nil
}

func (f *Folder) read() error {
	b, err := f.ReadFile(secretFile)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(b, &f.secret); err != nil || len(f.secret.Key) != ed25519.SeedSize || len(f.secret.Token) != len(identity.Token{}) {
		return fmt.Errorf("%s is damaged. Delete it: then this node starts as a new one and must join its team again", f.Path(secretFile))
	}
	if f.secret.Format > Format {
		return fmt.Errorf("the state directory %s was written by a newer Caucus: update this one", f.path)
	}
	f.key = identity.KeyFromSeed(f.secret.Key)
	f.derivePasswords()
	return nil
}

// rememberedPasswords is how many replaced passwords a node still recognises.
const rememberedPasswords = 100

func (f *Folder) derivePasswords() {
	var passwords []string
	for age := range min(f.secret.Rotations, rememberedPasswords) + 1 {
		passwords = append(passwords, f.key.Password(f.secret.Rotations-age))
	}
	f.passwords.Store(&passwords)
}

// Name returns the node's name. It has a suffix such as -2 if the requested name was in use.
func (f *Folder) Name() string { return *f.name.Load() }

// Rename gives the node another name. Its folder stays the same. It is safe while others use the folder, such as the last
// calls of a node that has just been closed.
func (f *Folder) Rename(name string) { f.name.Store(&name) }

// Path returns the path of a file in the folder.
func (f *Folder) Path(file string) string { return filepath.Join(f.path, file) }

// Key returns the key of the node.
func (f *Folder) Key() *identity.Key { return f.key }

// Password returns the password of the node's web UI and API.
func (f *Folder) Password() string { return (*f.passwords.Load())[0] }

// OldPasswords returns the passwords that RotatePassword has replaced. The caller must not change them.
func (f *Folder) OldPasswords() []string { return (*f.passwords.Load())[1:] }

// RotatePassword replaces the password, unless saving fails.
func (f *Folder) RotatePassword() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	next := f.secret
	next.Rotations++
	if err := f.replaceSecret(next); err != nil {
		return err
	}
	f.derivePasswords()
	return nil
}

// Token returns the team's token and its sequence number.
func (f *Folder) Token() (identity.Token, uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return identity.Token(f.secret.Token), f.secret.Number
}

// SetToken sets and saves a new token. The token takes effect even if saving fails.
func (f *Folder) SetToken(token identity.Token, number uint64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.secret.Token = token[:]
	f.secret.Number = number
	return f.save()
}

// IsMigrated reports whether the folder has the current format. A node cannot start on any other.
func (f *Folder) IsMigrated() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.secret.Format == Format
}

// MarkMigrated records that all files have the current format. After an error, the folder keeps its old one.
func (f *Folder) MarkMigrated() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	next := f.secret
	next.Format = Format
	return f.replaceSecret(next)
}

// replaceSecret saves next, or else keeps the old secret. The caller must hold f.mu.
func (f *Folder) replaceSecret(next secret) error {
	before := f.secret
	f.secret = next
	err := f.save()
	if err != nil {
		f.secret = before
		_ = f.save() // replaces the content that would be retried
	}
	return err
}

func (f *Folder) save() error {
	b, err := json.Marshal(f.secret)
	if err != nil {
		return err
	}
	return f.WriteOrRetry(secretFile, b)
}
