package lend

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/cluster/reach"
	"caucus/ml"
	"caucus/node/model/lent"
	"caucus/node/model/lentpredictions"
	"caucus/node/scoring/heldout"
	"caucus/node/team"
)

// A manifest is what an owner signs: its card, and the hashes of the two large parts of its copy. A manifest without a
// model is a withdrawal. Of two manifests, the one whose card has the newer Edition counts.
type manifest struct {
	Name     string         `json:"name"`
	Time     time.Time      `json:"time"`
	Team     membership.Tag `json:"team,omitempty"` // the only team in which it may be passed on; empty in a file
	Card     team.Card      `json:"card"`
	ModelSum []byte         `json:"model,omitempty"` // SHA-256 of the model file, or of the answers
	VotesSum []byte         `json:"votes,omitempty"` // SHA-256 of the sealed out-of-fold predictions
	Left     bool           `json:"left,omitempty"`  // the owner has also left the team

	owner  identity.ID
	signed []byte // the manifest as it is sent and stored
}

// Limits on the memory that an untrusted manifest and its votes can use.
const (
	maxManifest   = 8 << 20 // bytes
	maxWithdrawal = 2 << 10
	maxVotes      = 16 << 20
	maxValues     = 1 << 20           // JSON values in a manifest
	maxObjects    = 5 * ml.MaxColumns // JSON objects in a manifest
)

func sumOf(part []byte) []byte {
	if len(part) == 0 {
		return nil
	}
	sum := sha256.Sum256(part)
	return sum[:]
}

func (m manifest) signedBy(key *identity.Key) *manifest {
	m.Time = time.Now().UTC().Truncate(time.Second)
	text, _ := json.Marshal(m) // cannot fail: cards are sent as JSON
	m.owner, m.signed = key.ID(), key.Sign(text)
	return &m
}

// parseManifest verifies and decodes an untrusted manifest.
func parseManifest(signed []byte) (*manifest, error) {
	owner, text, err := identity.Verify(signed)
	if err != nil {
		return nil, err
	}
	if len(text) > maxManifest || bytes.Count(text, []byte(",")) > maxValues || bytes.Count(text, []byte("{")) > maxObjects {
		return nil, fmt.Errorf("its model card is too large: the limit is %d MB, %d values and %d objects", maxManifest>>20, maxValues, maxObjects)
	}
	m := &manifest{owner: owner, signed: signed}
	if err := cmp.Or(json.Unmarshal(text, m), m.Card.Check()); err != nil {
		return nil, fmt.Errorf("its model card is invalid: %w", err)
	}
	if m.isWithdrawal() && len(text) > maxWithdrawal {
		return nil, errors.New("it has a model card, but no model")
	}
	m.Name, m.Card.Kind = reach.Printable(m.Name, 64), reach.Printable(m.Card.Kind, 64)
	m.Card = team.NewProfile(m.Card, 0, nil).Card // drops the parts of the card that don't fit together
	return m, nil
}

func (m *manifest) isWithdrawal() bool { return m != nil && len(m.ModelSum) == 0 }

// edition returns the edition of the manifest's card, or the zero Edition if m is nil.
func (m *manifest) edition() team.Edition {
	if m == nil {
		return team.Edition{}
	}
	return m.Card.Edition
}

// hasPartsOf reports whether two manifests describe the same model and votes. other may be nil.
func (m *manifest) hasPartsOf(other *manifest) bool {
	return other != nil && bytes.Equal(m.ModelSum, other.ModelSum) && bytes.Equal(m.VotesSum, other.VotesSum)
}

// A SignedModel is a complete copy: the signed manifest, and the model and out-of-fold predictions that it names. Any
// node can verify a signed model and pass it on, without asking the owner.
type SignedModel struct {
	*manifest
	file  []byte   // the model file, or the answers
	votes []byte   // see heldout.Votes.Seal
	model ml.Model // the model loaded from file

	unpacked int64 // size of file after decompression; set only for exported model files
}

// load checks the parts against the manifest's hashes, and sets p.model. old is the owner's previous copy, or nil. If old has
// the same file, its loaded model is reused.
func (p *SignedModel) load(old *team.LentModel) (err error) {
	if !bytes.Equal(sumOf(p.file), p.ModelSum) || !bytes.Equal(sumOf(p.votes), p.VotesSum) || len(p.votes) > maxVotes {
		return errors.New("it was changed after its owner signed it")
	}
	if p.Card.Lends == lentpredictions.Is(p.file) || p.Card.LentAnswers != lentpredictions.Count(p.file) {
		return errors.New("its content does not match its model card")
	}
	if old != nil && bytes.Equal(old.File, p.file) && ml.MatchesCard(old.Model, p.Card.Card) {
		p.model = old.Model
		return nil
	}
	if p.model, err = lent.Read(p.file, p.Card.Card); err != nil {
		return err
	}
	if !ml.PropertiesOf(p.model).Lendable { // "caucus privacy FILE" says that a copy has no rows
		return errors.New("its model stores training rows, which a lent model never does")
	}
	return nil
}

// asLentModel converts a loaded signed model to a team.LentModel. own, which may be nil, decrypts the out-of-fold
// predictions with this node's table.
func (p *SignedModel) asLentModel(own *heldout.Votes) *team.LentModel {
	version := uint32(p.Card.Edition.Run) + uint32(p.Card.Edition.Change)
	return &team.LentModel{
		Name: p.Name, Version: version, Time: p.Time, File: p.file, Model: p.model,
		Profile: team.NewProfile(p.Card, version, p.model), Table: own.Unseal(p.votes, p.owner, p.Card.RowIDs),
	}
}
