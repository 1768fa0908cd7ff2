//go:build full

package agent_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"caucus/tests/simulation"
)

// houses saves a regression table that has nothing in common with plants.
func (p *person) houses() string {
	lines := []string{"area,age,price"}
	for i := range 60 {
		lines = append(lines, fmt.Sprintf("%d.5,%d,%d.25", 40+i*37%101, i%13, 100+i*37%101*3+i%7*20))
	}
	return p.write("houses.csv", lines)
}

func TestAStudentFollowsToAnotherTableAndBack(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		tree := ana.train(`{"model": "tree"}`)
		ana.train(`{"model": "bayes"}`)
		bo := newPerson(t, "bo").serve("--join", teacher.link().String(), "--model=bayes", "--label=blooms", "--ignore=water")
		time.Sleep(10 * time.Second)
		bo.Stop()

		teacher.serve(teacher.houses(), "--label=price", "--model=linear", "--hand-out", "--yes=all")
		ana.until("the new table", func() bool { return ana.members().NewTable != "" })
		ana.want(200, "so your node uses auto", "PATCH /settings", `{}`)
		ana.want(400, "only classification", "PATCH /settings", `{"model": "bayes"}`)
		if try := ana.markedTry(); try.Number != 1 || try.Settings.Model != "auto" {
			t.Errorf("on the new table: %+v", try)
		}
		bo.serve().shows("so your node predicts price")
		teacher.eventually("GET /board", `"name":"bo","model":"auto","rank"`)
		bo.has(fmt.Sprint(bo.try("--label=blooms")), "blooms")

		teacher.serve(teacher.path("plants.csv"), "--label=blooms", "--drop=grower", "--hand-out")
		current := ana.serve().markedTry()
		all := ana.tries()
		if current.Settings.Model != "bayes" || len(all) != 2 || all[1].IsOutdated || all[1].Mark.Figure != tree.Mark.Figure {
			t.Errorf("back on the first table: %+v", all)
		}
	})
}

func TestStudentScoresSurviveTestOnAnotherTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		best := ana.markedTry()
		teacher.serve(teacher.houses(), "--label=price", "--model=linear", "--hand-out", "--yes=all")
		teacher.eventually("GET /board", "it predicts blooms, not price")
		time.Sleep(10 * time.Second) // for her node to ask for its score
		ana.train(`{"model": "linear"}`)

		teacher.serve(teacher.path("plants.csv"), "--label=blooms", "--drop=grower", "--hand-out")
		ana.serve("--ignore=height").markedTry()
		if first := ana.tries()[0]; *first.Mark != *best.Mark || !first.IsBest {
			t.Errorf("her score was %+v, and is %+v in %+v", best.Mark, first.Mark, first)
		}
	})
}

func TestConsentToUndropColumnIsPerTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher := newPerson(t, "teacher")
		lines := plants(1)
		lines[0] = strings.Replace(lines[0], "water", "age", 1)
		first := teacher.write("plants.csv", lines)
		teacher.serve(first, "--drop=age", "--model=linear", "--hand-out")
		teacher.serve(teacher.houses(), "--label=price", "--drop=", "--hand-out", "--yes=all")
		teacher.has(fmt.Sprint(teacher.try(first, "--label=blooms", "--hand-out")), "column age, which you have dropped")
		renamed := teacher.write("renamed.csv", plants(1))
		teacher.has(fmt.Sprint(teacher.try(renamed, "--label=blooms", "--hand-out")), "column water")
		teacher.serve(first, "--label=blooms", "--hand-out", "--yes=all")
		if text := teacher.Terminal(); strings.Contains(text, "the table has changed") {
			t.Errorf("the return is described as an edit:\n%s", text)
		}
		teacher.serve() // asks only once
	})
}

func TestUndoCommandListsFlagsClearedByTableChange(t *testing.T) {
	for name, c := range map[string]struct{ first, second, want string }{
		"handing out":      {"--hand-out", "--hand-out", "--hand-out"},
		"lending":          {"--lend", "--lend", "--lend"},
		"lent predictions": {"--lend --answers FILE", "", "--answers .*--lend"},
	} {
		t.Run(name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				ana := newPerson(t, "ana")
				first := strings.ReplaceAll(c.first, "FILE", ana.write("asked.csv", []string{"height,water", "8000,5"}))
				ana.serve(append(strings.Fields(first), ana.write("plants.csv", plants(1)), "--drop=grower", "--model=linear")...)
				ana.serve(append(strings.Fields(c.second), ana.houses(), "--label=price", "--yes=all")...)
				ana.has(regexp.MustCompile(`To undo this.*\n.*`).FindString(ana.Terminal()), c.want)
			})
		})
	}
}

func TestGoingBackToATableAnnouncesItsEarlierCompetition(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		ana.Stop()
		zed := newPerson(t, "zed").serve()
		link := zed.link().String()
		zed.Stop()
		teacher.serve(teacher.garden(2), "--drop=grower", "--hand-out", "--yes=all", "--join", link)
		teacher.shows("A new competition would begin")
		teacher.has(fmt.Sprint(teacher.try("--join=", "--new-contest")), "A new competition would begin")
		teacher.has(fmt.Sprint(teacher.try("--join=")), "earlier competition on this table would resume")
		teacher.serve("--join=", "--yes=all").eventually("GET /board", `"name":"ana","model":"bayes","rank"`)
	})
}
