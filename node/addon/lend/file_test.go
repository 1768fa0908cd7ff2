package lend_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/modelfile"
	"caucus/node/addon/lend"
	"caucus/node/team"
)

// fileParts is the content of a mailed file. Teammates pass on the same parts, and check them in the same way.
type fileParts struct {
	Version         int
	Manifest, Model []byte
	Votes           []byte
}

func mailed(t testing.TB) (parts fileParts) {
	t.Helper()
	m := fitted(t, "tree")
	card := team.Card{Card: m.Card().Redacted(0), Lends: true, MembersOnly: true, Credit: map[identity.ID]team.Credit{"teammate": {}}}
	file, err := lend.WriteFile(identity.Generate(), "north", card, pack(t, m), nil)
	must.NoError(t, err)
	z, err := gzip.NewReader(bytes.NewReader(file))
	must.NoError(t, err)
	must.NoError(t, json.NewDecoder(z).Decode(&parts))
	return parts
}

func (p fileParts) read() (*lend.SignedModel, error) {
	var file bytes.Buffer
	z := gzip.NewWriter(&file)
	if err := errors.Join(json.NewEncoder(z).Encode(p), z.Close()); err != nil {
		return nil, err
	}
	return lend.ReadFile(file.Bytes())
}

func TestTamperedExportIsRejected(t *testing.T) {
	good := mailed(t)
	if p, err := good.read(); err != nil || p.Name != "north" || bytes.Contains(good.Manifest, []byte("teammate")) {
		t.Fatalf("%q: %v", good.Manifest, err)
	}
	replace := func(old, with string) func(*fileParts) {
		return func(p *fileParts) { p.Manifest = bytes.Replace(p.Manifest, []byte(old), []byte(with), 1) }
	}
	for name, c := range map[string]struct {
		alter func(*fileParts)
		want  string
	}{
		"the name":     {replace("north", "south"), "changed"},
		"members only": {replace(`"members_only":true`, `"members_only":false`), "changed"},
		"the model":    {func(p *fileParts) { p.Model = pack(t, fitted(t, "bayes")) }, "changed"},
		"the votes":    {func(p *fileParts) { p.Votes = []byte("{}") }, "changed"},
		"no manifest":  {func(p *fileParts) { p.Manifest = nil }, "no signature"},
		"the format":   {func(p *fileParts) { p.Version++ }, "update caucus"},
	} {
		parts := good
		c.alter(&parts)
		if _, err := parts.read(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Anybody can sign a manifest, so its content must not crash a node.
func FuzzManifest(f *testing.F) {
	good, key := mailed(f), identity.Generate()
	_, text, _ := identity.Verify(good.Manifest)
	f.Add(text)
	f.Add([]byte("null"))
	f.Fuzz(func(t *testing.T, text []byte) {
		parts := good
		parts.Manifest = key.Sign(text)
		if p, err := parts.read(); err == nil && !ml.MatchesCard(p.Model(), p.Card.Card) {
			t.Error("the model does not fit its card")
		}
	})
}

// "caucus export" of 0.7.0 has made both files from 90 made-up plants. A change to the hash of a row would lose their answers.
func TestExportsOfFormat7StillPredict(t *testing.T) {
	rows := []ml.Row{
		{ml.Number(80.1), ml.Text("clay"), ml.Text("2024-05-21")},
		{ml.Number(5.3), {}, ml.Text("2024-03-15")},
	}
	for _, name := range []string{"model-7.caucus", "answers-7.caucus"} {
		file, err := os.ReadFile(filepath.Join("testdata", name))
		if err != nil || !modelfile.IsExport(file[:1024]) {
			t.Fatalf("%s is no copy: %v", name, err)
		}
		p, err := lend.ReadFile(file)
		if err != nil {
			t.Fatal(name, err)
		}
		models := []ml.Model{p.Model()}
		if answers, ok := p.Model().(team.LentPredictions); ok {
			models = append(models, answers.ByNearestCentroid(p.Card.Groups))
		}
		for _, m := range models {
			got, err := m.Predict(t.Context(), rows)
			if err != nil || got[0].Abstain+got[1].Abstain != "" || got[0].Label != 1 || got[1].Label != 0 {
				t.Errorf("%s, %T: %+v, %v", name, m, got, err)
			}
		}
	}
}

func TestExportWithTrainingRowsIsRejected(t *testing.T) {
	knn := fitted(t, "knn")
	var model bytes.Buffer
	must.NoError(t, knn.Save(&model))
	file, _ := lend.WriteFile(identity.Generate(), "north", team.Card{Card: knn.Card().Redacted(0), Lends: true}, model.Bytes(), nil)
	if _, err := lend.ReadFile(file); err == nil || !strings.Contains(err.Error(), "stores training rows") {
		t.Errorf("it is read: %v", err)
	}
}

func TestExportsShareATotalSizeLimit(t *testing.T) {
	var compressed bytes.Buffer
	z := gzip.NewWriter(&compressed)
	z.Write(make([]byte, 8<<20))
	z.Close()
	for _, file := range [][]byte{make([]byte, 8<<20), compressed.Bytes()} {
		large := []*lend.SignedModel{lend.Unsigned("bo", time.Time{}, team.Card{}, file, nil)}
		if err := lend.CheckMailedLimits(slices.Repeat(large, 32)); err != nil {
			t.Error(err)
		}
		if err := lend.CheckMailedLimits(slices.Repeat(large, 33)); err == nil || !strings.Contains(err.Error(), "256 MB") {
			t.Errorf("got %v, want a refusal", err)
		}
	}
}
