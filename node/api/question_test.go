package api_test

import (
	"bytes"
	"reflect"
	"testing"

	"caucus/node/api"
)

const namedRow = `{"features": {"alcohol": 13.2, "acid": 1.78, "ash": 2.14, "colour": "red"}, "method": "soft"}`

// A leading space sends a body through the parser that tries each shape.
func FuzzAnExactBodyIsParsedLikeAnyOther(f *testing.F) {
	for _, body := range []string{
		namedRow, namedRow + "\r\n", namedRow + "x", namedRow + namedRow, `{"features": [1, null]}`, `{"features": [[1]]}`,
		`{"instances": [{"a": [1]}], "HERE": true}`, `{"features": {"a": 1}, "why": "no"}`, `{"features": [1], "data": 2}`,
		`{"features": [1], "threshold": 0.3}`, `{"features": [1], "weights": {"a": "b"}}`, `{"method": "soft"}`, `{"a": 1}`,
	} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		if !bytes.HasPrefix(body, []byte("{")) {
			return
		}
		got, isBare, err := api.ParseQuestion(body)
		want, wantBare, wantErr := api.ParseQuestion(append([]byte(" "), body...))
		if (err == nil) != (wantErr == nil) || err == nil && (isBare != wantBare || !reflect.DeepEqual(got, want)) {
			t.Errorf("got %+v, %v; want %+v, %v", got, err, want, wantErr)
		}
	})
}

func BenchmarkParseQuestion(b *testing.B) {
	for name, body := range map[string][]byte{"exact": []byte(namedRow), "any shape": []byte(" " + namedRow)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, _, err := api.ParseQuestion(body); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
