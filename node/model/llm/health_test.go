package llm_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/model/llm"
	"caucus/node/model/upstream"
	"caucus/tests/simulation"
)

func TestAnIdleLanguageModelGoesDownAndComesBackForFree(t *testing.T) {
	simulation.RunCase(t, "local", func(t *simulation.T) { testOutage(t, false) })
	simulation.RunCase(t, "remote", func(t *simulation.T) { testOutage(t, true) })
}

func testOutage(t *simulation.T, isRemote bool) {
	const key = "sk-secret"
	host := t.NewHost("ana")
	serve := func() *simulation.Process {
		process := host.Start()
		process.Serve("127.0.0.1:8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			isCheck := r.Method == http.MethodOptions || r.URL.Path == "/api/generate"
			if !isCheck || strings.Contains(fmt.Sprint(r.URL, r.Header), key) {
				t.Errorf("an idle node sent %s %s %v", r.Method, r.URL, r.Header)
			}
			w.WriteHeader(http.StatusUnauthorized)
		}))
		return process
	}
	server := serve()
	address := "http://127.0.0.1:8080"
	if isRemote {
		address = host.OpenTunnel(8080).URL
	}
	opened, err := llm.Open(address+"/v1?key="+key, "mini", key, upstream.Options{Machine: host.Start().Machine}, nil)
	must.NoError(t, err)
	model := opened.Named(ml.Card{Labels: []string{"no", "yes"}}).(ml.External)

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	changes := make(chan bool, 9)
	go model.Monitor(ctx, func(isDown bool) { changes <- isDown })
	time.Sleep(time.Hour)
	if len(changes) > 0 {
		t.Fatal("a server that refuses a request without the key counts as down")
	}
	expect := func(wantDown bool) {
		select {
		case isDown := <-changes:
			if isDown != wantDown || opened.IsDown() != wantDown {
				t.Fatalf("down: %v, want %v", isDown, wantDown)
			}
		case <-time.After(time.Hour):
			t.Fatalf("no change to down: %v", wantDown)
		}
	}
	server.Exit()
	expect(true)
	serve()
	expect(false)
}
