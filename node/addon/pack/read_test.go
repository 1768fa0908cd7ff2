package pack_test

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/addon/pack"
)

// stored is a team that 0.3.0 has packed: auto, randforest and linear, each with a third of the flowers.
func stored(t testing.TB) []byte {
	t.Helper()
	file, err := os.ReadFile("testdata/format-3.caucus")
	must.NoError(t, err)
	return file
}

func TestFormat3(t *testing.T) {
	m, err := pack.Read(stored(t))
	if err != nil || len(m.View().Voters) != 3 {
		t.Fatal(m, err)
	}
	iris := dataset.Iris()
	for _, i := range []int{0, 60, 120} {
		if got, err := m.Predict(t.Context(), []ml.Row{iris.Row(i)}); err != nil || got[0].Label != iris.Y[i] || got[0].Abstain != "" {
			t.Errorf("flower %d: %+v, %v", i, got, err)
		}
	}
}

func TestBadFilesAreRefused(t *testing.T) {
	file := stored(t)
	text := unzip(file)
	with := func(old, other string) []byte { return zip(bytes.Replace(text, []byte(old), []byte(other), 1)) }
	for want, bad := range map[string][]byte{
		"damaged: unexpected EOF":     file[:len(file)/2],
		"update caucus":               with(`"version":3`, `"version":13`),
		"weights are out of range":    with(`"power":`, `"power":-`),
		"the model of":                with(`"model":"H4sI`, `"model":"AAAA`),
		"do not match its model card": with(`"setosa"`, `"rose"`),
		"it has 103 members":          with(`"members":[`, `"members":[`+strings.Repeat("{},", 100)),
		"too large":                   with(`"columns":[`, `"columns":[`+strings.Repeat("{},", 2<<20)),
	} {
		if _, err := pack.Read(bad); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
