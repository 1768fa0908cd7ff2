package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"caucus/internal/agent/loader"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/wire"
	"caucus/node/question"
	"caucus/node/vote"
)

// A poll is one row that "caucus aggregate" sends to several model servers.
type poll struct {
	options      upstream.Options
	names        []string // of the values in row
	row          ml.Row
	isTypedOrder bool // nothing but the command line gives the order of the features
	isClassic    bool // print class indexes, as the original script does
}

// classicPoll returns the poll for four numbers. They are an Iris flower, unless the options say otherwise.
func classicPoll(o upstream.Options, row ml.Row) poll {
	iris := dataset.Iris()
	if o.Columns == nil {
		o.Columns = iris.Columns
	}
	if o.Labels == nil && o.Number == nil {
		o.Target = iris.Target
		o.Labels = iris.Labels
	}
	return poll{options: o, names: ml.Names(o.Columns), row: row, isClassic: true}
}

// namedPoll returns the poll for NAME=VALUE pairs, which are the features unless the options have some.
func namedPoll(o upstream.Options, wanted loader.Spec, pairs []string) (poll, error) {
	p := poll{options: o, isTypedOrder: o.Columns == nil}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		_, isUnused := o.Table.FindUnused(name)
		switch {
		case slices.Contains(p.names, name):
			return p, usageError("%s is given twice", name)
		case o.Columns == nil:
			p.options.Columns = append(p.options.Columns, upstream.ExampleColumn(name, value))
		case ml.FindName(ml.Names(o.Columns), name) < 0 && !isUnused:
			return p, usageError("%s is not a feature. The features are %s", name, strings.Join(ml.Names(o.Columns), ", "))
		}
		p.names = append(p.names, name)
		p.row = append(p.row, ml.ParseCell(value))
	}
	task := loader.DefaultTask(wanted)
	fitsTask := task.Columns == nil || task.Find(p.names[0]) >= 0
	if o.Labels == nil && o.Number == nil && fitsTask {
		p.options.Labels = task.Labels
	}
	return p, nil
}

// A serverVote is one server's part in a poll.
type serverVote struct {
	ml.Prediction
	class       string // "" in regression
	reading     string // how its reply was read, as the end of a sentence
	err         error
	warnings    []string
	isLocalNode bool // the server is a Caucus node with a model on this machine
}

// run asks all servers at once. Only the result goes to standard output, where scripts read it.
func (p poll) run(ctx context.Context, names, urls []string) error {
	votes := make([]serverVote, len(urls))
	var all sync.WaitGroup
	for i, url := range urls {
		all.Go(func() { votes[i] = p.ask(ctx, url) })
	}
	all.Wait()

	var counted []serverVote
	for i, v := range votes {
		switch {
		case v.err != nil:
			say("%s does not vote: %v", names[i], v.err)
			continue
		case v.class == "":
			say("%s says %s%s", names[i], ml.Number(v.Number).String(), v.reading)
		case p.isClassic:
			say("%s says %d (%s)", names[i], v.Label, v.class)
		default:
			say("%s says %s%s", names[i], v.class, v.reading)
		}
		counted = append(counted, v)
	}
	printWarnings(names, urls, votes)
	switch {
	case counted == nil:
		return errors.New("none of the servers gave an answer")
	case slices.ContainsFunc(votes, func(v serverVote) bool { return errors.Is(v.err, errNoTask) }):
		return errors.New("the task is unclear: the other replies may be numbers too, and not classes. " + nameTheTask)
	case p.options.Number != nil:
		printMedian(counted)
	default:
		p.printMajority(counted)
	}
	return nil
}

func printMedian(votes []serverVote) {
	slices.SortFunc(votes, func(a, b serverVote) int { return cmp.Compare(a.Number, b.Number) })
	low, high := votes[(len(votes)-1)/2], votes[len(votes)/2]
	fmt.Println("Consensus Prediction:", ml.Number(low.Number/2+high.Number/2))
}

func (p poll) printMajority(votes []serverVote) {
	classes := p.options.Labels
	var ballots []vote.Ballot
	for _, v := range votes {
		if p.options.Labels == nil { // each new reply is a class
			if ml.MatchLabel(classes, v.class) < 0 {
				classes = append(classes, v.class)
			}
			v.Label = ml.MatchLabel(classes, v.class)
		}
		ballots = append(ballots, vote.Ballot{Label: v.Label, Probabilities: v.Probabilities})
	}
	result := vote.Majority(ballots, len(classes))
	winner := clean(classes[result.Label])
	if p.isClassic {
		winner = fmt.Sprint(result.Label)
	}
	fmt.Println("Consensus Prediction:", winner)
	if result.Tie {
		say("This is a tie: another label has as many votes as %s.", winner)
	}
	if p.options.Labels == nil && len(classes) > 1 {
		say("Note: each distinct reply counts as a class. %s", nameTheTask)
	}
}

