//go:build full

package cluster_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/tests/simulation"
)

// A roster has the nodes of one team by name. They keep their addresses across restarts.
type roster struct {
	t     *simulation.T
	root  string
	nodes map[string]*node
}

// newRoster starts ana, who invites the others.
func newRoster(t *simulation.T, others string, founder ...func(*cluster.Config)) roster {
	r := roster{t, t.TempDir(), map[string]*node{}}
	r.nodes["ana"] = start(t, r.root, "ana", founder...)
	r.add(others)
	return r
}

func (r roster) add(names string) {
	for name := range strings.FieldsSeq(names) {
		r.nodes[name] = start(r.t, r.root, name)
		r.nodes[name].join(r.nodes["ana"])
	}
	time.Sleep(10 * time.Second)
}

func (r roster) sleep(names string) {
	for name := range strings.FieldsSeq(names) {
		r.nodes[name].stop(r.nodes[name].Close)
	}
	time.Sleep(time.Second)
}

func (r roster) wake(names string) {
	for name := range strings.FieldsSeq(names) {
		r.nodes[name] = startAt(r.t, r.nodes[name].address(), r.root, name)
	}
	time.Sleep(15 * time.Second)
}

func (r roster) removeKeeping(by, name string) {
	r.t.Helper()
	if _, _, err := r.nodes[by].Remover.Remove(r.t.Context(), name, cluster.Keep{Offline: true}); err != nil {
		r.t.Error(err)
	}
	time.Sleep(15 * time.Second)
}

// expectTeam checks that exactly these nodes share a token, and that they see only each other.
func (r roster) expectTeam(names string) {
	r.t.Helper()
	tag := r.nodes[strings.Fields(names)[0]].Membership().Tag()
	for name, n := range r.nodes {
		isMember := strings.Contains(names, name)
		if hasToken := n.Membership().Tag() == tag; hasToken != isMember {
			r.t.Fatalf("%s has the token of %s: %t", name, names, hasToken)
		}
		if isMember {
			n.sees(strings.Join(strings.Fields(strings.Replace(names, name, "", 1)), " "))
		}
	}
}

