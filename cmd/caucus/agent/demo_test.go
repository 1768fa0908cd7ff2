package agent

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestUpSkipsPortsSavedByOtherNodes(t *testing.T) {
	nodes := filepath.Join(t.TempDir(), "Ana [work]")
	for name, port := range map[string]string{"ana": "5001", "ben": "5003"} {
		if err := os.MkdirAll(filepath.Join(nodes, name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(nodes, name, "port"), []byte(port), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if ports := strings.Join(freePorts(nodes, 3), " "); ports != "5001 5002 5004" {
		t.Error(ports)
	}
}
