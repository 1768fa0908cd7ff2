package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/xuri/excelize/v2"

	"caucus/internal/must"
	"caucus/node/api"
)

func TestResumeKeepsEdits(t *testing.T) {
	const (
		header = "id,x,probability_no,probability_yes,prediction,agreement,ana\n"
		first  = header + "1,a,0.25,0.75,yes,1,yes\n"
		second = "2,b,0.25,0.75,yes,1,yes\n"
		third  = "3,\"c\nd\",0.25,0.75,yes,1,yes\n"
		whole  = first + second + third
		edited = "2,b,0.25,0.75,no,1,yes\n"
	)
	for name, c := range map[string]struct{ old, want, refusal string }{
		"an edited last row":             {old: first + edited, want: first + edited + third},
		"an edit before a truncated row": {old: first + edited + "3,", want: first + edited + third},
		"a finished run":                 {old: whole + "\n", want: whole + "\n"},
		"truncated in a quoted cell":     {old: first + second + "3,\"c\n", want: whole},
		"truncated, with other votes":    {old: first + "2,b,0.4,0.", want: whole},
		"truncated in a member's name":   {old: strings.TrimSuffix(header, "a\n"), want: whole},
		"an extra cell":                  {old: first + "2,b,0.25,0.75,yes,1,yes,ok\n" + third, refusal: "line 3"},
		"a bare quote":                   {old: first + "2,b,0.25,0.75,5\" no,1,yes\n" + third, refusal: "line 3"},
		"an unclosed quote":              {old: header + "1,a,0.25,0.75,\"no,1,yes\n" + second, refusal: "edited"},
		"a shortened last row":           {old: first + "2,b,no\n", refusal: "line 3"},
		"an edit without a line break":   {old: first + strings.TrimSpace(edited), refusal: "edited"},
		"a note in a truncated row":      {old: first + "2,b,check", refusal: "edited"},
		"a comment":                      {old: first + "checked", refusal: "edited"},
		"a comment after the last row":   {old: whole + "checked", refusal: "edited"},
		"old Macintosh line ends":        {old: strings.ReplaceAll(first+edited, "\n", "\r"), refusal: "CR alone"},
		"an added row":                   {old: whole + "4,e,0,1,yes,1,yes\n", refusal: "at line 6"},
	} {
		t.Run(name, func(t *testing.T) {
			const command = "consensus new.csv --save out.csv --resume"
			caucus := playNode(t, sayYesToQuotedCells)
			putFile(t, "new.csv", "id,x\n1,a\n2,b\n3,\"c\nd\"\n")
			putFile(t, "out.csv", c.old)
			if c.refusal == "" {
				caucus(0, command)
				wantFile(t, "out.csv", c.want)
				return
			}
			if out := caucus(1, command); !strings.Contains(out, c.refusal) {
				t.Errorf("want %q in: %s", c.refusal, out)
			}
			wantFile(t, "out.csv", c.old)
		})
	}
}

// sayYesToQuotedCells is sayYes for a table with the cell "c\nd".
func sayYesToQuotedCells(q api.Table) any {
	q.CSV = strings.ReplaceAll(q.CSV, "c\nd", "c-d")
	scored := sayYes(q).(api.ScoredTable)
	scored.Rows = strings.ReplaceAll(scored.Rows, "c-d", "c\nd")
	return scored
}

func TestResumeKeepsAFinishedSubmission(t *testing.T) {
	const edited = "id,sold\n7,yes\n8,no\n"
	caucus := playNode(t, sayYes)
	putFile(t, "new.csv", "id,x\n7,1\n8,2\n")
	putFile(t, "sample.csv", "id,sold\n7,no\n8,no\n")
	putFile(t, "out.csv", edited)
	putFile(t, "out.xlsx.part", edited)
	caucus(0, "consensus new.csv --like sample.csv --resume --save out.csv")
	wantFile(t, "out.csv", edited)
	caucus(0, "consensus new.csv --like sample.csv --resume --save out.xlsx")
	book := must.Value(excelize.OpenFile("out.xlsx"))
	defer book.Close()
	if got := must.Value(book.GetCellValue("Sheet1", "B3")); got != "no" {
		t.Errorf("the edited cell is %q", got)
	}
}

func TestResumeWithoutARecordRefusesRowsThatWouldChange(t *testing.T) {
	const header, like = "id,x,probability_no,probability_yes,prediction,agreement,ana\n", " --like sample.csv"
	const submission = "id,sold\n"
	rows := func(n int, line string) string { return strings.Repeat(line+"\n", n) }
	for name, c := range map[string]struct {
		flags, old string
		requests   int32
		isRefused  bool
		isExternal bool
	}{
		"only another spelling":      {"", header + rows(5, "7,a,.250,0.75,YES,1,yes"), 2, false, false},
		"corrected predictions":      {"", header + rows(5, "7,a,0.25,0.75,no,1,yes"), 2, false, false},
		"another threshold":          {"", header + rows(5, "7,a,0.25,0.75,no,0,yes"), 1, true, false},
		"other probabilities":        {"", header + rows(5, "7,a,0.4,0.6,yes,1,yes"), 1, true, false},
		"a corrected submission":     {like, submission + rows(3, "7,yes") + rows(2, "7,no"), 2, false, false},
		"another submission":         {like, submission + rows(5, "7,no"), 1, true, false},
		"a finished file":            {like, submission + rows(6, "7,no"), 0, false, false},
		"a team that may be metered": {like, submission + rows(5, "7,no"), 1, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int32
			caucus := playNodeWith(t, api.Card{External: c.isExternal}, func(q api.Table) any {
				requests.Add(1)
				return sayYes(q)
			})
			putFile(t, "new.csv", "id,x\n"+rows(6, "7,a"))
			putFile(t, "sample.csv", submission+rows(6, "7,no"))
			putFile(t, "out.csv", c.old)
			command := "consensus new.csv --save out.csv --resume" + c.flags
			if c.isRefused {
				if out := caucus(1, command); !strings.Contains(out, "5 would now be predicted differently") {
					t.Error(out)
				}
				wantFile(t, "out.csv", c.old)
			} else {
				caucus(0, command)
				if got := string(must.Value(os.ReadFile("out.csv"))); !strings.HasPrefix(got, c.old) || strings.Count(got, "\n") != 7 {
					t.Errorf("the output is %q", got)
				}
			}
			if requests.Load() != c.requests {
				t.Errorf("%d requests", requests.Load())
			}
		})
	}
}

