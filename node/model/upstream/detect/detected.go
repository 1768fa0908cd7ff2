package detect

import (
	"cmp"
	"context"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// Detected says how an app is asked, how its replies are read, and what its verification has shown. It does not change
// once Detect has returned it.
//
// Before a detection, Known.With gives one without a format. It has a card and notes, but cannot predict.
type Detected struct {
	formats.Candidate
	known   *Known
	width   int   // the number of values in a row
	outages int64 // those of the app at the end of the detection

	numbering    numbering
	imageWarning string // set if the app gets too many training pictures wrong
	verification
}

// IsFound reports whether a request format has been detected.
func (d *Detected) IsFound() bool { return d.Format != nil }

// IsCaucus reports whether the app has turned out to be a Caucus node or a shared notebook.
func (d *Detected) IsCaucus() bool { return d.IsFound() && d.Traits().SelfDescribing }

// IgnoresInput reports whether every test row, even an invalid one, got the same prediction.
func (d *Detected) IgnoresInput() bool { return d.ignoresRow }

// RespondsToRows reports whether the test rows got different predictions.
func (d *Detected) RespondsToRows() bool { return !allEqual(d.ProbePredictions()) }

// ProbePredictions returns the app's predictions for the rows with which it was detected. They are not masked.
func (d *Detected) ProbePredictions() []contract.RawPrediction { return d.reading().answers() }

// HasBeenDown reports whether a request has found no server since the detection.
func (d *Detected) HasBeenDown(app App) bool { return d.outages != app.Outages() }

// Card returns the model card. Its sources are, in order of precedence: the app's own description, what its owner has
// given, and the card of a teammate with matching columns.
func (d *Detected) Card() ml.Card {
	card := d.known.Given
	adopted := d.known.Adopted
	if d.known.Stated.Request != nil { // the card needs no detection
		d = &Detected{Candidate: formats.Candidate{Format: &wire.CurlFormat{}}, known: d.known, width: len(card.Columns)}
	}
	if !d.IsFound() {
		return naming.WithNames(card, adopted)
	}
	if own, ok := d.OwnCard(); ok {
		own.Asks = cmp.Or(card.Asks, own.Asks) // the host that gets the rows; a local Caucus node may forward them to one
		card = own
	} else {
		card.Columns = d.features()
	}
	card.Kind = d.Kind()
	card.IgnoresInput = card.IgnoresInput || d.ignoresRow
	if d.BatchSize() == 1 && card.Asks != "" {
		card.MaxRows = 100 // each row costs a request, and tunnels such as ngrok limit requests
	}
	hasGenericNames := d.Traits().GenericNames && len(card.Columns) == len(adopted.Columns)
	if !hasGenericNames && !naming.CanTakeNames(card, adopted) {
		return card
	}
	return naming.WithNames(card, adopted)
}

// features returns the column for each of the app's inputs.
func (d *Detected) features() []ml.Column {
	given := d.known.Given.Columns
	adopted := d.known.Adopted.Columns
	switch {
	case d.Columns == nil && naming.IsNumbered(given):
		return naming.Placeholders(d.width)
	case d.Columns == nil:
		return given
	case naming.IsNumbered(given) && slices.Equal(ml.Names(d.Columns), ml.Names(adopted)):
		return adopted // they have more detail, such as typical values
	}
	return d.PairColumns(given)
}

// Predict follows the detected contract, and returns a vote or an abstention for each row. It calls onNoRoute if the app
// no longer has the route or the method.
func (d *Detected) Predict(ctx context.Context, app App, rows []ml.Row, onNoRoute func()) ([]ml.Prediction, error) {
	secrets := d.known.Stated.Secrets
	if len(rows[0]) != d.width {
		return nil, wire.RefusePublicly("%s takes %d features, not %d", app.Host, d.width, len(rows[0]))
	}
	if d.betterOrder != nil {
		abstention := ml.Prediction{Abstain: secrets.RedactMessage(misorderedReason(d.betterOrder))}
		return slices.Repeat([]ml.Prediction{abstention}, len(rows)), nil
	}
	executor := contract.Executor{
		Contract:  d.request(),
		Server:    app.Endpoint,
		OnSend:    app.OnSend,
		OnNoRoute: onNoRoute,
		OnNoVote:  func(reply wire.Reply) contract.Reply { return d.reading(reply).Reply },
	}
	executor.Reply = d.reading().Reply
	predictions, err := executor.Predict(ctx, rows)
	problem := d.reading().Reply.Problem // one of these replies may have disproved the contract
	if problem != "" {
		problem = wire.ErrorFor(ctx, wire.Refuse("%s", problem)).Error()
	}
	for i, p := range predictions {
		if reason := cmp.Or(problem, p.Abstain); reason != "" {
			predictions[i] = ml.Prediction{Abstain: secrets.RedactMessage(reason), IsBusy: p.IsBusy}
		}
	}
	return predictions, err
}

// RawPrediction returns the app's prediction for a row as the app wrote it. Unlike Predict, it needs no classes.
func (d *Detected) RawPrediction(ctx context.Context, app App, row ml.Row) (contract.RawPrediction, error) {
	p := probe{Detected: *d, app: app, run: &Run{}}
	reply, err := p.ask(ctx, row)
	if err != nil {
		return contract.RawPrediction{}, err
	}
	answer, err := d.reading().answer(reply)
	if secrets := d.known.Stated.Secrets; secrets.AreIn(answer.Label) { // a class may equal a pasted word
		answer.Label = secrets.Redact(answer.Label)
	}
	return answer, err
}
