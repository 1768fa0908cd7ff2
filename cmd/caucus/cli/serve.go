package cli

import (
	"context"
	"log"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"caucus/cmd/caucus/agent"
	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
)

func serveCommand() *cobra.Command {
	var given flags.Set
	var node string
	var isChild bool
	var parent agent.Parent
	cmd := &cobra.Command{
		Use:   "serve [FILE] [LINK]",
		Short: "Run a node that serves one model",
		Long: `Run a node that serves one model and votes with its team. FILE is a table to
train on, a model file or a YAML config. LINK is a teammate's join link. Across
networks, one member needs --tunnel or a public URL.

Settings are saved: "caucus serve" alone restarts the node and rejoins its team.
Each is also an environment variable (CAUCUS_PUBLIC_URL for --public-url) and a
key in the --config file.`,
		Example: `  caucus serve titanic.csv --label Survived
  caucus serve --join "https://ab12.ngrok-free.app/#join=..."
  caucus serve --data titanic.csv --model boost --lend
  caucus serve --model-file forest.onnx
  caucus serve --upstream http://localhost:5000
  caucus serve --llm http://localhost:11434/v1 --llm-model llama3.2`,
		Aliases: []string{"start"},
		Args:    parseArgs(&given),
		RunE: func(cmd *cobra.Command, _ []string) error {
			c := agent.Command{Node: node}
			c.Change, c.Invalid = given.Change()
			if isChild {
				c.Parent = &parent
			}
			return serve(cmd.Context(), c)
		},
	}
	declareServeFlags(cmd, &given)
	cmd.Flags().StringVar(&node, "node", "", "Restart your saved node `NAME`; never create a new one")
	cmd.Flags().AddFlagSet(childFlags(&isChild, &parent))
	cmd.Annotations = map[string]string{hasFlagGroups: "true"}
	return cmd
}

func declareServeFlags(cmd *cobra.Command, given *flags.Set) {
	given.Declare(cmd.Flags(), settings.All()...)
	data := cmd.Flags().Lookup("data")
	data.Usage = strings.Replace(data.Usage, "default: ", "default: as last time, else ", 1)
	cmd.Flags().Lookup("drop").Usage += addsToDrop
}

const addsToDrop = ". It adds to the saved list, which --drop= empties first"

// childFlags returns the hidden flags with which the Python package starts a node.
func childFlags(isChild *bool, p *agent.Parent) *pflag.FlagSet {
	hidden := pflag.NewFlagSet("", pflag.ContinueOnError)
	hidden.BoolVar(isChild, "child", false, "for programs: print where the node is as JSON, and stop when standard input ends")
	hidden.BoolVar(&p.Rows, "child-rows", false, "with --child: the first line of standard input has the rows that the model was trained on")
	hidden.BoolVar(&p.Answers, "child-answers", false, "with --child-rows: the next line has the target of each row")
	hidden.BoolVar(&p.IDs, "child-ids", false, "with --child-rows and --id: the next line has the id of each row; lent rows end with theirs")
	hidden.BoolVar(&p.Persons, "child-persons", false, "with --child-rows: the next line has a number for the person of each row")
	hidden.BoolVar(&p.File, "child-copy", false, "with --child-rows: the next line has a model file that predicts like the model, to lend it")
	hidden.IntVar(&p.LentRows, "child-lent-rows", 0, "with --child-rows: the next lines have this many rows, to lend their predictions; an empty list ends them")
	hidden.BoolVar(&p.HeldOut, "child-held-out", false, "with --child-answers: a later line has the model's out-of-fold predictions")
	hidden.BoolVar(&p.Unnamed, "child-unnamed", false, "with --child: nobody chose --name, so a new node shows its owner, too")
	hidden.VisitAll(func(f *pflag.Flag) { f.Hidden = true })
	return hidden
}

// serve runs a node. Its output goes through a queue, so that a paused terminal (after Ctrl-S, say) cannot block the node.
func serve(ctx context.Context, c agent.Command) error {
	// No queue for a notebook: all notes must be printed before the line that tells the notebook that the node has started.
	if c.Parent != nil {
		return thisHost.Serve(ctx, c)
	}
	queued, flush := thisHost.Terminal.NonBlocking()
	defer flush()
	log.SetOutput(queued.Log())
	h := *thisHost
	h.Terminal = queued
	return h.Serve(ctx, c)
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
	cmd.Args = cobra.MatchAll(cobra.MinimumNArgs(1), cmd.Args)
	cmd.Aliases = nil
	return cmd
}

// parseArgs turns positional arguments (files and links) into settings.
func parseArgs(given *flags.Set) cobra.PositionalArgs {
	return func(cmd *cobra.Command, words []string) error {
		if err := given.ParseArgs(words, cmd.Name() == "join"); err != nil {
			return err
		}
		return given.CheckOneModel()
	}
}

// changeOf is flags.Set.Change with the exit code of a usage error.
func changeOf(given *flags.Set) (settings.Change, error) {
	c, err := given.Change()
	if err != nil {
		return c, terminal.WithCode(terminal.ExitUsage, err)
	}
	return c, nil
}
