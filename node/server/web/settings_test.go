//go:build full

package web_test

import (
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

func TestInvitationDropAppliesAndSettingsSurviveRestart(t *testing.T) {
	ana, bo := newPerson(t), newPerson(t)
	table := write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers())
	const isTicked = `[...document.querySelectorAll("#preview-rows th")].find((th) => th.innerText.includes("Sex")).querySelector("input").checked`
	ana.ready()
	ana.copyInvitation("#invite")
	bo.ready()
	bo.press("#welcome-join", kb.Enter)
	bo.wait(hasFocus("#join-line"))
	bo.keys(`--drop +sex,Absent `)
	bo.pasteHere()
	bo.keys(kb.Tab + "bo" + kb.Enter)
	bo.see("#confirm", "These columns are dropped, so your model is trained without them: sex, Absent.")
	bo.agree()
	bo.see("#data-outcome", "You are in the team")
	bo.pressAndChoose("#data-table", table)
	bo.wait(hasFocus("#preview-title"))
	bo.holds("!" + isTicked)

	ana.click("#to-file")
	ana.predictFile("sepal_length,sepal_width,petal_length_cm,petal_width\n5.1,3.5,1.4,0.2\n")
	ana.see("#scored", "petal_length_cm")
	ana.predictFile("sepal_length,sepal_width,petal_length,petal_width\n,,1.4,\n")
	ana.see("#scored .headline", "1 row")
	ana.click("#to-team")
	ana.click("#weighting-title")
	ana.enter(`[aria-label="Weight of bo"]`, "1,5")
	ana.click(`[aria-label="Trust bo"]`)
	ana.pick("#weighting-for", "anyone")
	ana.click("#weighting-save")
	ana.see("#weighting-outcome", "Saved")
	ana.see("#members", "60%")
	ana.look("weighting")
	ana.click("#to-file")
	ana.wait(onScreen("#file-outdated"))
	ana.look("outdated")
	ana.predictFile("sepal_length,sepal_width,petal_length,petal_width\n,,1.4,\n")
	ana.wait(`document.querySelector("#scored .headline") && !document.getElementById("file-outdated")`)
	ana.click("#to-privacy")
	ana.click("#centroids-title")
	ana.pick("#groups", "20")
	ana.click("#centroids-save")
	ana.see("#centroids-outcome", "Saved")
	ana.look("centroids")
	ana.pick("#groups", "10")
	ana.click("#centroids-save")
	ana.see("#confirm", "rest on fewer rows")
	ana.keys(kb.Escape)

	nextDay(t, ana, bo)
	ana.wait(`document.querySelector('[aria-label="Weight of bo"]')?.value === "1.5" && document.querySelector('[aria-label="Trust bo"]').checked`)
	ana.wait(`document.getElementById("groups").value === "20" && document.getElementById("weighting-for").value === "anyone"`)
}
