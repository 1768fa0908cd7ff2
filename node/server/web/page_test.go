//go:build full

package web_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/input"
	cdplog "github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/tests/headless"
)

const patience = 3 * time.Minute // a map of eleven nodes takes over one, on a busy machine with the race detector

// A page is open in a tab of its own.
type page struct {
	driver
	t   *testing.T
	ctx context.Context

	mu       sync.Mutex
	problems []string // errors from the browser's console
	urls     []string // URLs of all requests
}

var (
	chromium    context.Context // one for all tests: starting it takes longer than most of them
	stopBrowser = func() {}
)

func TestMain(m *testing.M) {
	m.Run()
	stopBrowser()
	os.RemoveAll(scratch) // if there is one
}

func startBrowser(t *testing.T) {
	t.Helper()
	chromium, stopBrowser = headless.StartChromium(t)
	// A browser with a window lets a page copy after a click. The headless shell has to be told.
	if _, err := chromedp.Call(chromium, browser.SetPermission, browser.SetPermissionParams{
		Permission: &browser.PermissionDescriptor{Name: "clipboard-write"}, Setting: browser.PermissionSettingGranted,
	}); err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, url string) *page {
	t.Helper()
	if chromium == nil {
		startBrowser(t)
	}
	ctx, cancel := chromedp.NewContext(chromium)
	t.Cleanup(cancel)
	p := &page{t: t, ctx: ctx}
	p.driver = chromiumTab{p}
	p.do() // opens the tab, which has no limit
	p.ctx, cancel = context.WithTimeout(ctx, 2*patience)
	t.Cleanup(cancel)
	must.NoError(t, chromedp.Listen(p.ctx, p.note))
	p.do(chromedp.EmulateViewport(1280, 800), chromedp.Navigate(url))
	p.wait(`document.getElementById("node").textContent`) // the form is there
	return p
}

func (p *page) note(event any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e := event.(type) {
	case *runtime.EventExceptionThrown:
		p.problems = append(p.problems, e.ExceptionDetails.Exception.Description)
	case *cdplog.EventEntryAdded:
		// Chromium says this if something has the focus before the page is first drawn. A dialog still gets it when it opens.
		if !strings.HasPrefix(e.Entry.Text, "Autofocus processing was blocked") {
			p.problems = append(p.problems, e.Entry.Text+" "+e.Entry.URL)
		}
	case *network.EventRequestWillBeSent:
		p.urls = append(p.urls, e.Request.URL)
	}
}

func (p *page) requests() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.urls)
}

// clean checks that the browser found nothing wrong with the page, but for problems that have an expected text.
func (p *page) clean(expected ...string) {
	p.t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, problem := range p.problems {
		if !slices.ContainsFunc(expected, func(text string) bool { return strings.Contains(problem, text) }) {
			p.t.Error(problem)
		}
	}
}

func (p *page) do(steps ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	must.NoError(p.t, chromedp.Do(p.ctx, steps...))
}

func (p *page) click(element string) { p.t.Helper(); p.do(chromedp.Click(chromedp.CSS(element))) }

func (p *page) enter(field, value string) {
	p.t.Helper()
	p.do(chromedp.Focus(chromedp.CSS(field), chromedp.NodeVisible))
	p.eval("document.activeElement.select()")
	p.keys(kb.Backspace + value)
}

// typeInto focuses an element, and presses keys. chromedp.SendKeys would read its attributes without their lock.
func (p *page) typeInto(element, keys string) {
	p.t.Helper()
	p.do(chromedp.Focus(chromedp.CSS(element), chromedp.NodeVisible), chromedp.KeyEvent(keys))
}

// choose gives a file to a field.
func (p *page) choose(field, text string) {
	p.t.Helper()
	p.do(chromedp.SetUploadFiles(chromedp.CSS(field), []string{p.file(text)}))
}

// predictFile drops a table, and presses the button of the tab Batch.
func (p *page) predictFile(text string) { p.t.Helper(); p.sendFile(p.file(text), "#file-predict") }

// evaluateFile is like predictFile, for the tab Scores.
func (p *page) evaluateFile(text string) {
	p.t.Helper()
	p.click("#to-test")
	p.sendFile(p.file(text), "#test-evaluate")
}

func (p *page) sendFile(path, button string) {
	p.t.Helper()
	p.eval(`addEventListener("drop", () => setTimeout(() => { window.hasDropped = true; }, 20), {once: true}), window.hasDropped = false`)
	p.dropPath(path)
	p.wait("hasDropped") // the page has replaced an earlier file of that name
	p.pressWhenReady(button, filepath.Base(path))
}

// pressWhenReady presses the button that sends a chosen file.
func (p *page) pressWhenReady(button, name string) {
	p.t.Helper()
	p.wait(fmt.Sprintf(`((button) => !button.disabled && button.closest("section").querySelector(".zone").textContent.includes(%q))(document.querySelector(%q))`, name, button))
	p.click(button)
}

// predict presses Predict, and waits for the prediction and its map. It presses again if the weights have changed meanwhile.
func (p *page) predict() {
	p.t.Helper()
	for isOutdated := true; isOutdated; isOutdated = p.eval(`Boolean(document.getElementById("outdated"))`) == "true" {
		p.click("#ask")
		p.wait(`!document.querySelector('[aria-busy="true"]')`)
	}
}

