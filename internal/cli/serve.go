package cli

import (
	"log"

	"github.com/spf13/cobra"

	"caucus/internal/agent"
	"caucus/internal/settings"
)

func serveCommand() *cobra.Command {
	var s agent.Command
	cmd := &cobra.Command{
		Use:   "serve [FILE] [LINK]",
		Short: "Run a node that serves one model",
		Long: `Run a node that serves one model and votes with its team.

FILE is a table to train on, a model file or a YAML config. LINK is a join link.
The node prints the command that teammates run to join. Across networks, one
member needs --tunnel or a public URL.

Settings are saved: "caucus serve" alone restarts the node and rejoins its team.
Each is also an environment variable (CAUCUS_PUBLIC_URL for --public-url) and a
key in the --config file (public-url).`,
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
	cmd.Annotations = map[string]string{hasFlagGroups: "true"}
	return cmd
}

// serve runs a node. Its output goes through a queue, so that a paused terminal (after Ctrl-S, say) cannot block the node.
func serve(cmd *cobra.Command, s *agent.Command) error {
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
	cmd.Short = "Run a node and join a team"
	cmd.Long = `Run a node and join a team. LINK is a join link, or a teammate's whole message.

The flags are those of "caucus serve", which also restarts the node later.`
	cmd.Example = `  caucus join "https://ab12.ngrok-free.app/#join=..."
  caucus join "http://192.168.1.20:5001/#join=..." --model svm`
	cmd.Args, cmd.Aliases = cobra.MatchAll(cobra.MinimumNArgs(1), parseArgs), nil
	return cmd
}

// parseArgs turns positional arguments (files and links) into flags.
func parseArgs(cmd *cobra.Command, words []string) error {
	err := settings.ParseArgs(cmd.Flags(), words, cmd.Name() == "join")
	if warning := settings.SeveralModels(cmd.Flags()); err == nil && warning != "" {
		say("Note: %s", warning)
	}
	return err
}
