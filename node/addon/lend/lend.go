// Package lend lets a member vote on other machines while it is offline. A copy of its model, or of its answers to some rows,
// travels by itself as a [SignedModel]:
//
//	manifest  the owner's card and the hashes of the other two parts, signed by the owner   manifest.go
//	model     a model file, or lent predictions                                             model.go, package lentpredictions
//	votes     out-of-fold predictions, encrypted for those who have the same table          package heldout
//
// A signed model arrives in one of three ways: from its owner (own.go), from a teammate who passes it on (offers.go),
// or as a file (file.go, mailed.go). In each case it becomes a team.LentModel, which is examined and weighed like any
// member.
//
// An owner stops lending by signing a manifest without a model: a withdrawal. Only an owner's newest manifest counts, so
// manifests may arrive in any order. transfer.go and download.go move the parts, and store.go stores them.
package lend

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/scoring/heldout"
	"caucus/node/server"
	"caucus/node/team"
)

// A Policy decides which copies may leave this node. Its errors say why one must not.
type Policy interface {
	// CheckPredictions is asked whenever this node's copy is about to leave, since a hidden test may have begun.
	CheckPredictions() error
	// CheckBorrowed is about passing on a teammate's copy.
	CheckBorrowed(owner identity.ID, card ml.Card) error
	// Warnings are shown when this node's copy is exported.
	Warnings() []string
}

// Config says what a node lends, and which files it was given.
type Config struct {
	Refusal error                             // why File is nil, if the owner has asked for it
	File    []byte                            // this node's model file or answers; nil if it lends nothing
	MaySend func(cancel <-chan struct{}) bool // must approve each transfer of File, and may block
	HeldOut *heldout.Votes                    // this node's table and out-of-fold predictions; may be nil
	Mailed  []*SignedModel                    // the copies loaded from the files given with --with
	Policy  Policy                            // which copies of teammates may be passed on
}

// retryDelay is the pause after a failed exchange with a member.
const retryDelay = 2 * time.Second

// exchange lends this node's copy, borrows those of others, and passes them on.
type exchange struct {
	team    *team.Team
	own     *lender
	store   *Store
	mailed  []mailedModel
	holders *Holders

	fetching sync.Map // the owners whose copies are being downloaded

	mu    sync.Mutex
	heard map[identity.ID]map[identity.ID]heardOffer // by sender and owner
	sent  map[identity.ID]sentOffers

	showing sync.Mutex
	shown   map[identity.ID]*team.LentModel
	notes   []string
}

// Start loads the saved copies and begins to exchange copies with teammates. Call it before the cluster starts.
func Start(s *server.Server, c Config) (*Holders, error) {
	t := s.Team
	copies, err := Open(t.Folder, t.Log, c.HeldOut)
	if err != nil {
		return nil, err
	}
	e := &exchange{team: t, own: newLender(t, c), store: copies, holders: openHolders(t)}
	e.heard, e.sent = map[identity.ID]map[identity.ID]heardOffer{}, map[identity.ID]sentOffers{}
	for _, p := range c.Mailed {
		e.mailed = append(e.mailed, newMailedModel(p.owner, p.asLentModel(c.HeldOut)))
	}
	// The newest file comes first, so that the order of --with does not decide who votes.
	slices.SortFunc(e.mailed, func(a, b mailedModel) int { return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.owner, b.owner)) })
	t.Cluster.Keeper.KeepContacts(func(id identity.ID) bool { return copies.All()[id] != nil }) // forgetting an owner deletes its copy
	t.Cluster.Keeper.SetLenders(copies.signedTags)
	e.serveOffers()
	e.serveParts()
	e.addRoutes(s)
	e.show()
	t.Watch(func(_ context.Context, v *team.View) {
		if c.File != nil {
			e.holders.addTeam(v)
		}
		e.introduceOwners()
		e.show()
	})
	t.FetchMissing(retryDelay, e.lacksOffers, func(ctx context.Context, m *team.Member) error {
		_, err := e.tell(ctx, m)
		return err
	})
	t.FetchMissing(retryDelay, e.canFetchFrom, e.fetchFrom)
	return e.holders, nil
}

// show deletes the copies that are no longer lent. It publishes the rest, and those from files (--with), in team.Facts
// so that they vote.
func (e *exchange) show() {
	e.showing.Lock()
	defer e.showing.Unlock()
	e.store.Prune(e.isLent)
	all := e.store.All()
	notes := e.addMailed(all)
	if !maps.Equal(all, e.shown) || !slices.Equal(notes, e.notes) {
		e.shown, e.notes = all, notes
		e.team.Update(func(f *team.Facts) { f.LentModels, f.MailedNotes = all, notes })
	}
}

// isLent reports whether this node may keep a copy of the given edition. It may not if the owner is no longer a member, or
// has since sent a card that says that it lends nothing.
func (e *exchange) isLent(owner identity.ID, edition team.Edition) bool {
	if !e.team.Cluster.IsKnownMember(owner) {
		return false
	}
	card := e.team.CardOf(owner)
	return card == nil || card.IsLender() || edition.After(card.Edition)
}
