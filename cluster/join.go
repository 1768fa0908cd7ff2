package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/cluster/replog"
	"caucus/cluster/session"
)

// A Joiner takes this node into the team of its join links, and out of it again. The Dialer says when it tries.
type Joiner struct {
	config   Config
	tasks    *tasks
	sessions *session.Manager
	roster   *Roster
	keeper   *Keeper
	syncer   *syncer
	gossiper *gossiper
	records  *replog.Log

	wanted atomic.Pointer[wanted]
	// released is closed once the node may contact its known members. If a link leads to another team, that is after the
	// first attempt. With Config.AvoidsOldTeam it is after the join, so that the old team never sees the new settings.
	released  chan struct{}
	releasing sync.Once
}

// outdatedNote tells the user about a link for which IsOutdated is true.
const outdatedNote = "the join link is from before a member was removed, so this node ignores it and stays in its team"

// prepare decides which team a starting node wants. It ignores outdated links, but their DNS names still serve as seeds.
func (j *Joiner) prepare() {
	given := j.config.Links
	f := Finder{Folder: j.config.Folder}
	w := newWanted(j.tasks.ctx, slices.DeleteFunc(slices.Clone(given), f.isOutdated), j.config.Sources.TokenFile)
	if len(w.links) < len(given) {
		j.config.Log.Warn(outdatedNote)
		if !w.IsPending {
			w.links = seedLinks(j.roster.Membership(), given)
		}
	}
	j.wanted.Store(w)

	j.released = make(chan struct{})
	mayLeaveByAddress := j.config.AvoidsOldTeam && j.hasOnlyAddresses()
	mayLeave := slices.ContainsFunc(given, f.IsForeign) || mayLeaveByAddress
	if !HasMembers(j.config.Folder) || !mayLeave {
		j.release()
	}
}

// finder returns the Finder for the wanted team.
func (j *Joiner) finder() Finder {
	f := Finder{Machine: j.config.Machine, Folder: j.config.Folder, Sources: j.config.Sources}
	f.TokenFile = j.wanted.Load().tokenFile
	return f
}

// State says whether the node has followed its join links.
func (j *Joiner) State() JoinState {
	w := j.wanted.Load()
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.JoinState
}

// Join makes one attempt to join the team at link's address. It uses the user's web proxy only if the user typed the
// link. A discovered one is not trusted that far, since a proxy bypasses the address check of reach.Dialer.
func (j *Joiner) Join(ctx context.Context, link identity.Link) error {
	_, err := j.joinAt(ctx, link)
	return err
}

// joinAt is Join, and returns the member that has let this node in.
func (j *Joiner) joinAt(ctx context.Context, link identity.Link) (member identity.ID, err error) {
	j.roster.setTyped(link)
	before := j.roster.Membership().List()
	addURL := func(p *peer) { p.addURL(link.URL) }
	err = j.finder().withTokens(link, func(with session.Credential) error {
		id, number, err := j.sessions.Join(ctx, link.URL, with)
		if j.roster.isIncompatibleMember(err) { // it will be at this address once the versions fit
			j.roster.edit(id, addURL)
		}
		if err != nil {
			return err
		}
		if !with.IsOwn {
			if IsOutdated(j.config.Folder, identity.Link{Token: &with.Token}) { // this node has caught up meanwhile
				j.sessions.Drop(id)
				return session.ErrNewer
			}
			token := membership.TokenSet{Token: with.Token, Number: number}
			if err := j.syncer.switchToken(ctx, id, token, before); err != nil {
				return err
			}
		}
		j.roster.edit(id, addURL)
		j.gossiper.exchange(id)
		j.keeper.store.saveOrWarn() // save now, so that a node killed right after joining finds its team again
		member = id
		return nil
	})
	return member, err
}

