package consensus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/input"
	"caucus/node/queue"
	"caucus/node/team"
	"caucus/node/vote"
)

// A Single is one member's predictions for the rows of a /predict request.
type Single struct {
	Member  *team.Member
	Ballots []vote.Ballot
	IsUsual bool     // as in a Round
	Given   []ml.Row // the rows in the order of the member's columns
	IsOwner bool     // the client has the password
}

// AskOne asks one member, or this node itself if id is empty. Label indexes refer to the whole team's labels, so that a
// script that calls /predict on several nodes can compare their predictions. Of the options, only Here and IsOwner apply.
func AskOne(ctx context.Context, view *team.View, id string, asked input.Rows, o Options) (*Single, error) {
	m := view.Self
	if id != "" {
		m = view.Member(identity.ID(id))
		if m == nil || m.Profile == nil {
			return nil, fmt.Errorf("there is no member %.40q here", id)
		}
		m = m.VotingWith(nil)
	}
	if o.Here {
		var whyNot string
		m, whyNot = view.LocalVoter(m)
		if whyNot != "" {
			return nil, fmt.Errorf("here=true keeps the row on this machine, so %s is not queried: %s. Use /consensus", m.Name, whyNot)
		}
	}
	if m.OtherTask != "" && (asked.AreImages() || m.IsImageModel()) {
		return nil, fmt.Errorf("%s is not queried: %s", m.Name, m.OtherTask)
	}
	s := &Single{Member: m, Given: asked.Values, IsOwner: o.IsOwner}
	s.IsUsual = m.OtherTask == "" && view.NeedsNoConversion(asked)
	if !s.IsUsual {
		s.Given = view.Similarity().Read(m.Card.Card, m.Names, asked)
	}
	s.Given = m.Received(s.Given)
	var err error
	s.Ballots, err = voteAlone(ctx, view, m, s.Given)
	if !o.IsOwner {
		view.HideReasons(m, s.Ballots)
	}
	return s, err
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
