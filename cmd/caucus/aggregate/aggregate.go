// Package aggregate takes a majority vote of model servers without a node, for one row or for a file. It prints nothing.
package aggregate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/input"
	"caucus/node/model/upstream"
	"caucus/node/vote"
)

// A Poll asks several model servers about the same rows.
type Poll struct {
	Apps []*App
	Task upstream.Options // without classes or a number, each distinct reply is a class

	Unnamed      []ml.Column // the input's features, if the user has not named them: an app with other names gets them in order
	GuessedOrder Order       // empty if the features are known to be in the order of the models

	classes        []string // see Classes
	guessesClasses bool     // those of the task come from a test set, which may lack some
	sortsTies      bool     // without a task, a tie goes to the first class in sorted order, and not to the first reply
}

// An Order says where the order of the features comes from, if the user has not stated it.
type Order string

// The orders of the input, which need not be that of the models.
const (
	AsTyped  Order = "as you typed them"
	AsInFile Order = "in the order of the file's columns"
	AsInCard Order = "in the order of the first node's features"
)

// A Result is the vote on one row.
type Result struct {
	Prediction *float64 `json:"prediction"`          // the number, or the index in Task.Labels; else nil
	Label      string   `json:"label"`               // the class, or the number as text; empty if nobody voted
	Agreement  float64  `json:"agreement,omitempty"` // the share of the weight that voted for the class
	Tie        bool     `json:"tie"`
	Truth      string   `json:"truth,omitempty"`
	Votes      []Vote   `json:"votes"`
}

// A Vote is one app's prediction for one row.
type Vote struct {
	Name       string   `json:"name"`
	Prediction *float64 `json:"prediction"`
	Label      string   `json:"label"`
	Reason     string   `json:"reason,omitempty"` // why the app did not vote

	ballot vote.Ballot
}

// NameTheTask is the advice for a poll without classes or a number.
const NameTheTask = "Name the classes with --label-names or --data. For regression, add --as number"

var (
	errNoTask     = errors.New("and no class")
	errOtherClass = errors.New("which is no class of the file")
)

// Classes returns the classes of the task as the input spells them or, if it has none, the distinct replies so far.
func (p *Poll) Classes() []string {
	if p.classes == nil {
		return p.Task.Labels
	}
	return p.classes
}

func (p *Poll) hasTask() bool { return p.Task.Labels != nil || p.Task.Number != nil }

// Ask sends the rows to all apps at once, and counts their votes.
func (p *Poll) Ask(ctx context.Context, rows input.Rows) []Result {
	answers := make([][]answer, len(p.Apps))
	var all sync.WaitGroup
	for i, app := range p.Apps {
		all.Go(func() { answers[i] = app.ask(ctx, p, rows) })
	}
	all.Wait()

	results := make([]Result, rows.Len())
	for row := range results {
		r := &results[row]
		for i, app := range p.Apps {
			r.Votes = append(r.Votes, p.cast(app, answers[i][row]))
		}
		if counted := p.combine(r.ballots()); counted.Label >= 0 {
			r.Prediction, r.Label = p.format(counted.Label, counted.Number)
			r.Agreement = math.Round(counted.Agreement*1000) / 1000
			r.Tie = counted.Tie
		}
	}
	return results
}

// Err returns an error if the results so far must not be used.
func (p *Poll) Err() error {
	switch {
	case p.hasFailedWith(errOtherClass):
		const text = "the file has only the classes %s, so the scores would be wrong.\n" +
			"If an app spells them differently, map the values of all apps, as in --reply-values healthy=0,ill=1,0=0,1=1.\n" +
			"If the file lacks a class, name them all with --label-names or --data. For regression, add --as number"
		return fmt.Errorf(text, phrase.Names(p.Task.Labels))
	case !slices.ContainsFunc(p.Apps, func(a *App) bool { return a.Voted > 0 }):
		return errors.New("none of the servers gave an answer")
	case !slices.ContainsFunc(p.Apps, func(a *App) bool { return a.Voted > 0 && a.Weight > 0 }):
		return errors.New("only servers with the weight 0 gave an answer")
	case p.hasFailedWith(errNoTask):
		return errors.New("the task is unclear: the other replies may be numbers too, and not classes. " + NameTheTask)
	}
	return nil
}

