package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"caucus/internal/agent/loader"
	"caucus/internal/cli/flags"
	"caucus/ml"
	"caucus/node/model/upstream/curl"
)

const irisFeatures = 4

const howToAggregate = "Write the URLs and the numbers like this: localhost:5001 localhost:5002 5.1 3.5 1.4 0.2"

func aggregateCommand() *cobra.Command {
	var given flags.Set
	cmd := &cobra.Command{
		Use:   "aggregate [URL...] [NUMBER... | NAME=VALUE...]",
		Short: "Take a majority vote of model servers, without a node",
		Long: `Send one row to model servers, such as Flask apps, and print the majority vote,
or the median in regression. Each URL may also be a curl command or @FILE. The
flags apply to all of them. Each server first gets some test rows.

Four numbers are an Iris flower. Without arguments, it prompts for three URLs
and those numbers. To enter the numbers first, type one at the first prompt.`,
		Example: `  caucus aggregate localhost:5001 localhost:5002 localhost:5003 5.1 3.5 1.4 0.2
  caucus aggregate localhost:5001 localhost:5002 Sex=female Age=29`,
		RunE: func(cmd *cobra.Command, args []string) error {
			defer exitOnInterrupt(cmd.Context())()
			return aggregate(cmd.Context(), loader.Spec{Settings: given.Typed}, args, bufio.NewReader(os.Stdin))
		},
	}
	declareProbeFlags(cmd, &given)
	return cmd
}

// isNamedValue matches NAME=VALUE, but not a URL with a query.
var isNamedValue = regexp.MustCompile(`^[^=?:@]+=`).MatchString

// aggregate prompts for the URLs and numbers that args lack, and prints the majority vote. The prompts match, word for word,
// those of the script that this command replaces.
func aggregate(ctx context.Context, wanted loader.Spec, args []string, in *bufio.Reader) error {
	var urls, names, pairs []string
	var row ml.Row
	for _, arg := range args {
		x, err := strconv.ParseFloat(strings.TrimSpace(arg), 64) // normalizeArgs has turned "-1" into " -1"
		switch isRequest := curl.IsTemplate(arg); {
		case err == nil:
			row = append(row, ml.Number(x))
		case !isRequest && isNamedValue(arg):
			pairs = append(pairs, arg)
		case !isRequest && strings.ContainsAny(arg, ",=") && !strings.Contains(arg, "/"):
			return fmt.Errorf("%q is no URL and no number. %s", curl.Identity(arg), howToAggregate)
		default:
			urls = append(urls, arg)
			names = append(names, curl.Identity(arg))
		}
	}
	switch {
	case pairs != nil && (row != nil || urls == nil):
		return usageError("give the URLs, and then all values as NAME=VALUE")
	case len(row) != 0 && len(row) != irisFeatures:
		return fmt.Errorf("an Iris flower has 4 numbers, not %d. For other data, write NAME=VALUE. %s", len(row), howToAggregate)
	}
	options, err := appOptions(wanted)
	if err != nil {
		return err
	}
	if pairs != nil {
		p, err := namedPoll(options, wanted, pairs)
		if err != nil {
			return err
		}
		return p.run(ctx, names, urls)
	}
	if urls == nil {
		names = []string{"KNN", "RandForest", "SVM"}
		if urls, row, err = promptURLs(in, names, row); err != nil {
			return err
		}
	}
	if row, err = promptFeatures(in, row); err != nil {
		return err
	}
	return classicPoll(options, row).run(ctx, names, urls)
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

func prompt(in *bufio.Reader, question string) (string, error) {
	fmt.Print(question)
	line, err := in.ReadString('\n')
	if errors.Is(err, io.EOF) && line == "" {
		return "", errors.New("the input ended before all questions were answered")
	}
	return strings.TrimSpace(line), nil
}
