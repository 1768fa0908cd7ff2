package membership

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// ErrBehind refuses a removal by a node whose token has been replaced.
var ErrBehind = errors.New("this node lacks the team's current join link, so it cannot remove anybody")

// A Signer has what a node needs to replace its team's token. Events carry it, so that they decide without I/O.
type Signer struct {
	Key     *identity.Key  // this node's
	Next    identity.Token // a fresh token; an administrator's commits to her
	Lenders Lenders
	Now     time.Time
}

// Remove is this node's removal of a member. The new token goes to those that have a right to the present one, and are
// online or kept. Effects.KeepListed is the rotation to send them.
type Remove struct {
	Signer
	ID   identity.ID
	Name string

	Online      Set
	KeepOffline bool
	// MetByOthers are kept too, if the token is still that with the tag AskedAt. Otherwise another removal may just have
	// locked them out.
	MetByOthers Names
	AskedAt     Tag
}

func (e Remove) apply(t *transition) {
	if t.RemovalStatus().IsBehind {
		t.effects.Err = ErrBehind
		return
	}
	isMutual := slices.ContainsFunc(t.Removals, func(r SignedRemoval) bool { return r.By == e.ID && t.isOwnRemoval(r) })
	unbarred := t.settleAgainst(e.ID)
	entitled := t.Rights(e.Lenders).Entitled

	stated := statement{
		Number:   t.Number + 1,
		Removed:  e.ID,
		Replaces: t.Tag().Seal(),
		Name:     e.Name,
		ByName:   t.Name,
		Time:     e.Now.Unix(),
	}
	removal := t.removalOf(stated, t.Self, stated.sign(e.Key), e.Now)
	change := t.rotate(e.Key, e.Next, ledger.Terms{
		Number:    stated.Number,
		Stays:     e.staying(t.State, entitled, unbarred),
		Removed:   []identity.ID{e.ID},
		WasOut:    !entitled.Has(e.ID),
		Statement: removal.Signed,
	})
	change.removals = []SignedRemoval{removal}
	t.changeToken(change)
	if isMutual {
		t.then(conflictFound{By: e.ID, ByName: e.Name, IsSplit: true})
	}
}

// staying returns the keys that the removal lists. The unbarred ones had no way to be online. If the list is full,
// the online members come first.
func (e Remove) staying(s State, entitled Names, unbarred []identity.ID) Names {
	online, offline := Names{}, Names{}
	for id, name := range entitled {
		switch {
		case e.Online[id]:
			online[id] = name
		case e.KeepOffline, slices.Contains(unbarred, id):
			offline[id] = name
		}
	}
	groups := []Names{{s.Self: s.Name}, online, offline}
	if e.AskedAt == s.Tag() {
		groups = append(groups, e.MetByOthers)
	}
	stays := Names{}
	for _, group := range groups {
		for _, id := range group.Sorted() {
			if len(stays) < ledger.MaxListed {
				stays[id] = shortName(group[id])
			}
		}
	}
	delete(stays, e.ID)
	return stays
}

// shortName cuts a name, so that the longest list of members fits a chain.
func shortName(name string) string { return fmt.Sprintf("%.24s", name) }
