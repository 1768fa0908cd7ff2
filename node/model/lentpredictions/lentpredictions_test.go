package lentpredictions_test

import (
	"bytes"
	"cmp"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node/input"
	"caucus/node/model/lentpredictions"
)

// echo predicts the last digit of a row's first value, and abstains if that is negative.
func echo(card ml.Card) ml.Model {
	return modeltest.Fake(card, modeltest.PerRow(func(row ml.Row) ml.Prediction {
		x, _ := row[0].Number()
		p := ml.Prediction{Abstain: "the secret is negative"}
		if x >= 0 {
			p = ml.Prediction{Label: int(x) % 10, Probabilities: make([]float64, 10)}
			p.Probabilities[p.Label] = 1
		}
		return p
	}))
}

var card = ml.Card{Labels: strings.Split("abcdefghij", ""), Columns: []ml.Column{{Name: "x"}, {Name: "word", Text: true}}}

func lend(t *testing.T, rows []ml.Row, dropped ...string) ([]byte, *lentpredictions.Model) {
	t.Helper()
	w := lentpredictions.NewWriter(echo(card), card, dropped)
	must.NoError(t, cmp.Or(lentpredictions.Check(card, len(rows)), w.Add(t.Context(), input.Rows{Names: input.NamesOf(card.Columns), Values: rows})))
	file, err := w.File()
	must.NoError(t, err)
	m, err := lentpredictions.Read(file, card)
	must.NoError(t, err)
	return file, m
}

func row(x float64, word string) ml.Row { return ml.Row{ml.Number(x), ml.Text(word)} }

func TestRowLookupToleratesEquivalentValueFormats(t *testing.T) {
	for _, c := range []struct {
		lent, asked ml.Row
		isFound     bool
	}{
		{row(0.1, "a"), row(float64(float32(0.1)), " a "), true},
		{row(0.30000000000000004, "007"), ml.Row{ml.Text("0.3"), ml.Number(7)}, true},
		{row(1, "True"), row(1, "TRUE"), true},
		{row(1, "NA"), row(1, ""), true},
		{row(1, "2024-05-01"), row(1, "2024-05-01 00:00:00"), true},
		{row(1, "2024-05-01T10:00:00Z"), row(1, "2024-05-01 10:00:00+00:00"), true},
		{row(1, "a"), row(1, "A"), false},
		{row(1, "a"), row(1, ""), false},
		{row(0, "a"), ml.Row{{}, ml.Text("a")}, false},
		{row(1.00001, "a"), row(1.00002, "a"), false},
		{row(123456789012, "a"), row(123456789013, "a"), false},
		{row(1, "12345678901234567890"), row(1, "12345678901234567891"), false},
	} {
		if _, m := lend(t, []ml.Row{c.lent}); (m.CountUnknown([]ml.Row{c.asked}) == 0) != c.isFound {
			t.Errorf("lent %v, asked %v: want found = %v", c.lent, c.asked, c.isFound)
		}
	}
}

func TestFileRevealsNoCellAndIgnoresDroppedColumns(t *testing.T) {
	file, _ := lend(t, []ml.Row{row(1, "secret"), row(-1, "secret")})
	if bytes.Contains(file, []byte("secret")) {
		t.Errorf("the file is %q", file)
	}
	a, _ := lend(t, []ml.Row{row(1, "ana")}, "Word")
	b, _ := lend(t, []ml.Row{row(1, "bo")}, "Word")
	if !bytes.Equal(a, b) {
		t.Error("a dropped cell changes the file")
	}
}

func TestRowsThatOnlyADroppedColumnTellsApartAreRefused(t *testing.T) {
	lend(t, []ml.Row{row(1, "a"), row(11, "a")}, "x") // their answers are equal
	w := lentpredictions.NewWriter(echo(card), card, []string{"x"})
	must.NoError(t, w.Add(t.Context(), input.Rows{Names: input.NamesOf(card.Columns), Values: []ml.Row{row(1, "a"), row(2, "a")}}))
	if _, err := w.File(); err == nil || !strings.Contains(err.Error(), "dropped column") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestHalfAMillionPredictionsFitSizeLimit(t *testing.T) {
	rows := make([]ml.Row, 500_000)
	for i := range rows {
		rows[i] = row(float64(i), "")
	}
	file, m := lend(t, rows)
	if len(file) > lentpredictions.MaxSize || lentpredictions.Count(file) != len(rows) {
		t.Fatalf("%d bytes have %d answers", len(file), lentpredictions.Count(file))
	}
	for i := 0; i < len(rows); i += 997 {
		if got, _ := m.Predict(t.Context(), rows[i:i+1]); got[0].Abstain != "" || got[0].Label != i%10 || got[0].Probabilities[i%10] != 1 {
			t.Fatalf("row %d has %+v", i, got[0])
		}
	}
	if err := lentpredictions.Check(card, 670_901); err == nil || !strings.Contains(err.Error(), "at most 670,900 rows") {
		t.Errorf("one row too many: %v", err)
	}
}

func TestTruncatedFileIsRejected(t *testing.T) {
	file, _ := lend(t, []ml.Row{row(1, "a")})
	for size := range file {
		if _, err := lentpredictions.Read(file[:size], card); err == nil {
			t.Errorf("%d of %d bytes are read", size, len(file))
		}
	}
}

func TestCountIncludesDuplicatesButNotAbstentions(t *testing.T) {
	if file, _ := lend(t, []ml.Row{row(1, "a"), row(1, "a"), row(2, "a"), row(-1, "a")}); lentpredictions.Count(file) != 3 {
		t.Errorf("3 rows are counted as %d", lentpredictions.Count(file))
	}
}
