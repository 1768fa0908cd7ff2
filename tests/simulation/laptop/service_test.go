//go:build full || bench

package laptop_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// A modelServer is a Flask app for the flowers that can become slow, or fail with an error that quotes the request.
type modelServer struct {
	delay  atomic.Int64
	broken atomic.Bool
}

func (m *modelServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	time.Sleep(time.Duration(m.delay.Load()))
	switch {
	case m.broken.Load():
		http.Error(w, "cannot predict "+r.URL.RawQuery, http.StatusInternalServerError)
	case r.URL.Path != "/predict" || !r.URL.Query().Has("feature0"):
		http.NotFound(w, r)
	default:
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"prediction": 0}`)
	}
}

// joinWithServer starts a member whose model is a modelServer.
func joinWithServer(t *simulation.T, team []*laptop.Laptop) (*laptop.Laptop, *modelServer) {
	l, model := laptop.New(t, "app"), new(modelServer)
	l.Browser.Serve("127.0.0.1:8000", model)
	mustServe(t, l, "--name", "app", "--upstream", "localhost:8000", "--join", membersOf(t, team[0]).JoinLink)
	time.Sleep(time.Minute)
	return l, model
}

// askSlowly starts a request whose last vote takes a while, and returns the number of votes on a channel, or 0 for an error.
func askSlowly(t *simulation.T, l *laptop.Laptop, model *modelServer, delay time.Duration) <-chan int {
	model.delay.Store(int64(delay))
	votes := make(chan int, 1)
	client := l.API()
	go func() {
		answer, _ := client.Consensus(t.Context(), setosa, api.Options{Wait: "all", Timeout: "1m"})
		votes <- answer.Counted
	}()
	time.Sleep(100 * time.Millisecond)
	return votes
}

func TestAStoppingNodeFailsReadyzAndFinishesItsRequests(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana")
		_, model := joinWithServer(t, team)
		ana := team[0]
		defer ana.OpenEvents().Close()
		first := askSlowly(t, ana, model, 3*time.Second)
		start := time.Now()
		go ana.Stop()
		time.Sleep(500 * time.Millisecond)
		if status, reply, err := ana.Send("GET /readyz", nil); status != http.StatusServiceUnavailable {
			t.Errorf("/readyz: %d %s %v", status, reply, err)
		}
		late := askSlowly(t, ana, model, 6*time.Second)
		time.Sleep(time.Second)
		if _, _, err := ana.Send("GET /readyz", nil); err == nil {
			t.Error("the port still accepts requests, which may not finish in time")
		}
		if got := [2]int{<-first, <-late}; got != [2]int{2, 2} {
			t.Errorf("the requests got %v votes, want both of 2", got)
		}
		if err := ana.Err(); err != nil || time.Since(start) > 6800*time.Millisecond {
			t.Errorf("it stopped after %v, with %v; an event stream must not delay it", time.Since(start), err)
		}
	})
}

func TestAChangeOfSettingsFinishesTheRequests(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana")
		_, model := joinWithServer(t, team)
		votes := askSlowly(t, team[0], model, 5*time.Second)
		if _, err := laptop.Call[api.Setup](team[0], "PATCH /settings", api.Settings{Model: new("tree")}); err != nil {
			t.Fatal(err)
		}
		if got := <-votes; got != 2 {
			t.Errorf("the request got %d votes, want 2", got)
		}
	})
}

func TestAStoppingNodeSendsTheVotesThatItOwes(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana")
		app, model := joinWithServer(t, team)
		votes := askSlowly(t, team[0], model, 4*time.Second)
		app.Stop()
		if got := <-votes; got != 2 {
			t.Errorf("the request got %d votes, want 2", got)
		}
	})
}

func TestRequestsDuringAChangeGetAllVotes(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy")
		for _, other := range team[1:] {
			t.Delay(team[0].Host, other.Host, 50*time.Millisecond)
		}
		var clients sync.WaitGroup
		defer clients.Wait()
		for i := range 20 {
			clients.Go(func() {
				time.Sleep(time.Duration(i) * 40 * time.Millisecond)
				if _, err := team[0].API().Consensus(t.Context(), setosa, api.Options{Quorum: 3}); err != nil {
					t.Error(i, err)
				}
			})
		}
		time.Sleep(100 * time.Millisecond)
		if _, err := laptop.Call[api.Setup](team[0], "PATCH /settings", api.Settings{Model: new("tree")}); err != nil {
			t.Error(err)
		}
	})
}

func TestTheDrainHasALimit(t *testing.T) {
	for name, c := range map[string]struct {
		flags       []string
		least, most time.Duration
	}{
		"by default within Docker's 10 s": {nil, 7 * time.Second, 9500 * time.Millisecond},
		"as configured":                   {[]string{"--drain-timeout", "20s"}, 20 * time.Second, 22500 * time.Millisecond},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := join(t, "ana", nil, c.flags...)
			app, model := joinWithServer(t, []*laptop.Laptop{ana})
			askAt(t, ana, api.Options{})
			votes := askSlowly(t, ana, model, 50*time.Second)
			t.Cut(ana.Host, app.Host) // leaving takes longest if no teammate replies
			start := time.Now()
			ana.Stop()
			if took := time.Since(start); took > c.most || <-votes == 0 && took < c.least {
				t.Errorf("it stopped after %v", took)
			}
		})
	}
}

// startLogging runs a node whose console has only log records, and waits until it is up.
func startLogging(t *simulation.T, l *laptop.Laptop, flags ...string) {
	t.Helper()
	must.NoError(t, l.ServeUnattended(append(flags, "--log-format", "json")...))
}

// logOf fails unless each line of a node's output is a JSON record. It returns "message member" for each.
func logOf(t *simulation.T, l *laptop.Laptop) (events string) {
	t.Helper()
	for line := range strings.Lines(l.Terminal()) {
		var record struct{ Level, Msg, Member, Component string }
		if err := json.Unmarshal([]byte(line), &record); err != nil || record.Level == "" {
			t.Errorf("this is not a log record: %q", line)
		}
		events += fmt.Sprintf("%s %s%s\n", record.Msg, record.Member, record.Component)
	}
	return events
}

func TestTheLogHasEventsButNoSecretsOrValues(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "bo")
		link, ana := membersOf(t, team[0]).JoinLink, laptop.New(t, "ana")
		startLogging(t, ana, "--name", "ana", "--join", link, "--log-level", "debug")
		app, model := joinWithServer(t, team)
		model.broken.Store(true)
		for range 3 {
			askAt(t, ana, api.Options{})
		}
		team[0].Stop()
		app.Kill()
		time.Sleep(time.Minute)
		if _, err := laptop.Call[api.Setup](ana, "PATCH /settings", api.Settings{Model: new("tree")}); err != nil {
			t.Fatal(err)
		}
		ana.Stop()

		events := logOf(t, ana)
		for event, want := range map[string]int{
			"node started": 2, "member joined bo": 1, "vote failed app": 1, "member left bo": 1, "member unreachable app": 1, "node stopped": 1,
		} {
			if got := strings.Count(events, event); got != want {
				t.Errorf("%q is logged %d times, want %d:\n%s", event, got, want, events)
			}
		}
		if !strings.Contains(events, " memberlist\n") {
			t.Errorf("memberlist's log is missing:\n%s", events)
		}
		_, token, _ := strings.Cut(link, "#join=")
		for _, secret := range []string{token, ana.Password, plantedValue} {
			if strings.Contains(ana.Terminal(), secret) {
				t.Errorf("the log has %s:\n%s", secret, ana.Terminal())
			}
		}
		if console := team[0].Terminal(); strings.Contains(console, "member joined") {
			t.Errorf("a node without the flags logs events:\n%s", console)
		}
	})
}

func TestTheLogHasTheNotesThatChangeBehaviour(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := laptop.New(t, "ana")
		expectLog := func(want string, flags ...string) {
			t.Helper()
			startLogging(t, ana, append(flags, "--name", "ana")...)
			time.Sleep(time.Minute)
			ana.Stop()
			if events := logOf(t, ana); !strings.Contains(events, want) {
				t.Errorf("the log lacks %q:\n%s", want, events)
			}
		}
		expectLog("your teammates get a copy of your model", "--model", "linear", "--lend")
		expectLog("no rows are sent", "--send-rows", "--here", "--lend=false")
		expectLog("--here")
		for _, file := range []string{"serve.yaml", "found.json"} {
			must.WriteFile(t, filepath.Join(ana.Browser.Machine.Home, "nodes", "ana", file), "{")
		}
		expectLog("starts with the strictest")

		rows := "a,y\n" + strings.Repeat("1,no\n2,yes\n", 30) + "3," + plantedValue + "\n4,\n"
		expectLog("the table has notes", "--data", must.WriteFile(t, filepath.Join(t.TempDir(), "table.csv"), rows))
		if log := ana.Terminal(); !strings.Contains(log, `"target":"y"`) || strings.Contains(log, plantedValue) {
			t.Errorf("want the target, and no cell:\n%s", log)
		}
	})
}

func TestDoctorAdvisesNoSecondNodeBesideAService(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := laptop.New(t, "ana")
		startLogging(t, ana)
		advice := fmt.Sprint(must.Value(ana.API().Doctor(t.Context())))
		if !strings.Contains(advice, "--tunnel srv.us, in the command line") || strings.Contains(advice, "serve --node") {
			t.Error(advice)
		}
	})
}

func TestARestartDoesNotUndoLeaving(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		link := membersOf(t, join(t, "bo", nil)).JoinLink
		config := must.WriteFile(t, filepath.Join(t.TempDir(), "node.yaml"), fmt.Sprintf("join: %q\n", link))
		for name, c := range map[string]struct {
			flags   []string
			rejoins bool
		}{
			"typed":   {[]string{"--join", link}, true},
			"file":    {[]string{"--config", config}, false},
			"service": {[]string{"--join", link, "--log-format", "text"}, false},
		} {
			l := laptop.New(t, name)
			joins := func(flags ...string) bool {
				must.NoError(t, l.ServeUnattended(append(flags, "--name", name)...))
				time.Sleep(time.Minute)
				return strings.Contains(namesAt(t, l), "bo")
			}
			if !joins(c.flags...) {
				t.Fatalf("%s has not joined", name)
			}
			must.Value(l.API().Leave(t.Context()))
			for range 2 {
				if joins(c.flags...) != c.rejoins {
					t.Errorf("%s: want rejoining to be %v:\n%s", name, c.rejoins, l.Terminal())
				}
			}
			if joins() != c.rejoins {
				t.Errorf("%s: a plain restart changes the team:\n%s", name, l.Terminal())
			}
			if !joins("--join", link) {
				t.Errorf("%s: a typed link does not join", name)
			}
			joins()
			must.Value(l.API().Leave(t.Context()))
			if name == "file" && joins(c.flags...) {
				t.Errorf("leaving after a plain restart does not last:\n%s", l.Terminal())
			}
		}
	})
}

func TestLeaveNamesATokenFile(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := laptop.New(t, "ana")
		must.NoError(t, ana.ServeUnattended("--token-file", filepath.Join(t.TempDir(), "token")))
		expectText(t, must.Value(ana.API().Leave(t.Context())).LeaveNote, "remove --token-file")
	})
}

func TestAFailedStartIsALogRecordToo(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		_, token, _ := strings.Cut(membersOf(t, join(t, "bo", nil)).JoinLink, "#join=")
		ana := laptop.New(t, "ana")
		err := ana.ServeUnattended("--log-format", "json", "--join="+token) // the token alone, by mistake
		if events := logOf(t, ana); err == nil || !strings.Contains(events, "node failed") || strings.Contains(ana.Terminal(), token) {
			t.Errorf("%v:\n%s", err, ana.Terminal())
		}
	})
}

func statusWith(l *laptop.Laptop, token, request string) int {
	status, _, _ := l.Send(request, nil, "Authorization", "Bearer "+token)
	return status
}

func TestTheMetricsTokenOpensOnlyMetrics(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		file := filepath.Join(t.TempDir(), "token")
		must.WriteFile(t, file, "the-token-of-all-replicas\n")
		for i, flags := range [][]string{nil, {"--members-only"}, {"--metrics-token-file", file}} {
			l := join(t, fmt.Sprint("n", i), nil, flags...)
			credentials, err := l.API().Credentials(t.Context())
			if err != nil || i == 2 && credentials.MetricsToken != "the-token-of-all-replicas" {
				t.Fatal(credentials, err)
			}
			for request, want := range map[string]int{"GET /metrics": 200, "GET /members": 401, "GET /credentials": 401, "POST /credentials/rotate": 401} {
				if got := statusWith(l, credentials.MetricsToken, request); got != want {
					t.Errorf("%q, %s: status %d, want %d", flags, request, got, want)
				}
			}
			if got := [2]int{statusWith(l, l.Password, "GET /metrics"), statusWith(l, "", "GET /metrics")}; got != [2]int{200, 401} {
				t.Errorf("%q: /metrics with the password and without: %v", flags, got)
			}
		}
	})
}

func TestRotatingThePasswordKeepsTheIdentity(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo")
		ana, before := team[0], membersOf(t, team[0])
		old, _ := ana.API().Credentials(t.Context())
		ana.FillDisk(true)
		if _, err := ana.API().RotatePassword(t.Context()); err == nil || statusWith(ana, old.Password, "GET /members") != 200 {
			t.Errorf("on a full disk, the password must stay: %v", err)
		}
		ana.FillDisk(false)
		stream := ana.OpenEvents()
		defer stream.Close()
		now, err := ana.API().RotatePassword(t.Context())
		must.NoError(t, err)
		if _, err := io.ReadAll(stream); err != nil { // the stream must end by itself
			t.Error(err)
		}
		time.Sleep(5 * time.Second) // the console waits for its status line to settle
		if !strings.HasSuffix(strings.TrimSpace(ana.Terminal()), now.Password) {
			t.Errorf("the console does not show the new link:\n%s", ana.Terminal())
		}
		for range 2 {
			got := [3]int{statusWith(ana, old.Password, "GET /members"), statusWith(ana, old.MetricsToken, "GET /metrics"), statusWith(ana, now.MetricsToken, "GET /metrics")}
			running, _ := api.SavedRunning(ana.Browser.Machine)
			if got != [3]int{401, 401, 200} || len(running) != 1 || running[0].Password != now.Password {
				t.Errorf("the old password, the old token and the new token get %v; commands find %+v", got, running)
			}
			if got := [2]int{statusWith(ana, old.Password, "GET /card"), statusWith(ana, "", "GET /card")}; got != [2]int{401, 200} {
				t.Errorf("on a public route, the old password and none get %v", got)
			}
			ana.Kill()
			mustServe(t, ana)
		}
		time.Sleep(10 * time.Second)
		if after := membersOf(t, ana); after.Self != before.Self || after.JoinLink != before.JoinLink {
			t.Errorf("the node was %s, and is %s", before.Self, after.Self)
		}
		expectVotes(t, 2, team...)
	})
}
