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
	"ml":                          {"ml/internal/phrase", "ml/table"},
	"ml/picture":                  {"ml", "ml/internal/parallel", "ml/table"},
	"ml/dataset":                  {"ml", "ml/picture", "ml/internal/parallel", "ml/internal/phrase", "ml/table"},
	"ml/train":                    {"ml", "ml/dataset", "ml/internal/parallel", "ml/internal/phrase", "ml/algorithms", "ml/table"},
	"ml/groups":                   {"ml", "ml/dataset"},
	"ml/algorithms":               {"ml/internal/parallel"},
	"ml/table":                    {"ml/internal/phrase"},
	"ml/onnx":                     {"ml", "ml/dataset"},
	"cluster/identity":            {},
	"cluster/session":             {"cluster/identity"},
	"cluster/gossip":              {"cluster/identity"},
	"cluster/reach":               {"cluster/machine"},
	"cluster/tunnel":              {"cluster/identity", "cluster/reach"},
	"cluster/nearby":              {"cluster/identity", "cluster/machine"},
	"cluster":                     {"cluster/identity", "cluster/session", "cluster/gossip", "cluster/reach", "cluster/machine"},
	"node/vote":                   {},
	"node/vote/similarity":        {"ml", "ml/groups", "node/question", "node/vote/weight"},
	"node/api":                    {"ml", "ml/train", "ml/table", "cluster/identity", "cluster/machine"},
	"node/addon/lend":             {"ml", "ml/train", "ml/onnx", "cluster", "cluster/identity", "node/api", "node/team"},
	"node/addon/evaluate/finding": {"ml", "node/api"},
	"node/addon/evaluate/judge":   {"cluster/identity", "ml", "ml/train", "node/api", "node/team/compare", "node/addon/evaluate/finding", "node/addon/evaluate/metrics", "node/team", "node/vote/weight", "node/vote"},
	"node/addon/evaluate/metrics": {"node/addon/evaluate/finding", "node/api", "node/vote", "ml"},
	"node/addon/upstream":         {"ml/picture", "ml", "ml/dataset", "ml/groups", "cluster/reach", "cluster/machine"},
	"node/addon/upstream/llm":     {"ml", "node/addon/upstream"},
	"node/server/web":             {},
	"node/question":               {"node/api/shell", "ml", "ml/picture", "ml/train", "ml/table", "node/api"},
	"node/team":                   {"ml/picture", "ml", "ml/train", "ml/groups", "cluster", "cluster/identity", "node/api", "node/vote/similarity", "node/question", "node/vote", "node/team/compare", "node/vote/weight"},
	"node/consensus":              {"ml/table", "ml", "ml/train", "cluster", "cluster/identity", "node/api", "node/question", "node/team", "node/vote", "node/vote/weight"},
	"node/team/compare":           {"ml", "node/api", "node/question", "node/vote/weight"},
	"node/addon/evaluate":         {"cluster/identity", "ml", "ml/train", "ml/groups", "node/api", "node/addon/labels", "node/question", "node/team", "node/vote", "node/vote/weight", "node/addon/evaluate/heldout", "node/addon/evaluate/finding", "node/addon/evaluate/judge", "node/consensus"},
	"node/addon/evaluate/heldout": {"cluster", "cluster/identity", "ml", "ml/dataset", "ml/train", "ml/table", "node/api", "node/question", "node/team", "node/vote/weight"},
	"node/addon/evaluate/report":  {"node/addon/evaluate/finding", "node/addon/evaluate/metrics", "ml", "ml/table", "node/api"},
	"node/addon/hiddentest":       {"cluster", "cluster/identity", "cluster/reach", "cluster/session", "ml", "ml/dataset", "ml/picture", "ml/table", "node/api", "node/addon/evaluate/heldout", "node/question", "node/team", "node/vote", "cluster/machine"},
	"node/addon/uploads":          {"cluster/identity", "ml", "ml/dataset", "ml/picture", "ml/table", "node/api"},
	"node/addon/labels":           {"cluster", "cluster/identity", "ml", "node/api", "node/team"},
	"node/vote/weight":            {"node/api", "ml", "node/vote"},
	"cmd/caucus/resume":           {"node/api/shell", "ml/picture", "cluster/identity", "cmd/caucus/terminal", "configs", "ml", "ml/dataset", "ml/table", "node", "node/api", "node/addon/upstream", "cluster/machine"},
	"node/addon/batch":            {"cluster/identity", "ml/picture", "ml", "ml/dataset", "ml/table", "node/api"},
	"cmd/caucus/terminal":         {"node/api/shell", "ml"},
	"node/addon/pack":             {"ml", "ml/train", "ml/groups", "ml/onnx", "cluster", "cluster/identity", "node/api", "node/addon/lend", "node/consensus", "node/question", "node/team"},
	"node/addon/upstream/names":   {"ml", "node/team", "node/addon/upstream", "node/api"},
	"node/privacy":                {"ml", "ml/dataset", "ml/groups", "cluster", "cluster/identity", "node/api", "node/team"},
	"node/server":                 {"node/addon/batch", "node/addon/uploads", "ml/dataset", "node/addon/hiddentest", "node/addon/evaluate/report", "ml/picture", "ml", "ml/table", "cluster", "node/api", "node/consensus", "node/question", "node/team", "node/server/web", "node/addon/labels", "node/privacy", "node/addon/evaluate"},
	"node":                        {"node/api/shell", "node/addon/uploads", "node/addon/hiddentest", "node/vote/weight", "node/team/compare", "ml", "ml/picture", "ml/dataset", "ml/groups", "cluster", "cluster/identity", "cluster/nearby", "cluster/reach", "cluster/session", "cluster/tunnel", "node/api", "node/addon/lend", "node/addon/upstream/names", "node/consensus", "node/server", "node/team", "node/addon/upstream", "node/addon/upstream/llm", "node/addon/pack", "node/addon/evaluate", "node/addon/labels", "node/privacy", "node/addon/evaluate/heldout", "cluster/machine"},
	"configs":                     {"ml", "ml/train", "ml/groups", "ml/onnx", "cluster/identity", "cluster/tunnel", "node", "node/api", "cluster/machine"},
	"cmd/caucus":                  {"node/api/shell", "node/addon/hiddentest", "ml/picture", "ml", "ml/dataset", "ml/train", "ml/groups", "ml/table", "cluster/identity", "configs", "node", "node/api", "node/addon/pack", "node/addon/upstream", "node/vote", "cmd/caucus/resume", "node/addon/batch", "cmd/caucus/terminal", "node/privacy", "node/addon/evaluate/report", "cluster/machine", "cmd/caucus/describe", "cmd/caucus/host", "cmd/caucus/ballast"},
	"cluster/machine":             {"cluster/identity"},
	"cmd/caucus/describe":         {"cmd/caucus/terminal", "ml", "ml/train", "node/api", "node/question", "node/api/shell"},
	"cmd/caucus/host":             {"cluster", "cluster/identity", "cluster/machine", "cluster/session", "cmd/caucus/resume", "cmd/caucus/describe", "cmd/caucus/terminal", "configs", "ml", "ml/dataset", "ml/train", "ml/groups", "ml/algorithms", "ml/onnx", "ml/picture", "ml/table", "node", "node/api", "node/addon/hiddentest", "node/addon/evaluate/heldout", "node/addon/uploads", "node/addon/lend", "node/addon/pack", "node/privacy", "node/question", "node/api/shell", "node/addon/upstream", "node/addon/upstream/llm"},
	"sim":                         {"cluster/identity", "cluster/machine"},
	"sim/laptop":                  {"cmd/caucus/host", "cmd/caucus/terminal", "configs", "node/api", "sim"},
	"bench/models":                {"ml/algorithms"},
	"bench/teams":                 {"ml", "ml/dataset", "ml/train", "ml/groups", "cluster/identity", "node", "node/api", "node/addon/lend", "cluster/machine"},
	"bench/joint":                 {"ml", "ml/dataset", "node/api", "bench/teams"},
	"bench/owners":                {"ml", "node/api", "bench/teams"},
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
