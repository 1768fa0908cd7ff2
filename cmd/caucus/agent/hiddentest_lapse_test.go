//go:build full

package agent_test

import (
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"caucus/node/addon/hiddentest"
	"caucus/node/api"
	"caucus/tests/proxy"
	"caucus/tests/simulation"
)

// lessonWithOwnTest is lesson, in which the student has scored both models on a test of her own.
func lessonWithOwnTest(t *simulation.T, args ...string) (teacher, ana *person, scores *api.Board) {
	teacher, ana = lesson(t)
	ana.serve(append(args, "--test", ana.write("mine.csv", plants(1001)))...)
	ana.eventually("GET /marks", `"together"`)
	return teacher, ana, ana.savedScores()
}

// savedScores returns the leaderboard of the first test after a minute, whether or not that has ended.
func (p *person) savedScores() *api.Board {
	time.Sleep(time.Minute)
	board := replyOf[[]api.Marks](p, "GET /marks", "")[0].Board
	for i := range board.Entries {
		board.Entries[i].Away = false
	}
	return &api.Board{Entries: board.Entries, Together: board.Together, Always: board.Always}
}

func (p *person) wantSavedScores(want *api.Board) {
	p.Helper()
	if got := p.savedScores(); !reflect.DeepEqual(got, want) {
		const text = "the leaderboard is\n%+v %+v %+v\nand was\n%+v %+v %+v"
		p.Errorf(text, got.Entries, got.Together, got.Always, want.Entries, want.Together, want.Always)
	}
}

// otherClass returns a teacher whose plants have the opposite target.
func otherClass(t *simulation.T) *person {
	ugo := newPerson(t, "ugo")
	return ugo.serve(ugo.garden(2, ",yes", ",no", ",no", ",yes"), "--drop=grower", "--model=bayes", "--hand-out")
}

func TestLeaderboardIsUnchangedWhenItsOwnerChangesTeam(t *testing.T) {
	for name, move := range map[string]func(ana, ugo *person){
		"a link": func(ana, ugo *person) {
			ana.serve("--join", ugo.link().String())
			if text := ana.Terminal(); strings.Contains(text, "each member gets") {
				ana.Errorf("no test row leaves, but the start says:\n%s", text)
			}
		},
		"the web UI": func(ana, ugo *person) {
			ana.want(200, `"test":""`, "PATCH /settings?confirm=true", `{"join":"`+ugo.link().String()+`"}`)
		},
		"an inviter who returns later": func(ana, ugo *person) {
			ugo.Stop()
			ana.serve("--join", ugo.link().String())
			time.Sleep(time.Minute)
			ugo.serve()
		},
		"a join that stays pending after the download": func(ana, ugo *person) {
			link := ugo.link()
			onlyTable := http.NewServeMux()
			onlyTable.Handle("/hand-out", proxy.To(link.URL, ugo.Browser.Client().Transport))
			ugo.Start().Serve(":8000", onlyTable)
			link.URL = fmt.Sprintf("http://%s:8000", ugo.Address())
			ana.serve("--join", link.String(), "--nearby=false").shows("table that ugo has handed out")
			time.Sleep(time.Minute)
			ana.want(200, "mine.csv", "GET /settings", "")
			ana.serve("--join", ugo.link().String())
		},
		"leaving": func(ana, _ *person) { ana.want(200, "", "POST /leave", "{}") },
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			_, ana, scores := lessonWithOwnTest(t, "--lend")
			move(ana, otherClass(t))
			ana.shows(`the setting "test" was for another team`)
			ana.wantSavedScores(scores)
			for _, sent := range replyOf[api.Sheet](ana, "GET /privacy", "").Sent {
				if sent.Name == "ugo" && sent.What == api.SentTestRows {
					t.Errorf("ugo has got %d test rows", sent.Count)
				}
			}
		})
	}
}

func TestStartSaysThatTestRowsLeaveAfterRejoiningTheSameTeam(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana, scores := lessonWithOwnTest(t)
		ana.serve("--join", teacher.link().String()).shows("each member gets the 100 rows")
		ana.wantSavedScores(scores)
	})
}

func TestSavedTestEndsWithTheHandedOutTask(t *testing.T) {
	for name, c := range map[string]struct {
		header, label string
		ofStudent     []string
		isOtherClass  bool
	}{
		"another target":                 {header: "id,grower,height,water,sold", label: "sold"},
		"other features":                 {header: "id,grower,price,weight,blooms", label: "blooms"},
		"a target that the test has too": {header: "id,grower,height,water,blooms", label: "water"},
		"a saved target that gives way":  {header: "id,grower,height,water,sold", label: "sold", ofStudent: []string{"--label=blooms"}},
		"another class":                  {header: "id,grower,height,water,sold", label: "sold", isOtherClass: true},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			teacher, ana, scores := lessonWithOwnTest(t, c.ofStudent...)
			ana.Stop()
			if c.isOtherClass {
				teacher = newPerson(t, "ugo")
			}
			table := teacher.write("next.csv", append([]string{c.header}, plants(2001)[1:]...))
			teacher.serve(table, "--label", c.label, "--model=tree", "--hand-out", "--yes=all")
			var args []string
			if c.isOtherClass {
				args = []string{"--join", teacher.link().String()}
			}
			ana.has(fmt.Sprint(ana.try(append(args, "--test", ana.path("mine.csv"))...)), "test set cannot be used|Members would get")
			ana.serve(args...).shows(`the setting "test" was for another target or table`)
			ana.wantSavedScores(scores)
			ana.serve().want(200, `"test":""`, "GET /settings", "")
		})
	}
}

// Only the trained model shows that the task has changed: the table still has the old feature.
func TestLapsedHandOutServesNoTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, cy := newPerson(t, "teacher"), newPerson(t, "cy")
		teacher.serve(teacher.write("plants.csv", plants(1)), "--drop=grower", "--model=bayes", "--hand-out", "--ignore=water")
		handedOut := func() int {
			table, err := hiddentest.FetchHandOut(t.Context(), cy.Browser.Machine, teacher.link())
			if err != nil {
				return 0
			}
			return len(table.CSV)
		}
		if handedOut() == 0 {
			t.Fatal("the table is not handed out at first")
		}
		teacher.serve("--ignore=height").shows(`the setting "hand-out" was for another target or table`)
		if size := handedOut(); size > 0 {
			t.Errorf("the setting is off, but the link gives %d bytes of the table", size)
		}
	})
}
