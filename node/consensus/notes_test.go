package consensus_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/wording"
)

func TestOnlyTheOwnerGetsWeightsBeforeTrimming(t *testing.T) {
	for isOwner, want := range map[bool]string{
		true:  "0.00 of 0.33 true, 1.00 of 0.33 false, 0.00 of 0.33 true",
		false: "0.00 of 0.00 false, 1.00 of 0.00 false, 0.00 of 0.00 false",
	} {
		var got []string
		for _, v := range answer(t, teamOf(0, 800, 810, 820), 10, consensus.Options{Method: api.Soft, IsOwner: isOwner}).Votes {
			got = append(got, fmt.Sprintf("%.2f of %.2f %t", v.Weight, v.UntrimmedWeight, v.IsTrimmed))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("owner: %t: got %q, want %q", isOwner, got, want)
		}
	}
}

func TestTheReasonNamesTheSelfWeightIfItIsTheMainOne(t *testing.T) {
	for selfWeight, want := range map[float64]bool{0: false, 0.1: false, 0.4: true, 0.97: true} {
		v := teamOf(selfWeight, 0.9, 0.9, 0.9)
		inPrediction := answer(t, v, 10, consensus.Options{For: api.ForMe, WaitAll: true}).Reason
		for _, reason := range []string{inPrediction, wording.Weights(v).Reason} {
			if strings.Contains(reason, "self weight") != want {
				t.Errorf("with the self weight %v, the reason is %q", selfWeight, reason)
			}
		}
	}
}
