package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"caucus/cmd/caucus/terminal"
	"caucus/ml/tablefile"
	"caucus/node/addon/batch"
	"caucus/node/api"
)

func consensusCommand(a *asker) *cobra.Command {
	var o api.Options
	file := batch.File{Screen: batch.Screen{Say: say, Show: show, Progress: thisHost.Terminal.Progress, Escaped: terminal.Data}}
	cmd := &cobra.Command{
		Use:     "consensus [MODEL] VALUES... | FILE.csv | IMAGE | FOLDER",
		Aliases: []string{"ask"},
		Short:   "Query all models, and print the ensemble prediction",
		Long: `Query all models, and print the ensemble prediction with each vote. Give the
values in column order, or as NAME=VALUE. MODEL is a model file or a packed team,
which needs no node.

For a file, each row gets the prediction, the agreement (the share of the weight
that voted for it) and the votes.`,
		Example: `  caucus consensus 5.1 3.5 1.4 0.2
  caucus consensus new.csv --save out.csv
  caucus consensus Sex=female Age=29 Pclass=1
  caucus consensus parts/ --save out.parquet
  caucus consensus rose.jpg
  caucus consensus team.caucus new.csv --save out.csv`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if file.Save != "" {
				file.Protected = protectedFiles(append([]string{file.Data, file.Like}, args...))
			}
			if (len(args) > 1 || len(args) == 1 && file.Data != "") && namesModel(args[0]) {
				if a.node != "" {
					return usageError("%s predicts without a node: leave out --node", args[0])
				}
				link, stop, err := thisHost.StartFile(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				defer stop()
				a.node = link
				args = args[1:]
			}
			if file.Data == "" && len(args) == 1 && a.namesInput(cmd.Context(), args[0], file.Save != "") {
				file.Data = args[0]
			}
			if file.Data == "" && len(args) > 1 && isTableFile(args[0]) && (file.Save != "" || isTableFile(args[1])) {
				return secondTableError(args[0], args[1])
			}
			if file.Data != "" {
				return answerFile(cmd.Context(), file, a, o)
			}
			row, err := a.readRow(cmd.Context(), args)
			if err != nil {
				return err
			}
			var reply api.Consensus
			err = ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Consensus, error) {
				if err := checkThreshold(o, a.card); err != nil {
					return api.Consensus{}, err
				}
				row, err := a.withImage(ctx, row, args)
				if err != nil {
					return api.Consensus{}, err
				}
				o.Show = !a.json
				reply, err = c.Consensus(ctx, row, o)
				return reply, quorumError(err, o)
			}, showConsensus)
			return cmp.Or(err, noVotesError(reply))
		},
	}
	fileFlags(cmd, &file)
	countingFlags(cmd, &o)
	overrulingFlags(cmd, &o)
	cmd.Flags().BoolVar(&o.Here, "here", false, "Predict locally, with your model and lent models; never send the input to peers")
	cmd.Flags().BoolVar(&o.Why, "why", false, "Also explain the prediction with Shapley values")
	cmd.Flags().IntVar(&o.Quorum, "quorum", 0, "Fail if fewer than `N` members vote")
	cmd.Flags().StringVar(&o.Timeout, "timeout", "", "How long to wait for votes, such as `2s` (default for a file: an hour, or a minute without the password)")
	return cmd
}

func secondTableError(first, second string) error {
	if folder := filepath.Dir(first); folder == filepath.Dir(second) && len(tablefile.Parts(folder)) > 1 {
		return usageError("unexpected argument %s: to predict all parts of a table, name their folder: %s", second, folder)
	}
	return usageError("unexpected argument %s: name one input table, and the output file with --save.\n%s", second, noBlend)
}

const noBlend = `Caucus blends models, not prediction files: share each model with caucus.share, and predict the test rows.
For a plain mean of such files: pandas.concat(map(pandas.read_csv, files)).groupby("id").mean()`

// fileFlags declares the flags for predicting all rows of a file.
func fileFlags(cmd *cobra.Command, f *batch.File) {
	cmd.Flags().StringVar(&f.Data, "data", "", "Predict the rows of `FILE.csv`; - is standard input")
	cmd.Flags().StringVar(&f.Save, "save", "", "Write the predictions to `OUT.csv`, .parquet or .xlsx")
	cmd.Flags().BoolVar(&f.Check, "check", false, "Also write OUT-to-check.csv: the rows with low confidence")
	cmd.Flags().BoolVar(&f.Sure, "sure", false, "Add each prediction's probability, or the half-width of its 90% prediction interval")
	cmd.Flags().BoolVar(&f.Resume, "resume", false, "Continue OUT where the last run stopped")
	cmd.Flags().StringVar(&f.Layout.Sheet, "sheet", "", "`NAME` of the Excel sheet (default: the first with a table)")
	cmd.Flags().StringVar(&f.Like, "like", "", "Write exactly the columns of `SAMPLE.csv`, such as a sample submission; by default --for anyone")
	cmd.Flags().BoolVar(&f.Probabilities, "probabilities", false, "Add a probability column for each class")
}

