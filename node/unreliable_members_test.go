package node_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// A card with numbers that mean nothing must not break the answers of others.
func TestInvalidCardsDoNotBreakEnsemble(t *testing.T) {
	simulation.Run(t, testInvalidCardsDoNotBreakEnsemble)
}

func testInvalidCardsDoNotBreakEnsemble(t *simulation.T) {
	root := t.TempDir()
	ana := start(t, root, "ana", passengers(1, "Age"))
	wide, both := passengers(0, "Age"), passengers(0, "Age")
	wide.card.Columns[0].Min, wide.card.Columns[0].Max = -math.MaxFloat64, math.MaxFloat64
	both.card.Number = &ml.NumberCard{}
	start(t, root, "wide", wide, ana)
	start(t, root, "both", both, ana)
	eventually(t, "yes minority 1/3: 1 of 3 predicts yes; both failed, wide failed", consensus(ana, "Age=30"))
}

// Who answers few rows is not asked again for the reasons. What it says must not look like one.
func TestExplanationIgnoresRowLimitedMembers(t *testing.T) {
	simulation.Run(t, testExplanationIgnoresRowLimitedMembers)
}

func testExplanationIgnoresRowLimitedMembers(t *simulation.T) {
	root := t.TempDir()
	ana := start(t, root, "ana", passengers(1, "Age", "Sex"))
	slow := passengers(0, "Age", "Sex")
	slow.card.MaxRows = 5
	start(t, root, "bo", slow, ana)
	start(t, root, "cy", slow, ana)
	eventually(t, "no ok 3/3: 2 of 3 predict no, ana predicts yes", consensus(ana, "Age=30&Sex=f"))
	c, err := clientOf(ana).Consensus(t.Context(), api.Features{List: ml.Row{ml.Number(30), ml.Text("f")}}, api.Options{Why: true})
	if err != nil || !strings.HasPrefix(c.Because, "No single feature decides") {
		t.Errorf("%v %s", err, c.Because)
	}
}

func TestBatchReportsMemberThatFailedPartway(t *testing.T) {
	simulation.Run(t, testBatchReportsMemberThatFailedPartway)
}

func testBatchReportsMemberThatFailedPartway(t *simulation.T) {
	calls := 0
	failsOnce := modeltest.Before(passengers(1, "Age"), func(context.Context, []ml.Row) error {
		calls++
		if calls == 1 {
			return errors.New("the server is down")
		}
		return nil
	})
	ana := start(t, t.TempDir(), "ana", failsOnce)
	table, err := clientOf(ana).PredictTable(t.Context(), api.Table{CSV: "Age\n" + strings.Repeat("30\n", 5010)})
	must.NoError(t, err)
	if got := fmt.Sprint(table.Votes[0].Outcome, ": ", table.Votes[0].Reason); got != "abstain: the server is down" {
		t.Error(got)
	}
}
