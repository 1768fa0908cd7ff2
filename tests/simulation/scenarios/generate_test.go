//go:build full || simulate

package scenarios

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// A writer makes up one scenario.
type writer struct {
	*rand.Rand
	text    strings.Builder
	people  []string
	inClass bool // the first person hands out a table
}

// A theme is a kind of steps. Each scenario has only some themes, so that their steps meet often.
type theme func(w *writer, who string)

var themes = []theme{
	(*writer).restart, (*writer).changeModel, (*writer).changeSwitch, (*writer).changeTable, (*writer).changeTeam,
	(*writer).useTeam, (*writer).spoilNetwork, (*writer).spoilDisk, (*writer).keepTest, (*writer).hurry,
	(*writer).takeTurns, (*writer).mail, (*writer).sendRows,
}

// plantedSeed is the first seed of a scenario with planted secrets. Every twelfth is one.
const plantedSeed = 9

// generate returns the scenario of a seed.
func generate(seed uint64) string {
	w := &writer{Rand: rand.New(rand.NewPCG(seed, 0))}
	w.people, w.inClass = []string{"ana", "bo", "cy", "di", "ed", "flo"}[:3+w.IntN(2)*w.IntN(4)], w.chance(0.35)
	if seed%12 == plantedSeed {
		w.generatePlanted()
		return w.text.String()
	}
	if seed%6 == 4 {
		w.generateRights()
		return w.text.String()
	}
	if seed%6 == 2 {
		w.generateRemovals()
		return w.text.String()
	}
	if seed%6 == 5 {
		w.generateMembership()
		return w.text.String()
	}
	w.begin()
	chosen := []theme{(*writer).restart}
	for range 2 + w.IntN(4) {
		chosen = append(chosen, themes[w.IntN(len(themes))])
	}
	if w.inClass {
		chosen = append(chosen, (*writer).keepTest, (*writer).keepTest)
	}
	for range 10 + w.IntN(20) {
		chosen[w.IntN(len(chosen))](w, w.anybody())
		switch {
		case w.chance(0.12):
			w.step("all calm")
		case w.chance(0.6):
			w.step("all wait", w.pick("1ms", "20ms", "100ms", "400ms", "1s", "3s", "10s", "30s"))
		case w.chance(0.02):
			w.step("all wait 11m")
		}
	}
	w.step("all calm")
	w.step(w.anybody(), "types")
	w.step("all calm")
	return w.text.String()
}

func (w *writer) chance(p float64) bool       { return w.Float64() < p }
func (w *writer) pick(words ...string) string { return words[w.IntN(len(words))] }
func (w *writer) anybody() string             { return w.pick(w.people...) }

// maybe returns some words or nothing.
func (w *writer) maybe(p float64, words string) string {
	if w.chance(p) {
		return words
	}
	return ""
}

