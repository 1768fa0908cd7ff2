//go:build full || bench

package laptop_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// watch follows a node's events. The result returns "kind: text" for each so far, and their JSON.
func watch(t *simulation.T, l *laptop.Laptop) func() (lines, raw string) {
	var mu sync.Mutex
	var lines, raw string
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	go l.API().Monitor(ctx, true, func(e api.Event) error {
		text, err := json.Marshal(e)
		mu.Lock()
		defer mu.Unlock()
		lines += fmt.Sprintf("%s: %s\n", e.Kind, e.Text)
		raw += string(text)
		return err
	})
	return func() (string, string) {
		time.Sleep(time.Minute)
		mu.Lock()
		defer mu.Unlock()
		return lines, raw
	}
}

func TestTheMonitorShowsMembersVotesGossipAndRepairs(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo")
		ana, bo := team[0], team[1]
		atAna := watch(t, ana)
		cy := join(t, "cy", team, "--model", "tree")
		time.Sleep(time.Minute)
		cy.Kill()
		time.Sleep(time.Minute)
		own, theirs := askAt(t, ana, api.Options{}).Round[:4], askAt(t, bo, api.Options{}).Round[:4]
		time.Sleep(time.Second)
		bo.Stop()
		mustServe(t, cy)
		time.Sleep(time.Minute)
		if _, err := laptop.Call[api.Setup](ana, "PATCH /settings", api.Settings{Model: new("svm")}); err != nil {
			t.Fatal(err)
		}

		lines, raw := atAna()
		expectText(t, lines,
			"join: bo joined (knn, ", "join: cy joined (tree, ", "failure: cy stopped responding", "weights: on average, ana ", "% -> ",
			"vote: bo voted setosa in ", "vote: cy gave no vote (offline)",
			"prediction: round "+own+": the ensemble predicted setosa",
			"gossip: round "+theirs+" of bo (setosa) came from bo by push",
			"shutdown: bo shut down", "recovery: cy reconnected", "repair-sent: cy pulled 2 missed rounds",
			"start: ana started (svm, ")
		if strings.Contains(raw, plantedValue) || strings.Contains(raw, tokenOf(t, ana)) {
			t.Errorf("the events have a feature value or the token:\n%s", raw)
		}
		lines, _ = watch(t, cy)() // it has caught up before anybody watched
		expectText(t, lines, "repair: this node pulled 2 missed rounds from ana",
			"gossip: round "+theirs+" of bo (setosa) came from ana by repair")
	})
}

func TestWatchingSendsNothingToTeammates(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy")
		team[2].Stop()
		time.Sleep(2 * time.Hour)
		sent := func() int64 {
			before := team[0].Traffic().Sent
			time.Sleep(time.Hour)
			return team[0].Traffic().Sent - before
		}
		unwatched := sent()
		watch(t, team[0])
		if watched := sent(); watched > unwatched*103/100 {
			t.Errorf("%d bytes in an hour, and %d while watched", unwatched, watched)
		}
	})
}

func TestAWatcherThatDoesNotReadDelaysNoRequest(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newTeam(t, "ana", "bo")[0]
		release := make(chan struct{})
		defer close(release)
		go ana.API().Monitor(t.Context(), true, func(api.Event) error { <-release; return nil })
		time.Sleep(time.Second)
		start := time.Now()
		for range 1000 {
			askAt(t, ana, api.Options{})
		}
		if took := time.Since(start); took > time.Second {
			t.Errorf("the requests took %v", took)
		}
	})
}

func TestTheConsoleTheLogAndTheMonitorShowTheSameNotices(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := join(t, "ana", nil, "--lend", "--log-level", "info") // knn cannot be lent
		team := []*laptop.Laptop{ana}
		events := watch(t, ana)
		bo, cy := join(t, "bo", team), join(t, "cy", team)
		time.Sleep(time.Minute)
		cy.Kill()
		time.Sleep(time.Minute)
		mustRemove(t, bo, "cy")
		bo.Stop()
		lines, _ := events()
		if strings.Contains(lines, "cy reconnected") || strings.Contains(lines, "cy is no longer") {
			t.Errorf("the removal has further events:\n%s", lines)
		}
		for _, notice := range []struct{ kind, text, message string }{
			{"not-lent", "knn", "lending refused"},
			{"join", "cy joined", "member joined"},
			{"failure", "cy stopped responding", "member unreachable"},
			{"removal", "bo removed cy", "a member was removed"},
			{"shutdown", "bo shut down", "member left"},
		} {
			expectText(t, lines, notice.kind+": ", notice.text)
			expectText(t, ana.Terminal(), notice.text, fmt.Sprintf("msg=%q", notice.message), "event="+notice.kind)
		}
	})
}

func TestTheConsolePrintsItsStatusAndPasswordOnce(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo")
		cy := join(t, "cy", team, "--model", "tree")
		time.Sleep(time.Minute)
		join(t, "di", team).Stop()
		team[1].Kill()
		time.Sleep(time.Hour)
		for _, l := range []*laptop.Laptop{team[0], cy} {
			if text := l.Terminal(); strings.Count(text, "You are in") != 1 || strings.Count(text, l.Password) != 1 {
				t.Error(text)
			}
		}
		expectText(t, cy.Terminal(), "bo stopped responding. 2 of 3 members are online. Offline: bo.")
	})
}

