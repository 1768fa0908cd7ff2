//go:build full

package agent_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// exactBoard returns the board of one of the person's tests.
func (p *person) exactBoard(test int) *api.Board {
	return replyOf[[]api.Marks](p, "GET /marks", "")[test-1].Board
}

func TestEnsembleScorePersistsAfterStudentsGoOffline(t *testing.T) {
	for _, label := range []string{"blooms", "height"} {
		t.Run(label, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) { testEnsembleScorePersistsAfterStudentsGoOffline(t, label) })
		})
	}
}

func testEnsembleScorePersistsAfterStudentsGoOffline(t *simulation.T, label string) {
	teacher := newPerson(t, "teacher")
	teacher.serve("--data", teacher.write("plants.csv", plants(1)), "--label", label, "--model", "linear", "--hand-out")
	if alone := teacher.exactBoard(1); alone.Together != nil || alone.Always == nil {
		t.Fatalf("alone: %+v", alone)
	}
	ana := newPerson(t, "ana").serve("--join", teacher.link().String(), "--model", "tree")
	bo := newPerson(t, "bo").serve("--join", teacher.link().String(), "--model", "knn")
	ana.eventually("GET /board", `"models":3`)
	exact, hers := teacher.exactBoard(1), replyOf[api.Evaluation](ana, "GET /evaluate", "").Board
	if hers.Together.Figure != ml.RoundSignificant(exact.Together.Figure, 2) || hers.Always.Figure != ml.RoundSignificant(exact.Always.Figure, 2) {
		t.Errorf("ana reads %+v and %+v, want two digits of %+v and %+v", hers.Together, hers.Always, exact.Together, exact.Always)
	}
	teacher.has(teacher.send("GET /report", ""), "<td>ensemble</td><td>3 models</td><td>"+exact.Together.Text, `<td>baseline \(`+exact.Always.Name)
	if marks := teacher.send("GET /report.csv", ""); len(exact.Entries) != 3 || strings.Count(marks, "\n") != 4 {
		t.Errorf("the marks are not those of three members:\n%s", marks)
	}

	ana.Stop()
	bo.Stop()
	newPerson(t, "cy").serve("--join", teacher.link().String(), "--model", "tree")
	teacher.want(200, "", "POST /members/cy/remove", "") // that changes the token, and with it the table's digests
	for _, args := range [][]string{nil, {"--new-contest", "--yes", "all"}} {
		if now := teacher.serve(args...).exactBoard(1); now.Together == nil || *now.Together != *exact.Together || *now.Always != *exact.Always {
			t.Errorf("after a start with %v: %+v and %+v, want %+v and %+v", args, now.Together, now.Always, exact.Together, exact.Always)
		}
	}
}

func TestEnsembleScoreMatchesInLeaderboardAndEvaluate(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, withCopies := newPerson(t, "teacher"), append(plants(1), plants(1)[1:40]...)
		teacher.serve("--data", teacher.write("plants.csv", withCopies), "--label", "height", "--drop", "id,grower", "--model", "linear", "--hand-out")
		newPerson(t, "ana").serve("--join", teacher.link().String(), "--model", "tree")
		newPerson(t, "bo").serve("--join", teacher.link().String(), "--model", "knn", "--ignore", "blooms")
		teacher.eventually("GET /board", `"models":3`)
		e := replyOf[api.Evaluation](teacher, "GET /evaluate", "")
		if board, scoreboard := e.Board.Together.Figure, e.Joint.Number.Error; math.Abs(board-scoreboard) > 0.01 {
			t.Errorf("the board has %v, and the scoreboard %v", board, scoreboard)
		}
	})
}

// Each member has seen mostly one label. Only weights by who knows such rows get all three right.
func TestLeaderboardEnsembleWeightsBySimilarity(t *testing.T) {
	simulation.Run(t, testLeaderboardEnsembleWeightsBySimilarity)
}

