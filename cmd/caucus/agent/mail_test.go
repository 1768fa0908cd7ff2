package agent_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// export runs "caucus export" under the person's name, and returns the path of the file.
func (p *person) export(file string, args ...string) string {
	p.Helper()
	time.Sleep(time.Second)
	content, err := p.Export(p.name, args...)
	must.NoError(p.T, err)
	must.WriteFile(p.T, p.path(file), content)
	return p.path(file)
}

// garden saves 300 plants that no other number of garden has.
func (p *person) garden(n int, edit ...string) string {
	lines := slices.Concat(plants(1000*n), plants(1000*n + 100)[1:], plants(1000*n + 200)[1:])
	text := strings.NewReplacer(edit...).Replace(strings.Join(lines, "\n"))
	return p.write(fmt.Sprintf("garden-%d.csv", n), []string{text})
}

// askTall returns the joint answer for a plant that surely blooms, and who has voted with which model.
func (p *person) askTall() (answer api.Consensus, voters string) {
	p.send("GET /weights", "")
	answer = replyOf[api.Consensus](p, "GET /consensus?height=8000&water=5&for=anyone&wait=all", "")
	for _, v := range answer.Votes {
		voters += v.Name + ":" + v.Model + " "
	}
	return answer, voters
}

func TestSwappedClassesAreDetectedInLentPredictions(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo, cy := newPerson(t, "ana"), newPerson(t, "bo"), newPerson(t, "cy")
		args := []string{"--model=knn", "--drop=grower", "--answers", ana.write("asked.csv", []string{"height,water", "8000,5"})}
		honest := bo.export("bo.caucus", append(args, bo.garden(2))...)
		swapped := cy.export("cy.caucus", append(args, cy.garden(3, ",yes", ",no", ",no", ",yes"))...)
		ana.serve(ana.garden(1), "--model=linear", "--drop=grower", "--with", honest+","+swapped)
		ana.want(200, "class labels swapped", "POST /consensus", `{"instances":[{"height":8000,"water":5}],"for":"anyone"}`)
		answer, _ := ana.askTall()
		if v := answer.Votes; v[1].Weight < 0.2 || v[2].Weight > 0.001 || v[2].Outcome != api.OK {
			t.Errorf("want bo to count, and cy not: %+v", answer)
		}
		ana.has(ana.send("GET /members", ""), "class labels swapped")
		ana.has(ana.send("GET /evaluate", ""), "and only lent predictions. Its class labels seem swapped")
	})
}

func TestOnlyNewestModelFileOfAnOwnerVotes(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, cy := newPerson(t, "ana"), newPerson(t, "cy")
		older, newer := cy.export("1.caucus", cy.garden(2), "--model=tree"), cy.export("2.caucus", cy.garden(3), "--model=bayes")
		for _, files := range []string{older + "," + newer, newer + "," + older} {
			answer, voters := ana.serve(ana.garden(1), "--model=linear", "--with", files).askTall()
			ana.has(voters, "^ana:linear cy:bayes $")
			ana.has(fmt.Sprint(answer.Notes), "two models are named cy")
		}
		twin := cy.export("3.caucus", cy.garden(1), "--model=linear")
		answer, voters := ana.serve("--with", twin).askTall()
		ana.has(voters+fmt.Sprint(answer.Notes), `^ana:linear \[.*cy has the same table and model as ana`)
	})
}

func TestNewerModelFileOverridesLentModelAndSurvivesRemoval(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, cy := newPerson(t, "ana"), newPerson(t, "cy")
		ana.serve(ana.garden(1), "--model=linear")
		cy.serve(cy.garden(2), "--model=tree", "--lend", "--join", ana.link().String()).eventually("GET /lending", "ana")
		time.Sleep(time.Minute)
		cy.Stop()
		_, voters := ana.serve("--with", cy.export("cy.caucus", cy.garden(2), "--model=bayes", "--members-only")).askTall()
		ana.has(voters, "^ana:linear cy:bayes $")
		status, public, _ := ana.Send("GET /consensus?height=8000", nil, "Authorization", "")
		if status != 200 || strings.Contains(public, `"cy"`) {
			t.Errorf("without the password: %d %s", status, public)
		}
		ana.want(200, "model file of cy still votes", "POST /members/cy/remove", "{}")
		ana.want(400, "cy votes from a model file", "POST /members/cy/remove", "{}")
		ana.want(400, "with --with= for none", "POST /members/cy.caucus/remove", "{}")
		ana.Stop()
		must.NoError(ana.T, os.Remove(cy.path("cy.caucus")))
		ana.has(fmt.Sprint(ana.try()), "no file .*cy.caucus.* with --with= for none")
		ana.serve("--with=")
	})
}

