package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"
)

// hasFlagGroups is the annotation of a command whose help lists its flags by serveGroups.
const hasFlagGroups = "has-flag-groups"

// serveGroups are the sections of "caucus serve --help". Flags that are not listed go into the last section.
var serveGroups = []struct{ title, flags string }{
	{"Common", "data label model join name tunnel lend"},
	{"Privacy", "drop person groups here members-only send-rows"},
	{"Offline members", "answers id allow-guessing with"},
	{"Competitions", "hand-out test new-contest yes"},
	{"Training and weighting", "as sheet ignore params for labels-from weights trust"},
	{"Existing models", "model-file upstream reply reply-probabilities reply-values reply-decimal llm llm-model llm-key-file feature-names label-names"},
	{"Network", "listen public-url nearby allow-origin token-file"},
	{"Running as a service", "log-format log-level drain-timeout metrics-token-file"},
	{"Other", ""},
}

// A flagGroup is one section of flags in a command's help.
type flagGroup struct {
	title string
	flags *pflag.FlagSet
}

// flagGroups returns the flags of a command, in the sections of its help.
func flagGroups(cmd *cobra.Command) (groups []flagGroup) {
	all := cmd.LocalFlags()
	if cmd.Annotations[hasFlagGroups] == "" {
		return []flagGroup{{"Flags", all}}
	}
	var listed []string
	for _, group := range serveGroups {
		part := pflag.NewFlagSet("", pflag.ContinueOnError)
		part.SortFlags = false
		for name := range strings.FieldsSeq(group.flags) {
			part.AddFlag(all.Lookup(name))
			listed = append(listed, name)
		}
		all.VisitAll(func(f *pflag.Flag) {
			if group.flags == "" && !slices.Contains(listed, f.Name) {
				part.AddFlag(f)
			}
		})
		groups = append(groups, flagGroup{group.title, part})
	}
	return groups
}

// formatFlags makes the help of all commands use flagsHelp.
func formatFlags(root *cobra.Command) {
	cobra.AddTemplateFunc("flagsHelp", flagsHelp)
	const standard = "Flags:\n{{.LocalFlags.FlagUsages | trimTrailingWhitespaces}}"
	root.SetUsageTemplate(strings.Replace(root.UsageTemplate(), standard, "{{flagsHelp . | trimTrailingWhitespaces}}", 1))
}

// flagsHelp lists a command's flags in groups, wrapped to the terminal's width. In a pipe, each flag has one line, for grep.
func flagsHelp(cmd *cobra.Command) (text string) {
	width, _, _ := term.GetSize(int(os.Stdout.Fd())) // 0 or less if that is no terminal
	for _, group := range flagGroups(cmd) {
		text += fmt.Sprintf("%s:\n%s\n", group.title, group.flags.FlagUsagesWrapped(max(width, 0)))
	}
	return text
}
