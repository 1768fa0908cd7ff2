package cluster

import (
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"sync"

	"github.com/hashicorp/memberlist"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/membership"
)

// A Profile is what this node says about itself.
type Profile struct {
	config  Config
	id      identity.ID
	changed func() // notifies the observers

	mu           sync.Mutex
	version      uint32 // of this node's model
	isAnnounced  bool   // peers may have seen that version, so ModelChanged must increment it
	labelsDigest LabelsDigest
	isModelDown  bool
}

func newProfile(config Config, changed func()) *Profile {
	return &Profile{config: config, id: config.Folder.Key().ID(), changed: changed, version: rand.Uint32()}
}

// LabelsDigest summarises a member's labelled rows, so that others know when to fetch them.
type LabelsDigest struct {
	Rows int    `json:"labels"`
	Hash uint32 `json:"version"` // changes whenever the labelled rows do

	// Sequence counts the changes, so that updates can be put in order. Hash cannot do that:
	// after rows are added and then undone, it has its old value again, and a member that fetched in between would see no
	// change. Each run of the node counts from a random number, so that a restart is unlikely to repeat a Sequence.
	Sequence uint32 `json:"turn,omitzero"`
}

// Self returns this node as the others see it.
func (p *Profile) Self() Member {
	self := Member{
		ID:      p.id,
		Name:    p.config.Folder.Name(),
		Kind:    p.config.Kind,
		Program: caucus.Version,
		URL:     p.url(),
		Online:  true,
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	self.Version = p.version
	self.LabelsDigest = p.labelsDigest
	self.ModelDown = p.isModelDown
	return self
}

// url returns the URL at which other members can dial this node.
func (p *Profile) url() string { return cmp.Or(p.config.Public(), p.config.Local()) }

// ModelChanged tells the other members that this node has a new model.
func (p *Profile) ModelChanged() {
	p.mu.Lock()
	if p.isAnnounced { // until then, a new version would only cause a needless second broadcast
		p.version++
	}
	p.mu.Unlock()
	p.changed()
}

func (p *Profile) markAnnounced() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isAnnounced = true
}

// SetLabelsDigest tells the others what labelled rows this node has now. It sets Sequence itself.
func (p *Profile) SetLabelsDigest(digest LabelsDigest) {
	p.mu.Lock()
	digest.Sequence = p.labelsDigest.Sequence
	if digest != p.labelsDigest {
		p.labelsDigest = digest
		p.labelsDigest.Sequence = cmp.Or(digest.Sequence, rand.Uint32N(1<<30)) + 1
	}
	p.mu.Unlock()
	p.changed()
}

// SetModelDown tells the others whether this node's model server is down. The model keeps its version, so nobody
// validates it again.
func (p *Profile) SetModelDown(isDown bool) {
	p.mu.Lock()
	p.isModelDown = isDown
	p.mu.Unlock()
	p.changed()
}

// metadata is what memberlist spreads about each node. It is not signed, so any member can alter it.
type metadata struct {
	Kind    string       `json:"kind,omitempty"`
	URL     string       `json:"url,omitempty"`
	Version uint32       `json:"version"`
	Labels  LabelsDigest `json:"news,omitzero"`
	Down    bool         `json:"down,omitempty"`
	Metered bool         `json:"metered,omitempty"`
	Public  bool         `json:"public,omitempty"`
}

func (p *Profile) metadata() []byte {
	self := p.Self()
	text := encode(metadata{
		Kind:    self.Kind,
		URL:     self.URL,
		Version: self.Version,
		Labels:  self.LabelsDigest,
		Down:    self.ModelDown,
		Metered: p.config.Metered,
		Public:  p.config.Public() != "",
	})
	if len(text) > memberlist.MetaMaxSize { // memberlist would panic
		return encode(metadata{Version: self.Version})
	}
	return text
}

// parseMetadata decodes and sanitises a node's metadata, which any member could have forged.
func parseMetadata(id identity.ID, text []byte) Member {
	var data metadata
	json.Unmarshal(text, &data)
	link, err := identity.ParseLink(data.URL)
	if err != nil || len(link.URL) > 250 {
		link.URL = ""
	}
	return Member{
		ID:           id,
		Kind:         membership.Printable(data.Kind),
		URL:          link.URL,
		Version:      data.Version,
		LabelsDigest: data.Labels,
		ModelDown:    data.Down,
		Metered:      data.Metered,
		isPublic:     data.Public,
	}
}
