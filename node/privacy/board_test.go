//go:build full

package privacy_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/table"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// measured starts a keeper and a student, and returns them when the student has a rank.
func measured(t *simulation.T, keeper, student node.Config) (ana, bo running) {
	t.Helper()
	ana = start(t, keeper)
	bo = start(t, student, ana)
	eventually(t, `"name":"bo","model":"tree","rank"`, func() any { return ana.asOwner("GET /board") })
	return ana, bo
}

// markOfBo returns his line of the marks, from the figure on.
func markOfBo(keeper running) string {
	return strings.TrimPrefix(regexp.MustCompile(`,bo,tree,.*`).FindString(keeper.asOwner("GET /report.csv")), ",bo,tree,")
}

func TestLeaderboardScoreSurvivesHostSettingChanges(t *testing.T) {
	simulation.Run(t, testLeaderboardScoreSurvivesHostSettingChanges)
}

func testLeaderboardScoreSurvivesHostSettingChanges(t *simulation.T) {
	test, student := header+patients(5, 60), lab(t, "bo", patients(2, 150))
	keeper := keeping(t, lab(t, "ana", patients(1, 200)), test)
	ana, bo := measured(t, keeper, student)
	mark := markOfBo(ana)
	must.NoError(t, ana.Close())

	here := keeper
	here.Here = true
	ana = start(t, here, bo)
	eventually(t, "its last submission, because now it has not lent its model", func() any { return markOfBo(ana) })
	has(t, markOfBo(ana), mark)
	must.NoError(t, bo.Close())
	must.NoError(t, ana.Close())

	ana = start(t, keeping(t, keeper, test, "weight"))
	has(t, markOfBo(ana), `,1,"it was scored while the test still had the column weight; its score was`)
	must.NoError(t, ana.Close())

	boards, _ := filepath.Glob(filepath.Join(keeper.StateRoot, "*", split.Dir, "board-*.json"))
	must.WriteFile(t, boards[0], `{"damaged`)
	start(t, keeper).asOwner("GET /report.csv")
	kept, err := os.ReadFile(boards[0] + ".damaged")
	must.NoError(t, err)
	has(t, string(kept), "damaged")
}

func TestLentModelTrainedOnTestGainsNoScoreOrWeight(t *testing.T) {
	simulation.Run(t, testLentModelTrainedOnTestGainsNoScoreOrWeight)
}

func testLentModelTrainedOnTestGainsNoScoreOrWeight(t *simulation.T) {
	test := patients(5, 100)
	keeper := keeping(t, lab(t, "ana", patients(1, 200)), header+test)
	lender := lending(t, lab(t, "bo", test))
	ana, bo := measured(t, keeper, lender)
	eventually(t, `"copy"`, func() any { return ana.asOwner("GET /consensus?weight=70") })
	ana.waitUntilMeasured()
	weight := func() string { return regexp.MustCompile(`"weight":[\d.]+`).FindString(ana.asOwner("GET /weights")) }
	mark, trust := markOfBo(ana), weight()
	must.NoError(t, bo.Close())
	eventually(t, `"away":true`, func() any { return ana.asOwner("GET /board") })
	if now := markOfBo(ana); now != mark || weight() != trust {
		t.Errorf("bo had %s and %s, and now has %s and %s", mark, trust, now, weight())
	}
	bo = start(t, lender, ana)
	eventually(t, "false", func() any { return strings.Contains(ana.asOwner("GET /board"), `"away":true`) })
	ana.waitUntilMeasured()
	must.NoError(t, bo.Close())
	must.NoError(t, ana.Close())
	ana = start(t, keeper)
	eventually(t, trust, func() any { return weight() }) // when her own model has answered the test again
}

func TestLeaderboardHidesMembersOfPreviousTeam(t *testing.T) {
	simulation.Run(t, testLeaderboardHidesMembersOfPreviousTeam)
}

func testLeaderboardHidesMembersOfPreviousTeam(t *simulation.T) {
	keeper := keeping(t, lab(t, "ana", patients(1, 200)), header+patients(5, 60))
	ana, _ := measured(t, keeper, lab(t, "bo", patients(2, 150)))
	must.NoError(t, ana.Close())
	ana = start(t, keeper, start(t, lab(t, "cy", patients(3, 150))))
	eventually(t, `"name":"cy"`, func() any { return ana.stranger("GET /board") })
	lacks(t, ana.stranger("GET /board"), `"bo"`)
	has(t, ana.asOwner("POST /leave"), "200")
	eventually(t, "false", func() any { return strings.Contains(ana.stranger("GET /board"), `"cy"`) })
	has(t, markOfBo(ana), "0.")
}

