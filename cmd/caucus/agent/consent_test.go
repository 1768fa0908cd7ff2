//go:build full

package agent_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/cmd/caucus/agent"
	"caucus/node/addon/hiddentest"
	"caucus/tests/simulation"
)

// dosed returns a header and 120 patients, each with its own dose. The decimals of all doses are mark.
func dosed(mark int) []string {
	lines, random := []string{"dose,age,ill"}, rand.New(rand.NewPCG(uint64(mark), 1))
	for _, i := range random.Perm(120) {
		age := 20 + random.IntN(60)
		lines = append(lines, fmt.Sprintf("%d.%d,%d,%t", i, mark, age, age+random.IntN(30) > 65))
	}
	return lines
}

// withTarget returns the rows of dosed under another target.
func withTarget(target string, lines []string) []string {
	return append([]string{"dose,age," + target}, lines[1:]...)
}

// A witness is a member whose model is an app that records the patients that it is asked about.
type witness struct {
	*person
	mu    sync.Mutex
	doses map[string]bool
}

func newWitness(t *simulation.T, name string, args ...string) *witness {
	w := &witness{person: newPerson(t, name), doses: map[string]bool{}}
	app := w.Start().Serve("127.0.0.1:8000", http.HandlerFunc(func(reply http.ResponseWriter, r *http.Request) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.doses[r.FormValue("dose")] = true
		fmt.Fprintf(reply, `{"prediction":"%t"}`, r.FormValue("age") > "50")
	}))
	request := "curl '" + app + "/predict?dose={{dose}}&age={{age}}'"
	w.serve(append(args, w.write("own.csv", dosed(55555)), "--upstream", request)...)
	return w
}

// got returns how many of dosed(mark) have arrived after two more minutes, and how many lent models.
func (w *witness) got(mark int) (rows, models int) {
	time.Sleep(2 * time.Minute)
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range 120 {
		if w.doses[fmt.Sprintf("%d.%d", i, mark)] {
			rows++
		}
	}
	if copies, _ := os.ReadDir(filepath.Join(w.folder(), "lent")); len(copies) > 0 {
		models = 1
	}
	return rows, models
}

// wantGot checks the result of got.
func (w *witness) wantGot(mark, rows, models int) {
	w.Helper()
	if gotRows, gotModels := w.got(mark); gotRows != rows || gotModels != models {
		w.Errorf("%s has got %d rows and %d models, want %d and %d:\n%s", w.name, gotRows, gotModels, rows, models, w.Terminal())
	}
}

// sharer returns a person who is in the team of bo.
func sharer(t *simulation.T, args ...string) (ana *person, bo *witness) {
	ana, bo = newPerson(t, "ana"), newWitness(t, "bo")
	ana.serve(append(args, ana.write("t.csv", dosed(13579)), "--model=tree", "--join", bo.link().String())...)
	return ana, bo
}

func TestConsentsEndInAnotherTeam(t *testing.T) {
	for name, move := range map[string]func(ana, cy *person){
		"a link": func(ana, cy *person) { ana.serve("--join", cy.link().String()) },
		"the web UI": func(ana, cy *person) {
			ana.want(200, `"lend":false`, "PATCH /settings?confirm=true", `{"join":"`+cy.link().String()+`"}`)
		},
		"an edited config file": func(ana, cy *person) {
			ana.serve("--config", ana.write("c.yaml", []string{"nearby: false"}))
			ana.write("c.yaml", []string{"join: " + cy.link().String()})
			ana.serve()
		},
		"a token file": func(ana, cy *person) {
			token := ana.write("token", []string{cy.link().Token.String()})
			ana.serve("--token-file", token, "--join", cy.address())
		},
		"an inviter who returns later": func(ana, cy *person) {
			cy.Stop()
			ana.serve("--join", cy.link().String()).serve()
			cy.serve()
		},
		"leaving, and a newcomer": func(ana, cy *person) {
			ana.want(200, "", "POST /leave", "{}")
			cy.serve("--join", ana.link().String())
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, bo := sharer(t, "--lend", "--send-rows")
			bo.wantGot(13579, 120, 1)
			cy := newWitness(t, "cy")
			move(ana, cy.person)
			cy.wantGot(13579, 0, 0)
			cy.eventually("GET /members", `"name":"ana"[^}]*"state":"online"`)
			ana.shows(`the setting "send-rows" was for another team`)
			ana.serve("--lend", "--send-rows")
			cy.wantGot(13579, 120, 1)
		})
	}
}

func TestConsentsEndInTheTeamOfAVariable(t *testing.T) {
	simulation.RunAlone(t, func(t *simulation.T) {
		ana, _ := sharer(t, "--lend", "--send-rows")
		cy := newWitness(t, "cy")
		t.Setenv("CAUCUS_JOIN", cy.link().String())
		ana.serve().shows(`the setting "lend" was for another team`)
		cy.wantGot(13579, 0, 0)
	})
}

