package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"caucus/cmd/caucus/aggregate"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/input"
	"caucus/node/note"
)

// The prompts for the URLs and the four numbers match, word for word, those of the script that this command replaces.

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

// needsNames reports whether the four numbered prompts cannot express a row. stated is the task from the flags, and
// nodes has the cards of the servers that are Caucus nodes.
func needsNames(stated ml.Card, nodes []ml.Card) bool {
	if len(nodes) > 0 {
		return !aggregate.IsIris(nodes[0])
	}
	isNoNumber := func(c ml.Column) bool { return c.Text || c.Date != "" }
	return !aggregate.IsIris(stated) && (len(stated.Columns) > irisFeatures || slices.ContainsFunc(stated.Columns, isNoNumber))
}

// A feature is one column, as each card that has it describes it.
type feature []ml.Column

// featuresOf returns the features of the first card, and then those that only later ones have.
func featuresOf(cards []ml.Card) (features []feature, names input.Names) {
	names = input.NewNames(nil)
	for _, card := range cards {
		own := input.NamesOf(card.Columns)
		for _, column := range card.Columns {
			if i := names.FindFor(own, column.Name); i >= 0 {
				features[i] = append(features[i], column)
				continue
			}
			names.Add(column.Name)
			features = append(features, feature{column})
		}
	}
	return features, names
}

// promptByName reads a value for each feature of the cards.
func promptByName(in *bufio.Reader, cards []ml.Card) (input.Rows, error) {
	const many = 20
	if slices.ContainsFunc(cards, ml.Card.IsImageModel) {
		return input.Rows{}, fmt.Errorf("the prompts cannot take an image. Run: %s consensus IMAGE --node URL", programName())
	}
	features, names := featuresOf(cards)
	say("%s. Leave a value empty if it is unknown.", phrase.Count(len(features), "feature", "features"))
	if len(features) > many {
		say("To read them from a file instead, press Ctrl-C, and run: %s aggregate URL... FILE.csv", programName())
	}
	row := make(ml.Row, len(features))
	for i, f := range features {
		var err error
		if row[i], err = f.prompt(in); err != nil {
			return input.Rows{}, err
		}
	}
	rows := input.Rows{Names: names, Values: []ml.Row{row}}
	if len(rows.Filled().List) == 0 {
		return input.Rows{}, errors.New("all values are unknown: enter at least one")
	}
	return rows, nil
}

// prompt asks until the value is one that some model can read.
func (f feature) prompt(in *bufio.Reader) (ml.Value, error) {
	for {
		text, err := prompt(in, clean(fmt.Sprintf("Enter the value of %.100s%s: ", f[0].Name, f.examples())))
		if err != nil {
			return ml.Value{}, err
		}
		value := ml.ParseCell(text)
		problem, isReadable := f.check(value)
		if !isReadable {
			fmt.Printf("Invalid input: %s.\n", strings.TrimSuffix(clean(problem), "."))
			continue
		}
		if problem != "" {
			show(note.Notice("%s", clean(problem)))
		}
		return value, nil
	}
}

// check returns what is doubtful about a value, unless it fits one of the cards. A readable value may be doubtful too,
// such as the date 03/04/2020.
func (f feature) check(value ml.Value) (problem string, isReadable bool) {
	for _, column := range slices.Backward(f) {
		checker := ml.Checker{Column: &column}
		problem = checker.Check(value)
		if problem == "" || column.MayBeCategory(value) {
			return "", true
		}
		isReadable = isReadable || !column.Text && !column.IsUnparsable(value)
	}
	return problem, isReadable
}

// examples shows how to write a category or a date, in brackets. For numbers and free text, it is empty.
func (f feature) examples() string {
	const shown = 3
	switch c := f[0]; {
	case c.Date != "":
		return fmt.Sprintf(" (such as %.30s)", c.Example())
	case len(c.Values) > shown || len(c.Values) > 0 && c.Hidden > 0:
		return fmt.Sprintf(" (%.60s, ...)", strings.Join(c.Values[:min(shown, len(c.Values))], ", "))
	case len(c.Values) > 0:
		return fmt.Sprintf(" (%.60s)", strings.Join(c.Values, ", "))
	}
	return ""
}
