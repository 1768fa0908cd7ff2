package compare_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/team/compare"
)

func read(t *testing.T, csv string) *compare.File {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "kind", InTeam: true})
	must.NoError(t, err)
	return fileOf(table)
}

// flowers has 300 rows of the given labels. The first label's flowers have the size class first, and so on.
func flowers(t *testing.T, random *rand.Rand, first int, labels ...string) *compare.File {
	csv := "length,width,kind\n"
	for i := range 300 {
		kind := i % len(labels)
		csv += fmt.Sprintf("%.2f,%.2f,%s\n", 10+3*float64(first+kind)+random.NormFloat64(), 5+random.NormFloat64(), labels[kind])
	}
	return read(t, csv)
}

func TestOtherCodesExcludeButOtherClassesDoNot(t *testing.T) {
	for _, c := range []struct {
		name, ana, bo, cy string
		first             int // bo's first size class
		isExcluded        bool
	}{
		{name: "counted from 1", ana: "0 1", bo: "1 2", isExcluded: true},
		{name: "three counted from 1", ana: "0 1 2", bo: "1 2 3", isExcluded: true},
		{name: "signed", ana: "0 1", bo: "-1 1", isExcluded: true},
		{name: "initials at another site", ana: "benign malignant", bo: "B M", first: 2, isExcluded: true},
		{name: "truth values at another site", ana: "no yes", bo: "false true", first: 2, isExcluded: true},
		{name: "three kinds of truth values", ana: "no yes", bo: "N Y", cy: "false true", isExcluded: true},
		{name: "another language", ana: "small large", bo: "klein gross", isExcluded: true},
		{name: "capitals", ana: "no yes", bo: "No Yes"},
		{name: "an extra class", ana: "0 1", bo: "0 1 2"},
		{name: "one class each", ana: "0", bo: "1", first: 1},
		{name: "counted from 1 at another site", ana: "0 1", bo: "1 2", first: 1, isExcluded: true},
		{name: "other numbers", ana: "0 1", bo: "2 4", isExcluded: true},
		{name: "the next three classes", ana: "0 1 2", bo: "1 2 3", first: 1},
		{name: "two classes each in a larger team", ana: "0 1", bo: "1 2", cy: "2 3", first: 1},
		{name: "two other classes", ana: "small large", bo: "huge giant", first: 2},
		{name: "a third member has all classes", ana: "0 1", bo: "1 2", cy: "0 1 2"},
		{name: "three share out the classes", ana: "a b", bo: "c d", cy: "e f"},
	} {
		t.Run(c.name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 1))
			files := []*compare.File{flowers(t, random, 0, strings.Fields(c.ana)...), flowers(t, random, c.first, strings.Fields(c.bo)...)}
			if c.cy != "" {
				files = append(files, flowers(t, random, 0, strings.Fields(c.cy)...))
			}
			for range 2 {
				if why := conflict(files...); strings.Contains(why, "codes for the same classes") != c.isExcluded {
					t.Errorf("got %q", why)
				}
				files[0], files[1] = files[1], files[0]
			}
		})
	}
}

func TestTwoOtherClassNamesExcludeAtAnotherSite(t *testing.T) {
	site := func(age int, labels string) *compare.File {
		random := rand.New(rand.NewPCG(uint64(age), 1))
		csv := "age,income,debt,kind\n"
		for range 200 {
			csv += fmt.Sprintf("%d,%.2f,%.2f,%s\n", age+random.IntN(20), random.Float64(), random.Float64(), strings.Fields(labels)[random.IntN(2)])
		}
		return read(t, csv)
	}
	for _, c := range []struct {
		ana, bo    string
		isExcluded bool
	}{{"good bad", "gut schlecht", true}, {"0 1", "2 4", true}, {"0 1", "2 3", false}, {"G3 G4", "G1 G2", false}} {
		if why := conflict(site(20, c.ana), site(50, c.bo)); (why != "") != c.isExcluded {
			t.Errorf("%s and %s: got %q", c.ana, c.bo, why)
		}
	}
}

func TestStrayClassHidesNoOtherCodes(t *testing.T) {
	coded := func(stray string, labels ...string) *compare.File {
		csv := "size,kind\n"
		for i := range 100 {
			csv += fmt.Sprintf("%d,%s\n", i%7, labels[i%len(labels)])
		}
		return read(t, csv+"3,"+stray+"\n")
	}
	for name, files := range map[string][]*compare.File{
		"the teammate's":   {coded("0", "0", "1"), coded("9", "1", "2")},
		"this node's":      {coded("9", "0", "1"), coded("1", "1", "2")},
		"a third member's": {coded("0", "0", "1"), coded("1", "1", "2"), coded("2", "0", "1")},
	} {
		if why := conflict(files...); !strings.Contains(why, "codes for the same classes") {
			t.Errorf("%s: got %q", name, why)
		}
	}
	if why := conflict(coded("2", "0", "1"), coded("0", "1", "2")); why != "" {
		t.Errorf("the same classes in other shares: %s", why)
	}
}

