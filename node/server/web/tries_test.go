//go:build full

package web_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

func TestTriedModelsAreListedAndOutlastAnotherUpload(t *testing.T) {
	p := newPerson(t)
	p.train("ship.csv", passengers(), "Survived")
	p.holds(`!document.getElementById("my-tries")`)
	p.useModel("bayes")
	p.pick("#kind", "tree")
	p.press("#param-max_depth", "1"+kb.Enter)
	p.see("#try-3[aria-current]", "max_depth=1")
	p.wait(`[...document.querySelectorAll("#tries tbody tr")].every(({innerText}) => /\d+\.\d%\s+\d+\.\d% to \d+\.\d%/.test(innerText))`)
	p.wait(`document.querySelectorAll("#tries .estimate").length === 3 && document.querySelector("#tries .pill.good")`)
	p.look("tried-models")

	p.click("#data-edit")
	p.click(`[aria-label="Use Fare"]`)
	p.click("#learn")
	p.see("#try-4[aria-current]", "without Fare")
	p.see("#data-outcome", "is trained")
	p.dropOn("#my-data", write(t, filepath.Join(t.TempDir(), "ship.csv"), strings.Replace(passengers(), "Fare", "Price", 1)))
	p.see("#preview-notes .warn", "You have dropped Fare, which this table lacks")
	p.look("renamed-dropped-column")
	p.dropOn("#preview", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
	p.see("#preview-rows th.dropped", "Fare")
	p.holds(`!document.querySelector("#preview-notes .warn")`)
	p.click("#learn")
	p.see("#data-outcome", "trained on ship-3.csv")
	p.holds(`document.getElementById("param-max_depth").value === "1"`)

	nextDay(t, p)
	p.click("#to-setup")
	p.see("#try-4[aria-current]", "max_depth=1")
	p.holds(`!document.getElementById("try-4").textContent.includes("outdated")`)
	p.see("#try-3", "outdated") // it used Fare, which may have leaked the target
	p.click("#back-2")
	p.see("#tries-outcome", "Retrained model 2 without Fare")
	p.see("#try-5[aria-current]", "bayes")
	p.holds(`!document.getElementById("fields").textContent.includes("Fare")`)
}

func TestOldPreviewLiftsNoDropThatItNeverShowed(t *testing.T) {
	first := newPerson(t)
	first.train("ship.csv", passengers(), "Survived")
	link := "http://localhost:" + first.port + "/#password=" + first.eval(`sessionStorage.getItem("password")`)
	second := openInFront(t, link)
	second.click("#to-setup")
	second.click("#data-edit")
	second.wait(hasFocus("#preview-title"))
	untick := func(column string) {
		first.click("#data-edit")
		first.click(`[aria-label="Use ` + column + `"]`)
		first.click("#learn")
		first.wait(hasFocus("#data-outcome"))
	}
	untick("Fare")
	second.see("#preview-rows th.dropped", "Fare")

	// A hidden tab gets no events.
	second.eval(`(Object.defineProperty(document, "hidden", {value: true, configurable: true}), document.dispatchEvent(new Event("visibilitychange")))`)
	untick("Age")
	second.click("#learn")
	second.see("#preview-outcome", "changed from elsewhere")
	second.eval(`(delete document.hidden, document.dispatchEvent(new Event("visibilitychange")))`)
	second.wait(`document.querySelectorAll("#preview-rows th.dropped").length === 2`)
	second.click("#learn")
	second.see("#data-outcome", "is trained")
	second.holds(`!/Fare|Age/.test(document.getElementById("fields").textContent)`)
}
