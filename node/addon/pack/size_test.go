//go:build full

package pack_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node/addon/pack"
)

// Each member is a sound model with something behind it, which is compressed very well.
func TestPackedModelsShareAMemoryLimit(t *testing.T) {
	var file map[string]any
	var old struct{ Members []struct{ Model []byte } }
	for _, to := range []any{&file, &old} {
		must.NoError(t, json.Unmarshal(unzip(stored(t)), to))
	}
	member := file["members"].([]any)[0].(map[string]any)
	model := bytes.TrimSuffix(unzip(old.Members[0].Model), []byte("}"))
	for _, c := range []struct {
		name    string
		more    string
		members int
		opens   bool
	}{
		{"as large as ten models of texts with 240 labels", strings.Repeat(" ", 9<<20), 10, true},
		{"each just under the limit for one copy", strings.Repeat(" ", 31<<20), 20, false},
		{"short numbers, which are long in memory", `,"more":[0` + strings.Repeat(",0", 2<<20) + "]", 30, false},
		{"short lists", `,"more":[[]` + strings.Repeat(",[]", 1<<20) + "]", 20, false},
	} {
		member["model"] = zip(slices.Concat(model, []byte(c.more+"}")))
		file["members"] = slices.Repeat([]any{member}, c.members)
		text, _ := json.Marshal(file)
		if _, err := pack.Read(zip(text)); c.opens != (err == nil) || !c.opens && !strings.Contains(err.Error(), " MB of memory") {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
