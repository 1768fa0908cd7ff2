//go:build full

package agent_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// withColumn returns visits with one more column, whose categories begin with its name.
func withColumn(name string) []string {
	lines := visits()
	lines[0] = name + "," + lines[0]
	for i := 1; i < len(lines); i++ {
		lines[i] = fmt.Sprintf("%s-%d,%s", name, i%2, lines[i])
	}
	return lines
}

// published returns the card that a teammate has of p, and p's lent copy there.
func (p *person) published(teammate *person) string {
	all := fmt.Sprint(teammate.cardOf(p).Card)
	copies, _ := filepath.Glob(filepath.Join(teammate.folder(), "lent", "*"))
	for _, path := range copies {
		file, err := os.ReadFile(path)
		must.NoError(p.T, err)
		all += string(decoded(file))
	}
	return all
}

const asksForRestart = "has changed or moved since the node read it"

func TestTighteningReadsNoFile(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo")
		bo.serve(bo.write("t.csv", visits()), "--model=bayes")
		ana.serve(ana.write("t.csv", withColumn("old")), "--model=bayes", "--lend", "--groups=25", "--join", bo.link().String())
		table := ana.write("t.csv", withColumn("secret"))
		for _, body := range []string{`{"members-only":true}`, `{"here":true}`, `{"groups":20}`, `{"name":"Dr Ana"}`} {
			ana.want(200, "teammates get a copy", "PATCH /settings", body)
			if got := ana.published(bo); strings.Contains(got, "secret") || !strings.Contains(got, "old-1") {
				t.Fatalf("after %s, bo has %.500q", body, got)
			}
		}
		if card := bo.cardOf(ana); card.Least != 20 || !card.MembersOnly || !card.Lends || !bo.hasMember("Dr Ana") {
			t.Errorf("the changes have not reached bo: %+v", card)
		}
		must.NoError(ana.T, os.Remove(table))
		reply := ana.want(200, "", "PATCH /settings", `{"lend":false}`)
		if strings.Contains(reply, "teammates get a copy") {
			t.Errorf("the notes are outdated: %s", reply)
		}
		if bo.cardOf(ana).Lends {
			t.Error("ana still lends")
		}
	})
}

func (p *person) hasMember(name string) bool {
	return strings.Contains(p.send("GET /members", ""), `"name":"`+name+`"`)
}

func TestOtherChangesNeedUnchangedFiles(t *testing.T) {
	for name, flags := range map[string]func(*person) []string{
		"table":          func(p *person) []string { return []string{"--data", p.path("edited")} },
		"handed-out one": func(p *person) []string { return []string{"--data", p.path("edited"), "--hand-out"} },
		"test set":       func(p *person) []string { return []string{p.garden(2), "--test", p.path("edited")} },
		"lent rows": func(p *person) []string {
			return []string{p.garden(2), "--lend", "--answers", p.path("edited")}
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := newPerson(t, "ana")
			file := ana.write("edited", plants(1))
			ana.serve(append(flags(ana), "--model=bayes")...)
			ana.write("edited", append(plants(1), "9999,new,1,1,no"))
			ana.want(400, asksForRestart, "PATCH /settings", `{"drop":["grower"]}`)
			must.NoError(ana.T, os.Remove(file))
			ana.want(400, asksForRestart, "PATCH /settings", `{}`)
			ana.write("edited", plants(1))
			ana.want(200, "", "PATCH /settings", `{"model":"tree"}`)
		})
	}
	simulation.RunCase(t, "lent rows, after a change while lending was off", func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.garden(2), "--model=bayes", "--lend", "--answers", ana.write("edited", plants(1)))
		ana.want(200, "", "PATCH /settings", `{"lend":false}`)
		ana.write("edited", append(plants(1), "9999,new,1,1,no"))
		ana.want(200, "", "PATCH /settings", `{"model":"tree"}`)
		ana.want(400, asksForRestart, "PATCH /settings", `{"lend":true}`)
	})
	simulation.RunCase(t, "model file", func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.trainFile(ana.write("t.csv", visits())), "--lend")
		ana.want(400, `did you mean \"illness\"`, "PATCH /settings", `{"drop":["ilness"]}`)
		ana.trainFile(ana.write("t.csv", withColumn("secret")))
		ana.want(200, "", "PATCH /settings", `{"groups":20}`)
		ana.want(400, asksForRestart, "PATCH /settings", `{"drop":["illness"]}`)
		if card := ana.send("GET /card", ""); strings.Contains(card, "secret") {
			t.Error(card)
		}
	})
	simulation.RunCase(t, "but an upload replaces a changed table", func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.write("t.csv", visits()), "--model=bayes")
		ana.write("t.csv", withColumn("secret"))
		upload := replyOf[api.Upload](ana, "PUT /files/t.csv", strings.Join(withColumn("new"), "\n"))
		ana.want(200, "", "PATCH /settings", `{"data":"`+upload.Name+`"}`)
		ana.want(200, "new-1", "GET /card", "")
	})
}

