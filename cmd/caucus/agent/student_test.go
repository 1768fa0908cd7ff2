//go:build full

package agent_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/addon/hiddentest/board"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func (p *person) tries() []api.Try { return replyOf[[]api.Try](p, "GET /tries", "") }

// markedTry waits for the mark of the current try.
func (p *person) markedTry() (try api.Try) {
	p.Helper()
	p.until("a mark", func() bool {
		all := p.tries()
		try = all[slices.IndexFunc(all, func(try api.Try) bool { return try.IsCurrent })]
		return try.Mark != nil && !try.IsOutdated
	})
	return try
}

func (p *person) train(settings string) api.Try {
	p.Helper()
	p.want(200, "", "PATCH /settings", settings)
	return p.markedTry()
}

func TestHandedOutTableIsServedOnlyToLocalStudent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		given, shown := teacher.handsOut(), replyOf[api.TakenTable](ana, "GET /table", "")
		text := strings.Join(shown.Columns, ",") + "\n"
		for _, row := range shown.Rows {
			text += strings.Join(row, ",") + "\n"
		}
		if saved := ana.want(200, "", "GET /table.csv", ""); saved != given || text != given {
			t.Errorf("she was given:\n%s\nsees:\n%s\nand saves:\n%s", given, text, saved)
		}
		for _, request := range []string{"GET /table", "GET /table.csv"} {
			teacher.want(404, "handed-out table", request, "")
			for header, want := range map[string]int{"Authorization": 401, "X-Forwarded-For": 403, "Origin": 403} {
				if status, _, _ := ana.Send(request, nil, header, "other"); status != want {
					t.Errorf("%s with another %s: status %d", request, header, status)
				}
			}
		}
	})
}

func TestIgnoringColumnsKeepsHandedOutTableCompatible(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		bo := newPerson(t, "bo").serve("--join", teacher.link().String(), "--model", "tree", "--ignore", "water,gone")
		bo.shows(`there is no column "gone"`)
		ana.want(200, "so the model uses all", "PATCH /settings", `{"ignore": ["height", "water"]}`)
		all, few := ana.markedTry(), ana.train(`{"ignore": ["Height"], "lend": true}`)
		if few.Mark.Reason != "" || few.Mark.Figure >= all.Mark.Figure {
			t.Errorf("with height: %+v, without: %+v", all.Mark, few.Mark)
		}
		time.Sleep(time.Minute) // for the copy to travel
		ana.Stop()
		teacher.eventually("GET /consensus?height=8000&water=3&wait=all", `"name":"ana".*"copy":"`)
		ana.serve().want(200, `"ignore":["height"]`, "GET /settings", "")
		ana.eventually("GET /consensus?height=8000&water=3&wait=all", `(?s)("outcome":"ok".*){3}`) // bo shares no column with her
		ana.eventually("GET /evaluate", `"name":"bo"[^}]*"counted":70`)                            // only the same table lets her measure him
	})
}

func TestRevertedModelRestoresScoreWithoutNewSubmission(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		first, exact := ana.train(`{"model": "auto"}`), teacher.markOf(1, "ana").Figure
		ana.eventually("GET /board", fmt.Sprintf(`"name":"ana"[^}]*"figure":%v,"text":%q`, first.Mark.Figure, first.Mark.Text))
		ana.train(`{"model": "tree", "params": {"max_depth": "1"}, "ignore": ["height"]}`)
		ana.Stop()
		teacher.Stop()
		teacher.serve()
		settings, _ := json.Marshal(first.Settings)
		again := ana.serve().train(string(settings))
		teacher.eventually("GET /board", `"name":"ana","model":"auto"`)
		if mark := teacher.markOf(1, "ana"); mark.Figure != exact || mark.Tries != 3 || again.Number != 2 || len(ana.tries()) != 3 {
			t.Fatalf("she had %v, and has %+v with %+v", exact, mark, ana.tries())
		}

		corrected := strings.Replace(strings.Join(plants(1), "\n"), ",yes", ",no", 20)
		teacher.Stop()
		teacher.serve("--data", teacher.write("plants.csv", []string{corrected}), "--hand-out")
		ana.until("an outdated try", func() bool { return ana.tries()[2].IsOutdated })
		ana.train(`{"model": "bayes"}`)
		if mark := teacher.markOf(1, "ana"); mark.Tries != 4 {
			t.Errorf("an old model on new answers is a try: %+v", mark)
		}
	})
}

