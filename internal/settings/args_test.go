package settings_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"caucus/internal/settings"
)

func TestArgumentsMeanTheSameBesideALink(t *testing.T) {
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
		settings.Flags(fs, new(settings.Model), new(settings.Node))
		if err := fs.Parse(words[1:]); err != nil {
			t.Fatal(err)
		}
		err := settings.ParseArgs(fs, fs.Args(), words[0] == "join")
		if given := settings.Given(fs); err != nil || filepath.Base(given["data"]) != filepath.Base(c.data) || given["model"] != c.model || !fs.Changed("join") {
			t.Errorf("%s: %v, %v", c.line, given, err)
		}
	}
}
