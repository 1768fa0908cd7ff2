package replog

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/memberlist"

	"caucus/cluster/identity"
)

const (
	topicPush  = "records/push"
	topicFetch = "records/fetch"
)

const (
	pushFanout      = 3         // as many as memberlist gossips to at once
	maxAnnouncedIDs = 16        // in one announcement; older records of the same batch are left to repair
	maxQueued       = 64        // announcements; as many fit into one of memberlist's packets
	maxFetching     = Capacity  // records that are being fetched at once
	maxBatchBytes   = 256 << 10 // a reply shares its stream with votes, and must not delay them for long
	fetchTimeout    = 10 * time.Second
)

// An announcement says which records a member can supply. It is a memberlist.UniqueBroadcast.
type announcement []byte

func (announcement) Invalidates(memberlist.Broadcast) bool { return false }
func (a announcement) Message() []byte                     { return a }
func (announcement) Finished()                             {}
func (announcement) UniqueBroadcast()                      {}

// announce queues the IDs of new records for gossip.
func (l *Log) announce(records []*Record) {
	if len(records) == 0 || l.config.NoRelay || l.config.Network.IsMetered(l.self) {
		return
	}
	slices.SortFunc(records, compareRecords)
	newest := records[max(0, len(records)-maxAnnouncedIDs):]
	l.queue.QueueBroadcast(announcement(append([]byte(l.self), joinIDs(idsOf(newest))...)))
	l.queue.Prune(maxQueued)
}

// GetBroadcasts implements memberlist.Delegate.
func (l *Log) GetBroadcasts(overhead, limit int) [][]byte {
	return l.queue.GetBroadcasts(overhead, limit)
}

// NotifyMsg implements memberlist.Delegate: it fetches the unknown records of an announcement in the background. memberlist
// does not say who sent a message, so the announcer may be false. That only causes a fetch with an empty reply.
func (l *Log) NotifyMsg(message []byte) {
	announcer, ids, ok := l.cutMemberID(message)
	if !ok {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	var wanted []ID
	for _, id := range splitIDs(ids) {
		if len(l.fetching) < maxFetching && !l.fetching[id] && !l.store.has(id) {
			l.fetching[id], wanted = true, append(wanted, id)
		}
	}
	if wanted != nil {
		l.spawn(func() { l.fetch(announcer, wanted) })
	}
}

func (l *Log) cutMemberID(message []byte) (id identity.ID, rest []byte, ok bool) {
	if len(message) < len(l.self) {
		return "", nil, false
	}
	return identity.ID(message[:len(l.self)]), message[len(l.self):], true
}

// fetch gets records from a peer. After a failure, another announcement or a repair brings them.
func (l *Log) fetch(peer identity.ID, wanted []ID) {
	_, _ = l.request(peer, ByGossip, topicFetch, joinIDs(wanted))
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, id := range wanted {
		delete(l.fetching, id)
	}
}

// request asks a peer for a batch, announces its new records, and returns their number.
func (l *Log) request(peer identity.ID, path Path, topic string, body []byte) (int, error) {
	ctx, cancel := context.WithTimeout(l.ctx, fetchTimeout)
	defer cancel()
	batch, err := l.config.Network.Ask(ctx, peer, topic, body)
	if err != nil {
		return 0, err
	}
	added := l.receive(peer, path, batch)
	l.announce(added)
	return len(added), nil
}

func (l *Log) onFetch(_ context.Context, from identity.ID, body []byte) ([]byte, error) {
	wanted := splitIDs(body[:min(len(body), Capacity*len(ID{}))])
	return l.reply(from, l.supply(from, func(r *Record) bool { return slices.Contains(wanted, r.id) }))
}

// supply returns the newest records that peer wants and may have, as many as fit into a batch.
func (l *Log) supply(peer identity.ID, isWanted func(*Record) bool) (records []*Record) {
	if l.config.NoRelay {
		return nil
	}
	size := 0
	for _, r := range slices.Backward(l.store.sharedWith(peer)) {
		if size < maxBatchBytes && isWanted(r) {
			records = append(records, r)
			size += len(r.signed)
		}
	}
	return records
}

func (l *Log) reply(peer identity.ID, records []*Record) ([]byte, error) {
	if len(records) == 0 {
		return nil, nil
	}
	return l.config.Network.Filter(peer, true, encodeBatch(records), len(records))
}

// push sends this node's new record to its first successors, and to the peers that gossip would miss. So the record survives a
// crash of its author, and a small team has it at once.
func (l *Log) push(r *Record) {
	network, batch := l.config.Network, encodeBatch([]*Record{r})
	toAll, successors := network.IsMetered(l.self), 0
	for _, peer := range l.ring() {
		switch {
		case !r.isFor(hashID([]byte(peer))):
			continue
		case toAll || network.IsMetered(peer):
		case successors < pushFanout:
			successors++
		default:
			continue
		}
		if body, err := network.Filter(peer, false, batch, 1); err == nil {
			network.Tell(peer, topicPush, body)
		}
	}
}

func (l *Log) onPush(_ context.Context, from identity.ID, batch []byte) ([]byte, error) {
	added := l.receive(from, ByPush, batch)
	if !l.config.Network.IsMetered(from) { // a metered author has pushed to all
		l.announce(added)
	}
	return nil, nil
}
