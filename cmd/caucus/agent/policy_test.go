//go:build full

package agent_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/tests/simulation"
)

// The notebook as a source is in python/tests/test_export_policy.py.

const droppedMarker = "Quillfeather"

var (
	rowMarker  = regexp.MustCompile(`marker-\d+-x`)
	base64Text = regexp.MustCompile(`[A-Za-z0-9+/]{40,}`)
	yesCode    = regexp.MustCompile(`--yes \w+`)
)

// yesTo returns the flag that agrees to the question in a text.
func yesTo(text string) string { return strings.Replace(yesCode.FindString(text), " ", "=", 1) }

// markedPlants returns a table with droppedMarker in the column doctor, and a rowMarker in every eighth row.
func markedPlants() []string {
	lines := plants(1)
	lines[0] = "doctor,soil," + lines[0]
	for i := 1; i < len(lines); i++ {
		soil := []string{"clay", "sand", "peat"}[i%3]
		if i%8 == 0 {
			soil = fmt.Sprintf("marker-%d-x", i)
		}
		lines[i] = []string{droppedMarker, "Smith"}[i%2] + "," + soil + "," + lines[i]
	}
	return lines
}

// decoded returns data, followed by the content of all gzip streams and base64 texts in it, at any depth.
func decoded(data []byte) []byte {
	all := slices.Clone(data)
	for i := range data {
		if !bytes.HasPrefix(data[i:], []byte("\x1f\x8b\x08")) {
			continue
		}
		if z, err := gzip.NewReader(bytes.NewReader(data[i:])); err == nil {
			content, _ := io.ReadAll(z) // other data may follow the stream
			all = append(all, decoded(content)...)
		}
	}
	for _, text := range base64Text.FindAll(data, -1) {
		content, _ := base64.RawStdEncoding.AppendDecode(nil, text)
		all = append(all, decoded(content)...)
	}
	return all
}

// trainFile saves what "caucus train" makes of a table.
func (p *person) trainFile(table string) string {
	t, err := dataset.Open(table, dataset.Options{})
	must.NoError(p.T, err)
	m, err := train.New(p.Context(), t, train.Options{Kind: "tree"})
	must.NoError(p.T, err)
	var file bytes.Buffer
	must.NoError(p.T, m.Save(&file))
	must.WriteFile(p.T, p.path("m.caucus"), file.Bytes())
	return p.path("m.caucus")
}

func (p *person) gainTeammate(t *simulation.T) *person {
	mate := newPerson(t, "mate")
	mate.serve(mate.garden(2), "--model=tree", "--join", p.link().String())
	time.Sleep(time.Minute)
	return mate
}

// waysOut tries every way in which a model leaves, and returns the decoded bytes of each. A refusal has none.
func (p *person) waysOut(t *simulation.T, exportArgs ...string) map[string][]byte {
	mate := p.gainTeammate(t)
	mate.Stop()
	out, folder := map[string][]byte{}, os.DirFS(mate.folder())
	must.NoError(p.T, fs.WalkDir(folder, ".", func(path string, _ fs.DirEntry, err error) error {
		content, _ := fs.ReadFile(folder, path) // fails for a folder
		out["lend"] = append(out["lend"], content...)
		return err
	}))
	out["save"] = []byte(p.send("GET /export", ""))
	out["pack"] = []byte(p.send("GET /pack", ""))
	out["export"], _ = p.Export("x", exportArgs...)
	asked := p.write("asked.csv", []string{"height,water", "8000,5"})
	out["answers"], _ = p.Export("x", append(exportArgs, "--answers", asked)...)
	for way, data := range out {
		out[way] = decoded(data)
	}
	return out
}

// forEachSource runs a test with the arguments that name each source of a model. The control must find the marker.
func forEachSource(t *testing.T, test func(t *simulation.T, p *person, args []string, isUpload, isControl bool)) {
	for _, source := range []string{"table", "upload", "model file", "model file and table"} {
		for _, isControl := range []bool{false, true} {
			simulation.RunCase(t, fmt.Sprint(source, " control=", isControl), func(t *simulation.T) {
				p := newPerson(t, "ana")
				table := p.write("t.csv", markedPlants())
				args := []string{table, "--model=tree"}
				switch source {
				case "upload":
					p.serve().want(200, "", "PUT /files/t.csv", strings.Join(markedPlants(), "\n")+"\n")
				case "model file":
					args = []string{p.trainFile(table)}
				case "model file and table":
					args = []string{p.trainFile(table), "--data", table}
				}
				test(t, p, args, source == "upload", isControl)
			})
		}
	}
}

