package stories

import "testing"

// These are stories that "make simulate" has found.

func TestADeadLinkOnThePageSendsNothingNew(t *testing.T) {
	play(t, `
		ana types data=shared model=tree
		bo types join=ana
		ana clicks lend=true join=nowhere yes
	`)
}

func TestWhoLosesAllMembersAtOnceSoonKnows(t *testing.T) {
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

func TestWhoIsCutOffFromAllSoonKnows(t *testing.T) {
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
