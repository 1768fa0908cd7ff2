package agent_test

import (
	"context"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"caucus/cmd/caucus/agent"
	"caucus/cmd/caucus/terminal"
	"caucus/node"
	"caucus/tests/simulation"
)

func TestUpSaysIfAnotherProgramHasItsPort(t *testing.T) {
	note := regexp.MustCompile(`port 5001 is in use\. .* use http://localhost:5002 instead`)
	for name, appAddress := range map[string]string{"taken": "127.0.0.1:5001", "free": "127.0.0.1:8000"} {
		t.Run(name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				laptop := t.NewHost("ana")
				app, program := laptop.Start(), laptop.Start()
				defer app.Exit()
				defer program.Exit()
				app.Serve(appAddress, http.NotFoundHandler())

				var screen strings.Builder
				h := &agent.Host{Machine: program.Machine, Terminal: terminal.New(&screen, &screen)}
				stop := func(*node.Node, int) error { return context.Canceled }
				err := h.Up(t.Context(), agent.Demo{}, stop)
				if err != context.Canceled || note.MatchString(screen.String()) != (name == "taken") {
					t.Errorf("%v:\n%s", err, screen.String())
				}
			})
		})
	}
}
