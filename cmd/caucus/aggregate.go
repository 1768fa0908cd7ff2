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
	"caucus/node/upstream"
	"caucus/node/weigh/vote"
)

func aggregateCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "aggregate",
		Short: "Ask three model servers by their URLs, as the old script did",
		Long: `Ask three model servers about an Iris flower, and print what most of them say. It
asks for their URLs, and works with the old Flask apps. It needs no node.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			defer exitOnInterrupt(cmd.Context())()
			return aggregate(cmd.Context(), bufio.NewReader(os.Stdin))
		},
	}
}

// aggregate asks the questions of the old script, word for word.
func aggregate(ctx context.Context, in *bufio.Reader) error {
	names := []string{"KNN", "RandForest", "SVM"}
	urls := make([]string, len(names))
	for i, name := range names {
		var err error
		if urls[i], err = prompt(in, "Enter the base URL for the "+name+" model: "); err != nil {
			return err
		}
	}
	var row ml.Row
	for len(row) < 4 {
		text, err := prompt(in, fmt.Sprintf("Enter the value of feature %d: ", len(row)+1))
		if err != nil {
			return err
		}
		if x, err := strconv.ParseFloat(text, 64); err == nil {
			row = append(row, ml.Number(x))
		} else {
			fmt.Println("Invalid input. Please enter a numerical value.")
		}
	}

	iris := dataset.Iris()
	options := upstream.Options{Target: iris.Target, Labels: iris.Labels, Columns: iris.Columns}
	predictions, problems := make([]ml.Prediction, len(urls)), make([]error, len(urls))
	var all sync.WaitGroup
	for i, url := range urls {
		all.Go(func() { predictions[i], problems[i] = askServer(ctx, url, options, row) })
	}
	all.Wait()

	var ballots []vote.Ballot
	for i, p := range predictions {
		if problems[i] != nil {
			say("%s does not vote: %v", names[i], problems[i])
		} else {
			ballots = append(ballots, vote.Ballot{Label: p.Label, Probabilities: p.Probabilities})
		}
	}
	if len(ballots) == 0 {
		return errors.New("none of the servers gave an answer")
	}
	fmt.Println("Consensus Prediction:", vote.Majority(ballots, len(iris.Labels)).Label)
	return nil
}

func askServer(ctx context.Context, url string, o upstream.Options, row ml.Row) (ml.Prediction, error) {
	server, err := upstream.Open(ctx, url, o)
	if err != nil {
		return ml.Prediction{}, err
	}
	predictions, err := server.Predict(ctx, []ml.Row{row})
	if err != nil {
		return ml.Prediction{}, err
	}
	if why := predictions[0].Abstain; why != "" {
		return ml.Prediction{}, errors.New(why)
	}
	return predictions[0], nil
}

func prompt(in *bufio.Reader, question string) (string, error) {
	fmt.Print(question)
	line, err := in.ReadString('\n')
	if errors.Is(err, io.EOF) && line == "" {
		return "", errors.New("the input ended before all questions were answered")
	}
	return strings.TrimSpace(line), nil
}
