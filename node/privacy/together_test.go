package privacy_test

import (
	"regexp"
	"testing"

	"caucus/sim"
)

func TestAGuestGetsNoJointFigureOfHiddenMembers(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
		ana, _ := measured(t, keeping(t, lab(t, "ana", patients(1, 200)), header+patients(5, 60)), lab(t, "bo", patients(2, 150)))
		eventually(t, `"models":2`, func() any { return ana.stranger("GET /board") })
		hidden := lab(t, "cy", patients(3, 150))
		hidden.MembersOnly = true
		start(t, hidden, ana)
		eventually(t, `"models":3`, func() any { return ana.asOwner("GET /board") })
		lacks(t, ana.stranger("GET /board"), "together")
	})
}

// Groups decide how much a vote counts, and a member can publish others without changing its answers.
func TestTogetherChangesOnlyWithATry(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
		keeper := keeping(t, learning(t, "ana", header+patients(1, 200), "weight"), header+patients(5, 60))
		student := learning(t, "bo", header+patients(2, 150), "weight")
		ana, bo := measured(t, keeper, student)
		together := func() string { return regexp.MustCompile(`"together":{.*?}`).FindString(ana.asOwner("GET /evaluate")) }
		before := together()
		check(t, bo.Close())
		student.Groups = nil
		start(t, student, ana)
		ana.waitUntilMeasured()
		together() // waits until bo has answered again
		check(t, ana.Close())
		ana = start(t, keeper)
		if now := together(); now != before || now == "" {
			t.Errorf("it was %s, and is %s", before, now)
		}
	})
}