func TestReplyExplainsWhyModelFileDoesNotVote(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, cy := newPerson(t, "ana"), newPerson(t, "cy")
		answersTo := func(row string) string {
			return cy.export(row[:4]+".caucus", cy.garden(2), "--model=tree", "--drop=grower", "--answers", cy.write("asked.csv", []string{"height,water", row}))
		}
		ana.serve(ana.garden(1), "--model=linear", "--lend", "--with", answersTo("8000,5")+","+answersTo("7000,5"))
		ana.want(200, "cy has several files, and only the newest votes", "GET /consensus?height=8000&water=5", "")

		cy.serve(cy.garden(2), "--model=tree", "--drop=grower,water", "--join", ana.link().String())
		ana.eventually("GET /consensus?height=7000&water=5&here=true", "other features or classes than its lent model")

		must.WriteFile(ana.T, ana.path("own.caucus"), replyOf[api.Export](ana, "GET /export?name=first", "").File)
		ana.serve("--model=tree", "--with", ana.path("own.caucus"))
		ana.want(200, "the file of first comes from this node", "GET /consensus?height=8000&water=5", "")
	})
}

func TestSwitchingTeamsWarnsThatLentModelStays(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const stays = "keeps voting there until a member removes you"
		bo, cy, di := newPerson(t, "bo").serve(), newPerson(t, "cy"), newPerson(t, "di")
		oldLink := bo.link().String()
		di.serve("--join", oldLink)
		cy.serve("--model=tree", "--lend", "--join", oldLink).eventually("GET /lending", "bo")
		bo.send("POST /members/di/remove", "{}")
		if text := cy.serve("--join", oldLink).Terminal(); strings.Contains(text, stays) {
			t.Errorf("with an old link of her own team: %s", text)
		}
		di.send("POST /leave", "{}")
		cy.want(409, stays, "PATCH /settings", joining(di, ""))
		cy.serve("--lend=false", "--join", di.link().String()).shows(stays)
	})
}

func TestSwappedLentPredictionsFromSameTableGetNoWeight(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, cy := newPerson(t, "ana"), newPerson(t, "cy")
		asked := cy.write("asked.csv", []string{"height,water", "8000,5"})
		swapped := cy.export("cy.caucus", cy.garden(1, ",yes", ",no", ",no", ",yes"), "--model=knn", "--drop=grower", "--answers", asked)
		answer, _ := ana.serve(ana.garden(1), "--model=linear", "--drop=grower", "--with", swapped).askTall()
		if v := answer.Votes[1]; v.Weight > 0.001 || v.Outcome != api.OK {
			t.Errorf("want cy to vote, but not to count: %+v", v)
		}
	})
}

func TestLentPredictionsSettingIsClearedForNewTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.garden(1), "--model=tree", "--lend", "--answers", ana.write("asked.csv", []string{"height,water", "8000,5"}))
		ana.serve("--data=iris").shows(`"answers" was for another table`)
		ana.want(200, `"lend":true`, "PATCH /settings", `{"lend":true}`)
	})
}

func TestBatchReplyNamesMembersWithDifferentTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo, cy := newPerson(t, "ana"), newPerson(t, "bo"), newPerson(t, "cy")
		args := []string{"--model=knn", "--drop=grower", "--answers", ana.write("asked.csv", []string{"height,water", "8000,5"})}
		files := bo.export("bo.caucus", append(args, bo.garden(1))...) + "," + cy.export("cy.caucus", append(args, cy.garden(2))...)
		ana.serve(ana.garden(1), "--model=linear", "--drop=grower", "--with", files)
		ana.want(200, "table differs from that of cy, so", "POST /consensus", `{"instances":[{"height":8000,"water":5}],"for":"anyone"}`)
	})
}

func TestLenderIsWarnedIfLeaveReachesNoPeer(t *testing.T) {
	for name, isHeard := range map[string]bool{"heard": true, "unheard": false} {
		t.Run(name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				ana := newPerson(t, "ana").serve("--model", "tree")
				bo := newPerson(t, "bo").serve("--join", ana.link().String(), "--model", "linear", "--lend")
				bo.eventually("GET /lending", `"holders":\["ana"`)
				if !isHeard {
					ana.Stop()
				}
				if reply := bo.want(200, "", "POST /leave", ""); strings.Contains(reply, "caucus remove") == isHeard {
					t.Error(reply)
				}
			})
		})
	}
}
