//go:build full

package node_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/tests/simulation"
)

// visits gives each row of csv an id, and repeats all rows.
func visits(csv string, times int) string {
	lines := strings.Fields(csv)
	rows := ""
	for id, line := range lines[1:] {
		rows += fmt.Sprintf("%d,%s\n", id, line)
	}
	return "id," + lines[0] + "\n" + strings.Repeat(rows, times)
}

func TestATestFileIsGroupedByPerson(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := clinic(t, "ana", 80)
		var err error
		options := dataset.Options{Person: "id", Drop: []string{"id"}}
		if ana.Table, err = dataset.Read(strings.NewReader(visits(patients(80, 'a', "0", "1"), 1)), options); err != nil {
			t.Fatal(err)
		}
		n := run(t, t.TempDir(), ana)
		test := patients(100, 9, "0", "1")
		once := onFile(t, n, test)
		repeated := onFile(t, n, visits(test, 4))
		if got, want := repeated.Members[0].Low, once.Members[0].Low; math.Abs(got-want) > 0.002 {
			t.Errorf("repeated visits move the CI's lower end from %v to %v", want, got)
		}
		warns := func(e api.Evaluation) bool { return slices.ContainsFunc(e.Findings, isOf(note.Ungrouped)) }
		if warns(repeated) || !warns(once) {
			t.Errorf("the notes are %q with ids, and %q without", repeated.Notes, once.Notes)
		}
		long := onFile(t, n, visits(test, 200)) // each person has rows in every batch
		if got, want := long.Members[0].Low, once.Members[0].Low; math.Abs(got-want) > 0.002 || warns(long) {
			t.Errorf("a long file moves the CI's lower end from %v to %v, with the notes %q", want, got, long.Notes)
		}
	})
}

func TestTheLeaderboardNamesAMissingFeature(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		bo := owner(t, "bo", strings.Replace(patients(80, 2, "0", "1"), "age", "pulse", 1))
		ana := runAll(t, t.TempDir(), clinic(t, "ana", 80), lending(t, bo), lending(t, clinic(t, "cy", 80)))[0]
		check := func(members int, about *note.Kind) {
			settledWeights(t, ana)
			e := scoreboard(t, ana, members)
			notes := fmt.Sprint(e.Notes)
			isNamed := strings.Contains(notes, "bo was scored without pulse,")
			if !isNamed || strings.Count(notes, "scored without") != 1 || !isOf(about)(e.Findings[0]) {
				t.Errorf("%s The notes are %s", e.About, notes)
			}
		}
		check(3, note.OnTable)
		run(t, t.TempDir(), clinic(t, "di", 80), ana)
		teach(t, ana, patients(30, 9, "0", "1"))
		check(4, note.OnLabelled)
		teach(t, ana, "age,pulse,sugar,state\n50,60,8,1\n")
		check(4, note.OnLabelled)
	})
}

func TestRowsWithoutAMembersFeatureDoNotRefuteIt(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		csv := patients(200, 1, "0", "1")
		own := withOptions(t, "ana", csv, dataset.Options{Ignore: []string{"sugar"}})
		ana := runAll(t, t.TempDir(), own, owner(t, "bo", csv))[0]
		check := func(after string, isRefuted, isNamed bool) {
			settledWeights(t, ana)
			e := scoreboard(t, ana, 2)
			hasNote := strings.Contains(fmt.Sprint(e.Notes), "bo was scored without sugar,")
			if isOnTable := e.Members[1].Counted >= 200; isOnTable == isRefuted || hasNote != isNamed {
				t.Errorf("after %s: %+v, with the notes %q", after, e.Members[1], e.Notes)
			}
		}
		check("the start", false, false)
		lacking := strings.Replace(patients(120, 9, "0", "1"), "sugar", "salt", 1)
		if e := onFile(t, ana, lacking); !slices.ContainsFunc(e.Findings, isOf(note.ScoredWithout)) {
			t.Errorf("a file without sugar has the findings %v", e.Findings)
		}
		check("a file without sugar", false, false)
		teach(t, ana, lacking)
		teach(t, ana, patients(1, 8, "0", "1"))
		check("labelled rows, of which one has sugar", false, true)
		teach(t, ana, patients(40, 7, "1", "0"))
		check("errors on rows with sugar", true, true)
	})
}

