package note

// Sentences that say which rows the members were scored on, and who did best.
var (
	OnTable     = hint("on_table", `Evaluated on {{if lt .rows .of}}{{count .rows}} of your {{rows .of ""}}{{else}}your {{rows .rows ""}}{{end}}.`)
	OnLabelled  = hint("on_labelled", `Evaluated on your {{rows .rows "labelled "}}.`)
	OnTest      = hint("on_test", `Evaluated on {{rows .rows ""}} of your test set.`)
	OnBoth      = hint("on_both", `Evaluated on {{rows .rows ""}} of your table and your labelled rows.`)
	OnFile      = hint("on_file", `Evaluated on {{if lt .rows .of}}{{count .rows}} of {{end}}the {{rows .of ""}} of your file.`)
	AllUnseen   = hint("all_unseen", "No model was scored on a row that it was trained on.")
	NoRows      = hint("no_rows", "This node has no labelled rows. Evaluate on a file with a target column.")
	WrongColumn = warning("wrong_column", "Most of these target values are unknown to the models: is this the target column?")
	Nothing     = hint("nothing_measured", "Nothing was evaluated.")
	OneAnswer   = warning("one_answer", "All these rows have the same target value, so the scores say little.")
	NoBetter    = warning("no_better_than_baseline", "No model clearly beats the baseline.")
	Best        = hint("best_member", "{{.member}} has the best {{.metric.Name}}.")
	NoBest      = hint("no_best_member", "No member has a significantly better {{.metric.Name}} than all others.")
	TeamIsBest  = hint("team_is_best", "The ensemble beats every member.")
	AloneIsBest = hint("alone_is_best", "{{.member}} alone beats the ensemble.")
	ChooseFor   = hint("choose_for", `With votes weighted for {{if eq .for "me"}}your own{{else}}anyone's{{end}} rows, `+
		"the ensemble's {{.metric.Name}} is {{.metric.Format .score}} here.")
	PartOfTeam = warning("part_of_team", "The ensemble's score includes only {{.members}} of the {{.of}} members.")
)

// Notes that qualify the table of the members' scores as a whole. Saved reports have them too, so name a count "rows",
// and see MayQuoteData.
var (
	Threshold = hint("threshold", "A decision threshold chose the classes wherever there are probabilities, trading accuracy for recall.")
	Balanced  = hint("balanced_accuracy", "with this threshold, the ensemble's balanced accuracy is {{percent .balanced}}")

	RareLabel = warning("rare_label", "{{.label}} is rare: the ensemble recalled {{few .found .least}} of its {{.rows}} rows, with "+
		"{{few .false_alarms .least}} false positive{{if or (ne .false_alarms 1) (gt .least 1)}}s{{end}}"+scoredWithout)
	RareLabels    = warning("rare_labels", "{{list .labels}} are rare: the ensemble recalled {{list .recalls}} of their rows"+scoredWithout)
	TooRare       = warning("too_rare", "{{.label}} is rare: fewer than {{.least}} rows have it, so its scores are withheld")
	Twins         = warning("twins", "in the features of {{.member}}, most rows are duplicates, so its score may be slightly optimistic")
	NoNumber      = warning("no_number", "the target of {{rows .rows \"\"}} is not a number")
	UnknownAnswer = warning("unknown_answer", `no model knows the true class of {{rows .rows ""}}, such as {{printf "%.40s" .example}}`)
	HeldTogether  = hint("held_together", "{{if .persons}}duplicates and the rows of one person{{else}}duplicate or correlated rows{{end}} "+
		"were kept in the same fold")
	FarAhead     = warning("far_ahead", "{{.member}} is far ahead, and Caucus found no leakage. Check that it does not use another model trained on these rows")
	PartOfRows   = warning("part_of_rows", `the ensemble's score includes {{.member}} on only {{count .rows}} of its {{rows .of ""}}`)
	MissingVotes = warning("missing_votes", "some members did not vote on all rows: {{.who}}")
	RowsSent     = warning("rows_sent", "The rows were sent to the members, without the target column.")

	Ungrouped = warning("ungrouped", "if a person has several rows in this file, the 95% CIs may be too narrow"+
		`{{with .column}}. To group them, give each row its {{printf "%.40s" .}}{{end}}`)
	UngroupedLabelled = warning("ungrouped", "if a person has several labelled rows, the 95% CIs may be too narrow")

	FittedOnFile  = warning("fitted_on_file", "these rows match labelled rows that the weights were fitted on, so the ensemble's score may be optimistic")
	WithoutTarget = warning("without_target", `skipped {{rows .rows ""}} without a target`)
	ScoredWithout = warning("scored_without", "{{.member}} was scored without {{.columns}}, which its model uses, but did not get for some or all of these rows")

	KnownPersons = warning("known_persons", `{{rows .rows "new "}}`+knownPersons)
	EqualRows    = hint("equal_rows", `{{rows .rows ""}}`+equalRows)
	ReplacedRows = hint("replaced_rows", `{{rows .rows ""}}`+replacedRows)
)