func TestSecondHiddenTestDoesNotReplaceLeaderboard(t *testing.T) {
	simulation.Run(t, testSecondHiddenTestDoesNotReplaceLeaderboard)
}

func testSecondHiddenTestDoesNotReplaceLeaderboard(t *simulation.T) {
	teacher, bo := measured(t, keeping(t, lab(t, "teacher", patients(1, 200)), header+patients(5, 60)), lab(t, "bo", patients(2, 150)))
	eventually(t, `"keeper":"teacher"`, func() any { return bo.asOwner("GET /board") })
	start(t, keeping(t, lab(t, "al", patients(3, 150)), header+patients(6, 30)), teacher)
	eventually(t, `"name":"al"`, func() any { return bo.asOwner("GET /consensus?weight=70") })
	has(t, bo.asOwner("GET /board"), `"keeper":"teacher"`, `"is_main":false`)
}

func TestHiddenTestHostSharesNoLabelledRowOrExtraColumn(t *testing.T) {
	simulation.Run(t, testHiddenTestHostSharesNoLabelledRowOrExtraColumn)
}

func testHiddenTestHostSharesNoLabelledRowOrExtraColumn(t *simulation.T) {
	config := learning(t, "ana", "weight,diagnosis\n"+regexp.MustCompile(`,.*,`).ReplaceAllString(patients(1, 200), ","), "diagnosis")
	ana := start(t, keeping(t, config, header+strings.ReplaceAll(patients(5, 60), "Dr Clark", "Dr Quillfeather")))
	_, err := ana.owner.AddTable(t.Context(), api.TestTable{CSV: "weight,diagnosis\n70.5,well\n99.5,ill\n"})
	must.NoError(t, err)
	bo := newWitness(t, ana) // his model asks for the doctor
	eventually(t, `"name":"bo"`, func() any { return ana.asOwner("GET /board") })
	lacks(t, bo.askAll(), `Quillfeather|"label":"ill"`)
	has(t, fmt.Sprint(ana.sent("bo")), api.SentTestRows)

	must.NoError(t, ana.Close())
	lacks(t, newWitness(t, start(t, config)).askAll(), `"label":"ill"`) // without the test, which may come back
}

func TestSuspectedTestLeakageIsFlaggedAndEarnsNoWeight(t *testing.T) {
	simulation.Run(t, testSuspectedTestLeakageIsFlaggedAndEarnsNoWeight)
}

func testSuspectedTestLeakageIsFlaggedAndEarnsNoWeight(t *simulation.T) {
	rows := func(shift, from, to int) (text string) { // the answers are chance
		for i := from; i < to; i++ {
			text += fmt.Sprintf("%v,%v,%s\n", i%20*7+shift, i/20*7+shift, []string{"ill", "well"}[table.Hash(0, fmt.Sprint(i))>>8%2])
		}
		return text
	}
	const names = "a,b,diagnosis\n"
	keeper := keeping(t, learning(t, "ana", names+rows(0, 200, 400), "diagnosis"), names+rows(0, 0, 200))
	keeper.HiddenTest.Offered = &split.HandOut{Offer: split.Offer{Digest: "handed-out"}}
	cheat := learning(t, "bo", names+rows(1, 0, 200), "diagnosis")
	var err error
	cheat.Model, err = train.New(t.Context(), cheat.Table, train.Options{Kind: "tree", Params: map[string]float64{"max_depth": 30}})
	must.NoError(t, err)
	copyOnly := keeper
	copyOnly.Here, copyOnly.HiddenTest.Offered, copyOnly.StateRoot = true, nil, t.TempDir()
	for _, keeper := range []node.Config{keeper, copyOnly} {
		ana, bo := measured(t, keeper, lending(t, cheat))
		has(t, markOfBo(ana), "suspected leakage")
		lacks(t, ana.asOwner("GET /report.csv"), ",ana,.*leakage")
		ana.waitUntilMeasured()
		lacks(t, ana.asOwner("GET /weights"), `"weight":0\.[6-9]`)
		must.NoError(t, bo.Close())
	}
}
