package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/xuri/excelize/v2"

	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node/api"
	"caucus/node/scoring/report"
)

// playNode answers with what the test says. It returns a function that runs a command against it in an empty folder,
// and returns all that was printed.
func playNode(t *testing.T, answer func(api.Table) any) func(code int, command string) string {
	return playNodeWith(t, api.Card{}, answer)
}

// playNodeWith is playNode for a node whose card has more than a name, a version and classes.
func playNodeWith(t *testing.T, card api.Card, answer func(api.Table) any) func(code int, command string) string {
	card.Name = "ana"
	card.Version = minNodeVersion
	card.Classes = []string{"no", "yes"}
	t.Chdir(t.TempDir())
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var reply any = card
		if r.URL.Path != "/card" {
			var q api.Table
			json.NewDecoder(r.Body).Decode(&q)
			if reply = answer(q); reply == nil {
				w.WriteHeader(http.StatusBadGateway)
			}
		}
		json.NewEncoder(w).Encode(reply)
	}))
	t.Cleanup(srv.Close)
	return func(code int, command string) string {
		t.Helper()
		cmd := exec.Command("caucus", strings.Fields(command+" --node "+srv.URL)...) // see TestMain
		cmd.Env = append(os.Environ(), "GORACE=atexit_sleep_ms=0")
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != code {
			t.Fatalf("%s: %v, want exit code %d\n%s", command, err, code, out)
		}
		return string(out)
	}
}

func putFile(t *testing.T, name, text string) {
	t.Helper()
	must.WriteFile(t, name, text)
}

func wantFile(t *testing.T, name, want string) {
	t.Helper()
	if got, err := os.ReadFile(name); string(got) != want {
		t.Errorf("%s has %d bytes, %.200q (%v), want %d, %.200q", name, len(got), got, err, len(want), want)
	}
}

func sayYes(q api.Table) any {
	header, rows, _ := strings.Cut(q.CSV, "\n")
	return api.ScoredTable{
		Header: header + ",probability_no,probability_yes,prediction,agreement,ana\n", Rows: strings.ReplaceAll(rows, "\n", ",0.25,0.75,yes,1,yes\n"),
		Members: []string{"ana"}, Labels: []string{"no", "yes"},
	}
}

func TestCheckFlagSavesLowConfidenceRows(t *testing.T) {
	const header, all, four, three = "x,prediction,agreement,a,b,c,d,e\n", "1,y,0.98,y,y,y,y,n\n", "2,y,0.8,y,y,y,y,n\n", "3,y,0.6,y,y,y,n,n\n"
	doubts := []api.Doubt{{Row: 0, Sure: 0.9}, {Row: 1, Sure: 0.5}}
	caucus := playNode(t, func(api.Table) any {
		return api.ScoredTable{Header: header, Rows: all + four + three, Members: strings.Split("abcde", ""), Doubts: doubts, Differ: 2}
	})
	putFile(t, "new.csv", "x\n1\n2\n3\n")
	out := caucus(0, "consensus new.csv --save out.csv --check")
	if !strings.Contains(out, "1 confident, 2 with low confidence") || !strings.Contains(out, "Hint: the self weight changes 2 of these 3 predictions") {
		t.Error(out)
	}
	wantFile(t, "out-to-check.csv", header+four+all)
}

func TestMembersThatMissAsManyRowsShareALine(t *testing.T) {
	caucus := playNode(t, func(api.Table) any {
		const rows = "1,y,1,y,y,y,\n2,y,1,y,,,\n"
		return api.ScoredTable{Header: "x,prediction,agreement,a,b,c,d\n", Rows: rows, Members: strings.Split("abcd", "")}
	})
	putFile(t, "new.csv", "x\n1\n2\n")
	out := caucus(0, "consensus new.csv --save out.csv")
	if !strings.Contains(out, "\nb and c did not vote on 1 row:") || !strings.Contains(out, "\nd did not vote on 2 rows:") {
		t.Error(out)
	}
}

