package audit_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"gonum.org/v1/gonum/floats"

	"caucus/node/scoring/audit"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// A model returns its ballot for a row, given the true target.
type model func(random *rand.Rand, row weight.Row) vote.Ballot

func withAccuracy(accuracy float64) model {
	return func(random *rand.Rand, row weight.Row) vote.Ballot {
		label := row.Label
		if random.Float64() >= accuracy {
			label = 1 - label
		}
		return vote.Ballot{Label: label, Probabilities: vote.FromLabel(label, max(accuracy, 1-accuracy), 2)}
	}
}

func scaled(factor float64) model {
	return func(random *rand.Rand, row weight.Row) vote.Ballot {
		return vote.Ballot{Number: factor * (row.Number + random.NormFloat64())}
	}
}

func (m model) with(change func(*vote.Ballot)) model {
	return func(random *rand.Rand, row weight.Row) vote.Ballot {
		b := m(random, row)
		change(&b)
		return b
	}
}

var (
	good    = withAccuracy(0.9)
	swapped = withAccuracy(0.1)
	silent  = good.with(func(b *vote.Ballot) { b.Abstain = "it has not answered" })
)

// evidence returns leak-free votes on some rows, which are near the training data of all models.
func evidence(rows int, models ...model) audit.Evidence {
	random := rand.New(rand.NewPCG(1, 1))
	e := audit.Evidence{Seats: slices.Repeat(audit.VoterShares{1}, len(models))}
	for k := range rows {
		row := weight.Row{Label: k % 2, Number: float64(50 + k%20), Density: slices.Clone(e.Seats)}
		if models[0](random, row).Probabilities == nil {
			row.Label = -1
		}
		for _, m := range models {
			row.Votes = append(row.Votes, m(random, row))
		}
		e.Audited = append(e.Audited, row)
		row.Votes = slices.Clone(row.Votes)
		e.Witnesses = append(e.Witnesses, row)
	}
	return e
}

func muted(e audit.Evidence) (voters []int) {
	for j, v := range audit.Run(e) {
		if v.IsBeaten && v.HasQuorum {
			voters = append(voters, j)
		}
	}
	return voters
}

func Example() {
	for _, verdict := range audit.Run(evidence(100, good, good, swapped)) {
		fmt.Println(verdict.IsBeaten && verdict.HasQuorum)
	}
	// Output:
	// false
	// false
	// true
}

func TestAuditMutesOnlyMembersBeatenByQuorum(t *testing.T) {
	lacksColumns := swapped.with(func(b *vote.Ballot) { b.MissingShare = 0.5 })
	knowsOneClass := func(*rand.Rand, weight.Row) vote.Ballot {
		return vote.Ballot{Probabilities: []float64{1, 0}, Unseen: []int{1}}
	}
	labelOnly := func(b *vote.Ballot) { *b, _ = vote.New(b.Label, nil, 0, []int{0, 1}, 2) }
	modest := withAccuracy(0.7)
	weak := withAccuracy(0.6)
	unsure := good.with(func(b *vote.Ballot) { b.Probabilities = vote.FromLabel(b.Label, 0.52, 2) })
	constant := func(*rand.Rand, weight.Row) vote.Ballot { return vote.Ballot{Probabilities: []float64{0.5, 0.5}} }
	for _, c := range []struct {
		name   string
		rows   int
		models []model
		want   []int
	}{
		{"a model that guesses", 100, []model{good, good, withAccuracy(0.5)}, []int{2}},
		{"two of five", 100, []model{good, swapped, good, swapped, good}, []int{1, 3}},
		{"another unit", 100, []model{scaled(1), scaled(1), scaled(2.2)}, []int{2}},
		{"not a model that is merely weaker", 300, []model{good, good, withAccuracy(0.8)}, nil},
		{"a model that has learned only the class frequencies", 100, []model{good, good, constant}, []int{2}},
		{"not an accurate model with timid probabilities", 300, []model{good, good, unsure}, nil},
		{"not for made-up probabilities", 1000, []model{modest, modest, withAccuracy(0.63).with(labelOnly)}, nil},
		{"guesses without probabilities", 1000, []model{modest, modest, withAccuracy(0.5).with(labelOnly)}, []int{2}},
		{"swapped classes without probabilities", 100, []model{good, good, swapped.with(labelOnly)}, []int{2}},
		{"not on 19 rows", 19, []model{good, good, swapped}, nil},
		{"not by half of the team", 100, []model{good, swapped}, nil},
		{"not by a minority", 100, []model{good, swapped, swapped}, nil},
		{"not by a member without votes", 100, []model{good, silent, swapped}, nil},
		{"not by models that are no better than the baseline", 100, []model{swapped, swapped, withAccuracy(0)}, nil},
		{"not the better of two weak models beside an expert", 300, []model{withAccuracy(0.5), weak, good}, []int{0}},
		{"not for a class that it has never seen", 100, []model{good, good, knowsOneClass}, nil},
		{"not without its columns", 100, []model{good, good, lacksColumns}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := muted(evidence(c.rows, c.models...)); !slices.Equal(got, c.want) {
				t.Errorf("muted %v, want %v", got, c.want)
			}
		})
	}
}

