//go:build full

package agent_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"caucus/tests/simulation"
)

func TestInterruptedStartKeepsItsRestrictions(t *testing.T) {
	for name, interrupt := range map[string]func(*person){"Ctrl-C": (*person).Stop, "crash": (*person).Kill} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			bo := newPerson(t, "bo").serve()
			link := bo.link().String()
			ana := newPerson(t, "ana").serve("--model=tree", "--lend", "--join", link)
			thaw := bo.freeze()
			defer thaw()
			flags := []string{"--join", link, "--here", "--members-only", "--lend=false", "--model=bayes"}
			_, started := ana.startInBackground(flags...)
			interrupt(ana)
			<-started
			if s := ana.serve().settings(); !*s.Here || !*s.MembersOnly || *s.Lend || *s.Model != "tree" {
				t.Error(ana.Terminal())
			}
			if *ana.serve("--here=false").serve().settings().Here {
				t.Error("the restriction cannot be lifted")
			}
		})
	}
	simulation.RunCase(t, "the end of handing out", func(t *simulation.T) {
		bo := newPerson(t, "bo").serve()
		link := bo.link().String()
		ana := newPerson(t, "ana")
		ana.serve(ana.garden(2), "--model=bayes", "--hand-out", "--join", link)
		thaw := bo.freeze()
		defer thaw()
		_, started := ana.startInBackground("--join", link, "--here", "--hand-out=false")
		ana.Stop()
		<-started
		if s := ana.serve().settings(); !*s.Here || *s.HandOut {
			t.Error(ana.Terminal())
		}
	})
	simulation.RunCase(t, "but a start that fails saves nothing", func(t *simulation.T) {
		ana := newPerson(t, "ana")
		ana.serve(ana.write("t.csv", visits()), "--model=bayes")
		if err := ana.try("--drop=ilness"); err == nil || len(*ana.serve().settings().Drop) > 0 {
			t.Errorf("got %v:\n%s", err, ana.Terminal())
		}
	})
}

// A tableOwner is a plain model of a member who changes her settings, and her table in between.
type tableOwner struct {
	*person
	teammate *person
	random   *rand.Rand

	onDisk, loaded int // versions of the table; onDisk is 0 if the file is gone
	versions       int
	expected       map[string]any // the restrictions
}

func columnOf(version int) string { return fmt.Sprintf("column%dx", version) }

func (o *tableOwner) edit() {
	o.versions++
	o.onDisk = o.versions
	o.write("t.csv", withColumn(columnOf(o.onDisk)))
}

// tighten returns a stricter setting, and expects it from now on.
func (o *tableOwner) tighten() (name string, value any) {
	name = []string{"here", "members-only", "lend", "groups"}[o.random.IntN(4)]
	value = name != "lend"
	if name == "groups" {
		value = o.expected["groups"].(int) + 1
	}
	o.expected[name] = value
	return name, value
}

// interruptStart gives a restriction to a start that waits for a frozen teammate. Then it restarts both nodes.
func (o *tableOwner) interruptStart() {
	name, value := o.tighten()
	link := o.teammate.link().String()
	thaw := o.teammate.freeze()
	_, started := o.startInBackground(fmt.Sprint("--", name, "=", value), "--join", link)
	if o.random.IntN(2) == 0 {
		o.Kill()
	}
	o.Stop()
	<-started
	thaw()
	o.teammate.serve()
	if o.onDisk == 0 {
		o.edit()
	}
	o.serve()
	o.loaded = o.onDisk
}

// step does something at random, and returns what.
func (o *tableOwner) step() string {
	steps := strings.Fields("edit edit move delete restore tighten tighten tighten loosen drop interrupt")
	step := steps[o.random.IntN(len(steps))]
	switch step {
	case "edit":
		o.edit()
	case "move":
		_ = os.Rename(o.path("t.csv"), o.path("moved.csv")) // it may be gone already
		o.onDisk = 0
	case "delete":
		_ = os.Remove(o.path("t.csv"))
		o.onDisk = 0
	case "restore":
		o.onDisk = o.loaded
		o.write("t.csv", withColumn(columnOf(o.onDisk)))
	case "tighten":
		name, value := o.tighten()
		o.want(200, "", "PATCH /settings", fmt.Sprintf(`{%q:%v}`, name, value))
	case "loosen":
		o.want(200, "", "PATCH /settings", `{"here":false,"members-only":false}`)
		o.expected["here"] = false
		o.expected["members-only"] = false
	case "drop":
		if o.onDisk == o.loaded {
			o.want(200, "", "PATCH /settings", `{"drop":["illness"]}`)
			o.expected["drop"] = []string{"illness"}
		} else {
			o.want(400, asksForRestart, "PATCH /settings", `{"drop":["illness"]}`)
		}
	case "interrupt":
		o.interruptStart()
	}
	return step
}

func (o *tableOwner) verify(history []string) {
	now := replyOf[struct{ Settings map[string]any }](o.person, "GET /settings", "").Settings
	for name, want := range o.expected {
		if fmt.Sprint(now[name]) != fmt.Sprint(want) {
			o.Fatalf("%s is %v, want %v, after %v", name, now[name], want, history)
		}
	}
	published := o.published(o.teammate)
	for version := o.loaded; version <= o.versions; version++ {
		if isKnown := strings.Contains(published, columnOf(version)); isKnown != (version == o.loaded) {
			o.Fatalf("the teammate has version %d of the table: %t, after %v", version, isKnown, history)
		}
	}
}

func TestNoChangePublishesAnEditOrLosesARestriction(t *testing.T) {
	for seed := range uint64(6) {
		simulation.RunCase(t, fmt.Sprint("seed ", seed), func(t *simulation.T) {
			o := &tableOwner{person: newPerson(t, "ana"), teammate: newPerson(t, "bo"), loaded: 1}
			o.random = rand.New(rand.NewPCG(seed, 0))
			o.expected = map[string]any{"here": false, "members-only": false, "lend": true, "groups": 5}
			o.teammate.serve(o.teammate.write("t.csv", visits()), "--model=bayes")
			o.edit()
			o.serve(o.path("t.csv"), "--model=bayes", "--lend", "--join", o.teammate.link().String())
			var history []string
			for range 15 {
				history = append(history, o.step())
				o.verify(history)
			}
		})
	}
}
