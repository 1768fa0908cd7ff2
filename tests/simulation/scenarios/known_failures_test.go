//go:build full || simulate

package scenarios

import "testing"

// These are scenarios that "make simulate" has found.

func TestFailedWebUIJoinLendsNothingToOldTeam(t *testing.T) {
	play(t, `
		ana types data=shared model=tree
		bo types join=ana
		ana clicks lend=true join=nowhere yes
	`)
}

func TestRemovedMemberDetectsLossOfAllPeers(t *testing.T) {
	play(t, `
		ana types
		bo types join=ana
		cy types join=ana
		di types join=bo
		ed types join=bo
		flo types join=ana
		bo removes di
		all calm
	`)
}

func TestANewTokenIsPassedOn(t *testing.T) {
	play(t, `
		ana types
		bo types join=ana
		cy types join=ana
		di types join=ana
		all calm
		ana cuts di
		ana removes cy
		ana moves-to 1
		all calm
	`)
}

func TestIsolatedNodeDetectsPartition(t *testing.T) {
	play(t, `
		ana types
		bo types join=ana
		cy types join=ana
		di types join=ana
		ed types join=ana
		flo types join=ana
		all calm
		ana moves-to 1
		all calm
	`)
}

func TestLateGossipDoesNotBringBackLabelledRows(t *testing.T) {
	play(t, `
		ana types data=shared drop=true model=tree lend=true
		bo types data=shared join=ana model=knn labels-from=members
		cy types data=shared join=bo model=linear
		di types data=shared drop=true join=ana model=tree
		all wait 2s
		ana labels 11
		ana labels share
		ana labels 5
		ana labels share
		all wait 120ms
		bo types
		all wait 10s
		ana stops
		ana labels 2
		ana labels share
		all wait 2ms
		ana labels clear
		all wait 2ms
		bo labels 11
		bo labels share
		all wait 2ms
		bo asks
		bo labels 5
		bo labels share
		ana labels clear
		all wait 1s
		ana labels 11
		ana labels share
		all wait 20ms
		cy labels clear
		all wait 3s
		bo is-killed
		bo types
		di asks
		ana is-killed
		ana types
		all wait 1ms
		cy labels undo
		all wait 2ms
		cy labels undo
		cy labels clear
		all wait 120ms
		bo labels 11
		bo labels share
		di labels undo
		di labels 11
		di labels share
		all wait 120ms
		di asks
		all wait 20ms
		ana types
		all wait 10s
		cy labels clear
		all wait 40ms
		cy labels 2
		cy labels share
		cy labels 5
		cy labels share
		bo is-killed
		bo types
		ana types
		bo labels undo
		cy labels undo
		all wait 10ms
		all wait 30s
		di labels 2
		di labels share
		all wait 400ms
		ana labels 11
		ana labels share
		ana labels clear
		all wait 10ms
		all wait 3s
		ana labels undo
		ana labels 2
		ana labels share
		all wait 250ms
		all wait 1ms
		all calm
		bo types
		all calm
		di is-killed
		di types
		all wait 100ms
		all calm
		bo types
		all calm
	`)
}

func TestRestartWhileMemberIsOfflineKeepsWeights(t *testing.T) {
	play(t, `
		ana types data=shared model=linear
		bo types data=shared drop=true join=ana model=knn
		cy types data=shared join=ana model=linear lend=true
		all calm
		bo is-killed
		all calm
		ana types
	`)
}

func TestJoiningOwnLinkKeepsPort(t *testing.T) {
	play(t, `
		ana types
		bo types join=ana
		all calm
		ana stops
		bo stops
		ana types join=ana yes
		bo types join=bo yes
	`)
}

func TestCrashDuringChangeLeavesNoStaleDropSetting(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true lend=true
		ana crashes-at 4
		ana clicks data=shared drop=true
		ana types
	`)
}

func TestADroppedColumnStaysDroppedInAnotherTable(t *testing.T) {
	play(t, `
		ana types data=own drop=true model=tree lend=true
		bo types join=ana
		ana types data=other
		ana types
	`)
}

func TestExportWithholdsSameDataAsNode(t *testing.T) {
	play(t, `
		ana types data=own drop=true model=tree
		ana exports table
		ana types hand-out=true yes
		ana exports table
	`)
}

func TestRefusedChangeLeavesNoStaleDropSetting(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true lend=true
		ana clicks data=shared drop=true join=nowhere yes
		ana types
	`)
}

func TestCrashDoesNotMixOldAndNewSettings(t *testing.T) {
	play(t, `
		ana types data=shared hand-out=true
		ana types data=other
		all wait 400ms
		ana crashes-at 7
		ana types hand-out=true yes
		ana types
	`)
}

