package tests

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// These words are only in the labelled rows of the folders in testdata/*/restricted.
const (
	sharedWord  = "orchard"
	localWord   = "hideout" // in the rows that were labelled under --here
	droppedWord = "visitor" // in the column of --drop
)

// A restrictedNode is stored by each release from since on.
type restrictedNode struct {
	name, since   string
	shared, local int      // labelled rows
	flags         []string // what a start needs besides the name
}

var restrictedNodes = []restrictedNode{
	{name: "mona", since: "0.1.0", shared: 4},
	{name: "rita", since: "0.4.0", local: 4},
	{name: "hera", since: "0.4.0", local: 4},
	{name: "nora", since: "0.4.0", local: 4, flags: []string{"--label", "queen", "--drop", "keeper", "--model", "tree"}},
	{name: "mia", since: "0.9.0", shared: 4, local: 4},
}

// restoreRestricted gives a new owner one of the restricted nodes, and all tables that these use.
func restoreRestricted(t *simulation.T, version, name string) *owner {
	o := newOwner(t, name, "0.11.0/hives.csv", "0.11.0/visits.csv")
	o.write("new.csv", must.Value(os.ReadFile(testdata("0.11.0/new-hives.csv"))))
	return o.restore(version + "/restricted/" + name)
}

func (n restrictedNode) args(o *owner, more ...string) []string {
	args := slices.Concat([]string{"--name", n.name}, n.flags, more)
	if n.flags != nil { // a notebook has saved no table
		args = append(args, "--data", o.path("hives.csv"))
	}
	return args
}

// newTeammate starts bo, who asks for all labelled rows of o.
func newTeammate(t *simulation.T, o *owner) *owner {
	bo := newOwner(t, "bo", "0.11.0/hives.csv")
	flags := []string{"--name", "bo", "--label", "queen", "--drop", "keeper", "--model", "bayes", "--labels-from", "members"}
	return bo.serve(append(flags, "--data", bo.path("hives.csv"), "--join", o.joinLink())...)
}

// sentTo waits until a teammate votes and has so many labelled rows. It returns what has left since the last call or start.
func (o *owner) sentTo(teammate *owner, rows int) string {
	o.Helper()
	teammate.awaitVotes(2, "mass=36&site=forest&frames=9")
	await(teammate, "/labels", func(l api.Labels) bool { return l.Used >= rows })
	time.Sleep(20 * time.Second) // simulated: further rows would follow by now
	o.text("GET /weights")       // this has the members vote on the labelled rows
	if got := get[api.Labels](teammate, "/labels"); got.Used != rows {
		o.Errorf("the teammate has %d labelled rows, want %d", got.Used, rows)
	}
	return string(bytes.Join(o.Program.Sent(), nil))
}

func (o *owner) lacks(sent string, words ...string) {
	o.Helper()
	for _, word := range words {
		if strings.Contains(sent, word) {
			o.Errorf("%q has left the machine", word)
		}
	}
}

// Up to 0.8.0, a row does not say whether it is local. Only the folder does, and the first start can change that.
func TestStoredLocalRowsAndDroppedColumnsNeverLeave(t *testing.T) {
	for _, n := range restrictedNodes {
		for _, version := range versionsFrom(n.since) {
			for _, starts := range [][]string{{"--nearby", "--here=false"}, {"--here=false", "--nearby"}} { // --nearby is the default
				simulation.RunCase(t, fmt.Sprint(version, " ", n.name, starts), func(t *simulation.T) {
					n.checkStarts(t, version, starts)
				})
			}
		}
	}
}

func (n restrictedNode) checkStarts(t *simulation.T, version string, starts []string) {
	local := localWord
	// Her folder looks like that of a node with CAUCUS_HERE, and the flag suggests that it was one.
	mayHaveBeenLocal := n.name == "mona" && starts[0] == "--here=false"
	if mayHaveBeenLocal && slices.Contains([]string{"0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"}, version) {
		n.local = n.shared
		n.shared = 0
		local = sharedWord
	}
	o := restoreRestricted(t, version, n.name)
	var bo *owner
	var sent string
	for _, flag := range starts {
		o.serve(n.args(o, flag)...)
		if bo == nil {
			bo = newTeammate(t, o)
		}
		sent += o.sentTo(bo, n.shared)
		o.lacks(sent, local, droppedWord)
	}
	if got := get[api.Labels](o, "/labels"); got.Used != n.shared+n.local || got.Withheld != n.local {
		t.Errorf("she has %+v, want %d shared and %d local rows", got, n.shared, n.local)
	}
	if n.shared > 0 {
		o.has(sent, sharedWord)
	}
	if n.local > 0 { // with her consent they leave, so the record would have shown them
		o.text("POST /labels/share")
		sent = o.sentTo(bo, n.shared+n.local)
		o.has(sent, local)
		o.lacks(sent, droppedWord)
	}
}

