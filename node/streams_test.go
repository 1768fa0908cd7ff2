package node_test

import (
	"net/http"
	"testing"
	"time"

	"caucus/ml/dataset"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

func TestOpenPageDoesNotDelayAStop(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		for _, route := range []string{"/events", "/events/public"} {
			n := startLender(t, t.TempDir(), "ana", "tree", dataset.Iris())
			request, _ := http.NewRequest("POST", n.URL()+route, nil)
			request.Header.Set("Authorization", "Bearer "+nodetest.Password(n.Node))
			reply, err := t.Local.Client().Do(request)
			if err != nil || reply.StatusCode != http.StatusOK {
				t.Fatal(reply, err)
			}
			defer reply.Body.Close()
			began := time.Now()
			if err := n.Close(); err != nil || time.Since(began) > 2*time.Second {
				t.Errorf("with %s open, the stop takes %v: %v", route, time.Since(began), err)
			}
		}
	})
}
