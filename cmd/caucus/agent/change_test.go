package agent_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/addon/hiddentest"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func ship(rows int) string {
	text := []byte("id,Age,Fare,Secret,Survived\n")
	for i := range rows {
		age := i * 37 % 71
		text = fmt.Appendf(text, "%d,%d,%d,%d,%s\n", i+1, age, i*i%97, i%5, map[bool]string{true: "yes", false: "no"}[age+i%7 < 30])
	}
	return string(text)
}

// joining is the body that pastes the line of a teammate.
func joining(teammate *person, name string) string {
	body, _ := json.Marshal(api.Settings{Join: new("caucus serve " + teammate.members().Invitation), Name: &name})
	return string(body)
}

func TestLessonCanBeSetUpEntirelyInWebUI(t *testing.T) {
	simulation.Run(t, testLessonCanBeSetUpEntirelyInWebUI)
}

func testLessonCanBeSetUpEntirelyInWebUI(t *simulation.T) {
	teacher, ana := newPerson(t, "teacher").doubleClick(), newPerson(t, "pat").start()
	teacher.want(200, `"flowers":true`, "GET /settings", "")
	teacher.want(200, `"name":"ship.csv"`, "PUT /files/ship.csv", ship(200))
	seen := replyOf[api.Preview](teacher, "GET /files/ship.csv?drop=Secret", "")
	if seen.Count != 200 || len(seen.Rows) != 8 || seen.Label != "Survived" || len(seen.Labels) != 2 || !slices.Equal(seen.Unused, []string{"id"}) {
		t.Errorf("%+v", seen)
	}
	teacher.want(200, `"problem":"ship.csv: `, "GET /files/ship.csv?label=Nothing", "")
	name := *teacher.settings().Name
	teacher.want(200, "It predicts Survived with tree", "PATCH /settings", `{"data":"ship.csv","label":"Survived","drop":["Secret"],"model":"tree"}`)
	teacher.want(200, "rows leave this machine", "PATCH /settings", `{"hand-out":true}`)
	teacher.shows("Changing: --hand-out")
	if now := teacher.members().Members[0].Name; now != name {
		t.Errorf("%s has become %s", name, now)
	}

	teacher.want(400, "no longer valid", "PATCH /settings", `{"join":"`+ana.address()+"/#join="+strings.Repeat("A", 43)+`"}`)
	joined := replyOf[api.Setup](ana, "PATCH /settings", joining(teacher, "ana"))
	if joined.Taken != name || joined.Flowers || *joined.Settings.Model != "auto" || *joined.Settings.Name != "ana" {
		t.Errorf("%+v", joined)
	}
	ana.want(200, "--node ana --model tree --params max_depth=2", "PATCH /settings", `{"model":"tree","params":{"max_depth":"2"},"label":"Survived"}`)
	teacher.until("ana's tree", func() bool {
		return slices.ContainsFunc(teacher.members().Members, func(m api.Member) bool { return m.Name == "ana" && m.Model == "tree" })
	})

	startsAgain := func(l *person, command ...string) {
		before, password := l.settings(), l.Password
		l.Kill()
		if now := l.start(command...).settings(); !reflect.DeepEqual(now, before) || l.Password != password {
			t.Errorf("%v starts another node: %s", command, l.want(200, "", "GET /settings", ""))
		}
	}
	startsAgain(teacher)
	startsAgain(ana)
	startsAgain(ana, "--name", "ana")
	_, flags, _ := strings.Cut(replyOf[api.Setup](ana, "GET /settings", "").Command, " serve ")
	startsAgain(ana, strings.Fields(flags)...)

	teacher.want(200, `"name":"ship-2.csv"`, "PUT /files/ship.csv", ship(100))
	teacher.want(409, "is using ship.csv", "DELETE /files/ship.csv", "")
	teacher.want(200, `"hand-out":false`, "PATCH /settings", `{"data":"ship-2.csv"}`)
	teacher.shows(`"hand-out" was for another table`)
	teacher.want(200, `"drop":["Secret"]`, "GET /settings", "")
	teacher.want(200, `[{"name":"ship-2.csv","bytes":`+strconv.Itoa(len(ship(100)))+`,"in_use":true}]`, "DELETE /files/ship.csv", "")

	teacher.want(409, "your teammate ana", "PATCH /settings", `{"label":"Fare"}`)
	teacher.want(200, "It predicts Fare", "PATCH /settings?confirm=true", `{"label":"Fare"}`)
	other := newPerson(t, "pat").start()
	ana.want(409, "another team", "PATCH /settings", joining(other, ""))
	ana.want(200, `"flowers":true`, "PATCH /settings?confirm=true", joining(other, ""))
}