func TestStoredLocalRowsSurviveAFailedFirstStart(t *testing.T) {
	failures := map[string]func(o *owner, args []string){
		"a wrong flag": func(o *owner, args []string) {
			o.has(fmt.Sprint(o.Serve(append(args, "--label", "nothing")...)), "nothing")
		},
		"a full disk": func(o *owner, args []string) {
			o.FillDisk(true)
			if o.Serve(args...) == nil {
				o.Error("it runs without --here, but cannot have saved which rows are local")
			}
			o.FillDisk(false)
		},
	}
	for _, n := range restrictedNodes[1:4] {
		for name, fail := range failures {
			simulation.RunCase(t, n.name+" after "+name, func(t *simulation.T) {
				o := restoreRestricted(t, "0.8.0", n.name)
				fail(o, n.args(o, "--here=false"))
				n.checkWithheld(o)
			})
		}
	}
}

// Mona's folder does not show whether she had CAUCUS_HERE beside --members-only.
func TestFailedStartDoesNotDecideThatStoredRowsAreShared(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		mona := restrictedNodes[0]
		o := restoreRestricted(t, "0.8.0", mona.name)
		o.has(fmt.Sprint(o.Serve(mona.args(o, "--label", "nothing")...)), "nothing")
		mona.local = mona.shared
		mona.checkWithheld(o)
	})
}

func TestStoredLocalRowsSurviveACrashAtEachWrite(t *testing.T) {
	for _, n := range restrictedNodes[1:4] {
		simulation.RunCase(t, n.name, func(t *simulation.T) {
			for write := 1; ; write++ {
				o := restoreRestricted(t, "0.4.0", n.name)
				o.CrashAtWrite(write)
				err := o.Serve(n.args(o, "--here=false")...)
				o.CrashAtWrite(0)
				n.checkWithheld(o)
				o.Stop()
				if !errors.Is(err, laptop.ErrKilled) {
					o.check(err)
					return
				}
			}
		})
	}
}

func (n restrictedNode) checkWithheld(o *owner) {
	o.Helper()
	if got := get[api.Labels](o.serve(n.args(o, "--here=false")...), "/labels"); got.Used != n.local || got.Withheld != n.local {
		o.Errorf("she has %+v, want %d local rows", got, n.local)
	}
}

// savedRestrictions returns patterns for GET /settings, with what mona or rita has saved in a release.
func savedRestrictions(version, name string) []string {
	patterns := []string{`"drop":\["keeper"\]`}
	if caucus.CompareVersions(version, "0.2.0") >= 0 {
		patterns = append(patterns, `"groups":8`)
	}
	if caucus.CompareVersions(version, "0.4.0") >= 0 {
		patterns = append(patterns, `"members-only":true`)
	}
	if name == "rita" {
		patterns = append(patterns, `"here":true`)
	}
	return patterns
}

// forSavedRestrictions runs a test for each stored node that has saved its restrictions as settings.
func forSavedRestrictions(t *testing.T, test func(o *owner, name string, restrictions []string)) {
	for _, n := range restrictedNodes[:2] {
		for _, version := range versionsFrom(n.since) {
			simulation.RunCase(t, version+" "+n.name, func(t *simulation.T) {
				test(restoreRestricted(t, version, n.name), n.name, savedRestrictions(version, n.name))
			})
		}
	}
}

func TestStoredRestrictionsLast(t *testing.T) {
	forSavedRestrictions(t, func(o *owner, _ string, restrictions []string) {
		for range 2 { // the second start reads what this release has written
			o.has(o.serve().text("GET /settings"), restrictions...)
		}
	})
}

func TestUnopenedFolderRestrictsANewNodeWithItsTable(t *testing.T) {
	forSavedRestrictions(t, func(o *owner, name string, restrictions []string) {
		defer o.watch(name)()
		o.serve("--name", "other", "--data", o.path("hives.csv"), "--label", "queen", "--model", "tree")
		o.has(o.text("GET /settings"), restrictions...)
	})
}

func TestUnopenedFolderRestrictsAnExportWithItsNameOrTable(t *testing.T) {
	forSavedRestrictions(t, func(o *owner, name string, restrictions []string) {
		defer o.watch(name)()
		for exported, table := range map[string]string{name: "visits.csv", "other": "hives.csv"} {
			var screen strings.Builder
			_, err := o.ExportShowing(&screen, exported, o.path(table), "--label", "queen", "--model", "tree")
			o.check(err)
			flags := []string{"--drop keeper", "--groups 8", "--members-only"} // --here says nothing about a file
			o.has(screen.String(), flags[:min(len(restrictions), len(flags))]...)
		}
	})
}

