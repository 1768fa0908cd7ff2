//go:build full

package web_test

import (
	"testing"

	"github.com/chromedp/chromedp"
)

func TestTeamTabComparesMembersTables(t *testing.T) {
	csv := func(zeros string) (csv string) {
		for i := range 90 {
			csv += string(rune('1'+i%9)) + zeros + "," + []string{"<i>a</i>,no", "b,yes"}[i%2] + "\n"
		}
		return "dose,kind,ill\n" + csv
	}
	p := open(t, startNodes(t, tableOf(t, csv("")), 1, tableOf(t, csv("00")))[0].WebUILink())
	p.click("#to-team")
	p.see("#team-notes .banner", "dose: 1 to 9 here, 100 to 900 at")
	p.click("#team-tab summary")
	p.see("#compared dl", "<i>a</i>")
	p.wait(`(([own, its]) => own.right < its.left && its.width > 50 * own.width)(
		[...document.querySelectorAll("#compared rect")].map((bar) => bar.getBoundingClientRect()))`)
	p.do(chromedp.EmulateViewport(360, 700))
	p.wait(`document.documentElement.scrollWidth <= innerWidth`)
	p.clean()
}
