package student

import (
	"context"
	"encoding/json"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/node/addon/hiddentest"
	"caucus/node/api"
	"caucus/node/team"
)

const triesFile = "tries.json"

// submissions keeps a node's history on disk, and asks the test's owner for the score of the current model.
type submissions struct {
	team *team.Team

	mu       sync.Mutex
	history  history
	scoredBy *team.Member // the test's owner as of the current score; if it restarts, the test may change, so ask again
}

func startSubmissions(t *team.Team, c Config) *submissions {
	s := &submissions{team: t}
	if c.Taken == nil {
		return s
	}
	card := t.CurrentView().Self.Model.Card()
	now := task{c.Taken.Keeper, card.Target, card.Number != nil}
	text, _ := os.ReadFile(t.Folder.Path(triesFile)) // a missing or damaged file begins an empty history
	if json.Unmarshal(text, &s.history) != nil {
		s.history = history{}
	}
	s.history.switchTo(now)
	s.history.use(c.submissionOf(card))
	t.Go(func(ctx context.Context) {
		if c.Gate.Wait(ctx.Done()) {
			s.save()
			t.FetchMissing(5*time.Second, s.owesScore, s.fetchScore)
		}
	})
	return s
}

// submissionOf describes the node's model as a submission. Its maps and slices are empty rather than nil: a student goes
// back to a submission by sending its Settings to PATCH /settings, where null would mean "keep the current value".
func (c Config) submissionOf(card ml.Card) api.Try {
	submission := api.Try{Table: c.Taken.Digest, Figure: card.Accuracy, Settings: api.Recipe{
		Model: card.Kind, Params: map[string]string{},
		Ignore: append([]string{}, c.Table.Ignored...), Drop: append([]string{}, c.Table.Dropped...),
	}}
	maps.Copy(submission.Settings.Params, c.Params)
	if card.Number != nil {
		submission.Figure = card.Number.Error
	}
	if len(c.Table.Columns) < len(c.Table.Ignored) {
		submission.Only = c.Table.FeatureNames()
	}
	return submission
}

// owesScore reports whether m has a score that this node still needs.
func (s *submissions) owesScore(m *team.Member) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	givesScores := m.ID == s.history.Keeper && m.Online && m.Profile != nil && m.KeepsTest
	if !givesScores || m.CardPending {
		return false
	}
	if m.OtherTask != "" && m.HandsOut != s.history.current().Table {
		return false // m has moved on to another task, whose result must not replace a score on this one
	}
	return s.scoredBy == nil || s.scoredBy.Version != m.Version
}

func (s *submissions) fetchScore(ctx context.Context, organiser *team.Member) error {
	score, err := hiddentest.AskScore(ctx, s.team, organiser.ID)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.history.current().Mark, s.history.Test, s.scoredBy = score, score.Test, organiser
	s.history.OnBoard = s.history.current().Number
	s.mu.Unlock()
	s.save()
	return nil
}

func (s *submissions) save() {
	s.mu.Lock()
	defer s.mu.Unlock()
	text, err := json.Marshal(s.history)
	if err == nil {
		err = s.team.Folder.WriteOrRetry(triesFile, text)
	}
	if err != nil {
		s.team.Log.Warn("saving your submissions failed", "error", err)
	}
}

// serve lists the submissions. It waits briefly for a score that is on its way, so that the list agrees with the leaderboard.
func (s *submissions) serve(c *gin.Context) (any, error) {
	ctx, cancel := context.WithTimeout(c.Request.Context(), time.Second)
	defer cancel()
	s.team.Await(ctx, func(v *team.View) bool { return !slices.ContainsFunc(v.Members, s.owesScore) })
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.history.list(), nil
}
