//go:build full || bench

package laptop_test

import (
	"slices"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestRemovalKeepsOnlyThoseWhomTheUserWasShown(t *testing.T) {
	for name, c := range map[string]struct {
		isShown, isWitnessGone bool
		kept, unconfirmed      []string
	}{
		"shown":     {isShown: true, kept: []string{"di"}},
		"not shown": {},
		"shown, but its witness is off": {
			isShown: true, isWitnessGone: true, kept: []string{"bo"}, unconfirmed: []string{"di"},
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := newTeam(t, "ana", "bo", "cy")
			ana, bo := team[0], team[1]
			ana.Stop()
			invite(t, bo, "di").Stop()
			resume(t, ana)
			options := api.RemoveOptions{KeepOffline: true, Shown: []api.MemberKey{}}
			if c.isShown {
				members, err := ana.API().MembersBeforeRemoving(t.Context(), "cy")
				must.NoError(t, err)
				options.Shown = members.Keepable
			}
			if c.isWitnessGone {
				bo.Stop()
				time.Sleep(time.Second)
			}
			reply, err := ana.API().RemoveWith(t.Context(), "cy", options)
			if err != nil || !slices.Equal(reply.Kept, c.kept) || !slices.Equal(reply.Unconfirmed, c.unconfirmed) {
				t.Errorf("got %+v, %v", reply, err)
			}
		})
	}
}
