package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/session"
)

// ErrNoMember is wrapped by Remove if nobody has the name.
var ErrNoMember = errors.New("there is no member")

var errBehind = errors.New("this node lacks the team's current join link, so it cannot remove anybody")

// Keep says which offline members a removal keeps. They get the new token when they return.
type Keep struct {
	Offline bool          // those of Keepable and MetByOthers
	Shown   []identity.ID // if not nil, only these of MetByOthers, since a teammate can change its reply
}

// Remove takes a member out of the cluster. The online members get a new token, so the removed one cannot come back.
// Remove returns the names of those that had a right to the old token, and did not confirm.
func (c *Cluster) Remove(
	ctx context.Context, nameOrID string, keep Keep,
) (removed Member, unconfirmed []string, err error) {
	removed, err = c.find(nameOrID)
	if err == nil {
		err = c.checkMayRemove(c.self)
	}
	if err == nil && c.RemovalStatus().IsBehind {
		err = errBehind
	}
	if err != nil {
		return removed, nil, err
	}
	kept := keptOffline{all: keep.Offline, tag: c.TeamTag()}
	if keep.Offline {
		isUnseen := func(m Member) bool { return keep.Shown != nil && !slices.Contains(keep.Shown, m.ID) }
		kept.metByOthers = slices.DeleteFunc(c.metByOthers(ctx, removed.ID), isUnseen)
	}
	c.tellRemoved(ctx, removed.ID)
	before := c.rights()
	message, err := c.commitRemoval(removed, kept)
	if message == nil {
		return removed, nil, err
	}
	hadNoRight := func(m Member) bool { return !before.has(m.ID) }
	unconfirmed = sortedNames(slices.DeleteFunc(c.askMembers(ctx, topicToken, message), hadNoRight))
	if chain := c.sharedHistory().Chain; !chain.Removes(removed.ID) {
		err = errors.New("another member's removal happened at the same time and took precedence: check the members and try again")
	}
	return removed, unconfirmed, err
}

// keptOffline is a Keep after the teammates have replied.
type keptOffline struct {
	all         bool
	metByOthers []Member
	tag         TeamTag // of the token that they were asked about
}

// commitRemoval replaces this node's token, and returns the message for the others, even if saving fails.
func (c *Cluster) commitRemoval(removed Member, kept keptOffline) (message []byte, err error) {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	if c.RemovalStatus().IsBehind {
		return nil, errBehind
	}
	c.mu.Lock()
	isMutual := slices.ContainsFunc(c.removals, func(r storedRemoval) bool { return r.By == removed.ID && c.isOwnRemoval(r) })
	c.mu.Unlock()
	unbarred := c.settleAgainst(removed.ID)
	_, number := c.config.Folder.Token()
	token := c.newToken()
	removal := c.signRemoval(removed, number+1)
	change := c.rotate(token, ledger.Terms{
		Number:    removal.Number,
		Stays:     c.staying(removed.ID, kept, unbarred),
		Removed:   []identity.ID{removed.ID},
		WasOut:    !c.rights().has(removed.ID),
		Statement: removal.Signed,
	})
	change.removals = []storedRemoval{removal}
	err = c.changeToken(change)
	if isMutual {
		c.noteConflict(Conflict{By: removed.ID, ByName: removed.Name, IsSplit: true})
	}
	message, _ = json.Marshal(newToken{Token: token.String(), Rotation: new(change.chain.Head())})
	return message, err
}

// staying returns the keys that a removal lists, with their names. The unbarred ones had no way to be online.
func (c *Cluster) staying(removed identity.ID, kept keptOffline, unbarred []identity.ID) map[identity.ID]string {
	online, offline := c.listable()
	members := append([]Member{c.Self()}, online...)
	for _, m := range offline {
		if kept.all || slices.Contains(unbarred, m.ID) {
			members = append(members, m)
		}
	}
	if kept.tag == c.TeamTag() { // otherwise another removal may just have locked them out
		members = append(members, kept.metByOthers...)
	}
	stays := map[identity.ID]string{}
	for _, m := range members[:min(len(members), ledger.MaxListed)] {
		stays[m.ID] = shortName(m.Name)
	}
	delete(stays, removed)
	return stays
}