func TestDroppedColumnLeaksThroughNoExportPath(t *testing.T) {
	forEachSource(t, func(t *simulation.T, p *person, args []string, isUpload, isControl bool) {
		drop := "doctor"
		if isControl {
			drop = "grower"
		}
		if isUpload {
			p.want(200, "", "PATCH /settings", `{"data":"t.csv","model":"tree","lend":true,"drop":["`+drop+`"]}`)
		} else {
			p.serve(append(args, "--lend", "--drop", drop)...)
		}
		out := p.waysOut(t, args...)
		out["card"] = []byte(p.send("GET /card?told", ""))
		out["privacy report"] = []byte(p.send("GET /privacy", ""))
		for way, data := range out {
			if found := bytes.Contains(data, []byte(droppedMarker)); found != isControl {
				t.Errorf("%s has the marker: %v", way, found)
			}
		}
		if out["answers"] == nil {
			t.Error("the predictions are refused, although they have no dropped value")
		}
	})
}

func TestASecondNodeStartsButLendsNoHiddenRows(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, _ := lesson(t)
		handedOut := teacher.write("out.csv", []string{teacher.handsOut()})
		teacher.export("a.caucus", handedOut, "--model=tree")
		teacher.export("a.caucus", teacher.trainFile(handedOut))
		teacher.start("--name=second", teacher.path("plants.csv"), "--model=tree", "--lend").want(409, "", "GET /export", "")
		teacher.start("--name=second", yesTo(teacher.Terminal()))
		teacher.start("--name=second").want(200, "", "GET /export", "")
	})
}

const unchecked = "could not be checked against the hidden test of your node"

func TestExportWarnsIfLeakageCannotBeChecked(t *testing.T) {
	for name, c := range map[string]struct {
		args     func(p *person, handedOut string) []string
		isWarned bool
	}{
		"trained on the handed-out rows": {func(_ *person, out string) []string {
			return []string{out, "--model=tree"}
		}, false},
		"a model file, whatever its --data": {func(p *person, out string) []string {
			return []string{p.trainFile(out), "--data", out}
		}, true},
		"another table": {func(p *person, _ string) []string { return []string{p.garden(2), "--model=tree"} }, true},
		"its predictions": {func(p *person, out string) []string {
			return []string{p.garden(2), "--model=tree", "--answers", out}
		}, true},
		"the target under another name": {func(p *person, _ string) []string {
			return []string{p.garden(2, "blooms", "flowers"), "--model=tree"}
		}, true},
		"another target": {func(p *person, _ string) []string {
			return []string{p.garden(2), "--model=tree", "--label=water"}
		}, false},
		"hidden rows that were found and agreed to": {func(p *person, _ string) []string {
			return []string{p.path("t.csv"), "--model=tree", "--yes=all"}
		}, false},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := newPerson(t, "ana")
			ana.serve(ana.write("t.csv", plants(1)), "--model=tree", "--hand-out", "--lend")
			handedOut := ana.path("out.csv")
			must.WriteFile(ana.T, handedOut, ana.handsOut())
			var screen strings.Builder
			_, err := ana.ExportShowing(&screen, "x", c.args(ana, handedOut)...)
			must.NoError(ana.T, err)
			if shown := ana.Terminal() + screen.String(); strings.Contains(shown, unchecked) != c.isWarned {
				t.Errorf("want a warning: %v, got:\n%s", c.isWarned, shown)
			}
		})
	}
}

func TestExportPackAndLendWarnOfLaterHiddenTest(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		other := newPerson(t, "other")
		teacher := newPerson(t, "teacher")
		teacher.Home = other.Home // two nodes of one user
		other.serve(other.garden(2), "--model=tree", "--lend")
		if strings.Contains(other.Terminal()+other.send("GET /pack", ""), unchecked) {
			t.Error("there is a warning, but no hidden test")
		}
		teacher.serve(teacher.write("t.csv", plants(1)), "--model=tree", "--hand-out")
		other.want(200, unchecked, "GET /export", "")
		other.want(200, unchecked, "GET /pack", "")
		other.serve().shows(unchecked)
		other.serve("--lend=false").want(200, unchecked, "GET /pack", "")
	})
}

func TestModelLentBeforeHiddenTestIsNotPassedOn(t *testing.T) {
	for name, rows := range map[string]int{"the whole table": 101, "a part": 61, "a deleted file": 101} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			full, teacher := newPerson(t, "full"), newPerson(t, "teacher")
			teacher.Home = full.Home // two nodes of one user
			table := full.write("all.csv", plants(1)[:rows])
			full.serve(table, "--model=tree", "--lend").want(200, "", "GET /pack", "")
			if name == "a deleted file" {
				must.NoError(full.T, os.Remove(table))
			}
			teacher.serve(teacher.write("t.csv", plants(1)), "--model=tree", "--join", full.link().String())
			time.Sleep(time.Minute) // for the copy to travel
			teacher.serve("--hand-out", "--yes=all")
			if name != "a deleted file" {
				teacher.shows("so its lent model is not passed on")
			}
			full.want(409, "matching the hidden test", "GET /pack", "")
			full.want(409, "matching the hidden test", "GET /export", "")
			teacher.want(200, "full: it is another node of yours", "GET /pack", "")
			ana := newPerson(t, "ana").serve("--join", teacher.link().String(), "--model=tree")
			time.Sleep(time.Minute)
			full.Stop()
			time.Sleep(time.Minute)
			ana.want(200, "full: it has not lent", "GET /pack", "")
		})
	}
}

