package note

// redacted has, by code, the wording of notes without their counts and without text that may come from a row.
var redacted = map[string]string{
	IgnoredThreshold.Code: "threshold is ignored",
	NoNumber.Code:         "the target of some rows is not a number",
	UnknownAnswer.Code:    "no model knows the true class of some rows",
	PartOfRows.Code:       "the ensemble's score includes {{.member}} on only some of its rows",
	MissingVotes.Code:     "some members did not vote on all rows",
	WithoutTarget.Code:    "skipped the rows without a target",
	KnownPersons.Code:     "some new rows" + knownPersons,
	EqualRows.Code:        "some rows" + equalRows,
	ReplacedRows.Code:     "some rows" + replacedRows,
}

// MayQuoteData reports whether the notes with a code have a cell or an error message. List a new note of a leaderboard
// here if its values can come from a row.
func MayQuoteData(code string) bool {
	return code == UnknownAnswer.Code || code == MissingVotes.Code || code == IgnoredThreshold.Code
}

// Redacted returns the text of a note without figures and quoted data, or "" if it has no such wording.
func Redacted(code string, values map[string]any) string {
	return execute(parse(redacted[code]), map[string]any{"member": values["member"], "column": values["column"]})
}
