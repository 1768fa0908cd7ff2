package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"caucus/cmd/caucus/terminal"
	"caucus/ml"
	"caucus/ml/picture"
	"caucus/node/addon/batch"
	"caucus/node/api"
)

func consensusCommand(a *asker) *cobra.Command {
	var o api.Options
	file := batch.File{Screen: batch.Screen{Say: say, Progress: thisHost.Terminal.Progress, Escaped: terminal.Data}}
	cmd := &cobra.Command{
		Use:     "consensus [MODEL] VALUES... | FILE.csv | PICTURE | FOLDER",
		Aliases: []string{"ask"},
		Short:   "Ask all models, and print the joint answer",
		Long: `Ask all models about one row, and print the joint answer.

Type the values in the order of the columns, or with their names.

Of a file, every row is asked. It comes back with new columns: the prediction,
the agreement (its part of the votes, by weight), and the answer of each member.

A model file or a packed team answers without a running node.`,
		Example: `  caucus consensus 5.1 3.5 1.4 0.2
  caucus consensus Sex=female Age=29 Pclass=1
  caucus consensus --here 5.1 3.5 1.4 0.2
  caucus consensus new.csv --save out.csv
  caucus consensus rose.jpg
  caucus consensus team.caucus new.csv --save out.csv`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if file.Save != "" {
				file.Protected = protectedFiles(append([]string{file.Data, file.Like}, args...))
			}
			if (len(args) > 1 || len(args) == 1 && file.Data != "") && namesModel(args[0]) {
				if a.node != "" {
					return usageError("%s answers by itself: leave out --node", args[0])
				}
				link, stop, err := thisHost.StartFile(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				defer stop()
				a.node, args = link, args[1:]
			}
			if file.Data == "" && len(args) == 1 && (isTableFile(args[0]) || hasPictures(args[0]) || file.Save != "" && picture.HasExtension(args[0])) {
				file.Data = args[0]
			}
			if file.Data == "" && len(args) > 1 && isTableFile(args[0]) && (file.Save != "" || isTableFile(args[1])) {
				return usageError("%s is one word too many: name one table, and the file for its answers with --save.\n%s", args[1], noBlend)
			}
			if file.Data != "" {
				return answerFile(cmd.Context(), file, a, o)
			}
			row, err := readRow(args)
			if err != nil {
				return err
			}
			var reply api.Consensus
			err = ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Consensus, error) {
				if err := checkOptions(ctx, c, o); err != nil {
					return api.Consensus{}, err
				}
				row, err := withPicture(ctx, c, row, args)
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
	cmd.Flags().BoolVar(&o.Here, "here", false, "keep the question on this machine: only your model votes, and those that teammates have lent")
	cmd.Flags().BoolVar(&o.Why, "why", false, "also say which values decide the answer")
	cmd.Flags().IntVar(&o.Quorum, "quorum", 0, "fail if fewer than `N` members vote")
	cmd.Flags().StringVar(&o.Timeout, "timeout", "", "how long to wait for votes, such as `2s` (default for a file: until all members have voted)")
	return cmd
}

const noBlend = `Caucus blends models, not files of their predictions: share each model with caucus.share, and ask about the test rows.
For a plain mean of such files: pandas.concat(map(pandas.read_csv, files)).groupby("id").mean()`

// fileFlags declares the flags for predicting all rows of a file.
func fileFlags(cmd *cobra.Command, f *batch.File) {
	cmd.Flags().StringVar(&f.Data, "data", "", "`FILE.csv` with many rows")
	cmd.Flags().StringVar(&f.Save, "save", "", "`OUT.csv` or OUT.xlsx: write its answers there (default: print them)")
	cmd.Flags().BoolVar(&f.Check, "check", false, "also write OUT-to-check.csv: the rows whose answer is not clear")
	cmd.Flags().BoolVar(&f.Sure, "sure", false, "add a column: how sure each answer is")
	cmd.Flags().BoolVar(&f.Resume, "resume", false, "go on with OUT where the last run stopped")
	cmd.Flags().StringVar(&f.Layout.Sheet, "sheet", "", "`NAME` of the sheet, if FILE is an .xlsx file (default: the first one with a table)")
	cmd.Flags().StringVar(&f.Like, "like", "", "`SAMPLE.csv`: write exactly its columns, such as those of a sample submission; by default --for anyone")
	cmd.Flags().BoolVar(&f.Probabilities, "probabilities", false, "add a column for each label: how likely it is")
}

// answerFile checks the flags and the node, and then asks about each row.
func answerFile(ctx context.Context, f batch.File, a *asker, o api.Options) error {
	switch {
	case a.json:
		return usageError("--data gives a CSV file: leave out --json")
	case f.Save == "" && (f.Check || f.Resume):
		return usageError("--check and --resume need a file for the answers: --save out.csv")
	case o.Why:
		return usageError("--why explains one answer: type the values of the row, and leave out the file")
	case f.Like != "" && (f.Check || f.Sure):
		return usageError("--like writes only the columns of the sample: leave out --check and --sure")
	}
	connect := func() (*api.Client, error) {
		c, err := a.client()
		if err != nil {
			return nil, err
		}
		return c, checkOptions(ctx, c, o)
	}
	return quorumError(f.Predict(ctx, connect, o), o)
}

// showConsensus prints the answer, and then how it came about.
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
	rows := make([][]string, len(c.Votes))
	for i, v := range c.Votes {
		rows[i] = []string{v.Name, withTarget(c.Target, v.Label), ""}
		if p, ok := v.Probabilities[v.Label]; ok {
			rows[i][2] = percent(p) + " sure"
		}
		switch {
		case v.Needed != nil:
			rows[i][1] = "not needed"
		case v.Down:
			rows[i][1] = "down: " + v.Reason
		case v.Outcome != api.OK:
			rows[i][1] = v.Outcome + " " + v.Reason
		case c.Method != api.Majority && c.Counted > 1:
			rows[i] = append(rows[i], weightText(v))
		}
	}
	if c.Method != api.Majority && c.Counted > 1 { // Shares are not probabilities in a majority vote
		rows = append(rows, []string{"together", withTarget(c.Target, c.Label), percent(c.Shares[c.Label]) + " sure", ""})
	}
	printTable(os.Stderr, rows)
	if c.Doubt != "" && c.Counted > 0 && c.Anyone == nil && c.Expert == "" { // Anyone and Expert have their own caveat above
		say("Not clear: %s.", c.Doubt)
	}
	showWhy(c)
	showNotes(c.Notes)
}

// weightText formats a vote's weight, and the columns that its model lacked.
func weightText(v api.Vote) string {
	if v.Lacks != nil {
		return fmt.Sprintf("weight %s, lacked %s", percent(v.Weight), strings.Join(v.Lacks, ", "))
	}
	return "weight " + percent(v.Weight)
}

// showWhy prints the result of --why: how the answer would change if each feature had a different value.
func showWhy(c api.Consensus) {
	if c.Because == "" {
		return
	}
	say("\n%s", c.Because)
	var rows [][]string
	for _, r := range c.Why[:min(len(c.Why), 10)] {
		row, then := []string{r.Column + "=" + r.Value.String()}, "the answer would be "+r.Label
		if isNumber(c) {
			then = "the answer would be about " + ml.Thousands(r.Label)
		} else {
			row = append(row, bar(c.Shares[c.Label]-r.Share))
			if r.Label == c.Label {
				then = "the answer would stay, " + percent(r.Share) + " sure"
			}
		}
		rows = append(rows, append(row, "if it were different, "+then))
	}
	printTable(os.Stderr, rows)
}

// bar draws a share between 0 and 1 as up to ten blocks.
func bar(share float64) string { return strings.Repeat("█", int(10*max(share, 0)+0.5)) }

// showAnswer prints the label. It adds the target's name on a terminal, but not for scripts.
func showAnswer(target, label string) {
	if label = cmp.Or(label, "unsure"); stdoutIsTerminal() {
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

// showAnyone prints what the team would answer with --for anyone, where this node's vote gets no extra weight. It prints
// nothing unless that differs from the actual answer.
func showAnyone(c api.Consensus) {
	if c.Anyone != nil {
		say("%s", c.Anyone.Text)
	}
}

// noVotesError returns an error if every member failed. If a model abstains, "unsure" is a valid answer.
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
		Short: "Ask the model of one node only",
		Example: `  caucus predict 5.1 3.5 1.4 0.2
  caucus predict --node localhost:5002 Sex=female Age=29`,
		RunE: func(cmd *cobra.Command, args []string) error {
			row, err := readRow(args)
			if err != nil {
				return err
			}
			var card api.Card
			var reply api.Prediction
			err = ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Prediction, error) {
				if stdoutIsTerminal() {
					card, _ = c.Card(ctx) // ignore the error: the card only supplies the target's name
				}
				row, err := withPicture(ctx, c, row, args)
				if err != nil {
					return api.Prediction{}, err
				}
				reply, err = c.Predict(ctx, row)
				return reply, err
			}, func(p api.Prediction) {
				showAnswer(card.Target, withInterval(p.Label, p.Interval))
				if p.Abstain != "" {
					say("%s gives no answer: %s", p.Name, p.Abstain)
				}
				showNotes(p.Notes)
			})
			if reply.Down {
				return fmt.Errorf("the model server of %s is down: start it, and ask again", reply.Name)
			}
			return err
		},
	}
}
