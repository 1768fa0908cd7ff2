package tries

import (
	"fmt"
	"testing"

	"caucus/node/api"
)

func TestOwnTargetsPushOutNoSubmission(t *testing.T) {
	class := task{Keeper: "teacher", Target: "Survived"}
	var h history
	h.switchTo(class)
	h.use(api.Try{Figure: 0.8})
	for i := range 2 * maxOtherTasks {
		h.switchTo(task{Target: fmt.Sprint("column", i)})
		h.use(api.Try{})
	}
	if len(h.Others) != maxOtherTasks+1 {
		t.Errorf("it keeps %d other tasks", len(h.Others))
	}
	if h.switchTo(class); len(h.Tries) != 1 || h.Tries[0].Figure != 0.8 {
		t.Errorf("the submissions are %v", h.Tries)
	}
}
