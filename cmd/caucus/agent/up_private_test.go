//go:build full

package agent_test

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"caucus/cmd/caucus/agent"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/must"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// up runs "caucus up" on a laptop until stop is called, and returns the last node.
func up(t *simulation.T, l *laptop.Laptop, data string) (last *node.Node, stop func()) {
	program := l.Start()
	var screen strings.Builder
	h := &agent.Host{Machine: program.Machine, Terminal: terminal.New(&screen, &screen)}
	var demo agent.Demo
	demo.Data = data
	ctx, cancel := context.WithCancel(t.Context())
	started, ended := make(chan *node.Node), make(chan error)
	go func() {
		ended <- h.Up(ctx, demo, func(n *node.Node, _ int) error {
			started <- n
			return nil
		})
	}()
	select {
	case last = <-started:
	case err := <-ended:
		t.Fatal(err)
	}
	time.Sleep(time.Minute)
	return last, func() {
		cancel()
		<-ended
		program.Exit()
	}
}

func writeOwnTable(t *simulation.T) string {
	text := "dose,diagnosis\n"
	for i := range 60 {
		text += fmt.Sprintf("%d.5,%s\n", i%17+20*(i%2), []string{"well", "ill"}[i%2])
	}
	path := filepath.Join(t.TempDir(), "patients.csv")
	must.WriteFile(t, path, text)
	return path
}

func TestUpSharesOnlyItsExamples(t *testing.T) {
	for data, isShared := range map[string]bool{"": true, "flowers": true, "own table": false} {
		simulation.RunCase(t, "data "+data, func(t *simulation.T) {
			if !isShared {
				data = writeOwnTable(t)
			}
			ana, stranger := laptop.New(t, "ana"), laptop.New(t, "stranger")
			tunnel := ana.OpenTunnel(5003)
			last, stop := up(t, ana, data)
			defer stop()

			for way, url := range map[string]string{"the Wi-Fi": fmt.Sprint("http://", ana.Address(), ":5003"), "a tunnel": tunnel.URL} {
				reply, err := stranger.Browser.Client().Get(url + "/card")
				if err == nil {
					reply.Body.Close()
				}
				if hasCard := err == nil && reply.StatusCode == http.StatusOK; hasCard != isShared {
					t.Errorf("a stranger gets the card through %s: %v", way, hasCard)
				}
			}
			_, err := api.NewClient(last.URL(), "").On(ana.Browser.Machine).Card(t.Context())
			must.NoError(t, err)
			team := last.Members(t.Context())
			if len(team.Members) != 3 || (team.Members[0].URL == tunnel.URL) != isShared {
				t.Errorf("the demo has %d members, and the URL %s", len(team.Members), team.Members[0].URL)
			}
		})
	}
}

func TestUpKeepsAnOwnTableFromTheTeammatesOfAnEarlierDemo(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := laptop.New(t, "ana"), laptop.New(t, "bo")
		last, stop := up(t, ana, "")
		must.NoError(t, bo.Serve("--name", "bo", "--join", last.Members(t.Context()).JoinLink))
		time.Sleep(time.Minute)
		stop()

		last, stop = up(t, ana, writeOwnTable(t))
		defer stop()
		if team := last.Members(t.Context()); len(team.Members) != 3 || len(team.Absent) > 0 {
			t.Errorf("the demo has %d members, and misses %d", len(team.Members), len(team.Absent))
		}
		_, seen, err := bo.Send("GET /members", nil)
		if err != nil || strings.Contains(seen, "diagnosis") {
			t.Errorf("bo sees the table: %v, %s", err, seen)
		}
	})
}
