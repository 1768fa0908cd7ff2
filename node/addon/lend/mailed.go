package lend

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/team"
)

// A mailedModel is a copy that the user gave this node as a file (--with). It votes like a member.
type mailedModel struct {
	owner identity.ID
	*team.LentModel
	membersOnly *team.LentModel // LentModel with MembersOnly set; used if the owner lends to this team with --members-only
}

func newMailedModel(owner identity.ID, c *team.LentModel) mailedModel {
	c.Mailed = true
	closed, profile := *c, *c.Profile
	profile.MembersOnly = true
	closed.Profile = &profile
	return mailedModel{owner, c, &closed}
}

// addMailed adds the exported model files to copies, which has one entry per owner. If an owner has two copies, the newer wins,
// except that a file never replaces the lent copy of an owner who is online. The notes warn the user about each file that
// never votes, or that is counted as another member although it may come from a different person.
func (e *exchange) addMailed(copies map[identity.ID]*team.LentModel) (notes []string) {
	v, loans := e.team.CurrentView(), e.store.snapshot()
	for _, mailed := range e.mailed {
		owner, note := mailed.ownerAmong(e.possibleOwners(copies))
		old, m := copies[owner], v.Member(owner)
		switch {
		case note != "":
		case m == v.Self && (mailed.Name != e.team.Folder.Name() || !mailed.hasModelOf(&m.Card)):
			note = fmt.Sprintf("the file of %s comes from this node, which votes only with its current model", mailed.Name)
		case old == nil || !old.Mailed:
		case old.Name != mailed.Name:
			note = fmt.Sprintf("the files of %s and %s come from one node, so they count once", old.Name, mailed.Name)
		case !bytes.Equal(old.File, mailed.File):
			note = fmt.Sprintf("%s has several files, and only the newest votes. Remove the others", mailed.Name)
			if old.IsPredictions() && mailed.IsPredictions() {
				note += ", or ask for one file with predictions for all rows"
			}
		}
		lendsNow := old != nil && !old.Mailed && m != nil && m.Online
		if m != v.Self && !lendsNow && (old == nil || mailed.replaces(old)) {
			copies[owner] = mailed.LentModel
			if lent := loans[owner].newest; lent != nil && lent.Card.MembersOnly {
				copies[owner] = mailed.membersOnly
			}
		}
		if note != "" && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

// replaces reports whether m is newer than another copy of the same owner. It compares their editions, or their times if one
// has no edition: only a copy made by a running node has one.
func (m mailedModel) replaces(other *team.LentModel) bool {
	if other.Profile == nil || m.Profile.Edition.Run == 0 || other.Profile.Edition.Run == 0 {
		return m.Time.After(other.Time)
	}
	return m.Profile.Edition.After(other.Profile.Edition)
}

type namedCard struct {
	name string
	*team.Card
}

// possibleOwners returns this node, its teammates and the owners of the copies, as far as their cards are known.
func (e *exchange) possibleOwners(copies map[identity.ID]*team.LentModel) map[identity.ID]namedCard {
	v, all := e.team.CurrentView(), map[identity.ID]namedCard{}
	for id, c := range copies {
		if c.Profile != nil {
			all[id] = namedCard{c.Name, &c.Profile.Card}
		}
	}
	for _, m := range slices.Concat(v.Members[1:], v.Away) {
		if card := e.team.CardOf(m.ID); card != nil && e.team.Cluster.IsKnownMember(m.ID) {
			all[m.ID] = namedCard{cmp.Or(e.team.Cluster.Name(m.ID), m.Name), card}
		}
	}
	all[v.Self.ID] = namedCard{e.team.Folder.Name(), &v.Self.Card}
	return all
}

// ownerAmong returns the id under which an exported model votes. "caucus export" and "caucus train" run without a node, so the id
// in their files matches no member. Such a file is assigned to the member with the same name, or else to a member with the
// same table and model. If there is neither, it keeps its own id.
func (m mailedModel) ownerAmong(members map[identity.ID]namedCard) (_ identity.ID, note string) {
	if _, ok := members[m.owner]; ok {
		return m.owner, ""
	}
	ids := slices.Sorted(maps.Keys(members))
	for _, id := range ids {
		if other := members[id]; other.name == m.Name {
			if !m.hasModelOf(other.Card) {
				note = fmt.Sprintf("two models are named %s, so only one votes. Remove the old file, or have it exported under another name", m.Name)
			}
			return id, note
		}
	}
	for _, id := range ids {
		if other := members[id]; m.hasModelOf(other.Card) {
			return id, fmt.Sprintf("the file of %s has the same table and model as %s, so they count once", m.Name, other.name)
		}
	}
	return m.owner, ""
}

func (m mailedModel) hasTableOf(other *team.Card) bool {
	own := m.Profile
	sameRange := func(a, b ml.Column) bool {
		if a.Support != b.Support { // the ranges are trimmed differently
			return a.Name == b.Name && own.Groups.SameTable(other.Groups)
		}
		return a.Name == b.Name && a.Min == b.Min && a.Max == b.Max && a.Typical == b.Typical
	}
	if own.Rows != other.Rows || own.Target != other.Target || !slices.EqualFunc(own.Columns, other.Columns, sameRange) {
		return false
	}
	if own.Groups == nil || other.Groups == nil {
		return true
	}
	areComparable := own.Least == other.Least && own.Groups.ByPersons == other.Groups.ByPersons
	return !areComparable || own.Groups.SameTable(other.Groups)
}

func (m mailedModel) hasModelOf(other *team.Card) bool {
	own := m.Profile
	sameScores := own.Accuracy == other.Accuracy && own.Rounded().Balanced == other.Rounded().Balanced && reflect.DeepEqual(own.Number, other.Number)
	return own.IsBuiltIn() && own.Kind == other.Kind && sameScores && m.hasTableOf(other)
}