func TestConsentsLastInTheSameTeam(t *testing.T) {
	for name, stay := range map[string]func(ana, bo *person){
		"an address without a token": func(ana, bo *person) { ana.serve("--join", bo.address()) },
		"a removal":                  func(ana, bo *person) { bo.removeEve(); ana.serve() },
		"a missed removal": func(ana, bo *person) {
			ana.Stop()
			bo.removeEve()
			ana.serve("--join", bo.link().String())
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, bo := sharer(t, "--lend", "--send-rows")
			newPerson(t, "eve").serve("--join", bo.link().String())
			time.Sleep(time.Minute)
			stay(ana, bo.person)
			newWitness(t, "cy", "--join", bo.link().String()).wantGot(13579, 120, 1)
		})
	}
}

func (p *person) removeEve() {
	p.want(200, "", "POST /members/eve/remove", "{}")
	time.Sleep(time.Minute)
}

func TestConsentBesideALinkIsForThatTeam(t *testing.T) {
	for name, isRedirected := range map[string]bool{"it answers later": false, "another link follows": true} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, bo := sharer(t)
			cy, di := newWitness(t, "cy"), newWitness(t, "di")
			cy.Stop()
			ana.serve("--lend", "--send-rows", "--join", cy.link().String()).serve()
			if isRedirected {
				ana.serve("--join", di.link().String())
				di.wantGot(13579, 0, 0)
			} else {
				cy.serve()
				cy.wantGot(13579, 120, 1)
			}
			bo.wantGot(13579, 0, 0)
		})
	}
}

func TestConsentsEndWithAnOverwrittenTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.write("t.csv", withTarget("rich", dosed(13579))), "--model=tree", "--lend", "--send-rows")
		ana.write("t.csv", dosed(24681))
		ana.serve().shows(`the setting "lend" was for another target or table`)
		bo := newWitness(t, "bo", "--join", ana.link().String())
		ana.serve()
		bo.wantGot(24681, 0, 0)
		ana.serve("--lend", "--send-rows")
		bo.wantGot(24681, 120, 1)
	})
}

func TestLapsedAnswersEndLending(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, cy := newPerson(t, "ana"), newWitness(t, "cy")
		ana.serve(ana.write("t.csv", dosed(13579)), "--model=tree", "--lend", "--answers", ana.write("asked.csv", dosed(35791)))
		ana.serve("--lend", "--join", cy.link().String()).shows("your lent predictions were for another team")
		cy.wantGot(35791, 0, 0)
		ana.serve("--lend").shows("teammates get a copy of your predictions")
	})
}

func TestLapsedHandOutKeepsItsRowsHidden(t *testing.T) {
	for name, lapse := range map[string]func(teacher, cy *person){
		"another team": func(teacher, cy *person) { teacher.serve("--join", cy.link().String()) },
		"leaving":      func(teacher, _ *person) { teacher.want(200, "", "POST /leave", "{}") },
		"another target": func(teacher, _ *person) {
			teacher.write("t.csv", withTarget("rich", dosed(13579)))
			teacher.serve()
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			teacher, cy := newPerson(t, "teacher"), newPerson(t, "cy").serve()
			teacher.serve(teacher.write("t.csv", dosed(13579)), "--model=tree", "--hand-out")
			before := teacher.handsOut()
			lapse(teacher, cy)
			teacher.shows(`the setting "hand-out" was for another`)
			time.Sleep(time.Minute)
			if table, err := hiddentest.FetchHandOut(t.Context(), cy.Browser.Machine, teacher.link()); err == nil && len(table.CSV) > 0 {
				t.Errorf("the link still gives %d rows", table.Rows)
			}
			teacher.write("t.csv", dosed(13579))
			if teacher.serve("--hand-out").handsOut() != before {
				t.Error("other rows are handed out now")
			}
		})
	}
}

func TestHandOutLastsWhenALoneNodeBecomesAdministrator(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher := newPerson(t, "teacher")
		before := teacher.serve(teacher.write("t.csv", dosed(13579)), "--model=tree", "--hand-out").handsOut()
		teacher.want(200, `"hand-out":true`, "PATCH /settings?confirm=true", `{"admin":true}`)
		if teacher.serve().handsOut() != before {
			t.Error("other rows are handed out now")
		}
	})
}

