package agent_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// handsOut returns what a student gets.
func (p *person) handsOut() string {
	p.Helper()
	t, err := hiddentest.FetchHandOut(p.Context(), p.Browser.Machine, p.link())
	must.NoError(p.T, err)
	return string(t.CSV)
}

// markOf returns the entry of a member in the marks of one test.
func (p *person) markOf(test int, name string) api.Entry {
	p.Helper()
	var all []api.Marks
	must.NoError(p.T, json.Unmarshal([]byte(strings.TrimPrefix(p.send("GET /marks", ""), "200 ")), &all))
	entries := all[test-1].Board.Entries
	i := slices.IndexFunc(entries, func(e api.Entry) bool { return e.Name == name })
	if i < 0 {
		p.Fatalf("%s has no mark: %+v", name, entries)
	}
	return entries[i]
}

// plants returns a header and 100 made-up rows.
func plants(firstID int) []string {
	lines, random := []string{"id,grower,height,water,blooms"}, rand.New(rand.NewPCG(uint64(firstID), 1))
	for id := firstID; id < firstID+100; id++ {
		height, blooms := random.IntN(9000), "no"
		if height+random.IntN(4000) > 6500 {
			blooms = "yes"
		}
		lines = append(lines, fmt.Sprintf("%d,grower %d,%d,%d,%s", id, id*7, height, random.IntN(20), blooms))
	}
	return lines
}

// lesson returns a teacher who hands out plants, and a student who has a mark.
func lesson(t *simulation.T) (teacher, ana *person) {
	teacher = newPerson(t, "teacher")
	teacher.serve("--data", teacher.write("plants.csv", plants(1)), "--drop", "grower", "--model", "bayes", "--hand-out")
	ana = newPerson(t, "ana").serve("--join", teacher.link().String(), "--model", "bayes")
	teacher.eventually("GET /board", `"name":"ana","model":"bayes","rank"`)
	return teacher, ana
}

func TestScoreIsRecomputedAfterTableEdits(t *testing.T) {
	simulation.Run(t, testScoreIsRecomputedAfterTableEdits)
}

func testScoreIsRecomputedAfterTableEdits(t *simulation.T) {
	teacher, ana := lesson(t)
	ana.has(ana.send("POST /leave", ""), "^200")
	teacher.eventually("GET /board", `"name":"ana"[^}]*"away":true`)
	first, out, all := teacher.markOf(1, "ana"), teacher.handsOut(), plants(1)
	isHidden := func(line string) bool { return !strings.Contains("\n"+out, "\n"+line[:strings.Index(line, ",")+1]) }
	sorted, fewer, flipped := slices.Clone(all), all[:1:1], slices.Clone(all)
	slices.Reverse(sorted[1:])
	for i, line := range all {
		if isHidden(line) {
			flipped[i] = strings.NewReplacer("yes", "no", "no", "yes").Replace(line)
		}
		if i > 0 && (i > 20 || isHidden(line)) {
			fewer = append(fewer, line)
		}
	}
	withoutOne := slices.Delete(slices.Clone(all), slices.IndexFunc(all, isHidden), slices.IndexFunc(all, isHidden)+1)
	right := first.Figure * 30
	for _, step := range []struct {
		name    string
		lines   []string
		figures []float64 // one of them
	}{
		{"sorted", sorted, []float64{first.Figure}},
		{"without some handed-out rows", fewer, []float64{first.Figure}},
		{"with the other answers", flipped, []float64{1 - first.Figure}},
		{"without a hidden row", withoutOne, []float64{right / 29, (right - 1) / 29}},
		{"as at first", all, []float64{first.Figure}},
	} {
		teacher.write("plants.csv", step.lines)
		now := teacher.serve("--hand-out").markOf(1, "ana")
		isNow := func(figure float64) bool { return fmt.Sprintf("%.6f", figure) == fmt.Sprintf("%.6f", now.Figure) }
		if !slices.ContainsFunc(step.figures, isNow) || now.Tries != 1 || (now.Note != "") != (step.name == "with the other answers") {
			t.Errorf("%s: %+v, want one of %v", step.name, now, step.figures)
		}
		teacher.has(teacher.send("GET /board", ""), `"name":"ana"`)
	}
	if teacher.handsOut() != out {
		t.Error("the first file hands out other rows now")
	}
}

func TestNewCompetitionNeedsConsentAndKeepsOldScores(t *testing.T) {
	simulation.Run(t, testNewCompetitionNeedsConsentAndKeepsOldScores)
}

