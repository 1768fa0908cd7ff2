package tests

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// mayImport says which rooms each room may import. docs/architecture.md draws it.
var mayImport = map[string][]string{
	"ml":                  {"ml/internal/phrase", "ml/table"},
	"ml/picture":          {"ml", "ml/internal/parallel", "ml/table"},
	"ml/dataset":          {"ml", "ml/picture", "ml/internal/parallel", "ml/internal/phrase", "ml/table"},
	"ml/fit":              {"ml", "ml/dataset", "ml/internal/parallel", "ml/internal/phrase", "ml/models", "ml/table"},
	"ml/groups":           {"ml", "ml/dataset"},
	"ml/models":           {"ml/internal/parallel"},
	"ml/table":            {"ml/internal/phrase"},
	"ml/onnx":             {"ml", "ml/dataset"},
	"cluster/identity":    {},
	"cluster/session":     {"cluster/identity"},
	"cluster/gossip":      {"cluster/identity"},
	"cluster/reach":       {"cluster/machine"},
	"cluster/tunnel":      {"cluster/identity", "cluster/reach"},
	"cluster/nearby":      {"cluster/identity", "cluster/machine"},
	"cluster":             {"cluster/identity", "cluster/session", "cluster/gossip", "cluster/reach", "cluster/machine"},
	"node/weigh/vote":     {},
	"node/weigh/knows":    {"ml", "ml/groups", "node/rows", "node/weigh"},
	"node/api":            {"ml", "ml/fit", "ml/table", "cluster/identity", "cluster/machine"},
	"node/lend":           {"ml", "ml/fit", "ml/onnx", "cluster", "cluster/identity", "node/api", "node/team"},
	"node/exam/finding":   {"ml", "node/api"},
	"node/exam/judge":     {"cluster/identity", "ml", "ml/fit", "node/api", "node/compare", "node/exam/finding", "node/exam/measure", "node/team", "node/weigh", "node/weigh/vote"},
	"node/exam/measure":   {"node/exam/finding", "node/api", "node/weigh/vote", "ml"},
	"node/upstream":       {"ml/picture", "ml", "ml/dataset", "ml/groups", "cluster/reach", "cluster/machine"},
	"node/upstream/llm":   {"ml", "node/upstream"},
	"node/web":            {},
	"node/rows":           {"node/shell", "ml", "ml/picture", "ml/fit", "ml/table", "node/api"},
	"node/team":           {"ml/picture", "ml", "ml/fit", "ml/groups", "cluster", "cluster/identity", "node/api", "node/weigh/knows", "node/rows", "node/weigh/vote", "node/compare", "node/weigh"},
	"node/round":          {"ml/table", "ml", "ml/fit", "cluster", "cluster/identity", "node/api", "node/rows", "node/team", "node/weigh/vote", "node/weigh"},
	"node/compare":        {"ml", "node/api", "node/rows", "node/weigh"},
	"node/exam":           {"cluster/identity", "ml", "ml/fit", "ml/groups", "node/api", "node/labels", "node/rows", "node/team", "node/weigh/vote", "node/weigh", "node/exam/heldout", "node/exam/finding", "node/exam/judge", "node/round"},
	"node/exam/heldout":   {"cluster", "cluster/identity", "ml", "ml/dataset", "ml/fit", "ml/table", "node/api", "node/rows", "node/team", "node/weigh"},
	"node/report":         {"node/exam/finding", "node/exam/measure", "ml", "ml/table", "node/api"},
	"node/contest":        {"cluster", "cluster/identity", "cluster/reach", "cluster/session", "ml", "ml/dataset", "ml/picture", "ml/table", "node/api", "node/exam/heldout", "node/rows", "node/team", "node/weigh/vote", "cluster/machine"},
	"node/files":          {"cluster/identity", "ml", "ml/dataset", "ml/picture", "ml/table", "node/api"},
	"node/labels":         {"cluster", "cluster/identity", "ml", "node/api", "node/team"},
	"node/weigh":          {"node/api", "ml", "node/weigh/vote"},
	"cmd/caucus/again":    {"node/shell", "ml/picture", "cluster/identity", "cmd/caucus/terminal", "configs", "ml", "ml/dataset", "ml/table", "node", "node/api", "node/upstream", "cluster/machine"},
	"node/score":          {"cluster/identity", "ml/picture", "ml", "ml/dataset", "ml/table", "node/api"},
	"cmd/caucus/terminal": {"node/shell", "ml"},
	"node/pack":           {"ml", "ml/fit", "ml/groups", "ml/onnx", "cluster", "cluster/identity", "node/api", "node/lend", "node/round", "node/rows", "node/team"},
	"node/upstream/names": {"ml", "node/team", "node/upstream", "node/api"},
	"node/privacy":        {"ml", "ml/dataset", "ml/groups", "cluster", "cluster/identity", "node/api", "node/team"},
	"node/server":         {"node/score", "node/files", "ml/dataset", "node/contest", "node/report", "ml/picture", "ml", "ml/table", "cluster", "node/api", "node/round", "node/rows", "node/team", "node/web", "node/labels", "node/privacy", "node/exam"},
	"node":                {"node/shell", "node/files", "node/contest", "node/weigh", "node/compare", "ml", "ml/picture", "ml/dataset", "ml/groups", "cluster", "cluster/identity", "cluster/nearby", "cluster/reach", "cluster/session", "cluster/tunnel", "node/api", "node/lend", "node/upstream/names", "node/round", "node/server", "node/team", "node/upstream", "node/upstream/llm", "node/pack", "node/exam", "node/labels", "node/privacy", "node/exam/heldout", "cluster/machine"},
	"configs":             {"ml", "ml/fit", "ml/groups", "ml/onnx", "cluster/identity", "cluster/tunnel", "node", "node/api", "cluster/machine"},
	"cmd/caucus":          {"node/shell", "node/contest", "ml/picture", "ml", "ml/dataset", "ml/fit", "ml/groups", "ml/table", "cluster/identity", "configs", "node", "node/api", "node/pack", "node/upstream", "node/weigh/vote", "cmd/caucus/again", "node/score", "cmd/caucus/terminal", "node/privacy", "node/report", "cluster/machine", "cmd/caucus/describe", "cmd/caucus/host", "cmd/caucus/ballast"},
	"cluster/machine":     {"cluster/identity"},
	"cmd/caucus/describe": {"cmd/caucus/terminal", "ml", "ml/fit", "node/api", "node/rows", "node/shell"},
	"cmd/caucus/host":     {"cluster", "cluster/identity", "cluster/machine", "cluster/session", "cmd/caucus/again", "cmd/caucus/describe", "cmd/caucus/terminal", "configs", "ml", "ml/dataset", "ml/fit", "ml/groups", "ml/models", "ml/onnx", "ml/picture", "ml/table", "node", "node/api", "node/contest", "node/exam/heldout", "node/files", "node/lend", "node/pack", "node/privacy", "node/rows", "node/shell", "node/upstream", "node/upstream/llm"},
	"sim":                 {"cluster/identity", "cluster/machine"},
	"sim/laptop":          {"cmd/caucus/host", "cmd/caucus/terminal", "configs", "node/api", "sim"},
	"bench/models":        {"ml/models"},
	"bench/teams":         {"ml", "ml/dataset", "ml/fit", "ml/groups", "cluster/identity", "node", "node/api", "node/lend", "cluster/machine"},
	"bench/joint":         {"ml", "ml/dataset", "node/api", "bench/teams"},
	"bench/owners":        {"ml", "node/api", "bench/teams"},
}

func TestImportsGoInOneDirection(t *testing.T) {
	out, err := exec.Command("go", "list", "-json=ImportPath,Imports", "./...").Output()
	if err != nil {
		t.Fatal(err)
	}
	for decoder := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p struct {
			ImportPath string
			Imports    []string
		}
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		room := strings.TrimPrefix(p.ImportPath, "caucus/")
		for _, imported := range p.Imports {
			other, ours := strings.CutPrefix(imported, "caucus/")
			if ours && !slices.Contains(mayImport[room], other) {
				t.Errorf("%s imports %s: put the code where both may use it, or add it to mayImport and docs/architecture.md", room, other)
			}
		}
	}
}
