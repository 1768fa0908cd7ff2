package node_test

import (
	"strings"
	"testing"

	"caucus/cluster/machine"
	"caucus/node/api"
)

// Where there is no network, nothing that one types helps.
func TestDoctorSaysWhyNobodyReachesANode(t *testing.T) {
	n := start(t, t.TempDir(), "ana", passengers(0, "Age"))
	found, err := api.NewClient(n.URL(), password(n)).Doctor(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := `start one with --listen=:`
	if machine.This().Address().IsLoopback() {
		want = "Connect it"
	}
	if !strings.Contains(found[0].Do, want) || found[0].OK {
		t.Errorf("%+v, want %s", found[0], want)
	}
}
