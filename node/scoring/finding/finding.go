// Package finding words the results of evaluating the team's models. A finding is a code such as "best_member", named
// values, and the sentence made from them. All wording is in this package.
package finding

import (
	"strconv"
	"strings"
	"text/template"

	"caucus/ml"
	"caucus/node/api"
)

// A Kind is a type of finding: a stable code, and a text/template for its sentence.
type Kind struct{ code, sentence string }

// Findings that say which rows the members were scored on, and who did best.
var (
	OnTable     = Kind{"on_table", `Evaluated on {{if lt .rows .of}}{{count .rows}} of your {{rows .of ""}}{{else}}your {{rows .rows ""}}{{end}}.`}
	OnLabelled  = Kind{"on_labelled", `Evaluated on your {{rows .rows "labelled "}}.`}
	OnTest      = Kind{"on_test", `Evaluated on {{rows .rows ""}} of your test set.`}
	OnBoth      = Kind{"on_both", `Evaluated on {{rows .rows ""}} of your table and your labelled rows.`}
	OnFile      = Kind{"on_file", `Evaluated on {{if lt .rows .of}}{{count .rows}} of {{end}}the {{rows .of ""}} of your file.`}
	AllUnseen   = Kind{"all_unseen", "No model was scored on a row that it was trained on."}
	NoRows      = Kind{"no_rows", "This node has no labelled rows. Evaluate on a file with a target column."}
	WrongColumn = Kind{"wrong_column", "Most of these target values are unknown to the models: is this the target column?"}
	Nothing     = Kind{"nothing_measured", "Nothing was evaluated."}
	OneAnswer   = Kind{"one_answer", "All these rows have the same target value, so the scores say little."}
	NoBetter    = Kind{"no_better_than_baseline", "No model clearly beats the baseline."}
	Best        = Kind{"best_member", "{{.member}} is the best member."}
	NoBest      = Kind{"no_best_member", "No member is significantly better than all others."}
	TeamIsBest  = Kind{"team_is_best", "The ensemble beats every member."}
	AloneIsBest = Kind{"alone_is_best", "{{.member}} alone beats the ensemble."}
	ChooseFor   = Kind{"choose_for", `With votes weighted for {{if eq .for "me"}}your own{{else}}anyone's{{end}} rows (--for {{.for}}), the ensemble has ` +
		"{{if .number}}an MAE of {{off .score}}{{else}}an accuracy of {{percent .score}}{{end}} here."}
	PartOfTeam = Kind{"part_of_team", "The ensemble's score includes only {{.members}} of the {{.of}} members."}
)

