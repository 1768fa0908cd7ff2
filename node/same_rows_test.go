//go:build full

package node_test

import (
	"testing"

	"caucus/tests/simulation"
)

func TestMembersWithTheSameRowsEvaluateThemselves(t *testing.T) {
	simulation.Run(t, testMembersWithTheSameRowsEvaluateThemselves)
}
