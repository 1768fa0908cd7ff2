//go:build full

package agent_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cmd/caucus/agent"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestUnchangedModelKeepsScoreAfterTableEdit(t *testing.T) {
	const height = `(grower \d+,\d+)`
	for name, edit := range map[string]struct{ label, pattern, with string }{
		"a column's name":  {"blooms", "height", "size"},
		"a column's unit":  {"blooms", height, "${1}000"},
		"a label":          {"blooms", "yes$", "often"},
		"the answers unit": {"height", height, "${1}000"},
	} {
		t.Run(name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				testUnchangedModelKeepsScoreAfterTableEdit(t, edit.label, replaced(plants(1), edit.pattern, edit.with))
			})
		})
	}
}

func testUnchangedModelKeepsScoreAfterTableEdit(t *simulation.T, label string, edited []string) {
	teacher := newPerson(t, "teacher")
	handOut := func(lines []string) api.Board {
		teacher.serve("--data", teacher.write("plants.csv", lines), "--label", label, "--model", "tree", "--hand-out")
		time.Sleep(time.Minute)
		return replyOf[api.Board](teacher, "GET /board", "")
	}
	handOut(plants(1))
	online := newPerson(t, "online").serve("--join", teacher.link().String(), "--model", "linear")
	absent := newPerson(t, "absent").serve("--join", teacher.link().String(), "--model", "linear")
	teacher.eventually("GET /board", `"models":3`)
	first := teacher.markOf(1, "online")
	absent.Stop()
	teacher.Stop()
	online.serve()
	for _, e := range handOut(edited).Entries {
		if mark := teacher.markOf(1, e.Name); !e.Own && (mark.Figure != first.Figure || mark.Tries != 1 || (e.Rank == 0) != (label == "height")) {
			t.Errorf("the board has %+v, the marks have %+v, and had %+v", e, mark, first)
		}
	}
	if board := handOut(plants(1)); board.Together == nil || teacher.markOf(1, "online") != first {
		t.Errorf("after undoing it: %+v", board)
	}
	handOut(edited)
	online.serve().markedTry()
	if mark := teacher.markOf(1, "online"); mark.Note != "" || mark.Rank == 0 {
		t.Errorf("with the new table: %+v", mark)
	}
}

func TestCorrectedHiddenRowsAreRescored(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, lines := newPerson(t, "teacher"), plants(1)
		handOut := func(lines []string) {
			teacher.serve("--data", teacher.write("plants.csv", lines), "--label=height", "--model=linear", "--hand-out")
			time.Sleep(time.Minute)
		}
		handOut(lines)
		newPerson(t, "ana").serve("--join", teacher.link().String(), "--model=linear").markedTry()
		first, table := teacher.markOf(1, "ana"), teacher.handsOut()
		for i, line := range lines {
			if !strings.Contains(table, line) && i%2 == 0 { // only hidden rows change
				lines[i] = replaced(lines[i:i+1], "yes$", "no")[0]
			}
		}
		handOut(lines)
		if got, want := teacher.markOf(1, "ana").Figure, teacher.markOf(1, "teacher").Figure; got != want || got == first.Figure {
			t.Errorf("ana had %v, and has %v. The same model of the teacher has %v", first.Figure, got, want)
		}
		handOut(replaced(lines, `(grower \d+,\d+)`, "${1}.5"))
		if mark := teacher.markOf(1, "ana"); mark.Note != "" {
			t.Errorf("after a change in the last digit: %+v", mark)
		}
	})
}

func TestOfflineMembersScoreNotesHiddenFeatureEdit(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		ana.Stop()
		lines, table := plants(1), teacher.handsOut()
		isHidden := func(line string) bool { return !strings.Contains(table, "\n"+strings.Split(line, ",")[0]+",") }
		noteAfter := func(lines []string) string {
			teacher.write("plants.csv", lines)
			teacher.serve("--hand-out")
			time.Sleep(time.Minute)
			return teacher.markOf(1, "ana").Note
		}
		hidden := 1 + slices.IndexFunc(lines[1:], isHidden)
		lines = slices.Delete(lines, hidden, hidden+1)
		if note := noteAfter(lines); note != "" {
			t.Errorf("after a hidden row was deleted: %s", note)
		}
		hidden = 1 + slices.IndexFunc(lines[1:], isHidden)
		lines[hidden] = replaced(lines[hidden:hidden+1], `(grower \d+,\d+)`, "${1}.5")[0]
		teacher.has(noteAfter(lines), "^scored before features changed in 1 row of the test$")
		teacher.want(200, `"models":2`, "GET /board", "")
		ana.serve()
		if note := noteAfter(lines); note != "" {
			t.Errorf("after ana came back: %s", note)
		}
	})
}

