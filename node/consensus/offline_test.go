package consensus_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/input"
	"caucus/node/team"
)

// replies returns the names and notes of the replies to one row, to a batch, and to a table.
func replies(t *testing.T, v *team.View) (missing [3]string, notes [3]string) {
	one := answer(t, v, 10, consensus.Options{})
	batch := reply.Batch(consensus.Ask(t.Context(), v, input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(1)}, {ml.Number(2)}}}, consensus.Options{}))
	table, err := score(t, v, api.Table{})
	must.NoError(t, err)
	for i, names := range [][]string{one.Missing, batch.Missing, table.Missing} {
		missing[i] = strings.Join(names, " ")
	}
	for i, lines := range [][]string{one.Notes, batch.Notes, table.Notes} {
		notes[i] = strings.Join(lines, "\n")
	}
	return missing, notes
}

func TestRepliesListMissingOfflineMembers(t *testing.T) {
	ago := func(hours time.Duration) time.Time { return time.Now().Add(-hours * time.Hour) }
	crashed := cluster.Member{ID: "b", Name: "just-crashed", Since: ago(0)}
	f := team.Facts{Self: cluster.Member{ID: "a", Name: "ana", Online: true}, Others: []cluster.Member{crashed}, Away: []cluster.Member{
		{ID: "c", Name: "ana", Left: true, Since: ago(1)},
		{ID: "d", Name: "goodbye", Left: true, Since: ago(22)},
		crashed,
		{ID: "e", Name: "last-week", Left: true, Since: ago(170)},
		{ID: "f", Name: "no-goodbye", Since: ago(170)},
		{ID: "g", Name: "other-task", Left: true, Since: ago(1)},
	}}
	f.Cards = map[identity.ID]*team.Profile{}
	for id, model := range map[identity.ID]says{"a": 1, "b": 1, "c": 1, "d": 1, "e": 1, "f": 1, "g": 800} {
		f.Cards[id] = team.NewProfile(team.Card{Card: model.Card()}, 0, model)
	}
	missing, notes := replies(t, team.Build(f))
	for i := range missing {
		if missing[i] != "goodbye just-crashed no-goodbye" || !strings.Contains(notes[i], "goodbye and no-goodbye are offline, so their votes are missing") {
			t.Errorf("reply %d: %q, %q", i, missing[i], notes[i])
		}
	}
}

func TestNotConfidentWhileHalfOfTeamRecentlyLeft(t *testing.T) {
	left := func(name string, hours time.Duration, goodbye bool) cluster.Member {
		return cluster.Member{ID: identity.ID(name), Name: name, Left: goodbye, Since: time.Now().Add(-hours * time.Hour)}
	}
	for name, c := range map[string]struct {
		away  []cluster.Member
		here  bool
		clear bool
	}{
		"alone":                {clear: true},
		"said goodbye":         {away: []cluster.Member{left("b", 1, true), left("c", 20, true)}},
		"closed the laptop":    {away: []cluster.Member{left("b", 1, false)}},
		"gone for a week":      {away: []cluster.Member{left("b", 170, false), left("c", 170, true)}, clear: true},
		"would not have voted": {away: []cluster.Member{left("b", 1, true)}, here: true, clear: true},
	} {
		f := team.Facts{Self: cluster.Member{ID: "a", Name: "ana", Online: true}, Away: c.away, Cards: map[identity.ID]*team.Profile{}}
		for _, id := range []identity.ID{"a", "b", "c"} {
			f.Cards[id] = team.NewProfile(team.Card{Card: says(1).Card()}, 0, says(1))
		}
		v := team.Build(f)
		one := answer(t, v, 10, consensus.Options{Here: c.here})
		if one.Clear != c.clear || c.here && one.Missing != nil {
			t.Errorf("%s: %+v", name, one)
		}
		if table, err := score(t, v, api.Table{}); !c.here && (err != nil || (len(table.Doubts) == 0) != c.clear) {
			t.Errorf("%s, a table: %+v, %v", name, table, err)
		}
	}
}

func TestRepliesWarnOfLowRareClassRecall(t *testing.T) {
	const note = `even a confident prediction can miss a rare class: b recalls 0 of 31 ("yes")`
	for _, c := range []struct {
		model says
		found int
		want  [3]bool
	}{{0, 0, [3]bool{true, true, true}}, {1, 0, [3]bool{false, true, true}}, {0, 16, [3]bool{}}} {
		v := teamOf(0, c.model, c.model)
		v.Members[1].Facts = &ml.Facts{Rare: &ml.Rare{Label: "yes", Rows: 31, Found: c.found}}
		_, notes := replies(t, v)
		for i, want := range c.want {
			if strings.Contains(notes[i], note) != want || !want && strings.Contains(notes[i], "rare") {
				t.Errorf("%+v, reply %d: %q", c, i, notes[i])
			}
		}
		if one := predictAlone(t, v, "b", 1); slices.Contains(one.Notes, note) != c.want[0] {
			t.Errorf("%+v, alone: %+v", c, one)
		}
	}
}

func TestARowGetsNoRareClassNoteIfTheModelRulesThatClassOut(t *testing.T) {
	for name, c := range map[string]struct {
		model says // the probability of the rare class, whose prior is 5%
		ranks bool
		want  bool
	}{
		"below the prior":                 {0.04, true, false},
		"above the prior":                 {0.06, true, true},
		"probabilities that tell nothing": {0.04, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			v := teamOf(0, c.model, c.model)
			v.Members[1].Rows = 1000
			v.Members[1].Facts = &ml.Facts{Rare: &ml.Rare{Label: "yes", Rows: 50, Ranks: c.ranks}}
			_, notes := replies(t, v)
			alone := strings.Join(predictAlone(t, v, "b", 1).Notes, "\n")
			if strings.Contains(notes[0], "rare") != c.want || strings.Contains(alone, "rare") != c.want {
				t.Errorf("the ensemble has the notes %q, and the model alone %q", notes[0], alone)
			}
			if !strings.Contains(notes[1], "rare") {
				t.Errorf("a batch has the notes %q", notes[1])
			}
		})
	}
}

func TestExactOptionKeepsAllDigits(t *testing.T) {
	for want, v := range map[string]*team.View{
		"90,1234567.891,1,1234567.891\n":    teamOf(0, 1234567.891),
		"90,0.0009765625,0.9990234375,yes,": teamOf(0, 0.9990234375),
	} {
		if got, err := score(t, v, api.Table{Exact: true, Probabilities: true}); err != nil || !strings.HasPrefix(got.Rows, want) {
			t.Errorf("got %+v and %v, want %q", got, err, want)
		}
	}
}
