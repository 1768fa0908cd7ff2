package weight_test

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"testing"

	"caucus/internal/must"
	"caucus/node/vote/weight"
)

// A testCase is a team whose columns are all numbers. A program in Python computed what is wanted.
type testCase struct {
	Team []struct {
		Rows  []float64
		Means [][]float64
	}
	Rows [][]float64
	Want [][]float64
}

func readCases(t *testing.T) (cases []testCase) {
	b, err := os.ReadFile("testdata/weights.json")
	if err == nil {
		err = json.Unmarshal(b, &cases)
	}
	must.NoError(t, err)
	return cases
}

// slow weighs the members in the obvious way: it sorts all groups.
func slow(c testCase, row []float64) []float64 {
	type group struct {
		member         int
		rows, distance float64
	}
	var groups []group
	total := 0.0
	for j, m := range c.Team {
		for i, means := range m.Means {
			g := group{member: j, rows: m.Rows[i]}
			for k, x := range means {
				g.distance += (row[k] - x) * (row[k] - x)
			}
			groups, total = append(groups, g), total+g.rows
		}
	}
	slices.SortFunc(groups, func(a, b group) int { return int(math.Copysign(1, a.distance-b.distance)) })
	rows, place := 0.0, 0
	for place = range groups {
		if rows += groups[place].rows; rows >= 40 && place >= min(10, len(groups)/5)-1 {
			break
		}
	}
	reach := groups[place].distance - groups[0].distance
	near, all := make([]float64, len(c.Team)), 0.0
	for _, g := range groups {
		x := g.rows * math.Exp(-2*(g.distance-groups[0].distance)/reach)
		near[g.member], all = near[g.member]+x, all+x
	}
	for j := range near {
		near[j] *= 10.0 / 12 / all
	}
	for _, g := range groups {
		near[g.member] += 2.0 / 12 * g.rows / total
	}
	return near
}

func TestSimilarityMatchesReference(t *testing.T) {
	for n, c := range readCases(t) {
		starts := make([]int, len(c.Rows[0]))
		has := make([]bool, len(starts))
		for i := range starts {
			starts[i], has[i] = i, true
		}
		members := make([]weight.MemberData, len(c.Team))
		for j, m := range c.Team {
			members[j].Has = has
			for i, rows := range m.Rows {
				members[j].Centroids = append(members[j].Centroids, weight.Centroid{Rows: rows, Means: m.Means[i]})
			}
		}
		questions := make([][]weight.Cell, len(c.Rows))
		for i, row := range c.Rows {
			for k, x := range row {
				questions[i] = append(questions[i], weight.Cell{Known: true, Feature: k, X: x})
			}
		}
		for i, place := range locate(weight.NewSpace(starts, members), questions, nil) {
			if got := place.Similarity; !equal(got, c.Want[i]) || !equal(got, slow(c, c.Rows[i])) {
				t.Errorf("team %d, row %d: got %.4f, want %.4f, and %.4f in the slow way", n, i, got, c.Want[i], slow(c, c.Rows[i]))
			}
		}
	}
}

func equal(a, b []float64) bool {
	return slices.EqualFunc(a, b, func(x, y float64) bool { return math.Abs(x-y) < 1e-4 })
}

// Here the first column is a number, the second has the words red and blue.
func TestLocateHandlesMissingValuesAndCategories(t *testing.T) {
	group := func(means ...float64) []weight.Centroid { return []weight.Centroid{{Rows: 50, Means: means}} }
	all := []bool{true, true}
	number := func(x float64) weight.Cell { return weight.Cell{Known: true, Feature: 0, X: x} }
	word := func(feature int) weight.Cell { return weight.Cell{Known: true, Feature: feature, X: 1} }
	red := weight.MemberData{Has: all, Centroids: group(0.1, 1, 0)}
	blue := weight.MemberData{Has: all, Centroids: group(0.9, 0, 1)}
	// Its model was measured on its rows: it is right half as often as that of the other member.
	measured := func(right ...float64) weight.MemberData {
		return weight.MemberData{Has: all, Centroids: []weight.Centroid{{Rows: 50, Means: []float64{0.1, 1, 0}, Scores: right}}}
	}
	onlyWords := weight.MemberData{Has: []bool{false, true}, Centroids: group(0, 0, 1)}
	for _, c := range []struct {
		what string
		team []weight.MemberData
		row  []weight.Cell
		want []float64 // rounded to tenths
	}{
		{"a word", []weight.MemberData{red, blue}, []weight.Cell{{}, word(2)}, []float64{0.1, 0.9}},
		{"a number", []weight.MemberData{red, blue}, []weight.Cell{number(0.2), {}}, []float64{0.9, 0.1}},
		{"a word that nobody has", []weight.MemberData{red, blue}, []weight.Cell{{}, {Known: true, Feature: -1}}, []float64{0.5, 0.5}},
		{"nothing known", []weight.MemberData{red, blue}, []weight.Cell{{}, {}}, []float64{0.5, 0.5}},
		{"no column in common counts like the mean", []weight.MemberData{red, onlyWords}, []weight.Cell{number(0.2), {}}, []float64{0.5, 0.5}},
		{"a missing column is as far as the team on average", []weight.MemberData{red, blue, onlyWords}, []weight.Cell{number(0.9), word(2)}, []float64{0.1, 0.9, 0.1}},
		{"no groups count like the mean", []weight.MemberData{red, blue, {}}, []weight.Cell{number(0.1), {}}, []float64{0.6, 0.1, 0.3}},
		{"who is right half as often counts a quarter", []weight.MemberData{measured(0.4, 0.8), red}, []weight.Cell{number(0.1), {}}, []float64{0.2, 0.8}},
		{"who was not measured counts like the mean", []weight.MemberData{measured(0.8, -1), red}, []weight.Cell{number(0.1), {}}, []float64{0.5, 0.5}},
		{"nobody has groups", make([]weight.MemberData, 2), []weight.Cell{number(0.1), {}}, []float64{0.5, 0.5}},
	} {
		got := locate(weight.NewSpace([]int{0, 1}, c.team), [][]weight.Cell{c.row}, nil)[0].Weights
		for j := range got {
			got[j] = math.Round(10*got[j]) / 10
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.what, got, c.want)
		}
	}
}

