package judge

import (
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// hasLeak reports whether a member's own check has found that its model gets the answers of this node's rows from
// somewhere else than its fit. A member with other rows is measured as any other one.
func hasLeak(m *team.Member) bool {
	return m.Profile != nil && m.LeakCheck.Leak != "" && m.Match != team.OtherTable
}

// isBelieved reports whether the held-out votes of a member count, however good they are: its notebook has fitted clones
// on cells that this node has, and has found no leak.
func (e *Evidence) isBelieved(m *team.Member) bool {
	return e.HasCells[m.ID] && m.Folds == team.FoldsReady && m.LeakCheck.Passed
}

// lowerLeaks sets the trust of the voters with a leak. It is what rows teach if enough of them are new to the voter, else
// what a file has shown, and else hardly any.
func (r *Result) lowerLeaks(trust []float64, rows []Row) {
	usual := r.meanWithoutLeaks(trust)
	for j, m := range r.View.Voters {
		if !hasLeak(m) || hasEnoughNewRows(rows, j) {
			continue
		}
		trust[j] = weight.Hardly
		if earned := r.trustOnFile(m); earned > 0 {
			trust[j] = earned * usual
		}
	}
}

// trustOnFile returns what a voter with a leak has earned on a file. It is 0 if it has restarted since.
func (r *Result) trustOnFile(m *team.Member) float64 {
	test := r.Tests[m.ID]
	if m.Online && m.HasRestartedSince(test.Version) {
		return 0
	}
	return test.Trust
}

// leaksOnFile returns the trust that each voter with a leak earns on the new rows of a file.
func (r *Result) leaksOnFile(file []Row) map[identity.ID]Test {
	tests := map[identity.ID]Test{}
	if !slices.ContainsFunc(r.View.Voters, hasLeak) {
		return tests
	}
	trust := r.exam(vote.RaiseTrust, file, 2, r.equalTrust()).Trust(len(r.View.Voters))
	for j, m := range r.View.Voters {
		if hasLeak(m) && hasEnoughNewRows(file, j) {
			tests[m.ID] = Test{Trust: trust[j] / r.meanWithoutLeaks(trust), Version: m.Version}
		}
	}
	return tests
}

func hasEnoughNewRows(rows []Row, voter int) bool {
	return lossesOf(rows, voter, isNew).sample().rows >= weight.LeastRows
}

// meanWithoutLeaks returns the mean trust of the voters that have no leak, or 1 if there are none.
func (r *Result) meanWithoutLeaks(trust []float64) float64 {
	sum, voters := 0.0, 0.0
	for j, m := range r.View.Voters {
		if !hasLeak(m) {
			sum, voters = sum+trust[j], voters+1
		}
	}
	if voters == 0 {
		return 1
	}
	return sum / voters
}

// isSilenced reports whether a trust is that of a voter with a leak, whom no new rows have measured.
func isSilenced(trust float64) bool { return trust > 0 && trust < 100*weight.Hardly }

// KeepTrust returns an earlier trust, for the time while the votes that it was learnt from are missing. A leak does not
// depend on these votes, so it takes effect at once, and so does its repair.
func (r *Result) KeepTrust(earlier map[identity.ID]float64) map[identity.ID]float64 {
	kept := map[identity.ID]float64{}
	maps.Copy(kept, earlier)
	for _, m := range r.View.Voters {
		if now := r.Trust.Of[m.ID]; m.CanVote() && !m.IsFitting() && isSilenced(now) != isSilenced(earlier[m.ID]) {
			kept[m.ID] = now
		}
	}
	return kept
}
