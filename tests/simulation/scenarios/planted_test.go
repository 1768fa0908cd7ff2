//go:build full || simulate

package scenarios

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node/api"
)

const rowsPerBudget = 1000

// A consent is given for one team and one target.
type consent struct{ token, target string }

// plantedSecrets is what the scenario knows of ana's rows and consents.
type plantedSecrets struct {
	consents map[string]consent // by setting
	budgets  int                // one, and one more for each confirmation

	target string            // as the node last read the table
	served map[string]bool   // the sizes of those rows
	sizes  map[string]string // of all rows that it has ever read, by their form on the wire

	left map[string]map[string]bool // by target, the sizes of the training rows that have left

	unshared, shared []plantedRow // labelled rows
	sharedWith       string       // the token at that time
	haveTargetsLeft  bool
}

// wireKeyLength is the length of a size on the wire, with the first byte of the next value.
const wireKeyLength = 6

func (s *plantedSecrets) readTable(t *plantedTable) {
	if s.sizes == nil {
		s.sizes = map[string]string{}
	}
	s.target = t.target
	s.served = map[string]bool{}
	for _, r := range t.rows {
		s.served[r.size] = true
		for _, next := range []byte{sizeCell, decimalCell, 0} { // the next row's size, the first age, or a blank one
			s.sizes[formsOf(r.size, next)[3]] = r.size
		}
	}
}

func (p *planted) noteConsents(asked settings) {
	for _, name := range []string{"send-rows", "lend"} {
		switch asked[name] {
		case "true":
			p.secret.consents[name] = consent{p.ana.storedToken(), p.secret.target}
		case "false":
			delete(p.secret.consents, name)
		}
	}
}

func (p *planted) hasConsent(setting string) bool {
	return p.secret.consents[setting] == consent{p.ana.storedToken(), p.secret.target}
}

func (p *planted) checkSecrets() {
	rows := p.checkSent()
	for _, other := range p.people {
		if other.Runs() {
			p.checkAggregate("a guest of "+other.Name, p.repliesToGuest(other))
		}
		if other != p.ana {
			cards, _ := os.ReadFile(filepath.Join(other.Home, "nodes", other.Name, "cards.json")) // a missing file means no cards
			p.checkAggregate(other.Name, string(cards))
		}
	}
	if p.ana.Runs() {
		p.checkReport(rows)
	}
}

// checkSent looks at all that ana has sent since the last look, and returns how many training rows were in it.
func (p *planted) checkSent() int {
	if p.ana.Program == nil {
		return 0
	}
	sent := bytes.Join(p.ana.Program.Sent(), nil)
	lent := unpack(sent)
	if len(lent) > 0 && !p.hasConsent("lend") {
		p.broken("a model has left without a consent for this team and task", "%d bytes", len(lent))
	}
	for _, mark := range []string{personMark, wardMark, noteMark} {
		if bytes.Contains(sent, []byte(mark)) || bytes.Contains(lent, []byte(mark)) {
			p.broken("a person, a dropped column or an unused one has left", "%s", mark)
		}
	}
	if bytes.Contains(sent, []byte(copiedColour)) && !p.hasConsent("send-rows") {
		p.broken("the category of one copied row has left", "%s", copiedColour)
	}
	if hasTarget(sent, p.secret.unshared) {
		p.broken("the target of a labelled row has left unshared", "of %d rows", len(p.secret.unshared))
	}
	if hasTarget(sent, p.secret.shared) {
		if p.secret.sharedWith != p.ana.storedToken() {
			p.broken("a labelled target has followed its node to another team", "of %d rows", len(p.secret.shared))
		}
		p.secret.haveTargetsLeft = true
	}
	return p.checkTrainingRows(sent)
}

func hasTarget(sent []byte, rows []plantedRow) bool {
	for _, r := range rows {
		for _, form := range formsOf(r.answer)[:3] { // targets do not travel as short decimals
			if bytes.Contains(sent, []byte(form)) {
				return true
			}
		}
	}
	return false
}

