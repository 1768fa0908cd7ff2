// Package bridge lets a model that Python's caucus.share serves vote as an ml.Model. Both ends are ours, so nothing is
// detected. The protocol is HTTP/1.1 on loopback, over a connection that stays open:
//
//	node                                  python/caucus/_server.py
//	GET /card                        ──>
//	                                 <──  the model card as JSON, with "bridge": 1 and "row_wise"
//	POST /columns                    ──>
//	  one column for each feature
//	                                 <──  columns: error, trained, prediction, then a probability for each class
//
// Tables are in the format of package columnar. A prediction is a class index or a number. A row on which the model has
// raised an exception has the text of that as its error. The probabilities are missing if the model gives none.
//
// The node cancels a call by closing its connection. Python runs one call at a time, and skips those that are
// cancelled.
//
// A card without "bridge": 1 is that of an image model, whose class order the node has to find by trial. Package upstream
// serves it through POST /predict.
package bridge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"caucus/cluster/machine"
	"caucus/ml"
	"caucus/node/api/columnar"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

const (
	version   = 1
	maxRows   = 1000      // in one call, which cannot be interrupted
	maxValues = 250_000   // in a call with more rows
	maxReply  = 256 << 20 // bytes; enough for maxRows rows with 30,000 classes
)

// Model is a model in a Python process.
type Model struct {
	server  wire.Endpoint
	card    card
	problem *atomic.Value // string: the error of the last call, or ""; shared with the copies that Named returns
}

var (
	_ ml.DateParser = (*Model)(nil)
	_ ml.External   = (*Model)(nil)
	_ ml.Nameless   = (*Model)(nil)
)

type card struct {
	ml.Card
	Bridge  int    `json:"bridge"`
	RowWise bool   `json:"row_wise"`
	NotLent string `json:"not_lent"` // why lend=True has failed to convert the model
}

// Open reads the card of the model at address. It returns nil unless that is on loopback, and speaks this protocol. If
// m is nil, it uses this computer's network.
func Open(ctx context.Context, m *machine.Machine, address string) *Model {
	base, err := wire.ParseURL(address)
	if err != nil || base.String() != "http://127.0.0.1:"+base.Port() {
		return nil
	}
	model := &Model{server: wire.Endpoint{URL: base, Client: wire.NewClient(m, base)}, problem: &atomic.Value{}}
	err = model.server.Call(ctx, base.JoinPath("card").String(), "", nil, &model.card)
	if err != nil || model.card.Bridge != version {
		return nil
	}
	return model
}

// Card implements ml.Model.
func (m *Model) Card() ml.Card { return m.card.Card }

// WithExtremesOf implements ml.Trimmable.
func (m *Model) WithExtremesOf(table ml.Card) ml.Model {
	described := *m
	described.card.Card = m.card.WithExtremesOf(table)
	return &described
}

// WithDatesOf implements ml.DateParser.
func (m *Model) WithDatesOf(rows []ml.Row) ml.Model {
	described := *m
	described.card.Card = m.card.WithDatesOf(rows)
	return &described
}

// Predict implements ml.Model. The model's exceptions are abstentions, and an error means that Python has not replied.
func (m *Model) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	limited, stop := m.server.WhileResponsive(ctx)
	defer stop()
	predictions := make([]ml.Prediction, 0, len(rows))
	for part := range slices.Chunk(rows, m.rowsPerCall()) {
		got, err := m.call(limited, part)
		if err != nil {
			if !errors.Is(ctx.Err(), context.Canceled) { // a cancelled request is no fault of the model
				m.problem.Store(err.Error())
			}
			return nil, err
		}
		predictions = append(predictions, got...)
	}
	m.problem.Store("")
	return predictions, nil
}

// rowsPerCall is higher for a row-wise model, since package queue keeps its calls short.
func (m *Model) rowsPerCall() int {
	if !m.card.RowWise {
		return maxRows
	}
	return max(maxRows, maxValues/max(1, len(m.card.Columns), len(m.card.Labels)))
}

func (m *Model) call(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	request, err := encodeRows(m.card.Columns, rows)
	if err != nil {
		return nil, err
	}
	reply, err := m.server.Post(ctx, m.server.JoinPath("columns").String(), columnar.ContentType, request, maxReply)
	if err != nil {
		return nil, err
	}
	predictions, err := decodeVotes(m.card.Card, reply, len(rows))
	if err != nil {
		return nil, fmt.Errorf("the reply of %s is invalid: %w", m.server.Host, err)
	}
	return predictions, nil
}

// Properties implements ml.Declarer. Python runs one call at a time, since not every model is thread-safe. RowWise is
// what the parent process has stated; it is no part of the ml.Card that peers get.
func (m *Model) Properties() ml.Properties {
	return ml.Properties{Concurrency: 1, RowWise: m.card.RowWise, RowsPerCall: m.rowsPerCall()}
}

// Named implements ml.Nameless.
func (m *Model) Named(team ml.Card) ml.Model {
	named := *m
	if naming.CanTakeNames(m.card.Card, team) {
		named.card.Card = naming.WithNames(m.card.Card, team)
	}
	return &named
}

// WhyNotLent implements lent.Converted.
func (m *Model) WhyNotLent() error {
	return errors.New(cmp.Or(m.card.NotLent, "this model runs in Python, and is not lent. Share it with lend=True"))
}

// Notes returns the error of the last call, if it has failed.
func (m *Model) Notes() []string {
	if problem, _ := m.problem.Load().(string); problem != "" {
		return []string{problem}
	}
	return nil
}

// IsDown reports whether Python was unreachable at the last call.
func (m *Model) IsDown() bool { return m.server.IsDown() }

// Monitor implements ml.External.
func (m *Model) Monitor(ctx context.Context, onChange func(isDown bool)) {
	m.server.Monitor(ctx, onChange)
}

// ForgetOutage implements ml.External.
func (m *Model) ForgetOutage() { m.problem.Store("") }