// wantUnranked checks that no leaderboard ranks ana, that all give the reason, and that only the teacher sees her score.
func (p *person) wantUnranked(reason string) {
	p.Helper()
	time.Sleep(time.Minute)
	p.has(p.send("GET /board", ""), `"name":"ana","model":"bayes","tries":1,"figure":0,"text":"","reason":"[^";]*`+reason+`"`)
	for _, request := range []string{"GET /report.csv", "GET /marks/1.csv"} {
		p.has(p.send(request, ""), `\n,ana,bayes,,1,.*`+reason+`; its score was [\d.]+%\n`)
	}
	if board := replyOf[api.Board](p, "GET /board", ""); board.Together != nil {
		p.Errorf("she is in the ensemble: %+v", board.Together)
	}
}

func TestAScoreThatIsNotComparableHasNoRankAnywhere(t *testing.T) {
	simulation.RunCase(t, "a dropped column", func(t *simulation.T) {
		teacher, ana := lesson(t)
		ana.Stop()
		teacher.serve("--drop", "+height").wantUnranked("still had the column height")
		teacher.has(teacher.serve("--new-contest", "--yes=all").send("GET /marks/1.csv", ""), `\n,ana,bayes,,1,.*still had the column height`)
	})
	simulation.RunCase(t, "a restored column", func(t *simulation.T) {
		teacher, ana := lesson(t)
		first := teacher.markOf(1, "ana")
		teacher.serve("--drop", "+height").eventually("GET /board", "which the test does not have")
		ana.Stop()
		teacher.serve("--drop=", "--drop=grower", "--yes=all").wantUnranked("lacked the column height")
		ana.serve()
		teacher.until("her first score", func() bool { return teacher.markOf(1, "ana") == first })
	})
	simulation.RunCase(t, "many edited rows", func(t *simulation.T) {
		teacher, ana := lesson(t)
		ana.Stop()
		teacher.write("plants.csv", editRows(teacher, true, `(grower \d+,\d+)`, "${1}0"))
		teacher.serve("--hand-out").wantUnranked("features changed in 30 rows of the test")
	})
}

func TestEditedRowsAreCountedAfterAChangeOfColumns(t *testing.T) {
	for name, change := range map[string]struct{ pattern, with string }{
		"added":   {`,(\w+)$`, ",x,$1"},
		"swapped": {`,(\w+),(\w+),(\w+)$`, ",$2,$1,$3"},
		"renamed": {`^id,grower,height,water`, "id,grower,size,rain"},
		"deleted": {`^\w+,`, ""},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			teacher, ana := lesson(t)
			ana.Stop()
			edited := append(editRows(teacher, true, `(grower \d+,\d+)`, "${1}0")[:30], plants(1)[30:]...)
			teacher.write("plants.csv", replaced(plants(1), change.pattern, change.with))
			teacher.serve("--hand-out", "--yes=all")
			time.Sleep(time.Minute)
			if mark := teacher.markOf(1, "ana"); mark.Rank == 0 || mark.Note != "" {
				t.Errorf("no cell has changed: %+v", mark)
			}
			teacher.write("plants.csv", replaced(edited, change.pattern, change.with))
			teacher.serve("--hand-out")
			time.Sleep(time.Minute)
			teacher.has(teacher.markOf(1, "ana").Note, `^scored before features changed in \d rows of the test$`)
		})
	}
}

func TestAnOnlineModelIsScoredAgainAfterASmallCorrection(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, _ := lesson(t)
		lines := plants(1)
		for _, edited := range [][]string{editRows(teacher, true, `(grower \d+,\d+)`, "${1}0"), editRows(teacher, false, `(grower \d+,\d+)`, "${1}.5")} {
			for i := range lines {
				if edited[i] != plants(1)[i] {
					lines[i] = edited[i]
					break
				}
			}
		}
		teacher.write("plants.csv", lines)
		teacher.serve("--hand-out").shows("Training table: 1 cell changed. Hidden test: 1 cell changed")
		time.Sleep(time.Minute)
		if mark := teacher.markOf(1, "ana"); mark.Rank == 0 || mark.Note != "" || mark.Tries != 1 {
			t.Errorf("got %+v", mark)
		}
	})
}

func TestSortingRowsKeepsHandedOutTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, _ := lesson(t)
		first, lines := teacher.handsOut(), plants(1)
		slices.Reverse(lines[1:])
		teacher.write("plants.csv", lines)
		for range 2 {
			if teacher.serve().handsOut() != first {
				t.Fatal("the class gets another table")
			}
		}
	})
}

func TestSubsetOfLaterTestSetResumesItsOwnLeaderboard(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, week1, week2 := newPerson(t, "teacher"), plants(500)[:61], plants(500)
		for i, test := range [][]string{week1, week2, week1, week2, week1[:60], week2[:100]} {
			teacher.serve("--data", teacher.write("a.csv", plants(1)), "--model", "bayes", "--test", teacher.write("test.csv", test))
			if all := replyOf[[]api.Marks](teacher, "GET /marks", ""); !all[i%2].IsCurrent {
				t.Fatalf("start %d: %+v", i+1, all)
			}
		}
	})
}

// fetchAfterYes is a terminal that fetches the teacher's table between her yes and the training.
type fetchAfterYes struct{ teacher *person }

func (f fetchAfterYes) Write(text []byte) (int, error) {
	if strings.Contains(string(text), "agreed") {
		f.teacher.handsOut()
	}
	return len(text), nil
}

func TestRowsDownloadedDuringChangeCannotBecomeTestSet(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher := newPerson(t, "teacher")
		teacher.Prepare = func(_ *simulation.Process, h *agent.Host) {
			h.Terminal.Err = io.MultiWriter(h.Terminal.Err, fetchAfterYes{teacher})
		}
		teacher.serve("--data", teacher.write("a.csv", plants(1)), "--model", "bayes", "--hand-out")
		teacher.want(200, "", "PUT /files/test.csv", strings.Join(plants(1)[:31], "\n"))
		const change = `{"test":"test.csv","hand-out":true}`
		teacher.want(409, "", "PATCH /settings", change)
		teacher.want(400, "members have their labels", "PATCH /settings?confirm=true", change)
	})
}

func TestLeaderboardListsVotingModelFiles(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, bo := newPerson(t, "teacher"), newPerson(t, "bo")
		teacher.serve(teacher.garden(1), "--model=tree", "--test", teacher.write("test.csv", plants(1)))
		for _, here := range []string{"--here=false", "--here"} {
			teacher.serve(here, "--with", bo.export("bo.caucus", bo.garden(2), "--model=linear"))
			teacher.eventually("GET /board", `"name":"bo","model":"linear","rank".*"models":2`)
		}
		if board := replyOf[api.Evaluation](teacher.serve("--with="), "GET /evaluate", "").Board; len(board.Entries) != 1 {
			t.Errorf("without the file: %+v", board)
		}
	})
}

func TestOfflineLenderKeepsItsTestSetPredictions(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, bo := newPerson(t, "teacher"), newPerson(t, "bo")
		teacher.serve(teacher.garden(1), "--model=tree", "--test", teacher.write("test.csv", plants(1)))
		bo.serve(bo.garden(2), "--model=linear", "--lend", "--join", teacher.link().String())
		time.Sleep(time.Minute)
		bo.Stop()
		teacher.write("test.csv", plants(1)[:100])
		teacher.serve().eventually("GET /evaluate", `"name":"bo"[^}]*"counted":99`)
		teacher.write("test.csv", plants(500))
		teacher.serve().want(200, "has not predicted the current test set", "GET /evaluate", "")
	})
}

func TestLeaderboardNamesFeatureMissingFromTestSet(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, _ := lesson(t)
		bo := newPerson(t, "bo")
		bo.serve(bo.garden(2, "height", "size"), "--model=linear", "--join", teacher.link().String())
		teacher.eventually("GET /board", `"name":"bo"[^}]*the column size`)
	})
}

func TestStudentKeepsTableWhileHandOutIsOff(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		first, di := teacher.handsOut(), newPerson(t, "di")
		di.serve(di.garden(2), "--model=tree", "--hand-out", "--join", teacher.link().String())
		time.Sleep(time.Minute)
		teacher.serve("--hand-out=false")
		time.Sleep(time.Minute)
		ana.serve().want(200, first, "GET /table.csv", "")
		ana.serve("--join", teacher.link().String()).want(200, first, "GET /table.csv", "")
		ana.serve("--join", di.link().String()).shows("the table that di has")
	})
}