const (
	scoredWithout = "{{with .without}} (scored without {{.}}){{end}}"
	knownPersons  = ` had the same {{printf "%.40s" .column}} as a row of your table. ` +
		"If that means the same person, the scores may be optimistic for new persons"
	equalRows = " had the same features as a row of your table, up to rounding, and got your model's out-of-fold prediction. " +
		"Live predictions may differ"
	replacedRows = " of your table matched a labelled row. Each such pair counts as one row, even if it is from two persons"
)

// Notes on one member, printed after the member's name.
var (
	Offline  = hint("offline", "offline{{if .scored}}, so the score is an earlier one{{end}}")
	Fitting  = hint("fitting", "not evaluated yet: it is still cross-validating its model")
	NotAsked = hint("not_asked", "not evaluated: another table, and {{if .answers}}only lent predictions{{else}}no lent model{{end}}"+
		"{{if .swapped}}. Its class labels seem swapped, so it has no weight{{end}}")
	MissedTest    = hint("missed_test", "not evaluated: it is offline, and has not predicted the current test set")
	NoAnswer      = hint("no_answer", "no prediction for any row")
	Untestable    = warning("untestable", "cannot be evaluated on its own training rows{{if .bound}}, which can only flatter it{{end}}")
	UnknownRows   = warning("untestable", "no rank: its training data is unknown, and may include these rows. "+newRows)
	ByCopy        = warning("by_copy", "{{if .answers}}its lent predictions voted. If its model{{else}}its lent model voted. If that{{end}} was trained on these rows, the score is optimistic")
	OtherRows     = warning("other_rows", "has another table. If that has some of your rows in another form, the score is optimistic")
	FewInCommon   = hint("few_in_common", "no rank: the held-out rows of this large table hardly overlap with yours. "+newRows)
	Reported      = warning("reported", "out-of-fold predictions as reported by its owner. Until new rows confirm them, they earn no more weight than the model auto would")
	KnowsPart     = warning("knows_part", "was trained on some of these rows, with other columns or rounding. "+newRows)
	SplitsPersons = hint("splits_persons", "not evaluated: its folds may split a person. Its owner must name the person column too")
	BlankPersons  = hint("blank_persons", `{{if not .ranked}}not evaluated: {{end}}may rely on {{printf "%.40s" .column}}, which identifies persons, `+
		"and is blank in your requests. If these are no persons, its owner can say so")
	RandomFolds   = hint("random_folds", "no rank: its folds are random, but a teammate has these rows in time order. "+newRows)
	LacksColumn   = hint("lacks_column", `not evaluated: may rely on {{printf "%.40s" .column}}, which your rows lack. `+newRows)
	OtherValues   = hint("other_values", `not evaluated: has your rows, with other values in {{printf "%.40s" .column}}. `+newRows)
	SuspectedLeak = warning("too_good", "suspected leakage: it may have seen the targets of these rows. "+newRows)
	Leak          = warning("leak", "no rank: {{if .frozen}}its model is frozen, so it cannot be cross-validated"+
		"{{else}}one of its features leaks the target{{end}}."+
		"{{if .silenced}} Its vote has hardly any weight.{{end}} {{if .measured}}Its weight comes from new rows{{else}}"+newRows+"{{end}}")
	Swapped = warning("swapped", "its class labels seem swapped: its AUC is far below 0.5")
	Refuted = warning("refuted", "much worse on new rows than on your table, so only new rows count for its score")
)

