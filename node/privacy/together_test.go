package privacy_test

import (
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
