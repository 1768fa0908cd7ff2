package split

import (
	"slices"
	"time"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// A State is what the owner of a hidden test saves about its competitions: the tests, and which rows members were given. Only
// Change and WithTest make a new one. Each test's scores are in a separate file, since they change while the node runs.
type State struct {
	Tables  []*record // cell hashes of each table that members were given rows of, the most recent last
	Dropped []string  // the columns that --drop has kept from members
	Agreed  []string  // identifies each file that the user has agreed to give to members; see Source.Terms
	Tests   []SavedTest
	Copies  []string // the code of each ExportConfirmation that the user has agreed to

	File, Sheet string   // where the table is that was last handed out
	Columns     []string // the columns that members got of it; nil if unknown

	HandsOut bool
	Digest   string // hash of the training table that was last offered to members
	Offers   int32  // version number of that table; incremented whenever Digest changes
	Sent     int32  // the latest version of the table that any member has downloaded

	// Provisional has the Source.Terms of a table whose test was drawn at each start, so that Tables may lack some of its
	// rows. The next Change completes the test, and clears this.
	Provisional string

	checksum string // checksum of the file that the state was loaded from
}

// A SavedTest is the saved description of a hidden test that has a leaderboard.
type SavedTest struct {
	Key      uint64 // identifies the test; 0 if only its Board is known
	Board    string // name of the file with the scores
	Source   string // name of the file that the test's rows came from
	Target   string
	IsNumber bool
	Rows     int
	Began    time.Time
	Note     string // warning shown with the leaderboard

	// The following fields are set only for a separate test file.
	Cells       *record
	Answer      string // the name of the column with the labels, in Cells
	AnswersLeft bool   // the test's owner has agreed to give members the test's rows, including their labels
}

// IsEmpty reports whether the node has never had a hidden test, given a training table to members, or agreed to an
// ExportConfirmation.
func (s State) IsEmpty() bool {
	return s.Tables == nil && s.Tests == nil && s.Copies == nil && !s.HandsOut
}

// wasSent reports whether a member has fetched the row with its label.
func (s State) wasSent(r row) bool { return r.Offer > 0 && r.Offer <= s.Sent }

// isKeptBack reports whether members must not learn the row's label.
func (s State) isKeptBack(r row) bool { return r.Side != handedOut && !s.wasSent(r) }

func (s *State) addDropped(columns []string) {
	for _, name := range columns {
		if name != "" && ml.FindName(s.Dropped, name) < 0 {
			s.Dropped = append(s.Dropped, name)
		}
	}
}

// MarkTrainedOn records that this node's own model is trained on all rows of the table that has these columns.
func (s *State) MarkTrainedOn(columns []string) {
	for i, table := range s.Tables {
		if rowmatch.SharesNames(columns, table.Names) {
			s.Tables[i] = table.edited(func(r *row) { r.IsLearnt = r.IsLearnt || !r.IsAbsent })
		}
	}
}

// AddTable records a table of which members have received all rows but the hidden ones. cells has the hashes by column
// and row.
func (s *State) AddTable(names []string, cells [][]uint32, isHidden []bool) {
	now := &record{Names: names, Cells: cells, Rows: make([]row, len(isHidden))}
	m := s.takeTable(now)
	m.FindRows("", nil)
	r := m.merged()
	r.endContest()
	for i, id := range now.keys() {
		r.Rows[i].ID = id
		if isHidden[i] {
			r.Rows[i].Side = hidden
			r.Drawn = append(r.Drawn, id)
		} else {
			r.Rows[i].Side = handedOut
			r.Rows[i].Offer = 1
		}
	}
	s.Tables = append(s.Tables, r)
	s.Offers = 1
	s.Sent = 1
}

// takeTable finds the saved earlier version of a table, and removes it from s.Tables. It returns a matching of the two
// versions, with no rows paired yet. An empty table stands in if there is no earlier version.
func (s *State) takeTable(now *record) *matching {
	for i, old := range slices.Backward(s.Tables) {
		if m := newMatching(old, now); m.IsRelated() {
			s.Tables = slices.Delete(s.Tables, i, i+1)
			return m
		}
	}
	return newMatching(&record{}, now)
}
