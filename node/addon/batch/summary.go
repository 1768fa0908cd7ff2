package batch

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/note"
)

// summary collects the statistics that are printed at the end of a run.
type summary struct {
	columns     *columns
	keepsDoubts bool // --check
	notes       note.List
	reasons     map[string]string // each member's latest reason for not voting

	empty       int // rows without a prediction
	rows, clear int
	resumed     int            // rows that an earlier run wrote to the submission file (--like); not counted in rows
	guessed     int            // rows counted as certain only because the votes agree; their confidence is unknown
	differ      int            // rows whose prediction changes if this node's own vote gets no extra weight
	asked       int            // rows predicted in this run
	silent      map[string]int // for each member, the number of rows that it did not vote on
	doubts      []doubt
}

// newSummary returns a summary that starts with the notes on the input.
func newSummary(c *columns, notes note.List) *summary {
	return &summary{columns: c, notes: notes, reasons: map[string]string{}, silent: map[string]int{}}
}

// done returns the number of rows in the output.
func (s *summary) done() int { return s.resumed + s.rows }

// A doubt is an output row with an uncertain prediction, which the user should check.
type doubt struct {
	confidence float64
	cells      []string
}

// maxDoubts limits the uncertain rows that are kept for --check.
const maxDoubts = 100_000

// add counts an output row, which ends with the prediction, the agreement and the votes. d is nil unless the prediction
// is uncertain.
func (s *summary) add(cells []string, d *api.Doubt) {
	s.rows++
	if s.columns.prediction(cells) == "" {
		s.empty++
	}
	for i, vote := range s.columns.votes(cells) {
		if vote == "" {
			s.silent[s.columns.members[i]]++
		}
	}
	switch {
	case d == nil:
		s.clear++
	case s.keepsDoubts:
		s.doubts = append(s.doubts, doubt{d.Sure, cells})
		if len(s.doubts) > 2*maxDoubts {
			s.doubts = s.leastCertain()
		}
	}
}

// guessDoubt judges from its cells alone whether an output row is uncertain, and returns nil if it is not. That is
// needed for a resumed run without a journal. A label is certain if most members voted, the votes against it weigh less
// than half an average vote, and the confidence column, if any, is high.
func (s *summary) guessDoubt(cells []string) *api.Doubt {
	c := s.columns
	votes := c.votes(cells)
	voted := len(slices.DeleteFunc(slices.Clone(votes), func(vote string) bool { return vote == "" }))
	agreement, _ := table.ParseDecimal(c.agreement(cells)) // 0 if the cell is empty
	isContested := 1-agreement >= 0.5/float64(voted)
	if c.isRegression {
		isContested = agreement < api.MinClearAgreement
	}
	switch {
	case 2*voted <= len(votes) || isContested:
		return &api.Doubt{Sure: agreement}
	case c.isRegression:
		return nil
	case !c.hasConfidence:
		s.guessed++
		return nil
	}
	if confidence, _ := table.ParseDecimal(c.confidence(cells)); confidence < api.MinClearShare {
		return &api.Doubt{Sure: confidence}
	}
	return nil
}

func (s *summary) leastCertain() []doubt {
	slices.SortStableFunc(s.doubts, func(x, y doubt) int { return cmp.Compare(x.confidence, y.confidence) })
	return s.doubts[:min(len(s.doubts), maxDoubts)]
}

// checkPredicted returns ErrNoVotes if all rows of the input at path are left without a prediction.
func (s *summary) checkPredicted(path string) error {
	if s.empty < s.rows || s.resumed > 0 {
		return nil
	}
	return fmt.Errorf("%w on any row of %s", ErrNoVotes, path)
}

