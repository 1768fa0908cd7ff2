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
	"caucus/ml/modelfile"
	"caucus/ml/train"
	"caucus/node/model/lent"
	"caucus/node/scoring/heldout"
	"caucus/node/team"
)

const (
	fileFormat = "caucus model"                                  // the same as in model files
	maxFile    = (maxManifest + lent.MaxSize + maxVotes) * 3 / 2 // bytes of JSON, in which the parts are base64
)

// exportFile is a signed model as gzipped JSON.
type exportFile struct {
	Format   string `json:"format"`
	Version  int    `json:"version"`
	Manifest []byte `json:"manifest"`
	Model    []byte `json:"model"`
	Votes    []byte `json:"votes,omitempty"`
}

// WriteFile returns a signed copy as a file to send by mail. model is a model file or an answers file. The manifest names no
// team, so the copy votes only where a user loads the file: nodes cannot pass it on to each other.
func WriteFile(key *identity.Key, name string, card team.Card, model []byte, votes *heldout.Votes) ([]byte, error) {
	card.Credit, card.KeepsTest, card.HandsOut, card.Asks = nil, false, "", ""
	votes.ForFile(&card)
	f := exportFile{Format: fileFormat, Version: modelfile.Format, Model: model, Votes: votes.Seal(key.ID())}
	f.Manifest = manifest{Name: name, Card: card, ModelSum: sumOf(f.Model), VotesSum: sumOf(f.Votes)}.signedBy(key).signed
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	err := cmp.Or(json.NewEncoder(z).Encode(f), z.Close())
	return packed.Bytes(), err
}

// ReadFile verifies and loads a file that WriteFile made. The file is treated as untrusted input.
func ReadFile(packed []byte) (*SignedModel, error) {
	var text []byte
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(z, maxFile))
	}
	var f exportFile
	err = cmp.Or(err, json.Unmarshal(text, &f))
	if f.Version > modelfile.Format {
		return nil, fmt.Errorf("it was saved by a newer version of caucus (format %d, this one reads up to %d): update caucus", f.Version, modelfile.Format)
	}
	if err != nil {
		return nil, errors.New("the file is damaged or truncated. Ask for it again")
	}
	p := &SignedModel{file: f.Model, votes: f.Votes}
	if p.manifest, err = parseManifest(f.Manifest); err == nil {
		err = p.load(nil)
	}
	if err == nil {
		err = lent.CheckSpeed(p.model, p.Card.Card)
	}
	if err != nil {
		return nil, fmt.Errorf("the file cannot be used: %w. Ask for it again", err)
	}
	p.unpacked = lent.UnpackedSize(p.file, maxMailed)
	return p, nil
}

// Unsigned wraps a model that came without a manifest, for example in a pack. The model has no known owner, so
// the owner's id is derived from name and file.
func Unsigned(name string, saved time.Time, card team.Card, file []byte, model ml.Model) *SignedModel {
	seed := sha256.Sum256(append(sumOf(file), name...))
	card.Lends, card.Credit, card.Kind = true, nil, reach.Printable(card.Kind, 64)
	m := &manifest{Name: reach.Printable(name, 64), Time: saved, Card: card, owner: identity.KeyFromSeed(seed[:]).ID()}
	return &SignedModel{manifest: m, file: file, model: model, unpacked: lent.UnpackedSize(file, maxMailed)}
}

// Trained wraps a model file that "caucus train" saved.
func Trained(name string, saved time.Time, file []byte, model *train.Model) (*SignedModel, error) {
	card := team.Card{Card: model.Card().Redacted(0)}
	// Make up a table digest that matches no member's, so that validation tests this model on this node's rows. The test is
	// fair even if the model was trained on some of them: it has fingerprints of its training rows, and flags those.
	card.Digest = hex.EncodeToString(sumOf(file))
	return Unsigned(name, saved, card, file, model), card.Check()
}

// maxMailed limits the decompressed size of all exported model files together. Real memory use is higher: a change of
// settings holds both the old and the new files.
const maxMailed = 8 * lent.MaxSize

// CheckMailedLimits returns an error if the exported model files (--with) are too many or too large for one node.
func CheckMailedLimits(mailed []*SignedModel) error {
	var total int64
	for _, p := range mailed {
		total += max(p.unpacked, int64(len(p.file))) + int64(len(p.votes))
	}
	switch {
	case len(mailed) > lent.MaxCopies:
		return fmt.Errorf("the files have more than %d models", lent.MaxCopies)
	case total > maxMailed:
		return fmt.Errorf("the files unpack to more than %d MB in total", maxMailed>>20)
	}
	return nil
}

// Owner returns the id of the node that has signed the model.
func (p *SignedModel) Owner() identity.ID { return p.owner }

// Model returns the model, or the lent predictions.
func (p *SignedModel) Model() ml.Model { return p.model }

// SealedBytes returns the size of the encrypted out-of-fold predictions.
func (p *SignedModel) SealedBytes() int { return len(p.votes) }
