package privacy_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/board"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/tests/proxy"
	"caucus/tests/simulation"
)

// teacher returns a node that hands out these rows, without the doctor.
func teacher(t *simulation.T, rows, label string) node.Config {
	t.Helper()
	file := filepath.Join(t.TempDir(), "all.csv")
	must.WriteFile(t, file, header+rows)
	whole, err := dataset.Open(file, dataset.Options{Label: label, Drop: []string{"doctor"}})
	must.NoError(t, err)
	source, err := split.ReadSource(file, "", whole, "")
	must.NoError(t, err)
	outcome, err := split.Change(split.State{}, split.Settings{Source: source, HandOutTyped: true})
	must.NoError(t, err)
	out, hidden := outcome.Offered, outcome.Hidden
	config := learning(t, "teacher", string(out.CSV), label)
	must.NoError(t, hidden.Prepare(config.Model.Card()))
	config.HiddenTest, config.Drop = hiddentest.Config{Offered: out, Test: hidden}, whole.Dropped
	return config
}

func TestHiddenTargetsAndDroppedCellsNeverLeave(t *testing.T) {
	simulation.Run(t, testHiddenTargetsAndDroppedCellsNeverLeave)
}

func testHiddenTargetsAndDroppedCellsNeverLeave(t *simulation.T) {
	for label, answer := range map[string]string{"diagnosis": "Zebulonitis", "weight": "187.6543"} {
		rows := strings.ReplaceAll(patients(1, 200), "Dr Clark", "Dr Quillfeather")
		handedOut := string(teacher(t, rows, label).HiddenTest.Offered.CSV)
		lines := strings.Split(rows, "\n")
		for i, line := range lines {
			if cells := strings.Split(line, ","); !strings.Contains(handedOut, cells[1]) { // this row is in the hidden test
				cells[map[string]int{"diagnosis": 4, "weight": 0}[label]] = answer
				lines[i] = strings.Join(cells, ",")
				break
			}
		}
		ana := start(t, teacher(t, strings.Join(lines, "\n"), label))
		bo := witnessOf(t, learning(t, "bo", header+patients(2, 150), label), ana) // his model asks for the doctor
		eventually(t, `"name":"bo","model":"","rank"`, func() any { return ana.stranger("GET /board") })
		has(t, ana.asOwner("GET /report.csv"), "200", "bo")
		ana.waitUntilMeasured()

		taken, err := hiddentest.FetchHandOut(t.Context(), t.Local.Machine, ana.link())
		must.NoError(t, err)
		reply, err := bo.team.Cluster.Ask(t.Context(), bo.team.Refresh().Members[1].ID, cluster.Topic{Name: "board"}, []byte(board.Owner))
		must.NoError(t, err)
		has(t, string(reply), `"tries":1`)
		lacks(t, string(reply), `"figure":0\.0*[1-9]\d\d|"figure":[1-9][\d.]{3}`)
		has(t, fmt.Sprint(ana.sent("bo")), "rows of your test:60")
		lacks(t, probe(ana)+bo.askAll()+string(reply)+string(taken.CSV), secrets)
		if string(taken.CSV) != handedOut {
			t.Error("a hidden answer has changed what is handed out")
		}
	}
}

// through returns a tunnel to a node. change sees each reply on its way.
func through(t *simulation.T, n running, change func([]byte) []byte) string {
	tunnel := proxy.To(n.URL(), t.Local.Client().Transport)
	tunnel.ModifyResponse = func(r *http.Response) error {
		body, err := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(change(body)))
		r.Header.Del("Content-Length")
		return err
	}
	return t.Local.Serve("127.0.0.1:0", tunnel)
}

func TestOnlyMembersGetTheTable(t *testing.T) { simulation.Run(t, testOnlyMembersGetTheTable) }

func testOnlyMembersGetTheTable(t *simulation.T) {
	config := teacher(t, patients(1, 200), "diagnosis")
	config.MembersOnly = true
	ana := start(t, config)
	bo, cy := start(t, lab(t, "bo", patients(2, 50)), ana), start(t, lab(t, "cy", patients(3, 50)), ana)
	take := func(from running, change func([]byte) []byte) string {
		link := from.link()
		link.URL = through(t, from, change)
		table, err := hiddentest.FetchHandOut(t.Context(), t.Local.Machine, link)
		if err != nil {
			return err.Error()
		}
		return string(table.CSV)
	}
	for _, from := range []running{ana, bo} { // a link may lead to any member
		has(t, take(from, func(reply []byte) []byte {
			if _, err := from.link().Token.Open(bytes.Clone(reply)); err != nil {
				t.Errorf("the tunnel sees more than a sealed table: %.100q", reply)
			}
			return reply
		}), string(config.HiddenTest.Offered.CSV))
		has(t, take(from, func(reply []byte) []byte { return reply[:len(reply)/2] }), "was interrupted")
		has(t, from.stranger("GET /hand-out"), "403")
		has(t, from.asOwner("GET /hand-out"), "403")
	}

	eventually(t, `"name":"cy"`, func() any { return bo.asOwner("GET /board") })
	old := cy.link()
	_, err := ana.owner.Remove(t.Context(), "cy")
	must.NoError(t, err)
	for _, from := range []running{ana, bo} {
		old.URL = from.URL()
		_, err = hiddentest.FetchHandOut(t.Context(), t.Local.Machine, old)
		has(t, fmt.Sprint(err), "this join link is not valid any more")
		has(t, take(from, bytes.Clone), string(config.HiddenTest.Offered.CSV))
	}
	lacks(t, bo.asOwner("GET /board"), `"cy"`)
	di := start(t, lab(t, "di", patients(4, 50)), ana)
	eventually(t, `"name":"di"`, func() any { return bo.asOwner("GET /board") })
	has(t, di.asOwner("POST /leave"), "200")
	eventually(t, `"away":true`, func() any { return bo.asOwner("GET /board") })
	has(t, ana.asOwner("POST /members/di/remove"), "200")
	lacks(t, bo.asOwner("GET /board"), `"di"`)
	has(t, ana.stranger("GET /board"), "401")
	has(t, bo.stranger("GET /board"), "200 null")
}

