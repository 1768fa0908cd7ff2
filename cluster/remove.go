package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/cluster/session"
)

// A Remover takes other members out of the team.
type Remover struct {
	config   Config
	sessions *session.Manager
	roster   *Roster
	keeper   *Keeper
}

func newRemover(config Config, sessions *session.Manager, roster *Roster, keeper *Keeper) *Remover {
	r := &Remover{config: config, sessions: sessions, roster: roster, keeper: keeper}
	sessions.Handle(topicRemoved, noAnswer(r.onRemoved))
	sessions.Handle(topicRetire, r.onRetire)
	sessions.Handle(topicRights, r.serveRights)
	return r
}

// ErrNoMember is wrapped by Remove if nobody has the name.
var ErrNoMember = errors.New("there is no member")

var errOvertaken = errors.New(
	"another member's removal happened at the same time and took precedence: check the members and try again")

// Keep says which offline members a removal keeps. They get the new token when they return.
type Keep struct {
	Offline bool          // those of Keepable and MetByOthers
	Shown   []identity.ID // if not nil, only these of MetByOthers, since a teammate can change its reply
}

// Remove takes a member out of the cluster. The online members get a new token, so the removed one cannot come back.
// Remove returns the names of those that had a right to the old token, and did not confirm.
func (r *Remover) Remove(
	ctx context.Context, nameOrID string, keep Keep,
) (removed Member, unconfirmed []string, err error) {
	removed, err = r.find(nameOrID)
	if err != nil {
		return removed, nil, err
	}
	team := r.roster.Membership()
	if err := team.CheckMayRemove(team.Self); err != nil {
		return removed, nil, err
	}
	if team.RemovalStatus().IsBehind {
		return removed, nil, membership.ErrBehind
	}

	removal := membership.Remove{ID: removed.ID, Name: removed.Name, KeepOffline: keep.Offline, AskedAt: team.Tag()}
	if keep.Offline {
		removal.MetByOthers = r.metByOthers(ctx, removed.ID)
	}
	if keep.Shown != nil {
		maps.DeleteFunc(removal.MetByOthers, func(id identity.ID, _ string) bool { return !slices.Contains(keep.Shown, id) })
	}
	r.tellRemoved(ctx, removed.ID)
	entitled := r.keeper.rights().Entitled
	message, err := r.keeper.commitRemoval(removal)
	if message == nil {
		return removed, nil, err
	}

	unreached := r.askMembers(ctx, topicToken, encode(message))
	unconfirmed = sortedNames(slices.DeleteFunc(unreached, func(m Member) bool { return !entitled.Has(m.ID) }))
	if !r.roster.Membership().Records().Chain.Removes(removed.ID) {
		err = errOvertaken
	}
	return removed, unconfirmed, err
}

// tellRemoved lets a member know who removes it. It waits only briefly, since that member is not locked out yet.
func (r *Remover) tellRemoved(ctx context.Context, id identity.ID) {
	if !r.sessions.IsConnected(id) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, r.config.Pace/5)
	defer cancel()
	_, _ = r.sessions.Ask(ctx, id, topicRemoved, nil) // otherwise it learns only that the token has changed
}

func (r *Remover) onRemoved(by identity.ID, _ []byte) {
	r.keeper.updateBetweenChanges(membership.RemovalAnnounced{By: by, Now: time.Now()})
}

// Keepable returns the offline members that a removal can keep, as far as this node knows them itself.
func (r *Remover) Keepable() []Member {
	entitled := r.keeper.rights().Entitled
	for id := range r.roster.online() {
		delete(entitled, id)
	}
	return membersOf(entitled)
}

// LockedOut returns the members that this node still lists, but knows to lack a right to the token. No removal keeps
// them. A teammate may have invited one again, but this node cannot tell that from a lie.
func (r *Remover) LockedOut() []Member {
	lockedOut := r.keeper.rights().LockedOut
	return slices.DeleteFunc(r.roster.all(), func(m Member) bool { return !slices.Contains(lockedOut, m.ID) })
}

// MetByOthers returns the further members that the removal of a member can keep: those that only teammates have met.
func (r *Remover) MetByOthers(ctx context.Context, nameOrID string) []Member {
	removed, err := r.find(nameOrID)
	if err != nil { // Remove reports it
		return nil
	}
	return membersOf(r.metByOthers(ctx, removed.ID))
}

func (r *Remover) metByOthers(ctx context.Context, removed identity.ID) membership.Names {
	replies := r.askForRights(ctx, removed)
	return r.roster.Membership().MetByOthers(r.keeper.lenders(), replies)
}

func membersOf(names membership.Names) (members []Member) {
	for _, id := range names.Sorted() {
		members = append(members, Member{ID: id, Name: names[id]})
	}
	return members
}

// askForRights asks all connected members but one, and returns the replies that arrive in time.
func (r *Remover) askForRights(ctx context.Context, except identity.ID) (replies []membership.Rights) {
	ctx, cancel := context.WithTimeout(ctx, 2*r.config.Pace)
	defer cancel()
	seal := []byte(r.roster.Membership().Tag().Seal())
	var asking sync.WaitGroup
	var mu sync.Mutex
	for peer := range r.sessions.Peers() {
		if peer == except {
			continue
		}
		asking.Go(func() {
			if reply, ok := askJSON[membership.Rights](ctx, r.sessions, peer, topicRights, seal, maxRightsBytes); ok {
				mu.Lock()
				defer mu.Unlock()
				replies = append(replies, reply)
			}
		})
	}
	asking.Wait()
	return replies
}

