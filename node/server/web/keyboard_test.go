//go:build full

package web_test

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
)

// hasFocus is JavaScript.
func hasFocus(element string) string {
	return fmt.Sprintf(`document.activeElement.matches(%q)`, element)
}

// keepInFront makes a page behave as if it were alone on a screen, also when other tabs open.
func (p *page) keepInFront() {
	p.t.Helper()
	if _, err := chromedp.Call(p.ctx, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true}); err != nil {
		p.t.Fatal(err)
	}
}

// repeat presses a key until a condition in JavaScript holds.
func (p *page) repeat(key, condition string) {
	p.t.Helper()
	for presses := 0; p.eval(condition) != "true"; presses++ {
		if presses == 100 {
			p.t.Fatalf("the key %q does not lead to %s; the page says: %s", key, condition, p.eval("document.body.innerText"))
		}
		p.keys(key)
	}
}

// press goes to an element with Tab, and presses keys there. If the element is folded away, it first opens that part.
func (p *page) press(element, keys string) {
	p.t.Helper()
	closed := fmt.Sprintf(`document.querySelector(%q).closest("details[id]:not([open])")`, element)
	isVisible := fmt.Sprintf(`document.querySelector(%q).checkVisibility()`, element)
	p.wait(isVisible + " || " + closed + ".checkVisibility()")
	if part := p.eval(isVisible + ` ? "" : ` + closed + `?.id ?? ""`); part != "" {
		p.press("#"+part+" > summary", kb.Enter)
		p.wait(isVisible)
	}
	// After the last element, Firefox goes on to its toolbar. So what lies before the focus is reached with Shift+Tab.
	isBefore := fmt.Sprintf(`!%s && Boolean(document.activeElement.compareDocumentPosition(document.querySelector(%q)) & Node.DOCUMENT_POSITION_PRECEDING)`, hasFocus(element), element)
	for presses := 0; presses < 100 && p.eval(isBefore) == "true"; presses++ {
		p.tabBack()
	}
	p.repeat(kb.Tab, hasFocus(element))
	p.keys(keys)
}

// flip turns a switch to where more leaves, and answers its question with yes.
func (p *page) flip(name string) {
	p.t.Helper()
	p.press(name+" input", " ")
	p.agree()
}

func (p *page) agree() {
	p.t.Helper()
	p.press("#confirm .primary", kb.Enter)
}

// arrowTo chooses a value from a list with the arrow keys.
func (p *page) arrowTo(list, value string) {
	p.t.Helper()
	p.press(list, kb.Home)
	p.repeat(kb.ArrowDown, fmt.Sprintf(`document.activeElement.value === %q`, value))
}

// openTab goes to a part of the page with the arrow keys.
func (p *page) openTab(tab string) {
	p.t.Helper()
	p.press(`#tabs [aria-selected="true"]`, kb.Home)
	p.repeat(kb.ArrowRight, hasFocus(tab))
}

// pressAndChoose presses a button, and chooses a file or a folder in the window that it opens.
func (p *page) pressAndChoose(button, path string) {
	p.t.Helper()
	p.chooseFile(func() { p.press(button, kb.Enter) }, path)
}

// look checks that a step fits the width of a laptop and of a phone. If CAUCUS_SCREENSHOTS names a folder, it
// saves a picture of both there.
func (p *page) look(step string) {
	p.t.Helper()
	p.seeNoFlag()
	for _, size := range [][2]int64{{390, 844}, {1280, 720}} {
		p.resize(size[0], size[1])
		p.wait(`document.documentElement.scrollWidth <= innerWidth`)
		folder := os.Getenv("CAUCUS_SCREENSHOTS")
		if folder == "" {
			continue
		}
		suffix, picture, err := p.screenshot()
		if err == nil {
			err = os.WriteFile(filepath.Join(folder, fmt.Sprintf("%s-%d%s", step, size[0], suffix)), picture, 0o600)
		}
		must.NoError(p.t, err)
	}
}
