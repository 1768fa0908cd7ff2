package hiddentest

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/question"
	"caucus/node/team"
	"caucus/node/vote"
)

// votes are what a model has said about the rows of the test. Those of a lender stay in a file, since its copy votes
// with the trust that they have earned.
type votes struct {
	Predictions []ml.Prediction // nil if it was not asked
	IsTooGood   bool            // then they earn none
	Key         uint64          // see keyOf
}

// keyOf tells votes from those on other rows, and from those of another model.
func (k *keeper) keyOf(m *team.Member) uint64 { return hashCard(k.test.order, m) }

func hashCard(start uint64, m *team.Member) uint64 {
	card, _ := json.Marshal(m.Card.Card) // it has come as JSON
	return table.Hash(start, string(card))
}

func votesFile(id identity.ID) string { return filepath.Join(Dir, "votes-"+string(id)+".gob") }

func (k *keeper) writeVotes(id identity.ID, v votes) {
	var file bytes.Buffer
	_ = gob.NewEncoder(&file).Encode(v) // a buffer takes all
	if err := k.team.Folder.Keep(votesFile(id), file.Bytes()); err != nil {
		k.team.Log.Warn("cannot write down the votes on the test", "error", err)
	}
}

// votesOf returns the votes of the model that answers for a member now. They are empty while there are none.
func (k *keeper) votesOf(v *team.View, m *team.Member) (kept votes) {
	k.mu.Lock()
	r, wasAsked := k.replies[m.ID]
	isStale := m.Awaited || !m.CanVote() || k.isDue(v, m)
	k.mu.Unlock()
	if isStale {
		return votes{}
	} else if wasAsked {
		return r.votes
	}
	file, _ := os.ReadFile(k.team.Folder.Path(votesFile(m.ID))) // else it has not been here with this test
	if gob.NewDecoder(bytes.NewReader(file)).Decode(&kept) != nil || kept.Key != k.keyOf(m) {
		return votes{}
	}
	return kept
}

// Evidence returns the test for an exam: its rows, their answers, and the vote of each voter on each row. Without a
// test, there are no rows.
func (c *Contest) Evidence(v *team.View) (asked question.Rows, answers []string, all [][]vote.Ballot) {
	k := c.keeper
	if k == nil {
		return asked, nil, nil
	}
	for range k.test.answers {
		all = append(all, slices.Repeat([]vote.Ballot{{Abstain: "it has not answered"}}, len(v.Voters)))
	}
	for j, m := range v.Voters {
		its := k.votesOf(v, m)
		if len(its.Predictions) != len(all) {
			continue
		}
		ballots, _ := m.Ballots(k.test.asked.For(m.Card.Card, m.Names), its.Predictions) // they were scored, so they fit
		for i, b := range ballots {
			if its.IsTooGood && j > 0 {
				b.Origin = vote.TooGood
			}
			all[i][j] = b
		}
	}
	return k.test.asked, k.test.answers, all
}

// TestUnits returns the same number for rows of the test that belong together, or nil.
func (c *Contest) TestUnits() []int32 {
	if c.keeper == nil {
		return nil
	}
	return c.keeper.test.units
}

// IsReady reports whether each member of a view has been asked about the own test.
func (c *Contest) IsReady(v *team.View) bool {
	if c.keeper == nil {
		return true
	}
	c.keeper.mu.Lock()
	defer c.keeper.mu.Unlock()
	return !slices.ContainsFunc(v.Members, func(m *team.Member) bool { return m.Awaited || c.keeper.isDue(v, m) })
}
