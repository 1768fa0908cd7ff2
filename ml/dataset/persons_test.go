package dataset_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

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
	for name, isPerson := range map[string]bool{"subject": true, "MRN": false, "record_id": false} {
		t.Run(name, func(t *testing.T) {
			table, err := dataset.Read(strings.NewReader(name+",age,pulse,ill\n"+rows), dataset.Options{Drop: []string{name}})
			if err != nil {
				t.Fatal(err)
			}
			if table.Units == nil || table.Units[0] != table.Units[7] || table.Units[7] == table.Units[8] {
				t.Errorf("the groups are %v", table.Units)
			}
			asks := strings.Contains(fmt.Sprint(table.Notes), "rename the column to subject")
			if (table.Persons != nil) != isPerson || asks == isPerson {
				t.Errorf("it has persons for %d rows, and the notes %q", len(table.Persons), table.Notes)
			}
		})
	}
}
