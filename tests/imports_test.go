package tests

import (
	"os/exec"
	"strings"
	"testing"
)

// layers lists the folders from the bottom up. A package belongs to the longest folder that contains it. It may import
// packages of that folder and of earlier lines, but not of a neighbour on its own line.
var layers = [][]string{
	{"internal/advice", "internal/ballast"},
	{"ml", "cluster"},
	{"node/api"},
	{"node/question", "node/event"},
	{"node/vote", "node/queue"},
	{"node/team"},
	{"node/consensus", "node/privacy"},
	{"node/server"}, // the core ends here
	{"node/model/upstream/curl"},
	{"node/model/upstream/wire"},
	{"node/model/upstream/contract"}, // the executor knows nothing of detection
	{"node/scoring", "node/model/upstream/sniff"},
	{"node/model"},
	{"node/names"},
	{"node/addon"},
	{"node/addon/evaluate"},
	{"node"},
	{"internal/settings"},
	{"internal/terminal"},
	{"internal/agent"},
	{"internal/cli"},
	{"cmd"},
	{"bench", "tests"},
}

func layerOf(pkg string) (folder string, level int) {
	for i, line := range layers {
		for _, f := range line {
			if strings.HasPrefix(pkg+"/", "caucus/"+f+"/") && len(f) > len(folder) {
				folder, level = f, i
			}
		}
	}
	return folder, level
}

func TestImportsGoInOneDirection(t *testing.T) {
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...").Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(out)) {
		packages := strings.Fields(line)
		folder, level := layerOf(packages[0])
		if folder == "node" && packages[0] != "caucus/node" {
			t.Errorf("%s is not part of the core: move it to node/addon", packages[0])
		}
		for _, imported := range packages[1:] {
			other, otherLevel := layerOf(imported)
			if other != "" && other != folder && otherLevel >= level {
				t.Errorf("%s imports %s, which is not in a lower layer: put the code where both may use it", packages[0], imported)
			}
		}
	}
}
