package agent_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/team"
	"caucus/tests/simulation"
)

// visits has 40 patients with 6 visits each. Only one of them is on the ward "isolation".
func visits() []string {
	lines := []string{"nr,pulse,ward,illness,stays"}
	for i := range 240 {
		nr := i / 6
		ward := []string{"north", "south"}[nr%2]
		if nr == 0 {
			ward = "isolation"
		}
		lines = append(lines, fmt.Sprintf("%d,%d,%s,%s,%t", nr, 50+nr*7%40*2+i%3, ward, []string{"flu", "gout"}[nr/3%2], nr*7%40 > 20))
	}
	return lines
}

// cardOf returns what p has got of its one teammate's card.
func (p *person) cardOf(teammate *person) (card team.Card) {
	time.Sleep(time.Minute)
	text, err := os.ReadFile(filepath.Join(p.folder(), "cards.json"))
	must.NoError(p.T, err)
	var cards map[string]struct{ Card team.Card }
	must.NoError(p.T, json.Unmarshal(text, &cards))
	return cards[teammate.members().Self].Card
}

// saveModel saves a model of visits, and returns its path.
func (p *person) saveModel(name, table string, drop ...string) string {
	whole, err := dataset.Open(table, dataset.Options{Label: "stays", Drop: drop})
	must.NoError(p.T, err)
	model, err := train.New(p.Context(), whole, train.Options{Kind: "tree", Save: true})
	must.NoError(p.T, err)
	var file bytes.Buffer
	must.NoError(p.T, model.Save(&file))
	must.WriteFile(p.T, p.path(name), file.Bytes())
	return p.path(name)
}

func TestAModelFileKeepsDropAndPerson(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo")
		bo.serve(bo.write("own.csv", visits()[:200]), "--model=bayes", "--label=stays")
		table := ana.write("t.csv", visits())
		for _, args := range [][]string{
			{"--model=tree", "--person=nr", "--drop=illness", "--join", bo.link().String()},
			{"--model-file", ana.saveModel("all.caucus", table, "nr")},
			{"--model-file", ana.saveModel("fewer.caucus", table, "nr", "illness")},
		} {
			card := bo.cardOf(ana.serve(append(args, "--data", table, "--label=stays")...))
			sent, _ := json.Marshal(card)
			if !card.Groups.ByPersons || !bytes.Contains(sent, []byte("north")) || regexp.MustCompile("gout|isolation").Match(sent) {
				t.Errorf("after %v, bo has %s", args, sent)
			}
		}
		ana.has(ana.send("GET /privacy", ""), "occur in at least 5 persons", "--person, --groups")
		ana.shows("To lift these restrictions, restart with --drop= --person=")

		ana.serve("--model-file", ana.path("all.caucus"), "--data", table, "--label=stays", "--drop=", "--person=pulse")
		if card := bo.cardOf(ana); card.Columns[card.Find("pulse")].HasRange() {
			t.Errorf("the person column is a feature, and bo has its range: %+v", card.Columns)
		}
	})
}

func TestCentroidsAreWithheldWhilePersonColumnIsMissing(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo").serve()
		lines := visits()
		ana.serve(ana.write("t.csv", lines), "--model=tree", "--person=nr", "--join", bo.link().String())
		lines[0] = strings.Replace(lines[0], "nr", "case", 1)
		ana.serve(ana.write("renamed.csv", lines)).shows("no centroids leave")
		if card := bo.cardOf(ana.serve()); card.Groups != nil || card.Columns[card.Find("ward")].Values != nil {
			t.Error("centroids or categories have left")
		}
		ana.want(200, "", "PATCH /settings", `{"person":"case"}`)
		if !bo.cardOf(ana).Groups.ByPersons {
			t.Error("the centroids ignore the persons")
		}
	})
}

func TestDropFromInvitationAppliesToLaterUpload(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo").serve()
		ana.serve(ana.write("t.csv", visits()), "--model=tree", "--drop=illness")
		bo.want(200, `"not_dropped":["illness"]`, "PATCH /settings", joining(ana, "bo"))
		bo.serve().send("PUT /files/t.csv", strings.Join(visits(), "\n"))
		bo.want(200, `"drop":["illness"]`, "PATCH /settings", `{"data":"t.csv","model":"tree"}`)
		if card := ana.cardOf(bo); card.Find("illness") >= 0 || card.Find("pulse") < 0 {
			t.Errorf("ana has %v", card.Columns)
		}
	})
}

func TestEmptyDropBesideALinkLiftsNothing(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo").serve()
		ana.serve(ana.write("a.csv", visits()), "--model=tree", "--drop=illness")
		ana.serve(ana.write("b.csv", visits()), "--drop=", "--join", bo.link().String())
		if card := bo.cardOf(ana); card.Target == "" || card.Find("illness") >= 0 {
			t.Errorf("bo has got %+v", card)
		}
	})
}