func (p *Poll) hasFailedWith(err error) bool {
	return slices.ContainsFunc(p.Apps, func(a *App) bool { return errors.Is(a.Err, err) })
}

// cast turns an answer into a vote, and adds it to the app's counts.
func (p *Poll) cast(app *App, a answer) Vote {
	if a.err == nil && !p.hasTask() {
		a.Label, a.err = p.classOf(a.text)
	}
	if a.err != nil {
		if app.Err == nil || errors.Is(a.err, errNoTask) || errors.Is(a.err, errOtherClass) {
			app.Err = a.err
		}
		app.Failed++
		return Vote{Name: app.Name, Reason: a.err.Error(), ballot: vote.Ballot{Abstain: a.err.Error()}}
	}
	app.Voted++
	v := Vote{Name: app.Name, ballot: vote.Ballot{
		Label: a.Label, Number: a.Number, Weight: app.Weight,
		Probabilities: a.Probabilities, LabelOnly: a.Probabilities == nil,
	}}
	v.Prediction, v.Label = p.format(a.Label, a.Number)
	return v
}

// classOf returns the index of a reply among the distinct replies, to which it may add.
func (p *Poll) classOf(reply string) (int, error) {
	const maxClasses = 250
	if i := ml.MatchLabel(p.classes, reply); i >= 0 {
		return i, nil
	}
	if len(p.classes) == maxClasses {
		return 0, fmt.Errorf("it returns over %d distinct values, %w", maxClasses, errNoTask)
	}
	p.classes = append(p.classes, reply)
	return len(p.classes) - 1, nil
}

func (p *Poll) format(class int, number float64) (prediction *float64, label string) {
	switch {
	case p.Task.Number != nil:
		return &number, ml.Number(number).String()
	case p.Task.Labels != nil:
		return new(float64(class)), p.Classes()[class]
	}
	return nil, p.classes[class]
}

func (r *Result) ballots() []vote.Ballot {
	ballots := make([]vote.Ballot, len(r.Votes))
	for i, v := range r.Votes {
		ballots[i] = v.ballot
	}
	return ballots
}

// combine returns the weighted majority, or the weighted median. Its Label is -1 if no vote has any weight.
func (p *Poll) combine(votes []vote.Ballot) vote.Result {
	ballots := slices.DeleteFunc(slices.Clone(votes), func(b vote.Ballot) bool { return b.Weight == 0 })
	switch {
	case len(ballots) == 0:
		return vote.Result{Label: -1}
	case p.Task.Number != nil:
		return vote.Result{Number: median(ballots)}
	}
	result := majority(ballots, len(p.Classes()))
	if result.Tie && p.sortsTies {
		sorted := ml.SortLabels(slices.Clone(p.classes))
		first := slices.IndexFunc(sorted, func(class string) bool {
			return result.Shares[slices.Index(p.classes, class)] > result.Shares[result.Label]-vote.Epsilon
		})
		result.Label = slices.Index(p.classes, sorted[first])
	}
	return result
}

// median sorts the ballots, and returns their weighted median. If it lies between two, it is their mean.
func median(ballots []vote.Ballot) float64 {
	slices.SortFunc(ballots, func(a, b vote.Ballot) int { return cmp.Compare(a.Number, b.Number) })
	weights, _ := vote.Weights(ballots)
	i, share := 0, weights[0]
	for share < 0.5-vote.Epsilon {
		i++
		share += weights[i]
	}
	if share < 0.5+vote.Epsilon {
		return ballots[i].Number/2 + ballots[i+1].Number/2
	}
	return ballots[i].Number
}

// majority is hard voting. Probabilities break a tie only if the weights are equal.
func majority(ballots []vote.Ballot, classes int) vote.Result {
	if slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.Weight != ballots[0].Weight }) {
		return vote.WeightedMajority(ballots, classes)
	}
	return vote.Majority(ballots, classes)
}