// editRows returns plants(1) with a replacement in the rows that the teacher hands out, or in the hidden ones.
func editRows(teacher *person, hidden bool, pattern, with string) []string {
	lines, table := plants(1), teacher.handsOut()
	for i, line := range lines {
		if id, _, _ := strings.Cut(line, ","); i > 0 && strings.Contains(table, "\n"+id+",") != hidden {
			lines[i] = replaced(lines[i:i+1], pattern, with)[0]
		}
	}
	return lines
}

func TestOnlyFreshScoresCompeteForBest(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		handOut := func(lines []string) {
			teacher.write("plants.csv", lines)
			teacher.serve("--hand-out")
			time.Sleep(time.Minute)
		}
		handOut(editRows(teacher, true, `([0-4],\d+),(yes|no)$`, "${1},yes")) // wrong labels, so that their correction raises all scores
		ana.markedTry()
		ana.train(`{"model": "tree"}`)
		for _, lines := range [][]string{plants(1), plants(1)[:90]} {
			handOut(lines)
			if all := ana.tries(); !all[0].IsOutdated || all[1].IsOutdated || all[0].IsBest || all[1].IsBest {
				t.Errorf("only the second is scored again, so none is the best: %+v, %+v", all, all[1].Mark)
			}
		}
		ana.serve().markedTry()
		ana.train(`{"ignore": ["height"]}`)
		if all := ana.tries(); !all[0].IsOutdated || !all[1].IsBest {
			t.Errorf("of two fresh scores, one is the best: %+v", all)
		}
	})
}

func TestAScoreOnOldFeaturesIsFlaggedEverywhere(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		ana.markedTry()
		teacher.write("plants.csv", replaced(plants(1), `(grower \d+,\d+)`, "${1}0")) // handed-out and hidden rows alike
		teacher.serve("--hand-out")
		ana.until("an outdated try", func() bool { return ana.tries()[0].IsOutdated })
		for _, request := range []string{"GET /board", "GET /evaluate", "GET /marks", "GET /marks/1.csv", "GET /marks/1.html"} {
			teacher.want(200, "before features changed in 30 rows", request, "")
		}
		ana.want(200, "before features changed in 30 rows", "GET /board", "")
		if ana.serve().markedTry(); teacher.markOf(1, "ana").Note != "" {
			t.Errorf("with the new table: %+v", teacher.markOf(1, "ana"))
		}
	})
}

func TestTableEditsAreSummarisedForTeacherAndStudents(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		bo := newPerson(t, "bo").serve("--join", teacher.link().String(), "--model", "bayes")
		time.Sleep(10 * time.Second)
		bo.Stop()
		lines := editRows(teacher, true, ",(yes|no)$", ",yes")
		relabelled := strings.Count(strings.Join(lines, "\n"), "yes") - strings.Count(strings.Join(plants(1), "\n"), "yes")
		teacher.write("plants.csv", append(lines, plants(500)[1:3]...))
		teacher.serve("--hand-out").shows(fmt.Sprintf("Training table: 2 rows added. Hidden test: %d labels changed. Scores", relabelled))
		ana.eventually("GET /members", `teacher has changed the table: 2 rows added\. `) // and nothing about the hidden rows
		bo.serve().shows("teacher has changed the table: 2 rows added")
		if edits := replyOf[api.Setup](teacher.serve(), "GET /settings", "").TableEdits; edits != "" {
			t.Errorf("after a restart with the same file: %s", edits)
		}
		teacher.serve("--drop", "+water").shows("Training table: column water removed. Hidden test: column water removed.")
		ana.eventually("GET /members", `changed the table: 2 rows added, column water removed\. `)
	})
}

func TestEditsOfATestFileAreSummarised(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, test := newPerson(t, "teacher"), plants(500)
		teacher.serve(teacher.garden(1), "--model=bayes", "--test", teacher.write("test.csv", test))
		test[1] = strings.NewReplacer("yes", "no", "no", "yes").Replace(test[1])
		teacher.write("test.csv", test[:98])
		teacher.serve().shows("the test file has changed: 3 rows removed, 1 label changed")
	})
}
