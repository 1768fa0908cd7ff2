package pack_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/addon/pack"
)

// A pack is refused, or predicts without a crash. The target compresses the pack and its model itself, so that mutations get
// past both checksums.
func FuzzPack(f *testing.F) {
	const placeholder = "MODEL"
	build := func(text, model []byte) []byte {
		return zip(bytes.Replace(text, []byte(placeholder), base64.StdEncoding.AppendEncode(nil, zip(model)), 3))
	}
	var file map[string]any
	must.NoError(f, json.Unmarshal(unzip(stored(f)), &file))
	for _, m := range file["members"].([]any) {
		member := m.(map[string]any)
		model, _ := base64.StdEncoding.DecodeString(member["model"].(string))
		member["model"] = placeholder
		file["members"] = []any{member, member}
		text, _ := json.Marshal(file)
		if _, err := pack.Read(build(text, unzip(model))); err != nil {
			f.Fatal("a seed is refused: ", err)
		}
		f.Add(text, unzip(model))
	}
	f.Fuzz(func(t *testing.T, text, model []byte) {
		packed := build(text, model)
		team, err := pack.Read(packed)
		if err != nil {
			return
		}
		if _, err := pack.ReadMembers(packed); err != nil {
			t.Errorf("the pack opens, but not its members: %v", err)
		}
		var row ml.Row
		for _, c := range team.Card().Columns {
			row = append(row, ml.Parse(c.Example()))
		}
		if got, err := team.Predict(t.Context(), []ml.Row{row, make(ml.Row, len(row))}); err != nil || len(got) != 2 {
			t.Errorf("got %d predictions for 2 rows: %v", len(got), err)
		}
	})
}
