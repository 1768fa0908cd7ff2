package replog_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/replog"
	"caucus/internal/must"
)

type handler = func(context.Context, identity.ID, []byte) ([]byte, error)

// A network connects replicas by function calls. It has no memberlist, so a test decides who hears an announcement. The tests of
// tests/simulation/laptop and tests/simulation/scenarios use real nodes.
type network struct {
	t testing.TB

	mu       sync.Mutex
	replicas map[identity.ID]*replica
	messages int
}

type replica struct {
	*replog.Log
	net      *network
	key      *identity.Key
	id       identity.ID
	handlers map[string]handler
	offline  bool // guarded by net.mu
	metered  bool
}

func newTeam(t testing.TB, size int, noRelay ...int) []*replica {
	n := &network{t: t, replicas: map[identity.ID]*replica{}}
	var team []*replica
	for i := range size {
		team = append(team, n.add(slices.Contains(noRelay, i)))
	}
	return team
}

func (n *network) add(noRelay bool) *replica {
	r := &replica{net: n, key: identity.Generate(), handlers: map[string]handler{}}
	r.id = r.key.ID()
	validate := func(payload []byte) error {
		if string(payload) == "bad" {
			return errors.New("a bad payload")
		}
		return nil
	}
	r.Log = replog.New(replog.Config{Key: r.key, Network: r, Log: slog.New(slog.DiscardHandler), NoRelay: noRelay, Validate: validate})
	n.t.Cleanup(r.Close)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.replicas[r.id] = r
	return r
}

func (r *replica) Peers() (peers []identity.ID) {
	r.net.mu.Lock()
	defer r.net.mu.Unlock()
	for id, other := range r.net.replicas {
		if other != r && !other.offline && !r.offline {
			peers = append(peers, id)
		}
	}
	return peers
}

func (r *replica) find(id identity.ID) *replica {
	r.net.mu.Lock()
	defer r.net.mu.Unlock()
	return r.net.replicas[id]
}

func (r *replica) IsMetered(id identity.ID) bool  { return r.find(id).metered }
func (r *replica) Knows(id identity.ID) bool      { return r.find(id) != nil }
func (r *replica) Handle(topic string, h handler) { r.handlers[topic] = h }

func (r *replica) Filter(_ identity.ID, _ bool, batch []byte, _ int) ([]byte, error) {
	return batch, nil
}

func (r *replica) Tell(peer identity.ID, topic string, body []byte) {
	_, _ = r.Ask(context.Background(), peer, topic, body)
}

func (r *replica) Ask(ctx context.Context, peer identity.ID, topic string, body []byte) ([]byte, error) {
	if !slices.Contains(r.Peers(), peer) {
		return nil, errors.New("no session")
	}
	r.net.mu.Lock()
	r.net.messages++
	r.net.mu.Unlock()
	return r.find(peer).handlers[topic](ctx, r.id, body)
}

func (r *replica) setOffline(offline bool) {
	r.net.mu.Lock()
	defer r.net.mu.Unlock()
	r.offline = offline
}

// append adds a record for all replicas that exist now.
func (r *replica) append(payload string) {
	r.net.t.Helper()
	r.net.mu.Lock()
	audience := slices.Collect(maps.Keys(r.net.replicas))
	r.net.mu.Unlock()
	must.NoError(r.net.t, r.Append(audience, []byte(payload)))
}

func (r *replica) payloads() (all []string) {
	for _, record := range r.Records() {
		all = append(all, string(record.Payload))
	}
	return all
}

func (r *replica) expect(payloads ...string) {
	r.net.t.Helper()
	if got := r.payloads(); !slices.Equal(got, payloads) {
		r.net.t.Errorf("a replica has %q, want %q", got, payloads)
	}
}

// gossipTo delivers r's queued announcements.
func (r *replica) gossipTo(other *replica) {
	for _, message := range r.GetBroadcasts(0, 4000) {
		other.NotifyMsg(message)
	}
	synctest.Wait()
}

