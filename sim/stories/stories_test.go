package stories

import (
	"fmt"
	"testing"
)

func TestSeeds(t *testing.T) {
	for seed := range uint64(5) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { play(t, generate(seed)) })
	}
}
