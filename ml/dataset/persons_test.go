package dataset_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
)

func TestADroppedIDStillGroupsItsRows(t *testing.T) {
	random, rows := rand.New(rand.NewPCG(1, 1)), ""
	for patient := range 40 {
		age, pulse, ill := 20+random.IntN(60), 60+40*random.Float64(), random.IntN(2)
		for range 8 {
			rows += fmt.Sprintf("%d,%d,%.2f,%d\n", 1000+patient, age, pulse+random.Float64(), ill)
		}
	}
	for name, isPerson := range map[string]bool{"subject": true, "MRN": true, "record_id": true, "tree": false} {
		t.Run(name, func(t *testing.T) {
			table, err := dataset.Read(strings.NewReader(name+",age,pulse,ill\n"+rows), dataset.Options{Drop: []string{name}})
			must.NoError(t, err)
			if table.Units == nil || table.Units[0] != table.Units[7] || table.Units[7] == table.Units[8] {
				t.Errorf("the groups are %v", table.Units)
			}
			if (table.Persons != nil) != isPerson || !slices.Equal(table.Individuals, table.Units) {
				t.Errorf("the persons are %v, and the individuals %v", table.Persons, table.Individuals)
			}
		})
	}
}

// visits has three rows for each of 12 persons. Nothing in them suggests that, and the first row has no target.
func visits() string {
	random, rows := rand.New(rand.NewPCG(2, 2)), "pulse,ward,ill,case\n70,a,,\n"
	for i := range 36 {
		rows += fmt.Sprintf("%d,%c,%d,9007199254740993%02d\n", 60+random.IntN(40), 'a'+i%2, random.IntN(2), i%12)
	}
	return rows
}

func TestExplicitPersonColumnAlwaysGroupsRows(t *testing.T) {
	for _, drop := range [][]string{nil, {"case"}} {
		table, err := dataset.Read(strings.NewReader(visits()), dataset.Options{Label: "ill", Person: "Case", Drop: drop})
		must.NoError(t, err)
		for i := range 36 {
			if want := int32(i % 12); table.Persons[i] != want || table.Units[i] != want {
				t.Errorf("drop %v: row %d has the person %d and the group %d", drop, i, table.Persons[i], table.Units[i])
			}
		}
		if len(table.Columns) != 2 {
			t.Errorf("drop %v: the features are %v", drop, table.Columns)
		}
	}
}

func TestAnUnusablePersonColumnIsRefused(t *testing.T) {
	for _, c := range []struct{ column, extraRow, want string }{
		{"who", "", `there is no column "who"`},
		{"ill", "", "ill is the target"},
		{"ward", "", "needs 5 persons, but ward has 2"},
		{"case", "80,a,1,\n", "case is missing in row 38"},
	} {
		_, err := dataset.Read(strings.NewReader(visits()+c.extraRow), dataset.Options{Label: "ill", Person: c.column})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: the error is %v, want %q", c.column, err, c.want)
		}
	}
}

func TestAPossibleIDGetsANoteButAMeasurementDoesNot(t *testing.T) {
	for _, isID := range []bool{true, false} {
		random, rows := rand.New(rand.NewPCG(3, 3)), "hours,nr,wage\n"
		for nr, level := range random.Perm(60) {
			if !isID {
				level = nr
			}
			for range 6 {
				rows += fmt.Sprintf("%.2f,%d,%.2f\n", random.Float64(), nr, float64(level)+30*random.Float64())
			}
		}
		table, err := dataset.Read(strings.NewReader(rows), dataset.Options{})
		must.NoError(t, err)
		if asks := strings.Contains(fmt.Sprint(table.Notes), `for new values of "nr"`); asks != isID || table.Units != nil {
			t.Errorf("id %t: the notes are %q, and the groups %v", isID, table.Notes, table.Units)
		}
	}
}

func TestDuplicatesJoinPersonsUnlessThatLeavesOneGroup(t *testing.T) {
	persons := []int32{0, 0, 2, 2, 4, 4, 6, 6}
	for _, c := range []struct{ duplicates, want []int32 }{
		{nil, persons},
		{[]int32{0, 1, 2, 3, 4, 1, 6, 7}, []int32{0, 0, 2, 2, 0, 0, 6, 6}},
		{[]int32{0, 1, 1, 3, 3, 5, 6, 7}, persons},
	} {
		if got := dataset.JoinPersons(persons, c.duplicates); !slices.Equal(got, c.want) {
			t.Errorf("with the duplicates %v, the groups are %v, want %v", c.duplicates, got, c.want)
		}
	}
}
