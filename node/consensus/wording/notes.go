// Package wording puts a round and its result into words: the notes, the summary, and why a prediction is in doubt.
// Start reading at [Notes].
package wording

import (
	"caucus/node/consensus"
	"caucus/node/note"
)

// A subject is what a check looks at.
type subject struct {
	*consensus.Round
	first consensus.Result // of the first row
}

// checks has every source of a prediction's notes, in the order in which they are shown.
var checks = []func(subject) note.List{
	// Votes that are missing. Clients expect the join note first.
	notJoined,
	weightsPending,
	membersOffline,
	notLent,
	matchedByID,
	overloaded,
	abstained,

	// The input.
	missingFeatures,
	tableDifferences,
	audit,
	ignoredParts,
	inputValues,
	ignoredThreshold,

	// The team.
	teamNotes,
	noSelfWeight,
	otherTable,

	// The result.
	extrapolation,
	missesRareClass,
	noInterval,
	assumedProbability,
}

// Notes returns the notes on a round that its client may read. result is that of its first row.
func Notes(r *consensus.Round, result consensus.Result) (notes note.List) {
	for _, check := range checks {
		notes = append(notes, check(subject{r, result})...)
	}
	if !r.Options.IsOwner {
		return notes.ForGuest()
	}
	return notes
}

// isEvaluation reports whether the round scores a test file. Its leaderboard measures what other checks only suspect.
func (s subject) isEvaluation() bool { return s.Options.OutOfFold }

// when returns the note of a kind that has only the value "members", or nothing if there are none.
func when(kind *note.Kind, members []string) note.List {
	if len(members) == 0 {
		return nil
	}
	return note.List{kind.With("members", members)}
}
