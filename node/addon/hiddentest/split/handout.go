package split

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"caucus/cluster/identity"
	"caucus/cluster/state"
)

// Dir is the subfolder of the state directory that has all files of hidden tests.
const Dir = "contest"

// takenFile describes, as an Offer, the table received from a teammate. This node trains on it at its next start.
const takenFile = "taken.json"

// An Offer says what a team predicts, and which training table, if any, one member gives to the others.
type Offer struct {
	Target string `json:"target"`
	As     string `json:"as"` // whether the target is a label or a number; see dataset.Options.As

	// These fields are empty if no member hands out a table.
	Keeper     identity.ID `json:"keeper,omitempty"`
	KeeperName string      `json:"keeper_name,omitempty"`
	Digest     string      `json:"digest,omitempty"` // hash of the table

	IsRelayed bool `json:"relayed,omitempty"` // set in a fetched offer if a member other than Keeper answered
}

// NewOffer returns the offer of a team that predicts target, and hands out no table.
func NewOffer(target string, isNumber bool) Offer { return Offer{Target: target, As: asOf(isNumber)} }

// A HandOut is the training table that the hidden test's owner, such as a teacher, gives to the other members.
type HandOut struct {
	Offer
	CSV []byte

	// These fields are set only on the node that gives out the table.
	Rows            int
	Withheld        int // number of rows in the source file that are in neither this table nor the hidden test
	Columns         []string
	number          int32 // serial number of this version of the table; see State.Offers
	isTrainedOnTest bool  // the model of the test's owner may have been trained on rows that members do not get
}

const digestLength = 24

// Digest returns a short SHA-256 hash in hex. Digests are stored and sent, so the formula must never change.
func Digest(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:digestLength/2])
}

// Hash computes the value for t.Digest.
func (t *HandOut) Hash() string {
	return Digest([]byte(t.Target + "\n" + t.As + "\n" + Digest(t.CSV)))
}

// Save writes the table into dir as a CSV file, and deletes the tables there that are no longer needed.
func (t *HandOut) Save(dir string) (path string, err error) {
	path = filepath.Join(dir, t.Digest+".csv")
	if err := write(path, t.CSV); err != nil {
		return "", err
	}
	files, _ := os.ReadDir(dir) // ignore the error: the clean-up is optional
	for _, file := range files {
		name := file.Name()
		digest, isTable := strings.CutSuffix(name, ".csv")
		if isTable && digest != t.Digest && digest != takenOffer(dir).Digest {
			_ = os.Remove(filepath.Join(dir, name))
		}
	}
	return path, nil
}

// SaveAsTaken saves t as the table that this node will train on at its next start.
func (t *HandOut) SaveAsTaken(dir string) error {
	if takenOffer(dir) == t.Offer && LoadHandOut(dir) != nil {
		return nil
	}
	if _, err := t.Save(dir); err != nil {
		return err
	}
	text, _ := json.Marshal(t.Offer) // cannot fail: an Offer has only plain values
	return write(filepath.Join(dir, takenFile), text)
}

// ForgetTaken undoes SaveAsTaken.
func ForgetTaken(dir string) {
	_ = os.Remove(filepath.Join(dir, takenFile)) // ignore the error: most nodes have received no table
}

func write(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return state.CannotWrite(path, err)
	}
	return state.Replace(path, content)
}

func takenOffer(dir string) (o Offer) {
	text, _ := os.ReadFile(filepath.Join(dir, takenFile)) // ignore the error: most nodes have received no table
	_ = json.Unmarshal(text, &o)
	return o
}

// LoadHandOut returns the table that a node has got from a teammate. It is nil if there is none, or if it is damaged.
func LoadHandOut(dir string) *HandOut {
	t := &HandOut{Offer: takenOffer(dir)}
	t.CSV, _ = os.ReadFile(filepath.Join(dir, t.Digest+".csv")) // ignore the error: the hash then differs
	if t.Hash() != t.Digest {
		return nil
	}
	return t
}
