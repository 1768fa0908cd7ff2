//go:build full || simulate

package scenarios

import "testing"

// The remover crashes before it can say who was offline. Those members must still be told that they are locked out.
func TestRemovalSurvivesCrashOfRemover(t *testing.T) {
	play(t, `
		bo lags cy 250ms
		bo lags di 250ms
		ana types
		bo types join=ana
		cy types join=bo
		di types join=cy
		bo types
		cy is-killed
		cy types
		bo crashes-at 7
		bo removes ana
		bo types
	`)
}

func TestMembersAreToldIfNobodyHasTheNewLink(t *testing.T) {
	play(t, `
		ana resumes
		bo follows ana
		di follows ana
		ed follows ana
		cy resumes
		all wait 30s
		bo is-killed
		ed is-killed
		di expels ana keeping
		di follows cy
		bo resumes
		ed resumes
		all heal
	`)
}

func TestAKeptMemberReturnsDuringTheRemoval(t *testing.T) {
	play(t, `
		ana resumes
		bo follows ana
		cy follows ana
		di follows ana
		ed follows di
		ed moves-to 1
		all wait 30s
		cy moves-to 1
		ed expels bo keeping
	`)
}

func TestARestartingMemberReturnsDuringARemovalThatKeepsNobody(t *testing.T) {
	play(t, `
		ana founds
		bo follows ana
		cy follows bo
		ed follows bo
		flo follows cy
		flo resumes
		ana expels ed
	`)
}

func TestTheSecondOfTwoRemovalsReplacesTheTokenOfTheFirst(t *testing.T) {
	play(t, `
		ana resumes
		bo follows ana
		cy follows bo
		di follows bo
		ed follows di
		flo follows ed
		flo races flo bo di
	`)
}

func TestASleeperHearsOfAResignationAndALaterRemovalSeparately(t *testing.T) {
	play(t, `
		ana founds
		bo follows ana
		cy follows ana
		di follows ana
		ed follows ana
		all wait 30s
		ed stops
		ana quits
		all wait 30s
		bo expels cy keeping
		all wait 30s
		cy moves-to 1
		bo expels di keeping
		ed moves-to 1
		ed resumes
		all wait 30s
		all heal
	`)
}

func TestAJoinByTheAdministratorsLinkIsRetriedAfterAVoidRemoval(t *testing.T) {
	play(t, `
		ana founds
		bo follows ana
		cy follows bo
		ana moves-to 1
		bo expels cy anyway
		bo follows ana
		all wait 1h
		all heal
	`)
}

func TestAMemberStaysOutUntilItsCrashedRemoverReturns(t *testing.T) {
	for name, then := range map[string]string{"she stays away": "", "she returns": "ana types"} {
		t.Run(name, func(t *testing.T) {
			play(t, `
				ana types
				bo types join=ana
				cy types join=ana
				all calm
				ana crashes-at 1
				ana removes cy
				all calm
				bo types
				`+then)
		})
	}
}

func TestARemoverCrashesAtEachWriteWhileTwoMembersSleep(t *testing.T) {
	for _, write := range []string{"1", "2", "3", "4", "5", "6"} {
		t.Run(write, func(t *testing.T) {
			play(t, `
				ana types
				bo types join=ana
				cy types join=ana
				di types join=ana
				all calm
				cy stops
				di stops
				ana crashes-at `+write+`
				ana removes bo
				ana frees-disk
				ana types
				cy types
				di types
			`)
		})
	}
}

func TestARemovalOnAFullDiskLocksOutTheOfflineMembers(t *testing.T) {
	play(t, `
		ana types
		bo types join=ana
		cy types join=ana
		di types join=ana
		all calm
		cy stops
		di stops
		ana fills-disk
		ana removes bo
		cy types
		di types
	`)
}

func TestARemoverIgnoresTheLinkOfHerVictim(t *testing.T) {
	play(t, `
		bo lags cy 10ms
		cy types
		bo types join=cy
		bo removes cy
		bo clicks join=cy yes
	`)
}

func TestAKeptLenderKnowsNobodyWhoStays(t *testing.T) {
	play(t, `
		ana resumes
		bo follows ana
		cy follows ana
		di follows bo
		di lends
		all wait 30s
		di stops
		bo stops
		cy resumes
		flo poses-as bo cy
		all wait 30s
		flo expels cy keeping
		flo expels ana keeping
		di resumes
		all heal
	`)
}