func (w *writer) step(words ...string) {
	fmt.Fprintln(&w.text, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
}

// begin gives the people their places, and lets them start a team.
func (w *writer) begin() {
	classes := ""
	if w.inClass {
		classes = "three-classes"
	}
	w.step("all have", w.pick("labels", "numbers"), w.maybe(0.5, "ids"), classes)
	isFarApart, isSlow, data := w.chance(0.25), w.chance(0.6), w.pick("own", "own", "shared")
	for i, who := range w.people {
		if isFarApart && w.chance(0.8) {
			w.step(who, "is-at-home")
		}
		if isFarApart && (i == 0 || w.chance(0.2)) {
			w.step(who, "tunnels")
		}
		for _, other := range w.people {
			if isSlow && other != who && w.chance(0.6) {
				w.step(who, "lags", other, w.delay())
			}
		}
	}
	lending := w.Float64()
	for i, who := range w.people {
		table := "data=" + data + w.maybe(0.6, " drop=true")
		switch {
		case w.inClass && i == 0:
			table += " hand-out=true"
		case w.inClass && w.chance(0.8):
			table = ""
		}
		if i > 0 {
			table += " join=" + w.people[w.IntN(i)]
		}
		w.step(who, "types", table, w.model(), w.maybe(lending, "lend=true"), w.maybe(0.4, "labels-from=members"))
	}
	w.step(w.pick("all calm", "all wait 2s"))
}

func (w *writer) delay() string   { return w.pick("2ms", "10ms", "40ms", "120ms", "250ms") }
func (w *writer) model() string   { return "model=" + w.pick("tree", "tree", "linear", "linear", "knn") }
func (w *writer) onOrOff() string { return w.pick("=true", "=false") }

// change changes settings in the web UI or in the terminal. Now and then it has a dead link, too.
func (w *writer) change(who string, settings ...string) {
	w.step(who, w.pick("clicks", "types"), strings.Join(settings, " "), w.maybe(0.1, "join=nowhere"), w.maybe(0.3, "yes"))
}

func (w *writer) restart(who string) {
	switch w.IntN(5) {
	case 0:
		w.step(who, w.pick("stops", "is-killed"))
	case 1:
		w.step(who, "is-killed")
		w.step(who, "types")
	case 2:
		w.step("all calm")
		w.step(who, "types")
		w.step("all calm")
	default:
		w.step(who, "types")
	}
}

func (w *writer) changeModel(who string) {
	w.change(who, w.pick(w.model(), "lend"+w.onOrOff(), "ignore="+w.pick("age", "none")))
}

func (w *writer) changeSwitch(who string) {
	if w.chance(0.2) {
		w.step(who, "tightens")
		return
	}
	w.change(who, w.pick("here", "members-only", "lend", "drop")+w.onOrOff(), w.maybe(0.1, "labels-from="+w.pick("me", "members")))
}

func (w *writer) edit(who string) {
	w.step(who, "edits", w.pick("sort", "shuffle", "delete", "add", "answers", "ages", "unit", "case", "swap", "undo"))
}

func (w *writer) changeTable(who string) {
	if w.chance(0.5) {
		w.edit(who)
		if w.chance(0.3) {
			w.changeSwitch(who)
		}
		w.step(who, "types")
		return
	}
	w.change(who, "data="+w.pick("own", "other", "shared"), w.maybe(0.5, "drop=true"))
}

func (w *writer) changeTeam(who string) {
	switch w.IntN(5) {
	case 0:
		w.step(who, "leaves")
	case 1:
		w.step(who, "removes", w.anybody())
	default:
		w.step(who, w.pick("clicks", "types"), "join="+w.anybody(), "yes")
	}
}

func (w *writer) useTeam(who string) {
	if w.chance(0.5) {
		w.step(who, "weighs", w.anybody())
	}
	for range 1 + w.IntN(3) {
		w.step(who, w.pick("asks", "asks here", "labels 2", "labels 5", "labels 11", "labels undo", "labels clear", "sets", "rotates"))
		if w.IntN(2) == 0 {
			w.step(who, "labels share")
		}
		if w.chance(0.4) {
			w.step("all wait", w.delay())
		}
	}
}

// hurry makes news follow each other so closely that they can overtake each other. Lenders also announce each new validation.
func (w *writer) hurry(who string) {
	for range 2 + w.IntN(3) {
		if w.chance(0.7) {
			w.step(who, w.pick("labels 2", "labels 5", "labels undo"))
		} else {
			w.step(w.anybody(), "clicks", w.pick("model=tree", "model=linear"), "lend=true")
		}
		w.step("all wait", w.pick("100ms", "300ms", "500ms", "700ms"))
	}
	w.step("all calm")
}

// takeTurns lets a lender change its mind while somebody sleeps, and then go away. The news must travel through others.
func (w *writer) takeTurns(who string) {
	sleeper := w.anybody()
	w.step(sleeper, "stops")
	w.step(who, "types", w.pick("lend=false", "lend=true "+w.model(), "lend=true answers=asked", "answers=none", "allow-guessing=true"))
	w.step(w.pick("all calm", "all wait 100ms", "all wait 1s", "all wait 3s"))
	w.step(who, w.pick("stops", "stops", "is-killed", "leaves"))
	w.step(sleeper, "types")
}

func (w *writer) mail(who string) {
	sender := w.anybody()
	w.step(sender, w.pick("exports", "exports table"))
	w.step(who, w.pick("types", "clicks"), "with="+w.pick(sender, sender, "none"))
}

func (w *writer) spoilNetwork(who string) {
	switch w.IntN(5) {
	case 0:
		w.step(who, w.pick("cuts", "mutes"), w.anybody())
	case 1:
		w.step(who, "lags", w.anybody(), w.delay())
	case 2: // the battery is empty: not even the end of its connections is sent
		w.step(who, "moves-to 2")
		w.step(who, "is-killed")
		w.step("all wait", w.pick("1s", "20s", "4m"))
		w.step(who, "moves-to 0")
		w.step(who, "types")
	default:
		w.step(who, "moves-to", w.pick("0", "0", "1"))
	}
	if w.chance(0.5) { // a round that some miss, and whose asker may go before it has spread
		asker := w.anybody()
		w.step(asker, "asks")
		w.step("all wait", w.pick("1ms", "400ms", "3s"))
		w.step(asker, w.pick("asks", "stops", "is-killed"))
	}
}

func (w *writer) spoilDisk(who string) {
	if w.chance(0.5) {
		w.step(who, "crashes-at", fmt.Sprint(1+w.IntN(8)))
	} else {
		w.step(who, "fills-disk")
	}
	writes := []theme{(*writer).changeModel, (*writer).changeSwitch, (*writer).changeTable, (*writer).changeTeam, (*writer).useTeam}
	writes[w.IntN(len(writes))](w, who)
	w.step(who, "frees-disk")
	w.step(who, "types")
}

func (w *writer) keepTest(who string) {
	if w.chance(0.9) {
		who = w.people[0]
	}
	if w.chance(0.15) {
		w.step(who, "crashes-at", fmt.Sprint(1+w.IntN(8)))
	}
	switch w.IntN(7) {
	case 0, 1:
		w.change(who, "hand-out"+w.onOrOff())
	case 2:
		w.change(who, "test="+w.pick("a", "b", "c", "none"), w.maybe(0.4, "hand-out=true"))
	case 3:
		w.change(who, "data="+w.pick("own", "own", "other"), w.maybe(0.7, "hand-out=true"), w.maybe(0.5, "drop=true"))
	case 4:
		w.step(w.anybody(), "leaves")
	default:
		w.edit(who)
		w.step(who, "types", w.maybe(0.8, "hand-out=true"), w.maybe(0.2, "yes"))
	}
}
