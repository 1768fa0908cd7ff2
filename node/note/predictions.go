package note

// Notes on votes that a prediction lacks. They omit the team's address, which guests must not learn.
var (
	NotJoined = warning("not_joined", "this node has NOT joined the team of its join link, so "+
		`{{if .alone}}it predicts alone{{else}}votes of that team may be missing{{end}}. "caucus members" says why`).public()
	WeightsPending = warning("weights_pending", "the vote weights are not ready, so these predictions may change: "+
		"cross-validation or evaluation is still running. Predict again later").public()
	MembersOffline = warning("members_offline",
		`{{names .members}} {{ifOne .members "is offline, so its vote is" "are offline, so their votes are"}} missing`).public()
	Busy = warning("busy",
		"too busy to vote: {{names .members}}. Try again later, or send the password to wait in line").public()
	ServerBusy = warning("server_busy",
		"the model server of {{names .members}} was too busy for some rows. Try again later").public()
	Slow = warning("slow",
		"skipped as slow: {{names .members}}. To wait for every vote, use wait=all or a timeout").public()
	Abstained = warning("abstained",
		`{{.member}} did not vote on every row`+lostVotes+`: {{printf "%.200s" .reason}}`).public()
	NotLent = warning("not_lent", `{{names .members}} {{ifOne .members "has" "have"}} lent no prediction for `+
		`{{if .some}}some of {{end}}these rows`+lostVotes+`{{with .cause}}. {{.}}{{end}}`).public()
	MatchedByID = warning("matched_by_id", "lent predictions of {{names .members}} were matched only by {{.column}}, "+
		"since your feature values differ. They are for the original rows, and ignore your edits").public()
)

const lostVotes = "{{if .scored}}, so these predictions lack votes that the leaderboard's ensemble has" +
	"{{else}}, so votes are missing there{{end}}"

// Notes on the input rows.
var (
	MissingFeatures = warning("missing_features", `{{with .members}}{{ifOne . "the model" "the models"}} of {{names .}} `+
		`{{ifOne . "needs" "need"}}{{else}}your model needs{{end}} {{list .features}}, which {{ifOne .features "is" "are"}} missing`+
		"{{if .empty}} or unusable in most or all rows{{end}}{{if .key}}. Predictions can be much worse than the validation score{{end}}"+
		`{{with .typo}}. Is {{printf "%.100q" .}} a typo?{{end}}`).public()
	UnusedColumns = warning("unused_columns", "no model receives these columns: {{list .columns}}").public()
	OneHot        = warning("one_hot", `one-hot columns such as {{printf "%.100q" .column}} were decoded. `+
		"Better send the original column: a dropped category counts as missing, and vote weights and explanations differ").public()
	MarkersAreMissing = warning("markers_are_missing", "cells such as NA in {{list .columns}} go to {{list .members}} "+
		"as missing values. If they are categories, the server's node needs its training table").public()
	Extrapolation = warning("extrapolation", "{{.column}} {{.value}} is outside the training range of {{.member}}, "+
		"which has the most weight. This extrapolation may be far off").public()
	AfterTraining = warning("after_training",
		"the date is after the training period of {{.member}}, whose error grows with time").public()
	IgnoredThreshold = warning("threshold_ignored", "threshold is ignored: {{.reason}}").public()
)

// Notes on how far a prediction can be trusted.
var (
	MissesRareClass = warning("misses_rare_class", "even a confident prediction can miss a rare class: {{.recalls}}").public()
	NoSelfWeight    = hint("no_self_weight",
		"this prediction has no self weight: the ensemble has not been evaluated on your rows yet").public()
	NoInterval = warning("no_interval", "there is no prediction interval{{if .pending}} yet, since cross-validation is still running"+
		"{{else}}, since the error has not been measured. That needs {{.least}} labelled rows that no model was trained on{{end}}").public()
	AssumedProbability = warning("assumed_probability",
		"no vote has probabilities, so the confidence assumes that each model is 80% accurate").public()
	OtherTable = warning("other_table", "your training table differs from that of {{names .members}}, so a better model gets no more weight. "+
		"{{if .ids}}Your ids mean other rows, or you have too few in common: a join needs about 100, and 80% of each table"+
		"{{else}}In a competition, all should train on the same rows{{end}}").public()
)