func TestRareClassesNeedNoConfirmation(t *testing.T) {
	withRare := func(class string, count int) *compare.File {
		csv := "size,kind\n"
		for i := range 40 {
			csv += fmt.Sprintf("%d,%s\n", i%7, []string{"oak", "elm"}[i%2])
		}
		return read(t, csv+strings.Repeat("3,"+class+"\n", count))
	}
	for count, want := range map[int]string{4: "[]", 15: "[fir]"} {
		files := []*compare.File{withRare("ash", count), withRare("fir", count)}
		if got := fmt.Sprint(compare.UnconfirmedClasses(files, files[1])); got != want {
			t.Errorf("with %d rows of each: %s, want %s", count, got, want)
		}
	}
}

func TestLenderOfTheSameRowsNeedsNoSimilarFeatures(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, labels := range []string{"1 2 3", "a b c"} {
		lender := flowers(t, random, 5, strings.Fields(labels)...)
		lender.IsMatchedByID = true
		if conflict(flowers(t, random, 0, "0", "1", "2"), lender) == "" {
			t.Errorf("%s votes", labels)
		}
	}
}

func TestOnlyAUnitThatMattersExcludes(t *testing.T) {
	for _, c := range []struct {
		name       string
		ana, bo    ml.Column
		tells      int
		isExcluded bool
	}{
		{"a needed feature", numbers("lot", 180, 400, 1070), numbers("lot", 1940, 4300, 11500), 30, true},
		{"an unmeasured one", numbers("lot", 180, 400, 1070), numbers("lot", 1940, 4300, 11500), 0, true},
		{"a needless one", numbers("lot", 180, 400, 1070), numbers("lot", 1940, 4300, 11500), 1, false},
		{"new and old customers", numbers("tenure", 1, 4, 6), numbers("tenure", 25, 48, 72), 30, false},
	} {
		c.bo.Tells = c.tells
		if why := conflict(file("ana", c.ana), file("bo", c.bo)); (why != "") != c.isExcluded {
			t.Errorf("%s: got %q", c.name, why)
		}
	}
}

// matrix has 200 rows with the header feature0, feature1 and so on.
func matrix(t *testing.T, width int, cell func(column int) float64) *compare.File {
	var csv strings.Builder
	for j := range width {
		fmt.Fprintf(&csv, "feature%d,", j)
	}
	csv.WriteString("kind\n")
	for i := range 200 {
		for j := range width {
			fmt.Fprintf(&csv, "%.3f,", cell(j))
		}
		fmt.Fprintln(&csv, []string{"no", "yes"}[i%2])
	}
	return read(t, csv.String())
}

func TestUnnamedFeaturesMustMeanTheSame(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	counts := func(vocabulary []int) *compare.File { // words have Zipf's frequencies
		return matrix(t, len(vocabulary), func(j int) float64 { return math.Floor(random.Float64() + 3/float64(5+vocabulary[j])) })
	}
	measurements := func(means ...float64) *compare.File {
		return matrix(t, len(means), func(j int) float64 { return means[j] + random.NormFloat64() })
	}
	noise := func() *compare.File { return matrix(t, 200, func(int) float64 { return random.NormFloat64() }) }
	vocabulary := random.Perm(200)
	for _, c := range []struct {
		name       string
		ana, bo    *compare.File
		isExcluded bool
	}{
		{"one vocabulary", counts(vocabulary), counts(vocabulary), false},
		{"own vocabularies", counts(vocabulary), counts(random.Perm(200)), true},
		{"own vocabularies of other sizes", counts(vocabulary), counts(random.Perm(170)), true},
		{"columns that are all alike", noise(), noise(), false},
		{"the same measurements", measurements(10, 20, 30, 40), measurements(10, 20, 30, 40), false},
		{"one differs at another site", measurements(10, 20, 30, 40), measurements(10, 20, 30, 48), false},
		{"all are larger at another site", measurements(10, 20, 30, 40), measurements(15, 25, 35, 45), false},
		{"two are swapped", measurements(10, 20, 30, 40), measurements(10, 30, 20, 40), true},
		{"other measurements", measurements(10, 20, 30, 40), measurements(25, 50, 70, 40), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			if why := conflict(c.ana, c.bo); strings.Contains(why, "have no names") != c.isExcluded {
				t.Errorf("got %q", why)
			}
		})
	}
}
