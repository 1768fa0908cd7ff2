//go:build full

package agent_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"caucus/cluster/identity"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/must"
	"caucus/node/addon/hiddentest"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// freeze stops a node, and leaves a port that accepts requests but never answers.
func (p *person) freeze() (thaw func()) {
	p.Kill()
	frozen := p.Start()
	frozen.Serve(":5001", http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-frozen.Killed() }))
	return frozen.Kill
}

func (p *person) sees(name string) bool {
	return slices.ContainsFunc(p.members().Members, func(m api.Member) bool { return m.Name == name && m.State == api.Online })
}

// startInBackground starts a node, and returns the status of its probes after a second.
func (p *person) startInBackground(args ...string) (probes string, started <-chan error) {
	done := make(chan error, 1)
	p.Stop()
	go func() { done <- p.try(args...) }()
	time.Sleep(time.Second)
	synctest.Wait()
	for _, path := range []string{"/healthz", "/readyz"} {
		reply, err := p.Browser.Client().Get("http://localhost:5001" + path)
		must.NoError(p.T, err)
		reply.Body.Close()
		probes += fmt.Sprint(" ", reply.StatusCode)
		head, err := p.Browser.Client().Head("http://localhost:5001" + path)
		must.NoError(p.T, err)
		head.Body.Close()
		if head.StatusCode != reply.StatusCode {
			probes += fmt.Sprint(", but for HEAD ", head.StatusCode)
		}
	}
	return probes, done
}

func TestUnresponsiveInviterDoesNotBlockStartup(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana").serve()
		link := ana.link().String()
		bo, cy, di := newPerson(t, "bo").serve("--join", link), newPerson(t, "cy").serve("--join", link), newPerson(t, "di")
		cy.until("bo", func() bool { return cy.sees("bo") })
		thaw := ana.freeze()

		begin := time.Now()
		probes, started := bo.startInBackground("--join", link)
		must.NoError(bo.T, <-started)
		if took := time.Since(begin); probes != " 200 503" || took > 10*time.Second || !bo.sees("cy") {
			t.Errorf("the probes gave%s, and the start took %v:\n%s", probes, took, bo.Terminal())
		}

		probes, started = di.startInBackground("--join", link, "--here")
		di.Kill()
		if <-started; probes != " 200 503" {
			t.Errorf("a newcomer's probes gave%s", probes)
		}
		thaw()
		ana.serve()
		if !di.start().sees("ana") || !*di.settings().Here {
			t.Errorf("the join is forgotten:\n%s", di.Terminal())
		}
	})
}

func TestClientsWaitForAStartingMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana").serve()
		link := ana.link().String()
		bo := newPerson(t, "bo").serve("--join", link)
		own := bo.link()
		thaw := ana.freeze()
		defer thaw()
		_, started := bo.startInBackground("--join", link)

		begin := time.Now()
		for _, link := range []identity.Link{own, {URL: own.URL}} {
			_, err := hiddentest.FetchOffer(t.Context(), ana.Browser.Machine, link)
			if took := time.Since(begin); err == nil || took > time.Second {
				t.Errorf("a joining node has waited %v for another: %v", took, err)
			}
		}
		if card, err := api.NewClient(own.URL, "").On(ana.Browser.Machine).Card(t.Context()); card.Name != "bo" {
			t.Errorf("a client got no card: %v", err)
		}
		must.NoError(bo.T, <-started)
	})
}

// changingTeams returns a member of bo's team, who has pasted the line of cy while that is off.
func changingTeams(t *simulation.T) (ana, bo, cy *person) {
	bo = newPerson(t, "bo").serve()
	cy = newPerson(t, "cy").serve()
	ana = newPerson(t, "ana").serve("--model=tree", "--join", bo.link().String())
	cy.Stop()
	ana.serve("--lend", "--here", "--join", cy.link().String())
	ana.serve().shows("NOT joined")
	ana.want(200, "", "PATCH /settings", `{"members-only":true}`)
	time.Sleep(time.Minute)
	return ana, bo, cy
}

