package api

import (
	"cmp"
	"slices"

	"caucus/internal/advice"
	"caucus/ml/metric"
	"caucus/node/note"
)

// Evaluation is the leaderboard: the scores of each member and of the ensemble. It is the reply of GET and POST /evaluate.
type Evaluation struct {
	About     string   `json:"about" description:"which rows were scored, as a sentence"`
	Verdict   string   `json:"verdict" description:"who is best, and whether the ensemble helps, as sentences; empty without teammates"`
	Target    string   `json:"target,omitempty" description:"name of the target column"`
	Rows      int      `json:"rows" description:"number of labelled rows"`
	Method    string   `json:"method" description:"the voting method of the ensemble: auto, majority, soft or learnt"`
	Joint     Score    `json:"joint" description:"scores of the ensemble"`
	Anyone    *Score   `json:"anyone,omitempty" description:"scores of the ensemble without self weight, if they differ"`
	Mean      *Score   `json:"mean,omitempty" description:"scores of the plain mean of the votes, if there are several"`
	Members   []Score  `json:"members" description:"scores of each member, sorted by name"`
	Always    Score    `json:"always" description:"scores of the baseline: always the most common class, or the mean"`
	Nobody    int      `json:"nobody" description:"number of rows that no member predicted correctly"`
	Classes   []string `json:"classes" description:"the classes, in the order of the confusion matrix"`
	Confusion [][]int  `json:"confusion" description:"the ensemble's confusion matrix, indexed by true class and then by predicted class"`
	Sure      []Sure   `json:"sure" description:"the ensemble's calibration curve"`
	Noted

	Metric metric.Metric `json:"metric,omitempty" enum:"auc,balanced_accuracy,accuracy,rmse,mae" description:"the metric that decides the ranks and the verdict"`

	Findings []EvaluationFinding `json:"findings,omitempty" description:"the verdict and notes in machine-readable form"`

	Advice []advice.Advice `json:"advice,omitempty" description:"the advice in verdict, and that on the unasked members, for clients that word it themselves"`

	ConfusionAnyone [][]int `json:"confusion_anyone,omitempty" description:"the confusion matrix without self weight, if it differs"`

	Unasked []string `json:"unasked,omitempty" description:"online members without a score, because this node has not sent them its rows"`
	File    string   `json:"file,omitempty" description:"the file with the rows that the unasked members did not get, if any"`

	Gains []Gain `json:"gains,omitempty" description:"what each member reports about its own rows, sorted by name; absent if nobody reports, and for a file"`

	Board *Board `json:"board,omitempty" description:"the leaderboard of this node's or a teammate's hidden test"`

	MinRows int `json:"least,omitempty" description:"for privacy, saved reports hide row counts below this; set by --groups"`

	Cells *Cells `json:"cells,omitempty" description:"the leaderboard as a table of text, ready to show"`

	Report string `json:"report,omitempty" description:"the printable HTML report, if an upload asks for it"`
}

// A Gain is a member's own report on whether the ensemble beats its model on its rows. Nobody verifies it.
type Gain struct {
	Name     string  `json:"name" description:"name of the member"`
	Verdict  string  `json:"verdict,omitempty" enum:"better,worse,unknown" description:"as in worth; absent, like the figures, if the member does not report"`
	Rows     int     `json:"rows,omitempty" description:"number of rows behind the two scores"`
	Alone    float64 `json:"alone" description:"accuracy of the member's model from 0 to 1, or its MAE, rounded to two digits"`
	Together float64 `json:"together" description:"the same score for the ensemble at that member's node"`
	Number   bool    `json:"number,omitempty" description:"regression: the two scores are MAE"`
	Offline  bool    `json:"offline,omitempty" description:"the member has not answered; its figures, if any, are those that it last reported"`
	Tested
}

// Cells is the leaderboard as plain text. The terminal, the web UI and Python only choose columns and lay them out.
type Cells struct {
	Columns []CellColumn `json:"columns" description:"the columns in order; the first has the main score, accuracy or MAE"`
	Lines   []CellLine   `json:"lines" description:"the rows in order"`
	Remarks []string     `json:"remarks,omitempty" description:"sentences about members, to show below the table"`

	Gains [][]string `json:"gains,omitempty" description:"a second table: the headings, and then one row for each of gains"`
}