func TestASecondNodeAsksBeforeHandingOutHiddenRows(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher := newPerson(t, "teacher")
		handOut := func(name, file string, more ...string) error {
			return teacher.Serve(append(more, file, "--model=bayes", "--hand-out", "--name", name)...)
		}
		must.NoError(teacher.T, handOut("first", teacher.write("raw.csv", plants(1))))
		must.NoError(teacher.T, handOut("same-split", teacher.path("raw.csv")))
		must.NoError(teacher.T, handOut("unrelated", teacher.write("other.csv", plants(5000))))
		cleaned := teacher.write("cleaned.csv", []string{strings.ReplaceAll(strings.Join(plants(1)[:95], "\n"), "grower ", "g")})
		question, ok := errors.AsType[*split.ConfirmationError](handOut("second", cleaned))
		if !ok {
			t.Fatal(teacher.Terminal())
		}
		teacher.has(question.Text, `\d\d rows from the hidden test of your node first`)
		must.NoError(teacher.T, handOut("second", cleaned, "--yes", question.Code))
		must.NoError(teacher.T, handOut("second", cleaned))
		must.NoError(teacher.T, handOut("first", teacher.path("raw.csv")))
	})
}

func TestReweightingReadsNoTable(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, _ := lesson(t)
		must.NoError(teacher.T, os.Remove(teacher.path("plants.csv")))
		teacher.want(200, `"weights":["ana=0"]`, "PATCH /settings?lasting=true", `{"weights":["ana=0"]}`)
		teacher.eventually("GET /board", `"name":"ana","model":"bayes","rank"`)
	})
}

func TestHiddenRowsAreFoundInARoundedCopy(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher := newPerson(t, "teacher")
		table := func(name, format string) string {
			lines := []string{"age,visits,weight,height,ill"}
			for i := range 200 {
				x := float64(i)
				lines = append(lines, fmt.Sprintf(format, i*37%61, i*i%53%3, 70+9*math.Sin(x), 170+9*math.Cos(3*x), i%3 == 0))
			}
			return teacher.write(name, lines)
		}
		teacher.serve(table("raw.csv", "%d,%d,%.3f,%.3f,%t"), "--model=bayes", "--hand-out")
		err := teacher.Serve(table("rounded.csv", "%d,%d,%.0f,%.0f,%t"), "--model=bayes", "--hand-out", "--name=second")
		teacher.has(fmt.Sprint(err), `at least [2-5]\d rows from the hidden test`)
	})
}

func TestAMisspeltDropAfterAnInvitationIsRefused(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo").serve()
		pasted := []string{ana.write("t.csv", visits()), "--model=tree", "--drop=+absent", "--join", bo.link().String()}
		ana.has(fmt.Sprint(ana.try(append(pasted, "--drop=ilness")...)), `did you mean "illness"`)
		ana.serve(append(pasted, "--drop=illness")...)
	})
}

func TestSetNeverReplacesAModelFileByIris(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve("--model-file", ana.saveModel("m.caucus", ana.write("t.csv", visits())))
		ana.want(400, "no table to train tree on", "PATCH /settings?lasting=true", `{"model":"tree"}`)
	})
}

func TestRepeatedFlagWarnsThatItOverridesSetCommand(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana").serve("--groups=10")
		ana.want(200, "", "PATCH /settings?lasting=true", `{"groups":0}`)
		ana.serve("--groups=10").shows("--groups 10 replaces --groups 0; from: command line")
	})
}

func TestSetCommandWarnsWhenPrivacyIsLoosened(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const set = "PATCH /settings?lasting=true"
		ana := newPerson(t, "ana")
		ana.serve(ana.write("t.csv", visits()), "--model=tree", "--person=nr", "--groups=8", "--here")
		ana.want(200, "", set, `{"groups":10,"here":false}`)
		if strings.Contains(ana.Terminal(), "more leave") {
			t.Errorf("a needless note: %s", ana.Terminal())
		}
		ana.want(200, "--groups 0 replaces --groups 10; from: set): others see no centroids, but", set, `{"groups":0}`)
		ana.want(200, "--person= replaces --person nr", set, `{"person":""}`)
	})
}

func TestAChangeOnANearlyFullDiskLeavesTheNodeRunning(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo").serve()
		ana.serve("--join", bo.link().String())
		time.Sleep(time.Minute)
		ana.beforeWrite.Store(new(func(path string) error {
			if strings.HasSuffix(path, ".tmp") { // the staged settings take the last free block
				return nil
			}
			return errors.New("disk full")
		}))
		ana.want(200, "", "PATCH /settings", `{"model":"tree"}`)
		bo.eventually("GET /members", `"model":"tree"`)
	})
}

func TestDropOutlastsATableWithoutThatColumn(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.write("a.csv", visits()), "--model=tree", "--drop=illness")
		ana.serve(ana.write("b.csv", plants(1)))
		ana.serve(ana.write("c.csv", visits())).want(200, `"drop":["illness"]`, "GET /settings", "")
	})
}

func TestStartByDefaultNameKeepsPrivacySettings(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newPerson(t, "ana").start("--model=tree", "--here")
		name := ana.members().Members[0].Name
		if !*ana.start(ana.write("b.csv", plants(1)), "--model=tree", "--name", name).settings().Here {
			t.Error(ana.Terminal())
		}
		if *ana.start("--name", name, "--here=false").start("--name", name).settings().Here {
			t.Error("the owner cannot lift it")
		}
	})
}
