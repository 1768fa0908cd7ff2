//go:build full

package agent_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/tests/simulation"
)

// lastWord returns the code at the end of a question.
func lastWord(question string) string { return question[strings.LastIndex(question, " ")+1:] }

func TestFormerTestTargetAsFeatureNeedsConsent(t *testing.T) {
	for _, handOut := range []string{"--hand-out", "--hand-out=false"} {
		t.Run(handOut, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				teacher := newPerson(t, "teacher")
				teacher.serve("--data", teacher.write("plants.csv", plants(1)), "--model", "tree", "--test", teacher.write("a.csv", plants(601)), handOut)
				question := fmt.Sprint(teacher.try("--label", "height", "--test", teacher.path("a.csv")))
				teacher.has(question, "the column blooms, which has been your test's target", `--drop "\+blooms"`)
				teacher.serve("--label", "height", "--test", teacher.write("b.csv", plants(801))) // other rows give nothing away
				teacher.serve("--test", teacher.path("a.csv"), "--drop", "blooms")
				question = fmt.Sprint(teacher.try("--drop="))
				teacher.has(question, "the column blooms, which has been your test's target")
				teacher.serve("--drop=", "--yes", lastWord(question))
				teacher.serve() // the yes is remembered
			})
		})
	}
}

func TestRestoredFormerTargetColumnNeedsConsent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, short := newPerson(t, "teacher"), plants(1)
		teacher.serve("--data", teacher.write("plants.csv", plants(1)), "--model", "tree", "--hand-out")
		for i, line := range short {
			short[i] = line[:strings.LastIndex(line, ",")]
		}
		teacher.write("plants.csv", short)
		teacher.serve("--hand-out", "--label", "height")
		teacher.write("plants.csv", plants(1))
		teacher.has(fmt.Sprint(teacher.try("--hand-out")), "the column blooms, which has been your test's target")
	})
}

func TestEarlierTestRowsNeedConsentAfterColumnEdit(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher := newPerson(t, "teacher")
		teacher.serve("--data", teacher.write("plants.csv", plants(1)), "--model", "tree", "--test", teacher.write("a.csv", plants(101)), "--hand-out")
		teacher.handsOut()
		all := slices.Concat(plants(1), plants(101)[1:])
		for i := range all[1:] {
			all[i+1] = strings.Replace(all[i+1], "grower ", "farm ", 1)
		}
		teacher.write("plants.csv", all)
		teacher.has(fmt.Sprint(teacher.try("--hand-out", "--test=")), "40 rows withheld for an earlier test")
	})
}

func TestUndownloadedRowsUsedAsTestSetAreNotHandedOut(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, test := newPerson(t, "teacher"), plants(1)[:41]
		teacher.serve("--data", teacher.write("plants.csv", plants(1)), "--model", "tree", "--hand-out")
		teacher.serve("--hand-out=false", "--test", teacher.write("a.csv", test))
		out := teacher.serve("--hand-out", "--test=").handsOut()
		if i := slices.IndexFunc(test[1:], func(line string) bool { return strings.Contains(out, "\n"+line) }); i >= 0 {
			t.Errorf("members get %s", test[i+1])
		}
	})
}

func TestLeaderboardSurvivesTargetRename(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		ana.Stop()
		first := teacher.markOf(1, "ana")
		for _, name := range []string{"flowers", "flowers", "blooms"} {
			lines := plants(1)
			lines[0] = strings.Replace(lines[0], "blooms", name, 1)
			teacher.write("plants.csv", lines)
			teacher.serve("--hand-out", "--label", name)
			teacher.has(teacher.send("GET /board", ""), `"target":"`+name, `"name":"ana"`)
			if now := teacher.markOf(1, "ana"); now.Figure != first.Figure || now.Note != "" {
				t.Errorf("as %s: %+v, and at first %+v", name, now, first)
			}
		}
	})
}

func TestAddingTestFileKeepsHiddenRowsUntilConsent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, _ := lesson(t)
		first := teacher.handsOut()
		teacher.serve("--hand-out", "--test", teacher.write("q.csv", plants(500)))
		teacher.want(200, "", "PATCH /settings", `{"model":"tree"}`)
		teacher.want(409, "30 rows", "PATCH /settings", `{"hand-out":true}`)
		if teacher.handsOut() != first || teacher.serve().handsOut() != first {
			t.Fatal("the class gets other rows")
		}
		if all := teacher.serve(yesTo(teacher.Terminal())).handsOut(); strings.Count(all, "\n") != 101 {
			t.Errorf("after a yes, the class gets %s", all)
		}
	})
}
