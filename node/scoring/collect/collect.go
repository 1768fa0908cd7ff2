// Package collect gathers and stores the members' predictions on labelled rows, for packages scoring and
// board.
//
// [VoteSources] chooses between a member and the local copy of its model, [Ask] sends the rows, and [Save] and [Load]
// persist the predictions. Package board calls these for one member at a time. The rows of package scoring change
// between runs, so it uses a [Cache], which asks all voters at once and sends only the rows that they have not answered
// yet.
package collect

import (
	"bytes"
	"encoding/gob"
	"os"
	"slices"

	"caucus/cluster/state"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

// VoteSources returns whom to ask for m's predictions, best first: m's node, then the local copy of its model, which cannot
// tell which rows it was trained on. With localOnly, the rows must not leave this machine; if no model can answer then,
// whyNot has the reason.
func VoteSources(v *team.View, m *team.Member, localOnly bool) (_ []*team.Member, whyNot string) {
	switch {
	case localOnly:
		local, whyNot := v.LocalVoter(m)
		if whyNot != "" {
			return nil, whyNot
		}
		return []*team.Member{local}, ""
	case m.Lent != nil:
		return []*team.Member{m.VotingWith(nil), m.VotingWith(m.Lent)}, ""
	}
	return []*team.Member{m.VotingWith(nil)}, ""
}

// NoVotes returns a table of votes, indexed by row and voter, in which nobody has answered yet.
func NoVotes(v *team.View, rows int) (votes [][]vote.Ballot) {
	for range rows {
		votes = append(votes, slices.Repeat([]vote.Ballot{validation.NoVote}, len(v.Voters)))
	}
	return votes
}

// Save writes votes to a gob file in the state directory.
func Save(folder *state.Folder, file string, votes any) error {
	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).Encode(votes); err != nil {
		return err
	}
	return folder.WriteOrRetry(file, encoded.Bytes())
}

// Load decodes a file written by Save into votes, a pointer. It returns false if the file is missing or damaged.
func Load(folder *state.Folder, file string, votes any) bool {
	encoded, err := os.ReadFile(folder.Path(file))
	return err == nil && gob.NewDecoder(bytes.NewReader(encoded)).Decode(votes) == nil
}