// A CellColumn is a column of the leaderboard. The first one has the main score: the accuracy or the mean error.
type CellColumn struct {
	Title    string `json:"title" description:"stable key of the column in lines[].text, such as right (accuracy), likely (95% CI) or usually off by (MAE)"`
	Label    string `json:"label" description:"heading to display, such as accuracy, 95% CI or MAE; may change"`
	Optional bool   `json:"optional,omitempty" description:"hidden by default"`
}

// A CellLine is a line of the leaderboard.
type CellLine struct {
	Kind     string            `json:"kind" enum:"joint,anyone,member,baseline" description:"joint: the ensemble; anyone: the same without self weight; baseline: the plain mean, or a constant"`
	Name     string            `json:"name" description:"the member's name, or a stable identifier such as together"`
	Label    string            `json:"label" description:"name to display, such as ensemble or baseline (always setosa); may change"`
	Model    string            `json:"model,omitempty" description:"a member's model type"`
	Text     map[string]string `json:"text" description:"the cells by column title, as plain text; empty cells are left out"`
	Bar      [3]float64        `json:"bar" description:"the score and both ends of its 95% CI, scaled from 0 to 1 for a bar chart"`
	Optional bool              `json:"optional,omitempty" description:"hidden by default, because its score nearly equals the ensemble's"`

	Dot *Dot `json:"dot,omitempty" description:"the score in the metric that decides, if the line has one"`
}

// A Dot is a score for a plot.
type Dot struct {
	Score        float64   `json:"score" description:"the score"`
	Text         string    `json:"text" description:"the same for display"`
	Interval     []float64 `json:"interval,omitempty" description:"its 95% CI; absent for a baseline, and on too few rows"`
	IntervalText string    `json:"interval_text,omitempty" description:"the same for display"`
}

// The values of CellLine.Kind.
const (
	LineJoint    = "joint"
	LineAnyone   = "anyone" // the ensemble without self weight
	LineMember   = "member"
	LineBaseline = "baseline" // the plain mean of the votes, or the best constant prediction
)

// An EvaluationFinding is one statement about an Evaluation, such as who is best. Programs should use Code and Values: Text may
// change.
type EvaluationFinding struct {
	Code   string         `json:"code" description:"stable identifier, such as best_member, team_is_best or leak"`
	Values map[string]any `json:"values,omitempty" description:"the names and numbers in the text; a finding about a member has its name under member"`
	Text   string         `json:"text" description:"the finding as a sentence; its wording may change"`

	Severity string `json:"severity,omitempty" enum:"warning,hint" description:"as in note_details"`
}

