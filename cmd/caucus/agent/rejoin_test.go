//go:build full

package agent_test

import (
	"encoding/json"
	"testing"

	"caucus/tests/simulation"
)

func TestARemovedTeacherRejoinsWithHerScores(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		teacher, ana := lesson(t)
		score, table := teacher.markOf(1, "ana").Figure, teacher.handsOut()
		ana.want(200, "teacher", "POST /members/"+ana.members().Teacher+"/remove", "")
		teacher.until("the link is outdated", func() bool { return teacher.members().LinkOutdated })

		line, _ := json.Marshal(map[string]string{"join": "caucus serve " + ana.members().Invitation})
		teacher.want(200, `"hand-out":true`, "PATCH /settings", string(line))
		ana.eventually("GET /board", `"name":"ana","model":"bayes","rank"`)
		if teacher.members().LinkOutdated || teacher.markOf(1, "ana").Figure != score || teacher.handsOut() != table {
			t.Error("the lesson does not go on as before")
		}
	})
}