func testNewCompetitionNeedsConsentAndKeepsOldScores(t *simulation.T) {
	teacher, ana := lesson(t)
	ana.Stop()
	marks := teacher.send("GET /marks/1.csv", "")
	question := fmt.Sprint(teacher.try("--new-contest"))
	teacher.has(question, "seen 30 of these in an earlier test", `--yes \w+$`)
	yes := question[strings.LastIndex(question, " ")+1:]
	teacher.serve("--new-contest", "--yes", yes)
	if board := teacher.send("GET /board", ""); strings.Contains(board, `"ana"`) {
		t.Errorf("the new board is %s", board)
	}
	teacher.has(fmt.Sprint(teacher.try("--new-contest", "--yes", yes)), "A new competition would begin") // the user repeats the command

	teacher.serve("--hand-out=false")
	teacher.has(teacher.send("GET /marks/1.csv", ""), regexp.QuoteMeta(marks))
	teacher.has(teacher.send("GET /marks/3.csv", ""), "^404")
	teacher.has(teacher.send("PATCH /settings", `{"hand-out":true}`), "^200")
	teacher.has(teacher.send("GET /board", ""), `"note":"handing out was off.*may have been trained on`)
	teacher.has(teacher.send("GET /marks/2.html", ""), "may have been trained on")
}

func TestRemovalDropsOnlyThatMemberFromLeaderboard(t *testing.T) {
	simulation.Run(t, testRemovalDropsOnlyThatMemberFromLeaderboard)
}

func testRemovalDropsOnlyThatMemberFromLeaderboard(t *simulation.T) {
	teacher, ana := lesson(t)
	ana.has(ana.send("POST /leave", ""), "^200")
	bo := newPerson(t, "bo").serve("--join", teacher.link().String(), "--model", "bayes")
	teacher.eventually("GET /board", `"name":"bo","model":"bayes","rank"`)
	bo.Stop()
	teacher.has(teacher.send("POST /members/bo/remove", ""), "^200") // the team gets a new token
	if board := teacher.serve().send("GET /board", ""); !strings.Contains(board, `"ana"`) || strings.Contains(board, `"bo"`) {
		t.Errorf("the board is %s", board)
	}
	teacher.has(teacher.send("GET /marks/1.csv", ""), `\n,bo,bayes,,1,it was removed from the team; its score was \d`)
	teacher.serve("--drop", "grower,water", "--hand-out")
	teacher.has(teacher.send("GET /marks/1.csv", ""), `\n,bo,bayes,,1,it was removed from the team; .*had the column water`)
}

func TestFailedOrUnconfirmedChangeHandsOutNoNewData(t *testing.T) {
	simulation.Run(t, testFailedOrUnconfirmedChangeHandsOutNoNewData)
}

func testFailedOrUnconfirmedChangeHandsOutNoNewData(t *simulation.T) {
	teacher, ana := lesson(t)
	out := teacher.handsOut()
	teacher.has(teacher.send("PUT /files/more.csv", strings.Join(append(plants(1), plants(101)[1:]...), "\n")), "^200")

	// The class asks for the table while a change fails: at a link that leads to no node, and at its last write.
	class, got := teacher.link(), make(chan string, 100)
	var asking sync.WaitGroup
	ask := func() {
		asking.Go(func() {
			if table, err := hiddentest.FetchHandOut(t.Context(), ana.Browser.Machine, class); err == nil {
				got <- string(table.CSV)
			}
		})
	}
	nobody := t.Local.Serve(fmt.Sprint(t.Local.Address(), ":80"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { ask(); http.NotFound(w, r) }))
	const change = `{"data":"more.csv","drop":["grower"],"hand-out":true`
	dead := identity.Link{URL: nobody, Token: new(identity.NewToken())}
	teacher.has(teacher.send("PATCH /settings?confirm=true", change+`,"join":"`+dead.String()+`"}`), "^400")
	teacher.beforeWrite.Store(new(func(path string) error {
		if filepath.Ext(path) != ".next" {
			return nil
		}
		ask()
		teacher.send("GET /healthz", "") // the new node answers by now
		return errors.New("the disk is full")
	}))
	teacher.has(teacher.send("PATCH /settings", change+"}"), "^400", "the disk is full")
	teacher.beforeWrite.Store(nil)
	asking.Wait()
	got <- teacher.handsOut()
	close(got)
	for table := range got {
		if table != out {
			t.Fatalf("after a change that has failed, the class has %d lines", strings.Count(table, "\n"))
		}
	}

	teacher.has(teacher.send("PATCH /settings", `{"data":"more.csv","drop":[]}`), "^200")
	teacher.has(teacher.send("PATCH /settings?confirm=true", `{"hand-out":true}`), "^409", "the column grower")
	teacher.has(teacher.send("PATCH /settings?confirm=true", `{"hand-out":true}`), "^200")
	teacher.has(teacher.handsOut(), "^id,grower,")
}

