//go:build full

package web_test

import (
	"cmp"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/node"
	"caucus/node/nodetest"
)

// notCompared are the forms and results, which a reload empties.
const notCompared = `.outcome, dialog:not([open]), .answer, #map, #code, .zone, #scored, #tested, #preview, ` +
	`#activity, #packets, #network-result, #network-said, #network-caption, .peer-vote, .picker + [role=alert]`

// pageState is JavaScript: a line for each text and switch of the frame and the open tab, also in closed folds.
var pageState = fmt.Sprintf(`(function lines(node) {
	if (node.nodeType === Node.TEXT_NODE) return node.data.trim() || [];
	if (!(node instanceof Element) || node.matches(%q + ", [hidden], script, noscript")) return [];
	const state = node.matches("[type=checkbox]") ? "ticked " + node.checked + ", disabled " + node.disabled : node.matches("select") ? node.id + "=" + node.value : [];
	return [state, Array.from(node.childNodes, lines)].flat(Infinity);
})(document.body).join("\n")`, notCompared)

var joinLink = regexp.MustCompile(`http://[^\s"']+#join=[^\s"']+`)

// A walk is what ana does in her page, while her teammate bo comes and goes.
type walk struct {
	*person
	random *rand.Rand
	fresh  *page // is loaded anew after each step
	spy    *spy
	bo     *node.Node // nil while he is away
	config node.Config

	typed   string   // the value in the form
	private []string // the planted values for which she has not pressed
	files   int
}

// plant returns a value that no table or map has.
func (w *walk) plant() string {
	w.files++
	value := fmt.Sprintf("3.14159%d1", w.files)
	w.private = append(w.private, value)
	return value
}

func (w *walk) plantedFile() string {
	rows := "dose,age,outcome\n" + strings.Repeat(w.plant()+",30,ill\n", 3)
	return write(w.t, filepath.Join(w.t.TempDir(), fmt.Sprint("private-", w.files, ".csv")), rows)
}

// settle agrees to each question, until the outcome of a change is there.
func (w *walk) settle(outcome string) {
	w.t.Helper()
	const asks = `document.querySelector("#confirm[open]")`
	for {
		w.wait(fmt.Sprintf(`%s || document.querySelector("%s > :not(.working)")`, asks, outcome))
		if w.eval("Boolean("+asks+")") != "true" {
			return
		}
		w.eval(`(document.querySelector("#confirm .primary").click(), "")`)
	}
}

func (w *walk) flipSwitch(name string) {
	w.click("#to-privacy")
	isOnlyTheBox := name == "here" && w.eval(`Boolean(document.getElementById("switch-here-node"))`) == "true"
	w.click("#switch-" + name + " input")
	if isOnlyTheBox {
		w.agree()
		return
	}
	w.settle("#switch-" + name + "-outcome")
}

func (w *walk) tickBox() {
	w.click("#to-ask")
	w.eval(`document.getElementById("here").click()`) // the node's switch may have disabled it
}

func (w *walk) typeRow() {
	w.click("#to-ask")
	w.typed = w.plant()
	w.enter("#value-0", w.typed)
}

// pressPredict may send the typed row, unless the page says that it stays.
func (w *walk) pressPredict() {
	w.typeRow()
	if !strings.Contains(w.eval(`document.getElementById("recipients").textContent`), "stays") {
		w.private = w.private[:len(w.private)-1]
	}
	w.predict()
}

func (w *walk) labelRow() {
	w.click("#to-ask")
	w.click("#random")
	w.idle()
	w.predict()
	w.click("#truth button")
	w.wait(`document.querySelector('#truth :is([aria-pressed="true"], [role=alert])')`) // "Predict locally" refuses it
}

func (w *walk) dropFile() {
	tab := []string{"ask", "file", "test", "team", "recent", "privacy"}[w.random.IntN(6)]
	w.click("#to-" + tab)
	path := w.plantedFile()
	w.dropPath(path)
	w.wait(fmt.Sprintf(`document.body.innerText.includes(%q)`, filepath.Base(path)))
}

func (w *walk) uploadTable() {
	w.files++
	name := fmt.Sprint("site-", w.files, ".csv")
	w.click("#to-setup")
	w.dropOn("#my-data", write(w.t, filepath.Join(w.t.TempDir(), name), siteRows(60+w.files, false)))
	w.see("#preview-title", name)
	w.click("#learn")
	w.settle("#data-outcome")
}

func (w *walk) changeModel() {
	w.click("#to-setup")
	w.pick("#kind", []string{"knn", "tree", "linear"}[w.random.IntN(3)])
	w.click("#train")
	w.settle("#model-outcome")
}

