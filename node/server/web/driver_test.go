//go:build full

package web_test

import (
	"time"

	"github.com/chromedp/cdproto/dom"
	"github.com/chromedp/cdproto/input"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// A driver has what a lesson with the keyboard needs of a browser. Methods of page that use chromedp need Chromium.
type driver interface {
	navigate(url string)
	resize(width, height int64)
	screenshot() (suffix string, png []byte, err error)
	evaluate(js string) (string, error)
	poll(condition string) error // waits until the condition is true
	keys(keys string)
	tabBack()   // Shift+Tab
	pasteHere() // Ctrl+V
	chooseFile(openDialog func(), path string)
}

// A chromiumTab is the driver for Chromium.
type chromiumTab struct{ *page }

func (p chromiumTab) navigate(url string)        { p.do(chromedp.Navigate(url)) }
func (p chromiumTab) resize(width, height int64) { p.do(chromedp.EmulateViewport(width, height)) }
func (p chromiumTab) keys(keys string)           { p.do(chromedp.KeyEvent(keys)) }

func (p chromiumTab) tabBack() {
	p.do(chromedp.KeyEvent(kb.Tab, chromedp.KeyModifiers(kb.ModifierShift)))
}

func (p chromiumTab) screenshot() (suffix string, png []byte, err error) {
	png, err = chromedp.Run(p.ctx, chromedp.FullScreenshot(100))
	return ".png", png, err
}

func (p chromiumTab) evaluate(js string) (string, error) {
	return chromedp.Run(p.ctx, chromedp.Evaluate[string](`String(`+js+`)`))
}

func (p chromiumTab) poll(condition string) error {
	_, err := chromedp.Run(p.ctx, chromedp.Poll[any](condition, chromedp.WithPollingInterval(25*time.Millisecond), chromedp.WithPollingTimeout(patience)))
	return err
}

func (p chromiumTab) pasteHere() {
	p.t.Helper()
	if _, err := chromedp.Call(p.ctx, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "keyDown", Commands: []string{"paste"}}); err != nil {
		p.t.Fatal(err)
	}
}

func (p chromiumTab) chooseFile(openDialog func(), path string) {
	p.t.Helper()
	opened := make(chan *cdppage.EventFileChooserOpened, 1)
	if err := chromedp.Listen(p.ctx, func(event any) {
		if e, ok := event.(*cdppage.EventFileChooserOpened); ok && len(opened) == 0 {
			opened <- e
		}
	}); err != nil {
		p.t.Fatal(err)
	}
	if _, err := chromedp.Call(p.ctx, cdppage.SetInterceptFileChooserDialog, cdppage.SetInterceptFileChooserDialogParams{Enabled: true}); err != nil {
		p.t.Fatal(err)
	}
	openDialog()
	select {
	case e := <-opened:
		if _, err := chromedp.Call(p.ctx, dom.SetFileInputFiles, dom.SetFileInputFilesParams{Files: []string{path}, BackendNodeID: e.BackendNodeID}); err != nil {
			p.t.Fatal(err)
		}
	case <-p.ctx.Done():
		p.t.Fatal("no window opens to choose a file")
	}
}