func TestAnAnnouncedRecordIsFetchedOnceAndPassedOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 3)
		team[0].setOffline(true) // so that it cannot push
		team[0].append("the payload")
		team[0].setOffline(false)
		if queued := team[0].GetBroadcasts(0, 4000); len(queued) != 1 || bytes.Contains(queued[0], []byte("payload")) {
			t.Errorf("the queue has %q, want only an ID", queued)
		}
		team[0].gossipTo(team[1])
		team[0].gossipTo(team[1])
		team[0].setOffline(true)
		team[1].gossipTo(team[2])
		team[2].expect("the payload")
		if got := team[2].Records()[0].Author; got != team[0].id || team[0].net.messages != 2 {
			t.Errorf("the author is %s, after %d requests; want %s, after 2", got, team[0].net.messages, team[0].id)
		}
	})
}

func TestAntiEntropyConvergesWithoutGossipThenIdles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 12, 3, 4, 5, 9)
		team[0].append("a")
		late := team[0].net.add(false)
		time.Sleep(time.Minute)
		synctest.Wait()
		for _, r := range team {
			r.expect("a")
		}
		late.expect()
		before := team[0].net.messages
		time.Sleep(time.Hour)
		synctest.Wait()
		if sent := team[0].net.messages - before; sent > 0 {
			t.Errorf("an idle team has sent %d messages", sent)
		}
	})
}

func TestPushPullRepairsBothSides(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 2)
		team[1].setOffline(true)
		for i := range 3 {
			team[i%2].append(fmt.Sprint(i))
			time.Sleep(time.Minute)
		}
		team[1].setOffline(false)
		first, second := team[0].LocalState(false), team[1].LocalState(false)
		team[0].MergeRemoteState(second, false)
		team[1].MergeRemoteState(first, false)
		synctest.Wait()
		team[0].expect("0", "1", "2")
		team[1].expect("0", "1", "2")
	})
}

func TestRecordIsPushedToThreePeersAndMeteredMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 8)
		team[1].metered = true
		team[0].append("a")
		team[1].append("b")
		team[1].expect("a", "b")
		counts := map[string]int{}
		for _, r := range team[2:] {
			counts[fmt.Sprint(r.payloads())]++
		}
		if want := map[string]int{"[a b]": 3, "[b]": 3}; !maps.Equal(counts, want) {
			t.Errorf("the others have %v, want %v", counts, want)
		}
		if queued := team[1].GetBroadcasts(0, 4000); queued != nil {
			t.Errorf("a metered member gossips %q", queued)
		}
	})
}

func TestALaterMemberCannotFetchEarlierRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ana := newTeam(t, 1)[0]
		ana.append("before")
		late := ana.net.add(false)
		ana.append("after")
		ana.gossipTo(late)
		everything, err := late.Ask(t.Context(), ana.id, "records/pull", make([]byte, 8))
		if err != nil || bytes.Contains(everything, []byte("before")) || late.Stats().Invalid > 0 {
			t.Errorf("the later member gets %q, %v, and counts %+v", everything, err, late.Stats())
		}
		late.expect("after")
	})
}

func TestFullReplicasKeepTheSameNewestRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 3)
		team[2].setOffline(true)
		padding := make([]byte, replog.MaxRecordBytes/2) // the log then takes several batches
		for i := range replog.Capacity {
			team[0].append(fmt.Sprint("a", i, string(padding)))
			team[1].append(fmt.Sprint("b", i)) // at the same instant
			time.Sleep(time.Second)
		}
		time.Sleep(time.Minute)
		team[2].setOffline(false)
		team[1].Repair(team[2].id)
		synctest.Wait()
		want := team[0].payloads()
		if len(want) != replog.Capacity || !slices.Contains(want, "b199") || slices.Contains(want, "b99") {
			t.Errorf("the log has %d records, from %.4q on", len(want), want[0])
		}
		for _, r := range team[1:] {
			if got := r.payloads(); !slices.Equal(got, want) {
				t.Errorf("another replica has other records, or another order: %.4q", got)
			}
		}
	})
}

// forge returns a batch with one record that key has signed.
func forge(key *identity.Key, stamp time.Time, audience []byte, payload string) []byte {
	message := binary.BigEndian.AppendUint64([]byte("record\x01"), uint64(stamp.UnixMicro()))
	message = binary.BigEndian.AppendUint16(message, uint16(len(audience)/8))
	return batchOf(key.Sign(slices.Concat(message, audience, []byte(payload))))
}

