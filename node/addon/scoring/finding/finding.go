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
	OnTable     = Kind{"on_table", `Measured on {{if lt .rows .of}}{{count .rows}} of your {{rows .of ""}}{{else}}your {{rows .rows ""}}{{end}}.`}
	OnLabelled  = Kind{"on_labelled", `Measured on your {{rows .rows "labelled "}}.`}
	OnTest      = Kind{"on_test", `Measured on {{rows .rows ""}} of your test.`}
	OnBoth      = Kind{"on_both", `Measured on {{rows .rows ""}} of your table and your labelled ones.`}
	OnFile      = Kind{"on_file", `Measured on {{if lt .rows .of}}{{count .rows}} of {{end}}the {{rows .of ""}} of your file.`}
	AllUnseen   = Kind{"all_unseen", "No model had seen the row that it answered."}
	NoRows      = Kind{"no_rows", "This node has no rows with their answers. Measure with a file that has some."}
	WrongColumn = Kind{"wrong_column", "The models don't know most of these answers: is this the right column?"}
	Nothing     = Kind{"nothing_measured", "Nothing was measured."}
	OneAnswer   = Kind{"one_answer", "All these rows have the same answer, so they prove little."}
	Best        = Kind{"best_member", "{{.member}} is the best member."}
	NoBest      = Kind{"no_best_member", "These rows cannot tell which member is best."}
	TeamIsBest  = Kind{"team_is_best", "Together you are better than each alone."}
	AloneIsBest = Kind{"alone_is_best", "{{.member}} alone is better than all together."}
	ChooseFor   = Kind{"choose_for", `With votes weighted for {{if eq .for "me"}}your own{{else}}anyone's{{end}} rows (--for {{.for}}), the ensemble has ` +
		"{{if .number}}an MAE of {{off .score}}{{else}}an accuracy of {{percent .score}}{{end}} here."}
	PartOfTeam = Kind{"part_of_team", `"Together" has only {{.members}} of the {{.of}} members.`}
)

// Notes that qualify the table of the members' scores as a whole.
var (
	RareLabel = Kind{"rare_label", `{{.label}} is rare: {{with .without}}without {{.}}, {{end}}the joint answer found {{few .found .least}} of the {{.rows}} measured rows that have it, with ` +
		`{{few .false_alarms .least}} false alarm{{if or (ne .false_alarms 1) (gt .least 1)}}s{{end}}` +
		`{{if .anyone}}. The answer for anyone found {{few .found_anyone .least}} (false alarms: {{few .false_alarms_anyone .least}}){{end}}` +
		`{{if .without}}. Real answers have all votes, and may find more or fewer{{end}}`}
	TooRare       = Kind{"too_rare", "{{.label}} is rare: fewer than {{.least}} rows have it, so they get no figures"}
	Twins         = Kind{"twins", "to {{.member}}, most rows look the same as others. So it may look a little too good"}
	NoNumber      = Kind{"no_number", "the right answer of {{.rows}} rows is no number"}
	UnknownAnswer = Kind{"unknown_answer", `no model knows the right answer of {{.rows}} rows, such as {{printf "%.40s" .example}}`}
	HeldTogether  = Kind{"held_together", "copies of a row, and the rows of one person, were held out together. A plain cross-validation would give too much"}
	FarAhead      = Kind{"far_ahead", "{{.member}} is far ahead, and Caucus has found no leak. Does it use another model that has learnt from these rows? If not, all is well"}
	LaterDates    = Kind{"later_dates", `these rows were held out at random. For later dates ({{printf "%.40s" .column}}), {{.member}} is ` +
		`{{if .error}}usually off by {{off .error}}{{else}}right in {{percent .accuracy}} of the rows{{end}}`}
	MissingVotes = Kind{"missing_votes", "not everybody voted on all rows: {{.who}}"}
	RowsSent     = Kind{"rows_sent", "the rows went to the members, without their answers"}
)