// Retire makes all members forget one that is offline. The token stays, so that member can come back. It returns the
// names of the members that did not confirm. Under an administrator, the others obey only her, but a member can still
// do it for itself.
func (c *Cluster) Retire(ctx context.Context, nameOrID string) (retired Member, unconfirmed []string, err error) {
	retired, err = c.find(nameOrID)
	if err != nil {
		return retired, nil, err
	}
	if admin := c.Admin(); retired.ID == admin.ID {
		return retired, nil, NotAdminError{admin.Name}
	}
	if c.isPinned != nil && c.isPinned(retired.ID) { // teammates would pass its model back to this node
		const text = "nobody waits for %s, since its lent model votes. To drop that too, remove it without --keep-token"
		return retired, nil, fmt.Errorf(text, retired.Name)
	}
	if c.sessions.IsConnected(retired.ID) {
		return retired, nil, fmt.Errorf("%s is online, and would rejoin at once. Stop it first", retired.Name)
	}
	c.Forget(retired.ID)
	if record := c.signDeparture(retired.ID); c.takeDepartures(record) {
		c.sendDeparture(record)
	}
	return retired, sortedNames(c.askMembers(ctx, topicRetire, []byte(retired.ID))), nil
}

func (c *Cluster) onRetire(_ context.Context, from identity.ID, id []byte) ([]byte, error) {
	if err := c.checkMayRemove(from); err != nil {
		return nil, err
	}
	c.Forget(identity.ID(id))
	return nil, nil
}

// askMembers sends a message to all known members, and returns those that did not confirm it within 5 s.
func (c *Cluster) askMembers(ctx context.Context, topic string, message []byte) (unconfirmed []Member) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var asking sync.WaitGroup
	var mu sync.Mutex
	for _, m := range c.others(wasSeen) {
		asking.Go(func() {
			if _, err := c.sessions.Ask(ctx, m.ID, topic, message); err != nil {
				mu.Lock()
				defer mu.Unlock()
				unconfirmed = append(unconfirmed, m)
			}
		})
	}
	asking.Wait()
	return unconfirmed
}

func sortedNames(members []Member) (names []string) {
	for _, m := range members {
		names = append(names, m.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// removable returns the other members that can be removed by name.
func (c *Cluster) removable() []Member {
	members := c.others(wasSeen)
	further := c.Keepable()
	for _, d := range c.RemovalStatus().Disputes { // a teammate's removal of the remover has not settled it here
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
func (c *Cluster) find(nameOrID string) (Member, error) {
	var found []Member
	var which []string
	listed := c.Members() // without those that have said goodbye, which memberlist notices later
	for _, m := range append(c.removable(), c.Self()) {
		if m.Name == nameOrID || m.Name+" ("+m.ID.Short()+")" == nameOrID || len(nameOrID) >= 4 && strings.HasPrefix(string(m.ID), nameOrID) {
			found = append(found, m)
			state := "offline"
			isListed := slices.ContainsFunc(listed, func(other Member) bool { return other.ID == m.ID })
			if m.ID == c.self {
				state = "this node"
			} else if m.Online && isListed {
				state = "online"
			}
			which = append(which, m.ID.Short()+" ("+state+")")
		}
	}
	switch {
	case len(found) == 0:
		return Member{}, fmt.Errorf("%w named %q", ErrNoMember, nameOrID)
	case len(found) > 1:
		return Member{}, fmt.Errorf("%d members are named %q. Use the id of one: %s", len(found), nameOrID, strings.Join(which, ", "))
	case found[0].ID == c.self:
		return Member{}, errors.New(`a node cannot remove itself. "caucus leave" takes it out of the team`)
	}
	return found[0], nil
}

// remove forgets a member, and records its id so that members who are offline can learn of the removal.
func (s *roster) remove(id identity.ID) {
	delete(s.known, id)
	if _, err := identity.ParseID(string(id)); err == nil && !slices.Contains(s.removed, id) {
		s.removed = append(s.removed[max(0, len(s.removed)-session.MaxSessions):], id)
	}
}
