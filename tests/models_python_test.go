//go:build full

package tests

import (
	"bufio"
	"net/http"
	"os"
	"os/exec"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/model/bridge"
	"caucus/tests/proxy"
)

func TestSharedPythonModelsConform(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "python3", "tests/testdata/shared_models.py")
	cmd.Env = append(os.Environ(), "PYTHONPATH=python")
	cmd.Stderr = os.Stderr
	must.Value(cmd.StdinPipe())
	lines := bufio.NewScanner(must.Value(cmd.StdoutPipe()))
	must.NoError(t, cmd.Start())
	t.Cleanup(func() { cmd.Wait() })
	rowsPerCall := map[string]int{"classification": 83_333, "regression": 125_000} // 250,000 probabilities, or cells
	for _, task := range []string{"classification", "regression"} {
		if !lines.Scan() {
			t.Fatalf("Python serves no model for %s. It needs scikit-learn: make test-all", task)
		}
		t.Run(task, func(t *testing.T) {
			python := proxy.To(lines.Text(), http.DefaultTransport)
			checkExternal(t, python, ml.Properties{Concurrency: 1, RowWise: true, RowsPerCall: rowsPerCall[task]}, func(address string) ml.Model {
				return bridge.Open(t.Context(), nil, address)
			})
		})
	}
}
