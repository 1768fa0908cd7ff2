package split_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node/addon/hiddentest/split"
)

// question returns what the keeper is asked about a table. It is empty if she is asked nothing.
func (k *keeper) question(table string) split.ConfirmationError {
	k.t.Helper()
	outcome, err := split.Change(k.state, k.settings(table, "", byStatus))
	must.NoError(k.t, err)
	if q := outcome.Impact.Confirmation(); q != nil {
		return *q
	}
	return split.ConfirmationError{}
}

func withoutID(l loan) string { return fmt.Sprint(l.amount, ",", l.age, ",", l.job, ",", l.status) }

const headerWithoutID = "amount,age,job,Status"

// handOutWithoutID begins a contest, and returns its keeper, the hidden rows and the others.
func handOutWithoutID(t *testing.T) (k *keeper, hidden, out []loan) {
	k = &keeper{t: t}
	rows := loans(0, 100)
	amounts := k.handOut(text(headerWithoutID, rows, withoutID), byStatus)
	for _, l := range rows {
		if slices.Contains(amounts, fmt.Sprint(l.amount)) {
			out = append(out, l)
		} else {
			hidden = append(hidden, l)
		}
	}
	return k, hidden, out
}

func TestRestoredAndEditedHiddenRowNeedsConsent(t *testing.T) {
	k, hidden, out := handOutWithoutID(t)
	k.handOut(text(headerWithoutID, slices.Concat(hidden[1:], out), withoutID), byStatus)
	hidden[0].age, hidden[0].job = 99, "baker"
	if q := k.question(text(headerWithoutID, slices.Concat(hidden, out), withoutID)); !strings.Contains(q.Text, "1 row that Caucus does not recognise") {
		t.Errorf("the question is %q", q.Text)
	}
}

func TestConsentPromptCountsLostLeaderboardRows(t *testing.T) {
	k, hidden, out := handOutWithoutID(t)
	file := text(headerWithoutID, slices.Concat(hidden[15:], out, loans(500, 50)), withoutID)
	if q := k.question(file); !strings.Contains(q.Text, "recomputed without 15 of the hidden rows") {
		t.Errorf("the question is %q", q.Text)
	}
}

func TestConfirmationCodeIsSpecificToEditedRow(t *testing.T) {
	k, hidden, out := handOutWithoutID(t)
	codeAfterEditing := func(row int) string {
		rows := slices.Concat(hidden, out)
		rows[row].age = 99
		return k.question(text(headerWithoutID, rows, withoutID)).Code
	}
	if first, again, other := codeAfterEditing(0), codeAfterEditing(0), codeAfterEditing(1); first != again || first == other {
		t.Errorf("the codes are %q, %q again, and %q for another row", first, again, other)
	}
}

// In a survey, two people agree in most answers by chance.
func TestNewSurveyWithSameIDsStartsNewCompetition(t *testing.T) {
	survey := func(year uint64) string {
		random := rand.New(rand.NewPCG(year, 1))
		return text("id,income,a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,Status", loans(1, 100), func(l loan) string {
			line := fmt.Sprint(l.id, ",", 1000*random.Float64())
			for range 16 {
				line += "," + fmt.Sprint(random.IntN(4) > 0)
			}
			return line
		})
	}
	for year := range uint64(3) {
		k := &keeper{t: t}
		k.handOut(survey(year), byStatus)
		corrected := strings.ReplaceAll(survey(year), "1,true,true", "1,false,true")
		if q := k.question(corrected); q.Text != "" {
			t.Errorf("year %d, corrected: the question is %q", year, q.Text)
		}
		if q := k.question(survey(year + 1)); !strings.Contains(q.Text, "A new competition would begin") {
			t.Errorf("after year %d: the question is %q", year, q.Text)
		}
	}
}

func TestTheNewestRowsAreSaidToBeHiddenOnlyIfTheyAre(t *testing.T) {
	k, days := &keeper{t: t}, []float64{}
	for day := range 150 {
		days = append(days, float64(day))
	}
	begin := func(rows int) split.Impact {
		w := k.settings(text(header, loans(0, rows), usual), "", byStatus)
		w.NewContest, w.Dates = true, func() []float64 { return days[:rows] }
		return k.take(w).Impact
	}
	first := begin(100)
	k.handOut(text(header, loans(0, 150), usual), byStatus)
	if second := begin(150); !first.AreNewest || second.AreNewest {
		t.Errorf("at first %+v, and after newer rows have left %+v", first, second)
	}
}