// Score holds the metrics of a member, an ensemble or a baseline.
type Score struct {
	Name     string   `json:"name" description:"name of the member, ensemble or baseline"`
	Correct  int      `json:"correct" description:"number of rows predicted correctly"`
	Counted  int      `json:"counted" description:"number of rows scored"`
	Accuracy float64  `json:"accuracy" description:"accuracy from 0 to 1; for regression, see number"`
	Low      float64  `json:"low" description:"lower end of the accuracy's 95% CI"`
	High     float64  `json:"high" description:"upper end of the accuracy's 95% CI"`
	Trained  int      `json:"trained,omitempty" description:"number of the rows that were in its training data"`
	Without  *float64 `json:"without,omitempty" description:"accuracy of the ensemble without this member"`

	// These fields are set only for members.
	Model  string  `json:"model,omitempty" description:"a member's model type"`
	Rank   int     `json:"rank,omitempty" description:"a member's rank; 1 is the best; absent if it cannot be compared with the others"`
	Counts float64 `json:"counts,omitempty" description:"a member's mean weight over the rows, from 0 to 1"`
	Note   string  `json:"note,omitempty" description:"a remark about a member, such as why it has no score"`
	Origin string  `json:"origin,omitempty" enum:"new_row,held_out,reported,confirmed,shared_row,other_rows,group_mean,stand_in,learnt,knows_part,unchecked,other_columns,too_good,refuted,random_folds" description:"how most of a member's predictions relate to its training data. new_row: a row in neither table. held_out: out-of-fold. reported: out-of-fold according to its owner. confirmed: reported, and confirmed on new rows. shared_row: out-of-fold, on a row that two different tables share. other_rows: trained on another table. group_mean: predicted for a centroid. stand_in: substituted by another model. learnt: trained on the row. knows_part: trained on some of the rows. unchecked: unknown training data. other_columns: needs a column that differs here. too_good: suspected leakage. refuted: much worse on new rows. random_folds: out-of-fold, but the rows are in time order and the folds random"`

	Offline bool `json:"offline,omitempty" description:"the member cannot vote now; its scores, if any, are earlier ones on the same rows"`

	AtMost *UpperBound `json:"at_most,omitempty" description:"if a member has no score: that on the rows that it may have been trained on"`

	CountsAnyone *float64 `json:"counts_anyone,omitempty" description:"a member's mean weight without self weight, if it differs"`

	AUC      *float64  `json:"auc,omitempty" description:"ROC AUC; with more than two classes, the one-vs-rest macro average, without classes of under 5 rows"`
	AUCRange []float64 `json:"auc_range,omitempty" description:"95% CI of the AUC; only with two classes"`
	LogLoss  *float64  `json:"log_loss,omitempty" description:"log loss of the probabilities"`
	Balanced *float64  `json:"balanced_accuracy,omitempty" description:"mean recall of the classes; only if it is the deciding metric"`

	Number *NumberScore `json:"number,omitempty" description:"regression metrics, which replace the accuracy"`

	Intervals map[metric.Metric][]float64 `json:"-"` // the 95% CI of the deciding metric, for CellLine.Dot
}

// Of returns the score in one metric. ok is false if that was not measured.
func (s Score) Of(m metric.Metric) (score float64, ok bool) {
	switch {
	case s.Counted == 0:
	case m == metric.AUC && s.AUC != nil:
		return *s.AUC, true
	case m == metric.BalancedAccuracy && s.Balanced != nil:
		return *s.Balanced, true
	case m == metric.Accuracy && s.Number == nil:
		return s.Accuracy, true
	case m == metric.RMSE && s.Number != nil:
		return s.Number.RMSE, true
	case m == metric.MAE && s.Number != nil:
		return s.Number.Error, true
	}
	return 0, false
}

// NumberScore holds regression metrics. All but R2 are in the unit of the target column.
type NumberScore struct {
	Error   float64  `json:"error" description:"mean absolute error (MAE)"`
	Low     float64  `json:"low" description:"lower end of the MAE's 95% CI"`
	High    float64  `json:"high" description:"upper end of the MAE's 95% CI"`
	RMSE    float64  `json:"rmse" description:"root mean squared error"`
	R2      float64  `json:"r2" description:"R²: 1 is perfect, 0 is as good as predicting the mean"`
	Without *float64 `json:"without,omitempty" description:"MAE of the ensemble without this member"`
}

// Sure is one bin of the calibration curve: rows on which the ensemble was about equally confident.
type Sure struct {
	Share    float64 `json:"share" description:"mean probability of the predicted class in this bin"`
	Accuracy float64 `json:"accuracy" description:"accuracy of the ensemble in this bin"`
	Rows     int     `json:"rows" description:"number of rows in this bin"`
}

// Ranking returns the members, the best first, and at the end those that have no rank.
func (e Evaluation) Ranking() []Score {
	rank := func(s Score) int { return cmp.Or(s.Rank, len(e.Members)+1) }
	return slices.SortedStableFunc(slices.Values(e.Members), func(a, b Score) int { return rank(a) - rank(b) })
}

// HasTeam is false if exactly one member was measured, so that the ensemble's score just repeats that member's.
func (e Evaluation) HasTeam() bool {
	return len(slices.DeleteFunc(slices.Clone(e.Members), func(s Score) bool { return s.Counted == 0 || s.Offline })) != 1
}

// Count formats a row count. For privacy, one below MinRows becomes "fewer than N", except 0, which exposes no row.
func (e Evaluation) Count(rows int) string {
	return note.Few(rows, e.MinRows)
}
