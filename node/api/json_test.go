package api_test

import (
	"testing"

	"caucus/ml"
	"caucus/node/api"
)

func TestEncodeJSONKeepsHTMLCharacters(t *testing.T) {
	for text, want := range map[string]string{
		"R&D <50K>": `"R&D <50K>"`,
		`\u0026 &`:  `"\\u0026 &"`,
		`\&`:        `"\\&"`,
		"\x1b\n&":   `"\u001b\n&"`,
	} {
		got, err := api.EncodeJSON([]any{text, api.Features{List: ml.Row{ml.Text(text)}}})
		if want := "[" + want + ",[" + want + "]]\n"; err != nil || string(got) != want {
			t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
		}
	}
}
