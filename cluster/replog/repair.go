package replog

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/internal/clock"
)

const (
	topicOffer = "records/offer"
	topicPull  = "records/pull"
)

const (
	repairDelay    = 5 * time.Second // before a sweep, so that gossip comes first; also between attempts
	offerTimeout   = 5 * time.Second
	repairAttempts = 5
)

// A digest describes a run of records. The range of stamps lets a node that has further records, older or newer, still see
// that it lacks none of these.
type digest struct {
	Oldest, Newest int64
	Hash           ID
}

func hashOf(records []*Record) ID { return hashID(joinIDs(idsOf(records))) }

// isIn reports whether records has exactly those of the digest within its range.
func (d digest) isIn(records []*Record) bool {
	inRange := slices.DeleteFunc(records, func(r *Record) bool { return r.Stamp < d.Oldest || r.Stamp > d.Newest })
	return hashOf(inRange) == d.Hash
}

// offer sends a peer the digest of the records that both may have. It returns once the peer has pulled what it lacked.
func (l *Log) offer(ctx context.Context, peer identity.ID) (peerRelays bool, err error) {
	shared := l.store.sharedWith(peer)
	if len(shared) == 0 || l.config.NoRelay {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, offerTimeout)
	defer cancel()
	body, _ := binary.Append(nil, binary.BigEndian, digest{shared[0].Stamp, shared[len(shared)-1].Stamp, hashOf(shared)}) // its size is fixed
	reply, err := l.config.Network.Ask(ctx, peer, topicOffer, body)
	return bytes.Equal(reply, []byte{1}), err
}

// onOffer ignores the request's context: a pull is worth finishing even if the peer no longer waits for the reply.
func (l *Log) onOffer(_ context.Context, from identity.ID, body []byte) ([]byte, error) {
	var d digest
	if _, err := binary.Decode(body, binary.BigEndian, &d); err != nil {
		return nil, fmt.Errorf("reading a digest: %w", err)
	}
	if !d.isIn(l.store.sharedWith(from)) {
		if err := l.pull(from, d); err != nil {
			return nil, err
		}
	}
	if l.config.NoRelay {
		return []byte{0}, nil
	}
	return []byte{1}, nil
}

// pull gets the records that a peer has offered, and that this node lacks.
func (l *Log) pull(peer identity.ID, offered digest) error {
	select {
	case l.pulling <- struct{}{}:
		defer func() { <-l.pulling }()
	case <-l.ctx.Done():
		return l.ctx.Err()
	}
	for range Capacity*MaxRecordBytes/maxBatchBytes + 1 { // enough for a whole log
		if offered.isIn(l.store.sharedWith(peer)) {
			return nil
		}
		body := binary.BigEndian.AppendUint64(nil, uint64(l.store.floor()))
		added, err := l.request(peer, ByRepair, topicPull, append(body, joinIDs(idsOf(l.store.sharedWith(peer)))...))
		if added == 0 {
			return err
		}
	}
	return nil
}

func (l *Log) onPull(_ context.Context, from identity.ID, body []byte) ([]byte, error) {
	if len(body) < 8 || len(body) > 8+Capacity*len(ID{}) {
		return nil, fmt.Errorf("a request for records cannot have %d bytes", len(body))
	}
	floor, has := int64(binary.BigEndian.Uint64(body)), splitIDs(body[8:])
	missed := l.supply(from, func(r *Record) bool { return r.Stamp >= floor && !slices.Contains(has, r.id) })
	batch, err := l.reply(from, missed)
	if len(batch) > 0 {
		l.observer.Repaired(from, len(missed))
	}
	return batch, err
}

// Repair brings a peer's clock and records up to date. It does not wait. Call it when a session opens.
func (l *Log) Repair(peer identity.ID) {
	if newest := l.store.newest(); newest != nil {
		l.tellStamp(peer, newest)
	}
	l.repairRecords(peer)
}

