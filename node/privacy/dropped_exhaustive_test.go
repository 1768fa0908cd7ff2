//go:build full

package privacy_test

import (
	"testing"

	"caucus/tests/simulation"
)

func TestADroppedCellChangesNoToldByte(t *testing.T) {
	simulation.Run(t, testADroppedCellChangesNoToldByte)
}