func TestAllZeroSampleSubmissionHonoursProbabilitiesFlag(t *testing.T) {
	caucus := playNode(t, sayYes)
	putFile(t, "new.csv", "id,x\n7,1\n")
	for _, c := range []struct{ second, flag, want string }{
		{"0", "", "1"},
		{"0", "--probabilities", "0.75"},
		{"1", "--probabilities", "1"},
	} {
		putFile(t, "sample.csv", "id,sold\n7,0\n8,"+c.second+"\n")
		caucus(0, "consensus new.csv --like sample.csv --save out.csv "+c.flag)
		wantFile(t, "out.csv", "id,sold\n7,"+c.want+"\n")
		os.Remove("out.csv")
	}
}

func TestResumeWithSampleSubmission(t *testing.T) {
	var broken atomic.Bool
	var asked atomic.Int64
	caucus := playNode(t, func(q api.Table) any {
		asked.Add(int64(strings.Count(q.CSV, "\n") - 1))
		if strings.Contains(q.CSV, "\n10509,") && broken.Swap(false) || q.For != api.ForAnyone {
			return nil
		}
		return sayYes(q)
	})
	var rows strings.Builder
	for i := range 10510 {
		fmt.Fprintf(&rows, "%d,1\n", i)
	}
	putFile(t, "new.csv", "\ufeffid,x\n"+rows.String())
	putFile(t, "other.csv", "id,x\n7,1\n8,1\n")
	putFile(t, "sample.csv", "id,sold\n0,NO\n")
	for _, save := range []string{"out.csv", "out.xlsx"} {
		command := "consensus --like sample.csv --save " + save
		broken.Store(true)
		if out := caucus(1, command+" new.csv"); !strings.Contains(out, "10,000 rows. To continue") {
			t.Error(out)
		}
		caucus(1, command+" other.csv --resume")
		asked.Store(0)
		if caucus(0, command+" new.csv --resume"); asked.Swap(0) != 5000+510 || !state.Exists(save) || state.Exists(save+".part") {
			t.Errorf("%s was not finished by rechecking the first rows, and asking the rest", save)
		}
	}
	want := "\ufeffid,sold\n" + strings.ReplaceAll(rows.String(), ",1\n", ",YES\n")
	wantFile(t, "out.csv", want)
	for _, size := range []int{0, 10, 11, 15, 27} { // truncate the output, as a killed run would
		putFile(t, "out.csv", want[:size])
		caucus(0, "consensus new.csv --like sample.csv --save out.csv --resume")
		wantFile(t, "out.csv", want)
	}
	putFile(t, "out.csv", want[:27]+"\x00\x00") // as after a power cut
	caucus(0, "consensus new.csv --like sample.csv --save out.csv --resume")
	wantFile(t, "out.csv", want)
}

// All votes agree, so only the node knows which rows are to check.
func TestResumeKeepsLowConfidenceRows(t *testing.T) {
	var broken atomic.Bool
	caucus := playNode(t, func(q api.Table) any {
		if strings.Contains(q.CSV, "\n5009,") && broken.Swap(false) {
			return nil
		}
		scored := sayYes(q).(api.ScoredTable)
		scored.Doubts = []api.Doubt{}
		for i, line := range strings.Split(q.CSV, "\n")[1:] {
			if id, _, _ := strings.Cut(line, ","); slices.Contains([]string{"3", "70", "4999", "5005"}, id) {
				scored.Doubts = append(scored.Doubts, api.Doubt{Row: i, Sure: 1 / float64(len(id))})
			}
		}
		return scored
	})
	rows := "id,x\n"
	for i := range 5510 {
		rows += fmt.Sprintf("%d,1\n", i)
	}
	putFile(t, "new.csv", rows)
	for i, save := range []string{"out.csv", "out.xlsx"} {
		command := fmt.Sprintf("consensus new.csv --check --save %d-", i)
		caucus(0, command+"whole-"+save)
		want, err := os.ReadFile(fmt.Sprint(i, "-whole-out-to-check.csv"))
		if strings.Count(string(want), "\n") != 5 {
			t.Fatalf("%s: %s, %v; want four rows to check", save, want, err)
		}
		broken.Store(true)
		caucus(1, command+save)
		caucus(0, command+save+" --resume")
		wantFile(t, fmt.Sprint(i, "-out-to-check.csv"), string(want))
	}
	if left, _ := filepath.Glob("*.part"); left != nil {
		t.Errorf("%s is left", left)
	}
}

