//go:build full

package web_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/input"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"caucus/ml/dataset"
)

// reloadAndHold loads the page again, and holds back its requests for a path until the test calls release().
func (p *page) reloadAndHold(path string) {
	p.t.Helper()
	script := fmt.Sprintf(`{
		const real = fetch, released = new Promise((go) => { window.release = go; });
		window.fetch = async (path, how) => {
			if (path === %q) await (window.isHeld = released);
			return real(path, how);
		};
	}`, path)
	if _, err := chromedp.Call(p.ctx, cdppage.AddScriptToEvaluateOnNewDocument, cdppage.AddScriptToEvaluateOnNewDocumentParams{Source: script}); err != nil {
		p.t.Fatal(err)
	}
	p.do(chromedp.Reload())
	p.wait("window.isHeld")
}

func TestFileDroppedWhileLoadingOpensPreview(t *testing.T) {
	for _, c := range []struct{ late, path, preview string }{
		{"/events", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()), "rows"},
		{"/events", skies(t, "photos", 10, 0), "20 images"},
		{"/card?told", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()), "rows"},
	} {
		p := newPerson(t)
		p.reloadAndHold(c.late)
		p.dropPath(c.path)
		p.eval("release()")
		p.wait(`!document.getElementById("ask-tab").checkVisibility() && !document.body.classList.contains("loading")`)
		if tab := p.eval(`document.querySelector('#tabs [aria-selected="true"]').id`); tab != "to-setup" {
			t.Fatalf("when %s is late, a drop leads %s", c.late, tab)
		}
		p.see("#preview-count", c.preview)
		p.do(chromedp.Navigate("about:blank"))
		p.stop()
	}
}

func TestGuestFileDroppedWhileLoadingIsKept(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].URL())
	p.reloadAndHold("/card?told")
	p.drop("sepal_length,sepal_width,petal_length,petal_width\n,,1.4,0.2\n,,5.8,2.2\n")
	p.eval("release()")
	p.pressWhenReady("#file-predict", "rows.csv")
	p.see("#scored .headline", "2 rows")
	p.clean()
}

// An answer that arrives can replace the element under the pointer, so the browser sees no "dragover" on the new one.
func TestDropWorksWithoutDragoverEvent(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].URL())
	p.ready()
	path := p.file("sepal_length,sepal_width,petal_length,petal_width\n,,1.4,0.2\n,,5.8,2.2\n")
	p.drag(input.DispatchDragEventTypeDragEnter, 10, 10, path)
	p.drag(input.DispatchDragEventTypeDrop, 640, 400, path)
	p.pressWhenReady("#file-predict", "rows.csv")
	p.see("#scored .headline", "2 rows")
}
