package cluster

import (
	"cmp"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// Member is one node of the cluster.
type Member struct {
	ID           identity.ID
	Name         string
	Program      string       // Caucus version, such as 1.2.0; "" if the member has not connected since this node started
	Kind         string       // kind of the member's model
	URL          string       // where others can reach it
	Version      uint32       // changes whenever the member's model does
	LabelsDigest LabelsDigest // summary of the member's labelled rows
	Online       bool
	Left         bool      // the member announced its shutdown, so nobody waits for it
	BackBy       time.Time // until then it is expected back, if its last goodbye announced a restart
	NeverMet     bool      // this node knows the member only from a teammate; see Keeper.Introduce
	Since        time.Time // when the member went online or offline
	Via          string    // name of the relay to this member; "" for a direct session
	Problem      error     // why the last dial failed; nil if the member is connected or was not dialled yet

	Incompatible *session.VersionError // set while the member has another protocol; it then counts as offline

	ModelDown bool // the member says that its model server does not respond
	Metered   bool // see Config.Metered

	isPublic  bool        // the member says that URL is its public one; see hasTunnel
	lastRelay identity.ID // the member whose tunnel carried the last session, or ""; see Roster.LostRelay
}

func byName(a, b Member) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) }

func sortedNames(members []Member) (names []string) {
	for _, m := range members {
		names = append(names, m.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// A peer is what this node knows about reaching another node.
type peer struct {
	Member // Name, NeverMet, Online and Via are not stored here: Roster.others fills them in

	met           bool      // the peer has had a session since this node started
	urls          []string  // URLs to dial, the newest first; see addURL
	nearby        string    // URL found by local discovery; "" once the session has ended
	lastSeen      time.Time // of the last session (only the date survives a restart); zero if known only from gossip
	lastHandshake time.Time // when it last proved its key to this node, with any protocol; see incompatible.go
	nextDial      time.Time // when to dial the peer next, if it is not connected by then
	givenUp       time.Time // since when the peer is offline, whatever memberlist says; reset by a new session
	sentMetadata  bool      // the peer has sent its metadata directly during the current session
}

// wasSeen reports whether the peer is a member, online or not. Otherwise it is known only from gossip.
func (p *peer) wasSeen() bool { return !p.lastSeen.IsZero() }

// isListed reports whether the peer counts as a member of the running team.
func (p *peer) isListed() bool { return p.met && !p.Left && !p.Since.IsZero() }

const maxURLs = 3 // URLs remembered per member

// addURL makes url the first one to dial. URLs come from typed links, local discovery, or the member itself.
func (p *peer) addURL(url string) {
	if url == "" {
		return
	}
	others := slices.DeleteFunc(slices.Clone(p.urls), func(old string) bool { return old == url })
	urls := append([]string{url}, others...)
	p.urls = urls[:min(len(urls), maxURLs)]
}

// maxVersionGap distinguishes a model update from a restart. Member.Version starts at a random number in each run of a
// node, and counts up. So two versions that are at least this far apart come from different runs, and cannot be ordered.
const maxVersionGap = 100

// isNewer reports whether the metadata in a is clearly later than that in b.
func isNewer(a, b Member) bool {
	ahead := a.Version - b.Version
	if ahead == 0 {
		return a.LabelsDigest.Sequence > b.LabelsDigest.Sequence
	}
	return ahead < maxVersionGap
}

// applyGossip stores a peer's metadata that came through memberlist. Such gossip may be from before the peer's restart,
// or have an old URL. So once the peer has sent its metadata directly, gossip is used only if it is clearly newer.
func (p *peer) applyGossip(m Member) {
	if p.sentMetadata && !isNewer(m, p.Member) {
		p.Since = m.Since
		return
	}
	p.applyMetadata(m)
}

// applyMetadata stores a peer's metadata unless it is stale. Gossip and direct messages can arrive out of order.
func (p *peer) applyMetadata(m Member) {
	p.Since = m.Since
	if isNewer(p.Member, m) {
		return
	}
	if p.URL != "" && p.URL != m.URL { // dial a new URL now: it may be a tunnel that makes the relay unnecessary
		p.nextDial = time.Time{}
	}
	p.Kind = m.Kind
	p.URL = m.URL
	p.Version = m.Version
	p.LabelsDigest = m.LabelsDigest
	p.isPublic = m.isPublic
	p.addURL(m.URL)
}

// awaitSession keeps a member offline that only gossip has revived, since a teammate on a slow link spreads old news.
// The member had no session at the time checked.
func (p *peer) awaitSession(checked time.Time) {
	if p.isListed() && p.givenUp.IsZero() && p.lastSeen.Before(checked) {
		p.givenUp = p.Since
	}
}
