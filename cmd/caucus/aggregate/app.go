package aggregate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/input"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// An App is a model server in a poll.
type App struct {
	Name   string
	Source string // its URL, curl command or @FILE
	Weight float64

	Voted, Failed int   // rows so far
	Err           error // why it first failed

	server  *upstream.Server // nil until it is asked
	missing []string         // the features that the rows lack

	classless *upstream.Server // see findOtherClass
	checked   map[string]bool
}

// An answer is an app's reply to one row.
type answer struct {
	ml.Prediction
	text string // replaces Prediction if the poll has no task
	err  error
}

// MayBeDemo reports whether the app is a Caucus node on this machine with an Iris model.
func (a *App) MayBeDemo() bool {
	if a.server == nil || !a.server.Detected().IsCaucus() {
		return false
	}
	card := a.server.Card()
	return card.Asks == "" && card.IsIris()
}

// Reads names the part of the replies that is the prediction, or returns "". The app must have voted.
func (a *App) Reads() string { return a.server.Reads() }

// Warnings returns the doubts about the votes that an app has given.
func (p *Poll) Warnings(a *App) (warnings []string) {
	if a.Voted > 0 {
		warnings = slices.DeleteFunc(a.server.Notes(), func(note string) bool { return a.Err != nil && note == a.Err.Error() })
	}
	if a.Voted > 0 && p.GuessedOrder != "" && a.server.Detected().IsPositional() {
		warnings = append(warnings, "it gets the values by position, "+string(p.GuessedOrder)+". "+
			"Confirm or change that order with --feature-names")
	}
	if a.missing != nil {
		warnings = append(warnings, "it gets no value for "+phrase.Names(a.missing))
	}
	return warnings
}

// ask returns an answer for each row.
func (a *App) ask(ctx context.Context, p *Poll, given input.Rows) []answer {
	answers, err := a.predict(ctx, p, given)
	if err != nil {
		answers = slices.Repeat([]answer{{err: err}}, given.Len())
	}
	if hasReplied := err == nil || wire.AsRefusal(err) != nil; hasReplied && p.guessesClasses {
		if other := a.findOtherClass(ctx, p, given, answers); other != "" {
			return slices.Repeat([]answer{{err: fmt.Errorf("it returns %.100q, %w", other, errOtherClass)}}, given.Len())
		}
	}
	return answers
}

func (a *App) predict(ctx context.Context, p *Poll, given input.Rows) (answers []answer, err error) {
	if a.server == nil {
		if a.server, err = upstream.Open(ctx, a.Source, p.Task); err != nil {
			return nil, err
		}
	}
	rows := a.arrange(p, a.server, given)
	if !p.hasTask() {
		for _, row := range rows {
			answers = append(answers, a.unnamedClass(ctx, row))
		}
		return answers, nil
	}
	predictions, err := a.server.Predict(ctx, rows)
	card := a.server.Card()
	for _, prediction := range predictions {
		answers = append(answers, inTask(prediction, card, p.Task))
	}
	return answers, err
}

// arrange returns the rows in the order of the app's features, and sets a.missing.
func (a *App) arrange(p *Poll, server *upstream.Server, given input.Rows) []ml.Row {
	card := server.Card()
	a.missing = nil
	for _, c := range card.Columns {
		if !given.Has(c.Name) {
			a.missing = append(a.missing, c.Name)
		}
	}
	if p.Unnamed != nil && a.missing != nil {
		card = ml.Card{Columns: p.Unnamed}
		a.missing = nil
	}
	return given.For(card, input.NamesOf(card.Columns))
}

// inTask returns a prediction in the classes of the task. A Caucus node has its own, perhaps in another order.
func inTask(p ml.Prediction, card ml.Card, task upstream.Options) answer {
	switch {
	case p.Abstain != "":
		return answer{err: errors.New(p.Abstain)}
	case (card.Number == nil) != (task.Number == nil):
		return answer{err: errors.New("its task differs from yours: regression against classification. Check yours (--as)")}
	case card.Number != nil, slices.Equal(card.Labels, task.Labels):
		return answer{Prediction: p}
	}
	own := card.Labels[p.Label]
	index := contract.LabelIndex(task.Labels, own)
	if index < 0 {
		return answer{err: fmt.Errorf("it predicts %.100s, but the classes are %.200s", own, strings.Join(task.Labels, ", "))}
	}
	if index != p.Label || len(p.Probabilities) != len(task.Labels) {
		p = ml.Prediction{Label: index}
	}
	return answer{Prediction: p}
}

// unnamedClass returns the app's prediction as it is written, if that can be a class.
func (a *App) unnamedClass(ctx context.Context, row ml.Row) answer {
	reply, err := a.server.RawPrediction(ctx, row)
	if err != nil {
		return answer{err: err}
	}
	x, err := contract.Plain.Parse(reply.Label)
	if isFraction := err == nil && x != math.Trunc(x); isFraction || reply.Label == "" {
		return answer{err: fmt.Errorf("it returns %s, %w. %s", describe(reply), errNoTask, NameTheTask)}
	}
	return answer{text: reply.Label}
}

// describe says what a reply without a class has.
func describe(reply contract.RawPrediction) string {
	if reply.Label != "" {
		return reply.Label
	}
	numbers := slices.AppendSeq(slices.Clone(reply.Scores), maps.Values(reply.Named))
	if len(numbers) > 0 && contract.Normalize(numbers) != nil {
		return "probabilities"
	}
	return "several numbers"
}