// repairRecords offers a peer the records that it may have missed, in the background.
func (l *Log) repairRecords(peer identity.ID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, isRunning := l.repairs[peer]
	l.repairs[peer] = isRunning
	if isRunning {
		return
	}
	l.spawn(func() {
		for attempt := 1; ; attempt++ {
			_, err := l.offer(l.ctx, peer)
			if !l.repairsAgain(peer, err != nil && attempt < repairAttempts) || !clock.Sleep(l.ctx, repairDelay) {
				return
			}
		}
	})
}

// repairsAgain ends a peer's repair, unless it is to be retried or another was requested meanwhile.
func (l *Log) repairsAgain(peer identity.ID, retry bool) bool {
	retry = retry && slices.Contains(l.config.Network.Peers(), peer)
	l.mu.Lock()
	defer l.mu.Unlock()
	if retry || l.repairs[peer] {
		l.repairs[peer] = false
		return true
	}
	delete(l.repairs, peer)
	return false
}

// LocalState implements memberlist.Delegate. It cannot know its receiver, so it returns only a hash.
func (l *Log) LocalState(bool) []byte {
	hash := hashOf(l.store.all())
	return append([]byte(l.self), hash[:]...)
}

// MergeRemoteState implements memberlist.Delegate. Both sides of a push/pull call it, so each repairs the other.
func (l *Log) MergeRemoteState(state []byte, _ bool) {
	peer, theirs, ok := l.cutMemberID(state)
	if ours := hashOf(l.store.all()); ok && !bytes.Equal(ours[:], theirs) && slices.Contains(l.config.Network.Peers(), peer) {
		l.repairRecords(peer)
	}
}

// Lost tells the log that the session with a peer has ended. That peer may not have passed on what it was given.
func (l *Log) Lost(peer identity.ID) {
	l.mu.Lock()
	wasReliedOn := l.successors[peer]
	l.mu.Unlock()
	if wasReliedOn {
		l.scheduleSweep()
	}
}

func (l *Log) scheduleSweep() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.needsSweep {
		l.needsSweep = true
		select {
		case l.sweepDue <- struct{}{}:
		default:
		}
	}
}

func (l *Log) sweepLoop() {
	for {
		select {
		case <-l.ctx.Done():
			return
		case <-l.sweepDue:
		}
		if clock.Sleep(l.ctx, repairDelay) {
			l.tellOutsiders()
			l.Sweep(l.ctx)
		}
	}
}

// Sweep makes sure that each record is with a successor: the next peer, in the ring of member IDs, that is in its audience and
// relays. Gossip misses a member now and then, but each member is the successor of another one, so the sweeps reach all. That
// usually takes one offer per node.
//
// A sweep runs by itself after new records, and otherwise does nothing. Call it before shutting down, so that the newest
// records outlive this node.
func (l *Log) Sweep(ctx context.Context) {
	l.mu.Lock()
	isNeeded := l.needsSweep && !l.config.NoRelay
	l.needsSweep = false
	l.mu.Unlock()
	if !isNeeded {
		return
	}
	pending, successors := l.store.all(), map[identity.ID]bool{}
	for _, peer := range l.ring() {
		member := hashID([]byte(peer))
		isForPeer := func(r *Record) bool { return r.isFor(member) }
		if ctx.Err() != nil || !slices.ContainsFunc(pending, isForPeer) {
			continue
		}
		if relays, err := l.offer(ctx, peer); err != nil {
			l.repairRecords(peer)
		} else if relays {
			pending, successors[peer] = slices.DeleteFunc(pending, isForPeer), true
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.successors = successors
}

// ring returns the peers in the order of their IDs, beginning after this node.
func (l *Log) ring() []identity.ID {
	peers := slices.Sorted(slices.Values(l.config.Network.Peers()))
	next, _ := slices.BinarySearch(peers, l.self)
	return slices.Concat(peers[next:], peers[:next])
}
