package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"gonum.org/v1/gonum/stat"

	"caucus/cluster/state"
	"caucus/cmd/caucus/host"
	"caucus/cmd/caucus/resume"
	"caucus/configs"
	"caucus/ml"
	"caucus/node/addon/upstream"
	"caucus/node/addon/upstream/sniff"
)

func probeCommand() *cobra.Command {
	var settings configs.Model
	cmd := &cobra.Command{
		Use:   "probe URL",
		Short: "Test a model server, and print the command that serves it",
		Long: `Send test rows to a model server, such as a Flask app, without a node. It shows
one request and its reply, how Caucus reads them, and the command that starts
a node. If it finds no prediction, as in a web page, it proposes a --reply.

URL may also be a curl command, as from a browser's "Copy as cURL", or @FILE.`,
		Example: `  caucus probe localhost:5000 --data heart.csv --label target
  caucus probe @request.txt --data heart.csv --reply 'Result: (\w+)'`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 || (len(args) == 1) == (settings.Upstream != "") {
				return errors.New("give one URL, curl command or @FILE. Put a command between quotes, and name a table with --data")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				settings.Upstream = args[0]
			}
			return probe(cmd.Context(), settings, cmd.Flags())
		},
	}
	cmd.Flags().StringVar(&settings.Upstream, "upstream", "", "The `URL`, in place of the argument")
	settings.ProbeFlags(cmd.Flags())
	return cmd
}

// appOptions describes a model server by the flags of "caucus probe" or "caucus aggregate".
func appOptions(m configs.Model) (upstream.Options, error) {
	if m.Data.File == "" {
		return thisHost.ServerOptions(m, nil), nil
	}
	m.IsQuiet = m.Label != "" // apart from the choice of the target, the notes are about training
	t, err := thisHost.OpenTable(m.Data)
	if err != nil {
		return upstream.Options{}, err
	}
	return thisHost.ServerOptions(m, t), nil
}

// inspect opens a model server as a node would, and tests it.
func inspect(ctx context.Context, m configs.Model, o upstream.Options) (*upstream.Server, upstream.Report, error) {
	o.Reply = m.Reply
	server, err := upstream.Open(ctx, m.Upstream, o)
	if err != nil {
		return nil, upstream.Report{}, err
	}
	if !server.Card().Predicts() {
		server = server.Named(host.DefaultTask(m)).(*upstream.Server)
	}
	return server, server.Inspect(ctx), ctx.Err()
}

func probe(ctx context.Context, m configs.Model, flags *pflag.FlagSet) error {
	options, err := appOptions(m)
	if err != nil {
		return err
	}
	say("Sending test rows ...")
	server, report, err := inspect(ctx, m, options)
	if err != nil {
		return err
	}
	proposals, toDo := report.Suggestions, ""
	if len(proposals) > 0 {
		m.Reply = proposals[0].Settings
		toDo = proposals[0].ToDo
	}
	if len(proposals) > 0 && toDo == "" {
		if server, report, err = inspect(ctx, m, options); err != nil {
			return err
		}
	}
	printExchange(report)
	printProposals(proposals, server.Card())
	if report.Err != nil && toDo == "" {
		return probeError(report, server.Card(), m)
	}
	if toDo == "" {
		printReading(server, report)
		thisHost.ShowGuesses(server, m)
	}
	if !server.Card().Predicts() {
		return errors.New("the task is unknown. " + nameTheTask)
	}
	command, err := serveLine(m, flags)
	if err != nil {
		return err
	}
	showLine(strings.TrimSpace(toDo+" To start its node:"), command)
	return nil
}

// probeError adds the likely cause to the reason why an app does not vote.
func probeError(r upstream.Report, card ml.Card, m configs.Model) error {
	fmt.Println()
	showNotes(r.Warnings)
	switch {
	case r.IsConstant && r.Redirect != "":
		return errors.New("every test row is redirected to the same page. If that is a login page, log in, and copy the request again")
	case r.IsConstant && m.Data.File == "":
		return fmt.Errorf("%w\nAll made-up rows get the same reply. Add the app's training table with --data, or state --reply", r.Err)
	case r.IsConstant:
		return fmt.Errorf("%w\nAll test rows get the same reply, so check the names and values that are sent. "+
			"If the result needs a second request, use a function in caucus.share", r.Err)
	case r.IsPage && r.Status == http.StatusOK && m.Reply.Prediction == "":
		return errors.New(`no text of the page looks like a prediction. Select it with a regular expression, as in --reply 'Result: (\w+)'`)
	case r.Status != 0 && m.Data.File == "" && card.IsIris():
		return fmt.Errorf("%w\nThe test rows were Iris flowers. For another task, add its training table with --data", r.Err)
	}
	return r.Err
}

