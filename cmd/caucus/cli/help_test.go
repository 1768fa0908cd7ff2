package cli

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
)

// commandsWithHelp returns the root, and then each command that users see.
func commandsWithHelp() []*cobra.Command {
	root := newRoot()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	all := append([]*cobra.Command{root}, root.Commands()...)
	return slices.DeleteFunc(all, func(c *cobra.Command) bool { return c.Hidden })
}

func TestHelpFitsTheTerminal(t *testing.T) {
	for _, cmd := range commandsWithHelp() {
		for _, width := range []int{40, 60, 80, 120} {
			for line := range strings.SplitSeq(shortHelp(cmd, width)+completeHelp(cmd, width), "\n") {
				if utf8.RuneCountInString(line) > width && !strings.Contains(cmd.Example, line) {
					t.Errorf("%s at %d columns: %q", cmd.Name(), width, line)
				}
			}
		}
	}
}

func TestShortHelpFitsOneScreen(t *testing.T) {
	for _, cmd := range commandsWithHelp() {
		if help := shortHelp(cmd, 80); strings.Count(help, "\n") > 24 {
			t.Errorf("caucus %s -h has over 24 lines:\n%s", cmd.Name(), help)
		}
	}
}

func TestCompleteHelpHasEveryFlagAndCommand(t *testing.T) {
	for _, cmd := range commandsWithHelp() {
		help := completeHelp(cmd, 0)
		for _, f := range visibleFlags(cmd.Flags()) {
			if !regexp.MustCompile(`(?m)^  (-\w, )?--` + f.Name + ` `).MatchString(help) {
				t.Errorf("the help of %s lacks --%s", cmd.Name(), f.Name)
			}
		}
		for _, sub := range cmd.Commands() {
			if strings.Contains(help, "\n  "+sub.Name()+" ") == sub.Hidden {
				t.Errorf("the help of %s must list %s unless it is hidden", cmd.Name(), sub.Name())
			}
		}
	}
}

func TestHelpStartsWithTheEverydayCommands(t *testing.T) {
	help := completeHelp(commandsWithHelp()[0], 80)
	first := regexp.MustCompile(`COMMAND \[flags\]\n\nEveryday commands:\n  up .*\n  serve .*\n(  .*\n){0,5}\n`)
	if _, other, _ := strings.Cut(help, "Other:"); !first.MatchString(help) || strings.Contains(other, "train") {
		t.Error(help)
	}
}

func TestFirstGuessesSuggestOnlyTheirCommands(t *testing.T) {
	for guess, want := range map[string]string{
		"status": "members doctor", "list": "members ps", "team": "members", "score": "evaluate", "leaderboard": "evaluate",
		"web": "invite", "logs": "monitor", "demo": "up", "vote": "consensus",
		"config": "set", "fit": "train", "test": "evaluate", "kick": "remove", "ui": "invite", "UI": "invite", "explain": "consensus",
	} {
		t.Run(guess, func(t *testing.T) {
			t.Chdir(t.TempDir())
			putFile(t, guess, "a file of that name is no table to serve")
			err := withCommand(newRoot(), []string{guess}, errors.New("unknown command"))
			var got []string
			for _, found := range regexp.MustCompile(`(?m)^  \S+ (\w+)`).FindAllStringSubmatch(err.Error(), -1) {
				got = append(got, found[1])
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%v\nwant %s", err, want)
			}
		})
	}
}
