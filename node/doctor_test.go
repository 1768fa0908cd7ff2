package node_test

import (
	"net/netip"
	"strings"
	"testing"

	"caucus/cluster/machine"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

// Where there is no network, nothing that one types helps.
func TestDoctorSaysWhyNobodyReachesANode(t *testing.T) {
	simulation.Run(t, testDoctorSaysWhyNobodyReachesANode)
}

func testDoctorSaysWhyNobodyReachesANode(t *simulation.T) {
	n := start(t, t.TempDir(), "ana", passengers(0, "Age"))
	found, err := clientOf(n).Doctor(t.Context())
	must.NoError(t, err)
	if !strings.Contains(found[0].Do, "restart this node with --listen=:") || found[0].OK {
		t.Errorf("%+v", found[0])
	}
	t.Local.Machine.Network = offline{t.Local}
	found, err = clientOf(start(t, t.TempDir(), "bo", passengers(0, "Age"))).Doctor(t.Context())
	if err != nil || !strings.Contains(found[0].Do, "Connect it") || found[0].OK {
		t.Errorf("without a network: %+v, %v", found, err)
	}
}

type offline struct{ machine.Network }

func (offline) Address() netip.Addr { return netip.MustParseAddr("127.0.0.1") }