func TestResumeRefusesAFlagWhoseColumnsTheOutputLacks(t *testing.T) {
	for _, flag := range []string{"--sure", "--probabilities"} {
		t.Run(flag, func(t *testing.T) {
			const saved = "x,prediction,agreement,ana\na,yes,1,yes\n"
			caucus := playNodeWith(t, api.Card{}, sayYes)
			putFile(t, "new.csv", "x\na\nb\n")
			putFile(t, "out.csv", saved)
			if out := caucus(1, "consensus new.csv --save out.csv --resume "+flag); !strings.Contains(out, "predicted without "+flag) {
				t.Error(out)
			}
			wantFile(t, "out.csv", saved)
		})
	}
}

func TestEachChunkNamesTheFirstModelOfEachMember(t *testing.T) {
	var last atomic.Value
	caucus := playNodeWith(t, api.Card{}, func(q api.Table) any {
		scored := sayYes(q).(api.ScoredTable)
		scored.Ensemble = &api.Ensemble{Models: map[string]string{"ana": "2", "bo": "3"}}
		if q.Members == nil {
			scored.Ensemble.Models = map[string]string{"ana": "1"}
		} else if strings.Contains(q.CSV, "last") {
			last.Store(fmt.Sprint(q.Models))
		}
		return scored
	})
	putFile(t, "new.csv", "id,x\n"+strings.Repeat("7,a\n", 19_999)+"7,last\n")
	caucus(0, "consensus new.csv --save out.csv")
	if got := last.Load(); got != "map[ana:1 bo:3]" {
		t.Error(got)
	}
}

func TestResumeRefusesOtherFlagsAndModels(t *testing.T) {
	const flags = " --threshold yes=0.2"
	team := map[string]string{"ana": "1", "bo": "2"}
	for name, c := range map[string]struct {
		flags   string
		models  map[string]string
		refusal string
	}{
		"the same":          {flags, team, ""},
		"no threshold":      {"", team, "predicted with --threshold yes=0.2"},
		"another threshold": {" --threshold yes=0.3", team, "predicted with --threshold yes=0.2"},
		"fixed weights":     {flags + " --weights bo=2", team, "predicted without --weights"},
		"probabilities":     {flags + " --probabilities", team, "predicted without --probabilities"},
		"a retrained model": {flags, map[string]string{"ana": "1", "bo": "3"}, "bo had another model"},
		"a member has left": {flags, map[string]string{"ana": "1"}, "bo was asked about its rows"},
		"a new member":      {flags, map[string]string{"ana": "1", "bo": "2", "cy": "3"}, "without cy"},
	} {
		for _, isExternal := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", external ", isExternal), func(t *testing.T) {
				var isResumed atomic.Bool
				caucus := playNodeWith(t, api.Card{External: isExternal}, func(q api.Table) any {
					scored := sayYes(q).(api.ScoredTable)
					scored.Ensemble = &api.Ensemble{Thresholds: q.Threshold.Classes, Weights: q.Weights, Models: team}
					if isResumed.Load() {
						scored.Ensemble.Models = c.models
					} else if strings.Contains(q.CSV, "last") {
						return nil
					}
					return scored
				})
				putFile(t, "new.csv", "id,x\n"+strings.Repeat("7,a\n", 5999)+"7,last\n")
				putFile(t, "sample.csv", "id,sold\n"+strings.Repeat("7,no\n", 6000))
				const command = "consensus new.csv --like sample.csv --save out.csv"
				caucus(1, command+flags)
				corrected := strings.Replace(string(must.Value(os.ReadFile("out.csv"))), "7,yes", "7,no", 1500)
				putFile(t, "out.csv", corrected)

				isResumed.Store(true)
				if c.refusal != "" {
					if out := caucus(1, command+" --resume"+c.flags); !strings.Contains(out, c.refusal) {
						t.Error(out)
					}
					wantFile(t, "out.csv", corrected)
					return
				}
				caucus(0, command+" --resume"+c.flags)
				wantFile(t, "out.csv", "id,sold\n"+strings.Repeat("7,no\n", 1500)+strings.Repeat("7,yes\n", 4500))
				if files := must.Value(filepath.Glob("out*")); len(files) != 1 {
					t.Errorf("it leaves %v", files)
				}
			})
		}
	}
}