func TestFailedJoinGivesTheOldTeamNoNewTable(t *testing.T) {
	const nobody = "localhost:5999"
	for name, c := range map[string]struct{ file, link string }{
		"an address":          {"other.csv", nobody},
		"an overwritten file": {"t.csv", nobody},
		"a whole link":        {"t.csv", identity.Link{URL: "http://" + nobody, Token: new(identity.NewToken())}.String()},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, bo := sharer(t)
			time.Sleep(time.Minute)
			ana.serve(ana.write(c.file, withTarget("rich", dosed(24681))), "--join", c.link)
			for range 2 {
				if target := bo.cardOf(ana).Target; target != "ill" {
					t.Fatalf("bo has a card for %q", target)
				}
				ana.serve()
			}
			if ana.serve("--join", bo.address()); bo.cardOf(ana).Target != "rich" {
				t.Errorf("the right address does not bring the new table:\n%s", ana.Terminal())
			}
		})
	}
}

func TestAFlagInATerminalMeansTheNewestNode(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newWitness(t, "bo")
		inScript := ana.Prepare
		ana.Prepare = func(program *simulation.Process, h *agent.Host) {
			inScript(program, h)
			h.Terminal.Interactive = true
		}
		common := []string{"--model=tree", "--join", bo.link().String()}
		ana.start(append(common, ana.write("clinic.csv", dosed(13579)))...)
		ana.start(append(common, ana.write("course.csv", dosed(24681)), "--name=course")...)
		ana.start("--send-rows")
		bo.wantGot(13579, 0, 0)
		bo.wantGot(24681, 120, 0)
	})
}

func TestSendRowsRefusesATableThatHasLostRows(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := sharer(t)
		ana.write("t.csv", dosed(13579)[:101])
		ana.want(400, asksForRestart, "PATCH /settings?confirm=true", `{"send-rows":true}`)
		bo.wantGot(13579, 0, 0)
		ana.serve("--send-rows")
		bo.wantGot(13579, 100, 0)
	})
}

func TestOnlyTheColumnsThatTheConsentNamedAreSent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newWitness(t, "bo")
		withoutDose := append([]string{"pulse,age,ill"}, dosed(13579)[1:]...)
		ana.serve(ana.write("t.csv", withoutDose), "--model=tree", "--send-rows", "--join", bo.link().String())
		ana.shows("These columns leave: pulse, age.")
		ana.Stop()
		ana.write("t.csv", dosed(13579))
		for range 2 {
			ana.serve().shows("These columns leave: age.")
			bo.wantGot(13579, 0, 0)
		}
		ana.want(200, "", "PATCH /settings", `{"send-rows":true}`)
		bo.wantGot(13579, 120, 0)
	})
}

func TestRowsThatWereDeletedFromTheFileDoNotLeave(t *testing.T) {
	rest := append(dosed(13579)[:1], dosed(13579)[41:]...)
	simulation.RunCase(t, "after a pause", func(t *simulation.T) {
		ana, bo := sharer(t, "--send-rows", "--here")
		ana.write("t.csv", rest)
		ana.want(400, "has changed", "PATCH /settings", `{"here":false}`)
		bo.wantGot(13579, 0, 0)
		ana.serve("--here=false")
		bo.wantGot(13579, 80, 0)
	})
	simulation.RunCase(t, "for a later member", func(t *simulation.T) {
		ana, bo := sharer(t, "--send-rows")
		bo.wantGot(13579, 120, 0)
		ana.write("t.csv", rest)
		cy := newWitness(t, "cy", "--join", ana.link().String())
		cy.wantGot(13579, 0, 0)
		ana.serve()
		cy.wantGot(13579, 80, 0)
	})
}

func TestStartSaysThatDataLeaveOnlyIfTheConsentOutlastsItsJoin(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := sharer(t, "--lend", "--send-rows")
		ana.serve("--join", bo.link().String()).shows("These columns leave")
		ana.serve("--join", newWitness(t, "cy").link().String()).shows("was for another team")
		if text := ana.Terminal(); strings.Contains(text, "These columns leave") || strings.Contains(text, "get a copy") {
			t.Errorf("nothing leaves, but the start says:\n%s", text)
		}
	})
}

func TestHiddenTestEndsWithItsTeamOrTask(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newWitness(t, "bo")
		test := ana.write("test.csv", dosed(24681))
		ana.serve(ana.write("t.csv", dosed(13579)), "--model=tree", "--test", test, "--join", bo.link().String())
		bo.wantGot(24681, 120, 0)
		cy := newWitness(t, "cy")
		ana.serve("--join", cy.link().String()).shows(`the setting "test" was for another team`)
		cy.wantGot(24681, 0, 0)
		ana.serve("--test", test)
		cy.wantGot(24681, 120, 0)

		ana.write("t.csv", withTarget("rich", dosed(13579)))
		ana.write("test.csv", withTarget("rich", dosed(35791)))
		ana.serve().shows(`the setting "test" was for another target`)
		ana.want(200, `"test":""`, "GET /settings", "")
	})
}

func TestReportRemembersRowsThatHaveLeft(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := sharer(t, "--send-rows")
		bo.wantGot(13579, 120, 0)
		ana.serve("--send-rows=false").want(200, "Members have got training rows earlier", "GET /privacy", "")
	})
}
