package cli

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"caucus/internal/must"
)

// tests/commands_test.go runs the manual's code blocks. This test also covers inline code, and commands that need another
// machine.
func TestTheManualNamesOnlyCommandsAndFlagsThatExist(t *testing.T) {
	var (
		isPage   = regexp.MustCompile(`^(README|CONTRIBUTING|(docs|examples)/.*)\.md$`)
		command  = regexp.MustCompile("(?m)(?:^ *(?:\\$ )?|`)caucus ([a-z][a-z-]*)([^`\n|;#]*)")
		flagName = regexp.MustCompile(` --([a-z][a-z-]*)`)
		loneFlag = regexp.MustCompile("`--([a-z][a-z-]*)")
	)
	root, project := newRoot(), os.DirFS("../../..")
	root.InitDefaultCompletionCmd()
	hasFlag := func(cmd *cobra.Command, name string) bool { return name == "help" || cmd.Flag(name) != nil }
	must.Value(0, fs.WalkDir(project, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !isPage.MatchString(path) {
			return err
		}
		page := string(must.Value(fs.ReadFile(project, path)))
		for _, found := range command.FindAllStringSubmatch(page, -1) {
			cmd, _, err := root.Find([]string{found[1]})
			if err != nil || cmd == root {
				t.Errorf("%s: unknown command in %s", path, strings.TrimSpace(found[0]))
				continue
			}
			for _, flag := range flagName.FindAllStringSubmatch(found[2], -1) {
				if !hasFlag(cmd, flag[1]) {
					t.Errorf("%s: caucus %s has no flag --%s", path, found[1], flag[1])
				}
			}
		}
		for _, flag := range loneFlag.FindAllStringSubmatch(page, -1) {
			if !slices.ContainsFunc(root.Commands(), func(cmd *cobra.Command) bool { return hasFlag(cmd, flag[1]) }) {
				t.Errorf("%s: no command has the flag --%s", path, flag[1])
			}
		}
		return nil
	}))
}
