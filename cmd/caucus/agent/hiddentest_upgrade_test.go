package agent_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// The teacher's own entry stands for any member's: only her key is stored.
func TestAnEditDuringAnUpgradeIsNoSubmission(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, lines, _ := resumeStoredTest(t, "0.7.0")
		out := teacher.handsOut()
		teacher.Stop()
		contest := filepath.Join(teacher.folder(), "contest")
		must.NoError(teacher.T, os.RemoveAll(contest))
		must.NoError(teacher.T, os.CopyFS(contest, os.DirFS("../../../tests/testdata/0.7.0/state/nodes/teacher/contest")))
		var fewer []string
		for i, line := range lines {
			if id, _, _ := strings.Cut(line, ","); i == 0 || i > 20 || strings.Contains(out, "\n"+id+",") {
				fewer = append(fewer, line)
			}
		}
		teacher.write("plants.csv", fewer)
		teacher.serve("--hand-out").shows("Training table: unchanged. Hidden test: ")
		time.Sleep(time.Minute)
		if mark := teacher.markOf(1, "teacher"); mark.Tries != 1 {
			t.Errorf("got %+v", mark)
		}
	})
}

// Release 0.7.0 wrote these files. It took the first row of the made-up table for the header.
func TestAHeaderlessTableOf070KeepsItsLeaderboard(t *testing.T) {
	const stored = "testdata/headerless-0.7.0/"
	simulation.Run(t, func(t *simulation.T) {
		teacher := newPerson(t, "teacher")
		read := func(name string) string {
			text, err := os.ReadFile(stored + name)
			must.NoError(teacher.T, err)
			return string(text)
		}
		file := teacher.write("table.csv", strings.Fields(read("table.csv")))
		teacher.serve("--data", file, "--label=1", "--drop=3.5", "--model=bayes", "--hand-out").Stop()
		contest := filepath.Join(teacher.folder(), "contest")
		must.NoError(teacher.T, os.RemoveAll(contest))
		must.NoError(teacher.T, os.CopyFS(contest, os.DirFS(stored+"contest")))
		for range 2 {
			if got := teacher.serve().handsOut(); got != "column1,column3,column4\n"+read("handed-out.csv") {
				t.Errorf("it hands out other rows:\n%s", got)
			}
			all := replyOf[[]api.Marks](teacher, "GET /marks", "")
			if len(all) != 1 || teacher.markOf(1, "ana").Figure != 0.9 {
				t.Errorf("got %+v", all)
			}
		}
	})
}
