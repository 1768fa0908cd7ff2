//go:build full

package agent_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cmd/caucus/agent"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// fruitTeam starts ana with some flags, and bo, who uses her labelled rows. All that ana sends is recorded.
func fruitTeam(t *simulation.T, flags ...string) (ana, bo *person) {
	ana = newPerson(t, "ana")
	prepare := ana.Prepare
	ana.Prepare = func(p *simulation.Process, h *agent.Host) {
		prepare(p, h)
		p.Record()
	}
	rows := slices.Repeat([]string{"red,9.5,yes", "green,2.5,no"}, 20)
	table := ana.write("fruit.csv", append([]string{"colour,size,ripe"}, rows...))
	ana.serve(append([]string{table, "--model", "tree"}, flags...)...)
	return ana, newPerson(t, "bo").serve(table, "--model", "tree", "--labels-from", "ana", "--join", ana.link().String())
}

func fruitRow(colour string) string {
	return fmt.Sprintf(`{"features":{"colour":%q,"size":8},"label":"yes"}`, colour)
}

func (p *person) labelFruit(colour string) { p.want(200, "", "POST /labels", "["+fruitRow(colour)+"]") }

// wantSent checks whether a text has left since the program started.
func (p *person) wantSent(text string, want bool) {
	p.Helper()
	time.Sleep(time.Minute) // simulated
	p.want(200, "", "GET /weights", "")
	if got := bytes.Contains(bytes.Join(p.Program.Sent(), nil), []byte(text)); got != want {
		p.Fatalf("%q has left: %t, want %t", text, got, want)
	}
}

// storeOldLabels writes labelled rows, an undo point and the folder's format as releases before 0.9.0 did.
func (p *person) storeOldLabels(format int, now, before string) {
	path := filepath.Join(p.folder(), "secret.json")
	secret, err := os.ReadFile(path)
	must.NoError(p.T, err)
	secret = regexp.MustCompile(`"format":\d+`).ReplaceAll(secret, fmt.Appendf(nil, `"format":%d`, format))
	must.WriteFile(p.T, path, secret)
	must.WriteFile(p.T, filepath.Join(p.folder(), "labels.jsonl"), now+"\n")
	must.WriteFile(p.T, filepath.Join(p.folder(), "labels-before.jsonl"), before+"\n")
}

func TestRowsLabelledWithHereFlagAreSentOnlyWithConsent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := fruitTeam(t, "--here")
		ana.labelFruit("planted")
		ana.want(409, "--here=false", "POST /labels/share", "")
		ana.want(200, "", "PATCH /settings", `{"here":false}`)
		ana.shows("label --share")
		ana.wantSent("planted", false)

		ana.Stop()
		ana.serve().labelFruit("crimson")
		ana.wantSent("crimson", true)
		ana.wantSent("planted", false)
		ana.want(200, `"labels":2`, "GET /weights", "")
		ana.has(ana.send("GET /privacy", ""), `labelled rows \(now 1\)`, `locally \(now 1\).*label --share`)
		bo.want(200, `"used":0,"given":{}`, "GET /labels", "")

		ana.want(200, "", "POST /labels/share", "")
		ana.wantSent("planted", true)
		bo.eventually("GET /labels", `"used":2,"given":{"ana":2}`)
		ana.Stop()
		if got := replyOf[api.Labels](ana.serve(), "POST /labels/undo", ""); got.Used != 1 || got.Withheld != 0 {
			t.Errorf("the consent should outlast a restart and an undo: %+v", got)
		}
	})
}

func TestTargetsLeaveOnlyForTheRowsThatWereShared(t *testing.T) {
	const file = `{"csv":"colour,size,notes,ripe\ncrimson,8,planted,%s\namber,7,planted,yes\n"}`
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := fruitTeam(t)
		wantShared := func(rows int) {
			t.Helper()
			time.Sleep(time.Minute) // simulated
			if got := replyOf[api.Labels](bo, "GET /labels", ""); got.Used != rows || got.Given["ana"] != rows {
				t.Fatalf("bo has %+v, want %d rows", got, rows)
			}
		}
		ana.want(200, "but no target", "POST /labels/table", fmt.Sprintf(file, "yes"))
		ana.wantSent("crimson", true)
		ana.wantSent(`"label"`, false)
		wantShared(0)

		outdated := replyOf[api.LabelConsent](ana, "GET /labels/share", "")
		ana.has(outdated.Question, `fetch 2 rows .* now: colour, size\.`)
		ana.labelFruit("teal")
		ana.want(409, "have changed", "POST /labels/share?version="+outdated.Version, "")
		wantShared(0)
		ana.want(200, `"shared":3`, "POST /labels/share?version="+replyOf[api.LabelConsent](ana, "GET /labels/share", "").Version, "")
		wantShared(3)
		ana.has(ana.send("GET /privacy", ""), "You have shared the targets of 3")
		ana.wantSent(`"label"`, true)

		ana.labelFruit("violet")
		wantShared(3)
		ana.want(200, `"shared":2,"shareable":2`, "POST /labels/table", fmt.Sprintf(file, "no")) // only crimson changes
		wantShared(2)
		ana.wantSent(`"label":"no"`, false)
		ana.wantSent("planted", false)
		ana.Stop()
		ana.serve()
		wantShared(2)
	})
}

