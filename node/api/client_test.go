package api_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"caucus/cluster/machine"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
)

func TestClient(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/members":
			if r.Header.Get("Authorization") != "Bearer secret" {
				w.WriteHeader(http.StatusUnauthorized)
				w.Write([]byte(`{"title":"Unauthorized","error":"The password is missing."}`))
				return
			}
			w.Write([]byte(`{"self":"k3f"}`))
		case "/predict":
			var q api.Question
			if err := json.NewDecoder(r.Body).Decode(&q); err != nil || len(q.Features.List) != 1 {
				w.WriteHeader(http.StatusBadRequest)
				return
			}
			w.Write([]byte(`{"prediction":0,"label":"setosa"}`))
		case "/evaluate/rows.csv":
			http.Error(w, "<html>nginx</html>", http.StatusRequestEntityTooLarge)
		default:
			http.NotFound(w, r)
		}
	}))
	defer srv.Close()
	c := api.NewClient(srv.URL+"/#join=token", "secret")

	if m, err := c.Members(t.Context()); err != nil || m.Self != "k3f" {
		t.Errorf("Members: %v, %v", m, err)
	}
	p, err := c.Predict(t.Context(), api.Features{List: ml.Row{ml.Number(5.1)}})
	if err != nil || p.Label != "setosa" {
		t.Errorf("Predict: %v, %v", p, err)
	}
	var problem *api.Problem
	if _, err := api.NewClient(srv.URL, "").Members(t.Context()); !errors.As(err, &problem) ||
		problem.Err != "The password is missing." || problem.Status != http.StatusUnauthorized {
		t.Errorf("without a password: %v", err)
	}
	if _, err := c.Weights(t.Context()); err == nil || !strings.Contains(err.Error(), "not reply like a Caucus node") {
		t.Errorf("another program: %v", err)
	}
	if _, err := c.Evaluate(t.Context(), api.TestTable{}); err == nil || !strings.Contains(err.Error(), "client_max_body_size") {
		t.Errorf("a proxy with a limit: %v", err)
	}
	srv.Close()
	if err := c.Ready(t.Context()); err == nil || !strings.Contains(err.Error(), "no node runs at http://127.0.0.1") {
		t.Errorf("nothing there: %v", err)
	}
}

func TestFindRunning(t *testing.T) {
	dir := t.TempDir()
	m := machine.This()
	m.Home = dir
	var removes []func()
	var nodes []*httptest.Server
	for i, name := range []string{"ana", "ben", "cy"} {
		srv := httptest.NewServer(http.NotFoundHandler())
		defer srv.Close()
		r := api.Running{Name: name, URL: srv.URL, Password: "secret", Started: time.Unix(int64(i), 0)}
		remove, err := r.Save(m)
		must.NoError(t, err)
		removes, nodes = append(removes, remove), append(nodes, srv)
	}
	names := func() string {
		found, err := api.FindRunning(m)
		must.NoError(t, err)
		var names []string
		for _, r := range found {
			names = append(names, r.Name)
		}
		return strings.Join(names, " ")
	}
	if got := names(); got != "cy ben ana" {
		t.Errorf("running: %s, want cy ben ana", got)
	}
	removes[0]()
	nodes[1].Close() // simulate a killed node
	if got := names(); got != "cy" {
		t.Errorf("running: %s, want cy", got)
	}
	files, _ := filepath.Glob(filepath.Join(dir, "running", "*"))
	if len(files) != 1 {
		t.Errorf("files left: %v", files)
	}
	if info, err := os.Stat(files[0]); runtime.GOOS != "windows" && (err != nil || info.Mode().Perm()&0o077 != 0) {
		t.Errorf("others can read the password: %v, %v", info.Mode(), err)
	}
}
