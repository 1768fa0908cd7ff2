package wording

import (
	"slices"

	"caucus/internal/advice"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/team"
)

// Reason says how the votes of a round were weighted. selfWeight is included in weights.
func Reason(r *consensus.Round, selfWeight float64, weights []float64) string {
	switch {
	case r.View.IsFixed():
		return api.FixedReason
	case r.Counted() > 1 && isMainReason(selfWeight, weights):
		return note.SelfWeight.With().Text
	case r.Options.Method == api.Auto || r.Options.Method == api.Learnt:
		return r.View.Learned.Reason
	}
	return "the votes are combined with the method that you chose"
}

// isMainReason reports whether the self weight makes up at least half of the heaviest vote.
func isMainReason(selfWeight float64, weights []float64) bool {
	return selfWeight > 0 && 2*selfWeight >= slices.Max(weights)
}

// Weights returns the reply of GET /weights: the view's mean weights, with their reason and notes.
func Weights(v *team.View) api.Weights {
	out := v.MeanWeights()
	var shares []float64
	for _, m := range out.Members {
		shares = append(shares, m.Counts)
	}
	hasSelfWeight := len(shares) > 1 && !v.IsFixed() && v.For != api.ForAnyone && shares[0] == slices.Max(shares)
	if hasSelfWeight && isMainReason(v.OwnValidation.SelfWeight, shares) {
		out.Reason = note.SelfWeight.With().Text
	}
	notes := slices.Concat(Audit(v, v.Voters...), out.NoteList(), copies(v), v.Asked.Notes)
	out.Noted = api.NewNoted(notes)
	out.Advice = append(notes, onVoters(v)...).Fixes()
	return out
}

// MemberFixes returns the fixes in the notes of OnMember, for all voters.
func MemberFixes(v *team.View) []advice.Advice { return onVoters(v).Fixes() }

func onVoters(v *team.View) (notes note.List) {
	for _, m := range v.Voters {
		notes = append(notes, OnMember(v, m)...)
	}
	return notes
}

// copies names the voters that share a vote.
func copies(v *team.View) (notes note.List) {
	names := make([][]string, len(v.Members)+1) // by CopyID
	for _, m := range v.Voters {
		if m.CanVote() && !v.IsFixed() {
			names[m.CopyID] = append(names[m.CopyID], m.Name)
		}
	}
	for _, same := range names[1:] {
		if len(same) > 1 {
			notes = append(notes, note.Copies.With("members", same))
		}
	}
	return notes
}