func testLeaderboardEnsembleWeightsBySimilarity(t *simulation.T) {
	random := rand.New(rand.NewPCG(1, 1))
	rows := func(counts ...int) []string {
		lines := []string{"size,kind"}
		for kind, count := range counts {
			for range count {
				lines = append(lines, fmt.Sprintf("%.3f,%c", float64(3*kind)+random.Float64(), "abc"[kind]))
			}
		}
		return lines
	}
	teacher, ana, bo := newPerson(t, "teacher"), newPerson(t, "ana"), newPerson(t, "bo")
	test := rows(10, 20, 20)
	teacher.serve("--data", teacher.write("a.csv", rows(50, 10)), "--label", "kind", "--model", "tree", "--test", teacher.write("test.csv", test))
	ana.serve("--data", ana.write("b.csv", rows(10, 50)), "--model", "tree", "--join", teacher.link().String())
	bo.serve("--data", bo.write("c.csv", rows(10, 0, 50)), "--model", "tree", "--join", teacher.link().String())
	teacher.eventually("GET /board", `"models":3`)
	check := func(step string, together, always float64) {
		b := teacher.exactBoard(1) // "a" is the most common label of her table, and the rarest of the test
		if math.Abs(b.Together.Figure-together) > 1e-9 || b.Always.Name != "always a" || b.Always.Figure != always {
			t.Errorf("%s: %+v and %+v, want %v and %v", step, b.Together, b.Always, together, always)
		}
	}
	check("at first", 1, 0.2)

	ana.Stop()
	bo.Stop()
	test[1] = strings.Replace(test[1], ",a", ",c", 1)
	teacher.serve("--test", teacher.write("test.csv", test))
	check("with a corrected answer", 0.98, 0.18)
	teacher.want(200, "", "POST /members/bo/remove", "")
	check("without bo", 0.58, 0.18)
}

func TestNewEnsembleScoresAreLimitedBySubmissions(t *testing.T) {
	simulation.Run(t, testNewEnsembleScoresAreLimitedBySubmissions)
}

func testNewEnsembleScoresAreLimitedBySubmissions(t *simulation.T) {
	teacher := newPerson(t, "teacher")
	teacher.serve("--data", teacher.write("plants.csv", plants(1)), "--label", "height", "--model", "linear", "--hand-out")
	ana, bo := newPerson(t, "ana"), newPerson(t, "bo")
	together := func(p *person, kind string) *api.Reference {
		p.serve("--join", teacher.link().String(), "--model", kind)
		teacher.eventually("GET /board", `"name":"`+p.name+`","model":"`+kind+`","rank"`)
		return teacher.exactBoard(1).Together
	}
	first := map[string]api.Reference{"tree": *together(ana, "tree"), "knn": *together(ana, "knn")}
	for i, kind := range strings.Fields("tree knn tree knn tree knn") {
		if now := together(ana, kind); now == nil || *now != first[kind] || first["tree"] == first["knn"] {
			t.Fatalf("return %d, to %s: %+v, and at first %+v", i+1, kind, now, first)
		}
	}

	together(bo, "tree")
	if now := together(ana, "tree"); now != nil {
		t.Errorf("no try has paid for these three models: %+v", now)
	}
	ana.want(200, "is hidden until", "GET /board", "")
	teacher.want(200, "is hidden until", "GET /evaluate", "")
	if together(bo, "boost") == nil || replyOf[api.Board](ana, "GET /board", "").Note != "" {
		t.Error("a try does not bring the figure back")
	}
}

func TestTheTeacherChangesHerName(t *testing.T) { simulation.Run(t, testTheTeacherChangesHerName) }

