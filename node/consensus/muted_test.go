package consensus_test

import (
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/consensus"
	"caucus/node/consensus/wording"
	"caucus/node/team"
	"caucus/node/team/compare"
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

// withClasses is a says with other class labels.
type withClasses struct {
	says
	labels []string
}

func (m withClasses) Card() ml.Card {
	card := m.says.Card()
	card.Labels = m.labels
	return card
}

func TestAMutedNoteReplacesOnlyTheDifferenceThatItStates(t *testing.T) {
	const swap = "predicts cat where your rows have dog. Are its class labels swapped?"
	own := withClasses{0.9, []string{"cat", "dog"}}
	plural := withClasses{0.9, []string{"cat", "dogs"}}
	for name, c := range map[string]struct {
		second   withClasses
		swapped  []identity.ID
		wantSwap string // in the only note that has the swap
		wantAlso string
	}{
		"one swap is stated once":                      {own, []identity.ID{"b"}, "b " + swap + " It is muted", ""},
		"another difference of that member stays":      {plural, []identity.ID{"b"}, "b " + swap + " It is muted", `"dogs"`},
		"the swap of several members has its own note": {own, []identity.ID{"b", "c"}, "b (like c) " + swap, "b and c are muted"},
	} {
		t.Run(name, func(t *testing.T) {
			f := team.Facts{Cards: map[identity.ID]*team.Profile{}}
			f.Self = cluster.Member{ID: "a", Name: "a", Online: true}
			f.Others = []cluster.Member{{ID: "b", Name: "b", Online: true}, {ID: "c", Name: "c", Online: true}}
			for id, model := range map[identity.ID]withClasses{"a": own, "b": c.second, "c": own} {
				f.Cards[id] = team.NewProfile(team.Card{Card: model.Card()}, 0, model)
			}
			f.OwnValidation.Mismatches = map[identity.ID]compare.Mismatch{}
			for _, id := range c.swapped {
				f.OwnValidation.Mismatches[id] = compare.Mismatch{Text: swap, Swapped: true}
			}
			notes := answer(t, team.Build(f), 10, consensus.Options{WaitAll: true}).Notes
			all := strings.Join(notes, "\n")
			if strings.Count(all, swap) != 1 || !strings.Contains(all, c.wantSwap) || !strings.Contains(all, c.wantAlso) {
				t.Errorf("the notes are:\n%s", all)
			}
		})
	}
}