// Notes on one member, printed after the member's name.
var (
	Offline  = Kind{"offline", "offline"}
	Fitting  = Kind{"fitting", "not measured yet: it is still testing its model on its own rows"}
	NotAsked = Kind{"not_asked", "not measured: has other rows than you, and has lent {{if .answers}}only answers{{else}}no copy{{end}}" +
		"{{if .swapped}}. Its labels seem swapped, so it has no weight{{end}}"}
	MissedTest  = Kind{"missed_test", "not measured: it is away, and has not been asked about the test as it is now"}
	NoAnswer    = Kind{"no_answer", "no answer to any row"}
	Untestable  = Kind{"untestable", "cannot be tested on rows that it has learnt from"}
	ByCopy      = Kind{"by_copy", "{{if .answers}}its lent answers voted. If its model{{else}}a copy of its model voted. If that{{end}} has learnt from these rows, it looks too good here"}
	OtherRows   = Kind{"other_rows", "has another table. If that has some of your rows in another form, it looks too good here"}
	FewInCommon = Kind{"few_in_common", "no rank: of this large table, only a few rows were held out both there and here. " + newRows}
	Reported    = Kind{"reported", "held-out votes as reported by its owner. They earn no extra weight until new rows confirm them"}
	KnowsPart   = Kind{"knows_part", "has learnt from some of these rows, with other columns or digits. " + newRows}
	LacksColumn = Kind{"lacks_column", `not measured: may rely on {{printf "%.40s" .column}}, which your rows lack. ` + newRows}
	OtherValues = Kind{"other_values", `not measured: has your rows, with other values in {{printf "%.40s" .column}}. ` + newRows}
	TooGood     = Kind{"too_good", "too good to be true, and may know the answers of these rows. " + newRows}
	Leak        = Kind{"leak", "no rank: {{if .frozen}}its model is frozen, so it cannot be tested on rows that it has learnt from" +
		"{{else}}one of its columns gives away the answers of its own rows{{end}}." +
		"{{if .silenced}} Its vote has hardly any weight.{{end}} {{if .measured}}Its weight comes from new rows{{else}}" + newRows + "{{end}}"}
	Swapped = Kind{"swapped", "its labels seem swapped, compared with these rows: its AUC is far below 0.5"}
	Refuted = Kind{"refuted", "much worse on new rows than on your table, so only new rows measure it"}
)

const newRows = "To settle this, measure with a file of 50 or more new rows"

// Findings that compare the team with this node's model, on this node's rows.
var (
	NoTable     = Kind{"no_table", notMeasured + "this node has none. Give it your training table (--data), or 20 labelled rows."}
	FewRows     = Kind{"few_rows", notMeasured + "there are too few to tell. It takes 20 rows with their answers."}
	Problem     = Kind{"problem", notMeasured + "{{.problem}}."}
	Unanswered  = Kind{"unanswered", notMeasured + "no teammate has answered. This node tries again."}
	OtherLabels = Kind{"other_labels", notMeasured + "your teammates seem to mean something else by their labels."}
	SameRows    = Kind{"same_rows", notMeasured + "your teammates have learnt from the same ones, and not all can be tested on those."}
	FewVotes    = Kind{"few_votes", notMeasured + "your teammates answer only few rows, as language models do."}
	NoGroups    = Kind{"no_groups", notMeasured + "without centroids (--groups 0), that needs lent models of your teammates."}
	AllAbstain  = Kind{"all_abstain", notMeasured + "your teammates abstain on all of them."}
	NoTeammate  = Kind{"no_teammate", notMeasured + "no teammate votes just now."}
	OneLabel    = Kind{"one_label", "Your rows have only one label, so they cannot show what the team is worth."}
	Figures     = Kind{"figures", "On your own rows: {{if .number}}off by {{off .alone}} alone, by {{off .team}}{{else}}{{percent .alone}} right alone, {{percent .team}}{{end}} " +
		"together{{if .anyone}}, if your own vote gets no extra weight{{end}}."}
	Better     = Kind{"better", "The team does better on your rows than your model alone."}
	Worse      = Kind{"worse", "The team does worse on your rows than your model alone{{with .way}}: its numbers for {{$.target}} are {{.}} than yours{{end}}."}
	CannotTell = Kind{"cannot_tell", "Caucus cannot tell yet whether the team does better on your rows than your model alone." +
		"{{if .on_means}} Lent models (--lend) or labelled rows would help.{{end}}"}
	AskToLend = Kind{"ask_to_lend", "Ask your teammates to lend their models (--lend). Otherwise your node cannot validate them " +
		"on your rows, and their votes may increase your error."}
	Choice = Kind{"choice", "Predictions depend on where the inputs come from: your own population (--for me), or any (--for anyone)."}
)

const notMeasured = "The team is not measured on your own rows: "

// Findings that explain the members' weights.
var (
	Untaught    = Kind{"untaught", similar + "{{with .labelled}}: the models were trained on your {{.}} labelled rows, or cannot answer them{{end}}"}
	NobodyRight = Kind{"nobody_right", "No model is right on any labelled row: are these the right answers?"}
	EqualTrust  = Kind{"equal_trust", similar + ", and no model is much better than the others on " + taught}
	ByHelp      = Kind{"by_help", "a member has more weight if its votes helped the team on " + taught}
	MostTrusted = Kind{"most_trusted", "{{.member}} did best on " + taught}
)

const (
	similar = "whoever knows rows like yours has more weight"
	taught  = "{{if .shared}}the rows whose answers this node knows{{else if eq .rows 1}}your labelled row{{else}}your {{.rows}} labelled rows{{end}}"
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