// explain opens "Why this prediction?". It presses Predict if the weights have changed meanwhile.
func (p *page) explain() {
	p.t.Helper()
	p.click("#why summary")
	p.wait(`document.querySelector("#reasons table") || document.getElementById("outdated")`)
	if p.eval(`Boolean(document.getElementById("outdated"))`) == "true" {
		p.predict()
	}
}

// drop lets a file fall on the page, in the top left corner.
func (p *page) drop(text string) { p.t.Helper(); p.dropPath(p.file(text)) }

func (p *page) dropPath(path string) {
	p.t.Helper()
	p.dropAt(10, 10, path)
}

// dropOn lets files or folders fall on an element.
func (p *page) dropOn(element string, paths ...string) {
	p.t.Helper()
	var x, y float64
	p.eval(fmt.Sprintf(`document.querySelector(%q).scrollIntoView()`, element))
	if _, err := fmt.Sscan(p.eval(fmt.Sprintf(`(({x, y}) => x + " " + y)(document.querySelector(%q).getBoundingClientRect())`, element)), &x, &y); err != nil {
		p.t.Fatal(err)
	}
	p.dropAt(x+20, y+20, paths...)
}

func (p *page) dropAt(x, y float64, paths ...string) {
	p.t.Helper()
	p.drag(input.DispatchDragEventTypeDragEnter, x, y, paths...)
	p.drag(input.DispatchDragEventTypeDragOver, x, y, paths...)
	p.drag(input.DispatchDragEventTypeDrop, x, y, paths...)
}

func (p *page) drag(step input.DispatchDragEventType, x, y float64, paths ...string) {
	p.t.Helper()
	data := &input.DragData{Items: []*input.DragDataItem{}, Files: paths, DragOperationsMask: 1}
	if _, err := chromedp.Call(p.ctx, input.DispatchDragEvent, input.DispatchDragEventParams{Type: step, X: x, Y: y, Data: data}); err != nil {
		p.t.Fatal(err)
	}
}

func (p *page) file(text string) string {
	p.t.Helper()
	path := filepath.Join(p.t.TempDir(), "rows.csv")
	must.WriteFile(p.t, path, text)
	return path
}

// download clicks on a link, and returns the file that the browser saves.
func (p *page) download(link, name string) string {
	p.t.Helper()
	return p.savedBy(func() { p.click(link) }, name)
}

// savedBy returns the file that the browser saves after a step.
func (p *page) savedBy(step func(), name string) string {
	p.t.Helper()
	dir := p.t.TempDir()
	done := make(chan struct{})
	finish := sync.OnceFunc(func() { close(done) }) // the listener also sees later downloads
	if err := chromedp.Listen(p.ctx, func(event any) {
		if e, ok := event.(*browser.EventDownloadProgress); ok && e.State == browser.DownloadProgressStateCompleted {
			finish()
		}
	}); err != nil {
		p.t.Fatal(err)
	}
	if _, err := chromedp.Call(p.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{
		Behavior: browser.SetDownloadBehaviorBehaviorAllow, DownloadPath: dir, EventsEnabled: new(true),
	}); err != nil {
		p.t.Fatal(err)
	}
	step()
	select {
	case <-done:
	case <-p.ctx.Done():
		p.t.Fatal("the browser saves no file")
	}
	text, err := os.ReadFile(filepath.Join(dir, name))
	must.NoError(p.t, err)
	return string(text)
}

func (p *page) eval(js string) string {
	p.t.Helper()
	text, err := p.evaluate(js)
	if err != nil {
		p.t.Fatal(js, err)
	}
	return text
}

// holds checks a condition in JavaScript at once. It is only for secrets, which may not show even for a moment.
// All other checks wait for their condition.
func (p *page) holds(condition string) {
	p.t.Helper()
	if p.eval("Boolean("+condition+")") != "true" {
		p.t.Errorf("not true: %s; the page says: %s", condition, p.eval("document.body.innerText"))
	}
}

// pick chooses a value from a list.
func (p *page) pick(list, value string) {
	p.t.Helper()
	p.eval(fmt.Sprintf(`Object.assign(document.querySelector(%q), {value: %q}).dispatchEvent(new Event("change"))`, list, value))
}

// paste returns something of what was copied: a property of the event's clipboardData.
func (p *page) paste(property string) string {
	p.t.Helper()
	p.eval(`document.onpaste = (event) => { window.pasted = event.clipboardData.` + property + `; }`)
	p.pasteHere()
	p.wait("window.pasted")
	return p.eval("window.pasted")
}

// ready waits until the answer and its map are there.
func (p *page) ready() {
	p.t.Helper()
	p.wait(`document.querySelector("#map-area > *") && !document.querySelector('[aria-busy="true"]')`)
}

// see waits until an element shows a text.
func (p *page) see(element, text string) {
	p.t.Helper()
	p.wait(fmt.Sprintf(`document.querySelector(%q)?.textContent.includes(%q)`, element, text))
}

// wait waits until a condition in JavaScript holds. One that throws, as for a missing element, does not hold yet.
func (p *page) wait(condition string) {
	p.t.Helper()
	check := "(() => { try { return Boolean(" + condition + "); } catch { return false; } })()"
	if err := p.poll(check); err != nil {
		p.t.Fatalf("%s: %v; the page says: %s", condition, err, p.eval("document.body.innerText"))
	}
}
