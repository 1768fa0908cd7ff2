//go:build full

package agent_test

import (
	"testing"

	"caucus/tests/simulation"
)

func TestLentModelIsAcknowledgedOnlyOnceStored(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo")
		ana.serve(ana.garden(1), "--model=bayes")
		ana.FillDisk(true)
		bo.serve(bo.garden(2), "--model=tree", "--lend", "--join", ana.link().String())
		ana.eventually("GET /members", `"copy":`)
		bo.has(bo.send("GET /lending", ""), `"holders":\[\],"pending":false`)

		ana.FillDisk(false)
		bo.eventually("GET /lending", `"holders":\["ana"\]`)
		bo.Kill()
		ana.Kill()
		_, voters := ana.serve().askTall()
		ana.has(voters, "bo:tree")
	})
}
