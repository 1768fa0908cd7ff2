//go:build full || simulate

package scenarios

import (
	"fmt"
	"testing"
)

// Ed comes back with other columns, and asks Cy for held-out votes before she has his new card. After her restart he
// asks again, and must get the same votes. It takes five members, since a small team renews its views without a pause.
func TestWeightsDoNotDependOnWhenACardArrives(t *testing.T) {
	const scenario = `
		all have labels ids
		di lags ed 2ms
		ed lags di 2ms
		ana types data=shared model=linear
		bo types data=shared join=ana model=linear
		cy types data=shared drop=true join=ana model=tree
		di types data=shared join=ana model=knn
		ed types data=shared join=ana model=tree lend=true
		ed types ignore=%s
		all calm
		ed is-killed
		ed types ignore=%s
		all calm
		cy types
	`
	t.Run("fewer columns", func(t *testing.T) { play(t, fmt.Sprintf(scenario, "none", "age")) })
	t.Run("more columns", func(t *testing.T) { play(t, fmt.Sprintf(scenario, "age", "none")) })
}

func TestAStudentBehindATunnelNoticesThatSheIsCutOff(t *testing.T) {
	play(t, `
		ana tunnels
		ana types data=own hand-out=true
		bo types join=ana
		cy types join=bo
		cy moves-to 1`)
}