// Check is a dry run of joining. It returns nil if one of the links would let the node in. It ignores outdated ones.
func (j *Joiner) Check(ctx context.Context, f Finder, links []identity.Link) []LinkError {
	return f.check(ctx, j.sessions, ResponsiveFirst(ctx, f.Machine, links))
}

// CheckAddress reports whether teammates can open a session at a URL of this node.
func (j *Joiner) CheckAddress(ctx context.Context, url string) error {
	err := j.finder().checkJoin(ctx, j.sessions, identity.Link{URL: url, Discovered: true})
	if isAccepted(err) {
		return nil
	}
	return err
}

// ForgetLinks drops the join links and the token file, and waits for the attempts that use them. From then on, the
// node cannot end up in another team.
func (j *Joiner) ForgetLinks() {
	old := j.wanted.Swap(newWanted(j.tasks.ctx, nil, nil))
	old.stop()
	if !j.config.AvoidsOldTeam {
		j.release()
	}
}

// Leave takes this node out of its team permanently. Both sides forget each other, and the node gets a new token.
// It also stops a pending join.
func (j *Joiner) Leave() error {
	j.ForgetLinks()
	defer j.release()
	handOver(j.records)
	return j.keeper.leave()
}

// HasLeft reports whether the node is certainly no longer in the team of a tag. A new token looks like another team's
// until a teammate has listed the earlier ones.
func (j *Joiner) HasLeft(tag membership.Tag) bool {
	j.syncer.awaitSwitch()
	return !j.State().IsPending && j.knowsTags() && !j.roster.Membership().IsTeam(tag)
}

// knowsTags is false while the token of a token file may be from a removal; see syncer.learnTokenNumber.
func (j *Joiner) knowsTags() bool {
	team := j.roster.Membership()
	if j.config.Sources.TokenFile == nil || team.Number > 0 {
		return true
	}
	if j.finder().TokenFile == nil { // the node has left the file's team, and is in it again at its next start
		return false
	}
	for peer := range j.sessions.Peers() {
		if token, number, _ := j.sessions.Token(peer); token == team.Token && number == 0 {
			return true
		}
	}
	return false
}

// IsInTeamOf reports whether link leads to the team that this node is already in, and a teammate is online.
func (j *Joiner) IsInTeamOf(link identity.Link) bool {
	return !j.finder().IsForeign(link) && !j.roster.IsAlone()
}

// hasOwnLink reports whether a link has this node's token, or none.
func (j *Joiner) hasOwnLink(links []identity.Link) bool {
	f := Finder{Folder: j.config.Folder}
	return slices.ContainsFunc(links, func(link identity.Link) bool { return !f.IsForeign(link) })
}

// hasOnlyAddresses reports whether no link says which team it leads to. A token file does, and so does this node's own
// address.
func (j *Joiner) hasOnlyAddresses() bool {
	self := fmt.Sprint("http://localhost:", j.config.Port)
	namesTeam := func(link identity.Link) bool { return link.Token != nil || j.config.Machine.Same(link.URL, self) }
	links := j.config.Links
	return len(links) > 0 && j.config.Sources.TokenFile == nil && !slices.ContainsFunc(links, namesTeam)
}

// release lets a held node contact its members; see Joiner.released.
func (j *Joiner) release() {
	j.releasing.Do(func() { close(j.released) })
	j.roster.Changed()
}

// AvoidsOldTeam reports whether the node's settings are meant for a team that it has not reached yet. Its token is still
// that of the old team, and must then open nothing.
func (j *Joiner) AvoidsOldTeam() bool {
	if !j.config.AvoidsOldTeam {
		return false
	}
	// A node without members is not held, but a class may have its link nonetheless.
	mayLeave := !j.hasOwnLink(j.config.Links) || j.hasOnlyAddresses()
	isLeaving := j.State().IsPending && mayLeave
	return j.isHeld() || isLeaving
}

func (j *Joiner) isHeld() bool {
	select {
	case <-j.released:
		return false
	default:
		return true
	}
}
