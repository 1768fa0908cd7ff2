//go:build full || bench

package laptop_test

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"caucus/node/api"
	"caucus/tests/simulation"
)

// A page sends the requests of the web UI in a class. TestAGuestSendsFewRequests in node/server/web holds a real
// browser to the same list.
type page struct {
	ctx           context.Context
	client        *http.Client
	url, password string
	board         atomic.Pointer[api.Board]
}

func openPage(t *simulation.T, browser *simulation.Process, url, password string) *page {
	p := &page{ctx: t.Context(), client: browser.Client(), url: url, password: password}
	p.client.Timeout = 0
	go func() {
		p.load()
		for p.ctx.Err() == nil {
			p.read("GET /card?told", "")
			p.read("POST /consensus", `{"features":[40,3000,9000,5,24,1,"office","owned"],"show":true,"unlisted":true}`)
			p.listen()
			time.Sleep(250 * time.Millisecond)
		}
	}()
	return p
}

var linkedFile = regexp.MustCompile(`<(?:link|script) [^>]*(?:href|src)="([^"]+)"`)

func (p *page) load() {
	for _, link := range linkedFile.FindAllStringSubmatch(p.read("GET /", ""), -1) {
		p.read("GET /"+link[1], "")
	}
}

// listen follows the node's events until the connection ends.
func (p *page) listen() {
	request := "POST /events"
	if p.password == "" {
		request = "POST /events/public"
	}
	events := p.send(request, "")
	defer events.Close()
	for lines := bufio.NewScanner(events); lines.Scan(); {
		if lines.Text() == "event:board" && lines.Scan() {
			var board *api.Board
			_ = json.Unmarshal([]byte(strings.TrimPrefix(lines.Text(), "data:")), &board) // a damaged leaderboard stays nil
			p.board.Store(board)
		}
	}
}

// tries returns how many submissions the web UI shows for a member.
func (p *page) tries(name string) int {
	if board := p.board.Load(); board != nil {
		for _, entry := range board.Entries {
			if entry.Name == name {
				return entry.Tries
			}
		}
	}
	return 0
}

func (p *page) read(request, body string) string {
	reply := p.send(request, body)
	defer reply.Close()
	text, _ := io.ReadAll(reply)
	return string(text)
}

// send returns the body of the reply. It is empty if the node does not answer.
func (p *page) send(request, body string) io.ReadCloser {
	method, path, _ := strings.Cut(request, " ")
	r, _ := http.NewRequestWithContext(p.ctx, method, p.url+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+p.password)
	if method == http.MethodPost {
		r.Header.Set("Accept", "text/event-stream")
	}
	reply, err := p.client.Do(r)
	if err != nil {
		return http.NoBody
	}
	return reply.Body
}
