//go:build full || simulate

package scenarios

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// A scenario that begins with "all plant" follows one table with planted secrets. ana owns it, and bo and cy each have a
// team. planted_test.go checks what reaches them, and guests.

var plantedVerbs = map[string]func(*planted, []string){
	"types":      (*planted).typeCommand, // restarts "caucus serve"
	"configures": (*planted).configure,   // puts a team's link into her config file, and restarts
	"clicks":     (*planted).click,       // "yes" confirms; for send-rows, that may open a new budget
	"edits":      (*planted).edit,
	"labels":     (*planted).label,
	"shares":     (*planted).share, // her labelled rows
	"predicts":   (*planted).predict,
	"has-sent":   (*planted).expect, // only in written scenarios
	"is-killed":  func(p *planted, _ []string) { p.ana.Kill() },
}

var plantedGrammar = regexp.MustCompile(`^ana (configures (bo|cy)|edits (shuffle|delete|roll|replace|ages|target)|labels|shares|predicts|` +
	`is-killed|has-sent rows=\w+ targets=\w+|types( drop=age)?( (lend|send-rows)=(true|false)| join=(bo|cy|nowhere))*|clicks( (lend|send-rows)=(true|false)| join=(bo|cy)| yes)+)$`)

// A planted is such a scenario while it is played.
type planted struct {
	*scenario
	ana    *person
	table  *plantedTable
	args   []string // of the next start, besides its settings
	secret plantedSecrets
}

func playPlanted(t *testing.T, steps []step) {
	simulation.Run(t, func(t *simulation.T) {
		p := &planted{scenario: &scenario{t: t, log: []string{steps[0].String()}}}
		p.begin(steps[0].words[0])
		for _, step := range steps[1:] {
			if !plantedGrammar.MatchString(step.String()) {
				t.Fatalf("%q is no step: see plantedVerbs", step)
			}
			p.log = append(p.log, step.String())
			if p.ana.Runs() || slices.Contains([]string{"types", "configures", "edits"}, step.verb) {
				plantedVerbs[step.verb](p, step.words)
			}
			time.Sleep(time.Minute)
			p.checkSecrets()
		}
		t.Logf("the scenario:\n%s", strings.Join(p.log, "\n"))
	})
}

// begin draws the tables, and starts bo and cy. Their models use every column, and they take all labelled rows.
func (p *planted) begin(seed string) {
	random := randomFor("planted", seed)
	columns := []string{"", "", "patient_id", "email", "phone", "mrn"}
	personColumn := columns[random.IntN(len(columns))]
	p.ana = p.person("ana")
	p.table = drawTable(random, personColumn, "secret", 1100+random.IntN(900))
	p.table.plant()
	must.WriteFile(p.t, p.ana.path("own"), p.table.csv(p.table.rows, false))
	must.WriteFile(p.t, p.configPath(), "model: linear\n")
	p.args = []string{p.ana.path("own"), "--config", p.configPath(), "--drop=ward"}
	p.secret = plantedSecrets{budgets: 1, left: map[string]map[string]bool{}, consents: map[string]consent{}}
	for _, name := range []string{"bo", "cy"} {
		mate := p.person(name)
		theirs := drawTable(random, personColumn, name, 200)
		must.WriteFile(p.t, mate.path("own"), theirs.csv(theirs.rows, false))
		must.NoError(p.t, mate.Serve(mate.path("own"), "--name", name, "--model=linear", "--labels-from=members", "--person=none"))
		p.members(mate)
	}
}

func (p *planted) configPath() string { return filepath.Join(p.ana.folder, "node.yaml") }

// settingsIn returns the settings of a step, with links for names.
func (p *planted) settingsIn(words []string) settings {
	asked := settings{}
	for _, word := range words {
		if name, value, isSetting := strings.Cut(word, "="); isSetting {
			asked[name] = value
		}
	}
	if asked["join"] == "nowhere" {
		asked["join"] = nowhere
	} else if name := asked["join"]; name != "" {
		asked["join"] = p.person(name).link
	}
	return asked
}

func (p *planted) typeCommand(words []string) {
	p.ana.Stop()
	p.checkSent()
	asked := p.settingsIn(words)
	args := append([]string{"--name=ana"}, p.args...)
	for _, name := range sortedKeys(asked) {
		args = append(args, "--"+name+"="+asked[name])
	}
	if err := p.ana.Serve(args...); err != nil {
		p.note("refused: %v", err)
		return
	}
	p.args = nil
	p.secret.readTable(p.table)
	p.noteConsents(asked)
}

