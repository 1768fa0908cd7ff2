//go:build full

package privacy_test

import (
	"testing"

	"caucus/tests/simulation"
)

func TestDroppedCellChangesNoSharedByte(t *testing.T) {
	simulation.Run(t, testDroppedCellChangesNoSharedByte)
}