func testTheTeacherChangesHerName(t *simulation.T) {
	teacher := newPerson(t, "teacher")
	teacher.start("--data", teacher.write("plants.csv", plants(1)), "--model", "bayes", "--hand-out")
	teacher.shows("the leaderboard lists you as")
	teacher.want(200, `"unnamed":true`, "GET /settings", "")
	ana := newPerson(t, "ana").serve("--join", teacher.members().JoinLink, "--model", "tree")
	ana.eventually("GET /board", `"models":2`)

	teacher.want(200, `"unnamed":false`, "PATCH /settings", `{"name":"Ms O'Núñez"}`)
	ana.eventually("GET /board", `"keeper":"Ms O'Núñez".*"name":"Ms O'Núñez"`)
	ana.want(200, `"taken":"Ms O'Núñez"`, "GET /settings", "")
	teacher.Stop()
	ana.serve().shows("the table that Ms O'Núñez has")
	teacher.start("--data", teacher.path("plants.csv"), "--model", "bayes", "--hand-out")
	if b := teacher.exactBoard(1); len(b.Entries) != 2 || teacher.markOf(1, "Ms O'Núñez").Tries != 1 || teacher.markOf(1, "ana").Tries != 1 {
		t.Errorf("the next day: %+v", b)
	}
}

func TestLeaderboardKeepsUnicodeAndMarksReservedNames(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		for name, shown := range map[string]string{"D’Arcy": `"`, "प्रिया": `"`, "Together": ` \(`, "always no": ` \(`} {
			ana.want(200, "", "PATCH /settings", `{"name":"`+name+`"}`)
			ana.start("--node", "ana")
			teacher.eventually("GET /board", `"name":"`+name+shown)
		}
		ana.start("--name", "ana").shows("ana keeps the name")
	})
}

func TestRegressionBaselineIsTrainingMedian(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, lines := newPerson(t, "teacher"), []string{"size,rating"}
		for i := range 100 {
			lines = append(lines, fmt.Sprintf("%d.5,%v", i, []float64{1, 4.3, 4.3, 4.3, 190}[i%5]))
		}
		teacher.serve(teacher.write("apps.csv", lines), "--label=rating", "--as=number", "--model=tree", "--hand-out")
		teacher.has(teacher.exactBoard(1).Always.Name, `^always 4\.3$`)
	})
}

// 0.6.0 stored figures, but no votes. So a student counts for "together" only when her node has answered again.
func TestEnsembleScoreAddsReturningMembersAfterUpgrade(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher := newPerson(t, "teacher")
		teacher.serve("--data", teacher.write("plants.csv", plants(1)), "--label", "blooms", "--model", "linear", "--hand-out")
		ana := newPerson(t, "ana").serve("--join", teacher.link().String(), "--model", "tree")
		bo := newPerson(t, "bo").serve("--join", teacher.link().String(), "--model", "knn")
		teacher.eventually("GET /board", `"models":3`)
		want := *teacher.exactBoard(1).Together
		for _, p := range []*person{ana, bo, teacher} {
			p.Stop()
		}
		teacher.storeMarksAsRelease060()

		teacher.serve()
		ana.serve()
		teacher.eventually("GET /board", `"models":2`)
		bo.serve()
		teacher.eventually("GET /board", `"models":3`)
		if now := *teacher.exactBoard(1).Together; now != want {
			t.Errorf("together is %+v, and was %+v", now, want)
		}
	})
}

// storeMarksAsRelease060 leaves of a stopped teacher's marks only what 0.6.0 has stored.
func (p *person) storeMarksAsRelease060() {
	dir := filepath.Join(p.folder(), split.Dir)
	votes, _ := filepath.Glob(filepath.Join(dir, "votes-*.gob"))
	for _, path := range votes {
		must.NoError(p.T, os.Remove(path))
	}
	boards, _ := filepath.Glob(filepath.Join(dir, "board-*.json"))
	text, err := os.ReadFile(boards[0])
	must.NoError(p.T, err)
	var marks map[string]map[string]json.RawMessage
	must.NoError(p.T, json.Unmarshal(text, &marks))
	for _, mark := range marks {
		maps.DeleteFunc(mark, func(field string, _ json.RawMessage) bool {
			return !slices.Contains([]string{"name", "model", "figure", "tries", "answers", "columns"}, field)
		})
	}
	text, err = json.Marshal(marks)
	must.NoError(p.T, err)
	must.WriteFile(p.T, boards[0], text)
}
