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

// tries keeps a node's history on disk, and asks the test's owner for the mark of the current model.
type tries struct {
	team *team.Team

	mu       sync.Mutex
	history  history
	markedBy *team.Member // the test's owner as of the current mark; if it restarts, the test may change, so ask again
}

func startTries(t *team.Team, c Config) *tries {
	s := &tries{team: t}
	if c.Taken == nil {
		return s
	}
	card := t.Now().Self.Model.Card()
	now := task{c.Taken.Keeper, card.Target, card.Number != nil}
	text, _ := os.ReadFile(t.Folder.Path(triesFile)) // a missing or damaged file begins an empty history
	if json.Unmarshal(text, &s.history) != nil || s.history.task != now {
		s.history = history{task: now}
	}
	s.history.use(c.tryOf(card))
	t.Go(func(ctx context.Context) {
		if c.Gate.Wait(ctx.Done()) {
			s.save()
			t.FetchMissing(5*time.Second, s.owesMark, s.fetchMark)
		}
	})
	return s
}

// tryOf describes the node's model as a try. Its maps and slices are empty rather than nil: a student goes back to a try by
// sending its Settings to PATCH /settings, where null would mean "keep the current value".
func (c Config) tryOf(card ml.Card) api.Try {
	try := api.Try{Table: c.Taken.Digest, Figure: card.Accuracy, Settings: api.Recipe{
		Model: card.Kind, Params: map[string]string{},
		Ignore: append([]string{}, c.Table.Ignored...), Drop: append([]string{}, c.Table.Dropped...),
	}}
	maps.Copy(try.Settings.Params, c.Params)
	if card.Number != nil {
		try.Figure = card.Number.Error
	}
	if len(c.Table.Columns) < len(c.Table.Ignored) {
		try.Only = c.Table.FeatureNames()
	}
	return try
}

// owesMark reports whether m has a mark that this node still needs. Releases before 0.7.0 give none.
func (s *tries) owesMark(m *team.Member) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	givesMarks := m.ID == s.history.Keeper && m.Online && m.Profile != nil && m.KeepsTest && m.Format >= 7
	return givesMarks && (s.markedBy == nil || s.markedBy.Version != m.Version)
}

func (s *tries) fetchMark(ctx context.Context, keeper *team.Member) error {
	mark, err := hiddentest.AskMark(ctx, s.team, keeper.ID)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.history.current().Mark, s.history.Test, s.markedBy = mark, mark.Test, keeper
	s.history.OnBoard = s.history.current().Number
	s.mu.Unlock()
	s.save()
	return nil
}

func (s *tries) save() {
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

// serve lists the tries. It waits briefly for a mark that is on its way, so that the list agrees with the leaderboard.
func (s *tries) serve(c *gin.Context) (any, error) {
	ctx, cancel := context.WithTimeout(c.Request.Context(), time.Second)
	defer cancel()
	s.team.Await(ctx, func(v *team.View) bool { return !slices.ContainsFunc(v.Members, s.owesMark) })
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.history.list(), nil
}