func TestPastedInvitationAppliesTeamPrivacySettings(t *testing.T) {
	simulation.Run(t, testPastedInvitationAppliesTeamPrivacySettings)
}

func testPastedInvitationAppliesTeamPrivacySettings(t *simulation.T) {
	ana, bo := newPerson(t, "pat"), newPerson(t, "pat")
	for _, l := range []*person{ana, bo} {
		must.WriteFile(l.T, filepath.Join(l.Home, "ship.csv"), strings.Replace(ship(100), "Secret", "A Secret", 1))
	}
	ana.start(ana.path("ship.csv"), "--model", "tree", "--drop", "A Secret", "--groups", "20", "--here", "--members-only")
	bo.start(bo.path("ship.csv"), "--model", "tree", "--drop", "Fare")
	bo.want(200, "", "PATCH /settings", joining(ana, "bo"))
	if line := bo.members().Invitation; !strings.Contains(line, ` --drop "+Fare,A Secret" --groups 20 --here --members-only `) {
		t.Error(line)
	}
	newPerson(t, "pat").start().want(200, "so will your node: A Secret", "PATCH /settings", joining(ana, "cy"))
}

func TestTableChangeWithLabelledRowsNeedsConfirmation(t *testing.T) {
	simulation.Run(t, testTableChangeWithLabelledRowsNeedsConfirmation)
}

func testTableChangeWithLabelledRowsNeedsConfirmation(t *simulation.T) {
	l := newPerson(t, "pat").start()
	l.want(200, "", "POST /labels", `[{"features":[5.1,3.5,1.4,0.2],"label":"setosa"}]`)
	l.want(200, "", "PUT /files/ship.csv", ship(50))
	l.want(409, "your labelled rows", "PATCH /settings", `{"data":"ship.csv"}`)
	l.want(200, `"model":"svm"`, "PATCH /settings", `{"model":"svm"}`)
}

func TestFailedSettingsChangeHasNoEffect(t *testing.T) {
	simulation.Run(t, testFailedSettingsChangeHasNoEffect)
}

