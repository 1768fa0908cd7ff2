package server_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/ml"
	"caucus/node"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// crowded takes a second for a batch, and records how many it has had at once.
type crowded struct {
	card      ml.Card
	mu        sync.Mutex
	now, most int
}

func newCrowded(features, classes int) *crowded {
	m := &crowded{card: ml.Card{Kind: "test", Target: "y"}}
	for j := range features {
		m.card.Columns = append(m.card.Columns, ml.Column{Name: fmt.Sprint("x", j), Min: 1, Max: 9, Typical: 5})
	}
	for k := range classes {
		m.card.Labels = append(m.card.Labels, fmt.Sprint("c", k))
	}
	return m
}

func (m *crowded) Card() ml.Card           { return m.card }
func (*crowded) Properties() ml.Properties { return ml.Properties{InProcess: true, Fast: true} }

func (m *crowded) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	if len(rows) > 1 {
		m.enter(1)
		defer m.enter(-1)
		time.Sleep(time.Second) // on the simulated clock
	}
	return make([]ml.Prediction, len(rows)), nil
}

func (m *crowded) enter(batches int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.now += batches
	m.most = max(m.most, m.now)
}

func TestGuestsTakeTurnsByWork(t *testing.T) {
	const guests = 100
	const why = `{"features": {"x0": 2.5, "x1": 2.5}, "why": true}`
	table := `{"csv": "x0\n` + strings.Repeat(`1\n`, 160) + `"}`
	for _, c := range []struct {
		name, path, body  string
		features, classes int
		atOnce            int
	}{
		{"explanations of a small model run together", "/consensus", why, 4, 3, 70},
		{"a short row counts with all features", "/consensus", why, 784, 3, 1},
		{"classes count", "/consensus", why, 4, 250, 15},
		{"so does a small file", "/consensus/table", table, 1, 250, 90},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) {
				model := newCrowded(c.features, c.classes)
				ana := nodetest.Start(t, node.Config{Model: model, Machine: t.Local.Machine})
				var asking sync.WaitGroup
				for range guests {
					asking.Go(func() {
						resp, got := ask(t, ana, "POST", c.path, c.body)
						if resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusServiceUnavailable {
							t.Errorf("status %d: %s", resp.StatusCode, got)
						}
					})
				}
				asking.Wait()
				if model.most > c.atOnce || 2*model.most <= c.atOnce {
					t.Errorf("%d batches at once, want nearly %d", model.most, c.atOnce)
				}
			})
		})
	}
}
