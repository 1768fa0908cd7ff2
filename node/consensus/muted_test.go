package consensus_test

import (
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/consensus/wording"
	"caucus/node/team"
)

func TestTheFlagInAMutedNoteMeansOnlyThatMember(t *testing.T) {
	for name, want := range map[string]string{
		"bo-2": "bo-2", "members": "id", "me": "id", "bo,cy": "id", "bo (1a2b)": "id", "$(bo)": "id", "-bo": "id",
		"offline": "id", "abcdefghijklmnopqrstuvwxyz234567": "id",
	} {
		t.Run(name, func(t *testing.T) {
			v := team.Build(team.Facts{
				Self:    cluster.Member{ID: "id", Name: name, Online: true},
				Away:    []cluster.Member{{ID: "other", Name: "offline"}},
				Cards:   map[identity.ID]*team.Profile{"id": team.NewProfile(team.Card{}, 0, struct{ ml.Model }{})},
				Learned: team.LearnedWeights{Muted: team.IDs{"id"}},
			})
			if got := wording.Muted(v, v.Self)[0].Fix.Text; got != "To overrule that: caucus set --trust "+want {
				t.Error(got)
			}
		})
	}
}
