package cli

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/aggregate"
	"caucus/cmd/caucus/cli/flags"
	"caucus/ml"
	"caucus/node/addon/batch"
	"caucus/node/model/upstream/curl"
)

const irisFeatures = 4

const howToAggregate = "Write the URLs and the numbers like this: localhost:5001 localhost:5002 5.1 3.5 1.4 0.2"

// An aggregation is the command line of "caucus aggregate".
type aggregation struct {
	given   flags.Set
	weights []string
	save    string
	json    bool

	names, urls []string
	row         ml.Row   // the input, as four numbers,
	pairs       []string // as NAME=VALUE,
	file        string   // or as a table
}

func aggregateCommand() *cobra.Command {
	var a aggregation
	cmd := &cobra.Command{
		Use:   "aggregate [URL...] [NUMBER... | NAME=VALUE... | FILE]",
		Short: "Take a majority vote of model servers, without a node",
		Long: `Send a row to model servers, such as Flask apps, and print the majority vote,
or the median in regression. A URL may also be a curl command or @FILE. Each
server first gets some test rows. For a file with the target, print the score of
each server and of the vote.

Without arguments, it prompts for three URLs and the four numbers of an Iris
flower; you may start with the numbers. If the URLs are Caucus nodes with
another table, it asks for their features by name. Empty means unknown.`,
		Example: `  caucus aggregate
  caucus aggregate localhost:5001 localhost:5002 5.1 3.5 1.4 0.2
  caucus aggregate localhost:5001 localhost:5002 Sex=female Age=29
  caucus aggregate localhost:5001 localhost:5002 test.csv --weights 2,1`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := a.parse(args); err != nil {
				return err
			}
			return a.run(cmd.Context(), bufio.NewReader(os.Stdin))
		},
	}
	cmd.Flags().StringSliceVar(&a.weights, "weights", nil, "Vote `WEIGHTS` in the order of the URLs, such as 2,1,0.5, or as URL=WEIGHT pairs (default: 1 each)")
	cmd.Flags().StringVar(&a.save, "save", "", "Write the predictions to `OUT.csv`, .parquet or .xlsx")
	cmd.Flags().BoolVar(&a.json, "json", false, "Print the predictions, each vote and any scores as JSON")
	declareProbeFlags(cmd, &a.given)
	cmd.Flags().Lookup("label").Usage = "Target `COLUMN` (default: one with a name such as target, label or species)"
	return cmd
}

// isNamedValue matches NAME=VALUE, but not a URL with a query.
var isNamedValue = regexp.MustCompile(`^[^=?:@]+=`).MatchString

// isInputTable is isTableFile for an argument that may also be an app, such as localhost:5001/predict.csv.
func isInputTable(arg string) bool {
	return isTableFile(arg) && (state.Exists(arg) || !strings.ContainsAny(arg, ":@"))
}

func (a *aggregation) parse(args []string) error {
	for _, arg := range args {
		x, err := strconv.ParseFloat(strings.TrimSpace(arg), 64) // normalizeArgs has turned "-1" into " -1"
		switch isRequest := curl.IsTemplate(arg); {
		case err == nil:
			a.row = append(a.row, ml.Number(x))
		case isInputTable(arg) && a.file != "":
			return usageError("%s is a second table. Name the output with --save, or the training table with --data", arg)
		case isInputTable(arg):
			a.file = arg
		case arg == batch.Stdin, strings.ContainsAny(arg, `./\`) && state.Exists(arg):
			return usageError("%s is not a table file, such as test.csv. For a file with a request, write @FILE", arg)
		case !isRequest && isNamedValue(arg):
			a.pairs = append(a.pairs, arg)
		case !isRequest && strings.ContainsAny(arg, ",=") && !strings.Contains(arg, "/"):
			return fmt.Errorf("%q is no URL and no number. %s", curl.Display(arg), howToAggregate)
		default:
			a.urls = append(a.urls, arg)
			a.names = append(a.names, curl.Display(arg))
		}
	}
	switch {
	case a.file != "" && len(a.row)+len(a.pairs) > 0:
		return usageError("give either %s or the values of one row. Weights need commas: --weights 2,1,1", a.file)
	case a.file == "" && a.save != "":
		return usageError("--save writes the predictions for a file: name one after the URLs")
	case a.pairs != nil && (a.row != nil || a.urls == nil):
		return usageError("give the URLs, and then all values as NAME=VALUE")
	case len(a.row) != 0 && len(a.row) != irisFeatures:
		return fmt.Errorf("an Iris flower has 4 numbers, not %d. For other data, write NAME=VALUE. %s", len(a.row), howToAggregate)
	}
	return nil
}

// run prompts for the URLs and values that are missing, and prints the vote.
func (a *aggregation) run(ctx context.Context, in *bufio.Reader) error {
	stopExiting := exitOnInterrupt(ctx)
	defer stopExiting()
	wanted := loader.Spec{Settings: a.given.Typed}
	task, err := appOptions(wanted)
	if err != nil {
		return err
	}
	if a.urls == nil {
		a.names = []string{"KNN", "RandForest", "SVM"}
		if a.urls, a.row, err = promptURLs(in, a.names, a.row); err != nil {
			return err
		}
	}
	p := &aggregate.Poll{Task: task}
	if p.Apps, err = aggregate.NewApps(a.names, a.urls, a.weights); err != nil {
		return usageError("--weights: %v", err)
	}
	switch {
	case a.file != "":
		stopExiting()
		return a.voteOnFile(ctx, p)
	case a.pairs != nil:
		row, err := namedRow(p, wanted, a.pairs)
		if err != nil {
			return err
		}
		return a.voteOnRow(ctx, p, row, false)
	}
	return a.voteOnPromptedRow(ctx, p, in)
}

// voteOnPromptedRow asks for the features by name if the nodes or the flags describe a table other than Iris. Otherwise,
// and if the user has already given numbers, the row is the four numbers of the original script.
func (a *aggregation) voteOnPromptedRow(ctx context.Context, p *aggregate.Poll, in *bufio.Reader) (err error) {
	if a.row == nil {
		stated := ml.Card{Columns: p.Task.Columns, Labels: p.Task.Labels}
		if nodes := p.Cards(ctx); needsNames(stated, nodes) {
			row, err := promptByName(in, append([]ml.Card{stated}, nodes...))
			if err != nil {
				return err
			}
			p.AdoptTask(nodes)
			return a.voteOnRow(ctx, p, row, false)
		}
	}
	if a.row, err = promptFeatures(in, a.row); err != nil {
		return err
	}
	return a.voteOnRow(ctx, p, classicRow(p, a.row), p.Task.Number == nil)
}