func TestOfflineMemberCatchesUpOnMembershipChanges(t *testing.T) {
	for name, test := range map[string]func(roster){
		"a sleeper gets the token after several removals": func(r roster) {
			r.sleep("bo")
			r.removeKeeping("ana", "cy")
			r.removeKeeping("ana", "di")
			r.wake("bo")
			r.expectTeam("ana bo eve")
			if bo := r.nodes["bo"]; len(bo.Away()) > 0 || len(bo.Membership().Removals) != 2 {
				r.t.Errorf("bo waits for %v, after %v", bo.Away(), bo.Membership().Removals)
			}
		},
		"a remover that is killed has told one member": func(r roster) {
			ana := r.nodes["ana"]
			ana.RemoveTelling(r.nodes["cy"].Self(), r.nodes["bo"].Self())
			ana.stop(ana.Kill)
			time.Sleep(15 * time.Second)
			if di := r.nodes["di"]; di.Membership().Tag() != ana.Membership().Tag() {
				r.t.Errorf("di has the old token, and sees %s", di.online())
			}
		},
		"a newcomer passes the token on": func(r roster) {
			r.sleep("bo")
			r.removeKeeping("ana", "cy")
			r.add("flo")
			r.sleep("ana cy di eve")
			r.wake("bo")
			link := r.nodes["flo"].Link()
			link.Token = nil
			if err := r.nodes["bo"].Joiner.Join(r.t.Context(), link); err != nil {
				r.t.Error(err)
			}
		},
		"a later removal does not keep a key that is locked out": func(r roster) {
			r.sleep("bo")
			r.nodes["ana"].remove("cy")
			r.removeKeeping("ana", "di")
			r.wake("bo")
			r.expectTeam("ana eve")
			if bo := r.nodes["bo"]; !bo.Membership().RemovalStatus().IsLockedOut || !bo.IsAlone() {
				r.t.Errorf("bo has %+v, and sees %s", bo.Membership().RemovalStatus(), bo.online())
			}
		},
		"sleepers learn of a removal from the removed node, and stay together": func(r roster) {
			r.sleep("bo di")
			r.removeKeeping("ana", "cy")
			r.sleep("ana eve")
			r.wake("bo di")
			r.nodes["bo"].sees("di")
			r.wake("ana eve")
			r.expectTeam("ana bo di eve")
		},
		"the current link readmits a removed key, also for a sleeper": func(r roster) {
			r.sleep("bo")
			r.removeKeeping("ana", "cy")
			r.nodes["cy"].join(r.nodes["ana"])
			r.wake("bo")
			r.expectTeam("ana bo cy di eve")
		},
		"a sleeper learns of a leave and a retirement": func(r roster) {
			r.sleep("bo cy")
			_, _, _ = r.nodes["ana"].Remover.Retire(r.t.Context(), "cy")
			_ = r.nodes["di"].Joiner.Leave()
			r.wake("bo")
			if away := r.nodes["bo"].Away(); len(away) > 0 {
				r.t.Errorf("bo waits for %v", away)
			}
		},
		"a return supersedes a leave": func(r roster) {
			r.sleep("bo")
			_ = r.nodes["di"].Joiner.Leave()
			r.nodes["di"].join(r.nodes["ana"])
			time.Sleep(time.Second)
			r.sleep("di")
			r.wake("bo")
			if !r.nodes["bo"].IsKnownMember(r.nodes["di"].Self().ID) {
				r.t.Error("bo has forgotten di")
			}
		},
		"a sleeper follows a removal after the founder has left": func(r roster) {
			r.sleep("bo")
			r.removeKeeping("ana", "cy")
			_ = r.nodes["ana"].Joiner.Leave()
			r.removeKeeping("eve", "di")
			r.sleep("di eve") // so bo first hears of one removal from cy, who lacks its token
			r.wake("bo")
			r.wake("di eve")
			r.expectTeam("bo eve")
			if bo := r.nodes["bo"]; bo.Membership().Administrator().Former != "" || len(bo.Away()) > 0 {
				r.t.Errorf("bo has %+v, and waits for %v", bo.Membership().Administrator(), bo.Away())
			}
		},
	} {
		for _, hasAdmin := range []bool{false, true} {
			simulation.RunCase(t, fmt.Sprint(name, "/admin=", hasAdmin), func(t *simulation.T) {
				test(newRoster(t, "bo cy di eve", func(c *cluster.Config) { c.Admin = hasAdmin }))
			})
		}
	}
}

// removeApart lets ana remove cy. Then another member, who has missed that, removes somebody while eve is online.
func (r roster) removeApart(by, name string) {
	r.sleep("bo cy di eve")
	r.removeKeeping("ana", "cy")
	r.sleep("ana")
	r.wake("bo cy di eve")
	r.removeKeeping(by, name)
	r.wake("ana")
}

func TestConcurrentRemovals(t *testing.T) {
	for name, test := range map[string]func(roster){
		"at the same moment, both count": func(r roster) {
			var removing sync.WaitGroup
			removing.Go(func() { r.removeKeeping("ana", "cy") })
			removing.Go(func() { r.removeKeeping("bo", "di") })
			removing.Wait()
			r.expectTeam("ana bo eve")
		},
		"apart, both count": func(r roster) {
			r.removeApart("bo", "di")
			r.expectTeam("ana bo eve")
		},
		"that of a removed member does not count": func(r roster) {
			r.removeApart("cy", "di")
			r.expectTeam("ana bo di eve")
			if got := r.nodes["eve"].Membership().RemovalStatus().Conflict; got.ByName != "cy" || got.IsSplit {
				r.t.Errorf("eve reports %+v", got)
			}
		},
		"a mutual one splits the team": func(r roster) {
			r.removeApart("cy", "ana")
			r.expectTeam("bo cy di eve")
			for _, name := range []string{"ana", "eve"} {
				if !r.nodes[name].Membership().RemovalStatus().Conflict.IsSplit {
					r.t.Errorf("%s reports no split", name)
				}
			}
		},
		"a newcomer keeps a sleeper that it has never met": func(r roster) {
			r.sleep("bo")
			r.removeKeeping("ana", "cy")
			r.add("flo")
			r.removeKeeping("flo", "di")
			r.wake("bo")
			r.expectTeam("ana bo eve flo")
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) { test(newRoster(t, "bo cy di eve")) })
	}
}
