//go:build full

package web_test

import "testing"

func TestTheAskTabMentionsCalibration(t *testing.T) {
	p := open(t, flowers(t)[2].WebUILink())
	p.ready()
	p.enter("#value-2", "1.4")
	p.enter("#value-3", "0.2")
	p.click("#ask")
	p.see("#decided", "setosa")
	p.see("#more", "calibrated to")
	p.clean()
}

func TestRecentKeepsAllClassesOfATie(t *testing.T) {
	p := open(t, flowers(t)[2].WebUILink())
	p.ready()
	p.eval(`fetch("/consensus?petal_length=1.4&petal_width=0.2&method=majority"), true`)
	const folded = `document.querySelector("#rounds summary")?.textContent`
	p.wait(folded + `.startsWith("Tie between setosa, versicolor and virginica")`)
	p.clean()
}
