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
	"caucus/node/api"
	"caucus/node/note"
)

// summary collects the statistics that are printed at the end of a run.
type summary struct {
	*File                     // the settings of the run
	members []string          // members that have a vote column
	reasons map[string]string // each member's latest reason for not voting
	notes   note.List
	number  bool // the team predicts a number

	hasChosenFor bool // the request or the node says whose rows these are

	empty       int // rows without a prediction
	rows, clear int
	resumed     int            // rows that an earlier run wrote to the submission file (--like); not counted in rows
	guessed     int            // rows counted as certain only because the votes agree; their confidence is unknown
	differ      int            // rows whose prediction changes if this node's own vote gets no extra weight
	asked       int            // rows predicted in this run
	silent      map[string]int // for each member, the number of rows that it did not vote on
	doubts      []doubt
}

func newSummary(f *File, card api.Card) summary {
	return summary{File: f, number: card.Number != nil, reasons: map[string]string{}, silent: map[string]int{}}
}

// A doubt is an output row with an uncertain prediction, which the user should check.
type doubt struct {
	confidence float64
	cells      []string
}

// maxDoubts limits the uncertain rows that are kept for --check.
const maxDoubts = 100_000

// add counts an output row, which ends with the prediction, the agreement and the votes. d is nil unless the prediction is
// uncertain.
func (s *summary) add(cells []string, d *api.Doubt) {
	s.rows++
	if cells[len(cells)-len(s.members)-2] == "" {
		s.empty++
	}
	for i, vote := range cells[len(cells)-len(s.members):] {
		if vote == "" {
			s.silent[s.members[i]]++
		}
	}
	switch {
	case d == nil:
		s.clear++
	case s.Check:
		if s.doubts = append(s.doubts, doubt{d.Sure, cells}); len(s.doubts) > 2*maxDoubts {
			s.doubts = s.leastCertain()
		}
	}
}

// guessDoubt judges from its cells alone whether an output row is uncertain, and returns nil if it is not. That is needed for
// a resumed run without a journal. A label is certain if most members voted, the votes against it weigh less than half an
// average vote, and the confidence column, if any, is high.
func (s *summary) guessDoubt(cells []string) *api.Doubt {
	votes := cells[len(cells)-len(s.members):]
	voted := len(slices.DeleteFunc(slices.Clone(votes), func(vote string) bool { return vote == "" }))
	before := func(columns int) float64 { // reads the number this many columns left of the votes; 0 if empty
		x, _ := parseNumber(cells[len(cells)-len(votes)-columns])
		return x
	}
	agreement := before(1)
	switch {
	case 2*voted <= len(votes) || s.number && agreement < api.MinClearAgreement || !s.number && 1-agreement >= 0.5/float64(voted):
		return &api.Doubt{Sure: agreement}
	case s.number:
	case !s.Sure:
		s.guessed++
	case before(3) < api.MinClearShare:
		return &api.Doubt{Sure: before(3)}
	}
	return nil
}

func (s *summary) leastCertain() []doubt {
	slices.SortStableFunc(s.doubts, func(x, y doubt) int { return cmp.Compare(x.confidence, y.confidence) })
	return s.doubts[:min(len(s.doubts), maxDoubts)]
}

// checkPredicted returns ErrNoVotes if all rows are left without a prediction.
func (s *summary) checkPredicted() error {
	if s.empty < s.rows || s.resumed > 0 {
		return nil
	}
	return fmt.Errorf("%w on any row of %s", ErrNoVotes, s.Data)
}

func (s *summary) show() {
	if s.resumed > 0 {
		s.Say("The last run predicted %s.", ml.CountRows(s.resumed))
	}
	if s.asked == 0 && s.rows+s.resumed > 0 {
		s.Show(note.Notice("the output was already complete, so nothing was predicted. To use the current models, delete it."))
	}
	if s.rows == 0 || s.asked == 0 && s.guessed > 0 { // the run that predicted them has reported their true confidence
		return
	}
	for _, name := range slices.Sorted(maps.Keys(s.reasons)) {
		if !slices.Contains(s.members, name) {
			s.Show(note.Hint("%s joined later. Its votes count, but have no column.", name))
		}
	}
	s.Say("%s", s.counts())
	if s.empty > 0 {
		s.Say("The latter include %s without a prediction.", ml.CountRows(s.empty))
	}
	s.showSure()
	if s.differ > 0 && !s.hasChosenFor {
		const text = "the self weight changes %s of these %s predictions, which suits rows like your own"
		s.Show(note.Hint(text, thousands(s.differ), thousands(s.asked)).WithFix(advice.ForAnyone))
	}
	for _, line := range s.silences() {
		s.Say("%s", line)
	}
}

// silences says who did not vote on which rows. Members with the same count and reason share a line.
func (s *summary) silences() (lines []string) {
	var causes []string
	names := map[string][]string{}
	for _, name := range s.members {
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
	for _, name := range s.members {
		if s.silent[name] < s.rows {
			voters++
		}
	}
	switch {
	case !s.number:
		return fmt.Sprintf("%s: %s confident, %s with low confidence.", rows, thousands(s.clear), doubtful)
	case voters > 1 && s.clear > 0: // if all rows are doubtful, the cause need not be disagreement
		return fmt.Sprintf("%s: the models agree on %s; %s to check.", rows, thousands(s.clear), doubtful)
	}
	return fmt.Sprintf("%s: %s to check.", rows, doubtful)
}

// showSure says which column has the confidence, or that it is unknown.
func (s *summary) showSure() {
	switch {
	case s.Like != "": // --sure cannot be combined with --like
	case s.Sure && s.number:
		s.Show(note.Hint("the column %s has the half-width of each 90%% prediction interval", api.OffColumn))
	case s.Sure:
		s.Show(note.Hint("the column %s has the probability of each predicted class", api.SureColumn))
	case s.guessed > 0:
		s.Say("For %s, confident only means that the votes agree. With --sure, it also requires a high probability.", ml.CountRows(s.guessed))
	}
}

// addReply counts the rows of a reply, and collects its notes and the members' reasons for not voting.
func (s *summary) addReply(reply api.ScoredTable, rows [][]string) {
	doubts := map[int]*api.Doubt{}
	for _, d := range reply.Doubts {
		doubts[d.Row] = &d
	}
	for i, cells := range rows {
		s.add(cells, doubts[i])
	}
	s.differ, s.asked = s.differ+reply.Differ, s.asked+len(rows)
	for _, v := range reply.Votes {
		if v.Outcome == api.Offline && strings.HasPrefix(v.Reason, "since ") {
			v.Reason = "it has been offline " + v.Reason
		}
		s.reasons[v.Name] = cmp.Or(v.Reason, s.reasons[v.Name])
	}
	if s.asked == len(rows) || len(s.notes) < 20 { // keep all notes of the first reply
		s.notes = s.notes.Merge(reply.NoteList()...)
	}
}

// thousands writes 1200 as 1,200.
func thousands(n int) string { return ml.Thousands(strconv.Itoa(n)) }
