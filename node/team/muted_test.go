package team_test

import (
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/ml"
	"caucus/node/team"
)

func TestTheFlagInAMutedNoteMeansOnlyThatMember(t *testing.T) {
	for name, want := range map[string]string{
		"bo-2": "bo-2", "members": "id", "me": "id", "bo,cy": "id", "bo (1a2b)": "id", "$(bo)": "id", "-bo": "id",
	} {
		t.Run(name, func(t *testing.T) {
			m := &team.Member{Member: cluster.Member{ID: "id", Name: name, Online: true}}
			m.Model = struct{ ml.Model }{}
			if note := (team.Trust{Muted: team.IDs{"id"}}).MutedNote(m); !strings.HasSuffix(note, "(--trust "+want+")") {
				t.Error(note)
			}
		})
	}
}
