package reach

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"caucus/cluster/machine"
	"caucus/tests/simulation"
)

const ourTunnel = "https://5001.ngrok.test"

// agentFor imitates an ngrok agent with one tunnel, to a port of this machine.
func agentFor(port int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		const list = `{"endpoints":[{"url":"https://%d.ngrok.test","upstream":{"url":"http://localhost:%[1]d"}}]}`
		fmt.Fprintf(w, list, port)
	}
}

func suspendedAgent(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func watchPort5001(t *simulation.T, m *machine.Machine) *Public {
	return Watch(t.Context(), m, &net.TCPAddr{Port: 5001}, "", slog.New(slog.DiscardHandler), func() {})
}

func TestAnAgentOnAnotherPortIsFound(t *testing.T) {
	type agents = map[int]http.HandlerFunc
	for _, c := range []struct {
		name   string
		agents agents
		within time.Duration
	}{
		{"after an agent for another port", agents{4040: agentFor(8000), 4041: agentFor(5001)}, 4 * time.Second},
		{"after another program", agents{4040: http.NotFound, 4041: agentFor(5001)}, 4 * time.Second},
		{"after a suspended agent", agents{4040: suspendedAgent, 4041: agentFor(5001)}, 6 * time.Second},
		{"after free ports", agents{4049: agentFor(5001)}, 61 * time.Second},
	} {
		simulation.RunCase(t, c.name, func(t *simulation.T) {
			earlier := watchPort5001(t, t.Local.Machine)
			for port, agent := range c.agents {
				t.Local.Serve(fmt.Sprint("127.0.0.1:", port), agent)
			}
			time.Sleep(c.within)
			if url := watchPort5001(t, t.Local.Machine).URL(); url != ourTunnel {
				t.Errorf("a node that starts after the agent has the URL %q", url)
			}
			for range 100 {
				if url := earlier.URL(); url != ourTunnel {
					t.Fatalf("a node that started before the agent has the URL %q", url)
				}
				time.Sleep(time.Second)
			}
		})
	}
}

func TestPublicURLFollowsTunnelAcrossNgrokAgents(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		var holder atomic.Int64
		for port := int64(4040); port <= 4042; port++ {
			t.Local.Serve(fmt.Sprint("127.0.0.1:", port), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if holder.Load() == port {
					agentFor(5001)(w, r)
				} else {
					agentFor(8000)(w, r)
				}
			}))
		}
		p := watchPort5001(t, t.Local.Machine)
		for _, port := range []int64{4042, 4040, 0, 4041} {
			holder.Store(port)
			time.Sleep(4 * time.Second)
			want := ourTunnel
			if port == 0 {
				want = ""
			}
			if url := p.URL(); url != want {
				t.Errorf("with the tunnel at agent %d, the URL is %q", port, url)
			}
		}
	})
}

// countingNetwork counts the connections that a machine tries to open.
type countingNetwork struct {
	machine.Network
	dials atomic.Int64
}

func (n *countingNetwork) Dial(ctx context.Context, d *net.Dialer, address string) (net.Conn, error) {
	n.dials.Add(1)
	return n.Network.Dial(ctx, d, address)
}

func TestLookingForAnAgentTakes30DialsAMinuteAtMost(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		m := *t.Local.Machine
		network := &countingNetwork{Network: m.Network}
		m.Network = network
		watchPort5001(t, &m)
		network.dials.Store(0)
		time.Sleep(time.Hour)
		if dials := network.dials.Load(); dials > 30*60 {
			t.Errorf("%d dials in an hour", dials)
		}
	})
}