func TestDigestCoversAFolder(t *testing.T) {
	for file, isNoticed := range map[string]bool{"cat/1.png": true, "cat/2.png": true, "cat/.DS_Store": false} {
		t.Run(file, func(t *testing.T) {
			p := &person{T: t}
			folder := settings.Settings{Data: t.TempDir()}
			must.NoError(p.T, os.Mkdir(filepath.Join(folder.Data, "cat"), 0o700))
			must.WriteFile(p.T, filepath.Join(folder.Data, "cat", "1.png"), "old")
			before := loader.DigestsOf(folder)
			must.WriteFile(p.T, filepath.Join(folder.Data, file), "edited")
			if err := before.CheckUnchanged(loader.DigestsOf(folder)); (err != nil) != isNoticed {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestReusedPlanKeepsItsRefusals(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.write("t.csv", plants(1)), "--model=bayes", "--hand-out")
		ana.want(400, "cannot both hand out", "PATCH /settings", `{"here":true}`)
		ana.want(400, "It needs at least 50", "PATCH /settings", `{"groups":50}`)
	})
}

func TestLentPredictionsFollowTheRestrictions(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo")
		bo.serve(bo.garden(2), "--model=bayes")
		rows := ana.write("rows.csv", plants(1))
		ana.serve(ana.garden(1), "--model=bayes", "--lend", "--answers", rows, "--id=id", "--join", bo.link().String())
		want := func(body, note string, lent int, hasIDs bool) {
			ana.want(200, note, "PATCH /settings", body)
			if card := bo.cardOf(ana); card.LentAnswers != lent || (card.RowIDs != nil) != hasIDs {
				t.Errorf("after %s, bo knows of %d predictions, and the ids %v", body, card.LentAnswers, card.RowIDs)
			}
		}
		want(`{"here":true}`, "--allow-guessing", 0, false)
		want(`{"here":false}`, "", 100, true)
		want(`{"groups":10}`, "", 100, true)
		ana.write("rows.csv", append(plants(1), plants(200)[1:]...))
		want(`{"name":"Dr Ana"}`, "", 100, true)
		want(`{"groups":20}`, asksForRestart, 0, true)
	})
}

func TestAChangeRevivesNoLink(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		bo := newPerson(t, "bo").serve()
		ana := newPerson(t, "ana").serve("--join", bo.link().String())
		ana.want(200, "", "POST /leave", "{}")
		cy := newPerson(t, "cy").serve("--join", ana.link().String())
		cy.want(200, "", "POST /members/ana/remove", "{}")
		ana.eventually("GET /members", "has removed this node")
		ana.want(200, "", "PATCH /settings", `{"for":"me"}`)
		if time.Sleep(time.Minute); bo.hasMember("ana") {
			t.Errorf("ana is back in her first team:\n%s", ana.Terminal())
		}
	})
}