func (r *Remover) serveRights(_ context.Context, _ identity.ID, seal []byte) ([]byte, error) {
	team := r.keeper.settled()
	if string(seal) != team.Tag().Seal() { // a session can be older or newer than this node's token
		return nil, nil
	}
	return json.Marshal(team.Rights(r.keeper.lenders()))
}

// Retire makes all members forget one that is offline. The token stays, so that member can come back. It returns the
// names of the members that did not confirm, except those that have shut down. Under an administrator, the others obey
// only her, but a member can still do it for itself.
func (r *Remover) Retire(ctx context.Context, nameOrID string) (retired Member, unconfirmed []string, err error) {
	retired, err = r.find(nameOrID)
	if err != nil {
		return retired, nil, err
	}
	if admin := r.roster.Membership().Administrator(); retired.ID == admin.ID {
		return retired, nil, membership.NotAdminError{Admin: admin.Name}
	}
	if r.keeper.store.isPinned(retired.ID) { // teammates would pass its model back to this node
		const text = "nobody waits for %s, since its lent model votes. To drop that too, remove it without --keep-token"
		return retired, nil, fmt.Errorf(text, retired.Name)
	}
	if r.sessions.IsConnected(retired.ID) {
		return retired, nil, fmt.Errorf("%s is online, and would rejoin at once. Stop it first", retired.Name)
	}
	r.keeper.Forget(retired.ID)
	record := r.roster.Membership().SignDeparture(r.config.Folder.Key(), retired.ID)
	if r.keeper.takeDepartures(record) {
		tellAll(r.sessions, topicDeparture, encode(record))
	}
	silent := r.askMembers(ctx, topicRetire, []byte(retired.ID))
	return retired, sortedNames(slices.DeleteFunc(silent, func(m Member) bool { return m.Left })), nil
}

func (r *Remover) onRetire(_ context.Context, from identity.ID, id []byte) ([]byte, error) {
	if err := r.roster.Membership().CheckMayRemove(from); err != nil {
		return nil, err
	}
	r.keeper.Forget(identity.ID(id))
	return nil, nil
}

// askMembers sends a message to all known members, and returns those that did not confirm it within 5 s.
func (r *Remover) askMembers(ctx context.Context, topic string, message []byte) (unconfirmed []Member) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var asking sync.WaitGroup
	var mu sync.Mutex
	for _, m := range r.roster.all() {
		asking.Go(func() {
			if _, err := r.sessions.Ask(ctx, m.ID, topic, message); err != nil {
				mu.Lock()
				defer mu.Unlock()
				unconfirmed = append(unconfirmed, m)
			}
		})
	}
	asking.Wait()
	return unconfirmed
}

// removable returns the other members that can be removed by name.
func (r *Remover) removable() []Member {
	members := r.roster.all()
	further := r.Keepable()
	// A teammate's removal of the remover has not settled a dispute here.
	for _, d := range r.roster.Membership().RemovalStatus().Disputes {
		further = append(further, Member{ID: d.Theirs.By, Name: d.Theirs.ByName})
	}
	for _, m := range further {
		if !slices.ContainsFunc(members, func(other Member) bool { return other.ID == m.ID }) {
			members = append(members, m)
		}
	}
	return members
}

// find returns the other member with this name, id or beginning of an id.
func (r *Remover) find(nameOrID string) (Member, error) {
	team := r.roster.Membership()
	candidates := append(r.removable(), Member{ID: team.Self, Name: team.Name})
	found := slices.DeleteFunc(candidates, func(m Member) bool { return !m.isCalled(nameOrID) })
	switch {
	case len(found) == 0:
		return Member{}, fmt.Errorf("%w named %q", ErrNoMember, nameOrID)
	case len(found) > 1:
		const text = "%d members are named %q. Use the id of one: %s"
		return Member{}, fmt.Errorf(text, len(found), nameOrID, r.tellApart(found, team.Self))
	case found[0].ID == team.Self:
		return Member{}, errors.New(`a node cannot remove itself. "caucus leave" takes it out of the team`)
	}
	return found[0], nil
}

func (m Member) isCalled(nameOrID string) bool {
	isStartOfID := len(nameOrID) >= 4 && strings.HasPrefix(string(m.ID), nameOrID)
	return isStartOfID || nameOrID == m.Name || nameOrID == m.Name+" ("+m.ID.Short()+")"
}

// tellApart lists members of the same name by their IDs.
func (r *Remover) tellApart(members []Member, self identity.ID) string {
	listed := r.roster.Members() // without those that have said goodbye, which memberlist notices later
	var which []string
	for _, m := range members {
		state := "offline"
		isListed := slices.ContainsFunc(listed, func(other Member) bool { return other.ID == m.ID })
		if m.ID == self {
			state = "this node"
		} else if m.Online && isListed {
			state = "online"
		}
		which = append(which, m.ID.Short()+" ("+state+")")
	}
	return strings.Join(which, ", ")
}
