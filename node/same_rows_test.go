//go:build full

package node_test

import (
	"testing"

	"caucus/tests/simulation"
)

func TestMembersWithSameTableAreScoredOutOfFold(t *testing.T) {
	simulation.Run(t, testMembersWithSameTableAreScoredOutOfFold)
}
