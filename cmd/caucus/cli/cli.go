// Package cli has the commands of caucus, most in a file of their name. The scripts in testdata show what each promises.
//
// Data goes to standard output, messages to standard error.
package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
	_ "time/tzdata" // for the time zones in Parquet files: Windows and the Docker image have no database

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/cmd/caucus/agent"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/ballast"
)

// thisHost is the machine and the terminal of this process.
var thisHost = &agent.Host{Machine: machine.This(), Terminal: terminal.Standard(), Version: version(), PageTunnel: "srv.us", OwnsProcess: true}

// Main runs the command line of this process, and exits.
func Main() {
	defer runtime.KeepAlive(ballast.Bytes)
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // SIGHUP arrives when the terminal closes; nohup ignores it
		ends = append(ends, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), ends...)
	// A second Ctrl-C kills the program, but not within 1 s of the first: some wrapper programs deliver one Ctrl-C twice.
	context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, stop) })
	cobra.MousetrapHelpText = "" // otherwise cobra exits when the program is started from Windows Explorer
	args := os.Args[1:]
	if terminal.OwnsWindow() && (len(args) == 0 || filepath.IsAbs(args[0])) { // a dropped file comes with its full path
		os.Exit(doubleClick(ctx, args, openBrowser))
	}
	os.Exit(run(ctx, args))
}

// doubleClick runs "caucus serve" with the files that were dropped on the program, if any, and opens the page.
// After an error it keeps the window open.
func doubleClick(ctx context.Context, dropped []string, browser func(link string)) int {
	terminal.DisableQuickEdit()
	thisHost.OpenPage = browser
	code := run(ctx, append([]string{"serve"}, dropped...))
	if code != 0 && code != terminal.ExitInterrupted {
		defer exitOnInterrupt(ctx)()
		say("Press Enter to close this window.")
		_, _ = bufio.NewReader(os.Stdin).ReadString('\n') // EOF counts as Enter
	}
	return code
}

func run(ctx context.Context, args []string) int {
	log.SetFlags(log.Ltime)
	log.SetOutput(thisHost.Terminal.Log())
	root := newRoot()
	understood := false // set once the command line is parsed; any earlier error is a usage error
	root.PersistentPreRun = func(cmd *cobra.Command, _ []string) {
		understood = true
		if wantsAllHints(cmd) {
			thisHost.Terminal.ShowAllHints()
		}
	}
	root.SetArgs(normalizeArgs(args))
	cmd, err := root.ExecuteContextC(ctx)
	thisHost.Terminal.ShowHint()
	if err == nil {
		return 0
	}
	if ctx.Err() != nil {
		return terminal.ExitInterrupted
	}
	if cmd == root && len(args) > 0 {
		err = withCommand(root, args, err)
	}
	code := 1
	if e, ok := errors.AsType[*terminal.ExitError](err); ok {
		code = e.Code
	}
	if _, isLogged := errors.AsType[terminal.LoggedError](err); isLogged {
		return code
	}
	what := "Error:"
	if code == terminal.ExitNotJoined {
		what = "NOT joined:"
	}
	fmt.Fprintln(os.Stderr, paint(os.Stderr, red, what), terminal.Clean(err.Error()))
	if !understood || code == terminal.ExitUsage {
		say("See: %s --help", cmd.CommandPath())
		return terminal.ExitUsage
	}
	return code
}

// wantsAllHints reports whether the user has asked for details, by a flag or by the choice of command.
func wantsAllHints(cmd *cobra.Command) bool {
	isSet := func(flag string) bool {
		on, _ := cmd.Flags().GetBool(flag) // false if the command lacks it
		return on
	}
	return isSet("verbose") || isSet("json") || slices.Contains([]string{"doctor", "compare", "probe", "hints"}, cmd.Name())
}

// normalizeArgs puts a space before negative numbers, so that they are not read as flags. It also restores "--" where a
// chat program has turned it into a long dash.
func normalizeArgs(args []string) []string {
	negative, dash := regexp.MustCompile(`^-\.?[0-9]`), regexp.MustCompile(`^[—–]+([a-z])`)
	tidied := make([]string, len(args))
	for i, arg := range args {
		tidied[i] = dash.ReplaceAllString(arg, "--$1")
		if negative.MatchString(arg) {
			tidied[i] = " " + arg
		}
	}
	return tidied
}