func TestWorkbook(t *testing.T) {
	caucus := playNode(t, sayYes)
	putFile(t, "new.csv", "zip,id,note,code,price,age\n12345,1234567890123456789,=1+1,12E3,2.50,3\n00700,2,b,1,14.5,\n")
	caucus(0, "consensus new.csv --save out.xlsx")
	book := must.Value(excelize.OpenFile("out.xlsx"))
	defer book.Close()
	var got []string
	for cell := range strings.FieldsSeq("A1 A2 A3 B2 C2 D2 E2 F2 F3 H2 I2 J2") {
		value, _ := book.GetCellValue("Sheet1", cell)
		if kind, _ := book.GetCellType("Sheet1", cell); kind == excelize.CellTypeInlineString {
			value = "'" + value
		}
		got = append(got, value)
	}
	if want := "'zip '12345 '00700 '1234567890123456789 '=1+1 '12E3 2.50 3  0.75 'yes 1"; strings.Join(got, " ") != want {
		t.Errorf("got %s, want %s, where ' means text", got, want)
	}
}

func TestCellsOfAWorkbook(t *testing.T) {
	caucus := playNode(t, sayYes)
	cases := []struct{ cell, shown, stored string }{ // text has no stored number
		{"2024-03-01", "2024-03-01", "45352"},
		{"2024-03-01 12:00:00", "2024-03-01 12:00:00", "45352.5"},
		{"06:00:00", "06:00:00", "0.25"},
		{"1850-03-01", "1850-03-01", ""},
		{"20%", "20%", "0.2"},
		{"1.25%", "1.25%", "0.0125"},
		{"3.10", "3.10", "3.1"},
		{"0.30000000000000004", "0.3", "0.3"},
		{"123456789012345.678", "123456789012345.678", ""},
		{"a\x07b", "a\ufffdb", ""},
	}
	header, row := "id", "1"
	for i, c := range cases {
		header, row = fmt.Sprint(header, ",c", i), row+","+c.cell
	}
	putFile(t, "new.csv", header+"\n"+row+"\n"+row+"\n")
	save := strings.Repeat("long", 55) + ".xlsx"
	if out := caucus(0, "consensus new.csv --save "+save); !strings.Contains(out, "line 2 has a control character") {
		t.Error(out)
	}
	book := must.Value(excelize.OpenFile(save))
	defer book.Close()
	for i, c := range cases {
		place := string(rune('B'+i)) + "2"
		shown, _ := book.GetCellValue("Sheet1", place)
		stored, _ := book.GetCellValue("Sheet1", place, excelize.Options{RawCellValue: true})
		if kind, _ := book.GetCellType("Sheet1", place); kind == excelize.CellTypeInlineString {
			stored = ""
		}
		if shown != c.shown || stored != c.stored {
			t.Errorf("%q is shown as %q and stored as %q, want %q and %q", c.cell, shown, stored, c.shown, c.stored)
		}
	}
	if info, _ := os.Stat(save); info.Mode()&0o111 != 0 {
		t.Error("the workbook is executable")
	}

	putFile(t, "new.csv", "id,note\n1,"+strings.Repeat("😀", 20000)+"\n")
	if out := caucus(1, "consensus new.csv --save out.xlsx"); !strings.Contains(out, "out.xlsx.part has all predictions") {
		t.Error(out)
	}
}