func TestFullSubmissionHistoryKeepsBest(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		_, ana := lesson(t)
		ana.markedTry()
		for depth := range board.MaxSubmissions {
			ana.train(fmt.Sprintf(`{"model": "tree", "params": {"max_depth": "%d"}, "ignore": ["height"]}`, depth+1))
		}
		if all := ana.tries(); len(all) != board.MaxSubmissions || !all[0].IsBest || all[1].Number != 3 {
			t.Errorf("got %+v", all)
		}
		ana.Stop()
		must.WriteFile(ana.T, filepath.Join(ana.folder(), "tries.json"), `{"damaged`)
		if try := ana.serve().markedTry(); try.Number != 1 {
			t.Errorf("after damage: %+v", try)
		}
	})
}

func TestSubmissionsTiedAfterRoundingAreAllBest(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		_, ana := lesson(t)
		ana.markedTry()
		for _, settings := range []string{`{"model": "linear"}`, `{"params": {"C": "1.01"}}`, `{"ignore": ["water"]}`, `{"params": {}}`} {
			ana.train(settings)
		}
		all, ties := ana.tries(), 0
		top := slices.MaxFunc(all, func(a, b api.Try) int { return cmp.Compare(a.Mark.Figure, b.Mark.Figure) })
		for _, try := range all {
			if try.IsBest != (try.Mark.Text == top.Mark.Text) {
				t.Errorf("the top score is %s, and %+v has %s", top.Mark.Text, try, try.Mark.Text)
			} else if try.IsBest {
				ties++
			}
		}
		if ties < 2 {
			t.Errorf("no tie: %+v", all)
		}
	})
}

func TestSubmissionsShowWhichIsOnLeaderboard(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		ana.markedTry()
		ana.train(`{"model": "tree"}`)
		teacher.Stop()
		ana.train(`{"model": "bayes"}`)
		if all := ana.tries(); all[0].IsOnBoard || !all[1].IsOnBoard {
			t.Errorf("while the teacher is off: %+v", all)
		}
		teacher.serve()
		ana.until("try 1 on the board", func() bool { return ana.tries()[0].IsOnBoard })
		if other := ana.tries()[1]; other.IsOnBoard || other.IsOutdated {
			t.Errorf("when she is back: %+v", other)
		}
		teacher.serve("--drop", "+water")
		ana.until("an outdated try", func() bool { return ana.tries()[1].IsOutdated })
	})
}

func TestStudentsFirstPredictionUsesLearnedWeights(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		newPerson(t, "bo").serve("--join", teacher.link().String(), "--model", "tree", "--ignore", "height")
		weights := func() map[string]float64 {
			time.Sleep(time.Minute)
			byName := map[string]float64{}
			for _, v := range replyOf[api.Consensus](ana, "GET /consensus?height=8000&water=3&wait=all", "").Votes {
				byName[v.Name] = v.Weight
			}
			return byName
		}
		if first, second := weights(), weights(); !maps.Equal(first, second) || first["bo"] >= first["ana"] {
			t.Errorf("first %v, then %v", first, second)
		}
	})
}

func TestConsoleSuggestsCommandToUseHandedOutTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, bo := newPerson(t, "teacher"), newPerson(t, "bo")
		leaky := []string{"water,petals,blooms"}
		for i := range 300 {
			leaky = append(leaky, fmt.Sprint(i*37%101, ",", []string{"none,no", "some,yes"}[i%2]))
		}
		teacher.serve("--data", teacher.write("leaky.csv", leaky), "--model", "tree", "--hand-out").shows("--drop petals")
		link := teacher.link().String()
		bo.serve("--data", bo.write("own.csv", plants(1)), "--label", "height", "--model", "tree", "--join", link)
		bo.shows(fmt.Sprintf("serve --node bo --data= --model auto --join %q", link))
		bo.start("--node", "bo", "--data=", "--join", link).shows("--ignore petals")
		teacher.eventually("GET /board", `"name":"bo","model":"tree","rank"`)
	})
}

func TestRestartedStudentFetchesUpdatedTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		time.Sleep(10 * time.Second)
		ana.Stop()
		teacher.serve("--drop", "grower,water")
		ana.serve().want(200, `"columns":["id","height","blooms"]`, "GET /table", "")
	})
}

func TestRegressionHandOutDoesNotOverrideOwnTarget(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := newPerson(t, "teacher"), newPerson(t, "ana")
		teacher.serve(teacher.garden(1), "--label=height", "--model=linear", "--hand-out")
		ana.serve(ana.garden(2, ",yes", ",1", ",no", ",0"), "--label=blooms", "--model=bayes", "--join", teacher.link().String())
		ana.shows("--data= --model auto --join")
		time.Sleep(10 * time.Second)
		ana.serve("--data=", "--model=auto").shows("It predicts height")
	})
}
