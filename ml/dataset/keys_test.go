package dataset_test

import (
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
)

func TestTheSameTableHasTheSameKeys(t *testing.T) {
	keys := func(csv string, drop ...string) []uint64 {
		table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "ill", Drop: drop})
		must.NoError(t, err)
		return slices.Sorted(slices.Values(table.Keys()))
	}
	const csv = "age,dose,ill\n20,1.5,True\n30,,False\n30,,False\n40,2,True\n"
	want := keys(csv)
	if len(slices.Compact(slices.Clone(want))) != 4 {
		t.Errorf("equal rows have the same key: %v", want)
	}
	for name, c := range map[string]struct {
		keys []uint64
		same bool
	}{
		"other order":       {keys("ill,dose,age\nFalse,,30\nTrue,2,40\nFalse,,30\nTrue,1.5,20\n"), true},
		"from pandas":       {keys("age,dose,ill\n20.0,1.50,True\n30.0,NaN,False\n30.0,NaN,False\n40.0,2.0,True\n"), true},
		"from Excel":        {keys("Age;Dose;ill\n20;1,5;TRUE\n30;;FALSE\n30;;FALSE\n40;2;TRUE\n"), true},
		"a column dropped":  {keys(csv, "dose"), false},
		"one more, dropped": {keys("age,hiv,dose,ill\n20,no,1.5,True\n30,yes,,False\n30,no,,False\n40,no,2,True\n", "hiv"), true},
		"a row without ill": {keys(csv + "50,3,\n"), true},
		"another answer":    {keys(strings.Replace(csv, "2,True", "2,False", 1)), false},
		"cells exchanged":   {keys(strings.Replace(csv, "40,2", "2,40", 1)), false},
		"ten times as much": {keys(strings.Replace(csv, "40,2", "40,20", 1)), false},
	} {
		if slices.Equal(c.keys, want) != c.same {
			t.Errorf("%s: the keys are the same: %v", name, !c.same)
		}
	}
}
