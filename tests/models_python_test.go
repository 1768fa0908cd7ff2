//go:build full

package tests

import (
	"bufio"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"testing"

	"caucus/ml"
	"caucus/node/model/bridge"
)

func pythonWithScikitLearn(t *testing.T) string {
	for _, python := range []string{"/usr/bin/python3", "python3"} {
		if exec.Command(python, "-c", "import sklearn").Run() == nil {
			return python
		}
	}
	t.Fatal("this test needs Python and scikit-learn: pip install scikit-learn")
	return ""
}

func TestSharedPythonModelsConform(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), pythonWithScikitLearn(t), "tests/testdata/shared_models.py")
	cmd.Env = append(os.Environ(), "PYTHONPATH=python")
	cmd.Stderr = os.Stderr
	must(cmd.StdinPipe())
	lines := bufio.NewScanner(must(cmd.StdoutPipe()))
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Wait() })
	for _, task := range []string{"classification", "regression"} {
		if !lines.Scan() {
			t.Fatalf("Python serves no model for %s", task)
		}
		t.Run(task, func(t *testing.T) {
			python := httputil.NewSingleHostReverseProxy(must(url.Parse(lines.Text())))
			checkExternal(t, python, ml.Properties{Concurrency: 1, RowWise: true}, func(address string) ml.Model {
				return bridge.Open(t.Context(), nil, address)
			})
		})
	}
}
