package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/addon/upstream"
	"caucus/node/vote"
)

const irisFeatures = 4

const howToAggregate = "Write the URLs and the numbers like this: localhost:5001 localhost:5002 5.1 3.5 1.4 0.2"

func aggregateCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "aggregate [URL...] [NUMBER...]",
		Short: "Take a majority vote of Iris model servers, without a node",
		Long: `Send one Iris row to model servers, such as Flask apps with a /predict route,
and print the majority vote. No node is needed.

Without arguments, it prompts for three URLs and four feature values. To enter
the features first, type a number at the first prompt.

For other data, start one node per server: "caucus serve --upstream URL".`,
		Example: "  caucus aggregate localhost:5001 localhost:5002 localhost:5003 5.1 3.5 1.4 0.2",
		RunE: func(cmd *cobra.Command, args []string) error {
			defer exitOnInterrupt(cmd.Context())()
			return aggregate(cmd.Context(), args, bufio.NewReader(os.Stdin))
		},
	}
}

// aggregate prompts for the URLs and numbers that args lack, and prints the majority vote. The prompts match, word for word,
// those of the script that this command replaces.
func aggregate(ctx context.Context, args []string, in *bufio.Reader) error {
	var urls []string
	var row ml.Row
	for _, arg := range args {
		if x, err := strconv.ParseFloat(strings.TrimSpace(arg), 64); err == nil { // normalizeArgs has turned "-1" into " -1"
			row = append(row, ml.Number(x))
		} else if strings.ContainsAny(arg, ",=") && !strings.Contains(arg, "/") {
			return fmt.Errorf("%q is no URL and no number. %s", arg, howToAggregate)
		} else {
			urls = append(urls, arg)
		}
	}
	if len(row) != 0 && len(row) != irisFeatures {
		return fmt.Errorf("an Iris flower has 4 numbers, not %d. %s", len(row), howToAggregate)
	}
	var err error
	names := urls
	if urls == nil {
		names = []string{"KNN", "RandForest", "SVM"}
		if urls, row, err = promptURLs(in, names, row); err != nil {
			return err
		}
	}
	if row, err = promptFeatures(in, row); err != nil {
		return err
	}
	return printMajority(ctx, names, urls, row)
}

// promptURLs reads the URL of each named model. If row is empty and the first input is a number, the user is giving the
// features first, as the original script wanted them. Then it reads the whole row before the URLs, and returns it too.
func promptURLs(in *bufio.Reader, names []string, row ml.Row) (urls []string, _ ml.Row, _ error) {
	for len(urls) < len(names) {
		text, err := prompt(in, "Enter the base URL for the "+names[len(urls)]+" model: ")
		if err != nil {
			return nil, nil, err
		}
		x, err := strconv.ParseFloat(text, 64)
		if err != nil || urls != nil || row != nil {
			urls = append(urls, text)
			continue
		}
		if row, err = promptFeatures(in, ml.Row{ml.Number(x)}); err != nil {
			return nil, nil, err
		}
	}
	return urls, row, nil
}

// promptFeatures reads the features that row lacks.
func promptFeatures(in *bufio.Reader, row ml.Row) (ml.Row, error) {
	for len(row) < irisFeatures {
		text, err := prompt(in, fmt.Sprintf("Enter the value of feature %d: ", len(row)+1))
		if err != nil {
			return nil, err
		}
		if x, err := strconv.ParseFloat(text, 64); err == nil {
			row = append(row, ml.Number(x))
		} else {
			fmt.Println("Invalid input. Please enter a numerical value.")
		}
	}
	return row, nil
}

// printMajority asks all servers at once. Only the result goes to standard output, where scripts read it.
func printMajority(ctx context.Context, names, urls []string, row ml.Row) error {
	iris := dataset.Iris()
	options := upstream.Options{Target: iris.Target, Labels: iris.Labels, Columns: iris.Columns}
	answers, problems := make([]serverAnswer, len(urls)), make([]error, len(urls))
	var all sync.WaitGroup
	for i, url := range urls {
		all.Go(func() { answers[i], problems[i] = askServer(ctx, url, options, row) })
	}
	all.Wait()

	var ballots []vote.Ballot
	var nodes []string
	for i, p := range answers {
		if p.isLocalNode {
			nodes = append(nodes, urls[i])
		}
		if problems[i] != nil {
			say("%s does not vote: %v", names[i], problems[i])
		} else {
			say("%s says %d (%s)", names[i], p.Label, iris.Labels[p.Label])
			ballots = append(ballots, vote.Ballot{Label: p.Label, Probabilities: p.Probabilities})
		}
	}
	printWarnings(names, answers, problems)
	// The user may have reached these nodes by mistake: "caucus up" listens on the ports that Flask apps often use.
	if nodes != nil {
		say(`Note: Caucus itself answers at %s. If you meant your own apps, stop it with Ctrl-C, and start them.`, strings.Join(nodes, ", "))
	}
	if len(ballots) == 0 {
		return errors.New("none of the servers gave an answer")
	}
	result := vote.Majority(ballots, len(iris.Labels))
	fmt.Println("Consensus Prediction:", result.Label)
	if result.Tie {
		say("This is a tie: another label has as many votes as %d.", result.Label)
	}
	return nil
}

// printWarnings prints the servers' warnings. Like refusals, these may advise flags, so it says which command takes them.
func printWarnings(names []string, answers []serverAnswer, problems []error) {
	needsFlags := false
	for i, a := range answers {
		for _, warning := range a.warnings {
			say("Note: %s: %s", names[i], warning)
		}
		_, refused := upstream.Refused(problems[i])
		needsFlags = needsFlags || refused || a.warnings != nil
	}
	if needsFlags {
		say("Note: aggregate takes no flags. To use them, start a node: caucus serve --upstream URL --feature-names A,B,C,D")
	}
}

type serverAnswer struct {
	ml.Prediction
	warnings    []string
	isLocalNode bool // the server is a Caucus node with a model on this machine
}

func askServer(ctx context.Context, url string, o upstream.Options, row ml.Row) (serverAnswer, error) {
	server, err := upstream.Open(ctx, url, o)
	if err != nil {
		return serverAnswer{}, err
	}
	answer := serverAnswer{isLocalNode: server.IsCaucus() && server.Card().Asks == ""}
	predictions, err := server.Predict(ctx, []ml.Row{inOrderOf(server.Card(), o.Columns, row)})
	if err != nil {
		return answer, err
	}
	if why := predictions[0].Abstain; why != "" {
		return answer, errors.New(why)
	}
	answer.Prediction = predictions[0]
	answer.warnings = server.Notes()
	return answer, nil
}

// inOrderOf reorders a row with the given columns for a model that has the same columns in another order.
func inOrderOf(card ml.Card, columns []ml.Column, row ml.Row) (ordered ml.Row) {
	for _, c := range card.Columns {
		j := ml.FindName(ml.Names(columns), c.Name)
		if j < 0 {
			return row
		}
		ordered = append(ordered, row[j])
	}
	return ordered
}

func prompt(in *bufio.Reader, question string) (string, error) {
	fmt.Print(question)
	line, err := in.ReadString('\n')
	if errors.Is(err, io.EOF) && line == "" {
		return "", errors.New("the input ended before all questions were answered")
	}
	return strings.TrimSpace(line), nil
}
