package replog_test

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"caucus/cluster/replog"
)

// fillAhead fills the logs of a team with records of its first member, whose clock is a day ahead. To a newcomer,
// that is the same as its own clock being a day behind.
func fillAhead(team []*replica) {
	var audience, batch []byte
	for _, r := range team {
		audience = append(audience, hashed(r)...)
	}
	for i := range replog.Capacity {
		stamp := time.Now().Add(24*time.Hour + time.Duration(i)*time.Second)
		batch = append(batch, forge(team[0].key, stamp, audience, fmt.Sprint("ahead ", i))...)
	}
	team[0].Restore(batch)
	for _, r := range team[1:] {
		team[0].Tell(r.id, "records/push", batch)
	}
}

// connect does what the cluster does when r opens a session with each member of a team.
func (r *replica) connect(team []*replica) {
	for _, other := range team {
		r.Repair(other.id)
		other.Repair(r.id)
	}
	synctest.Wait()
}

// restart gives r an empty log, as after a crash, and connects it again.
func (r *replica) restart(team []*replica) *replica {
	r.Close()
	r.Log = replog.New(replog.Config{Key: r.key, Network: r})
	r.net.t.Cleanup(r.Close)
	r.connect(team)
	return r
}

func settle() {
	time.Sleep(time.Minute)
	synctest.Wait()
}

func TestNewMembersRecordsSortLastDespiteClockSkew(t *testing.T) {
	for _, c := range []struct {
		name    string
		noRelay []int
		join    func(team []*replica) *replica
	}{
		{"it joins after them", nil, joinFullTeam},
		{"it joins members that relay nothing", []int{0, 1}, joinFullTeam},
		{"it was in their audience, but nobody relays them", []int{0, 1}, func(team []*replica) *replica {
			late := team[0].net.add(false)
			fillAhead(append(team[:2:2], late))
			return late.restart(team)
		}},
		{"they arrive after it has joined", nil, func(team []*replica) *replica {
			late := team[0].net.add(false)
			late.connect(team)
			fillAhead(team)
			settle()
			return late
		}},
		{"it restarts with an empty log", nil, func(team []*replica) *replica {
			return joinFullTeam(team).restart(team)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				team := newTeam(t, 2, c.noRelay...)
				late := c.join(team)
				late.append("first")
				late.append("second")
				settle()
				late.expect("first", "second")
				for _, r := range team {
					if got := r.payloads()[replog.Capacity-2:]; !slices.Equal(got, []string{"first", "second"}) {
						t.Errorf("a member's newest records are %q", got)
					}
				}
			})
		})
	}
}

func joinFullTeam(team []*replica) *replica {
	fillAhead(team)
	settle()
	late := team[0].net.add(false)
	late.connect(team)
	return late
}

func TestPushPullWithANewcomerSendsNoMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		team := newTeam(t, 2)
		late := joinFullTeam(team)
		before := late.net.messages
		team[0].MergeRemoteState(late.LocalState(false), false)
		late.MergeRemoteState(team[0].LocalState(false), false)
		settle()
		if sent := late.net.messages - before; sent > 0 {
			t.Errorf("an idle team has sent %d messages", sent)
		}
	})
}

func TestInvalidTimestampDoesNotAdvanceClock(t *testing.T) {
	encode := func(stamp uint64) []byte { return binary.BigEndian.AppendUint64(nil, stamp) }
	for name, body := range map[string][]byte{
		"the highest": encode(math.MaxInt64),
		"negative":    encode(math.MaxUint64),
		"truncated":   {1, 2, 3},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				team := newTeam(t, 2)
				team[0].Tell(team[1].id, "records/stamp", body)
				if got, want := team[1].Stamp(), time.Now().UnixMicro(); got != want {
					t.Errorf("the clock is at %d, want %d", got, want)
				}
			})
		})
	}
}
