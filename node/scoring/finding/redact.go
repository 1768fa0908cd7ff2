package finding

import "caucus/node/api"

// redacted has, by code, the wording of notes without their counts and without text that may come from a row.
var redacted = map[string]string{
	NoThreshold.code:   "threshold is ignored",
	NoNumber.code:      "the target of some rows is not a number",
	UnknownAnswer.code: "no model knows the true class of some rows",
	LaterDates.code:    "these folds are random. In a time-based split, {{.member}} scores worse",
	PartOfRows.code:    "the ensemble's score includes {{.member}} on only some of its rows",
	MissingVotes.code:  "some members did not vote on all rows",
	WithoutTarget.code: "skipped the rows without a target",
	KnownPersons.code:  "some new rows" + knownPersons,
	EqualRows.code:     "some rows" + equalRows,
	ReplacedRows.code:  "some rows" + replacedRows,
}

// MayQuoteData reports whether f has a cell or an error message. List a new kind here if its values can come from a row.
func MayQuoteData(f api.EvaluationFinding) bool {
	return UnknownAnswer.Is(f) || MissingVotes.Is(f) || NoThreshold.Is(f)
}

// Redacted returns the text of f without figures and quoted data, or "" if it has no such wording.
func Redacted(f api.EvaluationFinding) string {
	return Kind{f.Code, redacted[f.Code]}.With("member", f.Values["member"], "column", f.Values["column"]).Text
}