// Notes that qualify the table of the members' scores as a whole. Saved reports have them too, so name a count "rows",
// and see MayQuoteData.
var (
	Threshold   = Kind{"threshold", "A decision threshold chose the classes wherever there are probabilities, trading accuracy for recall."}
	Balanced    = Kind{"balanced_accuracy", "with this threshold, the ensemble's balanced accuracy is {{percent .balanced}}"}
	NoThreshold = Kind{"threshold_ignored", "threshold is ignored: {{.reason}}"}

	RareLabel = Kind{"rare_label", `{{.label}} is rare: {{with .without}}without {{.}}, {{end}}the ensemble recalled {{few .found .least}} of its {{.rows}} rows, with ` +
		`{{few .false_alarms .least}} false positive{{if or (ne .false_alarms 1) (gt .least 1)}}s{{end}}` +
		`{{if .anyone}}. Without self weight, it recalled {{few .found_anyone .least}} (false positives: {{few .false_alarms_anyone .least}}){{end}}` +
		`{{if .without}}. Live predictions use all votes, so their recall may differ{{end}}`}
	TooRare       = Kind{"too_rare", "{{.label}} is rare: fewer than {{.least}} rows have it, so its scores are withheld"}
	Twins         = Kind{"twins", "in the features of {{.member}}, most rows are duplicates, so its score may be slightly optimistic"}
	NoNumber      = Kind{"no_number", "the target of {{rows .rows \"\"}} is not a number"}
	UnknownAnswer = Kind{"unknown_answer", `no model knows the true class of {{rows .rows ""}}, such as {{printf "%.40s" .example}}`}
	HeldTogether  = Kind{"held_together", "{{if .persons}}duplicates and the rows of one person{{else}}duplicate or correlated rows{{end}} were kept in the same fold. Ungrouped cross-validation would overestimate the scores"}
	FarAhead      = Kind{"far_ahead", "{{.member}} is far ahead, and Caucus found no leakage. Check that it does not use another model trained on these rows"}
	LaterDates    = Kind{"later_dates", `these folds are random. In a time-based split on {{printf "%.40s" .column}}, {{.member}} has ` +
		`{{if .error}}an MAE of {{off .error}}{{else}}an accuracy of {{percent .accuracy}}{{end}}`}
	Autocorrelated = Kind{"autocorrelated", "these folds are random, but consecutive rows are alike, so the scores may be optimistic. Evaluate on later rows"}
	Muted          = Kind{"muted", "{{.note}}"}
	PartOfRows     = Kind{"part_of_rows", `the ensemble's score includes {{.member}} on only {{count .rows}} of its {{rows .of ""}}`}
	MissingVotes   = Kind{"missing_votes", "some members did not vote on all rows: {{.who}}"}
	RowsSent       = Kind{"rows_sent", "the rows were sent to the members, without the target column"}

	Ungrouped = Kind{"ungrouped", "if a person has several rows in this file, the 95% CIs may be too narrow" +
		`{{with .column}}. To group them, give each row its {{printf "%.40s" .}}, and sort the file by it{{end}}`}
	UngroupedLabelled = Kind{"ungrouped", "if a person has several labelled rows, the 95% CIs may be too narrow"}

	FittedOnFile  = Kind{"fitted_on_file", "these rows match labelled rows that the weights were fitted on, so the ensemble's score may be optimistic"}
	WithoutTarget = Kind{"without_target", `skipped {{rows .rows ""}} without a target`}
	ScoredWithout = Kind{"scored_without", "{{.member}} was scored without {{.columns}}, which its model uses and some or all of these rows lack"}

	KnownPersons = Kind{"known_persons", `{{rows .rows "new "}}` + knownPersons}
	EqualRows    = Kind{"equal_rows", `{{rows .rows ""}}` + equalRows}
	ReplacedRows = Kind{"replaced_rows", `{{rows .rows ""}}` + replacedRows}
)

const (
	knownPersons = ` had the same {{printf "%.40s" .column}} as a row of your table. ` +
		"If that means the same person, the scores may be optimistic for new persons"
	equalRows = " had the same features as a row of your table, up to rounding, and got your model's out-of-fold prediction. " +
		"Live predictions may differ"
	replacedRows = " of your table matched a labelled row. Each such pair counts as one row, even if it is from two persons"
)