// restart stops and starts the node under the open page.
func (w *walk) restart() {
	open := w.open
	defer func() { w.open = open }()
	w.open = func(*testing.T, string) *page { return w.page }
	w.stop()
	w.serve(w.t)
}

func (w *walk) comeOrGo() {
	if w.bo != nil {
		must.NoError(w.t, w.bo.Close())
		w.bo = nil
		w.see("#members-online", "1 of 2")
		return
	}
	w.bo = nodetest.Launch(w.t, w.config)
	w.see("#members-online", "2 of 2")
}

// expectAsIfReloaded compares each tab with that of a fresh page, the open one first.
func (w *walk) expectAsIfReloaded() {
	w.t.Helper()
	w.fresh.navigate("about:blank")
	w.fresh.navigate(w.link)
	open := w.eval(`document.querySelector('#tabs [aria-selected="true"]').id`)
	tabs := []string{open}
	for _, tab := range allTabs {
		tabs = append(tabs, "to-"+tab)
	}
	for _, tab := range append(tabs, "to-"+allTabs[w.random.IntN(len(allTabs))]) { // the last one is open during the next step
		show := fmt.Sprintf(`document.getElementById(%q).click()`, tab)
		w.fresh.eval(show)
		w.eval(show)
		for end := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
			got, want := w.eval(pageState), w.fresh.eval(pageState)
			if got == want {
				break
			}
			if time.Now().After(end) {
				w.t.Fatalf("%s differs from a fresh page (-):\n%s", tab, difference(want, got))
			}
		}
	}
}

// difference returns what lies between the common first and last lines of two texts.
func difference(old, now string) string {
	a, b := strings.Split(old, "\n"), strings.Split(now, "\n")
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return fmt.Sprintf("- %q\n+ %q", a, b)
}

func startWalk(t *testing.T, seed uint64) *walk {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	w := &walk{person: newPerson(t), random: rand.New(rand.NewPCG(seed, 0))}
	t.Cleanup(func() { w.eval(`localStorage.clear()`) }) // a later node may get the same port
	w.train("site.csv", siteRows(60, false), "outcome")
	w.see("#invite-line", "outcome")
	link, err := identity.ParseLink(joinLink.FindString(w.eval(`document.querySelector("#invite-line code").textContent`)))
	must.NoError(t, err)
	table := tableOf(t, siteRows(300, false))
	w.spy = &spy{Model: trained(t, table, "knn")}
	w.config = node.Config{
		Name: "bo", Model: w.spy, Table: table, Groups: centroids.FromDataset(table, 0, w.spy.Card()),
		Join: []identity.Link{link}, Listen: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	}
	w.comeOrGo()
	w.config.Listen = strings.TrimPrefix(w.bo.URL(), "http://")
	w.fresh = openInFront(t, w.link)
	return w
}

// TestRandomSteps takes each kind of step once, in the order that CAUCUS_SEED chooses. CAUCUS_ROUNDS repeats that.
func TestRandomSteps(t *testing.T) {
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("CAUCUS_SEED"), "1"), 10, 64)
	rounds, roundsErr := strconv.Atoi(cmp.Or(os.Getenv("CAUCUS_ROUNDS"), "1"))
	must.NoError(t, cmp.Or(err, roundsErr))
	w := startWalk(t, seed)
	steps := []struct {
		name string
		take func()
	}{
		{"switches Predict locally", func() { w.flipSwitch("here") }},
		{"switches Send my rows", func() { w.flipSwitch("send-rows") }},
		{"switches Lend or Members only", func() { w.flipSwitch([]string{"lend", "members-only"}[w.random.IntN(2)]) }},
		{"ticks Predict locally", w.tickBox},
		{"types a row", w.typeRow},
		{"predicts", w.pressPredict},
		{"labels a row", w.labelRow},
		{"drops a file", w.dropFile},
		{"uploads a table", w.uploadTable},
		{"changes her model", w.changeModel},
		{"restarts", w.restart},
		{"sees bo come or go", w.comeOrGo},
		{"sees bo come or go", w.comeOrGo},
	}
	for range rounds {
		for _, i := range w.random.Perm(len(steps)) {
			t.Log("ana", steps[i].name)
			steps[i].take()
			w.expectAsIfReloaded()
			for _, value := range w.private {
				w.spy.expectNone(t, value, "ana "+steps[i].name)
			}
		}
	}
	w.clean("net::ERR_", "status of 400", "status of 409")
}
