package lend

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/addon/evaluate/heldout"
	"caucus/node/team"
)

const (
	fileFormat  = "caucus model" // as in model files, so that an older release asks for an update
	fileVersion = 7
	maxFile     = (maxManifest + maxSize + maxVotes) * 3 / 2 // bytes of JSON, in which the parts are base64
)

// parcelFile is a parcel as gzipped JSON.
type parcelFile struct {
	Format   string `json:"format"`
	Version  int    `json:"version"`
	Manifest []byte `json:"manifest"`
	Model    []byte `json:"model"`
	Votes    []byte `json:"votes,omitempty"`
}

// WriteFile returns a copy as a file to send by mail. model is a model file or answers. The file says nothing about the
// owner's team, and so no team accepts it from a node that would pass it on.
func WriteFile(key *identity.Key, name string, card team.Card, model []byte, votes *heldout.Votes) ([]byte, error) {
	card.Credit, card.KeepsTest, card.HandsOut, card.Asks = nil, false, "", ""
	votes.ForFile(&card)
	f := parcelFile{Format: fileFormat, Version: fileVersion, Model: model, Votes: votes.Seal(key.ID())}
	f.Manifest = manifest{Name: name, Card: card, ModelSum: sumOf(f.Model), VotesSum: sumOf(f.Votes)}.signedBy(key).signed
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	err := cmp.Or(json.NewEncoder(z).Encode(f), z.Close())
	return packed.Bytes(), err
}

// IsFile reports whether a file begins like one of WriteFile.
func IsFile(start []byte) bool {
	z, err := gzip.NewReader(bytes.NewReader(start))
	if err != nil {
		return false
	}
	text, _ := io.ReadAll(io.LimitReader(z, 64)) // ignore the error: start is cut off
	return bytes.Contains(text, []byte(`,"manifest":`))
}

// ReadFile loads an untrusted file of WriteFile.
func ReadFile(packed []byte) (*Parcel, error) {
	var text []byte
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(z, maxFile))
	}
	var f parcelFile
	err = cmp.Or(err, json.Unmarshal(text, &f))
	if f.Version > fileVersion {
		return nil, fmt.Errorf("a newer version of caucus has saved it (format %d, this one reads up to %d): update caucus", f.Version, fileVersion)
	}
	if err != nil {
		return nil, errors.New("the file is damaged or cut off. Ask for it again")
	}
	p := &Parcel{file: f.Model, votes: f.Votes}
	if p.manifest, err = parseManifest(f.Manifest); err == nil {
		err = p.load(nil)
	}
	if err == nil {
		err = CheckSpeed(p.model, p.Card.Card)
	}
	if err != nil {
		return nil, fmt.Errorf("the file cannot be used: %w. Ask for it again", err)
	}
	return p, nil
}

// Unsigned makes a parcel of a model from another kind of file, such as a pack. Its id depends on its name and its content.
func Unsigned(name string, saved time.Time, card team.Card, file []byte, model ml.Model) *Parcel {
	seed := sha256.Sum256(append(sumOf(file), name...))
	card.Lends, card.Credit, card.Kind = true, nil, reach.Printable(card.Kind, 64)
	m := &manifest{Name: reach.Printable(name, 64), Time: saved, Card: card, owner: identity.KeyFromSeed(seed[:]).ID()}
	return &Parcel{manifest: m, file: file, model: model}
}

// Trained makes a parcel of a file of "caucus train".
func Trained(name string, saved time.Time, file []byte, model *train.Model) (*Parcel, error) {
	card := team.Card{Card: model.Card().Redacted(0), Format: team.CardFormat}
	// A digest that matches nobody lets the exam try the model on this node's rows. That is fair, because the file has
	// fingerprints, and so the model flags the rows that it was trained on.
	card.Digest = hex.EncodeToString(sumOf(file))
	return Unsigned(name, saved, card, file, model), card.Check()
}

// CheckRoom says why a node cannot hold all these members from files.
func CheckRoom(mailed []*Parcel) error {
	const maxTotal = 8 * maxSize // a node needs several times that, since old and new files are loaded during a change
	total := 0
	for _, p := range mailed {
		total += len(p.file) + len(p.votes)
	}
	switch {
	case len(mailed) > MaxCopies:
		return fmt.Errorf("the files have more than %d models", MaxCopies)
	case total > maxTotal:
		return fmt.Errorf("the files unpack to more than %d MB together", maxTotal>>20)
	}
	return nil
}

// Model returns the model or the answers in the parcel.
func (p *Parcel) Model() ml.Model { return p.model }

// SealedBytes returns the size of the parcel's encrypted held-out votes.
func (p *Parcel) SealedBytes() int { return len(p.votes) }