// Notes on one member, printed after the member's name.
var (
	Offline  = Kind{"offline", "offline"}
	Fitting  = Kind{"fitting", "not evaluated yet: it is still cross-validating its model"}
	NotAsked = Kind{"not_asked", "not evaluated: has another table, and has lent {{if .answers}}only predictions{{else}}no model{{end}}" +
		"{{if .swapped}}. Its class labels seem swapped, so it has no weight{{end}}"}
	MissedTest    = Kind{"missed_test", "not evaluated: it is offline, and has not predicted the current test set"}
	NoAnswer      = Kind{"no_answer", "no prediction for any row"}
	Untestable    = Kind{"untestable", "cannot be evaluated on its own training rows{{if .bound}}, which can only flatter it{{end}}"}
	UnknownRows   = Kind{"untestable", "no rank: its training data is unknown, and may include these rows. " + newRows}
	ByCopy        = Kind{"by_copy", "{{if .answers}}its lent predictions voted. If its model{{else}}its lent model voted. If that{{end}} was trained on these rows, the score is optimistic"}
	OtherRows     = Kind{"other_rows", "has another table. If that has some of your rows in another form, the score is optimistic"}
	FewInCommon   = Kind{"few_in_common", "no rank: the held-out rows of this large table hardly overlap with yours. " + newRows}
	Reported      = Kind{"reported", "out-of-fold predictions as reported by its owner. Until new rows confirm them, they earn no more weight than the model auto would"}
	KnowsPart     = Kind{"knows_part", "was trained on some of these rows, with other columns or rounding. " + newRows}
	SplitsPersons = Kind{"splits_persons", "not evaluated: its folds may split a person. Its owner must state the persons too (--person)"}
	LacksColumn   = Kind{"lacks_column", `not evaluated: may rely on {{printf "%.40s" .column}}, which your rows lack. ` + newRows}
	OtherValues   = Kind{"other_values", `not evaluated: has your rows, with other values in {{printf "%.40s" .column}}. ` + newRows}
	SuspectedLeak = Kind{"too_good", "suspected leakage: it may have seen the targets of these rows. " + newRows}
	Leak          = Kind{"leak", "no rank: {{if .frozen}}its model is frozen, so it cannot be cross-validated" +
		"{{else}}one of its features leaks the target{{end}}." +
		"{{if .silenced}} Its vote has hardly any weight.{{end}} {{if .measured}}Its weight comes from new rows{{else}}" + newRows + "{{end}}"}
	Swapped = Kind{"swapped", "its class labels seem swapped: its AUC is far below 0.5"}
	Refuted = Kind{"refuted", "much worse on new rows than on your table, so only new rows count for its score"}
)

const newRows = "For a reliable score, evaluate on a file with 50 or more new rows"

// Findings that compare the team with this node's model, on this node's rows.
var (
	NoTable = Kind{"no_table", notMeasured + "this node has {{with .own}}only {{.}}{{else}}none{{end}}" +
		"{{if .taught}} of its own{{end}}. Give it your training table (--data), or 20 labelled rows." +
		"{{if .taught}} Rows from --labels-from count only for the weights.{{end}}"}
	FewRows     = Kind{"few_rows", notMeasured + "it needs at least 20 labelled rows."}
	Problem     = Kind{"problem", notMeasured + "{{.problem}}."}
	Unanswered  = Kind{"unanswered", notMeasured + "no teammate has responded. This node will retry."}
	OtherLabels = Kind{"other_labels", notMeasured + "your teammates' class labels seem to mean something else."}
	AllMuted    = Kind{"all_muted", notMeasured + "the teammates that predicted them are muted."}
	SameRows    = Kind{"same_rows", notMeasured + "your teammates were trained on them, and not all have out-of-fold predictions."}
	FewVotes    = Kind{"few_votes", notMeasured + "your teammates predict only a few rows, as language models do."}
	NoGroups    = Kind{"no_groups", notMeasured + "without centroids (--groups 0), that needs lent models of your teammates."}
	AllAbstain  = Kind{"all_abstain", notMeasured + "your teammates abstain on all of them."}
	NoTeammate  = Kind{"no_teammate", notMeasured + "no teammate can vote right now."}
	OneLabel    = Kind{"one_label", "Your rows have only one class, so they cannot show whether the ensemble helps."}
	Figures     = Kind{"figures", "On {{.rows}} of your own rows: " +
		"{{if .number}}MAE {{off .alone}}{{else}}accuracy {{percent .alone}}{{end}} for your model, " +
		"{{if .number}}{{off .team}}{{else}}{{percent .team}}{{end}} for the ensemble{{if .anyone}} without self weight{{end}}."}
	Better      = Kind{"better", "The ensemble beats your model on your rows."}
	Worse       = Kind{"worse", "The ensemble is worse than your model on your rows{{with .way}}: its predictions of {{$.target}} are {{.}} than yours{{end}}."}
	CannotTell  = Kind{"cannot_tell", "It is not clear yet whether the ensemble beats your model on your rows."}
	OnCentroids = Kind{"on_centroids", "The weights of teammates with other tables rest on centroids alone, which can underrate a good model. " +
		"To measure them, label 30 rows{{if .lend}}, or ask your teammates to lend their models (--lend){{end}}."}
	AskToLend = Kind{"ask_to_lend", "Ask your teammates to lend their models (--lend). Otherwise your node cannot validate them " +
		"on your rows, and their votes may increase your error."}
	Choice = Kind{"choice", "Predictions depend on where the inputs come from: your own population (--for me), or any (--for anyone)."}
)