const newRows = "For a reliable score, evaluate on a file with 50 or more new rows"

// Sentences that compare the team with this node's model, on this node's rows.
var (
	NoTable = hint("no_table", notMeasured+"this node has {{with .own}}only {{.}}{{else}}none{{end}}"+
		"{{if .taught}} of its own{{end}}. It needs a training table, or 20 labelled rows."+
		"{{if .taught}} A teammate's labelled rows count only for the weights.{{end}}")
	FewRows     = hint("few_rows", notMeasured+"it needs at least 20 labelled rows.")
	Problem     = hint("problem", notMeasured+"{{.problem}}.")
	Unanswered  = hint("unanswered", notMeasured+"no teammate has responded. This node will retry.")
	OtherLabels = hint("other_labels", notMeasured+"your teammates' class labels seem to mean something else.")
	AllMuted    = hint("all_muted", notMeasured+"the teammates that predicted them are muted.")
	SameRows    = hint("same_rows", notMeasured+"your teammates were trained on them, and not all have out-of-fold predictions.")
	FewVotes    = hint("few_votes", notMeasured+"your teammates predict only a few rows, as language models do.")
	NoGroups    = hint("no_groups", notMeasured+"your teammates get no centroids to predict.")
	AllAbstain  = hint("all_abstain", notMeasured+"your teammates abstain on all of them.")
	NoTeammate  = hint("no_teammate", notMeasured+"no teammate can vote right now.")
	OneLabel    = hint("one_label", "Your rows have only one class, so they cannot show whether the ensemble helps.")
	Figures     = hint("figures", "On {{count .rows}} of your own rows: "+
		"{{.metric.Name}} {{.metric.Format .alone}} for your model, {{.metric.Format .team}} for the ensemble.")
	Better      = hint("better", "The ensemble beats your model.")
	Worse       = warning("worse", "The ensemble is worse than your model.")
	CannotTell  = hint("cannot_tell", "It is not clear yet whether the ensemble beats your model.")
	OnCentroids = hint("on_centroids", "{{list .members}} "+
		"{{if .sent}}cannot be scored reliably on your rows, so the weights rest on centroids"+
		"{{else}}can be scored only on centroids, which may mislead the weights{{end}}.")
)

const notMeasured = "The ensemble has not been evaluated on your rows: "

// Sentences that explain the members' weights.
var (
	Untaught = hint("untaught", similar+"{{with .labelled}}: the models were trained on "+
		"{{if $.taught}}the team's{{else}}your{{end}} {{.}} labelled rows, or cannot predict them{{end}}")
	NobodyRight = warning("nobody_right", "No model predicts any labelled row correctly: are the labels correct?")
	EqualTrust  = hint("equal_trust", similar+", and no model is much better than the others on "+labelledRows)
	ByHelp      = hint("by_help", "a member has more weight if its votes improved the ensemble on "+labelledRows)
	SelfWeight  = hint("self_weight", "your model has extra weight (self weight) on rows like your own")
	MostTrusted = hint("most_trusted", "{{.member}} scored best on "+labelledRows)

	AuditFigures = warning("audit", `on {{rows .rows ""}}{{if .centroids}} or their centroids{{end}}, {{.member}} has `+
		"{{if .number}}an MAE{{else}}a Brier loss{{end}} of "+
		"{{off .loss}}, against {{off .best_loss}} for {{if .stand_in}}a built-in model on the table of {{end}}"+
		"{{.best}} and {{off .baseline}} for the baseline")
)

const (
	similar      = "models trained on similar rows have more weight"
	labelledRows = "{{if .shared}}this node's validation rows{{else}}{{if .taught}}the team's{{else}}your{{end}} " +
		"{{if eq .rows 1}}labelled row{{else}}{{.rows}} labelled rows{{end}}{{end}}"
)
