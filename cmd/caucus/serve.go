package main

import (
	"fmt"
	"log"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"caucus/cmd/caucus/host"
	"caucus/configs"
)

func serveCommand() *cobra.Command {
	var s host.Command
	cmd := &cobra.Command{
		Use:   "serve [FILE] [LINK]",
		Short: "Run your own node, and join a team",
		Long: `Run your own node: one model that votes with those of your team.

It prints a line that teammates paste to join. For teammates in other networks, one of
you needs a tunnel: add --tunnel.

The next day, "caucus serve" alone starts the same node again, and it finds its team.

A table, a model file, a .yaml file and a link need no flag.

Each setting is also an environment variable (CAUCUS_PUBLIC_URL for --public-url), and a
line in the file that --config names (public-url: https://...).`,
		Example: `  caucus serve titanic.csv --label Survived
  caucus serve --join "https://ab12.ngrok-free.app/#join=..."
  caucus serve --data titanic.csv --model boost --lend
  caucus serve --model-file forest.onnx
  caucus serve --upstream http://localhost:5000
  caucus serve --llm http://localhost:11434/v1 --llm-model llama3.2`,
		Aliases: []string{"start"},
		Args:    parseArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return serve(cmd, &s) },
	}
	s.Flags(cmd.Flags())
	groupFlags(cmd)
	return cmd
}

// serve runs a node. Its output goes through a queue, so that a paused terminal (after Ctrl-S, say) cannot block the node.
func serve(cmd *cobra.Command, s *host.Command) error {
	// No queue for a notebook: all notes must be printed before the line that tells the notebook that the node has started.
	if cmd.Flags().Changed("child") {
		return thisHost.Serve(cmd.Context(), s, cmd.Flags())
	}
	queued, flush := thisHost.Terminal.NonBlocking()
	defer flush()
	log.SetOutput(queued.Log())
	h := *thisHost
	h.Terminal = queued
	return h.Serve(cmd.Context(), s, cmd.Flags())
}

// joinCommand is "caucus serve" with the join link as a required argument.
func joinCommand() *cobra.Command {
	cmd := serveCommand()
	cmd.Use = "join LINK"
	cmd.Short = "Run your own node in the team of a teammate"
	cmd.Long = `Run your own node in the team of a teammate. Paste the link, or the whole line that they sent.

It takes the same settings as "caucus serve". The next day, "caucus serve" alone is enough.`
	cmd.Example = `  caucus join "https://ab12.ngrok-free.app/#join=..."
  caucus join "http://192.168.1.20:5001/#join=..." --model svm`
	cmd.Args, cmd.Aliases = cobra.MatchAll(cobra.MinimumNArgs(1), parseArgs), nil
	return cmd
}

// parseArgs turns positional arguments (files and links) into flags.
func parseArgs(cmd *cobra.Command, words []string) error {
	err := configs.ParseArgs(cmd.Flags(), words, cmd.Name() == "join")
	if warning := configs.SeveralModels(cmd.Flags()); err == nil && warning != "" {
		say("Note: %s", warning)
	}
	return err
}

// flagGroups are the sections of "caucus serve --help". Flags that are not listed go into the last section.
var flagGroups = []struct{ title, flags string }{
	{"Common", "data label model join name tunnel lend"},
	{"What leaves your machine", "drop groups here members-only"},
	{"If you are not online together", "answers id allow-guessing with"},
	{"A contest", "hand-out test new-contest yes"},
	{"Your table and its model", "as sheet ignore params for labels-from"},
	{"A model that you have already", "model-file upstream llm llm-model llm-key-file feature-names label-names"},
	{"The network", "listen public-url nearby allow-origin token-file"},
	{"Running as a service", "log-format log-level drain-timeout metrics-token-file"},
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