const notMeasured = "The ensemble has not been evaluated on your rows: "

// Findings that explain the members' weights.
var (
	Untaught = Kind{"untaught", similar + "{{with .labelled}}: the models were trained on " +
		"{{if $.taught}}the team's{{else}}your{{end}} {{.}} labelled rows, or cannot predict them{{end}}"}
	NobodyRight = Kind{"nobody_right", "No model predicts any labelled row correctly: are the labels correct?"}
	EqualTrust  = Kind{"equal_trust", similar + ", and no model is much better than the others on " + labelledRows}
	ByHelp      = Kind{"by_help", "a member has more weight if its votes improved the ensemble on " + labelledRows}
	MostTrusted = Kind{"most_trusted", "{{.member}} scored best on " + labelledRows}

	AuditFigures = Kind{"audit", `on {{rows .rows ""}}{{if .centroids}} or their centroids{{end}}, {{.member}} has ` +
		"{{if .number}}an MAE{{else}}a Brier loss{{end}} of " +
		"{{off .loss}}, against {{off .best_loss}} for {{if .stand_in}}a built-in model on the table of {{end}}" +
		"{{.best}} and {{off .baseline}} for the baseline"}
)

const (
	similar      = "models trained on similar rows have more weight"
	labelledRows = "{{if .shared}}this node's labelled data{{else}}{{if .taught}}the team's{{else}}your{{end}} " +
		"{{if eq .rows 1}}labelled row{{else}}{{.rows}} labelled rows{{end}}{{end}}"
)

// With returns a finding of this kind, given the template's values as name-value pairs: Best.With("member", "ana").
func (k Kind) With(namesAndValues ...any) api.EvaluationFinding {
	f := api.EvaluationFinding{Code: k.code, Values: map[string]any{}}
	for i := 0; i < len(namesAndValues); i += 2 {
		f.Values[namesAndValues[i].(string)] = namesAndValues[i+1]
	}
	var text strings.Builder
	_ = template.Must(template.New("").Funcs(formats).Parse(k.sentence)).Execute(&text, f.Values) // ignore the error: tests cover the templates
	f.Text = text.String()
	return f
}

// Is reports whether f is of this kind.
func (k Kind) Is(f api.EvaluationFinding) bool { return f.Code == k.code }

var formats = template.FuncMap{
	"count": count, "percent": Percent, "off": FormatError,
	"few": func(rows, least int) string { return api.Evaluation{MinRows: least}.Count(rows) },
	"rows": func(n int, kind string) string {
		if n == 1 {
			return "1 " + kind + "row"
		}
		return count(n) + " " + kind + "rows"
	},
}

func count(n int) string { return ml.Thousands(strconv.Itoa(n)) }

// Percent formats an accuracy as a whole percentage.
func Percent(share float64) string { return strconv.FormatFloat(100*share, 'f', 0, 64) + "%" }

// FormatError formats a prediction error with three significant digits.
func FormatError(x float64) string { return ml.Thousands(ml.Round(x, x/10)) }

// Texts returns the text of each finding.
func Texts(findings []api.EvaluationFinding) (texts []string) {
	for _, f := range findings {
		texts = append(texts, f.Text)
	}
	return texts
}

// Join returns the sentences of some findings as one text.
func Join(findings ...api.EvaluationFinding) string {
	return strings.TrimSpace(strings.Join(Texts(findings), " "))
}
