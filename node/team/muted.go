package team

import (
	"slices"

	"caucus/cluster/identity"
)

// IDs is a set of members.
type IDs []identity.ID

// Has reports whether the set contains id.
func (ids IDs) Has(id identity.ID) bool { return slices.Contains(ids, id) }

// A Verdict records a failed audit, so that the member can be measured again while those who beat it are offline.
type Verdict struct {
	Model   uint32 `json:"model"`             // the member's ModelHash
	Rival   Skill  `json:"rival"`             // of the best model that beat it
	Present IDs    `json:"present,omitempty"` // the voters in the audits that it has failed; nil if unknown
}

// RestsOn reports whether a member may have had a part in the verdict.
func (v Verdict) RestsOn(id identity.ID) bool { return v.Present == nil || v.Present.Has(id) }

// Skill is the stored form of audit.Skill.
type Skill struct {
	Gain     float64 `json:"gain"`
	Accuracy float64 `json:"accuracy"`
}

// FailsAudit reports whether the audit has taken m's weight, and the user has not overruled that.
func (t LearnedWeights) FailsAudit(m *Member) bool {
	return t.Muted.Has(m.ID) && !m.IsTrusted && m.Fixed == nil
}

// IsMuted reports whether m has no weight, because it fails the audit or its classes seem swapped.
func (t LearnedWeights) IsMuted(m *Member) bool {
	return t.FailsAudit(m) || m.Mismatch.Swapped && m.Fixed == nil
}

// A TableDoubt says why this node's own table may be the faulty one. It is usually empty.
type TableDoubt string

// The doubts about a table that seems to have swapped classes or another unit.
const (
	TableDisputed TableDoubt = "disputed" // most of the team agrees against it
	TableRefuted  TableDoubt = "refuted"  // so do the labelled rows
)