func TestAnExportStopsWhenAnotherNodeBeginsToShareItsTest(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		full, exam, lines := newPerson(t, "full"), newPerson(t, "exam"), plants(1)
		exam.Home = full.Home // two nodes of one user
		full.serve(full.write("all.csv", lines), "--model=tree", "--lend")
		exam.serve(exam.write("train.csv", slices.Concat(lines[:1], lines[31:])), "--model=tree", "--test", exam.write("q.csv", lines[:31]))
		full.want(200, "", "GET /export", "")
		newPerson(t, "ana").serve("--data", exam.write("ana.csv", plants(200)), "--model=tree", "--join", exam.link().String())
		time.Sleep(time.Minute)
		full.want(409, "matching the hidden test", "GET /export", "")
	})
}

func TestExportTrainedOnTestRowsNeedsConsent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, lines := newPerson(t, "ana"), plants(1)
		all, test := ana.write("all.csv", lines), ana.write("q.csv", lines[:31])
		train := ana.write("train.csv", slices.Concat(lines[:1], lines[28:])) // an honest split with three duplicates
		ana.serve(train, "--model=tree", "--test", test, "--lend").want(200, "", "GET /export", "")
		ana.export("a.caucus", all, "--model=tree") // without teammates, the test is a mere validation set
		ana.gainTeammate(t)
		_, err := ana.Export("x", test, "--model=tree")
		ana.has(fmt.Sprint(err), "30 rows matching the hidden test")
		ana.serve(all, "--model=tree", "--test", test, "--lend").want(409, "", "GET /export", "")
		asked := ana.Terminal()
		ana.has(asked, "30 rows matching the hidden test")
		ana.serve(all, "--model=tree", "--test", test, "--lend", yesTo(asked))
		ana.serve().want(200, "", "GET /export", "")
	})
}

func TestAPackChecksTheTrainedRowsAndNotTheChangedFile(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.write("t.csv", plants(1)), "--model=tree", "--hand-out")
		handedOut := ana.handsOut()
		ana.serve("--hand-out=false")
		ana.write("t.csv", []string{handedOut})
		ana.has(ana.send("GET /pack", ""), "matching the hidden test")
	})
}

func TestAnEditedTableWithManyEqualRowsKeepsItsHiddenRows(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		lines, random := []string{"a,b,c,d,e,label"}, rand.New(rand.NewPCG(1, 2))
		for range 300 {
			line := ""
			for range 5 {
				line += []string{"low,", "mid,", "high,"}[random.IntN(3)]
			}
			lines = append(lines, line+[]string{"no", "yes"}[random.IntN(2)])
		}
		ana := newPerson(t, "ana")
		ana.serve(ana.write("t.csv", lines), "--model=tree", "--hand-out")
		_, err := ana.Export("x", ana.write("t.csv", slices.Delete(lines, 1, 11)), "--model=tree")
		ana.has(fmt.Sprint(err), "matching the hidden test")
		bo := newPerson(t, "bo")
		bo.serve(bo.write("t.csv", lines[:50]), "--model=tree", "--test", bo.write("q.csv", lines[:290]))
		bo.gainTeammate(t)
		_, err = bo.Export("x", bo.path("q.csv"), "--model=tree")
		bo.has(fmt.Sprint(err), "matching the hidden test")
	})
}

func TestAModelFileKeepsItsDroppedColumnWithoutItsTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		table := ana.write("t.csv", markedPlants())
		model := ana.trainFile(table)
		ana.serve(model, "--data", table, "--drop=doctor")
		_, err := ana.Export("x", model)
		ana.has(fmt.Sprint(err), `dropped columns \(doctor\)`)
	})
}

func TestLendingWarnsOfMisspelledDropColumn(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.trainFile(ana.write("t.csv", markedPlants())), "--lend", "--drop=docter").shows("no feature docter")
	})
}

func TestAnExportGetsThePrivacySettingsOfAnUpload(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana").serve()
		ana.want(200, "", "PUT /files/t.csv", strings.Join(plants(1), "\n")+"\n")
		ana.want(200, "", "PATCH /settings", `{"data":"t.csv","model":"tree","members-only":true}`)
		file, err := ana.Export("x", ana.write("t.csv", plants(1)), "--model=tree")
		must.NoError(ana.T, err)
		ana.has(string(decoded(file)), `"members_only":true`)
	})
}

func TestLendingWarnsOfConstantColumnDroppedByOtherNode(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		month := func(name string, firstID int) string {
			return ana.write(name, replaced(replaced(plants(firstID), `grower \d+`, "North"), "grower", "hospital"))
		}
		ana.serve(month("may.csv", 1), "--model=tree", "--drop=hospital")
		ana.start("--name=june", month("june.csv", 500), "--model=tree", "--lend").shows("again without them (--drop hospital)")
	})
}

func TestPackOmitsLentModelUsingDroppedColumn(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		ana.serve("--lend").eventually("GET /lending", "teacher")
		ana.Stop()
		teacher.serve("--drop=+water").want(200, "ana: its lent model uses the column water", "GET /pack", "")
	})
}
