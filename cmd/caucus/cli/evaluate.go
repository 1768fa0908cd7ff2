package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/terminal"
	"caucus/internal/advice"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/output"
	"caucus/node/scoring/report"
)

// evaluateOptions has the settings of "caucus evaluate".
type evaluateOptions struct {
	data    labelledFile
	options api.Options
	columns report.Columns
	save    string
}

func evaluateCommand(a *asker) *cobra.Command {
	var e evaluateOptions
	cmd := &cobra.Command{
		Use:   "evaluate [FILE.csv | FOLDER]",
		Short: "Score each model and the ensemble",
		Long: `Score each model and the ensemble, and rank them by AUC, or in regression by RMSE.
On its own training rows, a model is scored out of fold.

A file needs the target; its other columns are sent to the members. Without a file,
this shows the leaderboard of your team's hidden test, or uses your table and labelled
rows. The table is sent only with --send-rows.`,
		Example: `  caucus evaluate
  caucus evaluate --save report.html
  caucus evaluate --save scores.csv
  caucus evaluate test.csv --for anyone --log-loss`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 && e.data.file != "" {
				return usageError("name only one labelled file: caucus evaluate test.csv")
			} else if len(args) == 1 {
				e.data.file = args[0]
			}
			if e.data.file == "" && e.data.column+e.data.sheet != "" {
				return usageError("--label and --sheet apply to a file. Name one, or leave them out")
			}
			if e.save != "" && !slices.Contains([]string{".html", ".htm", ".csv"}, strings.ToLower(filepath.Ext(e.save))) {
				return usageError("--save %s: the report is HTML, or CSV for a hidden test's leaderboard. Name a file such as report.html", e.save)
			}
			request := func(ctx context.Context, c *api.Client) (api.Evaluation, error) { return e.request(ctx, c, a.card) }
			return ask(cmd, a, request, e.show)
		},
	}
	e.data.flags(cmd)
	countingFlags(cmd, &e.options)
	cmd.Flags().BoolVar(&e.columns.AUC, "auc", false, "Show ROC AUC also where another metric decides")
	cmd.Flags().BoolVar(&e.columns.LogLoss, "log-loss", false, "Also show the log loss")
	cmd.Flags().StringVar(&e.save, "save", "", "Also write a report without any data rows to `FILE.html`, or a hidden test's leaderboard to FILE.csv")
	return cmd
}

// request asks the node for the models' scores, and writes the report file if --save is given.
func (e *evaluateOptions) request(ctx context.Context, c *api.Client, card api.Card) (reply api.Evaluation, err error) {
	if err := checkThreshold(e.options, card); err != nil {
		return reply, err
	}
	var table api.TestTable
	if e.data.file != "" {
		if table, err = e.data.table(ctx, c, card); err != nil {
			return reply, err
		}
	}
	slow := time.AfterFunc(3*time.Second, func() { say("Evaluating ...") })
	defer slow.Stop()
	if e.data.file != "" {
		table.Method = e.options.Method
		table.For = e.options.For
		table.Threshold = e.options.Threshold
		reply, err = c.Evaluate(ctx, table)
	} else {
		reply, err = c.Scoreboard(ctx, e.options)
	}
	if err == nil && e.data.file == "" && reply.Members == nil && reply.Board == nil {
		return reply, usageError("this node has no labelled rows. Name a file with a target column: caucus evaluate test.csv")
	}
	if err != nil || e.save == "" {
		return reply, err
	}
	saved := reply
	if !e.showsOnlyBoard(reply) && !strings.EqualFold(filepath.Ext(e.save), ".csv") {
		saved.Board = nil
	}
	return reply, saveReport(saved, e.columns, e.save, e.data.file)
}

