package hiddentest

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/cluster/state"
)

// Dir is in the state folder, and has all files of this package.
const Dir = "contest"

// takenFile has the Offer of the table that the node takes at its next start.
const takenFile = "taken.json"

// An Offer says what a team predicts, and which table one of its members hands out.
type Offer struct {
	Target string `json:"target"`
	As     string `json:"as"` // as in dataset.Options

	// Empty if nobody hands out.
	Keeper     identity.ID `json:"keeper,omitempty"`
	KeeperName string      `json:"keeper_name,omitempty"`
	Digest     string      `json:"digest,omitempty"` // of the table
}

// A HandOut is handed out.
type HandOut struct {
	Offer
	CSV []byte

	// Only for its keeper.
	Rows     int
	Withheld int // rows of the file that are neither in it nor hidden
	Columns  []string
	number   int32 // of the offer; see State
	isLearnt bool  // the keeper's model may have learnt rows that it keeps back
}

const digestLength = 24

func digest(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:digestLength/2])
}

func (t *HandOut) digest() string {
	return digest([]byte(t.Target + "\n" + t.As + "\n" + digest(t.CSV)))
}

// Save writes the rows into a folder, and deletes those of tables that are no longer needed.
func (t *HandOut) Save(dir string) (path string, err error) {
	path = filepath.Join(dir, t.Digest+".csv")
	if err := write(path, t.CSV); err != nil {
		return "", err
	}
	files, _ := os.ReadDir(dir) // else they stay
	for _, file := range files {
		if name := file.Name(); filepath.Ext(name) == ".csv" && name != t.Digest+".csv" && name != takenOffer(dir).Digest+".csv" {
			_ = os.Remove(filepath.Join(dir, name))
		}
	}
	return path, nil
}

// keep makes this the table of the next start.
func (t *HandOut) keep(dir string) error {
	if takenOffer(dir) == t.Offer && Taken(dir) != nil {
		return nil
	}
	if _, err := t.Save(dir); err != nil {
		return err
	}
	text, _ := json.Marshal(t.Offer) // it has only texts
	return write(filepath.Join(dir, takenFile), text)
}

func write(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return state.CannotWrite(path, err)
	}
	return state.Replace(path, content)
}

func takenOffer(dir string) (o Offer) {
	text, _ := os.ReadFile(filepath.Join(dir, takenFile)) // most nodes have none
	_ = json.Unmarshal(text, &o)
	return o
}

// Taken returns the table that a node has got from a teammate. It is nil if there is none, or if it is damaged.
func Taken(dir string) *HandOut {
	t := &HandOut{Offer: takenOffer(dir)}
	if t.CSV, _ = os.ReadFile(filepath.Join(dir, t.Digest+".csv")); t.digest() != t.Digest {
		return nil
	}
	return t
}

// seal returns a table as it travels: its Offer as a line of JSON and then its rows, with gzip, encrypted for the team.
func (t *HandOut) seal(token identity.Token) []byte {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_ = json.NewEncoder(z).Encode(t.Offer) // a buffer takes all
	_, _ = z.Write(t.CSV)
	_ = z.Close()
	return token.Seal(packed.Bytes())
}

// unseal reads what seal has made, all or nothing.
func unseal(from io.Reader, token identity.Token) (*HandOut, error) {
	const most = maxBytes + maxBytes/2 // with quotes
	sealed, err := io.ReadAll(io.LimitReader(from, most))
	packed, damaged := token.Open(sealed)
	if err != nil || damaged != nil {
		return nil, errors.New("the table broke off on its way")
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	t, text := &HandOut{}, bufio.NewReader(io.LimitReader(z, most+1))
	line, _ := text.ReadSlice('\n') // if it is too long, it is no JSON
	err = json.Unmarshal(line, &t.Offer)
	if t.CSV, damaged = io.ReadAll(text); len(line)+len(t.CSV) > most {
		return nil, fmt.Errorf("the table has over %d MB", maxBytes>>20)
	}
	if t.KeeperName = reach.Printable(t.KeeperName, 64); len(t.CSV) > 0 {
		t.Digest = t.digest() // it names a file here
	}
	return t, cmp.Or(err, damaged)
}
