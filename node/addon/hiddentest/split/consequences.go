package split

import "fmt"

// A consequence is one sentence of a ConfirmationError, as two formats that take the same values.
type consequence struct {
	shown string
	// hashed goes into the code for --yes. It must never change: scripts contain those codes.
	hashed string
}

// A warning collects the sentences of a ConfirmationError.
type warning struct{ shown, hashed []string }

func (w *warning) add(c consequence, values ...any) {
	w.shown = append(w.shown, fmt.Sprintf(c.shown, values...))
	w.hashed = append(w.hashed, fmt.Sprintf(c.hashed, values...))
}

var (
	fewHiddenRows = consequence{
		"This file has fewer than %d of your hidden rows.",
		"Caucus finds fewer than %d of your hidden rows in this file.",
	}
	newCompetition = consequence{
		"A new competition would begin. The current leaderboard is archived.",
		"A new contest would begin. The marks so far are kept.",
	}
	earlierCompetition = consequence{
		"Your earlier competition on this table would resume, with its scores. The current leaderboard is archived.",
		newCompetition.hashed,
	}
	mayHaveSeenTest = consequence{
		"Members may have seen its test rows, without their labels.",
		"Members may have seen the rows of its test, without their answers.",
	}
	newTestSize = consequence{
		"Its hidden test would have %s.",
		"It would hide %s.",
	}
	mayHaveLabels = consequence{
		"Members may have %d of these with their labels: you have handed them out, or rows that Caucus cannot distinguish from them.",
		"Members may have %d of these with their answers: you have handed them out, or rows that Caucus cannot tell from them.",
	}
	mayHaveSeenRows = consequence{
		"Members may have seen %d of these in an earlier test, without their labels.",
		"Members may have seen %d of these in an earlier test, without their answers.",
	}
	ownModelTrained = consequence{
		"Your own model may have been trained on them while handing out was off.",
		"Your own model may have learnt them while handing out was off.",
	}
	nobodyHasRows = consequence{
		"No member has received any of these.",
		"No member has got any of these.",
	}
	hiddenRowsLeave = consequence{
		"Members would get %s that you have hidden so far, with their labels.",
		"Members would get %s that you have hidden so far, with the answers.",
	}
	otherTestLeaves = consequence{
		"Members would get at least %s from the hidden test of your node %s, with their labels.",
		"%s of the node %s",
	}
	earlierTestLeaves = consequence{
		"Members would get %s withheld for an earlier test, with their labels.",
		"Members would get %s that you have kept back for an earlier test, with the answers.",
	}
	unknownRowsLeave = consequence{
		"Members would get %s that Caucus does not recognise, while some withheld rows are missing. They may be new rows, or edited versions of the withheld ones.",
		"Members would get %s that Caucus does not know, while rows that you have kept back are missing. It cannot tell whether you have added rows, or edited those.",
	}
	rescoredWithout = consequence{
		"Scores would be recomputed without %d of the hidden rows. If this is a different table, start a new competition.",
		"The board would be marked again without %d of the hidden rows. If this is another table, begin a new contest.",
	}
	droppedColumnLeaves = consequence{
		"Members would get the %s, which you have dropped so far.",
		"Members would get the %s, which you have dropped so far.",
	}
	unknownColumnLeaves = consequence{
		"Members would get the new %s, while a dropped column is missing. It may be that column under a new name.",
		"Members would get the new %s, while a column that you have dropped is missing. Caucus cannot tell whether you have renamed it.",
	}
	targetLeaves = consequence{
		"Members would get the test rows with the column %s, which has been your test's target so far.",
		"Members would get the rows of the test with the column %s, which has the answers of your test so far.",
	}
)
