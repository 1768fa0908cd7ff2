package settings_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
)

func TestPositionalArgumentsParseAlongsideJoinLink(t *testing.T) {
	t.Chdir(t.TempDir())
	putFile(t, "adult.test", "a,b\n")
	putFile(t, "team", "a,b\n")
	for _, c := range []struct{ line, data, model string }{
		{"serve adult.test --join localhost:5009", "adult.test", ""},
		{"serve team tree --join localhost:5009", "team", "tree"},
		{"join localhost:5009 adult.test", "adult.test", ""},
		{"join my team tree localhost:5009 adult.test", "adult.test", ""},
		{"join my team tree localhost:5009", "", ""},
		{"join team", "", ""},
	} {
		fs, words := pflag.NewFlagSet("caucus", pflag.ContinueOnError), strings.Fields(c.line)
		var set flags.Set
		set.Declare(fs, settings.All()...)
		must.NoError(t, fs.Parse(words[1:]))
		err := set.ParseArgs(fs.Args(), words[0] == "join")
		if given := set.Typed; err != nil || filepath.Base(given.Data) != filepath.Base(c.data) || given.Model != c.model || !given.Has(settings.Join) {
			t.Errorf("%s: %v, %v", c.line, given, err)
		}
	}
}

func putFile(t *testing.T, path, text string) {
	t.Helper()
	must.WriteFile(t, path, text)
}