func TestLendingWaitsUntilTrainingRowsAreRecorded(t *testing.T) {
	simulation.Run(t, testLendingWaitsUntilTrainingRowsAreRecorded)
}

func testLendingWaitsUntilTrainingRowsAreRecorded(t *simulation.T) {
	teacher, ana := lesson(t)
	copies := func() int {
		files, _ := os.ReadDir(filepath.Join(ana.folder(), "lent")) // a missing folder means no copies
		return len(files)
	}
	teacher.Stop()
	early := -1
	teacher.disk = func(path string, data []byte) error {
		if filepath.Ext(path) == ".next" {
			time.Sleep(20 * time.Second)
			early = copies()
		}
		return state.Replace(path, data)
	}
	teacher.serve("--hand-out=false", "--lend", "--yes=all", "--test", teacher.write("test.csv", plants(500)))
	if time.Sleep(time.Minute); early != 0 || copies() != 1 {
		t.Errorf("ana had %d copies before the contest was written, and has %d now. Want 0 and 1", early, copies())
	}
}

func TestNodeRestartsAfterCrashAtEachSettingsWrite(t *testing.T) {
	simulation.Run(t, testNodeRestartsAfterCrashAtEachSettingsWrite)
}

func testNodeRestartsAfterCrashAtEachSettingsWrite(t *simulation.T) {
	teacher := newPerson(t, "teacher")
	var mu sync.Mutex
	var copies []string // snapshots of the state folder after each write
	var isWatching bool
	teacher.disk = func(path string, data []byte) error {
		mu.Lock()
		defer mu.Unlock()
		err := os.WriteFile(path, data, 0o600)
		if name := filepath.Base(path); isWatching && (name == "serve.yaml" || name == "found.json" || filepath.Ext(name) == ".next") {
			copies = append(copies, t.TempDir())
			_ = os.CopyFS(copies[len(copies)-1], os.DirFS(teacher.Home)) // the start finds out if a file is missing
		}
		return err
	}
	teacher.serve("--data", teacher.write("a.csv", plants(1)), "--model", "bayes", "--hand-out")
	old := regexp.MustCompile(`grower[ \d]*,`).ReplaceAllString(teacher.handsOut(), "") // --drop is saved first
	teacher.Stop()
	isWatching = true
	teacher.serve("--data", teacher.write("b.csv", plants(500)), "--drop", "grower", "--hand-out", "--yes", "all")
	next := teacher.handsOut()
	teacher.serve("--hand-out=false").Stop()
	for i, want := range []string{old, next, next, next, "", "", "", ""} { // so is --hand-out=false
		killed := newPerson(t, "teacher")
		killed.Home = copies[i]
		if killed.serve(); want != "" && killed.handsOut() != want {
			t.Errorf("after write %d, it hands out another table", i)
		}
		killed.Stop()
	}
}

// resumeStoredTest starts the teacher that a release has stored, and checks that her table and scores are as they were.
// It returns the lines of her table, and the saved scores.
func resumeStoredTest(t *simulation.T, release string) (teacher *person, lines []string, scores string) {
	teacher, lines = resumeStored(t, release, "teacher", "plants.csv")
	read := func(name string) string { return teacher.readStored(release, name) }
	if teacher.handsOut() != read("handed-out.csv") {
		t.Error("it hands out other rows")
	}
	teacher.has(teacher.send("GET /report.csv", ""), "^200 "+regexp.QuoteMeta(read("marks.csv"))+"$")
	return teacher, lines, read("marks.csv")
}

func TestCompetitionOfEarlierReleaseResumes(t *testing.T) {
	for _, release := range []string{"0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0"} {
		simulation.RunCase(t, release, func(t *simulation.T) {
			teacher, lines, scores := resumeStoredTest(t, release)
			teacher.has(fmt.Sprint(teacher.try("--drop=")), "the column grower")
			slices.Reverse(lines[1:])
			teacher.write("plants.csv", lines)
			teacher.has(teacher.serve().send("GET /report.csv", ""), regexp.QuoteMeta(scores))
		})
	}
}

func TestCompetitionOfRelease060Resumes(t *testing.T) {
	simulation.Run(t, testCompetitionOfRelease060Resumes)
}

func testCompetitionOfRelease060Resumes(t *simulation.T) {
	teacher, lines, scores := resumeStoredTest(t, "0.6.0")
	teacher.has(teacher.send("GET /marks/1.csv", "")+teacher.send("GET /marks/2.csv", ""), `ana,bayes,0\.722222`)
	teacher.has(fmt.Sprint(teacher.try("--drop=")), "the column grower")

	slices.Reverse(lines[1:])
	teacher.write("plants.csv", lines)
	teacher.has(teacher.serve().send("GET /report.csv", ""), regexp.QuoteMeta(scores))
	teacher.write("plants.csv", lines[:100]) // 0.6.0 has kept no votes to mark again
	teacher.has(teacher.serve().send("GET /report.csv", ""), `ben,bayes,0\.791667,1,"outdated score`)
}