func TestPersonalisedAndGeneralPredictionsAreShown(t *testing.T) {
	anyone, votes := &api.Anyone{Text: "For anyone's, 0."}, []api.Vote{{Name: "bo", Outcome: api.OK, Label: "1", Weight: 0.9}}
	evaluation := api.Evaluation{
		Joint:  api.Score{Name: "together", Counted: 2, Accuracy: 1, Low: 0.34, High: 1},
		Anyone: &api.Score{Counted: 2, Accuracy: 0.5, Low: 0.09, High: 0.91},
	}
	report.AddCells(&evaluation)
	for _, c := range []struct {
		command, want string
		reply         any
	}{
		{"consensus 1", "1 For anyone's, 0. NAME PREDICTION bo 1", api.Consensus{Target: "Survived", Label: "1", Anyone: anyone, Votes: votes}},
		{"consensus 1", "1 For anyone's, 0. NAME PREDICTION WEIGHT bo 1 90% ensemble 1", api.Consensus{Prediction: new(1.0), Label: "1", Counted: 2, SelfWeight: 0.8, Anyone: anyone, Votes: votes}},
		{"consensus 1", "1 The members' predictions are close.", api.Consensus{Prediction: new(1.0), Label: "1", Counted: 2, Close: true}},
		{"weights", "Much. No labels.", api.Weights{Reason: "No labels.", Worth: api.Worth{Text: "Much."}}},
		{"evaluate new.csv", "NAME ACCURACY 95% CI ensemble 100% 34 to 100% ensemble (for anyone) 50% 9 to 91%", evaluation},
	} {
		caucus := playNode(t, func(api.Table) any { return c.reply })
		putFile(t, "new.csv", "x,y\n1,2\n")
		if got := strings.Join(strings.Fields(caucus(0, c.command)), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.command, got, c.want)
		}
	}
}

func TestALongReasonDoesNotWidenTheVoteTable(t *testing.T) {
	reason := strings.Repeat("long ", 30) + "reason"
	reply := api.Consensus{Label: "yes", Invited: 4, Counted: 2, Shares: map[string]float64{"yes": 0.85}, Votes: []api.Vote{
		{Name: "ana", Model: "knn", Outcome: api.OK, Label: "yes", Probabilities: map[string]float64{"yes": 0.9}, Weight: 0.75},
		{Name: "bo", Model: "svm", Outcome: api.Abstain, Reason: reason},
		{Name: "cy", Model: "flask", Outcome: api.OK, Label: "no", Weight: 0.25, Lacks: []string{"age"}},
		{Name: "di", Model: "svm", Outcome: api.Abstain, Reason: reason},
	}}
	want := `
  NAME       MODEL   PREDICTION    PROBABILITY   WEIGHT
  ana        knn     yes           90%           75%
  bo         svm     (abstained)
  cy         flask   no                          25%
  di         svm     (abstained)
  ensemble           yes           85%
Each of bo, di: abstained (` + reason + ")\ncy: voted without age\n"
	if got := playNode(t, func(api.Table) any { return reply })(0, "consensus 1"); !strings.HasSuffix(got, want) {
		t.Errorf("got %s", got)
	}
}

func TestPartitionedParquetFolderIsOneTable(t *testing.T) {
	caucus := playNode(t, sayYes)
	type row struct {
		X   int
		Ill string
	}
	must.NoError(t, os.Mkdir("parts", 0o700))
	for i, ill := range []string{"no", "yes"} {
		must.NoError(t, parquet.WriteFile(fmt.Sprintf("parts/part-%d.parquet", i), []row{{i, ill}}))
	}
	if out := caucus(0, "consensus parts"); !strings.Contains(out, "0,no,0.25,0.75,yes,1,yes\n1,yes,0.25") {
		t.Error(out)
	}
	if table, err := dataset.Open("parts", dataset.Options{}); err != nil || table.Len() != 2 {
		t.Error(err)
	}
}

func TestACutOffListOfMissingFeaturesIsNotShownAsComplete(t *testing.T) {
	reply := api.Consensus{Label: "yes", Invited: 2, Counted: 2, Shares: map[string]float64{"yes": 1}, Votes: []api.Vote{
		{Name: "ana", Outcome: api.OK, Label: "yes", Lacks: []string{"age", "sex"}},
		{Name: "bo", Outcome: api.OK, Label: "yes", Lacks: []string{"fare", "age", "sex"}},
	}}
	const want = "ana: voted without age, sex\nbo: voted without several features, such as fare\n"
	if got := playNode(t, func(api.Table) any { return reply })(0, "consensus 1"); !strings.HasSuffix(got, want) {
		t.Errorf("got %s", got)
	}
}
