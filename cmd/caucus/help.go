package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagGroups are the sections of "caucus serve --help". Flags that are not listed go into the last section.
var flagGroups = []struct{ title, flags string }{
	{"Common", "data label model join name tunnel lend"},
	{"What leaves your machine", "drop groups here members-only"},
	{"A contest", "hand-out test new-contest yes"},
	{"Your table and its model", "as sheet params for labels-from"},
	{"A model that you have already", "model-file upstream llm llm-model llm-key-file feature-names label-names"},
	{"The network", "listen public-url nearby allow-origin token-file"},
	{"More", ""},
}

// groupFlags makes the help of a command show its flags in groups.
func groupFlags(cmd *cobra.Command) {
	cobra.AddTemplateFunc("inGroups", inGroups)
	const all = "Flags:\n{{.LocalFlags.FlagUsages | trimTrailingWhitespaces}}"
	cmd.SetUsageTemplate(strings.Replace(cmd.UsageTemplate(), all, "{{inGroups .LocalFlags | trimTrailingWhitespaces}}", 1))
}

func inGroups(flags *pflag.FlagSet) (text string) {
	var shown []string
	for _, group := range flagGroups {
		part := pflag.NewFlagSet("", pflag.ContinueOnError)
		part.SortFlags = false
		for name := range strings.FieldsSeq(group.flags) {
			part.AddFlag(flags.Lookup(name))
			shown = append(shown, name)
		}
		flags.VisitAll(func(f *pflag.Flag) {
			if group.flags == "" && !slices.Contains(shown, f.Name) {
				part.AddFlag(f)
			}
		})
		text += fmt.Sprintf("%s:\n%s\n", group.title, part.FlagUsages())
	}
	return text
}