func TestGuestsDoNotSeeAMemberWithMembersOnly(t *testing.T) {
	simulation.Run(t, testGuestsDoNotSeeAMemberWithMembersOnly)
}

func testGuestsDoNotSeeAMemberWithMembersOnly(t *simulation.T) {
	ana := start(t, teacher(t, patients(1, 200), "diagnosis"))
	shy := lab(t, "shy", patients(3, 150))
	shy.MembersOnly = true
	bo, cy := start(t, lab(t, "bo", patients(2, 150)), ana), start(t, shy, ana)
	eventually(t, `"name":"shy"`, func() any { return bo.asOwner("GET /board") })
	must.NoError(t, cy.Close())
	eventually(t, `"away":true`, func() any { return bo.asOwner("GET /board") })
	for _, at := range []running{ana, bo} {
		eventually(t, `"name":"bo"`, func() any { return at.stranger("GET /board") })
		lacks(t, at.stranger("GET /board"), `shy|"rank":3`)
	}
}

func TestLocalInferenceScoresOnlyLentModelsOnTest(t *testing.T) {
	simulation.Run(t, testLocalInferenceScoresOnlyLentModelsOnTest)
}

func testLocalInferenceScoresOnlyLentModelsOnTest(t *simulation.T) {
	config := keeping(t, lab(t, "ana", patients(1, 200)), header+patients(5, 50)+planted)
	config.Here = true
	ana := start(t, config)
	bo := newWitness(t, ana)
	cy := start(t, lending(t, lab(t, "cy", patients(3, 150))), ana)
	eventually(t, `"name":"cy","model":"tree","rank"`, func() any { return ana.asOwner("GET /board") })
	eventually(t, "it has not lent its model", func() any { return ana.asOwner("GET /board") })
	bo.mu.Lock()
	lacks(t, bo.text.String(), secrets)
	bo.mu.Unlock()
	lacks(t, fmt.Sprint(ana.sent("bo"), ana.sent("cy")), api.SentTestRows)
	has(t, cy.asOwner("GET /board")+ana.stranger("GET /board"), "200 null\n200 null\n")
}

func lending(t testing.TB, c node.Config) node.Config {
	var err error
	c.LentFile, err = lent.Encode(c.Model, "")
	must.NoError(t, err)
	return c
}

// Files are often sorted by their answer, and so are the folders of pictures.
func TestHiddenTestRowsAreSentShuffled(t *testing.T) {
	simulation.Run(t, testHiddenTestRowsAreSentShuffled)
}

func testHiddenTestRowsAreSentShuffled(t *simulation.T) {
	config, rows := lab(t, "ana", patients(1, 200)), header
	for i := range 100 {
		rows += fmt.Sprintf("%d.25,1980-01-01,Dr Adams,70,%s\n", i+10, []string{"well", "ill"}[i/50])
	}
	ana := start(t, keeping(t, config, rows))
	bo := newWitness(t, ana)
	eventually(t, `"name":"bo"`, func() any { return ana.asOwner("GET /board") })
	weights := regexp.MustCompile(`(\d+)\.25 `).FindAllStringSubmatch(bo.askAll(), 50)
	well := 0
	for _, weight := range weights {
		if x, _ := strconv.Atoi(weight[1]); x < 60 {
			well++
		}
	}
	if len(weights) != 50 || well < 15 || well > 35 {
		t.Errorf("%d of the first %d rows have the first answer", well, len(weights))
	}
}

// The rows are then asked in another order.
func TestDroppingTestColumnCountsNoNewSubmission(t *testing.T) {
	simulation.Run(t, testDroppingTestColumnCountsNoNewSubmission)
}

func testDroppingTestColumnCountsNoNewSubmission(t *simulation.T) {
	config, student := lab(t, "ana", patients(1, 200)), lab(t, "bo", patients(2, 150))
	rows := "room," + header
	for line := range strings.Lines(patients(5, 60)) {
		rows += fmt.Sprint(len(rows)%7, ",", line)
	}
	for _, drop := range [][]string{nil, {"room"}} {
		ana := start(t, keeping(t, config, rows, drop...))
		bo := start(t, student, ana)
		eventually(t, `"name":"bo"`, func() any { return ana.asOwner("GET /board") })
		board := ana.asOwner("GET /report.csv") // this request waits until all members were asked
		if !regexp.MustCompile(`,bo,tree,0\.\d+,1,`).MatchString(board) {
			t.Errorf("without %v: %s", drop, board)
		}
		must.NoError(t, bo.Close())
		must.NoError(t, ana.Close())
	}
}

// keeping returns a node that keeps a table as its test.
func keeping(t testing.TB, c node.Config, test string, drop ...string) node.Config {
	t.Helper()
	file := filepath.Join(t.TempDir(), "test.csv")
	must.WriteFile(t, file, test)
	var err error
	c.HiddenTest.Test, err = split.OpenTest(t.Context(), file, c.Model.Card(), drop, nil)
	must.NoError(t, err)
	return c
}
