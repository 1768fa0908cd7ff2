package validation

import (
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// hasLeak reports whether a member's own check found target leakage: its model knows the answers of this node's rows even
// when they are held out. It is false for a member with a different table, which is measured normally, and for a
// trusted one.
func hasLeak(m *team.Member) bool {
	return m.Profile != nil && m.LeakCheck.Leak != "" && m.Match != team.OtherTable && !m.IsTrusted
}

// failsOwnCheck reports whether a member's notebook has found a fault that only new rows can clear.
func failsOwnCheck(m *team.Member) bool { return hasLeak(m) || m.FailsSelfCheck() }

// passedLeakCheck reports whether a member's notebook cross-validated on data that this node also has, and found no
// leakage. Its out-of-fold predictions then count, however good they are. A trusted notebook needs no check.
func (e *Evidence) passedLeakCheck(m *team.Member) bool {
	if m.IsTrusted && m.HasFolds() && !m.IsBuiltIn() {
		return true
	}
	return e.HasCells[m.ID] && m.Folds == team.FoldsReady && m.LeakCheck.Passed
}

// lowerLeaks mutes the voters that fail their own check: their learned weight drops to almost zero, or to the
// value measured on a separate test file. A voter is spared if it was scored on enough rows outside its training data.
func (r *Result) lowerLeaks(learned []float64, rows []Row) {
	usual := r.meanWithoutLeaks(learned)
	for j, m := range r.View.Voters {
		if !failsOwnCheck(m) || hasEnoughNewRows(rows, j) {
			continue
		}
		learned[j] = weight.Negligible
		if earned := r.weightOnFile(m); earned > 0 {
			learned[j] = earned * usual
		}
	}
}

// weightOnFile returns m's vote weight multiplier as measured on a test file, or 0 if m has restarted, maybe with another
// model.
func (r *Result) weightOnFile(m *team.Member) float64 {
	test := r.FileResults[m.ID]
	if m.Online && m.HasRestartedSince(test.Version) {
		return 0
	}
	return test.Weight
}

// leaksOnFile uses a test file to fit a fair vote weight multiplier for each voter that fails its own check.
func (r *Result) leaksOnFile(file []Row) map[identity.ID]FileResult {
	tests := map[identity.ID]FileResult{}
	if !slices.ContainsFunc(r.View.Voters, failsOwnCheck) {
		return tests
	}
	learned := r.validationSet(vote.RaiseWeight, file, 2, r.equalFactors()).FitWeights(len(r.View.Voters))
	for j, m := range r.View.Voters {
		if failsOwnCheck(m) && hasEnoughNewRows(file, j) {
			tests[m.ID] = FileResult{Weight: learned[j] / r.meanWithoutLeaks(learned), Version: m.Version}
		}
	}
	return tests
}

func hasEnoughNewRows(rows []Row, voter int) bool {
	return lossesOf(rows, voter, isNew).sample().rows >= weight.MinRows
}

// meanWithoutLeaks returns the mean weight multiplier of the voters that lowerLeaks leaves alone, or 1 if there are none.
func (r *Result) meanWithoutLeaks(learned []float64) float64 {
	sum, voters := 0.0, 0.0
	for j, m := range r.View.Voters {
		if !failsOwnCheck(m) {
			sum, voters = sum+learned[j], voters+1
		}
	}
	if voters == 0 {
		return 1
	}
	return sum / voters
}

// KeepWeights returns the vote weight multipliers to use while some votes are missing, as when teammates are offline. Each
// voter keeps its earlier value. The exception is a voter whose leakage was just found or fixed: it gets its new value,
// because muting or unmuting it does not depend on the missing votes.
func (r *Result) KeepWeights(earlier map[identity.ID]float64) map[identity.ID]float64 {
	kept := map[identity.ID]float64{}
	maps.Copy(kept, earlier)
	for _, m := range r.View.Voters {
		if now := r.Learned.Of[m.ID]; m.CanVote() && !m.IsCrossValidating() && weight.IsNegligible(now) != weight.IsNegligible(earlier[m.ID]) {
			kept[m.ID] = now
		}
	}
	return kept
}
