//go:build full

package web_test

import (
	"context"
	"fmt"
	"image/png"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/nodetest"
)

// onScreen is JavaScript: one sees the whole element without scrolling.
func onScreen(element string) string {
	return fmt.Sprintf(`(({top, bottom, height}) => height > 0 && top >= 0 && bottom <= innerHeight)(document.querySelector(%q).getBoundingClientRect())`, element)
}

func TestWebUIFitsDesktopAndPhoneScreens(t *testing.T) {
	n := flowers(t)[2]
	p := open(t, n.WebUILink())
	p.ready()
	for _, element := range []string{"#fields", "#ask", "#decided", "#votes", "#map-say", "#map-who", "#invite"} {
		p.wait(onScreen(element))
	}
	for range 10 {
		p.click("#ask")
	}
	p.wait(`document.querySelectorAll("#rounds li").length === 10`)
	for _, screen := range []struct{ width, most int64 }{{1280, 1600}, {1920, 1600}, {390, 4000}} {
		p.do(chromedp.EmulateViewport(screen.width, 800))
		p.click("#to-ask")
		for _, tab := range []string{"file", "test", "team", "setup", "recent", "privacy", "ask"} {
			p.do(chromedp.KeyEvent(kb.ArrowRight))
			p.wait(`document.getElementById("` + tab + `-tab").checkVisibility()`)
			p.wait(fmt.Sprintf(`document.documentElement.scrollHeight <= %d && document.documentElement.scrollWidth <= %d`, screen.most, screen.width))
		}
	}
	p.wait(`document.getElementById("form").offsetTop < document.getElementById("answer").offsetTop`)
	p.wait(`new Set([...document.querySelectorAll("#tabs button")].map((tab) => tab.offsetTop)).size === 1`)
	p.wait(`(({scrollWidth, clientWidth}) => scrollWidth <= clientWidth)(document.getElementById("tabs"))`)
	p.click("#ask")
	p.wait(onScreen("#tabs") + " && " + onScreen("#answer .likely")) // both fit on a phone
	p.resize(390, 500)
	p.click("#ask") // a small one goes down to the prediction
	p.wait(onScreen("#answer .likely"))
	for _, url := range p.requests() {
		if !strings.HasPrefix(url, n.URL()) {
			t.Errorf("the page loads %s", url)
		}
	}
	p.clean()
}

// held returns m, but it waits while the test holds lock.
func held(m ml.Model, lock *sync.RWMutex) ml.Model {
	card := m.Card()
	card.PatienceS = int(patience.Seconds())
	return modeltest.Fake(card, func(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
		lock.RLock()
		defer lock.RUnlock()
		return m.Predict(ctx, rows)
	})
}

func TestLayoutDoesNotShiftWhileVotesArrive(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	var lock sync.RWMutex
	n := startNode(t, node.Config{Name: "bo", Model: thermometer(1, 5)}, nil)
	startNode(t, node.Config{Name: "anastasia-with-a-long-name", Model: held(thermometer(2, 5), &lock)}, []*node.Node{n})
	p := open(t, n.WebUILink())
	p.see("#answer .summary", "2 of 2")
	p.predict() // only then is there a place for the true value
	p.wait(`[...document.querySelectorAll("#votes .whole")].every((name) => name.scrollWidth <= name.clientWidth)`)
	const places = `[...document.querySelectorAll("#decided, #votes tr, #why, #truth, footer")].map((element) => element.getBoundingClientRect().top)`
	before := p.eval(places)

	lock.Lock()
	release := sync.OnceFunc(lock.Unlock)
	defer release()
	p.click("#ask")
	p.see("#votes tbody tr:first-child", "waiting")
	p.see("#votes tbody tr:last-child", "1")
	during := p.eval(places)
	release()
	p.see("#votes", "%")
	if after := p.eval(places); during != before || after != before {
		t.Errorf("things are at %s, then at %s, then at %s", before, during, after)
	}
}

func TestSavedImageHasPredictionAndNoSecret(t *testing.T) {
	n := flowers(t)[2]
	p := open(t, n.WebUILink())
	p.see("#invite-line", "#join=")
	p.ready()
	picture, err := png.Decode(strings.NewReader(p.download("#save-picture", "answer.png")))
	must.NoError(t, err)
	size := picture.Bounds().Size()
	if r, g, b, _ := picture.At(size.X*4/5, size.Y/4).RGBA(); max(r, g, b)-min(r, g, b) < 0x1800 {
		t.Errorf("the map has no colour: %x %x %x", r, g, b)
	}
	drawn := strings.Join(slices.DeleteFunc(p.requests(), func(url string) bool { return !strings.HasPrefix(url, "data:image/svg") }), "")
	_, token, _ := strings.Cut(n.JoinLink(), "#join=")
	password := nodetest.Password(n)
	for text, want := range map[string]bool{"sepal_width": true, "virginica": true, token: false, password: false, "127.0.0.1": false} {
		if strings.Contains(drawn, text) != want {
			t.Errorf("%q is in the picture: %t", text, !want)
		}
	}
	p.click("#copy-picture")
	p.see("#copy-picture", "Copied")
	if got := p.paste("files[0].type"); got != "image/png" {
		t.Errorf("it copies %s", got)
	}
	p.clean()
}
