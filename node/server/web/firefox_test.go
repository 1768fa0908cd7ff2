//go:build full

package web_test

import (
	"encoding/json"
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/tests/headless"
)

func TestALessonWithATableInFirefox(t *testing.T) {
	browser := headless.StartFirefox(t)
	session := &firefoxWindow{t: t, browser: browser}
	session.call("session.new", object{"capabilities": object{"alwaysMatch": object{"unhandledPromptBehavior": object{"file": "dismiss"}}}}, nil)
	session.call("session.subscribe", object{"events": []string{"log.entryAdded", "input.fileDialogOpened"}}, nil)
	newPerson := func() *person {
		var created struct{ Context string }
		session.call("browsingContext.create", object{"type": "window"}, &created)
		p := &person{home: t.TempDir(), port: "0", open: (&firefoxWindow{t: t, browser: browser, id: created.Context}).open}
		p.serve(t)
		return p
	}
	playTableLesson(t, newPerson(), newPerson(), newPerson())
}

type object = map[string]any

// A firefoxWindow is the driver for Firefox. An error in a script of the page fails the test.
type firefoxWindow struct {
	t         *testing.T
	browser   *headless.Firefox
	id        string
	fileField string // the element that has opened a window to choose a file
}

func (w *firefoxWindow) call(method string, params object, result any) {
	w.t.Helper()
	must.NoError(w.t, w.try(method, params, result))
}

func (w *firefoxWindow) try(method string, params object, result any) error {
	err := w.browser.Call(method, params, result)
	for _, raw := range w.browser.Events() {
		var event struct {
			Type, Level, Text string
			Element           struct{ SharedID string }
		}
		err = errors.Join(err, json.Unmarshal(raw, &event))
		if event.Type == "javascript" && event.Level == "error" {
			w.t.Errorf("%s", raw)
		} else if event.Element.SharedID != "" {
			w.fileField = event.Element.SharedID
		}
	}
	return err
}

func (w *firefoxWindow) open(t *testing.T, url string) *page {
	t.Helper()
	w.resize(1280, 800)
	w.navigate(url)
	p := &page{t: t, driver: w}
	p.wait(`document.getElementById("node").textContent`)
	return p
}

func (w *firefoxWindow) navigate(url string) {
	w.call("browsingContext.navigate", object{"context": w.id, "url": url, "wait": "interactive"}, nil)
}

func (w *firefoxWindow) resize(width, height int64) {
	w.call("browsingContext.setViewport", object{"context": w.id, "viewport": object{"width": width, "height": height}}, nil)
}

func (w *firefoxWindow) screenshot() (suffix string, png []byte, err error) {
	var picture struct{ Data []byte }
	err = w.try("browsingContext.captureScreenshot", object{"context": w.id, "origin": "document"}, &picture)
	return "-firefox.png", picture.Data, err
}

func (w *firefoxWindow) evaluate(js string) (string, error) {
	var reply struct {
		Result           struct{ Value string }
		ExceptionDetails *struct{ Text string }
	}
	err := w.try("script.evaluate", object{"expression": "String(" + js + ")", "target": object{"context": w.id}, "awaitPromise": false}, &reply)
	if reply.ExceptionDetails != nil {
		err = errors.New(reply.ExceptionDetails.Text)
	}
	return reply.Result.Value, err
}

func (w *firefoxWindow) poll(condition string) error {
	return eventually(func() bool {
		holds, _ := w.evaluate(condition) // fails while the page loads
		return holds == "true"
	})
}

func eventually(holds func() bool) error {
	for end := time.Now().Add(patience); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			return errors.New("it never came")
		}
	}
	return nil
}

// webDriverKeys translates chromedp's codes of keys.
var webDriverKeys = strings.NewReplacer(kb.Backspace, "\ue003", kb.Tab, "\ue004", kb.Enter, "\ue006", kb.Shift, "\ue008", kb.Control, "\ue009",
	kb.Escape, "\ue00c", kb.Home, "\ue011", kb.ArrowRight, "\ue014", kb.ArrowDown, "\ue015", kb.Meta, "\ue03d")

// chord holds keys down together.
func (w *firefoxWindow) chord(keys string) {
	if active, _ := w.evaluate("document.hasFocus()"); active != "true" {
		w.call("browsingContext.activate", object{"context": w.id}, nil)
		if err := w.poll("document.hasFocus()"); err != nil {
			w.t.Fatal("the window gets no focus: ", err)
		}
	}
	var down, up []object
	for _, key := range webDriverKeys.Replace(keys) {
		down = append(down, object{"type": "keyDown", "value": string(key)})
		up = append(up, object{"type": "keyUp", "value": string(key)})
	}
	w.call("input.performActions", object{"context": w.id, "actions": []object{{"type": "key", "id": "keyboard", "actions": append(down, up...)}}}, nil)
}

func (w *firefoxWindow) keys(keys string) {
	for _, key := range keys {
		w.chord(string(key))
	}
}

func (w *firefoxWindow) tabBack() { w.chord(kb.Shift + kb.Tab) }

func (w *firefoxWindow) pasteHere() {
	if runtime.GOOS == "darwin" {
		w.chord(kb.Meta + "v")
	} else {
		w.chord(kb.Control + "v")
	}
}

func (w *firefoxWindow) chooseFile(openDialog func(), path string) {
	w.t.Helper()
	w.fileField = ""
	openDialog()
	if eventually(func() bool { w.call("session.status", object{}, nil); return w.fileField != "" }) != nil {
		w.t.Fatal("no window opens to choose a file")
	}
	w.call("input.setFiles", object{"context": w.id, "element": object{"sharedId": w.fileField}, "files": []string{path}}, nil)
}