// showsOnlyBoard reports whether to show only the hidden test's leaderboard, without the scores on this node's own rows.
// That is so if the leaderboard is the main result (see api.Board.IsMain), or if there are no such scores. But a flag that
// concerns those scores, such as --auc, always shows both.
func (e *evaluateOptions) showsOnlyBoard(reply api.Evaluation) bool {
	hasFlag := e.columns != (report.Columns{}) || e.options.Method+e.options.For != "" || !e.options.Threshold.IsZero()
	return reply.Board != nil && !hasFlag && (reply.Board.IsMain || reply.Joint.Counted == 0)
}

func saveReport(e api.Evaluation, columns report.Columns, path string, inputs ...string) error {
	ending := strings.ToLower(filepath.Ext(path))
	page, err := report.File(e, columns, ending, version(), time.Now())
	if errors.Is(err, report.ErrNothing) {
		show(note.Notice("nothing was evaluated, so %s was not written", path))
		return nil
	} else if errors.Is(err, report.ErrNoLeaderboard) {
		return terminal.WithCode(terminal.ExitUsage, err)
	}
	if err == nil && ending == ".csv" {
		err = saveScores(outputFile(path, output.Scores, inputs...), page)
	} else if err == nil {
		err = outputFile(path, output.Report, inputs...).SaveBytes(page)
	}
	err = refusalAsUsageError(err)
	if err == nil && ending == ".csv" {
		say("Saved %s.", path)
	} else if err == nil {
		say("Saved %s. Open it in a browser to print it.", path)
	}
	return err
}

// show prints the hidden test's leaderboard, if any, and then the models' scores on the user's rows; see showsOnlyBoard.
func (e *evaluateOptions) show(reply api.Evaluation) {
	if b := reply.Board; b != nil {
		showBoard(b)
		if e.showsOnlyBoard(reply) {
			return
		}
		fmt.Println()
	}
	showEvaluation(reply, e.columns)
}

// showEvaluation prints the leaderboard with its verdict and notes.
func showEvaluation(e api.Evaluation, columns report.Columns) {
	board := report.New(e, columns)
	if e.About != "" {
		fmt.Printf("%s\n\n", clean(e.About))
	}
	if e.Joint.Counted > 0 {
		printTable(os.Stdout, board.Cells())
	}
	i := slices.IndexFunc(board.Remarks, func(remark string) bool { return isOnUnasked(e, remark) })
	if fix := remedyIn(e); i >= 0 && fix != "" {
		thisHost.Terminal.Hint(board.Remarks[i], fix)
		board.Remarks = slices.Delete(slices.Clone(board.Remarks), i, i+1)
	}
	sentences := slices.DeleteFunc(append([]string{e.Verdict}, board.Remarks...), func(s string) bool { return s == "" })
	if e.Joint.Counted > 0 && len(sentences) > 0 {
		fmt.Println()
	}
	for _, sentence := range sentences {
		fmt.Println(clean(sentence))
	}
	if board.Gains != nil {
		fmt.Printf("\n%s\n\n", report.GainsTitle)
		printTable(os.Stdout, board.Gains)
	}
	showNotes(board.Missing)
	show(e.NoteList()...)
}

// remedyIn returns the advice on how to score the members that have not seen this node's rows, or "".
func remedyIn(e api.Evaluation) string {
	for _, a := range e.Advice {
		if a.Code == advice.SendRows.Code || a.Code == advice.AskToLend.Code {
			return a.Text
		}
	}
	return ""
}

// isOnUnasked reports whether a remark is that on a member to which this node has not sent its rows.
func isOnUnasked(e api.Evaluation, remark string) bool {
	return slices.ContainsFunc(e.Members, func(s api.Score) bool {
		return isUnasked(e, s.Name) && strings.HasSuffix(remark, ": "+s.Note+".")
	})
}

// isUnasked uses the findings, since e.Unasked is empty under --here.
func isUnasked(e api.Evaluation, member string) bool {
	return slices.ContainsFunc(e.Findings, func(f api.EvaluationFinding) bool {
		return f.Code == note.NotAsked.Code && f.Values["member"] == member
	})
}
