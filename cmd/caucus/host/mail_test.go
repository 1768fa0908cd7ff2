package host_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/node/api"
	"caucus/sim"
)

// export runs "caucus export" under the person's name, and returns the path of the file.
func (p *person) export(file string, args ...string) string {
	p.Helper()
	time.Sleep(time.Second)
	content, err := p.Export(p.name, args...)
	p.check(err)
	p.check(os.WriteFile(p.path(file), content, 0o600))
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

func TestSwappedLabelsAreFoundInLentAnswers(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
		ana, bo, cy := newPerson(t, "ana"), newPerson(t, "bo"), newPerson(t, "cy")
		args := []string{"--model=knn", "--drop=grower", "--answers", ana.write("asked.csv", []string{"height,water", "8000,5"})}
		honest := bo.export("bo.caucus", append(args, bo.garden(2))...)
		swapped := cy.export("cy.caucus", append(args, cy.garden(3, ",yes", ",no", ",no", ",yes"))...)
		ana.serve(ana.garden(1), "--model=linear", "--drop=grower", "--with", honest+","+swapped)
		ana.want(200, "other way round", "POST /consensus", `{"instances":[{"height":8000,"water":5}],"for":"anyone"}`)
		answer, _ := ana.askTall()
		if v := answer.Votes; v[1].Weight < 0.2 || v[2].Weight > 0.001 || v[2].Outcome != api.OK {
			t.Errorf("want bo to count, and cy not: %+v", answer)
		}
		ana.has(ana.send("GET /members", ""), "other way round")
		ana.has(ana.send("GET /evaluate", ""), "has lent only answers. Its labels seem swapped")
	})
}

func TestOfTwoFilesOfAnOwnerTheNewerVotes(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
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

func TestANewerFileWinsOverALentCopyAndOutlastsARemoval(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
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
		ana.want(200, "The file of cy still votes", "POST /members/cy/remove", "{}")
		ana.want(400, "cy votes from a file", "POST /members/cy/remove", "{}")
	})
}

func TestSwappedLabelsAreFoundInLentAnswersFromTheSameRows(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
		ana, cy := newPerson(t, "ana"), newPerson(t, "cy")
		asked := cy.write("asked.csv", []string{"height,water", "8000,5"})
		swapped := cy.export("cy.caucus", cy.garden(1, ",yes", ",no", ",no", ",yes"), "--model=knn", "--drop=grower", "--answers", asked)
		answer, _ := ana.serve(ana.garden(1), "--model=linear", "--drop=grower", "--with", swapped).askTall()
		if v := answer.Votes[1]; v.Weight > 0.001 || v.Outcome != api.OK {
			t.Errorf("want cy to vote, but not to count: %+v", v)
		}
	})
}

func TestLentAnswersEndWithTheirTask(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.garden(1), "--model=tree", "--lend", "--answers", ana.write("asked.csv", []string{"height,water", "8000,5"}))
		ana.serve("--data=iris").shows("--answers was for another table")
		ana.want(200, `"lend":true`, "PATCH /settings", `{"lend":true}`)
	})
}