func TestANodeThatHasRunAHiddenTestSharesNoTarget(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := fruitTeam(t)
		test := ana.write("test.csv", append([]string{"colour,size,ripe"}, slices.Repeat([]string{"red,9,yes", "green,3,no"}, 15)...))
		ana.Stop()
		ana.serve("--test", test, "--yes", "all").labelFruit("crimson")
		ana.want(200, `"question":""`, "GET /labels/share", "")
		ana.want(200, "but no target", "POST /labels/share", "")
		ana.wantSent("crimson", true)
		bo.want(200, `"used":0,"given":{}`, "GET /labels", "")
	})
}

func TestOneRowLabelledOftenIsNoSample(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := fruitTeam(t)
		for range 100 {
			ana.labelFruit("red")
		}
		ana.want(200, `"used":2,"given":{"ana":100}`, "POST /labels/share", "")
		ana.eventually("GET /weights", `"labels":2,`)
		bo.eventually("GET /labels", `"used":2,`)
	})
}

func TestOnlyALabelForTheSamePredictionReplacesOne(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := fruitTeam(t)
		wantRows := func(rows int, request, body string) {
			t.Helper()
			ana.want(200, fmt.Sprintf(`"given":{"ana":%d}`, rows), request, body)
		}
		var click string
		for i := range 30 {
			query, label := "colour=green&size=2", "no"
			if i%2 == 1 {
				query, label = "colour=red&size=9", "yes"
			}
			round := replyOf[api.Consensus](ana, "GET /consensus?"+query, "").Round
			click = fmt.Sprintf(`[{"round":%q,"label":%q}]`, round, label)
			wantRows(i+1, "POST /labels", click)
		}
		wantRows(30, "POST /labels", click)
		wantRows(29, "POST /labels/undo", "") // the repeated click has kept the undo point

		wantRows(30, "POST /labels", click)
		wantRows(30, "POST /labels", strings.Replace(click, "yes", "no", 1))
		ana.eventually("GET /weights", `"labels":30,.*"correct":29`)
		wantRows(30, "POST /labels/undo", "")
		ana.eventually("GET /weights", `"labels":30,.*"correct":30`)

		wantRows(31, "POST /labels", "["+fruitRow("red")+"]")
		wantRows(32, "POST /labels", "["+fruitRow("red")+"]")
		for range 2 {
			wantRows(33, "POST /labels/table", `{"csv":"colour,size,ripe\nred,8,yes\n"}`)
		}
		ana.Stop()
		ana.serve()
		wantRows(32, "POST /labels/undo", "")
	})
}

func TestOldLabelledRowsFollowSavedHereFlag(t *testing.T) {
	for _, c := range []struct {
		name, saved, upgraded string
		leaves                bool
	}{
		{"turned off with the upgrade", "--here", "--here=false", false},
		{"turned off later", "--here", "--here", false},
		{"turned on only with the upgrade", "--here=false", "--here", true},
		{"another privacy setting", "--members-only", "--members-only", true},
		{"turned off, but never saved, as with CAUCUS_HERE", "--members-only", "--here=false", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				ana, _ := fruitTeam(t, c.saved)
				ana.Stop()
				ana.storeOldLabels(4, fruitRow("planted"), fruitRow("replaced"))
				ana.serve(c.upgraded).want(200, "", "PATCH /settings", `{"here":false}`)
				ana.wantSent("planted", c.leaves)
				ana.Stop()
				ana.serve().want(200, "", "POST /labels/undo", "")
				ana.wantSent("replaced", c.leaves)
			})
		})
	}
}

func TestNodeDoesNotStartUntilOldRowsAreSavedAsLocal(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := fruitTeam(t, "--here")
		ana.Stop()
		ana.storeOldLabels(4, fruitRow("planted"), fruitRow("planted"))
		ana.beforeWrite.Store(new(func(path string) error {
			if filepath.Base(path) == "labels.jsonl" {
				return errors.New("disk full")
			}
			return nil
		}))
		ana.has(fmt.Sprint(ana.try("--here=false")), "nothing is lost.*disk full")
		ana.beforeWrite.Store(nil)
		ana.serve("--here=false").wantSent("planted", false)
	})
}

