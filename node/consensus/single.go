package consensus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/queue"
	"caucus/node/team"
	"caucus/node/vote"
)

// SingleAnswer holds one member's predictions for the rows of a /predict request.
type SingleAnswer struct {
	Name        string
	Model       string
	Labels      []string
	Ballots     []vote.Ballot
	down        bool
	notes       []string
	targetRange *ml.NumberCard
}

// AskOne asks one member, or this node itself if id is empty. Label indexes refer to the whole team's labels, so that a
// script that calls /predict on several nodes can compare their predictions.
func AskOne(ctx context.Context, view *team.View, id string, asked input.Rows, here bool) (*SingleAnswer, error) {
	m := view.Self
	if id != "" {
		if m = view.Member(identity.ID(id)); m == nil || m.Profile == nil {
			return nil, fmt.Errorf("there is no member %.40q here", id)
		}
		m = m.VotingWith(nil)
	}
	if here {
		var whyNot string
		if m, whyNot = view.LocalVoter(m); whyNot != "" {
			return nil, fmt.Errorf("here=true keeps the row on this machine, so %s is not queried: %s. Use /consensus", m.Name, whyNot)
		}
	}
	if m.OtherTask != "" && (asked.AreImages() || m.IsImageModel()) {
		return nil, fmt.Errorf("%s is not queried: %s", m.Name, m.OtherTask)
	}
	given, notes := asked.Values, []string(nil)
	if m.OtherTask != "" || !view.NeedsNoConversion(asked) {
		given, notes = view.Similarity().Read(m.Card.Card, m.Names, asked), inputWarnings(view, asked)
	}
	notes = append(notes, asked.Notes...)
	ballots, err := voteAlone(ctx, view, m, given)
	if err != nil {
		return nil, err
	}
	if lacks, loss := m.Importance.MissingColumns(given); loss > 0 && ballots[0].Abstain == "" {
		notes = append(notes, missingColumnsText(lacks[:1]))
	}
	answer := ""
	if len(ballots) == 1 && ballots[0].Abstain == "" {
		_, answer = formatAnswer(m.Classes, ballots[0].Label, ballots[0].Predicted(), ballots[0].Margin)
	}
	notes = append(notes, missedRareCases([]*team.Member{m}, answer)...)
	return &SingleAnswer{Name: m.Name, Model: m.Kind, Labels: m.Classes, Ballots: ballots, down: m.IsDown(), notes: notes, targetRange: m.Number}, nil
}

// ownModelTimeout is the minimum timeout for this node's model when it answers alone. With other voters, /consensus waits
// less, because it can answer without a slow one.
const ownModelTimeout = 30 * time.Second

// voteAlone returns m's votes, or an error that names m.
func voteAlone(ctx context.Context, view *team.View, m *team.Member, rows []ml.Row) ([]vote.Ballot, error) {
	var timeout time.Duration // the member's default
	if m.ID == view.Self.ID {
		timeout = max(ownModelTimeout, view.Timeout(len(rows)))
	}
	ballots, err := m.Vote(ctx, rows, timeout)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("%s did not respond in time", m.Name)
	case errors.Is(err, queue.ErrBusy):
		return nil, fmt.Errorf("%s: %w. Try again in a second", m.Name, err)
	case err != nil:
		return nil, fmt.Errorf("%s failed to predict: %w", m.Name, err)
	}
	return ballots, nil
}

// Prediction is the reply to a request with one row.
func (o *SingleAnswer) Prediction() api.Prediction {
	b := o.Ballots[0]
	p := api.Prediction{Model: o.Model, Name: o.Name, Abstain: b.Abstain, Notes: o.notes}
	p.Down = o.down && b.Abstain != ""
	if b.Abstain == "" {
		p.Prediction, p.Label = formatAnswer(o.Labels, b.Label, b.Predicted(), b.Margin)
		if p.Interval = interval(b.Predicted(), b.Margin, b.ExtraMargin, o.targetRange); !b.LabelOnly {
			p.Probabilities = sharesByLabel(o.Labels, b.Probabilities, b.Custom)
		}
	}
	return p
}

// Predictions is the reply to a request with many rows.
func (o *SingleAnswer) Predictions() api.Predictions {
	p := api.Predictions{Classes: o.Labels, Model: o.Model, Name: o.Name, Notes: o.notes}
	hasShares := slices.ContainsFunc(o.Ballots, func(b vote.Ballot) bool { return b.Probabilities != nil && !b.LabelOnly })
	for _, b := range o.Ballots {
		var prediction *float64
		label := ""
		if b.Abstain == "" {
			prediction, label = formatAnswer(o.Labels, b.Label, b.Predicted(), b.Margin)
		}
		p.Predictions = append(p.Predictions, prediction)
		p.Labels = append(p.Labels, label)
		if hasShares { // a row without a prediction gets null, so that the list stays aligned with the rows
			p.Probabilities = append(p.Probabilities, b.Probabilities)
		}
	}
	return p
}
