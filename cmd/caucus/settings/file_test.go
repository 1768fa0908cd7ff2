package settings_test

import (
	"path/filepath"
	"strings"
	"testing"

	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
)

func TestReadFileLimitsNesting(t *testing.T) {
	for name, c := range map[string]struct {
		value     string
		isRefused bool
	}{
		"brackets":          {strings.Repeat("[", 50_000) + strings.Repeat("]", 50_000), true},
		"braces":            {strings.Repeat("{a: ", 50_000), true},
		"dashes":            {"\n" + strings.Repeat("- ", 50_000) + "a", true},
		"a long list":       {strings.Repeat("\n- a", 5000), false},
		"brackets in names": {"[" + strings.Repeat(`"heat [C]", `, 5000) + "a]", false},
	} {
		path := filepath.Join(t.TempDir(), "node.yaml")
		must.WriteFile(t, path, "drop: "+c.value)
		_, err := settings.ReadFile(path)
		if (err != nil) != c.isRefused || err != nil && !strings.Contains(err.Error(), "the limit is 1000") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