func TestOwnRowScoreIgnoresTeammateOnlyFeatures(t *testing.T) {
	mine := weight.MemberData{Has: []bool{true, false}, Centroids: []weight.Centroid{{Rows: 50, Means: []float64{0.5, 0}}}}
	other := weight.MemberData{Has: []bool{true, true}, Centroids: []weight.Centroid{{Rows: 50, Means: []float64{0.5, 0}}, {Rows: 50, Means: []float64{1, 1}}}}
	row := func(a, b float64) []weight.Cell {
		return []weight.Cell{{Known: true, X: a}, {Known: true, Feature: 1, X: b}}
	}
	got := locate(weight.NewSpace([]int{0, 1}, []weight.MemberData{mine, other}), [][]weight.Cell{row(0.5, 0), row(1, 1)}, nil)
	if score := (weight.Fading{}).OwnRowScore; score(got[0]) != 1 || score(got[1]) != 0 {
		t.Errorf("got %v, want 1 and 0", got)
	}
}

// A row of an exam has the place that it would have if its group were made without it.
func TestOwnRowIsLeftOutOfItsCentroid(t *testing.T) {
	place := func(ownMean float64, groups []int) []float64 {
		has := []bool{true}
		own := weight.MemberData{Has: has, Centroids: []weight.Centroid{{Rows: 5, Means: []float64{ownMean}}}}
		other := weight.MemberData{Has: has, Centroids: []weight.Centroid{{Rows: 5, Means: []float64{0.41}}, {Rows: 50, Means: []float64{0.1}}}}
		return locate(weight.NewSpace([]int{0}, []weight.MemberData{own, other}), [][]weight.Cell{{{Known: true, X: 0.5}}}, groups)[0].Similarity
	}
	if got, want := place(0.66, []int{0}), place(0.7, nil); !equal(got, want) || equal(got, place(0.66, nil)) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAHundredthOfTheRowsHasLittleWeight(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	member := func(rows int) weight.MemberData { // all have their rows in the same place
		p := weight.MemberData{Has: []bool{true, true}, Rows: float64(rows)}
		for range rows / 5 {
			p.Centroids = append(p.Centroids, weight.Centroid{Rows: 5, Means: []float64{random.Float64(), random.Float64()}})
		}
		return p
	}
	for range 100 {
		few := 1 + random.IntN(10)
		team := []weight.MemberData{member(few)}
		for others := 1 + random.IntN(4); len(team) <= others; {
			team = append(team, member(100*few/others))
		}
		if random.IntN(3) == 0 {
			team[1].Centroids = nil // this member publishes no groups
		}
		rows := make([][]weight.Cell, 50)
		for k := range rows {
			rows[k] = []weight.Cell{{Known: true, X: random.Float64()}, {Known: true, Feature: 1, X: random.Float64()}}
		}
		share := 0.0
		for _, place := range locate(weight.NewSpace([]int{0, 1}, team), rows, nil) {
			share += place.Weights[0] / float64(len(rows))
		}
		if share >= 0.1 {
			t.Fatalf("among %d members, %d rows have the weight %.2f", len(team), few, share)
		}
	}
}

// CI runs only the tests that end in InParallel with the race detector inside this package.
func TestManyRowsAreLocatedInParallel(t *testing.T) {
	member := func(mean float64) weight.MemberData {
		return weight.MemberData{Has: []bool{true}, Centroids: []weight.Centroid{{Rows: 50, Means: []float64{mean}}}}
	}
	space := weight.NewSpace([]int{0}, []weight.MemberData{member(0.2), member(0.7)})
	rows, groups := make([][]weight.Cell, 2500), make([]int, 2500)
	for i := range rows {
		rows[i], groups[i] = []weight.Cell{{Known: true, X: float64(i) / 2500}}, i%2-1
	}
	for i, got := range locate(space, rows, groups) {
		if want := locate(space, rows[i:i+1], groups[i:i+1])[0]; !reflect.DeepEqual(got, want) {
			t.Fatalf("row %d: got %v, and alone %v", i, got, want)
		}
	}
}

// locate calls Space.Locate with rows that are encoded already.
func locate(s *weight.Space, rows [][]weight.Cell, groups []int) []weight.Location {
	return s.Locate(len(rows), func(row int, cells []weight.Cell) { copy(cells, rows[row]) }, groups)
}
