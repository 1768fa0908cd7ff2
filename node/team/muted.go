package team

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/internal/advice"
	"caucus/internal/phrase"
)

// IDs is a set of members.
type IDs []identity.ID

// Has reports whether the set contains id.
func (ids IDs) Has(id identity.ID) bool { return slices.Contains(ids, id) }

// A Verdict records a failed audit, so that the member can be measured again while those who beat it are offline.
type Verdict struct {
	Model uint32 `json:"model"` // the member's ModelHash
	Rival Skill  `json:"rival"` // of the best model that beat it
}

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

// MutedNote returns the sentence that names the muted ones among the given members, or "". It has no figures, so anyone
// who can see these members may read it.
func (t LearnedWeights) MutedNote(members ...*Member) string {
	var names []string
	for _, m := range t.mutedAmong(members) {
		names = append(names, m.Name)
	}
	switch len(names) {
	case 0:
		return ""
	case 1:
		return names[0] + " is " + t.mutedBecause()
	}
	return phrase.NamesAnd(names) + " are " + t.mutedBecause()
}

func (t LearnedWeights) mutedAmong(members []*Member) (muted []*Member) {
	for _, m := range members {
		if t.IsMuted(m) && m.CanVote() {
			muted = append(muted, m)
		}
	}
	return muted
}

func (t LearnedWeights) mutedBecause() string {
	if t.IsPacked {
		return "muted, since others did far better before the team was packed. Fixed weights overrule that (--weights)"
	}
	return "muted, since others do far better in this node's validation"
}

// MutedWarning is MutedNote with the advice to trust these members.
func (v *View) MutedWarning(members ...*Member) Warning {
	w := Warning{Text: v.Learned.MutedNote(members...)}
	if w.Text == "" || v.Learned.IsPacked {
		return w
	}
	var refs []string
	for _, m := range v.Learned.mutedAmong(members) {
		refs = append(refs, m.Ref)
	}
	w.Advice = advice.Trust(v.trustFlags(refs...))
	return w
}

// MutedRemark is MutedWarning for a place that already names the member.
func (v *View) MutedRemark(m *Member) Warning {
	w := v.MutedWarning(m)
	if w.Text != "" {
		w.Text = "it is " + v.Learned.mutedBecause()
	}
	return w
}

// A TableDoubt says why this node's own table may be the faulty one. It is usually empty.
type TableDoubt string

// The doubts about a table that seems to have swapped classes or another unit.
const (
	TableDisputed TableDoubt = "disputed" // most of the team agrees against it
	TableRefuted  TableDoubt = "refuted"  // so do the labelled rows
)

// DisputeWarning returns the warning about this node's own table, if any.
func (v *View) DisputeWarning() Warning {
	const cause = ", which may have swapped classes, another unit or another population. "
	switch {
	case v.Self.IsTrusted:
	case v.OwnValidation.TableDoubt == TableDisputed:
		text := "most of the team agrees against the table of " + v.Self.Name + cause + "Labelled rows decide who is right"
		return Warning{text, advice.TrustOwnTable(v.trustFlags(Me))}
	case v.OwnValidation.TableDoubt == TableRefuted:
		text := "the labelled rows contradict the table of " + v.Self.Name + cause + "Validation now ignores that table"
		return Warning{Text: text}
	}
	return Warning{}
}
