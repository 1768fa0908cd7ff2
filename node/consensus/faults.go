package consensus

import (
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/api"
	"caucus/node/team"
)

// isMuted reports whether the audit has taken m's weight in this round. Methods without learned weights ignore the
// audit.
func (r *Round) isMuted(m *team.Member) bool {
	usesLearned := r.options.Method == api.Auto || r.options.Method == api.Learnt
	return usesLearned && r.Learned.IsMuted(m)
}

// auditNotes names the muted members, and warns if the team disputes this node's table or --trust misses a namesake. For
// the owner, they say how to overrule that, and r.advice lists that advice.
func (r *Round) auditNotes() (notes []string) {
	var muted []*team.Member
	for _, m := range r.Voters {
		if r.isMuted(m) {
			muted = append(muted, m)
		}
	}
	for _, w := range append([]team.Warning{r.DisputeWarning(), r.MutedWarning(muted...)}, r.TrustWarnings...) {
		switch {
		case w.Text == "":
		case r.options.IsOwner && w.Advice.Text != "":
			notes = append(notes, w.ForOwner())
			r.advice = append(r.advice, w.Advice)
		default:
			notes = append(notes, w.Text)
		}
	}
	return notes
}

// heaviestVoterDoubt returns why the vote with the most weight may be meaningless, or "". Equal weights have several
// such votes.
func (r *Round) heaviestVoterDoubt(t tally) string {
	most := floats.Max(t.weights)
	for i := range r.voters {
		v := &r.voters[i]
		if t.weights[i] < most || t.weights[i] == 0 {
			continue
		}
		if r.isMuted(v.Member) { // the others have abstained, or are offline
			return v.Name + " has the most weight, although it is muted"
		}
		if v.IgnoresInput {
			return v.Name + " has the most weight, and seems to ignore its input"
		}
		if r.hasTargetWarning(i) {
			return v.Name + " has the most weight, and a warning about its target"
		}
	}
	return ""
}

// hasTargetWarning reports whether a voter's classes or unit are in doubt. With --for me, this node's own never are.
func (r *Round) hasTargetWarning(voter int) bool {
	m := r.Voters[voter]
	if voter == 0 {
		return r.OwnValidation.TableDoubt != "" && r.options.For != api.ForMe
	}
	isAboutTarget := func(d api.Difference) bool { return d.Kind == api.InAnswer && slices.Contains(d.Members, m.Name) }
	return !m.IsTrusted && (m.Mismatch.Text != "" || slices.ContainsFunc(r.Findings(), isAboutTarget))
}