// printSection prints a title, and the start of some untrusted lines.
func printSection(title string, lines ...string) {
	const maxLines, maxLength = 14, 600
	fmt.Printf("\n%s\n", clean(title))
	for _, line := range lines[:min(len(lines), maxLines)] {
		if short := fmt.Sprintf("%.*s", maxLength, line); short != line {
			line = short + " ..."
		}
		if strings.TrimSpace(line) != "" {
			fmt.Println("  " + clean(strings.TrimRight(line, "\r")))
		}
	}
	if len(lines) > maxLines {
		fmt.Println("  ...")
	}
}

func printExchange(r upstream.Report) {
	if r.Status == 0 {
		return
	}
	printSection("Request", strings.Split(r.Request.Method+" "+r.Request.URL+"\n"+r.Request.Body, "\n")...)
	title := fmt.Sprintf("Reply: %d %s", r.Status, http.StatusText(r.Status))
	if r.Redirect != "" {
		title += fmt.Sprintf(", after a redirect to %.100s", r.Redirect)
	}
	if r.IsPage {
		title += " (text from a web page)"
	}
	printSection(title, r.Reply...)
}

func printProposals(proposals []sniff.Suggestion, card ml.Card) {
	const maxShown = 4
	var lines []string
	for _, p := range proposals[:min(len(proposals), maxShown)] {
		details := "    selects " + strings.Join(p.Examples, " | ")
		if p.Rows > 0 && len(proposals) > 1 {
			details += "; " + lossText(p.Loss, card)
		}
		lines = append(lines, p.Settings.Flags(), details)
	}
	switch {
	case len(proposals) == 1:
		printSection("Proposed from what differs between replies. Check it:", lines...)
	case len(proposals) > 1:
		printSection("Proposed from what differs between replies. The first is used below, so check it:", lines...)
	}
}

func lossText(loss float64, card ml.Card) string {
	if card.Number != nil {
		return "MAE " + errorText(loss)
	}
	return "accuracy " + percent(1-loss)
}

func printReading(server *upstream.Server, r upstream.Report) {
	card, prediction := server.Card(), r.Answer.Label
	if card.Number != nil {
		prediction = ml.Number(r.Vote.Number).String()
	} else if card.Predicts() {
		prediction = card.Labels[r.Vote.Label]
	}
	if r.Vote.Probabilities != nil {
		prediction += ", with probability " + percent(r.Vote.Probabilities[r.Vote.Label])
	}
	lines := []string{cmp.Or(card.Target, "prediction") + ": " + prediction}
	if r.Losses != nil {
		rows := "class-balanced rows"
		if card.Number != nil {
			rows = "rows"
		}
		lines = append(lines, fmt.Sprintf("On %d %s of your table: %s", len(r.Losses), rows, lossText(stat.Mean(r.Losses, nil), card)))
	}
	printSection("Caucus reads "+cmp.Or(server.Reads(), "its vote"), lines...)
	showNotes(server.Notes())
	if r.Refused > 0 {
		say("Note: %d of %d test rows were refused", r.Refused, r.Refused+r.Tried)
	}
	if r.Unread != nil {
		say("Note: %d of %d test replies are no votes. For example, %s", len(r.Unread), r.Tried, r.Unread[0])
	}
	if r.IsConstant && !card.TakesFile() && server.Notes() == nil {
		say("Note: all test rows get the same prediction. Check the names and values that are sent")
	}
}

// serveLine returns the command that starts a node with the probed settings. A request with credentials is saved in a
// file, to which the command refers.
func serveLine(m configs.Model, flags *pflag.FlagSet) (string, error) {
	given := configs.Given(flags)
	maps.DeleteFunc(given, func(name, _ string) bool { return strings.HasPrefix(name, "reply") })
	if m.Data.File != "" {
		given["data"] = m.Data.File // as it was typed
	}
	given["upstream"] = m.Upstream
	if given.HasSecrets("upstream") || clean(m.Upstream) != m.Upstream {
		path, err := saveRequest(m.Upstream)
		if err != nil {
			return "", err
		}
		given["upstream"] = "@" + path
	}
	return strings.TrimSpace(resume.Command(given) + " " + m.Reply.Flags()), nil
}

// saveRequest writes a request into the state directory, where only the user can read it.
func saveRequest(request string) (path string, err error) {
	folder, err := thisHost.Machine.Folder("requests")
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", state.CannotWrite(folder, err)
	}
	path = filepath.Join(folder, strings.ToLower(rand.Text()[:8])+".curl")
	return path, state.Replace(path, []byte(request+"\n"))
}
