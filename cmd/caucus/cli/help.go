package cli

import (
	"cmp"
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

// everyday is the group of the commands that "caucus -h" lists.
const everyday = "everyday"

// everydayFlags has the flags that -h lists. For any other command, it lists all.
var everydayFlags = map[string]string{
	"up":        "data label nodes no-browser",
	"serve":     "label model join name tunnel lend",
	"join":      "data label model name lend",
	"consensus": "save probabilities why here node json",
	"evaluate":  "label save node json",
	"set":       "model lend drop members-only node",
	"train":     "label model params save",
	"export":    "label model drop save",
	"aggregate": "weights save json data",
	"probe":     "data label reply",
	"label":     "answer undo node",
	"privacy":   "save node json",
}

// showHelp prints the short help for -h, and else the complete one.
func showHelp(cmd *cobra.Command, args []string) {
	help := completeHelp
	if slices.Contains(args, "-h") && !slices.Contains(args, "--help") {
		help = shortHelp
	}
	fmt.Fprint(cmd.OutOrStdout(), help(cmd, widthOf(os.Stdout)))
}

// widthOf returns the number of columns of a terminal, or 0 for a file or a pipe.
func widthOf(f *os.File) int {
	width, _, _ := term.GetSize(int(f.Fd())) // after an error, it is 0 or less
	return max(width, 0)
}

// shortHelp has a command's usage, its first examples and its everyday flags.
func shortHelp(cmd *cobra.Command, width int) string {
	const examples = 2
	var flags []*pflag.Flag
	for name := range strings.FieldsSeq(everydayFlags[cmd.Name()]) {
		flags = append(flags, cmd.Flags().Lookup(name))
	}
	if flags == nil && cmd.HasParent() {
		flags = slices.DeleteFunc(visibleFlags(cmd.LocalFlags()), func(f *pflag.Flag) bool { return f.Name == "help" })
	}
	lines := slices.Collect(strings.Lines(cmd.Example))
	return joinSections(
		wrapProse(cmd.Short+".", width),
		section("Usage:", usage(cmd, width)),
		commandList(cmd, func(group string) bool { return group == everyday || group == "" }, width),
		section("Examples:", strings.Join(lines[:min(examples, len(lines))], "")),
		section("Flags:", flagList(flags, width)),
		wrapProse(fmt.Sprintf("Complete help: %s --help", cmd.CommandPath()), width),
	)
}

func completeHelp(cmd *cobra.Command, width int) string {
	sections := []string{
		wrapProse(cmp.Or(cmd.Long, cmd.Short+"."), width),
		section("Usage:", usage(cmd, width)),
		section("Aliases:", wrap(strings.Join(cmd.Aliases, ", "), "  ", width)),
		commandList(cmd, func(string) bool { return true }, width),
		section("Examples:", cmd.Example), // not wrapped, so that they can be pasted
	}
	for _, group := range flagGroups(cmd) {
		sections = append(sections, section(group.title+":", flagList(visibleFlags(group.flags), width)))
	}
	sections = append(sections, section("Global flags:", flagList(visibleFlags(cmd.InheritedFlags()), width)))
	if cmd.HasAvailableSubCommands() {
		sections = append(sections, wrapProse(fmt.Sprintf("Help on a command: %s COMMAND -h, or --help for all its flags.", cmd.CommandPath()), width))
	}
	return joinSections(sections...)
}

func usage(cmd *cobra.Command, width int) string {
	if cmd.HasAvailableSubCommands() {
		return "  " + cmd.CommandPath() + " COMMAND [flags]"
	}
	return wrap(cmd.UseLine(), "  ", width)
}

// commandList returns a section for each wanted group of subcommands.
func commandList(cmd *cobra.Command, isWanted func(group string) bool, width int) string {
	var sections []string
	for _, group := range append(slices.Clone(cmd.Groups()), &cobra.Group{Title: "Commands:"}) {
		var items []helpItem
		for _, c := range cmd.Commands() {
			if c.GroupID == group.ID && isWanted(group.ID) && !c.Hidden {
				items = append(items, helpItem{fmt.Sprintf("%-*s", c.NamePadding(), c.Name()), c.Short})
			}
		}
		sections = append(sections, section(group.Title, twoColumns(items, width)))
	}
	return joinSections(sections...)
}

func flagList(flags []*pflag.Flag, width int) string {
	items := make([]helpItem, len(flags))
	for i, f := range flags {
		items[i] = describeFlag(f)
	}
	return twoColumns(items, width)
}

func visibleFlags(set *pflag.FlagSet) (flags []*pflag.Flag) {
	set.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			flags = append(flags, f)
		}
	})
	return flags
}

// describeFlag returns how a flag is typed, and its description, which ends with any default.
func describeFlag(f *pflag.Flag) helpItem {
	value, about := pflag.UnquoteUsage(f)
	isZero := slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue)
	if !isZero && !strings.Contains(about, "(default: ") {
		about += " (default: " + f.DefValue + ")"
	}
	syntax := strings.TrimSpace("--" + f.Name + " " + value)
	if f.Shorthand != "" {
		syntax = "-" + f.Shorthand + ", " + syntax
	}
	return helpItem{syntax, about}
}
