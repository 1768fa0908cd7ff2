package tests

import (
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
)

// layers lists the folders from the bottom up, as docs/development/architecture.md draws them. A package belongs to the
// longest folder that contains it. It may import packages of that folder and of earlier lines, but not of a neighbour on
// its own line. A * stands for each subfolder.
var layers = [][]string{
	{"internal/clock", "internal/must", "internal/plain", "internal/textfile"},
	{"internal/advice", "internal/ballast", "internal/phrase"},
	{"ml", "cluster"},
	{"node/note"},
	{"node/api", "node/output"},
	{"node/input", "node/event", "node/queue"},
	{"node/model/upstream/curl", "node/model/upstream/naming"},
	{"node/model/upstream/wire"},
	{"node/model/upstream/contract"}, // the executor knows nothing of detection
	{"node/model/upstream/sniff", "node/model/upstream/formats", "node/model/upstream/ordering"},
	{"node/model/upstream/detect"},
	{"node/model"},
	{"node/vote"},
	{"node/team"},
	{"node/consensus", "node/privacy", "node/names"},
	{"node/consensus/wording"},
	{"node/consensus/reply"},
	{"node/consensus/explain", "node/consensus/history", "node/consensus/scoredtable"},
	{"node/scoring"},
	{"node/server"}, // the core ends here
	{"node/addon/*"},
	{"node/export", "node/port", "node/status"},
	{"node"},
	{"cmd/caucus/settings", "cmd/caucus/terminal"},
	{"cmd/caucus/migrate"},
	{"cmd/caucus/agent", "cmd/caucus/aggregate"},
	{"cmd/caucus/cli"},
	{"cmd/caucus"},
	{"bench", "python", "tests", "node/nodetest"},
}

// layerOf returns the folder in layers to which a package belongs, or "".
func layerOf(pkg string) (folder string, level int) {
	own := strings.TrimPrefix(pkg, "caucus/")
	for folder = own; folder != "."; folder = path.Dir(folder) {
		if folder != own && (folder == "node" || folder == "cmd/caucus") { // these two are single packages
			break
		}
		for level, line := range layers {
			if slices.Contains(line, folder) || slices.Contains(line, path.Dir(folder)+"/*") {
				return folder, level
			}
		}
	}
	return "", 0
}

func goList(t *testing.T, args ...string) string {
	out, err := exec.Command("go", append([]string{"list"}, args...)...).Output()
	must.NoError(t, err)
	return string(out)
}

func TestImportsGoInOneDirection(t *testing.T) {
	t.Parallel()
	for line := range strings.Lines(goList(t, "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...")) {
		packages := strings.Fields(line)
		folder, level := layerOf(packages[0])
		if folder == "" && packages[0] != "caucus" {
			t.Errorf("%s is in no layer: move it, or add it to layers and to the architecture page", packages[0])
			continue
		}
		for _, imported := range packages[1:] {
			other, otherLevel := layerOf(imported)
			if other != "" && other != folder && otherLevel >= level {
				t.Errorf("%s imports %s, which is not in a lower layer: move the code down, or declare an interface", packages[0], imported)
			}
		}
	}
}

func TestAskingAndCountingImportNoNotes(t *testing.T) {
	t.Parallel()
	for imported := range strings.FieldsSeq(goList(t, "-f", `{{join .Imports " "}}`, "./node/consensus")) {
		isWording := strings.HasPrefix(imported, "caucus/node/consensus/")
		if isWording || slices.Contains([]string{"caucus/node/note", "caucus/internal/advice", "caucus/internal/phrase"}, imported) {
			t.Errorf("node/consensus imports %s: record a fact there, and word it in node/consensus/wording", imported)
		}
	}
}

func TestTheGoClientNeedsFewModules(t *testing.T) {
	t.Parallel()
	modules := strings.Fields(goList(t, "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", "./node/api"))
	slices.Sort(modules)
	if modules = slices.Compact(modules); len(modules) > 6 {
		t.Errorf("node/api needs %v, want at most 6 modules", modules)
	}
}

func TestProgramLinksNoTestHelper(t *testing.T) {
	t.Parallel()
	linked := strings.Fields(goList(t, "-deps", "./cmd/caucus"))
	for _, helper := range []string{"caucus/internal/must", "caucus/ml/modeltest", "caucus/node/nodetest"} {
		if slices.Contains(linked, helper) {
			t.Errorf("the program imports %s, which is only for tests", helper)
		}
	}
}
