package team_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/input"
	"caucus/node/team"
)

// A mate is a member of a made-up team, which predicts a grade from a weight.
type mate struct {
	cluster.Member
	card                 team.Card
	copied, noCard, gone bool
	copyVersion          uint32
}

func (m *mate) Card() ml.Card { return m.card.Card }

func (*mate) Predict(context.Context, []ml.Row) ([]ml.Prediction, error) { return nil, nil }

// build makes the view of ana, bo and cy, who are alike unless change says otherwise.
func build(change func(ana, bo, cy *mate)) *team.View {
	var mates []*mate
	for _, name := range []string{"ana", "bo", "cy"} {
		mates = append(mates, &mate{
			Member: cluster.Member{ID: identity.ID(name), Name: name, Online: true, Since: time.Date(2026, 1, 1, 10, 32, 0, 0, time.UTC)},
			card: team.Card{
				Card:  ml.Card{Target: "grade", Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "weight", Min: 40, Max: 90, Typical: 60}}},
				Lends: true, Groups: &centroids.Set{Rows: []int{50}, Means: [][]float64{{0.1}}},
			},
		})
	}
	change(mates[0], mates[1], mates[2])
	f := team.Facts{Self: mates[0].Member, Cards: map[identity.ID]*team.Profile{}, LentModels: map[identity.ID]*team.LentModel{}}
	for i, m := range mates {
		if !m.noCard {
			f.Cards[m.ID] = team.NewProfile(m.card, 0, m)
		}
		if m.copied {
			f.LentModels[m.ID] = &team.LentModel{Name: m.Name, Version: m.copyVersion, Model: m}
		}
		if m.gone {
			m.Online = false
			f.Away = append(f.Away, m.Member)
		} else if i > 0 {
			f.Others = append(f.Others, m.Member)
		}
	}
	return team.Build(f)
}

func describe(m *team.Member) string {
	switch {
	case m == nil:
		return "not invited"
	case m.OtherTask != "" || m.Mismatch.Swapped:
		return m.OtherTask + m.Mismatch.Text
	case !m.CanVote():
		outcome, reason := m.Absence()
		return outcome + ": " + reason
	case m.LentInUse != nil:
		return "its copy votes"
	}
	return fmt.Sprintf("votes with %v of %v", m.LabelIndexes, m.Classes)
}

func TestBuildDecidesHowEachMemberVotes(t *testing.T) {
	labels := func(own, its string) func(ana, bo, cy *mate) {
		return func(ana, bo, cy *mate) {
			ana.card.Labels, bo.card.Labels, cy.card.Labels = strings.Fields(own), strings.Fields(own), strings.Fields(its)
		}
	}
	mixed := map[identity.ID]team.Credit{"cy": {Right: []float64{0.1}, Says: "no", Where: "yes"}}
	for _, c := range []struct {
		name, want string
		change     func(ana, bo, cy *mate)
	}{
		{"other labels", "votes with [0 2] of [maybe no yes]", labels("no yes", "maybe yes")},
		{"capital letters", "votes with [1 0] of [no yes]", labels("no yes", "Yes No")},
		{"zeros in front", "votes with [0 1] of [007 010]", labels("007 010", "7 10")},
		{"per cent", "votes with [0 1] of [10% 20%]", labels("10% 20%", "10 20")},
		{"labels that differ in one table", "votes with [1 2] of [1.1 1.10 yes]", labels("1.1 1.10 yes", "1.10 YES")},
		{"numbers for words", "its classes are 0, 1", labels("no yes", "0 1")},
		{"another target", "it predicts price", func(_, _, cy *mate) { cy.card.Target = "price" }},
		{"other columns", "it has no feature in common", func(_, _, cy *mate) { cy.card.Columns[0].Name = "size" }},
		{"another spelling", "votes with", func(_, _, cy *mate) { cy.card.Columns[0].Name = "Weight" }},
		{"grams", "weight is from 40000 to 90000 there", func(_, _, cy *mate) { cy.card.Columns[0] = ml.Column{Name: "weight", Min: 4e4, Max: 9e4, Typical: 6e4} }},
		{"pounds are only a question", "votes with", func(_, _, cy *mate) { cy.card.Columns[0] = ml.Column{Name: "weight", Min: 88, Max: 200, Typical: 130} }},
		{"counted from 1", "its classes are 1, 2", labels("0 1", "1 2")},
		{"mixed-up labels", "predicts no where all others have yes", func(ana, bo, _ *mate) { ana.card.Credit, bo.card.Credit = mixed, mixed }},
		{"only one says so", "votes with", func(ana, _, _ *mate) { ana.card.Credit = mixed }},
		{"a copy", "its copy votes", func(_, _, cy *mate) { cy.copied = true }},
		{"an older copy", "votes with", func(_, _, cy *mate) { cy.copied, cy.copyVersion = true, 7 }},
		{"an older copy at night", "its copy votes", func(_, _, cy *mate) { cy.copied, cy.copyVersion, cy.gone = true, 7, true }},
		{"lends no more", "votes with", func(_, _, cy *mate) { cy.copied, cy.card.Lends = true, false }},
		{"killed", "offline: since 10:32", func(_, _, cy *mate) { cy.Online = false }},
		{"said goodbye", "not invited", func(_, _, cy *mate) { cy.gone = true }},
		{"new", "error: it has just joined", func(_, _, cy *mate) { cy.noCard = true }},
		{"started again", "error: it has just joined", func(_, _, cy *mate) { cy.Version = 1 << 20 }},
		{"has measured others", "votes with", func(_, _, cy *mate) { cy.Version = 1 }},
	} {
		if got := describe(build(c.change).Member("cy")); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOfflineExpertIsMostSimilarOfflineMember(t *testing.T) {
	v := build(func(_, _, cy *mate) { cy.gone, cy.card.Groups.Means[0][0] = true, 0.9 })
	for weight, want := range map[float64]string{45: "", 85: "cy"} {
		if got := v.OfflineExpert(input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(weight)}}}); got != want {
			t.Errorf("%v: got %q, want %q", weight, got, want)
		}
	}
}

func TestRestartedMemberIsNotQueriedWithStaleCard(t *testing.T) {
	cy := build(func(_, _, cy *mate) { cy.copied, cy.Version = true, 1<<20 }).Member("cy")
	if !cy.CanVote() || cy.VotingWith(nil).CanVote() {
		t.Errorf("its copy: %s. Itself: %s", describe(cy), describe(cy.VotingWith(nil)))
	}
}
