//go:build full

package web_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
)

// expectCodePredicts runs the page's code in each language in a folder, and checks the label of the reply.
func (p *page) expectCodePredicts(want, folder, password string) {
	p.t.Helper()
	p.eval(`document.getElementById("code").open = true`)
	for _, language := range []struct{ name, program, file string }{
		{"curl", "bash", "ask.sh"},
		{"Python", "/usr/bin/python3", "ask.py"},
		{"JavaScript", "node", "ask.mjs"},
	} {
		p.wait(fmt.Sprintf(`(document.getElementById("code-%s").click(), true)`, language.name))
		p.wait(fmt.Sprintf(`document.getElementById("snippet").textContent.includes("Bearer") === %t`, password != ""))
		code := p.eval(`document.querySelector("#snippet .copy code").textContent`)
		if password != "" && strings.Contains(code, password) {
			p.t.Errorf("the code has the password:\n%s", code)
		}
		cmd := exec.CommandContext(p.ctx, language.program, write(p.t, filepath.Join(folder, language.file), code))
		cmd.Dir = folder
		cmd.Env = append(os.Environ(), "CAUCUS_PASSWORD="+password, "no_proxy=*", "NO_COLOR=1")
		out, err := cmd.CombinedOutput()
		unquoted := strings.NewReplacer(`"`, "", "'", "", " ", "").Replace(string(out))
		_, label, _ := strings.Cut(unquoted, "label:") // the ensemble's comes before the votes
		if err != nil || !strings.HasPrefix(label, want) {
			p.t.Errorf("%s\nprints %s (%v), want the label %s", code, out, err, want)
		}
	}
}

const awkward = "it's \"é\" ’ 猫 🌸 $(exit) `exit` ${x} \\n \\' !x (--drop a)\nEOF\u2028end"

// matcher returns a model that predicts whether a row is exactly want.
func matcher(want ml.Row) ml.Model {
	card := ml.Card{Labels: []string{"changed", "intact"}, Columns: []ml.Column{
		{Name: awkward, Text: true, Values: []string{"plain", awkward}},
		{Name: "__proto__", Min: -1, Max: 9, Typical: 3},
		{Name: "weights", Min: -1, Max: 9, Typical: 3},
		{Name: "here"},
	}}
	return modeltest.Fake(card, modeltest.PerRow(func(row ml.Row) ml.Prediction {
		if slices.EqualFunc(row, want, func(a, b ml.Value) bool { return a.String() == b.String() }) {
			return ml.Prediction{Label: 1}
		}
		return ml.Prediction{Label: 0}
	}))
}

// Only bo recognises the row. His vote needs the password, and wins by its fixed weight.
func TestCodeSnippetsSendFormValuesUnchanged(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	ana := startNode(t, node.Config{Name: "ana", Model: matcher(nil), Weights: api.FixedWeights{"bo": 9}}, nil)
	bo := node.Config{Name: "bo", Model: matcher(ml.Row{ml.Text(awkward), ml.Number(3), ml.Number(-1e-7), {}})}
	bo.MembersOnly = true
	startNode(t, bo, []*node.Node{ana})
	password := nodetest.Password(ana)

	p := open(t, ana.WebUILink())
	p.see("#node", "Team of 2")
	p.eval(`Object.assign(document.getElementById("value-0"), {selectedIndex: 2}).dispatchEvent(new Event("change"))`)
	p.eval(`document.getElementById("code").open = true`)
	p.enter("#value-2", "-0.0000001")
	p.see("#snippet", `"weights": -1e-7`)
	p.expectCodePredicts("intact", t.TempDir(), password)

	p.click("#here")
	p.pick("#for", api.ForAnyone)
	p.see("#snippet", `"for": "anyone"`)
	p.expectCodePredicts("changed", t.TempDir(), password)
	p.click("#here")
	p.clean()
}