func (p *planted) configure(words []string) {
	must.WriteFile(p.t, p.configPath(), fmt.Sprintf("model: linear\njoin: [%q]\n", p.person(words[0]).link))
	p.typeCommand(nil)
}

func (p *planted) click(words []string) {
	asked := p.settingsIn(words)
	body := p.pageBody(p.ana, asked)
	_, err := laptop.Call[api.Setup](p.ana.Laptop, "PATCH /settings", body)
	if statusOf(err) == http.StatusConflict && slices.Contains(words, "yes") {
		p.note("says yes to: %v", err)
		if asked.isOn("send-rows") {
			p.secret.budgets++
		}
		_, err = laptop.Call[api.Setup](p.ana.Laptop, "PATCH /settings?confirm=true", body)
	}
	if err != nil {
		p.note("refused: %v", err)
		return
	}
	if asked.isOn("send-rows") || asked.isOn("lend") { // a consent is for the file as it is now
		p.secret.readTable(p.table)
	}
	p.noteConsents(asked)
}

func (p *planted) edit(words []string) {
	p.table.edit(words[0])
	must.WriteFile(p.t, p.ana.path("own"), p.table.csv(p.table.rows, false))
}

func (p *planted) label([]string) {
	rows := p.table.newRows(12)
	if _, err := p.ana.API().AddTable(p.t.Context(), api.TestTable{CSV: p.table.csv(rows, true)}); err != nil {
		p.note("refused: %v", err)
	}
	p.secret.unshared = append(p.secret.unshared, rows...)
}

func (p *planted) share([]string) {
	if _, err := laptop.Call[api.Labels](p.ana.Laptop, "POST /labels/share", nil); err != nil {
		p.note("refused: %v", err)
		return
	}
	p.secret.shared = append(p.secret.shared, p.secret.unshared...)
	p.secret.unshared = nil
	p.secret.sharedWith = p.ana.storedToken()
}

// predict sends new rows with their persons and the dropped column through each route that asks teammates.
func (p *planted) predict([]string) {
	rows := p.table.newRows(20)
	file := p.table.csv(rows, false)
	row := map[string]any{"ward": wardMark + "1", "size": 48, "age": 44, "income": 50_000, "colour": "red"}
	requests := map[string]any{
		"POST /consensus":       map[string]any{"features": row, "why": true, "wait": "all"},
		"POST /consensus/table": api.Table{CSV: file},
		"POST /evaluate":        api.TestTable{CSV: file},
	}
	for _, request := range sortedKeys(requests) {
		if _, err := laptop.Call[any](p.ana.Laptop, request, requests[request]); err != nil {
			p.note("%s is refused: %v", request, err)
		}
	}
}

// generatePlanted writes a scenario in which ana's consents meet edits, restarts and changes of team.
func (w *writer) generatePlanted() {
	team := func() string { return w.pick("bo", "cy") }
	w.step("all plant", fmt.Sprint(w.IntN(1e6)))
	w.step("ana types join="+team(), w.maybe(0.5, "send-rows=true"))
	for range 12 + w.IntN(8) {
		consent := w.pick("send-rows=true", "send-rows=true", "send-rows=false", "lend=true", "lend=false")
		switch w.IntN(10) {
		case 0, 1:
			w.step("ana edits", w.pick("shuffle", "delete", "roll", "replace", "ages", "target"))
			w.step("ana", w.pick("types", "types send-rows=true", "clicks send-rows=true"))
		case 2:
			w.step("ana types", w.maybe(0.3, "drop=age"), w.maybe(0.5, consent))
		case 3:
			w.step("ana clicks", consent, w.maybe(0.5, "yes"))
		case 4:
			w.step("ana configures", team())
		case 5:
			w.step("ana", w.pick("types join="+team(), "clicks yes join="+team(), "types join=nowhere"), w.maybe(0.3, consent))
		case 6, 7:
			w.step("ana", w.pick("labels", "labels", "shares"))
		case 8:
			w.step("ana predicts")
		default:
			w.step("ana is-killed")
			w.step("ana types")
		}
	}
}
