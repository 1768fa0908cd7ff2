package team

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/node/question"
)

// IDs is a set of members.
type IDs []identity.ID

// Has reports whether the set contains id.
func (ids IDs) Has(id identity.ID) bool { return slices.Contains(ids, id) }

// FailsAudit reports whether the audit has taken m's weight, and the user has not overruled that.
func (t Trust) FailsAudit(m *Member) bool { return t.Muted.Has(m.ID) && !m.IsTrusted && m.Fixed == nil }

// IsMuted reports whether m has no weight, because it fails the audit or its classes seem swapped.
func (t Trust) IsMuted(m *Member) bool { return t.FailsAudit(m) || m.Doubt.Swapped && m.Fixed == nil }

// MutedNote returns the sentence that names the muted ones among the given members, or "". It has no figures, so anyone
// who can see these members may read it.
func (t Trust) MutedNote(members ...*Member) string {
	var names, arguments []string
	for _, m := range members {
		if t.IsMuted(m) && m.CanVote() {
			names = append(names, m.Name)
			arguments = append(arguments, m.asArgument())
		}
	}
	if names == nil {
		return ""
	}
	verb := "is"
	if len(names) > 1 {
		verb = "are"
	}
	return question.WithAnd(names) + " " + verb + " " + t.mutedBecause(arguments)
}

// MutedRemark is MutedNote for a place that already names the member.
func (t Trust) MutedRemark(m *Member) string {
	if !t.IsMuted(m) || !m.CanVote() {
		return ""
	}
	return "it is " + t.mutedBecause([]string{m.asArgument()})
}

func (t Trust) mutedBecause(arguments []string) string {
	if t.IsPacked {
		return "muted, since others did far better before the team was packed. Fixed weights overrule that (--weights)"
	}
	const text = "muted, since others do far better in this node's validation. " +
		"The node's owner can overrule that (--trust %s)"
	return fmt.Sprintf(text, strings.Join(arguments, ","))
}

var plainWord = regexp.MustCompile(`^\w[\w.-]*$`)

// asArgument returns the word that means m in a list such as that of --trust: its name, unless a shell or that list
// would read the name as something else.
func (m *Member) asArgument() string {
	if !plainWord.MatchString(m.Name) || m.Name == Me || m.Name == AllMembers {
		return string(m.ID)
	}
	return m.Name
}

// A TableDoubt says why this node's own table may be the faulty one. It is usually empty.
type TableDoubt string

// The doubts about a table that seems to have swapped classes or another unit.
const (
	TableDisputed TableDoubt = "disputed" // most of the team agrees against it
	TableRefuted  TableDoubt = "refuted"  // so do the labelled rows
)

// DisputeNote returns the warning about this node's own table, or "".
func (v *View) DisputeNote() string {
	const cause = ", which may have swapped classes, another unit or another population. "
	switch {
	case v.Self.IsTrusted:
	case v.OwnValidation.TableDoubt == TableDisputed:
		return "most of the team agrees against the table of " + v.Self.Name + cause +
			"Labelled rows decide who is right, unless the node's owner vouches for that table (--trust me)"
	case v.OwnValidation.TableDoubt == TableRefuted:
		return "the labelled rows contradict the table of " + v.Self.Name + cause + "Validation now ignores that table"
	}
	return ""
}