// show prints the summary. hasChosenFor means that the request or the node says whose rows these are.
func (s *summary) show(screen Screen, hasChosenFor bool) {
	if s.resumed > 0 {
		screen.Say("The last run predicted %s.", ml.CountRows(s.resumed))
	}
	if s.asked == 0 && s.done() > 0 {
		const text = "the output was already complete, so nothing was predicted. To use the current models, delete it."
		screen.Show(note.Notice(text))
	}
	if s.rows == 0 || s.asked == 0 && s.guessed > 0 { // the run that predicted them has reported their true confidence
		return
	}
	for _, name := range slices.Sorted(maps.Keys(s.reasons)) {
		if !slices.Contains(s.columns.members, name) {
			screen.Show(note.Hint("%s joined later. Its votes count, but have no column.", name))
		}
	}
	screen.Say("%s", s.counts())
	if s.empty > 0 {
		screen.Say("The latter include %s without a prediction.", ml.CountRows(s.empty))
	}
	s.showSure(screen)
	if s.differ > 0 && !hasChosenFor {
		const text = "the self weight changes %s of these %s predictions, which suits rows like your own"
		screen.Show(note.Hint(text, thousands(s.differ), thousands(s.asked)).WithFix(advice.ForAnyone))
	}
	for _, line := range s.silences() {
		screen.Say("%s", line)
	}
}

// silences says who did not vote on which rows. Members with the same count and reason share a line.
func (s *summary) silences() (lines []string) {
	var causes []string
	names := map[string][]string{}
	for _, name := range s.columns.members {
		if s.silent[name] == 0 {
			continue
		}
		reason := cmp.Or(s.reasons[name], "abstained or offline. To see why, predict one such row alone")
		cause := ml.CountRows(s.silent[name]) + ": " + reason
		if names[cause] == nil {
			causes = append(causes, cause)
		}
		names[cause] = append(names[cause], name)
	}
	for _, cause := range causes {
		lines = append(lines, fmt.Sprintf("%s did not vote on %s", phrase.NamesAnd(names[cause]), cause))
	}
	return lines
}

// counts does not call a regression confident: models that agree can all be far off.
func (s *summary) counts() string {
	rows := ml.CountRows(s.rows)
	doubtful := thousands(s.rows - s.clear)
	voters := 0
	for _, name := range s.columns.members {
		if s.silent[name] < s.rows {
			voters++
		}
	}
	switch {
	case !s.columns.isRegression:
		return fmt.Sprintf("%s: %s confident, %s with low confidence.", rows, thousands(s.clear), doubtful)
	case voters > 1 && s.clear > 0: // if all rows are doubtful, the cause need not be disagreement
		return fmt.Sprintf("%s: the models agree on %s; %s to check.", rows, thousands(s.clear), doubtful)
	}
	return fmt.Sprintf("%s: %s to check.", rows, doubtful)
}

// showSure says which column has the confidence, or that it is unknown.
func (s *summary) showSure(screen Screen) {
	switch {
	case s.columns.hasConfidence && s.columns.isRegression:
		screen.Show(note.Hint("the column %s has the half-width of each 90%% prediction interval", api.OffColumn))
	case s.columns.hasConfidence:
		screen.Show(note.Hint("the column %s has the probability of each predicted class", api.SureColumn))
	case s.guessed > 0:
		const text = "For %s, confident only means that the votes agree. With --sure, it also requires a high probability."
		screen.Say(text, ml.CountRows(s.guessed))
	}
}

// addReply counts the rows of a reply, and collects its notes and the members' reasons for not voting.
func (s *summary) addReply(r reply) {
	doubts := map[int]*api.Doubt{}
	for _, d := range r.Doubts {
		doubts[d.Row] = &d
	}
	for i, cells := range r.rows {
		if s.keepsDoubts && doubts[i] != nil {
			cells = r.fullRow(i)
		}
		s.add(cells, doubts[i])
	}
	s.differ += r.Differ
	s.asked += len(r.rows)
	for _, v := range r.Votes {
		if v.Outcome == api.Offline && strings.HasPrefix(v.Reason, "since ") {
			v.Reason = "it has been offline " + v.Reason
		}
		s.reasons[v.Name] = cmp.Or(v.Reason, s.reasons[v.Name])
	}
	if s.asked == len(r.rows) || len(s.notes) < 20 { // keep all notes of the first reply
		s.notes = s.notes.Merge(r.NoteList()...)
	}
}

// thousands writes 1200 as 1,200.
func thousands(n int) string { return ml.Thousands(strconv.Itoa(n)) }
