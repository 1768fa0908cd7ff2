//go:build full

package privacy_test

import (
	"testing"

	"caucus/tests/simulation"
)

func TestGuestGetsNoEnsembleScoreWithHiddenMembers(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := measured(t, keeping(t, lab(t, "ana", patients(1, 200)), header+patients(5, 60)), lab(t, "bo", patients(2, 150)))
		eventually(t, `"models":2`, func() any { return ana.stranger("GET /board") })
		hidden := lab(t, "cy", patients(3, 150))
		hidden.MembersOnly = true
		start(t, hidden, ana)
		eventually(t, `"models":3`, func() any { return ana.asOwner("GET /board") })
		lacks(t, ana.stranger("GET /board"), "together")
	})
}