func TestUnopenedFolderOfANotebookRestrictsAnExportWithItsName(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		o := newOwner(t, "nora", "0.11.0/hives.csv").restore("0.10.0/state/nodes/nora")
		defer o.watch("nora")()
		var screen strings.Builder
		_, err := o.ExportShowing(&screen, "nora", o.path("hives.csv"), "--label", "queen", "--model", "tree")
		o.check(err)
		o.has(screen.String(), "--drop keeper", "--groups 8", "--members-only")
	})
}

func TestStoredInterruptedStartKeepsItsRestrictions(t *testing.T) {
	for _, name := range []string{"ivy", "other"} { // the other node only has her table
		simulation.RunCase(t, name, func(t *simulation.T) {
			o := newOwner(t, "ivy").restore("0.11.0/state/nodes/ivy")
			o.write("slow.csv", must.Value(os.ReadFile(testdata("0.11.0/hives.csv"))))
			for range 2 {
				o.serve("--name", name, "--data", o.path("slow.csv"), "--label", "queen", "--model", "tree")
				o.has(o.text("GET /settings"), `"drop":\["keeper","frames"\]`, `"groups":9`, `"here":true`, `"members-only":true`, `"lend":false`)
			}
		})
	}
}

func TestStoredLenderOfPredictionsKeepsHerModel(t *testing.T) {
	for _, version := range versionsFrom("0.7.0") {
		simulation.RunCase(t, version, func(t *simulation.T) {
			alma := restoreRestricted(t, version, "alma").serve().serve()
			bo := newTeammate(t, alma)
			bo.awaitVotes(2, "here=true&mass=16.2&site=meadow&frames=4.59") // a row of her --answers
			if c := get[api.Consensus](bo, "/consensus?wait=all&here=true&mass=36&site=forest&frames=9"); c.Counted != 1 {
				t.Errorf("her model has left: %+v", c.Votes)
			}
		})
	}
}

// restoreOrganiser gives a new owner the teacher, who has handed out plants.csv, or the examiner, who has a --test file.
// It returns the table that has the hidden rows.
func restoreOrganiser(t *simulation.T, version, name string) (o *owner, hidden string) {
	o = newOwner(t, name, version+"/plants.csv")
	if name == "teacher" {
		o.restore(version + "/state/nodes/teacher")
		settings := "nodes/teacher/serve.yaml"
		text := string(must.Value(os.ReadFile(o.path(settings)))) // most have the table's name without a folder
		o.write(settings, []byte(strings.Replace(text, "data: plants.csv", "data: "+o.path("plants.csv"), 1)))
		return o, o.path("plants.csv")
	}
	lines := slices.Collect(bytes.Lines(must.Value(os.ReadFile(testdata("0.11.0/plants.csv")))))
	o.write("course.csv", bytes.Join(lines[:81], nil))
	o.write("exam.csv", bytes.Join(slices.Concat(lines[:1], lines[81:]), nil))
	return o.restore(version + "/restricted/examiner"), o.path("exam.csv")
}

func TestHiddenRowsOfAnUnopenedFolderAreNotExported(t *testing.T) {
	for _, version := range versionsFrom("0.6.0") {
		for _, name := range []string{"teacher", "examiner"} {
			simulation.RunCase(t, version+" "+name, func(t *simulation.T) {
				o, hidden := restoreOrganiser(t, version, name)
				defer o.watch(name)()
				o.write("copy.csv", must.Value(os.ReadFile(hidden)))
				flags := []string{"--label", "blooms", "--drop", "grower", "--model", "tree"}
				for _, table := range []string{hidden, o.path("copy.csv")} {
					_, err := o.Export("other", append(flags, table)...)
					o.has(fmt.Sprint(err), "nothing is lent or exported.*"+name)
				}
				o.serve(append(flags, o.path("copy.csv"), "--name", "other", "--lend")...)
				if _, err := o.API().Pack(t.Context()); err == nil {
					t.Error("another node packs a model of the hidden rows")
				}
				if name == "teacher" { // the students have these rows anyway
					_, err := o.Export("other", testdata(version, "handed-out.csv"), "--label", "blooms", "--model", "tree")
					o.check(err)
				}
			})
		}
	}
}

func TestStoredTestFileKeepsItsLeaderboard(t *testing.T) {
	for _, version := range versionsFrom("0.6.0") {
		simulation.RunCase(t, version, func(t *simulation.T) {
			o, _ := restoreOrganiser(t, version, "examiner")
			for range 2 {
				if got, want := o.serve().text("GET /report.csv"), must.Value(os.ReadFile(testdata(version, "exam-marks.csv"))); got != string(want) {
					t.Errorf("got\n%swant\n%s", got, want)
				}
			}
		})
	}
}
