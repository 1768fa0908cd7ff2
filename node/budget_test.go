//go:build full

package node_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/node"
	"caucus/tests/simulation"
)

// versionOf returns a node that sends some rows of a table, given by their indexes.
func versionOf(t testing.TB, csv string, rows []int, drop ...string) node.Config {
	lines := strings.SplitAfter(csv, "\n")
	var text strings.Builder
	text.WriteString(lines[0])
	for _, row := range rows {
		text.WriteString(lines[1+row])
	}
	return sending(learner(t, "bayes", text.String(), drop...))
}

func span(from, to, step int) (rows []int) {
	for row := from; row < to; row += step {
		rows = append(rows, row)
	}
	return rows
}

func distinct(rows []int) int { return len(slices.Compact(slices.Sorted(slices.Values(rows)))) }

func TestTeammateGetsAtMostOneBudgetOfAnEditedTable(t *testing.T) {
	t.Parallel()
	const rows = 4600
	csv := seeds(rows, 1)
	random := rand.New(rand.NewPCG(1, 2))
	split := func() []int { return random.Perm(3000)[:2250] }
	type version struct {
		rows   []int
		drop   []string
		scored int // at least on so many rows
	}
	for name, versions := range map[string][]version{
		"a notebook's stride shifts": {{span(0, rows, 2), nil, 1000}, {span(1, rows, 2), nil, 0}},
		"a rolling file":             {{span(0, 3000, 1), nil, 1000}, {span(1600, rows, 1), nil, 400}},
		"a sort and a drop":          {{span(0, 3000, 1), nil, 1000}, {random.Perm(3000), []string{"width"}, 0}},
		"new splits do not wither": {
			{split(), nil, 1000}, {split(), nil, 700}, {split(), nil, 700}, {split(), nil, 700}, {split(), nil, 700},
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			root := t.TempDir()
			config, bo := listening(site(t, "bo", 200))
			teammate := run(t, root, config)
			for i, v := range versions {
				ana := run(t, root, versionOf(t, csv, v.rows, v.drop...), teammate)
				settle()
				if got := ana.EnsembleGain().Rows; got < v.scored {
					t.Errorf("version %d is scored on %d rows, want %d", i, got, v.scored)
				}
				ana.Close()
			}
			if got := distinct(bo.heard(learner(t, "bayes", csv))); got != 1000 {
				t.Errorf("bo has got %d rows", got)
			}
		})
	}
}

func TestConsentNamesExactlyTheColumnsThatArrive(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const header = "mass,depth,record,ticket,kind"
		line := func(_ int, x [4]float64) []any { return []any{x[0], x[1], 1e6 * x[2], x[3], kind(x)} }
		ana := sending(learner(t, "linear", cells(400, 1, header, line)))
		ana.Withheld = []string{"ticket"}
		config, bo := listening(learner(t, "tree", cells(200, 2, header, line)))
		n := runAll(t, t.TempDir(), config, ana)[1]
		settle()
		if got := distinct(bo.heard(ana)); got != 400 {
			t.Fatalf("bo has got %d rows", got)
		}
		var arrived []string
		for j, column := range bo.Card().Columns {
			if !bo.rows[len(bo.rows)-1][j].IsUnknown() {
				arrived = append(arrived, column.Name)
			}
		}
		want := ": " + strings.Join(arrived, ", ") + "."
		sheet, err := clientOf(n).Privacy(t.Context())
		if want != ": mass, depth, record." || !strings.HasSuffix(ana.SampleDisclosure(), want) {
			t.Errorf("%v have arrived, and the consent is %q", arrived, ana.SampleDisclosure())
		}
		if report := fmt.Sprint(sheet); err != nil || !strings.Contains(report, "exact values"+want) {
			t.Errorf("the report is %s: %v", report, err)
		}
	})
}

func TestRowsCountOnlyOnceATeammateNeedsThem(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		alone := run(t, root, sending(learner(t, "bayes", seeds(1200, 1))))
		settle()
		alone.Close()
		ana := sending(learner(t, "bayes", seeds(1200, 2)))
		config, bo := listening(site(t, "bo", 200))
		runAll(t, root, config, ana)
		settle()
		if got := distinct(bo.heard(ana)); got != 1000 {
			t.Errorf("bo has got %d rows", got)
		}
	})
}

func TestOrderOfLabelledRowsDoesNotRevealTheirTargets(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		lines := strings.SplitAfter(strings.TrimSpace(seeds(200, 9))+"\n", "\n")[:201]
		classOf := func(line string) string { return line[strings.LastIndex(line, ","):] }
		slices.SortStableFunc(lines[1:], func(a, b string) int { return strings.Compare(classOf(a), classOf(b)) })
		sorted := strings.Join(lines, "")
		config, bo := listening(site(t, "bo", 200))
		teach(t, runAll(t, t.TempDir(), config, site(t, "ana", 200))[1], sorted)
		settle()
		heard := bo.heard(learner(t, "bayes", sorted))
		changes := 0
		for k := 1; k < len(heard); k++ {
			if classOf(lines[1+heard[k]]) != classOf(lines[1+heard[k-1]]) {
				changes++
			}
		}
		if distinct(heard) != 200 || changes < 50 {
			t.Errorf("bo has got %d rows, in which the class changes %d times", distinct(heard), changes)
		}
	})
}
