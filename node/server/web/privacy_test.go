//go:build full

package web_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/privacy"
)

// labs starts two nodes. One patient of the first has a doctor of her own.
func labs(t *testing.T, switches privacy.Switches) *node.Node {
	t.Helper()
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	var nodes []*node.Node
	for k, csv := range []string{"187.6,60,Quill,ill\n", ""} {
		for i := range 90 {
			doctor, diagnosis := []string{"Adams", "<b>Baker"}[i%2], []string{"well", "ill"}[i*7%60/30]
			csv += fmt.Sprintf("%d.%d,%d,%s,%s\n", 50+i*7%60, k+1, 50+i*11%40, doctor, diagnosis)
		}
		table := tableOf(t, "weight,pulse,doctor,diagnosis\n"+csv)
		model, err := train.New(t.Context(), table, train.Options{Kind: "tree"})
		must.NoError(t, err)
		c := node.Config{Name: []string{"ana", "bo"}[k], Model: model, Groups: centroids.FromDataset(table, 0, model.Card())}
		c.Switches = switches
		nodes = append(nodes, startNode(t, c, nodes))
	}
	return nodes[0]
}

func TestPrivacyReportAndUndoingLabels(t *testing.T) {
	p := open(t, labs(t, privacy.Switches{}).WebUILink())
	p.ready()
	p.see("#words-value-2", "Quill")
	p.wait(`document.getElementById("value-0").value === "78"`) // the form must not reveal the median patient's weight
	p.wait(`[...document.querySelectorAll("#map-x option")].some((option) => option.textContent === "doctor")`)
	p.pick("#map-y", "doctor")
	p.see("#map-area", "Adams")
	p.holds(`!document.getElementById("map-area").textContent.includes("Quill")`)
	p.click("#to-privacy")
	p.see("#in-short", "Do rows leave?")
	p.holds(`!/Delete all|Undo last|caucus serve/.test(document.body.innerText)`)
	p.click("#to-ask")
	p.predict()
	p.see("#truth", "but no target")
	p.click("#truth button")
	p.click("#to-privacy")
	p.click("#whole-sheet > summary")
	p.see("#sheet", "You have 1.")
	p.see("#sheet", "<b>Baker")
	p.see("#sheet", "boinput rows")
	p.holds(`!document.getElementById("sheet").textContent.includes("Quill")`)
	p.click("#undo-labels")
	p.see("#sheet", "You have 0.")
	p.wait(`!document.getElementById("clear-labels")`)
	p.click("#to-ask")
	p.click("#truth button:last-child")
	p.wait(`document.querySelector('#truth button:last-child[aria-pressed="true"]')`)
	p.click("#to-privacy")
	p.click("#clear-labels")
	p.agree()
	p.see("#labels-changed", "0 rows")
	p.clean()
}

func TestEqualRowsAreLabelledApartAndSharedAfterAQuestion(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 2)[0].WebUILink())
	p.ready()
	const pressed = `document.querySelector('#truth button[aria-pressed="true"]')`
	for rows := range 3 {
		p.predict()
		p.click("#truth button")
		p.see("#learning", fmt.Sprint(" ", rows+1, "."))
	}
	p.click("#truth button:last-child") // a correction
	p.wait(pressed + `?.textContent === "virginica"`)
	p.click("#to-privacy")
	p.see("#labels-changed", "You have labelled 3 rows.")

	p.click("#share-labels")
	p.see("#confirm", "3 rows that you have labelled, with the targets")
	p.keys(kb.Escape)
	p.holds(`!document.getElementById("labels-changed").textContent.includes("can fetch")`)
	p.click("#share-labels")
	p.agree()
	p.see("#labels-changed", "Members can fetch 3 rows with the targets.")
	p.wait(`!document.getElementById("share-labels")`)
	p.clean()
}

func TestSharingWithheldLabels(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	config := member(t, dataset.Iris(), 0)
	config.Here = true
	n := startNode(t, config, nil)
	p := open(t, n.WebUILink())
	p.predict()
	p.click("#truth button")
	p.wait(`document.querySelector('#truth button[aria-pressed="true"]')`)
	n.Close()

	config.Here = false
	p = open(t, startNode(t, config, nil).WebUILink())
	p.ready()
	p.click("#to-privacy")
	p.see("#labels-changed", "withholds 1 row")
	p.click("#share-labels")
	p.agree()
	p.wait(`!document.getElementById("share-labels")`)
	p.see("#in-short", "labelled rows (now 1)")
	p.clean()
}

func TestPredictLocallyToggleAppliesToAllTabs(t *testing.T) {
	n := labs(t, privacy.Switches{})
	p := open(t, n.URL())
	p.ready()
	p.holds(`!document.body.textContent.includes("Quill") && document.getElementById("value-2").list.options.length === 2`)
	p.click("#here")
	p.click("#ask")
	p.see("#answer", "bo was not queried")
	p = open(t, n.URL()) // the browser remembers the choice of #here
	p.see("#answer", "bo was not queried")

	p = open(t, n.WebUILink())
	p.see("#answer", "bo was not queried")
	p.predictFile("weight,pulse,doctor\n60,70,Adams\n")
	p.see("#scored", "bo did not vote")
	p.see("#file-recipients", "Your input stays on this node.")
	p.look("local-batch")
	p.evaluateFile("weight,pulse,doctor,diagnosis\n60,70,Adams,well\n99,70,Adams,ill\n")
	p.see("#tested", "Confusion matrix")
	p.see("#test-recipients", "Your input stays on this node.")
	p.look("local-evaluation")
	p.click("#to-ask")
	p.click("#here")
	for _, part := range []string{"#recipients", "#file-recipients", "#test-recipients"} {
		p.see(part, "This node sends your input to bo.")
	}
	p.see("#test-outdated", "“Predict locally” has changed")
	p.see("#file-outdated", "“Predict locally” has changed")
	p.eval(`localStorage.setItem("here", true), dispatchEvent(new Event("storage"))`) // as from another tab
	p.see("#file-recipients", "Your input stays on this node.")
	p.eval(`localStorage.setItem("here", false), ""`)
	p.clean()

	p = open(t, labs(t, privacy.Switches{Here: true}).URL())
	p.wait(`document.querySelector("#here:checked:disabled")`)
}

func TestMembersOnlyNodeShowsLoginToGuest(t *testing.T) {
	n := labs(t, privacy.Switches{MembersOnly: true})
	p := open(t, n.URL())
	p.see("#login[open]", "serves nobody without its password")
	open(t, n.WebUILink()).ready()
}