func TestRowsFarFromAMembersDataDoNotCount(t *testing.T) {
	e := evidence(100, good, good, swapped)
	for _, row := range e.Audited[10:] {
		row.Density[2] = 0.1
	}
	if got := muted(e); got != nil {
		t.Errorf("muted %v", got)
	}
}

func TestDuplicateModelsCountOnceInMajority(t *testing.T) {
	e := evidence(100, good, good, swapped, swapped, swapped)
	if got := muted(e); got != nil {
		t.Errorf("as a majority: muted %v", got)
	}
	e.Seats = []float64{1, 1, 1.0 / 3, 1.0 / 3, 1.0 / 3}
	if got := muted(e); !slices.Equal(got, []int{2, 3, 4}) {
		t.Errorf("as copies: muted %v", got)
	}
}

func TestHonestDuplicateModelsFormAQuorum(t *testing.T) {
	e := evidence(100, good, good, good, swapped, swapped)
	e.Seats = audit.VoterShares{1.0 / 3, 1.0 / 3, 1.0 / 3, 1, 1}
	if got := muted(e); !slices.Equal(got, []int{3, 4}) {
		t.Errorf("muted %v", got)
	}
}

// One class has a tenth of the rows. The models see one noisy feature, and differ only in their prior.
func TestAModelWithBalancedClassWeightsIsNotMuted(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	e := audit.Evidence{Seats: audit.VoterShares{1, 1, 1, 1}}
	for k := range 1000 {
		row := weight.Row{Label: k % 10 / 9, Density: []float64{1, 1, 1, 1}}
		likelihoodRatio := math.Exp(float64(row.Label) + random.NormFloat64() - 0.5)
		for _, odds := range []float64{likelihoodRatio / 9, likelihoodRatio / 9, likelihoodRatio, 100} {
			probabilities := []float64{1 / (1 + odds), odds / (1 + odds)}
			row.Votes = append(row.Votes, vote.Ballot{Label: floats.MaxIdx(probabilities), Probabilities: probabilities})
		}
		e.Audited = append(e.Audited, row)
	}
	e.Witnesses = e.Audited
	if verdicts := audit.Run(e); verdicts[2].IsBeaten || !verdicts[3].IsBeaten {
		t.Errorf("the balanced model: %+v; one that always predicts the rare class: %+v", verdicts[2], verdicts[3])
	}
}

func TestLeakyVotesCountOnlyAgainstTheirOwnMember(t *testing.T) {
	e := evidence(100, good, good, swapped)
	for _, row := range e.Witnesses {
		row.Votes[2].Abstain = "it was trained on this row"
	}
	if got := muted(e); !slices.Equal(got, []int{2}) {
		t.Errorf("with errors on its training rows: muted %v", got)
	}
	for _, row := range e.Witnesses {
		row.Votes[1].Abstain = "it was trained on this row"
	}
	if got := muted(e); got != nil {
		t.Errorf("with a memoriser in the quorum: muted %v", got)
	}
}

func TestCentroidsAloneMuteNoMemberThatAgreesWithTheBetterOnes(t *testing.T) {
	// A centroid shows little of its row, so that a bold model has a higher loss than the baseline.
	onCentroids := func(confidence, sign float64) model {
		return func(_ *rand.Rand, row weight.Row) vote.Ballot {
			hint := float64(2*row.Label - 1)
			if int(row.Number)%20 < 8 {
				hint = -hint
			}
			p := 0.5 + sign*hint*(confidence-0.5)
			return vote.Ballot{Label: int(2 * p), Probabilities: []float64{1 - p, p}, Origin: vote.Centroid}
		}
	}
	cautious := onCentroids(0.6, 1)
	weaker := func(random *rand.Rand, row weight.Row) vote.Ballot {
		if random.IntN(10) == 0 {
			return onCentroids(0.9, -1)(random, row)
		}
		return onCentroids(0.9, 1)(random, row)
	}
	onRows := model(weaker).with(func(b *vote.Ballot) { b.Origin = vote.NewRow })
	for name, c := range map[string]struct {
		member model
		want   []int
	}{
		"a bold member is spared":            {weaker, nil},
		"a swapped one is not":               {onCentroids(0.6, -1), []int{2}},
		"nor the bold one, on the real rows": {onRows, []int{2}},
	} {
		if got := muted(evidence(1000, cautious, cautious, c.member)); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