// Release 0.7.0 took the first row of this table for its header.
func TestAHeaderlessTableKeepsItsLabelledRows(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "node")
		rows := slices.Repeat([]string{"0.1,3.5,0.2,0", "1.6,4.5,0.9,1"}, 20)
		table := ana.write("plain.csv", append([]string{"1.5,1.5,0.25,1"}, rows...))
		ana.start(table, "--model", "tree", "--label", "1", "--drop", "1.5_2").Stop()
		ana.write("nodes/node/found.json", []string{`{"target":"1","columns":["1.5","0.25"]}`})
		const row = `{"features":{"0.25":0.8,"1.5":1.7,"1.5_2":4},"label":"1"}`
		ana.storeOldLabels(2, row+"\n"+strings.Replace(row, "1.7", "1.8", 1), row)

		ana.start(table, "--label", "column4").eventually("GET /weights", `"labels":2,.*"correct":2`)
		ana.want(200, "", "POST /labels/undo", "")
		ana.eventually("GET /weights", `"labels":1,.*"correct":1`)
	})
}

// visitsWith returns the visits of 40 patients, with further columns.
func visitsWith(header string, cells func(visit int) string) []string {
	lines := []string{header + ",dose,age,ill"}
	for i, line := range dosed(13579)[1:] {
		lines = append(lines, cells(i)+","+line)
	}
	return lines
}

func TestLabelledRowsLeaveWithoutPersonsAndWithOnlyTheNamedColumns(t *testing.T) {
	for name, flags := range map[string][]string{"stated": {"--person=patient_id"}, "recognised": nil} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := newPerson(t, "ana")
			prepare := ana.Prepare
			ana.Prepare = func(p *simulation.Process, h *agent.Host) {
				prepare(p, h)
				p.Record()
			}
			own := visitsWith("patient_id", func(i int) string { return fmt.Sprint("P", i%40) })
			ana.serve(append(flags, ana.write("t.csv", own), "--model=tree")...)
			const row = `[{"features":{"patient_id":"planted","psych":"calm","dose":3,"age":40},"label":"true"}]`
			ana.want(200, "", "POST /labels", row)
			ana.want(200, "now: age, dose.", "GET /labels/share", "")
			ana.want(200, `"shared":1`, "POST /labels/share", "")
			ana.Stop()
			ana.serve()

			cy := newPerson(t, "cy")
			wider := visitsWith("patient_id,psych", func(i int) string { return fmt.Sprintf("%c,%c", 'a'+i%3, 'u'+i%2) })
			cy.serve(cy.write("t.csv", wider), "--model=tree", "--labels-from=ana", "--join", ana.link().String())
			cy.eventually("GET /labels", `"used":1`)
			ana.wantSent("calm", false)
			ana.want(200, "now: age, dose, psych.", "GET /labels/share", "")
			ana.want(200, `"shared":1`, "POST /labels/share", "")
			ana.wantSent("calm", true)
			ana.wantSent("planted", false)
		})
	}
}

func TestRowsLeaveWithoutPersonsForAModelThatTakesThem(t *testing.T) {
	ids := func(i int) string { return fmt.Sprint("P", i%40) }
	const row = `{"patient_id":"planted","dose":3,"age":40}`
	for name, c := range map[string]struct {
		own           []string
		request, body string
	}{
		"a prediction": {visitsWith("patient_id", ids), "POST /consensus", `{"wait":"all","features":` + row + `}`},
		"a prediction, if the table has another id": {visitsWith("mrn", ids), "POST /consensus", `{"wait":"all","features":` + row + `}`},
		"a label, if the table has no ids":          {dosed(13579), "POST /labels", `[{"label":"true","features":` + row + `}]`},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, cy := newPerson(t, "ana"), newPerson(t, "cy")
			prepare := ana.Prepare
			ana.Prepare = func(p *simulation.Process, h *agent.Host) {
				prepare(p, h)
				p.Record()
			}
			cy.serve(cy.write("t.csv", visitsWith("patient_id", ids)), "--model=tree", "--person=none", "--labels-from=ana")
			ana.serve(ana.write("t.csv", c.own), "--model=tree", "--join", cy.link().String()).cardOf(cy)
			ana.want(200, "", c.request, c.body)
			ana.want(200, "", "POST /labels/share", "")
			ana.wantSent("planted", false)
			ana.eventually("GET /privacy", `"name":"cy","what":"(rows of questions|labelled rows)"`)
		})
	}
}
