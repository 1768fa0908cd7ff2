package pack_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"

	"caucus/node/pack"
)

func zip(text []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	w.Write(text)
	w.Close()
	return b.Bytes()
}

func unzip(file []byte) []byte {
	z, _ := gzip.NewReader(bytes.NewReader(file))
	text, _ := io.ReadAll(z)
	return text
}

// Each member is a sound model, and blanks bring it just under the limit for one copy.
func TestModelsHaveALimitTogether(t *testing.T) {
	var file map[string]any
	var old struct{ Members []struct{ Model []byte } }
	for _, to := range []any{&file, &old} {
		if err := json.Unmarshal(unzip(stored(t)), to); err != nil {
			t.Fatal(err)
		}
	}
	member := file["members"].([]any)[0].(map[string]any)
	member["model"] = zip(append(unzip(old.Members[0].Model), bytes.Repeat([]byte(" "), 31<<20)...))
	read := func(members int) error {
		file["members"] = slices.Repeat([]any{member}, members)
		text, _ := json.Marshal(file)
		_, err := pack.Read(zip(text))
		return err
	}
	if err := read(1); err != nil {
		t.Error("one member: ", err)
	}
	if err := read(20); err == nil || !strings.Contains(err.Error(), " MB unpacked") {
		t.Error("20 members: ", err)
	}
}
