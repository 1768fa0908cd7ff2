package split_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/addon/hiddentest/split"
)

func TestOpenTestReportsSuspiciousTestFiles(t *testing.T) {
	table, err := dataset.Read(strings.NewReader(text(header, loans(0, 200), usual)), byStatus)
	must.NoError(t, err)
	model, err := train.New(t.Context(), table, train.Options{Kind: "bayes"})
	must.NoError(t, err)
	answering := func(answer func(loan) string) string {
		return text(header, loans(500, 100), func(l loan) string { l.status = answer(l); return usual(l) })
	}
	for file, want := range map[string]string{
		answering(func(l loan) string { return l.status }):                                                     "",
		answering(func(loan) string { return "good" }):                                                         `the same target value, "good"`,
		answering(func(l loan) string { return []string{"late", l.status}[min(1, l.id%10)] }):                  "10 rows of a class that your table lacks: late",
		answering(func(l loan) string { return map[bool]string{true: "bad", false: "good"}[l.job == "cook"] }): "the column job alone determines the target",
		answering(func(l loan) string { return map[bool]string{true: "bad", false: "good"}[l.id == 507] }):     "",
		text("id,Status", loans(500, 100), func(l loan) string { return fmt.Sprint(l.id, ",", l.status) }):     "Merge it with the file",
	} {
		test, err := split.OpenTest(t.Context(), write(t, "test.csv", file), model.Card(), []string{"id"}, nil)
		got := fmt.Sprint(err)
		if err == nil {
			got = strings.Join(test.Notes, "\n")
		}
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
