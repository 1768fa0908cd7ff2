package agent

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"caucus/internal/agent/loader"
	"caucus/internal/settings"
	"caucus/node/api"
)

func TestAHugeModelFileIsRefusedUnread(t *testing.T) {
	for start, want := range map[string]string{
		"\x1f\x8b":   "is 100 MB",
		"\x08":       "is 1000 MB",
		`{"learner"`: "is 1000 MB",
		"\x80":       "This is a pickle",
	} {
		path := filepath.Join(t.TempDir(), "huge")
		if err := os.WriteFile(path, []byte(start), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Truncate(path, 1001<<20); err != nil { // most file systems need no room for it
			t.Fatal(err)
		}
		if _, err := loader.LoadModel(settings.Model{File: path}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", start, err, want)
		}
		os.Remove(path)
	}
}

func TestEachSettingOfThePageIsAFlag(t *testing.T) {
	flags := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	new(Command).SettingFlags(flags)
	convertedBySetFlags := []string{"drop", "ignore", "with", "params", "tunnel", "join"}
	for name, field := range pageFields(new(api.Settings)) {
		flag, kind := flags.Lookup(name), strings.TrimLeft(fmt.Sprintf("%T", field), "*")
		isPlain := flag != nil && flag.Value.Type() == kind && (kind == "string" || kind == "bool")
		if flag == nil || !isPlain && !slices.Contains(convertedBySetFlags, name) {
			t.Errorf("%s in api.Settings needs a string or bool setting in internal/settings/flags.go, or code in setFlags", name)
		}
	}
}
