//go:build full || simulate

package scenarios

import (
	"encoding/binary"
	"math"
	"strconv"
	"strings"
	"testing"

	"caucus/node/api"
)

// A sampleHistory is what the scenario knows of a person's --send-rows.
type sampleHistory struct {
	mayHaveSent     bool           // she has asked for the setting at some time
	tokenBeforeLink string         // her token when she last gave a link
	sentRows        map[string]int // how many each member has got, by her node's own count

	mayPredictTargets bool // she has had a model whose prediction can equal a target

	// As of the last step.
	sharedToken   map[*person]bool
	hadHiddenRows bool
}

// sendRows switches the setting, and then changes who is there to get the rows.
func (w *writer) sendRows(who string) {
	w.change(who, "send-rows"+w.pick("=true", "=true", "=false"))
	other := w.anybody()
	switch w.IntN(5) {
	case 0:
		w.step(who, "removes", other)
	case 1:
		w.step(other, "leaves")
		w.step(who, w.pick("clicks", "types"), "join="+other, "yes", w.maybe(0.3, "send-rows=true"))
	case 2:
		w.restart(who)
	}
	w.step(other, "types", "lend=false")
}

// formsOf returns a number as text, and as it may travel; see node/team/wire.go. The last form is that of a short
// decimal. next is the byte that follows it, if any, since five bytes would sometimes occur in ciphertext.
func formsOf(text string, next ...byte) []string {
	number, _ := strconv.ParseFloat(text, 64)
	bits := math.Float64bits(number)
	little := binary.LittleEndian.AppendUint64(nil, bits)
	big := binary.BigEndian.AppendUint64(nil, bits)
	whole, fraction, _ := strings.Cut(text, ".")
	digits, _ := strconv.ParseInt(whole+fraction, 10, 64)
	decimal := binary.AppendVarint([]byte{decimalCell | byte(len(fraction))<<4}, digits)
	return []string{text, string(little), string(big), string(append(decimal, next...))}
}

const (
	decimalCell = 8
	sizeCell    = decimalCell | 6<<4 // with six decimal places
)

// trainingCell is looked for only in what is not packed, since a lent model may have such a value.
const trainingCell = "a cell of a training row"

// sampleSecrets returns the cells of a person's tables that must not leave: no target, and no feature unless its table is
// sent. Tests and exact predictions send such values too, so it omits those.
func (s *scenario) sampleSecrets(p *person, now settings) (all []secret) {
	if !p.mayHaveSent || p.contest.hasKeptATest || p.unsure != nil {
		return nil
	}
	for _, name := range []string{"own", "other"} {
		isSent := now.isOn("send-rows") && !now.isOn("here") && fileName(now["data"]) == name
		for _, r := range s.file(p, name).rows {
			var cells []string
			if !isSent {
				cells = formsOf(r.size, sizeCell) // the size of the next row follows
			}
			if s.layout.numbers && !p.mayPredictTargets {
				cells = append(cells, formsOf(r.answer)...)
			}
			for _, cell := range cells {
				all = append(all, secret{trainingCell, cell})
			}
		}
	}
	return all
}

// checkSendRowsHasEnded checks that a link which has led to another team has ended the setting.
func (s *scenario) checkSendRowsHasEnded(p *person, asked, now settings) {
	token := p.storedToken()
	hasMoved := s.teamOf(tagOf(token)) != s.teamOf(tagOf(p.tokenBeforeLink)) && strings.HasSuffix(asked["join"], "="+token)
	if hasMoved && now.isOn("send-rows") && !asked.isOn("send-rows") {
		s.broken("--send-rows has followed a node to another team", "%s", p.Name)
	}
}

// checkRecipients checks that training rows have gone only to teammates, and never if they include a hidden test.
func (s *scenario) checkRecipients(p *person) {
	if !p.mayHaveSent || !p.Runs() {
		return
	}
	sheet, ok := get[api.Sheet](s, p, "/privacy")
	if !ok {
		return
	}
	before, wereTeammates := p.sentRows, p.sharedToken
	p.sentRows = map[string]int{}
	p.sharedToken = map[*person]bool{}
	for _, sent := range sheet.Sent {
		if sent.What == api.SentSample {
			p.sentRows[strings.TrimPrefix(sent.Name, "Dr ")] += sent.Count
		}
	}
	hasHiddenRows := fileName(p.settings["data"]) == "own" && strings.ContainsAny(fileName(p.settings["test"]), "ab")
	for _, other := range s.people {
		p.sharedToken[other] = other.storedToken() == p.storedToken()
		isTeammate := p.sharedToken[other] || wereTeammates[other] || other.mayHaveLostWrites || p.mayHaveLostWrites
		switch {
		case before == nil || p.sentRows[other.Name] <= before[other.Name]:
		case !isTeammate:
			s.broken("training rows have gone to a stranger", "from %s to %s", p.Name, other.Name)
		case hasHiddenRows && p.hadHiddenRows && p.unsure == nil:
			s.broken("rows of a hidden test are in the sample", "from %s to %s", p.Name, other.Name)
		}
	}
	p.hadHiddenRows = hasHiddenRows
}

// expectSent checks who has got a person's training rows so far.
func (s *scenario) expectSent(p *person, names []string) {
	s.checkRecipients(p)
	if got := strings.Join(sortedKeys(p.sentRows), " "); got != strings.Join(names, " ") {
		s.broken("others than expected have training rows", "%s has sent them to %q", p.Name, got)
	}
}

func TestTrainingRowsStayInTheirTeam(t *testing.T) {
	play(t, `
		all have numbers
		ana types data=own model=linear drop=true send-rows=true
		bo types data=own model=linear join=ana
		cy types data=own model=linear lend=true join=ana
		di types data=own model=linear
		all calm
		ana sent bo
		ana is-killed
		ana types
		ana removes bo
		bo types
		all calm
		ana clicks send-rows=false
		cy types lend=false
		all calm
		ana sent bo
		ana clicks send-rows=true
		all calm
		ana sent bo cy
		ana types join=di
		all calm
		ana sent bo cy
		ana clicks send-rows=true
		all calm
		ana sent bo cy di`)
}

func TestTableWithHiddenRowsIsNotSent(t *testing.T) {
	play(t, `
		ana types data=own model=linear send-rows=true
		ana types test=a yes
		bo types data=own model=linear join=ana
		all calm
		ana sent`)
}
