// Package contract describes how to get a vote from a model server, and executes that description.
//
//	stated flags ─────────────┐
//	URL ─> detection (probes) ┴─> Contract ─> Executor ─> a vote, or an abstention with its reason
//
// Nothing here guesses, or knows what the name of a field suggests. That is the job of packages detect and sniff.
package contract

import (
	"errors"
	"fmt"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

// A Contract says how a row becomes a request, and how the reply becomes a vote.
type Contract struct {
	Card    ml.Card // the features, and the classes or the number that is predicted
	Request wire.Format
	Inputs  []Input // one for each feature
	Reply   Reply
}

// Reply is the part of a contract that reads replies.
type Reply struct {
	Shapes  []Shape // the first one whose prediction is present applies, whatever its value
	Problem string  // if set, no reply is a vote, because the owner must first state something
}

// ErrNoMatch means that a reply has none of the shapes.
var ErrNoMatch = errors.New("the server returned no prediction")

// Find returns the shape of a reply, and what it selects.
func (r Reply) Find(d Document) (Shape, RawPrediction, error) {
	for _, shape := range r.Shapes {
		if a, err := shape.Extract(d); !errors.Is(err, ErrNoMatch) {
			return shape, a, err
		}
	}
	return Shape{}, RawPrediction{}, ErrNoMatch
}

// Read returns the vote in a reply. Its error may quote the reply.
func (r Reply) Read(reply wire.Reply, card ml.Card) (ml.Prediction, error) {
	if r.Problem != "" {
		return ml.Prediction{}, errors.New(r.Problem)
	}
	shape, a, err := r.Find(NewDocument(reply, card))
	switch {
	case err == nil:
		return shape.Vote(a, card)
	case !errors.Is(err, ErrNoMatch):
		return ml.Prediction{}, err
	case reply.IsPage():
		return ml.Prediction{}, fmt.Errorf("%w in its web page", err)
	}
	text := strings.Join(strings.Fields(reply.Text()), " ")
	if reply.IsJSON() {
		return ml.Prediction{}, fmt.Errorf("%w: %.100s", err, text)
	}
	return ml.Prediction{}, fmt.Errorf("%w: %.100q", err, text)
}
