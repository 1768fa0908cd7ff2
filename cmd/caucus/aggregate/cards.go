package aggregate

import (
	"context"
	"slices"
	"sync"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// cardTimeout limits how long a server that hangs delays the prompts.
const cardTimeout = 5 * time.Second

// Cards returns the model cards of the apps that are Caucus nodes, in the order of the apps. It sends no rows, and
// skips an app that fails: Ask reports that.
func (p *Poll) Cards(ctx context.Context) []ml.Card {
	ctx, cancel := context.WithTimeout(ctx, cardTimeout)
	defer cancel()
	cards := make([]ml.Card, len(p.Apps))
	var all sync.WaitGroup
	for i, app := range p.Apps {
		all.Go(func() { cards[i] = p.cardOf(ctx, app) })
	}
	all.Wait()
	return slices.DeleteFunc(cards, func(c ml.Card) bool { return c.Columns == nil || c.Check() != nil })
}

// cardOf returns the card of a node, or else the zero card.
func (p *Poll) cardOf(ctx context.Context, app *App) ml.Card {
	text, err := curl.Load(app.Source)
	if err != nil || curl.IsTemplate(text) {
		return ml.Card{}
	}
	address, err := wire.ParseURL(text)
	if err != nil {
		return ml.Card{}
	}
	server := wire.Endpoint{URL: address, Client: wire.NewClient(p.Task.Machine, address)}
	node, _ := formats.Metadata{Server: server}.Caucus(ctx, nil) // after an error, it has no card
	card, _ := node.OwnCard()
	return card
}

// IsIris reports whether a card has the classes of Iris, or is what sklearn's load_iris gives: four unnamed features
// and the classes 0, 1 and 2.
func IsIris(card ml.Card) bool {
	iris := dataset.Iris()
	if len(card.Columns) == len(iris.Columns) && naming.IsNumbered(card.Columns) && slices.Equal(card.Labels, []string{"0", "1", "2"}) {
		return true
	}
	labels := card.Canonical().Labels
	isOther := func(label string) bool { return !slices.Contains(iris.Labels, label) }
	return len(labels) > 0 && !slices.ContainsFunc(labels, isOther)
}

// AdoptTask takes from the first card what the user has not stated. It adds the classes that only other nodes with the
// same target have, so that these can vote for them.
func (p *Poll) AdoptTask(cards []ml.Card) {
	if len(cards) == 0 {
		return
	}
	first := cards[0]
	if p.Task.Columns == nil {
		p.Task.Columns = first.Columns
		p.GuessedOrder = AsInCard
	}
	if p.hasTask() {
		return
	}
	p.Task.Target = first.Target
	if first.Number != nil {
		p.Task.Number = first.Number
		return
	}
	for _, card := range cards {
		isKnown := func(label string) bool { return contract.LabelIndex(p.Task.Labels, label) >= 0 }
		if p.Task.Labels == nil {
			p.Task.Labels = slices.Clone(card.Labels)
		} else if ml.ColumnKey(card.Target) == ml.ColumnKey(first.Target) {
			p.Task.Labels = append(p.Task.Labels, slices.DeleteFunc(slices.Clone(card.Labels), isKnown)...)
		}
	}
}