func testFailedSettingsChangeHasNoEffect(t *simulation.T) {
	l, dead := newPerson(t, "pat").start("--name", "ana"), "http://127.0.0.1:1"
	l.want(400, "Is that node running?", "PATCH /settings", `{"join":"`+dead+`","name":"bo"}`)
	l.want(200, `"name":"ana"`, "GET /members", "")
	l.want(200, "", "PUT /files/ship.csv", ship(100))
	l.want(200, "", "PUT /files/other.csv", "a,b\n1,2\n3,4\n")
	l.want(200, "", "PATCH /settings", `{"data":"ship.csv","model":"tree"}`)
	folder := filepath.Join(l.Home, "nodes", "ana")
	state := func() string {
		kept, _ := os.ReadFile(filepath.Join(folder, "serve.yaml"))
		found, _ := os.ReadFile(filepath.Join(folder, "found.json"))
		team := l.members()
		return l.want(200, "", "GET /settings", "") + string(kept) + string(found) + team.JoinLink + team.Members[0].Name + team.Members[0].Model
	}
	before := state()
	token, stranger := "/#join="+strings.Repeat("A", 43), newPerson(t, "pat").start()
	path, _ := json.Marshal(filepath.Join(folder, "files", "other.csv"))
	for body, words := range map[string]string{
		`{"label":"Nothing"}`:                                       `"error":"ship.csv: `,
		`{"model":"magic"}`:                                         "unknown model type",
		`{"params":{"max_depth":"deep"}}`:                           "must be a number",
		`{"test":"other.csv"}`:                                      "the test set cannot be used",
		`{"hand-out":true,"here":true}`:                             `"advice":[{"code":"hand_out_or_here"`,
		`{"name":"../bo"}`:                                          "cannot be the name",
		`{"join":" "}`:                                              "link is missing",
		`{"join":"` + dead + `","name":"../x"}`:                     "cannot be the name",
		`{"join":"` + dead + token + `","name":"bo","model":"svm"}`: "Is that node running?",
		`{"join":"` + stranger.address() + token + `"}`:             "no longer valid",
		`{"data":` + string(path) + `}`:                             "not a valid file name",
		`{"test":"../serve.yaml"}`:                                  "not a valid file name",
		`{"upstream":"` + dead + `"}`:                               "unknown field",
		`{"model-file":"ship.csv"}`:                                 "unknown field",
		`{"tunnel":"ngrok"}`:                                        "invalid settings",
	} {
		if l.want(400, words, "PATCH /settings", body); state() != before {
			t.Fatalf("after %s:\n%s\nbefore:\n%s", body, state(), before)
		}
	}
	l.want(404, "no upload", "PATCH /settings", `{"data":"terminal"}`)

	must.NoError(l.T, os.Mkdir(filepath.Join(folder, "found.json.0.tmp"), 0o700)) // the write fails, as on a full disk
	if l.want(400, "cannot write", "PATCH /settings", `{"model":"svm"}`); state() != before {
		t.Errorf("settings that were not written count: %s", state())
	}
}

func TestRestartWithOtherTableClearsHandOutAndTest(t *testing.T) {
	simulation.Run(t, testRestartWithOtherTableClearsHandOutAndTest)
}

func testRestartWithOtherTableClearsHandOutAndTest(t *simulation.T) {
	l := newPerson(t, "pat")
	for name, rows := range map[string]int{"a.csv": 100, "b.csv": 120, "test.csv": 20} {
		must.WriteFile(l.T, filepath.Join(l.Home, name), ship(rows))
	}
	l.start(l.path("a.csv"), "--model", "tree", "--hand-out", "--test", l.path("test.csv")).Kill()
	l.start(l.path("a.csv")).want(200, `"test":"test.csv","lend":false,"here":false,"members-only":false,"hand-out":true`, "GET /settings", "")
	l.want(200, `"count":100`, "GET /files/a.csv", "")
	l.want(404, "no upload", "DELETE /files/a.csv", "")
	l.Kill()
	l.start(l.path("b.csv")).want(200, `"test":"","lend":false,"here":false,"members-only":false,"hand-out":false`, "GET /settings", "")
	l.shows(`"test" was for another table`)
}

func TestSettingsClearedInWebUIStayClearedAfterRestart(t *testing.T) {
	simulation.Run(t, testSettingsClearedInWebUIStayClearedAfterRestart)
}

func testSettingsClearedInWebUIStayClearedAfterRestart(t *simulation.T) {
	l := newPerson(t, "pat")
	must.WriteFile(l.T, filepath.Join(l.Home, "ship.csv"), ship(100))
	must.WriteFile(l.T, filepath.Join(l.Home, "my.yaml"), "data: ship.csv\ntest: ship.csv\ndrop: Secret\nmodel: tree\nparams: max_depth=1\n")
	l.start(l.path("my.yaml"))
	l.want(200, "--drop= --params= --test=", "PATCH /settings", `{"drop":[],"params":{},"test":""}`)
	before := l.settings()
	l.Kill()
	if now := l.start().settings(); !reflect.DeepEqual(now, before) || *now.Test != "" {
		t.Errorf("the next day it has %s", l.want(200, "", "GET /settings", ""))
	}
	l.want(400, "is not a join link", "PATCH /settings", `{"join":"hello"}`)
}

func TestHandOutRefusesTrainingTableAsTestSet(t *testing.T) {
	simulation.Run(t, testHandOutRefusesTrainingTableAsTestSet)
}

