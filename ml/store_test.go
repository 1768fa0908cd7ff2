package ml_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"math"
	"os"
	"regexp"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/train"
)

// reloaded saves m and loads it again.
func reloaded(t *testing.T, m *train.Model) *train.Model {
	t.Helper()
	var file bytes.Buffer
	must.NoError(t, m.Save(&file))
	loaded, err := train.Load(&file)
	must.NoError(t, err)
	return loaded
}

func format3(t *testing.T, name string) io.Reader {
	t.Helper()
	b, err := os.ReadFile("testdata/format3/" + name + ".model")
	must.NoError(t, err)
	return bytes.NewReader(b)
}

// The files answer as they did when they were saved.
func TestFormat3Opens(t *testing.T) {
	row := ml.Row{ml.Number(4.5), ml.Text("north"), ml.Text("2024-03-05 18:30"), ml.Text("please send the glass soon")}
	for name, want := range map[string]float64{"auto-late": 0.05674, "auto-price": 12.13862, "linear-late": 0.07625, "linear-price": 12.04039} {
		m, err := train.Load(format3(t, name))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		a := ask(t, m, row)[0]
		if got := append(a.Probabilities, a.Number)[0]; a.Abstain != "" || !(math.Abs(got-want) < 1e-4) {
			t.Errorf("%s: got %.5f, want %v", name, got, want)
		}
	}
}

func TestLoadRejectsCorruptAutoModel(t *testing.T) {
	z, err := gzip.NewReader(format3(t, "auto-late"))
	must.NoError(t, err)
	file, err := io.ReadAll(z)
	must.NoError(t, err)
	for old, damaged := range map[string]string{
		`"classifier":\[`:              `"classifier":[],"other":[`,
		`\{"kind":"linear"`:            `null,{"kind":"linear"`,
		`"kind":"linear"`:              `"kind":"auto"`,
		`"share":`:                     `"share":-`,
		`"share":0`:                    `"share":7`,
		`("bayes".*?"power":)`:         `$1-`,
		`("linear".*?"vocabulary":\[)`: `$1"more",`,
		`"weights":\[(\[.*?\])`:        `"weights":[$1,$1,$1`,
		`"labels":\[`:                  `"labels":["more",`,
	} {
		other := regexp.MustCompile(old).ReplaceAllString(string(file), damaged)
		if _, err := train.Load(strings.NewReader(compress(other))); err == nil {
			t.Errorf("it opens with %s in place of %s", damaged, old)
		}
	}
}