func newRoot() *cobra.Command {
	cobra.EnableCommandSorting = false
	root := &cobra.Command{
		Use:   "caucus",
		Short: "A peer-to-peer ensemble",
		Long: `Caucus is a peer-to-peer ensemble. Each node serves one model, discovers its
peers by gossip, and combines their votes.`,
		Example: `  caucus up
  caucus consensus 5.1 3.5 1.4 0.2
  caucus serve titanic.csv --label Survived`,
		Version:       version(),
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	add := func(id, title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: id, Title: title})
		for _, c := range commands {
			c.GroupID = id
			c.SuggestFor = firstGuesses[c.Name()]
			c.Flags().SortFlags = false
			root.AddCommand(c)
		}
	}
	add(everyday, "Everyday commands:",
		upCommand(), serveCommand(), joinCommand(), asking(membersCommand), asking(consensusCommand), asking(evaluateCommand))
	add("nodes", "Nodes and the team:",
		asking(setCommand), psCommand(), stopCommand(), asking(inviteCommand), asking(removeCommand), leaveCommand())
	add("models", "Models:",
		trainCommand(), asking(predictCommand), exportCommand(), asking(packCommand), aggregateCommand(), probeCommand())
	add("scores", "Weights and tests:", asking(labelCommand), asking(weightsCommand), asking(marksCommand), tableCommand())
	add("inspect", "Inspect:",
		hintsCommand(), asking(monitorCommand), asking(roundsCommand), asking(compareCommand), privacyCommand(), asking(doctorCommand))
	add("more", "Other:", versionCommand(), healthcheckCommand())
	root.PersistentFlags().Bool("verbose", false, "Print all hints, not only the first")
	root.AddCommand(saveExportCommand(), findNodeCommand())
	root.SetHelpCommandGroupID("more")
	root.SetCompletionCommandGroupID("more")
	root.SetVersionTemplate(versionLine())
	root.SetGlobalNormalizationFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(settings.Unalias(name))
	})
	root.SetFlagErrorFunc(withAdvice)
	root.SetHelpFunc(showHelp)
	root.SetUsageFunc(func(cmd *cobra.Command) error { // for "caucus help" with an unknown topic
		cmd.Print(shortHelp(cmd, widthOf(os.Stderr)))
		return nil
	})
	return root
}

// withAdvice adds a hint to the error for an unknown flag that users often try, such as --port.
func withAdvice(cmd *cobra.Command, err error) error {
	if app, _ := cmd.Flags().GetString("upstream"); app == "curl" || slices.Contains(cmd.Flags().Args(), "curl") {
		return errors.New("put the curl command between quotes, or save it in a file, and pass @FILE") // err may quote a key
	}
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return err
	}
	switch unknown.GetSpecifiedName() {
	case "port", "p", "host", "listen":
		if cmd.Flags().Lookup("node") != nil {
			return fmt.Errorf("%w. To query the node on a port, use --node localhost:8080", err)
		}
		return fmt.Errorf("%w. To choose a node's address, run: %s serve --listen :8080", err, programName())
	case "version", "v", "V":
		return fmt.Errorf("%w. For the version, run: %s version", err, programName())
	case "explain", "why":
		return fmt.Errorf("%w. To explain a prediction, run: %s consensus --why VALUES", err, programName())
	case "output", "out", "o":
		if cmd.Flags().Lookup("save") != nil {
			return fmt.Errorf("%w. To write a file, use --save FILE", err)
		}
	case "label", "data":
		if cmd.Name() == "set" {
			const text = "%w. For another table or target, stop the node, and run: %s serve FILE --label COLUMN"
			return fmt.Errorf(text, err, programName())
		}
	case "upstream", "llm", "model", "model-file", "join":
		return fmt.Errorf("%w. It is a flag of another command: %s serve --%s", err, programName(), unknown.GetSpecifiedName())
	}
	return err
}

// firstGuesses has the words that users try in place of each command.
var firstGuesses = map[string][]string{
	"members":   {"status", "list", "team"},
	"consensus": {"explain", "vote"},
	"evaluate":  {"score", "leaderboard", "test"},
	"set":       {"config"},
	"ps":        {"list"},
	"invite":    {"ui", "web", "open"},
	"monitor":   {"logs"},
	"up":        {"demo"},
	"remove":    {"kick"},
	"train":     {"fit"},
	"doctor":    {"status"},
}

// guessedFlags has the first guesses that mean a flag of their command, and what that does.
var guessedFlags = map[string]struct{ flag, about string }{
	"explain": {"--why VALUES", "Explain a prediction"},
	"ui":      {"--page", "Print your link to the web UI"},
	"web":     {"--page", "Print your link to the web UI"},
	"open":    {"--page", "Print your link to the web UI"},
}

// withCommand turns an unknown-command error into a hint for common mistakes, such as "caucus iris.csv" without "serve".
// A first guess is not taken for a folder of that name, nor for a typo: cobra would also suggest up and ps for "ui".
func withCommand(root *cobra.Command, args []string, err error) error {
	first := args[0]
	if meant := suggestions(root, strings.ToLower(first)); meant != nil {
		return fmt.Errorf("unknown command %q. Did you mean this?\n%s", first, strings.TrimSuffix(twoColumns(meant, widthOf(os.Stderr)), "\n"))
	}
	if !state.Exists(first) && !isTableFile(first) && !strings.Contains(first, "#join=") {
		return err
	}
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = quote(arg)
	}
	return fmt.Errorf("a command is missing. To start a node, run: %s serve %s", programName(), strings.Join(words, " "))
}

// suggestions returns the commands for which a word is a first guess.
func suggestions(root *cobra.Command, word string) (meant []helpItem) {
	for _, c := range root.Commands() {
		if !slices.Contains(c.SuggestFor, word) {
			continue
		}
		item := helpItem{programName() + " " + c.Name(), c.Short}
		if guessed, ok := guessedFlags[word]; ok {
			item = helpItem{item.name + " " + guessed.flag, guessed.about}
		}
		meant = append(meant, item)
	}
	return meant
}

// exitOnInterrupt makes Ctrl-C exit the program until stop is called. Use it around reads from standard input, which a
// context cannot cancel.
func exitOnInterrupt(ctx context.Context) (stop func() bool) {
	return context.AfterFunc(ctx, func() { os.Exit(terminal.ExitInterrupted) })
}