func batchOf(signed []byte) []byte {
	return append(binary.BigEndian.AppendUint16(nil, uint16(len(signed))), signed...)
}

func TestInvalidRecordsAreDroppedAndCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team, now := newTeam(t, 2), time.Now()
		ana, bo := team[0], team[1]
		both := slices.Concat(hashed(ana), hashed(bo))
		valid := forge(ana.key, now, both, "good")
		for name, batch := range map[string][]byte{
			"altered":                bytes.Replace(valid, []byte("good"), []byte("evil"), 1),
			"truncated":              valid[:len(valid)-1],
			"another signed message": batchOf(ana.key.Sign([]byte("a manifest of a lent model"))),
			"too large":              forge(ana.key, now, both, string(make([]byte, replog.MaxRecordBytes))),
			"not for the receiver":   forge(ana.key, now, hashed(ana), "good"),
			"not for the sender":     forge(ana.key, now, hashed(bo), "good"),
			"centuries ahead":        forge(ana.key, now.AddDate(200, 0, 0), both, "good"),
			"a refused payload":      forge(ana.key, now, both, "bad"),
		} {
			before := bo.Stats().Invalid
			ana.Tell(bo.id, "records/push", batch)
			if got := bo.Stats().Invalid - before; got != 1 || bo.payloads() != nil {
				t.Errorf("%s: counted %d times, and the log has %q", name, got, bo.payloads())
			}
		}
		ana.Tell(bo.id, "records/push", slices.Concat(valid, valid))
		if stats := bo.Stats(); stats.Accepted != 1 || stats.Duplicate != 1 {
			t.Errorf("a valid record, twice: %+v", stats)
		}
	})
}

func TestCausalOrderSurvivesClockSkew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 2)
		both := slices.Concat(hashed(team[0]), hashed(team[1]))
		team[0].Tell(team[1].id, "records/push", forge(team[0].key, time.Now().AddDate(30, 0, 0), both, "cause"))
		team[1].append("effect")
		team[1].expect("cause", "effect")
	})
}

func TestAFloodIsLimitedEvenWithNewKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 2)
		ana, bo := team[0], team[1]
		both := slices.Concat(hashed(ana), hashed(bo))
		for i := range replog.Capacity + 50 {
			ana.Tell(bo.id, "records/push", forge(identity.Generate(), time.Now().Add(time.Duration(i)*time.Millisecond), both, "flood"))
		}
		ana.Tell(bo.id, "records/push", forge(ana.key, time.Now().Add(time.Second), both, "honest"))
		if stats := bo.Stats(); stats.RateLimited != 50 || !slices.Contains(bo.payloads(), "honest") {
			t.Errorf("%+v", stats)
		}
	})
}

func TestRestoreSkipsCorruptRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 2)
		team[1].setOffline(true)
		for _, payload := range []string{"first", "second", "third", "fourth"} {
			team[0].append(payload)
		}
		snapshot := bytes.Replace(team[0].Snapshot(), []byte("second"), []byte("SECOND"), 1)
		team[1].Restore(snapshot[:len(snapshot)-3])
		team[1].expect("first", "third")
	})
}

func FuzzMessages(f *testing.F) {
	team := newTeam(f, 2)
	both := slices.Concat(hashed(team[0]), hashed(team[1]))
	f.Add(forge(team[0].key, time.Now(), both, "good"))
	f.Add(team[0].LocalState(false))
	f.Add([]byte("\x00\x00\x00\x00\x00\x00\x00\x01\xff\xff"))
	f.Fuzz(func(t *testing.T, message []byte) {
		for topic := range team[1].handlers {
			team[0].Tell(team[1].id, topic, message)
		}
		team[1].NotifyMsg(message)
		team[1].MergeRemoteState(message, false)
		team[1].Restore(batchOf(team[0].key.Sign(append([]byte("record\x01"), message...))))
		if n := len(team[1].Records()); n > replog.Capacity {
			t.Errorf("the log has %d records", n)
		}
	})
}

func hashed(r *replica) []byte {
	sum := sha256.Sum256([]byte(r.id))
	return sum[:8]
}
