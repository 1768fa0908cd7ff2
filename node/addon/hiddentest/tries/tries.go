// Package tries lists the models that a node has trained on its table, with their scores. On a handed-out table, each is
// a submission, and also has a score on the teacher's hidden test.
package tries

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/board"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/server"
	"caucus/node/team"
)

const triesFile state.File[history] = "tries.json"

// Config describes the node's table and model.
type Config struct {
	Table      *dataset.Dataset  // may be nil
	FileDigest string            // of Table's file, unless it was handed out
	Taken      *split.HandOut    // nil unless Table was handed out
	Params     map[string]string // the model's hyperparameters, as typed
	Gate       *hiddentest.Gate  // opens when the node's settings are saved
}

// submissions keeps a node's history on disk, and asks the test's owner for the score of the current model.
type submissions struct {
	team *team.Team

	mu       sync.Mutex
	history  history
	scoredBy *team.Member // the test's owner as of the current score; if it restarts, the test may change, so ask again
}

// Start registers the route, and adds the node's model to the list. A node whose model cannot be changed keeps none.
func Start(srv *server.Server, c Config) {
	s := &submissions{team: srv.Team}
	srv.Route("GET /tries", server.Owner, s.serve).Doc(server.TagScores, nil, []api.Try{},
		"The models that this node has trained for its target, oldest first, with their scores. On a handed-out table, these are its submissions.")
	srv.Feeds = append(srv.Feeds, server.Polled("tries", func(*gin.Context) any { return s.list() }))

	model := srv.Team.CurrentView().Self.Model
	canChange := srv.Setup.Change != nil && srv.Setup.Fixed == ""
	if c.Table != nil && (c.Taken != nil || canChange && train.IsFittedOn(model, c.Table)) {
		s.begin(c, model)
	}
}

func (s *submissions) begin(c Config, model ml.Model) {
	card := model.Card()
	now := task{Target: card.Target, IsNumber: card.Number != nil}
	if c.Taken != nil {
		now.Keeper = c.Taken.Keeper
	}
	s.history = triesFile.LoadOrZero(s.team.Folder)
	s.history.switchTo(now)
	s.history.use(c.submissionOf(model))
	s.team.Go(func(ctx context.Context) {
		if !c.Gate.Wait(ctx.Done()) {
			return
		}
		s.save()
		if c.Taken != nil {
			s.team.FetchMissing(5*time.Second, s.owesScore, s.fetchScore)
		}
	})
}

// submissionOf describes the node's model as a submission. Its maps and slices are empty rather than nil: a student goes
// back to a submission by sending its Settings to PATCH /settings, where null would mean "keep the current value".
func (c Config) submissionOf(model ml.Model) api.Try {
	card := model.Card()
	submission := api.Try{Table: c.tableVersion(), Figure: card.Accuracy, Settings: api.Recipe{
		Model: card.Kind, Params: map[string]string{},
		Ignore: append([]string{}, c.Table.Ignored...), Drop: append([]string{}, c.Table.Dropped...),
	}}
	maps.Copy(submission.Settings.Params, c.Params)
	submission.Interval = train.ScoreInterval(model)
	if card.Number != nil {
		submission.Figure = card.Number.Error
	}
	if len(c.Table.Columns) < len(c.Table.Ignored) {
		submission.Only = c.Table.FeatureNames()
	}
	return submission
}

// tableVersion is equal for tables whose scores can be compared. The targets tell a file's sheets apart, and its rows
// with and without a hidden test.
func (c Config) tableVersion() string {
	if c.Taken != nil {
		return c.Taken.Digest
	}
	h := sha256.New()
	fmt.Fprint(h, c.FileDigest, c.Table.Len(), c.Table.Y[:min(len(c.Table.Y), 1000)], c.Table.Numbers[:min(len(c.Table.Numbers), 1000)])
	return fmt.Sprintf("%.16x", h.Sum(nil))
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
	score, err := board.AskScore(ctx, s.team, organiser.ID)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.history.current().Mark = score
	s.history.Test = score.Test
	s.scoredBy = organiser
	s.history.OnBoard = s.history.current().Number
	s.mu.Unlock()
	s.save()
	return nil
}

func (s *submissions) save() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := triesFile.SaveOrRetry(s.team.Folder, s.history); err != nil {
		s.team.Log.Warn("saving your submissions failed", "error", err)
	}
}

// serve lists the submissions. It waits briefly for a score that is on its way, so that the list agrees with the leaderboard.
func (s *submissions) serve(c *gin.Context) (any, error) {
	ctx, cancel := context.WithTimeout(c.Request.Context(), time.Second)
	defer cancel()
	s.team.Await(ctx, func(v *team.View) bool { return !slices.ContainsFunc(v.Members, s.owesScore) })
	return s.list(), nil
}

func (s *submissions) list() []api.Try {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.history.list()
}