func TestLabelUndoAfterRestartReachesAllMembers(t *testing.T) {
	play(t, `
		bo lags flo 120ms
		cy lags flo 250ms
		di lags bo 10ms
		di lags cy 2ms
		flo lags cy 250ms
		flo lags ed 10ms
		ana types data=own drop=true model=tree lend=true labels-from=members
		bo types data=own join=ana model=linear
		cy types data=own drop=true join=ana model=knn lend=true
		di types data=own drop=true join=cy model=knn lend=true
		ed types data=own drop=true join=bo model=tree
		flo types data=own join=di model=knn lend=true labels-from=members
		cy labels 2
		cy labels share
		all wait 100ms
		all calm
		cy labels 5
		cy labels share
		cy labels 2
		cy labels share
		cy clicks model=linear lend=true
		cy labels undo
	`)
}

func TestRemovalDuringScoringLosesNoScore(t *testing.T) {
	play(t, `
		ana types data=own drop=true hand-out=true model=knn lend=true
		bo types join=ana model=linear
		cy types data=own join=ana model=linear lend=true
		all calm
		ana types
		all wait 100ms
		cy removes bo
	`)
}

func TestTheLinkOfARemovedMemberLeadsToAnotherTeam(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true
		bo types join=ana
		cy types join=bo
		all calm
		cy removes bo
		ana types join=bo
		bo types
	`)
}

func TestTheLinkOfARemovedMemberMayLeadBackToTheTeam(t *testing.T) {
	play(t, `
		ana tunnels
		ana types
		bo types join=ana
		cy types join=ana
		bo removes cy
		bo clicks join=cy yes
	`)
}

func TestALinkMayLeadToAnotherTeamLater(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true
		bo types join=ana
		cy types join=bo
		cy removes bo
		bo stops
		ana types join=bo
		all calm
		bo types
	`)
}

func TestOfflineLendersVotesSurviveLateLabelledRows(t *testing.T) {
	play(t, `
		cy lags ana 250ms
		ana types data=own model=linear
		bo types data=own join=ana model=tree lend=true answers=asked
		cy types data=own join=ana model=tree labels-from=members
		ana labels 5
		ana labels share
		all calm
		bo stops
		all calm
		cy types
	`)
}

func TestLeavingJustAfterStartWithdrawsLentModel(t *testing.T) {
	play(t, `
		bo lags ana 40ms
		cy lags ana 250ms
		ana types data=own hand-out=true lend=true
		bo types join=ana labels-from=members
		cy types join=ana lend=true
		all wait 2s
		bo stops
		all wait 30s
		all calm
		cy types
		all wait 1s
		cy leaves
		bo types
		all calm
		bo has
	`)
}