func TestOnlyALocalClientWithThePasswordStopsANode(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, tunnel, link := behindTunnel(t, "ana")
		bo := laptop.New(t, "bo")
		mustServe(t, bo, "--join", link)
		for name, c := range map[string]*api.Client{
			"no password":     api.NewClient(ana.URL, "").On(ana.Browser.Machine),
			"a tunnel":        api.NewClient(tunnel.URL, ana.Password).On(ana.Browser.Machine),
			"another machine": api.NewClient(fmt.Sprint(bo.Address(), ":5001"), bo.Password).On(ana.Browser.Machine),
		} {
			if _, isRefused := c.Stop(t.Context(), false).(*api.Problem); !isRefused {
				t.Errorf("%s is not refused", name)
			}
		}
		if status := statusWith(ana, "", "GET /monitor"); status != http.StatusUnauthorized {
			t.Errorf("/monitor without the password: %d", status)
		}
		if err := ana.API().Stop(t.Context(), false); err != nil || ana.Err() != nil {
			t.Fatal(err, ana.Err())
		}
		time.Sleep(4 * time.Second) // for 3 s, she may come back with another model
		expectText(t, bo.Terminal(), "ana shut down.")
	})
}

func TestTheMonitorFailsUnlessItsNodeShutsDown(t *testing.T) {
	for _, c := range []struct {
		name string
		end  func(*laptop.Laptop)
		want error
	}{
		{"Ctrl-C", (*laptop.Laptop).Stop, nil},
		{"caucus stop", func(l *laptop.Laptop) { l.Send("POST /stop", nil) }, nil},
		{"a crash", (*laptop.Laptop).Kill, api.ErrStreamBroken},
		{"a dead network", nil, api.ErrStreamSilent},
	} {
		simulation.RunCase(t, c.name, func(t *simulation.T) {
			ana := join(t, "ana", nil)
			ops := laptop.New(t, "ops")
			operator := api.NewClient(fmt.Sprint(ana.Address(), ":5001"), ana.Password).On(ops.Browser.Machine)
			ended := make(chan error, 1)
			go func() { ended <- operator.Monitor(t.Context(), true, func(api.Event) error { return nil }) }()
			time.Sleep(10 * time.Minute)
			if _, err := laptop.Call[api.Setup](ana, "PATCH /settings", api.Settings{Model: new("tree")}); err != nil {
				t.Fatal(err)
			}
			if len(ended) > 0 {
				t.Fatalf("idling or a change of settings has ended the stream: %v", <-ended)
			}
			if c.end == nil {
				t.Cut(ana.Host, ops.Host)
			} else {
				c.end(ana)
			}
			if err := <-ended; !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}

func TestAChangedModelIsOneEvent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := join(t, "ana", nil, "--log-level", "info")
		bo := join(t, "bo", []*laptop.Laptop{ana}, "--model", "tree")
		events := watch(t, ana)
		serve := func(model string) { mustServe(t, bo, "--name", "bo", "--model", model) }
		aboutBo := regexp.MustCompile(`(?m)^(\S+): bo `)
		for _, step := range []struct {
			name string
			do   func()
			want string
		}{
			{"the web UI", func() { laptop.Call[api.Setup](bo, "PATCH /settings", api.Settings{Model: new("svm")}) }, "new-model"},
			{"a quick restart", func() { serve("linear") }, "new-model"},
			{"the same model", func() { serve("linear") }, "shutdown recovery"},
			{"a shutdown", bo.Stop, "shutdown"},
			{"a later start", func() { serve("bayes") }, "recovery new-model"},
			{"a crash", bo.Kill, "failure"},
			{"a start after a crash", func() { serve("tree") }, "recovery new-model"},
		} {
			before, _ := events()
			step.do()
			after, _ := events()
			var kinds []string
			for _, match := range aboutBo.FindAllStringSubmatch(after[len(before):], -1) {
				kinds = append(kinds, match[1])
			}
			if strings.Join(kinds, " ") != step.want {
				t.Errorf("%s: want %s in\n%s", step.name, step.want, after[len(before):])
			}
		}
		score := fmt.Sprintf("tree (accuracy %.1f%%)", 100*membersOf(t, bo).Members[0].Accuracy)
		expectText(t, ana.Terminal(), "bo changed its model from "+score+" to svm (accuracy ", "to "+score+". Online: 2",
			`msg="model changed"`, "model_before=tree accuracy_before=0.9")
		if strings.Count(ana.Terminal(), "bo reconnected") != 1 {
			t.Error(ana.Terminal())
		}

		ana.Stop()
		serve("svm")
		mustServe(t, ana, "--name", "ana")
		time.Sleep(time.Minute)
		expectText(t, ana.Terminal(), "bo changed its model from tree")
	})
}

func TestChangedSettingsDoNotLookLikeACrash(t *testing.T) {
	for name, delay := range map[string]time.Duration{"a fast network": 0, "a slow network": 400 * time.Millisecond} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, _, link := behindTunnel(t, "ana")
			bo, cy := atHome(t, "bo"), atHome(t, "cy")
			mustServe(t, bo, "--name", "bo", "--join", link)
			mustServe(t, cy, "--name", "cy", "--join", link)
			t.Delay(ana.Host, bo.Host, delay)
			events := watch(t, cy)
			before, _ := events()
			started := len(ana.Terminal())
			for _, l := range []*laptop.Laptop{bo, ana} { // ana relays between the others
				for _, change := range []api.Settings{{MembersOnly: new(true)}, {Model: new("tree")}} {
					must.Value(laptop.Call[api.Setup](l, "PATCH /settings", change))
					time.Sleep(time.Minute)
				}
			}
			after, _ := events()
			seen := after[len(before):] + ana.Terminal()[started:] + bo.Terminal() + cy.Terminal()
			if regexp.MustCompile(`Waiting|shut down|reconnected|stopped responding|Offline|paste this`).MatchString(seen) {
				t.Error(seen)
			}
			expectText(t, cy.Terminal(), "bo changed its model", "ana changed its model")
			bo.Stop()
			time.Sleep(5 * time.Second)
			expectText(t, cy.Terminal(), "bo shut down.")
		})
	}
}
