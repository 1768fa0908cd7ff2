package board

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/team"
)

// topicScore asks the hidden test's owner for the asker's own score, an api.Mark. The request is the asker's Member.Version.
// The leaderboard has the same score, but does not say which of a member's models earned it.
var topicScore = cluster.Topic{Name: "mark", Request: cluster.SingleItem(api.SentNothing), Reply: cluster.SingleItem(api.SentBoards)}

// AskScore returns the result of this node's model on the organiser's test. It waits until the model is measured.
func AskScore(ctx context.Context, t *team.Team, organiser identity.ID) (*api.Mark, error) {
	const maxBytes = 4000
	answer, err := t.Cluster.Ask(ctx, organiser, topicScore, fmt.Append(nil, t.CurrentView().Self.Version))
	if err != nil {
		return nil, err
	}
	var score *api.Mark
	if len(answer) > maxBytes || json.Unmarshal(answer, &score) != nil || score == nil {
		return nil, errors.New("the reply is not a score")
	}
	return score, nil
}

func (k *Scorekeeper) handleScore(ctx context.Context, from identity.ID, version []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var score *api.Mark
	k.team.Await(ctx, func(*team.View) bool {
		score = k.scoreOf(from, string(version))
		return score != nil
	})
	return json.Marshal(score)
}

// scoreOf returns the result of one version of a member's model, or nil if that is not the version measured last.
func (k *Scorekeeper) scoreOf(id identity.ID, version string) *api.Mark {
	k.mu.Lock()
	defer k.mu.Unlock()
	last, wasAsked := k.replies[id]
	r, isListed := k.results[id]
	hasFailed := last.Predictions == nil && last.otherTask == ""
	if !wasAsked || !isListed || hasFailed || fmt.Sprint(last.version) != version {
		return nil
	}
	r.Reason = cmp.Or(r.NotNow, r.whyUnranked())
	board := &api.Board{IsNumber: k.test.IsNumber, Entries: []api.Entry{r.entry(id, k.test.IsNumber, false)}}
	rank(board, "", false)
	// The test's version is a hash of its labels. The node's password is hashed in too, or a member could guess the labels
	// and check each guess against the digest.
	test := split.Digest(fmt.Appendln(nil, k.team.Folder.Key().HashKey(), k.test.Board, k.test.Version, k.test.Order))
	entry := board.Entries[0]
	isOutdated := r.Reason == "" && (r.IsOutdated || r.EditedRows > 0)
	return &api.Mark{Figure: entry.Figure, Text: entry.Text, Reason: r.Reason, Test: test, IsOutdated: isOutdated}
}
