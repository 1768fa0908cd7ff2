package agent

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/internal/must"
)

func TestUpSkipsPortsSavedByOtherNodes(t *testing.T) {
	nodes := filepath.Join(t.TempDir(), "Ana [work]")
	for name, port := range map[string]string{"ana": "5001", "ben": "5003"} {
		must.NoError(t, os.MkdirAll(filepath.Join(nodes, name), 0o700))
		must.WriteFile(t, filepath.Join(nodes, name, "port"), port)
	}
	if ports := strings.Join(freePorts(nodes, 3), " "); ports != "5001 5002 5004" {
		t.Error(ports)
	}
}
