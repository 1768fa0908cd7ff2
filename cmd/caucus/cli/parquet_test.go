package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parquet-go/parquet-go"

	"caucus/internal/must"
	"caucus/node/api"
)

// putParts writes parts/part.2.parquet and parts/part.10.parquet. Their column x counts from first.
func putParts(t *testing.T, first, rowsEach int) {
	os.Mkdir("parts", 0o700)
	for k, number := range []int{2, 10} {
		rows := make([]struct {
			X float32 `parquet:"x"`
		}, rowsEach)
		for i := range rows {
			rows[i].X = float32(first+k*rowsEach+i) + 0.5
		}
		must.NoError(t, parquet.WriteFile(fmt.Sprintf("parts/part.%d.parquet", number), rows))
	}
}

// failAtLastRow returns a node that fails once, on the third and last request for putParts(t, 0, 5300).
func failAtLastRow(requests *atomic.Int32) func(api.Table) any {
	var hasFailed atomic.Bool
	return func(q api.Table) any {
		requests.Add(1)
		if strings.Contains(q.CSV, "\n10599.5\n") && !hasFailed.Swap(true) {
			return nil
		}
		return sayYes(q)
	}
}

// resumedRequests counts the three requests of a failed run, one that rechecks the saved rows, and one for the rest.
const resumedRequests = 5

func TestParquetOutputResumes(t *testing.T) {
	const command = "consensus parts --save out.parquet"
	var requests atomic.Int32
	caucus := playNode(t, failAtLastRow(&requests))
	putParts(t, 0, 5300)
	caucus(1, command)
	caucus(1, command) // it needs --resume
	putParts(t, 1, 5300)
	if out := caucus(1, command+" --resume"); !strings.Contains(out, "at row 1: restore the input") {
		t.Error(out)
	}
	putParts(t, 0, 5300)
	caucus(0, command+" --resume")
	caucus(0, command+" --resume")
	caucus(1, command)
	putParts(t, 1, 5300)
	caucus(1, command+" --resume")

	type scored struct {
		X          float32 `parquet:"x"`
		Prediction string  `parquet:"prediction"`
	}
	rows := must.Value(parquet.ReadFile[scored]("out.parquet"))
	for i, row := range rows {
		if row != (scored{float32(i) + 0.5, "yes"}) {
			t.Fatalf("row %d is %v", i, row)
		}
	}
	if files := must.Value(filepath.Glob("out*")); len(rows) != 10600 || requests.Load() != resumedRequests || len(files) != 1 {
		t.Errorf("%d rows from %d requests, and the files %v", len(rows), requests.Load(), files)
	}
}

func TestResumeRefusesOutputThatItCannotVerify(t *testing.T) {
	const header, votes = "x,probability_no,probability_yes,prediction,agreement,ana\n", ",0.25,0.75,yes,1,yes\n"
	for name, c := range map[string]struct{ file, saved, cause string }{
		"CSV under the name of Parquet": {"out.parquet", header + "0.5" + votes, "it is no Parquet file"},
		"parts in another order":        {"out.csv", header + "1.5" + votes, "the rows of parts differ from those in out.csv, at line 2"},
		"other columns":                 {"out.csv", "index," + header, "out.csv was not made from parts"},
	} {
		t.Run(name, func(t *testing.T) {
			caucus := playNode(t, sayYes)
			putParts(t, 0, 1)
			putFile(t, c.file, c.saved)
			if out := caucus(1, "consensus parts --resume --save "+c.file); !strings.Contains(out, c.cause) {
				t.Error(out)
			}
			wantFile(t, c.file, c.saved)
		})
	}
}

func TestASubmissionWithoutIDsResumesOnlyInAKnownOrder(t *testing.T) {
	const command, old = "consensus parts --like sample.csv --save out.csv --resume", "id,sold\n1,no\n"
	var requests atomic.Int32
	caucus := playNode(t, failAtLastRow(&requests))
	putParts(t, 0, 5300)
	putFile(t, "sample.csv", old+"2,no\n")
	putFile(t, "out.csv", old)
	caucus(1, command)
	wantFile(t, "out.csv.old", old)
	caucus(0, command)
	rows := strings.Count(string(must.Value(os.ReadFile("out.csv"))), "yes")
	if files := must.Value(filepath.Glob("out*")); rows != 10600 || requests.Load() != resumedRequests || len(files) != 2 {
		t.Errorf("%d rows from %d requests, and the files %v", rows, requests.Load(), files)
	}
}

func TestSavingIntoPartitionedInputFolderWarns(t *testing.T) {
	for save, spoils := range map[string]bool{"parts/out.parquet": true, "parts/_out.parquet": false, "parts.csv": false} {
		t.Run(save, func(t *testing.T) {
			caucus := playNode(t, sayYes)
			putParts(t, 0, 1)
			if out := caucus(0, "consensus parts/ --save "+save); strings.Contains(out, "Move the output") != spoils {
				t.Error(out)
			}
		})
	}
}
