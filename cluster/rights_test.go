//go:build full

package cluster_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/cluster/state"
	"caucus/cmd/caucus/migrate"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

func namesOf(members []cluster.Member) string {
	var names []string
	for _, m := range members {
		names = append(names, m.Name)
	}
	return strings.Join(names, " ")
}

func (r roster) id(name string) identity.ID { return r.nodes[name].Self().ID }

func (r roster) expectKeepable(at, want string) {
	r.t.Helper()
	if got := namesOf(r.nodes[at].Remover.Keepable()); got != want {
		r.t.Errorf("%s can keep %q, want %q", at, got, want)
	}
}

func (r roster) expectMetByOthers(at, removed, want string) {
	r.t.Helper()
	if got := namesOf(r.nodes[at].Remover.MetByOthers(r.t.Context(), removed)); got != want {
		r.t.Errorf("%s is told of %.200q, want %q", at, got, want)
	}
}

// addUnseen lets a member join through bo and stop, while all others sleep. Nobody's memberlist remembers it.
func (r roster) addUnseen(name string) {
	r.sleep("ana cy di eve")
	r.nodes[name] = start(r.t, r.root, name)
	r.nodes[name].join(r.nodes["bo"])
	r.sleep(name + " bo")
	r.wake("ana bo cy di eve")
}

func madeUpMembers(n int) map[identity.ID]string {
	members := map[identity.ID]string{}
	for range n {
		members[identity.Generate().ID()] = "x"
	}
	return members
}

func TestWhomARemovalKeeps(t *testing.T) {
	for name, test := range map[string]func(roster){
		"an unsigned offer counts until the first removal": func(r roster) {
			ana := r.nodes["ana"]
			ana.Keeper.Introduce(membership.Introduced{ID: identity.Generate().ID(), Name: "early", Since: ana.Membership().Tag()})
			r.expectKeepable("ana", "early")
			ana.remove("cy")
			ana.Keeper.Introduce(membership.Introduced{ID: identity.Generate().ID(), Name: "late", Since: ana.Membership().Tag()})
			r.expectKeepable("ana", "")
			r.expectMetByOthers("bo", "di", "")
		},
		"an unsigned offer does not cancel a teammate's meeting": func(r roster) {
			r.removeKeeping("ana", "cy")
			r.addUnseen("flo")
			r.nodes["ana"].Keeper.Introduce(membership.Introduced{ID: r.id("flo"), Name: "flo", Since: r.nodes["ana"].Membership().Tag()})
			r.expectMetByOthers("ana", "di", "flo")
		},
		"a member that has left is not kept": func(r roster) {
			r.addUnseen("flo")
			r.sleep("ana bo")
			r.wake("flo")
			r.nodes["flo"].join(r.nodes["cy"])
			_ = r.nodes["flo"].Joiner.Leave()
			r.wake("ana")
			r.nodes["bo"] = startAt(r.t, r.nodes["bo"].address(), r.root, "bo")
			r.nodes["bo"].claimToHaveMet(map[identity.ID]string{r.id("flo"): "flo"})
			time.Sleep(15 * time.Second)
			r.expectMetByOthers("ana", "di", "")
		},
		"a liar brings back no key that the remover or a teammate knows as locked out": func(r roster) {
			r.sleep("bo")
			r.nodes["ana"].remove("cy")
			r.add("flo")
			r.nodes["eve"].claimToHaveMet(map[identity.ID]string{r.id("bo"): "new", r.id("cy"): "newer", "no id": "x"})
			r.expectMetByOthers("ana", "di", "")
			r.removeKeeping("flo", "di")
			r.wake("bo")
			r.expectTeam("ana eve flo")
		},
		"a liar cannot fill the list, or crowd out an honest reply": func(r roster) {
			r.addUnseen("flo")
			for _, count := range []int{252, 10_000} {
				r.nodes["eve"].claimToHaveMet(madeUpMembers(count))
				r.expectMetByOthers("ana", "di", "flo")
			}
		},
		"a liar adds nobody after the user has seen the list": func(r roster) {
			r.addUnseen("flo")
			r.nodes["eve"].claimToHaveMet(madeUpMembers(1))
			keep := cluster.Keep{Offline: true, Shown: []identity.ID{r.id("flo")}}
			if _, _, err := r.nodes["ana"].Remover.Remove(r.t.Context(), "di", keep); err != nil {
				r.t.Fatal(err)
			}
			r.expectKeepable("ana", "flo")
		},
		"the contacts of release 0.10.0 keep their right": func(r roster) {
			r.removeKeeping("ana", "cy")
			r.add("flo")
			r.sleep("flo ana")
			path := r.nodes["ana"].folder.Path("members.json")
			text, _ := os.ReadFile(path)
			var contacts []map[string]any
			must.NoError(r.t, json.Unmarshal(text, &contacts))
			for _, contact := range contacts {
				delete(contact, "proved")
			}
			text, _ = json.Marshal(contacts)
			must.WriteFile(r.t, path, text)
			r.migrateFrom(10, "ana")
			r.wake("ana")
			r.expectKeepable("ana", "flo")
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) { test(newRoster(t, "bo cy di eve")) })
	}
}

// migrateFrom migrates the folder of a stopped node, as if it had an older format.
func (r roster) migrateFrom(format int, name string) {
	path := r.nodes[name].folder.Path("secret.json")
	text, _ := os.ReadFile(path)
	text = regexp.MustCompile(`"format":\d+`).ReplaceAll(text, fmt.Appendf(nil, `"format":%d`, format))
	must.WriteFile(r.t, path, text)
	folder, err := state.OpenFolder(r.root, name)
	must.NoError(r.t, err)
	defer folder.Close()
	must.NoError(r.t, migrate.Folder(folder))
}

func TestARemovedMemberCannotSeparateTheOthers(t *testing.T) {
	for _, forger := range []string{"cy", "new"} {
		simulation.RunCase(t, "as "+forger, func(t *simulation.T) {
			r := newRoster(t, "bo cy di")
			r.sleep("cy")
			r.removeKeeping("ana", "cy")
			r.sleep("ana bo di")
			r.wake("cy")
			if forger == "new" {
				r.nodes["new"] = start(t, r.root, "new")
				r.nodes["new"].join(r.nodes["cy"])
				r.nodes["new"].Keeper.Introduce(membership.Introduced{ID: r.id("bo"), Name: "bo", Since: r.nodes["new"].Membership().Tag()})
			}
			r.nodes[forger].remove("bo")
			r.wake("ana bo di")
			r.expectTeam("ana bo di")
			if status := r.nodes["di"].Membership().RemovalStatus(); len(status.Disputes) > 0 || !status.Conflict.IsSplit {
				t.Errorf("di has %+v", status)
			}
		})
	}
}

func TestALockedOutMemberIsNoRival(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		r := newRoster(t, "bo cy di")
		r.sleep("bo")
		r.nodes["ana"].remove("cy")
		r.wake("bo") // its certificate now has the number of the team's token
		time.Sleep(6 * time.Minute)
		if rivals := r.nodes["ana"].Membership().Rivals(); rivals != nil {
			t.Errorf("ana reports a split from %q", rivals)
		}
	})
}