func (p *planted) checkTrainingRows(sent []byte) int {
	found := map[string]bool{}
	for i := range max(0, len(sent)-wireKeyLength) {
		size, isRow := p.secret.sizes[string(sent[i:i+wireKeyLength])]
		switch {
		case !isRow:
		case !p.hasConsent("send-rows"):
			p.broken("a training row has left without a consent for this team and task", "its size is %s", size)
		case !p.secret.served[size]:
			p.broken("a deleted row has left", "its size is %s", size)
		default:
			found[size] = true
		}
	}
	if len(found) == 0 {
		return 0
	}
	maps.Copy(found, p.secret.left[p.secret.target])
	added := len(found) - len(p.secret.left[p.secret.target])
	p.secret.left[p.secret.target] = found
	p.note("%d training rows have left so far", len(found))
	if len(found) > rowsPerBudget*p.secret.budgets {
		p.broken("more rows have left than the budgets allow", "%d rows in %d budgets", len(found), p.secret.budgets)
	}
	return added
}

// repliesToGuest returns what a client without the password reads at a node. Its values are far outside every range, so
// that members abstain and say why.
func (p *planted) repliesToGuest(host *person) string {
	const far = `{"features": {"size": 50, "age": 40, "income": 1e30}, "wait": "all"}`
	const usual = `{"features": {"size": 50, "age": 40, "income": 50000}, "wait": "all", "why": true}`
	var replies strings.Builder
	for _, request := range [][2]string{
		{"GET /card"}, {"GET /openapi.json"}, {"POST /predict", far}, {"POST /consensus", far}, {"POST /consensus", usual},
	} {
		_, reply, err := host.Send(request[0], strings.NewReader(request[1]), "Authorization", "")
		must.NoError(p.t, err)
		replies.WriteString(reply)
	}
	return replies.String()
}

var numberInText = regexp.MustCompile(`\b\d+(,\d{3})*(\.\d+)?(e\+?\d+)?\b`)

// checkAggregate checks a text that may only have statistics of ana's table, whatever she has agreed to.
func (p *planted) checkAggregate(reader, text string) {
	if at := strings.Index(text, "secret-"); at >= 0 {
		p.broken("a planted text is published", "%s reads %q", reader, text[max(0, at-200):min(len(text), at+100)])
	}
	for _, at := range numberInText.FindAllStringIndex(text, -1) {
		x, _ := strconv.ParseFloat(strings.ReplaceAll(text[at[0]:at[1]], ",", ""), 64) // the pattern matches only numbers
		if math.Abs(x/extremeIncome-1) < 0.1 || math.Abs(x/copiedIncome-1) < 0.1 {
			p.broken("one row's value is published", "%s reads %q", reader, text[max(0, at[0]-200):at[1]])
		}
	}
}

// checkReport checks that the privacy report counts the rows that have left, and that the card and centroids which it
// shows are no row.
func (p *planted) checkReport(rows int) {
	report, _ := get[api.Sheet](p.scenario, p.ana, "/privacy")
	counted := 0
	for _, sent := range report.Sent {
		if sent.What == api.SentSample {
			counted += sent.Count
		}
	}
	if counted < rows {
		p.broken("the privacy report counts too few training rows", "%d of %d", counted, rows)
	}
	text, _ := json.Marshal(report.Sections)
	p.checkAggregate("the privacy report", string(text))
}

// expect checks that the scenario sees what a consent lets out, since it could otherwise miss a leak.
func (p *planted) expect(words []string) {
	const mostOfBudget = rowsPerBudget - 50 // the copies of a row have one size
	got := fmt.Sprintf("rows=%t targets=%t", len(p.secret.left[p.secret.target]) >= mostOfBudget, p.secret.haveTargetsLeft)
	if got != strings.Join(words, " ") {
		p.broken("other things than expected have left", "%s", got)
	}
}

func TestConsentsLetOutWhatTheyName(t *testing.T) {
	play(t, `
		all plant 1
		ana types join=bo
		ana labels
		ana predicts
		ana has-sent rows=false targets=false
		ana clicks send-rows=true yes
		ana has-sent rows=true targets=false
		ana edits roll
		ana types
		ana configures cy
		ana shares
		ana has-sent rows=true targets=true
		ana configures bo`)
}

func TestNoPlantedSecretLeaves(t *testing.T) {
	for i := range uint64(8) {
		seed := plantedSeed + 12*i
		t.Run(fmt.Sprint(seed), func(t *testing.T) { play(t, generate(seed)) })
	}
}
