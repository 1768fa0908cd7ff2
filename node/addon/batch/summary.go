package batch

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"caucus/ml"
	"caucus/node/api"
)

// summary counts the answers for the rows of a file.
type summary struct {
	Screen
	members []string          // whose votes have a column
	reasons map[string]string // why a member did not vote, the last time
	notes   []string
	keep    bool // the rows to check
	number  bool // the team predicts one
	hasSure bool // a column says how sure each answer is
	isLike  bool // the columns are those of a sample

	rows, clear int
	before      int            // more rows, from an earlier run that has not kept their votes
	guessed     int            // rows that are called clear, although it is not known how sure they are
	differ      int            // rows with another answer for anyone
	asked       int            // rows of this run
	silent      map[string]int // rows without a vote, by member
	doubts      []doubt
}

// A doubt is a row to check.
type doubt struct {
	sure  float64
	cells []string
}

// maxDoubts is how many rows to check are kept in memory.
const maxDoubts = 100_000

// add counts a row. It ends with the prediction, the agreement, and the votes. d is nil if its answer is clear.
func (s *summary) add(cells []string, d *api.Doubt) {
	s.rows++
	for i, vote := range cells[len(cells)-len(s.members):] {
		if vote == "" {
			s.silent[s.members[i]]++
		}
	}
	switch {
	case d == nil:
		s.clear++
	case s.keep:
		if s.doubts = append(s.doubts, doubt{d.Sure, cells}); len(s.doubts) > 2*maxDoubts {
			s.doubts = s.leastCertain()
		}
	}
}

// guessDoubt goes by the cells alone, for rows of an earlier run or of an older node. A label is clear if all votes
// against it have less than half of an equal share, and if it is sure, as far as a column says that.
func (s *summary) guessDoubt(cells []string) *api.Doubt {
	votes := cells[len(cells)-len(s.members):]
	voted := len(slices.DeleteFunc(slices.Clone(votes), func(vote string) bool { return vote == "" }))
	before := func(columns int) float64 { // the votes; 0 if nobody voted
		x, _ := parseNumber(cells[len(cells)-len(votes)-columns])
		return x
	}
	agreement := before(1)
	switch {
	case 2*voted <= len(votes) || s.number && agreement < api.CloseFrom || !s.number && 1-agreement >= 0.5/float64(voted):
		return &api.Doubt{Sure: agreement}
	case s.number:
	case !s.hasSure:
		s.guessed++
	case before(3) < api.SureFrom:
		return &api.Doubt{Sure: before(3)}
	}
	return nil
}

func (s *summary) leastCertain() []doubt {
	slices.SortStableFunc(s.doubts, func(x, y doubt) int { return cmp.Compare(x.sure, y.sure) })
	return s.doubts[:min(len(s.doubts), maxDoubts)]
}

// show says what came out.
func (s *summary) show() {
	if s.before > 0 {
		s.Say("The last run has answered %s.", countRows(s.before))
	}
	for _, name := range slices.Sorted(maps.Keys(s.reasons)) {
		if !slices.Contains(s.members, name) {
			s.Say("Note: %s came later. Its votes count, but have no column.", name)
		}
	}
	s.Say("%s: %s clear, %s to check.", countRows(s.rows), thousands(s.clear), thousands(s.rows-s.clear))
	s.showSure()
	if s.differ > 0 {
		s.Say("These answers are for rows like your own. For anyone's, the team says something else on %s of %s (--for anyone).", thousands(s.differ), countRows(s.asked))
	}
	for _, name := range s.members {
		if n := s.silent[name]; n > 0 {
			s.Say("%s did not vote on %s: %s", name, countRows(n), cmp.Or(s.reasons[name], "it was not here, or these rows are too different from its data"))
		}
	}
}

// showSure says where to find how sure the answers are.
func (s *summary) showSure() {
	switch {
	case s.isLike: // --sure is refused
	case s.hasSure && s.number:
		s.Say("The column %s says how far off each number is at most, in 9 of 10 cases.", api.OffColumn)
	case s.hasSure:
		s.Say("The column %s says how sure each answer is.", api.SureColumn)
	case s.guessed > 0:
		s.Say("For %s, clear only means that the votes agree. With --sure, it also means sure.", countRows(s.guessed))
	case s.clear < s.rows:
		s.Say("--sure adds a column that says how sure each answer is.")
	}
}

// hear counts the rows of a reply, and takes what it says about all of them.
func (s *summary) hear(reply api.ScoredTable, rows [][]string) {
	doubts := map[int]*api.Doubt{}
	for _, d := range reply.Doubts {
		doubts[d.Row] = &d
	}
	for i, cells := range rows {
		if reply.Doubts == nil {
			s.add(cells, s.guessDoubt(cells))
		} else {
			s.add(cells, doubts[i])
		}
	}
	s.differ, s.asked = s.differ+reply.Differ, s.asked+len(rows)
	for _, v := range reply.Votes {
		s.reasons[v.Name] = cmp.Or(v.Reason, s.reasons[v.Name])
	}
	for _, note := range reply.Notes {
		if (s.asked == len(rows) || len(s.notes) < 20) && !slices.Contains(s.notes, note) { // all of the first reply
			s.notes = append(s.notes, note)
		}
	}
}

// thousands writes 1200 as 1,200.
func thousands(n int) string { return ml.Thousands(strconv.Itoa(n)) }

func countRows(n int) string {
	if n == 1 {
		return "1 row"
	}
	return thousands(n) + " rows"
}