func TestNewRowsAreGroupedByAGuessedPerson(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		named := func(csv string, times int) string { return "patient_" + visits(csv, times) }
		n := run(t, t.TempDir(), owner(t, "ana", named(patients(30, 1, "0", "1"), 3)))
		test := patients(40, 9, "0", "1")
		want := onFile(t, n, named(test, 1)).Members[0].Low
		if got := onFile(t, n, named(test, 4)).Members[0].Low; math.Abs(got-want) > 0.01 {
			t.Errorf("repeated visits move the CI's lower end from %v to %v", want, got)
		}
		for _, csv := range []string{named(test, 1), test} {
			teach(t, n, csv)
			settledWeights(t, n)
			e := scoreboard(t, n, 1)
			if slices.ContainsFunc(e.Findings, isOf(note.UngroupedLabelled)) != (csv == test) {
				t.Errorf("labelled rows with the columns %.20q have the notes %q", csv, e.Notes)
			}
		}
	})
}

func TestOverlapWithTheTableIsCounted(t *testing.T) {
	for name, person := range map[string]string{"stated": "patient_id", "guessed": ""} {
		t.Run(name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				own := patients(30, 1, "0", "1")
				n := run(t, t.TempDir(), withOptions(t, "ana", "patient_"+visits(own, 3), dataset.Options{Person: person}))
				check := func(e api.Evaluation, want map[*note.Kind]float64) {
					t.Helper()
					for _, kind := range []*note.Kind{note.KnownPersons, note.EqualRows, note.ReplacedRows} {
						var got float64
						if i := slices.IndexFunc(e.Findings, isOf(kind)); i >= 0 {
							got = e.Findings[i].Values["rows"].(float64)
						}
						if got != want[kind] {
							t.Errorf("want %v rows in %v, but the notes are %q", want[kind], kind, e.Notes)
						}
					}
				}
				later := "patient_" + visits(patients(40, 9, "0", "1"), 1)
				copied := "patient_" + visits(own, 1)
				check(scoreboard(t, n, 1), nil)
				check(onFile(t, n, later), map[*note.Kind]float64{note.KnownPersons: 30})
				check(onFile(t, n, copied), map[*note.Kind]float64{note.EqualRows: 30})
				teach(t, n, later)
				teach(t, n, copied)
				settledWeights(t, n)
				check(scoreboard(t, n, 1), map[*note.Kind]float64{note.KnownPersons: 30, note.ReplacedRows: 30})
			})
		})
	}
}

func TestRowsWithoutATargetAreCounted(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		e := onFile(t, run(t, t.TempDir(), clinic(t, "ana", 40)), patients(30, 9, "0", "1")+"50,8,\n51,5,\n")
		// A saved report hides small counts, which "30 of the 32 rows" would give away.
		if !strings.Contains(e.About, "on the 30 rows") || !slices.Contains(e.Notes, "skipped 2 rows without a target") {
			t.Errorf("%s The notes are %q", e.About, e.Notes)
		}
	})
}

func TestLongIDsOfLabelledRowsStayApart(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		lowerEnd := func(name string, firstID int64) float64 {
			own := withOptions(t, name, visits(patients(30, 1, "0", "1"), 1), dataset.Options{Person: "id"})
			n := run(t, t.TempDir(), own)
			csv := "id,age,sugar,state\n"
			for i, line := range strings.Fields(patients(100, 9, "0", "1"))[1:] {
				csv += fmt.Sprintf("%d,%s\n", firstID+int64(i), line)
			}
			teach(t, n, csv)
			settledWeights(t, n)
			return scoreboard(t, n, 1).Members[0].Low
		}
		if short, long := lowerEnd("ana", 1000), lowerEnd("bo", 7e18); math.Abs(short-long) > 0.002 {
			t.Errorf("the CI begins at %v with short ids, and at %v with long ones", short, long)
		}
	})
}

func TestOnlyMostlyMissingFeatureCapsMembersWeight(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		csv := patients(200, 1, "0", "1")
		own := withOptions(t, "ana", csv, dataset.Options{Ignore: []string{"sugar"}})
		ana := runAll(t, t.TempDir(), own, retrained(t, owner(t, "bo", csv), "tree"))[0]
		settledWeights(t, ana)
		first := func(rows ...api.Features) string {
			batch, err := clientOf(ana).Batch(t.Context(), rows, api.Options{Timeout: "1m"})
			must.NoError(t, err)
			return fmt.Sprint(batch.Results[0].Shares)
		}
		lacking := api.Features{ByName: map[string]ml.Value{"age": ml.Number(50)}}
		complete := api.Features{ByName: map[string]ml.Value{"age": ml.Number(50), "sugar": ml.Number(8)}}
		alone := first(lacking)
		if got := first(lacking, lacking, lacking, complete); got != alone {
			t.Errorf("one complete row changes %s to %s", alone, got)
		}
		if got := first(lacking, complete); got == alone {
			t.Errorf("a usual gap gets %s, like a missing column", got)
		}
	})
}

func isOf(kind *note.Kind) func(api.EvaluationFinding) bool {
	return func(f api.EvaluationFinding) bool { return f.Code == kind.Code }
}
