package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/aggregate"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/input"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/wire"
	"caucus/node/note"
)

// classicRow returns the row of four numbers. They are an Iris flower, unless the poll's task says otherwise.
func classicRow(p *aggregate.Poll, row ml.Row) input.Rows {
	iris := dataset.Iris()
	if p.Task.Columns == nil {
		p.Task.Columns = iris.Columns
	}
	if p.Task.Labels == nil && p.Task.Number == nil {
		p.Task.Target = iris.Target
		p.Task.Labels = iris.Labels
	}
	width := min(len(row), len(p.Task.Columns))
	if len(p.Task.Columns) == len(row) {
		p.Unnamed = p.Task.Columns
	}
	return input.Rows{Names: input.NamesOf(p.Task.Columns[:width]), Values: []ml.Row{row[:width]}}
}

// namedRow returns the row of NAME=VALUE pairs, which are the features unless the poll's task has some.
func namedRow(p *aggregate.Poll, wanted loader.Spec, pairs []string) (input.Rows, error) {
	features := ml.Names(p.Task.Columns)
	if p.Task.Columns == nil {
		p.GuessedOrder = aggregate.AsTyped
	}
	var names []string
	var row ml.Row
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		_, isUnused := p.Task.Table.FindUnused(name)
		switch {
		case slices.Contains(names, name):
			return input.Rows{}, usageError("%s is given twice", name)
		case p.GuessedOrder == aggregate.AsTyped:
			p.Task.Columns = append(p.Task.Columns, upstream.ExampleColumn(name, value))
		case ml.FindName(features, name) < 0 && !isUnused:
			return input.Rows{}, usageError("%s is not a feature. The features are %s", name, strings.Join(features, ", "))
		}
		names = append(names, name)
		row = append(row, ml.ParseCell(value))
	}
	task := loader.DefaultTask(wanted)
	fitsTask := task.Columns == nil || task.Find(names[0]) >= 0
	if p.Task.Labels == nil && p.Task.Number == nil && fitsTask {
		p.Task.Labels = task.Labels
	}
	return input.Rows{Names: input.NewNames(names), Values: []ml.Row{row}}, nil
}

// voteOnRow prints each vote. Only the result goes to standard output, where scripts read it. With printsIndex,
// that is the index of the class, as in the original script.
func (a *aggregation) voteOnRow(ctx context.Context, p *aggregate.Poll, row input.Rows, printsIndex bool) error {
	result := p.Ask(ctx, row)[0]
	for i, v := range result.Votes {
		v.Label = clean(v.Label)
		switch {
		case v.Reason != "":
			say("%s does not vote: %s", v.Name, clean(v.Reason))
		case printsIndex:
			say("%s says %v (%s)", v.Name, *v.Prediction, v.Label)
		case p.Apps[i].Reads() != "":
			say("%s says %s, reading %s", v.Name, v.Label, p.Apps[i].Reads())
		default:
			say("%s says %s", v.Name, v.Label)
		}
	}
	printWarnings(p)
	if err := p.Err(); err != nil {
		return err
	}
	if a.json {
		return printJSON(result)
	}
	winner := clean(result.Label)
	if printsIndex {
		winner = fmt.Sprint(*result.Prediction)
	}
	fmt.Println("Consensus Prediction:", winner)
	if result.Tie {
		say("This is a tie: the label %s and another have equally many votes.", winner)
	}
	return nil
}

const nameTheTask = aggregate.NameTheTask

func printWarnings(p *aggregate.Poll) {
	var nodes []string
	needsProbe := false
	for _, app := range p.Apps {
		warnings := p.Warnings(app)
		for _, warning := range warnings {
			show(note.Notice("%s: %s", app.Name, warning))
		}
		needsProbe = needsProbe || wire.AsRefusal(app.Err) != nil || warnings != nil
		if app.MayBeDemo() {
			nodes = append(nodes, curl.Display(app.Source))
		}
	}
	if needsProbe {
		thisHost.Terminal.Hint("a server may be misread", "To see its request and reply, run: "+programName()+" probe URL")
	}
	// The user may have reached these nodes by mistake: "caucus up" listens on the ports that Flask apps often use.
	if nodes != nil {
		const text = `Caucus itself answers at %s. If you meant your own apps, stop it with Ctrl-C, and start them.`
		show(note.Notice(text, strings.Join(nodes, ", ")))
	}
	if p.Task.Labels == nil && len(p.Classes()) > 1 && p.Err() == nil {
		show(note.Notice("each distinct reply counts as a class. %s", nameTheTask))
	}
}