var errNoTask = errors.New("and no class")

const nameTheTask = "Name the classes with --label-names or --data. For regression, add --as number"

func printWarnings(names, urls []string, votes []serverVote) {
	var nodes []string
	needsProbe := false
	for i, v := range votes {
		for _, warning := range v.warnings {
			say("Note: %s: %s", names[i], warning)
		}
		needsProbe = needsProbe || wire.AsRefusal(v.err) != nil || v.warnings != nil
		if v.isLocalNode {
			nodes = append(nodes, curl.Identity(urls[i]))
		}
	}
	if needsProbe {
		say("Note: to see a server's request and reply, run: %s probe URL", programName())
	}
	// The user may have reached these nodes by mistake: "caucus up" listens on the ports that Flask apps often use.
	if nodes != nil {
		say(`Note: Caucus itself answers at %s. If you meant your own apps, stop it with Ctrl-C, and start them.`, strings.Join(nodes, ", "))
	}
}

func (p poll) ask(ctx context.Context, url string) serverVote {
	server, err := upstream.Open(ctx, url, p.options)
	if err != nil {
		return serverVote{err: err}
	}
	card := server.Card()
	v := serverVote{isLocalNode: server.IsCaucus() && card.Asks == ""}
	row, missing := p.rowFor(card)
	if p.options.Labels == nil && p.options.Number == nil {
		v.class, v.err = unnamedClass(ctx, server, row)
	} else {
		v.Prediction, v.class, v.err = p.predict(ctx, server, row)
	}
	if v.err == nil {
		v.warnings = server.Notes()
	}
	if v.err == nil && p.isTypedOrder && server.IsPositional() {
		v.warnings = append(v.warnings, "it gets the values by position, as you typed them. "+
			"Confirm or change that order with --feature-names")
	}
	if reads := server.Reads(); reads != "" {
		v.reading = ", reading " + reads
	}
	if missing != nil {
		v.warnings = append(v.warnings, "it gets no value for "+question.ListNames(missing))
	}
	return v
}

// predict returns a server's vote in the classes of the poll. A Caucus node has its own, perhaps in another order.
func (p poll) predict(ctx context.Context, server *upstream.Server, row ml.Row) (_ ml.Prediction, class string, _ error) {
	predictions, err := server.Predict(ctx, []ml.Row{row})
	if err != nil {
		return ml.Prediction{}, "", err
	}
	v, card, classes := predictions[0], server.Card(), p.options.Labels
	switch {
	case v.Abstain != "":
		return v, "", errors.New(v.Abstain)
	case (card.Number == nil) != (p.options.Number == nil):
		return v, "", errors.New("its task differs from yours: regression against classification. Check --as")
	case card.Number != nil:
		return v, "", nil
	}
	own := card.Labels[v.Label]
	index := contract.LabelIndex(classes, own)
	if index < 0 {
		return v, "", fmt.Errorf("it predicts %.100s, but the classes are %.200s", own, strings.Join(classes, ", "))
	}
	if index != v.Label || len(v.Probabilities) != len(classes) {
		v = ml.Prediction{Label: index}
	}
	return v, classes[index], nil
}

// unnamedClass returns a server's prediction as it is written, if that can be a class.
func unnamedClass(ctx context.Context, server *upstream.Server, row ml.Row) (string, error) {
	a, err := server.Answer(ctx, row)
	if err != nil {
		return "", err
	}
	x, err := contract.Plain.Parse(a.Label)
	if a.Label == "" || err == nil && x != math.Trunc(x) {
		return "", fmt.Errorf("it returns %s, %w. %s", cmp.Or(a.Label, "probabilities"), errNoTask, nameTheTask)
	}
	return a.Label, nil
}

// rowFor arranges the row for a model, and returns the features that it lacks.
func (p poll) rowFor(card ml.Card) (row ml.Row, missing []string) {
	row = make(ml.Row, len(card.Columns))
	for i, c := range card.Columns {
		if j := ml.FindName(p.names, c.Name); j >= 0 && j < len(p.row) {
			row[i] = p.row[j]
		} else {
			missing = append(missing, c.Name)
		}
	}
	if p.isClassic && missing != nil {
		return p.row, nil // by position
	}
	return card.ReadTexts([]ml.Row{row})[0], missing
}