func testHandOutRefusesTrainingTableAsTestSet(t *simulation.T) {
	teacher, ana := newPerson(t, "pat").start(), newPerson(t, "pat").start()
	for _, l := range []*person{teacher, ana} {
		l.want(200, "", "PUT /files/ship.csv", ship(200))
		l.want(200, "", "PATCH /settings", `{"data":"ship.csv","model":"tree"}`)
	}
	teacher.want(200, "", "PATCH /settings", `{"hand-out":true}`)
	teacher.want(400, "none is left to hand out", "PATCH /settings", `{"test":"ship.csv"}`)

	ana.want(200, `"taken":""`, "PATCH /settings", joining(teacher, "ana"))
	ana.want(200, `"taken":"pat-knn"`, "PATCH /settings", `{"data":""}`) // she leaves nobody behind
}

func TestJoinWithLendSendsModelOnlyToNewTeam(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		bo, cy := newPerson(t, "bo").serve(), newPerson(t, "cy").serve()
		ana := newPerson(t, "ana").serve("--model", "tree", "--join", bo.link().String())
		t.Delay(ana.Host, cy.Host, time.Second)
		ana.want(200, "", "PATCH /settings?confirm=true", `{"lend":true,"join":"`+cy.link().String()+`"}`)
		time.Sleep(time.Minute)
		for p, want := range map[*person]int{bo: 0, cy: 1} {
			if copies, _ := os.ReadDir(filepath.Join(p.folder(), "lent")); len(copies) != want {
				t.Errorf("%s has %d copies", p.name, len(copies))
			}
		}
	})
}

func TestTheOldLinkDownloadsNoTableWhileAJoinIsPending(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, cy := newPerson(t, "ana"), newPerson(t, "cy").serve()
		table := ana.garden(1)
		ana.serve(table, "--model=tree")
		old, next := ana.link(), cy.link()
		bo := newPerson(t, "bo").serve("--join", old.String())
		ana.Stop()
		cy.Stop()
		ana.serve(table, "--model=tree", "--hand-out", "--join", next.String())
		if _, err := hiddentest.FetchHandOut(t.Context(), bo.Program.Machine, old); err == nil {
			t.Error("the old team got the table")
		}
		cy.serve()
		time.Sleep(time.Minute)
		if _, err := hiddentest.FetchHandOut(t.Context(), cy.Program.Machine, ana.link()); err != nil {
			t.Errorf("the new team gets no table: %v", err)
		}
	})
}

func TestWebUIJoinRefusesDuplicateNodeKey(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, twin, bo := newPerson(t, "ana").serve(), newPerson(t, "ana"), newPerson(t, "bo").serve()
		ana.Stop()
		must.NoError(ana.T, os.CopyFS(twin.Home, os.DirFS(ana.Home)))
		ana.serve("--join", bo.link().String())
		twin.serve().want(400, "same key", "PATCH /settings", `{"join":"`+bo.link().String()+`"}`)
		ana.want(200, "", "PATCH /settings", `{"join":"`+bo.link().String()+`"}`)
	})
}

func TestWebUIJoinAdoptsInvitationsPersonColumn(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo")
		ana.serve(ana.garden(1), "--model=tree", "--person=height")
		bo.serve(bo.garden(2), "--model=tree")
		bo.send("PATCH /settings", joining(ana, "bo"))
		if line := bo.members().Invitation; !strings.Contains(line, `--person "height"`) {
			t.Errorf("bo invites with %s", line)
		}
		bo.send("POST /leave", "{}")
		bo.send("PUT /files/ship.csv", ship(60))
		bo.send("PATCH /settings", `{"data":"ship.csv"}`)
		if line := bo.members().Invitation; !strings.Contains(line, "Survived") || strings.Contains(line, "--person") {
			t.Errorf("with a table that lacks the column, bo invites with %s", line)
		}
	})
}

func TestPersonFlagAfterHandOutWarnsOfSplitGroups(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.garden(1), "--model=tree", "--hand-out")
		ana.serve("--person=water").shows("may split a person")
	})
}