// answerFile checks the flags and the node, and then asks about each row.
func answerFile(ctx context.Context, f batch.File, a *asker, o api.Options) error {
	switch {
	case a.json:
		return usageError("the predictions for a file are CSV: leave out --json")
	case f.Save == "" && (f.Check || f.Resume):
		return usageError("--check and --resume need an output file: --save out.csv")
	case o.Why:
		return usageError("--why explains a single prediction: give the row's values instead of a file")
	case f.Like != "" && (f.Check || f.Sure):
		return usageError("--like writes only the columns of the sample: leave out --check and --sure")
	}
	connect := func() (*api.Client, api.Card, error) {
		c, err := a.client(ctx)
		if err != nil {
			return nil, api.Card{}, err
		}
		omitStartNotes(ctx, c, f.Data)
		return c, a.card, checkThreshold(o, a.card)
	}
	return quorumError(f.Predict(ctx, connect, o), o)
}

// omitStartNotes keeps a command from repeating what the node said of a file when it started, if that is its own table.
func omitStartNotes(ctx context.Context, c *api.Client, file string) {
	if !c.IsLocal {
		return
	}
	setup, _ := c.Setup(ctx) // without it, the notes are repeated
	if own := setup.Settings.Data; own != nil && *own == filepath.Base(file) {
		thisHost.Terminal.Omit(setup.Notes)
	}
}

// showConsensus prints the prediction, and then how it came about.
func showConsensus(c api.Consensus) {
	if isNumber(c) {
		showNumber(c)
		return
	}
	showAnswer(c.Target, c.Label)
	showAnyone(c)
	say("")
	if c.Invited > 1 || c.Counted == 0 {
		say("%s", c.Summary)
	}
	showVotes(c)
	if c.Doubt != "" && c.Counted > 0 && c.Anyone == nil && c.Expert == "" { // Anyone and Expert have their own caveat above
		say("Low confidence: %s.", c.Doubt)
	}
	showWhy(c)
	show(c.NoteList()...)
}

// showAnswer prints the label. It adds the target's name on a terminal, but not for scripts.
func showAnswer(target, label string) {
	label = cmp.Or(label, "unsure")
	if stdoutIsTerminal() {
		label = withTarget(target, label)
	}
	fmt.Println(clean(label))
}

func stdoutIsTerminal() bool { return term.IsTerminal(int(os.Stdout.Fd())) }

// withTarget formats a label as "Survived: 1". The target is empty if the node does not name it.
func withTarget(target, label string) string {
	if target == "" {
		return label
	}
	return target + ": " + label
}

// showAnyone prints what the ensemble would predict with --for anyone, where this node's vote gets no extra weight. It prints
// nothing unless that differs from the actual prediction.
func showAnyone(c api.Consensus) {
	if c.Anyone != nil {
		say("%s", c.Anyone.Text)
	}
}

// noVotesError returns an error if every member failed. If a model abstains, "unsure" is a valid prediction.
func noVotesError(c api.Consensus) error {
	responded := func(v api.Vote) bool { return api.Responded(v.Outcome, v.Down) }
	if len(c.Votes) == 0 || slices.ContainsFunc(c.Votes, responded) {
		return nil
	}
	return terminal.WithCode(terminal.ExitNoQuorum, batch.ErrNoVotes)
}

// quorumError gives the error its exit code if too few members voted.
func quorumError(err error, o api.Options) error {
	if errors.Is(err, batch.ErrNoVotes) {
		return terminal.WithCode(terminal.ExitNoQuorum, err)
	}
	if p, ok := errors.AsType[*api.Problem](err); ok && o.Quorum > 0 && p.Status == http.StatusServiceUnavailable {
		return terminal.WithCode(terminal.ExitNoQuorum, err)
	}
	return err
}

func predictCommand(a *asker) *cobra.Command {
	return &cobra.Command{
		Use:   "predict VALUES...",
		Short: "Query a single node's model",
		Example: `  caucus predict 5.1 3.5 1.4 0.2
  caucus predict --node localhost:5002 Sex=female Age=29`,
		RunE: func(cmd *cobra.Command, args []string) error {
			row, err := a.readRow(cmd.Context(), args)
			if err != nil {
				return err
			}
			var reply api.Prediction
			err = ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Prediction, error) {
				row, err := a.withImage(ctx, row, args)
				if err != nil {
					return api.Prediction{}, err
				}
				reply, err = c.Predict(ctx, row)
				return reply, err
			}, func(p api.Prediction) {
				showAnswer(a.card.Target, withInterval(p.Label, p.Interval))
				if p.Abstain != "" {
					say("%s abstains: %s", p.Name, p.Abstain)
				}
				show(p.NoteList()...)
			})
			if reply.Down {
				return fmt.Errorf("the model server of %s is down: start it, and try again", reply.Name)
			}
			return err
		},
	}
}