func TestScoresCSVIncludesLatestSubmission(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		t.Delay(teacher.Host, ana.Host, 200*time.Millisecond)
		ana.serve("--model", "tree")
		teacher.eventually("GET /members", `"model":"tree"`) // her answers to the test are still on their way
		teacher.has(teacher.send("GET /marks/1.csv", ""), "ana,tree,")
	})
}

func TestNullLeaderboardFileIsTreatedAsEmpty(t *testing.T) {
	simulation.Run(t, testNullLeaderboardFileIsTreatedAsEmpty)
}

func testNullLeaderboardFileIsTreatedAsEmpty(t *simulation.T) {
	teacher := newPerson(t, "teacher")
	teacher.serve("--data", teacher.write("a.csv", plants(1)), "--model", "bayes", "--hand-out").markOf(1, "teacher")
	teacher.Stop()
	boards, _ := filepath.Glob(filepath.Join(teacher.folder(), split.Dir, "board-*.json"))
	must.WriteFile(teacher.T, boards[0], "null")
	teacher.serve().markOf(1, "teacher")
}

func TestEditedTestFileKeepsLeaderboardAndStaysWithheld(t *testing.T) {
	simulation.Run(t, testEditedTestFileKeepsLeaderboardAndStaysWithheld)
}

func testEditedTestFileKeepsLeaderboardAndStaysWithheld(t *simulation.T) {
	teacher, test := newPerson(t, "teacher"), plants(500)
	teacher.serve("--data", teacher.write("a.csv", plants(1)), "--model", "bayes", "--test", teacher.write("test.csv", test))
	first := teacher.markOf(1, "teacher")
	for i, line := range test {
		test[i] = strings.NewReplacer(",yes", ",no", ",no", ",yes").Replace(line)
	}
	slices.Reverse(test[1:])
	teacher.write("test.csv", test)
	if now := teacher.serve().markOf(1, "teacher"); now.Tries != 1 || int(100*(now.Figure+first.Figure)+0.5) != 100 {
		t.Errorf("first %+v, and with the other answers %+v", first, now)
	}
	teacher.write("a.csv", append(plants(1), test[1:]...))
	teacher.has(fmt.Sprint(teacher.try("--hand-out", "--test", teacher.write("next.csv", plants(900)))), "100 rows withheld for an earlier test")
}

func TestHiddenTestIsSplitByTimeOnlyIfTargetDrifts(t *testing.T) {
	simulation.Run(t, testHiddenTestIsSplitByTimeOnlyIfTargetDrifts)
}

func testHiddenTestIsSplitByTimeOnlyIfTargetDrifts(t *simulation.T) {
	for trend, want := range map[int]bool{0: false, 1: true} {
		lines, random := []string{"day,wait,loaves"}, rand.New(rand.NewPCG(1, 2))
		for day := range 200 {
			wait := random.Float64() * 20
			lines = append(lines, fmt.Sprintf("%s,%.1f,%.1f", time.Date(2021, 1, 1+day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly), wait, wait+float64(trend*day)+random.Float64()))
		}
		teacher := newPerson(t, "teacher")
		out := teacher.serve("--data", teacher.write("a.csv", lines), "--model", "tree", "--hand-out").handsOut()
		if isOldest := out == strings.Join(lines[:141], "\n")+"\n"; isOldest != want || strings.Contains(teacher.Terminal(), "has the newest rows") != want {
			t.Errorf("with a trend of %d: %s", trend, teacher.Terminal())
		}
	}
}

func TestHandingOutUnrecognisedRowsNeedsConsent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, _ := lesson(t)
		first := teacher.handsOut()
		edited := replaced(plants(1), `^(\d*[0-2],grower \d+,\d+)`, "900${1}0")
		teacher.want(200, "", "PUT /files/edited.csv", edited[0])
		const change = `{"data":"edited.csv","drop":["grower"],"hand-out":true}`
		teacher.want(409, "30 rows that Caucus does not recognise", "PATCH /settings", change)
		if teacher.handsOut() != first {
			t.Error("the table has changed before the answer")
		}
		teacher.want(200, "", "PATCH /settings?confirm=true", change)
	})
}

// replaced returns the lines with each match of a pattern replaced.
func replaced(lines []string, pattern, with string) []string {
	return []string{regexp.MustCompile("(?m)"+pattern).ReplaceAllString(strings.Join(lines, "\n"), with)}
}