func TestModelFileNamedAsFormerMemberGetsOwnScore(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true
		bo types join=ana
		all calm
		ana leaves
		bo exports table
		ana clicks with=bo
	`)
}

// A student behind a tunnel calls seldom after so long, but her request brings the teacher back.
func TestStudentBehindNATReconnectsAfterLongOutage(t *testing.T) {
	play(t, `
		ana is-at-home
		ana tunnels
		bo is-at-home
		ana types data=own hand-out=true
		bo types join=ana
		all calm
		ana stops
		all wait 11m
		all calm
		ana types
	`)
}

func TestRoundsSurvivePartitionAndLossOfRequesters(t *testing.T) {
	play(t, `
		ana types data=shared
		bo types join=ana data=shared
		cy types join=ana data=shared
		di types join=ana data=shared
		all calm
		cy moves-to 1
		di moves-to 1
		ana asks
		cy asks
		ana asks here
		all wait 30s
		bo asks
		di rotates
		di asks
		ana is-killed
		cy leaves
		di moves-to 0
		all calm
		ana types
	`)
}

func TestAPendingJoinHandsOutNothingToTheOldTeam(t *testing.T) {
	play(t, `
		ana types data=shared hand-out=true
		bo types join=ana
		cy types join=bo
		ana types join=nowhere
		ana clicks test=a yes
		all calm
		bo types
	`)
}

func TestARowWithAnUnknownCategoryIsExplainedWithItsOwnWeights(t *testing.T) {
	play(t, `
		ana types
		bo types data=shared join=ana model=knn
		cy types data=shared join=ana
		bo edits case
		bo types
		cy labels 2
		cy labels share
		cy asks here
		all wait 120ms
		cy asks
	`)
}

func TestANodeReturnsToItsOldTeamOnceItsNewSettingsAreUndone(t *testing.T) {
	play(t, `
		ana types data=own
		bo types data=own join=ana
		ana clicks
		ana types lend=true join=nowhere
		ana clicks lend=false
		all calm
		ana types
	`)
}

func TestARequestDuringAFailingDialStillReconnects(t *testing.T) {
	play(t, `
		ana tunnels
		ana lags bo 120ms
		ana lags cy 2ms
		bo is-at-home
		bo lags ana 10ms
		bo lags cy 40ms
		cy is-at-home
		cy tunnels
		cy lags ana 2ms
		cy lags bo 2ms
		ana types data=own drop=true model=linear lend=true labels-from=members
		bo types data=own drop=true join=ana model=tree lend=true
		cy types data=own drop=true join=ana model=linear lend=true
		all wait 2s
		bo exports table
		bo types with=bo
		cy types
		bo exports table
		bo clicks with=bo
		ana types data=own drop=true
		all wait 1ms
		bo exports table
		cy clicks with=none
		all wait 1s
		ana moves-to 2
		ana is-killed
		all wait 4m
		ana moves-to 0
		ana types
		cy asks
		all wait 1ms
		cy stops
		all calm
		ana clicks model=linear lend=true
	`)
}

func TestAKilledStartLeavesItsQuestionToTheNext(t *testing.T) {
	for _, change := range []string{"hand-out=false", "hand-out=false join=nowhere"} {
		t.Run(change, func(t *testing.T) {
			play(t, `
				ana types data=own hand-out=true lend=true
				ana crashes-at 3
				ana types `+change+`
				ana types
			`)
		})
	}
}

func TestARemovedReplicaIsToldSoAlthoughItsTeamIsDown(t *testing.T) {
	play(t, `
		ana deploys
		bo deploys
		cy moves-to 1
		cy deploys
		ana expels bo
		ana deploys
		bo deploys
		all heal
	`)
}

func TestAKilledStartLeavesItsErrorToTheNext(t *testing.T) {
	play(t, `
		ana types data=shared hand-out=true
		bo types join=ana
		all calm
		ana crashes-at 3
		ana types here=true
		ana types
		ana types here=false
	`)
}

func TestRowsLabelledUnderHereStayAfterIt(t *testing.T) {
	play(t, `
		ana types data=shared labels-from=members
		bo types data=shared join=ana here=true
		bo labels 11
		bo labels share
		bo types here=false
		bo labels 5
		bo labels share
	`)
}

func TestLeavingEndsLendingAndTheHiddenTest(t *testing.T) {
	play(t, `
		bo types lend=true model=tree test=c
		bo leaves
		cy types
		bo exports
		bo types`)
}

// This tree relies on the ward, so a file without that column would be refused.
func TestPredictionsAreLentForRowsWithAnEmptyFeature(t *testing.T) {
	play(t, `
		ana types data=own model=tree
		ana types lend=true answers=asked
	`)
}

func TestStudentKeepsHerOwnHiddenTestAfterARestart(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true
		cy types join=ana
		cy types test=c
		cy types
	`)
}

func TestARemovedMemberReturnsWithSendRows(t *testing.T) {
	play(t, `
		ana types
		bo types data=own join=ana
		ana removes bo
		bo types send-rows=true
		bo clicks join=ana
	`)
}

func TestBarredMemberGetsNoRoundAfterTheSplitEnds(t *testing.T) {
	play(t, `
		bo lags cy 250ms
		cy lags ana 2ms
		ana types data=own hand-out=true
		bo types join=ana
		cy types join=bo
		cy is-killed
		ana clicks yes
		ana removes bo
		bo types
		cy types
		cy removes ana
		all calm
		bo leaves
		ana clicks join=bo yes
	`)
}

func TestEmptyDropBesideLinkLiftsNothing(t *testing.T) {
	play(t, `
		ana types data=shared drop=true
		ana types drop=false join=nowhere
	`)
}

func TestRestartMayReturnJoiningNodeToItsOldTeam(t *testing.T) {
	play(t, `
		all have numbers
		ana types data=own model=tree
		bo types data=own join=ana model=tree
		all calm
		ana types data=other join=nowhere yes
		ana types data=own
		all calm
		ana types
		all calm
	`)
}

// After the restart, bo hears ana and cy first, which gives a quorum against ana. flo's absence must not preserve that.
func TestFirstTeammatesToReconnectMuteNobodyForGood(t *testing.T) {
	play(t, `
		all have numbers ids
		bo lags di 2ms
		bo lags ed 120ms
		cy lags ana 120ms
		flo lags ed 10ms
		ana types data=shared model=tree
		bo types data=shared drop=true join=ana model=linear lend=true labels-from=members
		cy types data=shared drop=true join=ana model=linear labels-from=members
		di types data=shared join=ana model=tree
		ed types data=shared drop=true join=bo model=tree lend=true labels-from=members
		flo types data=shared join=di model=tree labels-from=members
		all wait 2s
		flo clicks send-rows=true
		bo types lend=false
		bo types data=other yes
		all wait 30s
		bo clicks send-rows=false yes
		all calm
		ed types lend=false
		all wait 1s
		flo types
		flo is-killed
		all calm
		bo types
	`)
}

func TestAKilledJoinAsksAgainBeforeItHandsOut(t *testing.T) {
	play(t, `
		ana crashes-at 7
		ana types data=own hand-out=true join=nowhere
		ana types
		ana types hand-out=true
	`)
}
