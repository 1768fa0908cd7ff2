//go:build full

package web_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"caucus/internal/must"
	"caucus/node"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/server"
	"caucus/tests/proxy"
)

// pageModule is JavaScript for a promise of what page.js exports.
const pageModule = `void import(document.querySelector("script[type=module]").src)`

// A countingProxy stands where a tunnel would. Unlike page.requests, it does not see what the browser has cached.
type countingProxy struct {
	*httptest.Server
	holdsStreams atomic.Bool   // a lasting stream gets no event
	closed       chan struct{} // gets a value when a stream has ended

	mu    sync.Mutex
	paths []string
}

func newCountingProxy(t *testing.T, n *node.Node) *countingProxy {
	forward := proxy.To(n.URL(), http.DefaultTransport)
	counter := &countingProxy{closed: make(chan struct{}, 100)}
	counter.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		counter.mu.Lock()
		counter.paths = append(counter.paths, r.URL.Path)
		counter.mu.Unlock()
		if strings.HasPrefix(r.URL.Path, "/events") && r.URL.RawQuery == "" {
			defer func() { counter.closed <- struct{}{} }()
			if counter.holdsStreams.Load() {
				return
			}
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(counter.Close)
	return counter
}

// expect checks the sorted paths that were requested since its last call. Browsers differ in how often they get the icon.
func (c *countingProxy) expect(t *testing.T, want string) {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	paths := slices.DeleteFunc(slices.Sorted(slices.Values(c.paths)), func(path string) bool { return path == "/icon.svg" })
	if got := strings.Join(paths, " "); got != want {
		t.Errorf("the requests are %q, want %q", got, want)
	}
	c.paths = nil
}

func startClass(t *testing.T) (teacher, student *node.Node) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	c := contestant(t, "teacher", 5)
	c.HiddenTest.Test, c.HiddenTest.Offered = hiddenTest(t, c.Model.Card()), &split.HandOut{Offer: split.Offer{Digest: "iris"}}
	teacher = startNode(t, c, nil)
	student = startNode(t, contestant(t, "ana", 7), []*node.Node{teacher})
	open(t, teacher.URL()).see("#ranking", "ana")
	return teacher, student
}

// openWithQuickTimers opens the proxy's page. Its timers of up to 30 s run a hundred times as fast.
func openWithQuickTimers(t *testing.T, n *node.Node, proxy *countingProxy) *page {
	p := open(t, n.URL())
	if _, err := chromedp.Call(p.ctx, cdppage.AddScriptToEvaluateOnNewDocument, cdppage.AddScriptToEvaluateOnNewDocumentParams{
		Source: `for (const real of [setTimeout, setInterval]) window[real.name] = (run, ms) => real(run, ms > 30_000 ? ms : ms / 100);`,
	}); err != nil {
		t.Fatal(err)
	}
	p.do(chromedp.Navigate(proxy.URL))
	return p
}

func (p *page) skipHalfAMinute() {
	p.eval(`setTimeout(() => { window.isLater = true; }, 30_000)`)
	p.wait("window.isLater")
}

func TestAGuestSendsFewRequests(t *testing.T) {
	teacher, _ := startClass(t)
	proxy := newCountingProxy(t, teacher)
	p := openWithQuickTimers(t, teacher, proxy)
	const isLoaded = `document.querySelector("#ranking li") && document.getElementById("decided")`
	p.wait(isLoaded)
	proxy.expect(t, "/ /card /consensus /events/public /page.css /page.js /theme.js")

	p.do(chromedp.Reload())
	p.wait(isLoaded)
	proxy.expect(t, "/ /card /consensus /events/public")

	startNode(t, contestant(t, "bo", 9), []*node.Node{teacher})
	p.see("#ranking", "bo")
	p.skipHalfAMinute()
	proxy.expect(t, "")
	p.clean()
}

func TestGuestWithoutEventStreamPollsRarely(t *testing.T) {
	teacher, _ := startClass(t)
	expect := func(proxy *countingProxy, want string) {
		t.Helper()
		p := openWithQuickTimers(t, teacher, proxy)
		p.see("#ranking", "ana")
		p.wait(`document.getElementById("decided")`)
		p.skipHalfAMinute()
		proxy.expect(t, want)
		p.holds(`document.getElementById("trouble").hidden`)
	}
	holding := newCountingProxy(t, teacher)
	holding.holdsStreams.Store(true)
	expect(holding, "/ /card /consensus /events/public /events/public /page.css /page.js /theme.js")

	for range server.MaxGuestStreams {
		stream, err := http.Post(teacher.URL()+"/events/public", "", nil)
		must.NoError(t, err)
		defer stream.Body.Close()
	}
	expect(newCountingProxy(t, teacher), "/ /card /consensus /events/public /page.css /page.js /theme.js")
}

func TestAHiddenTabClosesItsStream(t *testing.T) {
	teacher, _ := startClass(t)
	for name, link := range map[string]string{"guest": teacher.URL(), "owner": teacher.WebUILink()} {
		proxy := newCountingProxy(t, teacher)
		p := open(t, strings.Replace(link, teacher.URL(), proxy.URL, 1))
		p.see("#ranking", "ana")
		p.eval(`Object.defineProperty(document, "hidden", {value: true, configurable: true}).dispatchEvent(new Event("visibilitychange"))`)
		select {
		case <-proxy.closed:
		case <-p.ctx.Done():
			t.Fatalf("the stream of the %s stays open", name)
		}
		startNode(t, contestant(t, "new-"+name, 9), []*node.Node{teacher})
		p.eval(`(delete document.hidden, document.dispatchEvent(new Event("visibilitychange")))`)
		p.see("#ranking", "new-"+name)
		p.clean()
	}
}

func TestMapAndScoreboardOfStudentLoadOnlyOnRequest(t *testing.T) {
	teacher, student := startClass(t)
	p := open(t, student.WebUILink())
	p.wait(`document.getElementById("map-draw").offsetParent`)
	p.look("the map is offered")
	p.click("#to-test")
	p.see("#ranking .own", "ana")
	p.see("#worth", "only when you request")
	p.look("the scoreboard is folded")
	p.typeInto("#scores summary", "\r")
	p.see("#scoreboard", "teacher")
	startNode(t, contestant(t, "late-bo", 9), []*node.Node{teacher})
	p.see("#ranking", "late-bo")
	p.see("#scores-outdated", "Outdated")
	p.holds(`!document.getElementById("scoreboard").textContent.includes("late-bo")`)
	p.click("#scores-outdated button")
	p.see("#scoreboard tbody", "late-bo")
	p.click("#to-ask")
	p.holds(`!document.getElementById("map-say")`)
	p.typeInto("#map-draw", "\r")
	p.ready()
	p.look("the map is drawn")
	p.clean()
}
