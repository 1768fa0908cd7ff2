package validation

import (
	"maps"

	"caucus/cluster/identity"
	"caucus/node/scoring/metrics"
	"caucus/node/team/compare"
	"caucus/node/vote"
)

// isInverted reports whether the team has two classes, and a voter's AUC on the rows is far below 0.5. Out-of-fold votes
// don't count: they share this node's labels, and score below chance if the features are uninformative.
func (r *Result) isInverted(rows []Row, voter int) bool {
	if len(r.View.Labels) != 2 {
		return false
	}
	var votes []metrics.BinaryVote
	for _, row := range rows {
		if b := row.Votes[voter]; r.isUsable(vote.JoinEnsemble, row, voter) && !b.Origin.MayBeTrainingRow() {
			votes = append(votes, metrics.BinaryVote{Label: row.Label, Case: row.Case, Probabilities: b.Probabilities})
		}
	}
	return len(votes) > 0 && compare.IsInverted(metrics.AUCRange(votes))
}

// A FileSwap identifies a teammate's model whose classes were swapped on a test file. It expires when the teammate restarts
// or trains on another table.
type FileSwap struct {
	Version uint32 `json:"version"`
	Digest  string `json:"digest,omitempty"`
}

// UpdateSwaps returns a copy of swaps, updated by the test file that b has scored. A teammate is added if its AUC is
// far below 0.5, and removed if it is above chance. Nothing changes unless this node is above chance, or the file may
// be the swapped one.
func (b *LeaderboardBuilder) UpdateSwaps(swaps map[identity.ID]FileSwap) map[identity.ID]FileSwap {
	updated := map[identity.ID]FileSwap{}
	maps.Copy(updated, swaps)
	if len(b.View.Labels) != 2 {
		return updated
	}
	scores := b.sums.Evaluation().Members
	if !isAboveChance(scores[0].AUCRange) {
		return updated
	}
	for j, m := range b.View.Voters {
		switch auc := scores[j].AUCRange; {
		case compare.IsInverted(auc):
			updated[m.ID] = FileSwap{m.Version, m.Digest}
		case isAboveChance(auc):
			delete(updated, m.ID)
		}
	}
	return updated
}

func isAboveChance(aucRange []float64) bool { return aucRange != nil && aucRange[0] > 0.5 }

// fileDoubts returns a doubt about each teammate whose FileSwap has not expired.
func (e *Evidence) fileDoubts() map[identity.ID]compare.Mismatch {
	doubts := map[identity.ID]compare.Mismatch{}
	for _, m := range e.View.Voters {
		swap, found := e.FileSwaps[m.ID]
		if !found || m.IsTrusted || len(e.View.Labels) != 2 || swap.Digest != m.Digest || m.Online && m.HasRestartedSince(swap.Version) {
			continue
		}
		doubt := compare.Inverted(e.View.Labels)
		doubt.FromFile = true
		doubts[m.ID] = doubt
	}
	return doubts
}
