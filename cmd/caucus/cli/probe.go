package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/node/api/shell"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/detect"
	"caucus/node/model/upstream/sniff"
)

func probeCommand() *cobra.Command {
	var given flags.Set
	wanted := &given.Typed
	cmd := &cobra.Command{
		Use:   "probe URL",
		Short: "Test a model server, and print the command that serves it",
		Long: `Send test rows to a model server, such as a Flask app. Print a request, how
Caucus reads the reply, and the command that starts a node. URL may also be a
curl command, as from a browser's "Copy as cURL", or @FILE.`,
		Example: `  caucus probe localhost:5000 --data heart.csv --label target
  caucus probe @request.txt --data heart.csv --reply 'Result: (\w+)'`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 || (len(args) == 1) == (wanted.Upstream != "") {
				return errors.New("give one URL, curl command or @FILE. " +
					"Put a command between quotes, and name a table with --data")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				wanted.Upstream = args[0]
			}
			if info, err := os.Stat(wanted.Upstream); err == nil && !info.IsDir() {
				return usageError("%s is a file. If it has the request, write @%[1]s. For a table, add --data", wanted.Upstream)
			}
			return probe(cmd.Context(), loader.Spec{Settings: *wanted})
		},
	}
	cmd.Flags().StringVar(&wanted.Upstream, "upstream", "", "The `URL`, in place of the argument")
	declareProbeFlags(cmd, &given)
	return cmd
}

func declareProbeFlags(cmd *cobra.Command, given *flags.Set) {
	given.Declare(cmd.Flags(), settings.KeysOf("probe")...)
	cmd.Flags().Lookup("data").Usage = "Take the features and classes from the training table in `FILE`"
}

// appOptions describes a model server by the flags of "caucus probe" or "caucus aggregate".
func appOptions(m loader.Spec) (upstream.Options, error) {
	if m.Data == "" {
		return thisHost.Loader().ServerOptions(m, nil), nil
	}
	m.ForApp = true
	m.IsQuiet = m.Label != "" // apart from the choice of target and task, the notes are about training
	t, err := thisHost.Loader().OpenTable(m)
	if err != nil {
		return upstream.Options{}, err
	}
	for _, note := range t.Notes {
		if m.IsQuiet && strings.HasSuffix(note, advice.UseRegression.Text) {
			showNotes([]string{note})
		}
	}
	return thisHost.Loader().ServerOptions(m, t), nil
}

// inspect opens a model server as a node would, and tests it.
func inspect(ctx context.Context, m loader.Spec, o upstream.Options) (*upstream.Server, detect.Report, error) {
	o.Reply = m.Contract()
	server, err := upstream.Open(ctx, m.Upstream, o)
	if err != nil {
		return nil, detect.Report{}, err
	}
	if !server.Card().HasTarget() {
		server = server.WithNames(loader.DefaultTask(m))
	}
	return server, server.Inspect(ctx), ctx.Err()
}

func probe(ctx context.Context, m loader.Spec) error {
	options, err := appOptions(m)
	if err != nil {
		return err
	}
	say("Sending test rows ...")
	ctx = upstream.WaitOutRateLimits(ctx, say)
	options.Inspection = detect.NewInspection()
	server, report, err := inspect(ctx, m, options)
	if err != nil {
		return err
	}
	proposals, toDo := report.Suggestions, ""
	if server.Card().HasTarget() && slices.ContainsFunc(proposals, func(p sniff.Suggestion) bool { return p.IsRival }) {
		return offerChoice(report, server.Card(), m.Settings)
	}
	if len(proposals) > 0 {
		m.SetContract(proposals[0].Settings)
		toDo = proposals[0].ToDo
	}
	if len(proposals) > 0 && toDo == "" {
		if server, report, err = inspect(ctx, m, options); err != nil {
			return err
		}
	}
	probabilities := report.Probabilities
	if len(probabilities) == 1 {
		stated := m.Contract()
		stated.Probabilities = probabilities[0]
		m.SetContract(stated)
		if server, report, err = inspect(ctx, m, options); err != nil {
			return err
		}
	}
	printExchange(report)
	printProposals(proposals, server.Card())
	printProbabilities(probabilities)
	return conclude(server, report, m, toDo)
}

// conclude says how the replies are read, and prints the command. toDo is what the owner must fill in first, or "".
func conclude(server *upstream.Server, report detect.Report, m loader.Spec, toDo string) error {
	if report.Err != nil && toDo == "" {
		return probeError(report, server.Card(), m)
	}
	if toDo == "" {
		printReading(server, report)
		thisHost.Loader().ShowGuesses(server, m)
	}
	if !server.Card().HasTarget() {
		return errors.New("the task is unknown. " + nameTheTask)
	}
	if addBetterOrders(&m.Settings, server) {
		toDo = strings.TrimSpace(toDo + " The command has the proposed order, so check it.")
	}
	command, err := serveLine(m.Settings)
	if err != nil {
		return err
	}
	showLine(strings.TrimSpace(toDo+" To start its node:"), strings.TrimSpace(command+" "+m.Contract().Flags()))
	return nil
}

// offerChoice prints a command for each prediction in a reply.
func offerChoice(r detect.Report, card ml.Card, m settings.Settings) error {
	const maxShown = 12
	command, err := serveLine(m)
	if err != nil {
		return err
	}
	printExchange(r)
	showNotes(r.Warnings)
	printSection("The reply has several predictions. Start the node with the app's final one, which need not score best.")
	for _, p := range r.Suggestions[:min(len(r.Suggestions), maxShown)] {
		showLine(clean(strings.TrimSpace(p.ToDo+" This "+proposalText(p, card)+":")), command+" "+clean(p.Settings.Flags()))
	}
	return nil
}

// addBetterOrders adds the flags that the server's warnings propose to given, and reports whether there are any.
func addBetterOrders(given *settings.Settings, server *upstream.Server) bool {
	features, classes := server.Detected().BetterOrders()
	if features != nil {
		given.FeatureNames = strings.Split(shell.Columns(features), ",")
		*given = given.Stating(settings.FromFlag, settings.FeatureNames)
	}
	if classes != nil {
		given.LabelNames = classes
		*given = given.Stating(settings.FromFlag, settings.LabelNames)
	}
	return features != nil || classes != nil
}

// serveLine returns the command that starts a node with the probed settings, except those for replies. A request with
// credentials is saved in a file, to which the command refers.
func serveLine(m settings.Settings) (string, error) {
	m = m.Stating(settings.FromFlag, settings.Upstream)
	given := m.Where(func(k settings.Key) bool { return !k.Is(settings.OfReply) })
	if given.HasSecrets(settings.Upstream) || clean(m.Upstream) != m.Upstream {
		path, err := saveRequest(m.Upstream)
		if err != nil {
			return "", err
		}
		given.Upstream = "@" + path
	}
	return resume.Command(given.Flags()), nil
}

// saveRequest writes a request into the state directory, where only the user can read it.
func saveRequest(request string) (path string, err error) {
	folder, err := thisHost.Machine.Folder("requests")
	if err != nil {
		return "", err
	}
	if err := state.MakeDir(thisHost.Machine.Home, folder); err != nil {
		return "", err
	}
	path = filepath.Join(folder, strings.ToLower(rand.Text()[:8])+".curl")
	return path, state.Replace(path, []byte(request+"\n"))
}
