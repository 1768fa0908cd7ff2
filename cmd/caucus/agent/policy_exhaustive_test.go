//go:build full

package agent_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"caucus/tests/simulation"
)

func TestHiddenRowsLeakThroughNoExportPath(t *testing.T) {
	forEachSource(t, func(t *simulation.T, p *person, args []string, isUpload, isControl bool) {
		if isUpload {
			p.want(200, "", "PATCH /settings", `{"data":"t.csv","model":"tree","lend":true,"hand-out":true}`)
		} else {
			p.serve(p.path("t.csv"), "--model=tree", "--lend", "--hand-out")
		}
		handedOut := []byte(p.handsOut())
		check := func(want bool, out map[string][]byte) {
			t.Helper()
			for way, data := range out {
				found := slices.ContainsFunc(rowMarker.FindAll(data, -1), func(m []byte) bool { return !bytes.Contains(handedOut, m) })
				if way == "answers" { // predictions reveal targets, and have no cell to search for
					found = data != nil
				}
				if found != want {
					t.Errorf("%s has a hidden row: %v", way, found)
				}
			}
		}
		if !isControl {
			check(false, p.waysOut(t, args...))
		}
		const question = "30 rows matching the hidden test"
		if isUpload {
			p.want(409, question, "PATCH /settings", `{"hand-out":false}`)
			p.want(200, "", fmt.Sprint("PATCH /settings?confirm=", isControl), fmt.Sprintf(`{"hand-out":false,"lend":%v}`, isControl))
		} else {
			asked, answer := fmt.Sprint(p.try(append(args, "--hand-out=false")...)), "--lend=false"
			p.has(asked, question)
			if isControl {
				answer = yesTo(asked)
			}
			p.serve(append(args, "--hand-out=false", answer)...)
		}
		if isControl {
			args = append(args, "--yes=all")
		}
		check(isControl, p.serve().waysOut(t, args...))
	})
}
