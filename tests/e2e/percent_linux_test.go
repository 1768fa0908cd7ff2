//go:build full || bench

package e2e

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/xuri/excelize/v2"

	"caucus/ml"
	"caucus/node/api"
)

// rebates writes a workbook whose answers are formatted as percentages. Workbooks of other sizes have other rows.
func rebates(t *testing.T, rows int, rebate func(weeks float64) float64) string {
	book := excelize.NewFile()
	defer book.Close()
	percent, _ := book.NewStyle(&excelize.Style{NumFmt: 10})
	book.SetSheetRow("Sheet1", "A1", &[]any{"price", "weeks", "rebate"})
	for i := range rows {
		weeks := 30 * float64(i) / float64(rows)
		book.SetSheetRow("Sheet1", fmt.Sprint("A", i+2), &[]any{10 + i*37%90, weeks, rebate(weeks)})
	}
	book.SetCellStyle("Sheet1", "C2", fmt.Sprint("C", rows+1), percent)
	file := filepath.Join(t.TempDir(), "rebates.xlsx")
	if err := book.SaveAs(file); err != nil {
		t.Fatal(err)
	}
	return file
}

// allSay waits until the joint answer and the given number of votes predict a rebate of about want.
func allSay(t *testing.T, n *node, votes int, want float64) {
	t.Helper()
	row := api.Features{ByName: map[string]ml.Value{"price": ml.Number(50), "weeks": ml.Number(15)}}
	isOff := func(label string) bool { x, _ := ml.ReadNumber(label); return math.Abs(x/want-1) > 0.1 }
	waitFor(t, fmt.Sprint(votes, " votes at ", n.URL, " say ", want), func() bool {
		c, err := n.Consensus(t.Context(), row, api.Options{Wait: "all"})
		return err == nil && c.Counted == votes && !isOff(c.Label) &&
			!slices.ContainsFunc(c.Votes, func(v api.Vote) bool { return v.Outcome == api.OK && isOff(v.Label) })
	})
}

// 0.2.0 reads 20% in a workbook as 0.2. Members, copies, model files and packs vote in the unit of the asked node.
func TestPercentUnitsAreConvertedForRelease020(t *testing.T) {
	t.Parallel()
	for name, rebate := range map[string]func(float64) float64{
		"number": func(weeks float64) float64 { return 0.05 + weeks/100 },
		"labels": func(weeks float64) float64 { return []float64{0.1, 0.2, 0.3}[int(weeks/10)] },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old := newMachine(t).serveRelease("0.2.0", "--data", rebates(t, 80, rebate), "--model", "tree", "--lend")
			ana := newMachine(t).serve("--data", rebates(t, 90, rebate), "--model", "tree", "--lend", "--join", old.invite)
			m, file := newMachine(t), filepath.Join(t.TempDir(), "old.model")
			train := m.command(old.program, "train", "--data", rebates(t, 70, rebate), "--model", "tree", "--save", file)
			if out, err := train.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			ben := m.serve("--model-file", file, "--lend", "--join", old.invite)
			allSay(t, old, 3, 0.2)
			allSay(t, ana, 3, 20)
			allSay(t, ben, 3, 0.2)

			packed := filepath.Join(t.TempDir(), "team.caucus")
			waitFor(t, "both copies are there", func() bool {
				p, err := ana.Pack(t.Context())
				return err == nil && len(p.Members) == 3 && os.WriteFile(packed, p.File, 0o600) == nil
			})
			out, _ := m.command(oldProgram+"0.3.0", "serve", "--model-file", packed, "--listen", "no port").CombinedOutput()
			if !strings.Contains(string(out), "update caucus") {
				t.Errorf("0.3.0 would mix the units, so it must refuse the pack: %s", out)
			}
			old.stop(syscall.SIGINT)
			ben.stop(syscall.SIGINT)
			ana.restart()
			allSay(t, ana, 3, 20)
			allSay(t, newMachine(t).serve("--model-file", packed), 3, 20)
		})
	}
}

// Labelled rows of 0.2.0 have 0.2 for 20%, also after the update.
func TestLabelledPercentagesAfterAnUpdate(t *testing.T) {
	t.Parallel()
	rebate := func(weeks float64) float64 { return 0.05 + weeks/100 }
	m := newMachine(t)
	ana := m.serveRelease("0.2.0", "--data", rebates(t, 80, rebate), "--model", "tree")
	newMachine(t).serveRelease("0.2.0", "--data", rebates(t, 90, rebate), "--model", "tree", "--join", ana.invite)
	if out, err := m.command(ana.program, "label", "--data", rebates(t, 37, rebate)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	ana.program = program
	ana.restart()
	isOff := func(m api.MemberWeight) bool { return m.Counted < 30 || m.Error > 6 }
	waitFor(t, "both are off by less than 6 points", func() bool {
		w, err := ana.Weights(t.Context())
		return err == nil && len(w.Members) == 2 && !slices.ContainsFunc(w.Members, isOff)
	})
}

// To 0.1.0, yes and Yes are two labels. Who has updated is right on both.
func TestClassCaseVariantsOfRelease010MatchAfterUpgrade(t *testing.T) {
	t.Parallel()
	write := func(rows int) string {
		text := "size,sold\n"
		for i := range rows {
			text += fmt.Sprintf("%d.%d1,%s\n", 10*(i%4/2)+i%3, 100*rows+i, []string{"yes", "Yes", "no", "NO"}[i%4])
		}
		file := filepath.Join(t.TempDir(), "sold.csv")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	m := newMachine(t)
	ana := m.serveOld("--data", write(80))
	newMachine(t).serveOld("--data", write(88), "--join", ana.invite)
	if out, err := m.command(ana.program, "label", "--data", write(60)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	ana.program = program
	ana.restart()
	waitFor(t, "both are right on the 60 labelled rows", func() bool {
		w, err := ana.Weights(t.Context())
		return err == nil && len(w.Members) == 2 && w.Members[0].Correct == 60 && w.Members[1].Correct == 60
	})
}
