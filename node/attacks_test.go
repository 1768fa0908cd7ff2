package node_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// Nothing gets around the password: no odd path, no header that a proxy may add, no page of
// another site, and no name that leads to this machine (DNS rebinding).
func TestNoWayAroundThePassword(t *testing.T) { simulation.Run(t, testNoWayAroundThePassword) }

func testNoWayAroundThePassword(t *simulation.T) {
	n := start(t, t.TempDir(), "ana", passengers(1, "Age"))
	ask := func(request string) *http.Response {
		t.Helper()
		conn, err := t.Local.Dial(t.Context(), &net.Dialer{}, addressOf(n))
		must.NoError(t, err)
		defer conn.Close()
		fmt.Fprint(conn, request)
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatalf("%q: %v", request, err)
		}
		return resp
	}
	paths := []string{
		"/members", "//members", "/members/", "/./members", "/predict/../members", "/%6dembers", "/members%2f", "/members;/predict",
		"http://localhost/members", "/labels", "/members/ana/remove", "/events", "/metrics", "/debug/pprof/",
	}
	headers := []string{
		"Host: localhost",
		"Host: evil.example\r\nOrigin: http://evil.example",
		"Host: localhost\r\nOrigin: http://evil.example\r\nContent-Type: text/plain",
		"Host: localhost\r\nX-Forwarded-For: 127.0.0.1\r\nX-Real-Ip: 127.0.0.1\r\nForwarded: for=127.0.0.1",
		"Host: localhost\r\nX-Original-Url: /predict\r\nX-Rewrite-Url: /predict",
		"Host: localhost\r\nX-Http-Method-Override: GET",
		"Host: localhost\r\nAuthorization: Bearer ",
		"Host: localhost\r\nAuthorization: Bearer null\r\nConnection: Authorization",
		"Host: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket",
		"Host: localhost\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQAAP__",
		"Host: localhost\r\nContent-Length: 3\r\nTransfer-Encoding: chunked",
	}
	for _, method := range []string{"GET", "POST", "HEAD", "OPTIONS", "PUT"} {
		for _, path := range paths {
			for _, header := range headers {
				request := method + " " + path + " HTTP/1.1\r\n" + header + "\r\n\r\n0\r\n\r\n"
				resp := ask(request)
				if resp.StatusCode < 300 || resp.Header.Get("Access-Control-Allow-Origin") != "" {
					t.Errorf("%q: %s %v", request, resp.Status, resp.Header)
				}
			}
		}
	}
	_, resp, err := (&websocket.Dialer{NetDialContext: t.Local.Machine.DialWith(&net.Dialer{})}).Dial("ws://"+addressOf(n)+"/gossip", http.Header{"Origin": {"http://evil.example"}})
	if err == nil || resp.StatusCode != http.StatusForbidden {
		t.Errorf("a page of another site opens a WebSocket: %v", err)
	}
}

// A member gives false labels. They teach only who chose that.
func TestUntrustedMembersLabelsDoNotAffectWeights(t *testing.T) {
	simulation.Run(t, testUntrustedMembersLabelsDoNotAffectWeights)
}

func testUntrustedMembersLabelsDoNotAffectWeights(t *simulation.T) {
	root := t.TempDir()
	ana := start(t, root, "ana", passengers(1, "Age"))
	start(t, root, "bo", passengers(1, "Age"), ana)
	liar := start(t, root, "liar", passengers(0, "Age"), ana)
	var labels []api.Labelled
	for age := range 40 {
		labels = append(labels, api.Labelled{Features: &api.Features{List: ml.Row{ml.Number(float64(age))}}, Label: "no"})
	}
	if _, err := clientOf(liar).AddLabels(t.Context(), labels); err != nil {
		t.Fatal(err)
	}
	shareLabels(t, liar)
	eventually(t, "true", func() string {
		found, err := clientOf(ana).Doctor(t.Context())
		return fmt.Sprint(err == nil && strings.Contains(fmt.Sprint(found), "40 labelled rows of liar"))
	})
	eventually(t, "yes ok 3/3: 2 of 3 predict yes, liar predicts no", consensus(ana, "Age=29"))
}