func (p *person) hasNoCopy() {
	p.Helper()
	time.Sleep(time.Minute)
	if copies, _ := os.ReadDir(filepath.Join(p.folder(), "lent")); len(copies) > 0 {
		p.Errorf("%s has a copy that was meant for another team", p.name)
	}
}

func TestAPendingJoin(t *testing.T) {
	simulation.RunCase(t, "ends when the inviter returns", func(t *simulation.T) {
		ana, bo, cy := changingTeams(t)
		cy.serve().until("ana", func() bool { return cy.sees("ana") })
		bo.hasNoCopy()
		if ana.serve("--join="); !*ana.settings().Lend || strings.Contains(ana.Terminal(), "pending") {
			t.Error(ana.Terminal())
		}
	})
	for name, link := range map[string]func(*person) string{
		"is cancelled by an empty link":       func(*person) string { return "" },
		"is cancelled by the old team's link": func(bo *person) string { return bo.link().String() },
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, bo, _ := changingTeams(t)
			ana.serve("--join=" + link(bo)).serve()
			bo.hasNoCopy()
			if s := ana.settings(); *s.Lend || !*s.Here || !*s.MembersOnly || !ana.sees("bo") {
				t.Error(ana.Terminal())
			}
		})
	}
	simulation.RunCase(t, "stops no start once its link is refused", func(t *simulation.T) {
		ana, bo, cy := changingTeams(t)
		ana.Stop()
		cy.serve().want(200, "", "POST /leave", "{}")
		ana.serve().shows("NOT joined: this join link is no longer valid")
		bo.hasNoCopy()
	})
	simulation.RunCase(t, "may come from a config file", func(t *simulation.T) {
		ana, bo, cy := changingTeams(t)
		ana.serve("--join=")
		config := ana.write("c.yaml", []string{"lend: true", "join: " + cy.link().String()})
		ana.serve(config).serve(config).serve().shows("NOT joined")
		bo.hasNoCopy()
	})
	simulation.RunCase(t, "may come with an edited config file", func(t *simulation.T) {
		ana, bo, cy := changingTeams(t)
		ana.serve(ana.write("c.yaml", []string{"model: tree"}), "--join=")
		ana.serve(ana.write("c.yaml", []string{"model: tree", "lend: true"}), "--join", cy.link().String())
		bo.hasNoCopy()
	})
	simulation.RunCase(t, "lets a lent model be taken back for good", func(t *simulation.T) {
		ana, bo, cy := changingTeams(t)
		ana.serve("--join=", "--lend")
		bo.eventually("GET /members", `"copy"`)
		ana.serve("--join", cy.link().String()).want(200, "", "PATCH /settings", `{"lend":false}`)
		bo.hasNoCopy()
		ana.serve("--join=")
		bo.hasNoCopy()
	})
	simulation.RunCase(t, "hands out nothing to a class that has only downloaded", func(t *simulation.T) {
		ana, cy := newPerson(t, "ana").serve(), newPerson(t, "cy").serve()
		cy.Stop()
		ana.serve(ana.write("t.csv", plants(1)), "--model=bayes", "--hand-out", "--join", cy.link().String())
		ana.want(503, "joining another team", "GET /hand-out", "")
	})
	simulation.RunCase(t, "ends with leave", func(t *simulation.T) {
		ana, bo, cy := changingTeams(t)
		ana.want(200, "", "POST /leave", "{}")
		bo.hasNoCopy()
		cy.serve()
		if ana.serve().sees("cy") {
			t.Error(ana.Terminal())
		}
	})
	simulation.RunCase(t, "outlasts a refused link, which saves nothing", func(t *simulation.T) {
		ana, _, cy := changingTeams(t)
		err := ana.try("--model=bayes", "--join", newPerson(t, "di").serve().address()+"/#join="+strings.Repeat("A", 43))
		if exit, ok := errors.AsType[*terminal.ExitError](err); !ok || exit.Code != terminal.ExitNotJoined {
			t.Errorf("got %v", err)
		}
		cy.serve()
		if !ana.serve().sees("cy") || *ana.settings().Model != "tree" {
			t.Error(ana.Terminal())
		}
	})
}
