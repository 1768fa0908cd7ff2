//go:build full || simulate

package scenarios

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/tests/simulation/laptop"
)

// A contestModel is what a person believes about the rows that she has handed out, and about the scores of her class.
type contestModel struct {
	hasUsed      map[string]bool // the files that her node has had
	hasKeptATest bool            // perhaps; then teammates do not get her labelled rows
	hasHandedOut map[string]bool // the files of which she has handed out a part
	hasAgreed    bool            // she has said yes to some question

	hasLeft       map[string]bool // what was handed out, keyed by a row's size value or by secretColumns
	isKeptBack    map[string]bool // what was withheld, with the same keys
	hiddenNow     []string        // the sizes of the rows that her node hides now, sorted
	hiddenAnswers []string
	isUnwatched   bool // rows may have left that hasLeft lacks

	board []string        // the members that had a score for hiddenNow; nil after she has changed her team
	marks map[string]bool // all that she was ever shown: the number of a test and a member

	files   string               // the names of her table and her test file
	table   string               // what she handed out last
	test    string               // the columns of the test, and its file
	figures map[string]api.Entry // by name: the scores on that test of the members who have not started again since a calm
	answers map[string]string    // of the hidden rows, by size
	ages    map[string]string    // likewise
	edited  int                  // hidden rows that were corrected, deleted or restored since figures was set
	rows    int                  // the size of the test at that time
}

// agree notes that she has read what would leave, and said yes.
func (c *contestModel) agree() { c.hasAgreed, c.isKeptBack, c.board, c.figures = true, nil, nil, nil }

// loseTrack notes that the node may have handed out a table at which the model could not look.
func (c *contestModel) loseTrack() { c.isUnwatched, c.table, c.test, c.figures = true, "", "", nil }

// checkHandedOut takes the table that a node hands out now, as a student would, and holds it against the model.
func (s *scenario) checkHandedOut(p *person) {
	c := &p.contest
	c.hasUsed = with(c.hasUsed, fileName(p.settings["data"]))
	if c.hiddenAnswers = nil; p.settings["test"] != "" {
		c.hasUsed = with(c.hasUsed, "own")
	}
	if !p.settings.isOn("hand-out") {
		if fileName(p.settings["test"]) == "c" { // her own model is trained on the rows of the other tests
			for _, r := range s.file(p, "c").rows {
				c.hiddenAnswers = append(c.hiddenAnswers, r.answer)
			}
		}
		return
	}
	c.hasHandedOut = with(c.hasHandedOut, fileName(p.settings["data"]))
	text, ok := s.take(p)
	files := p.settings["data"] + " " + p.settings["test"]
	if !ok && files != c.files { // another test starts with an empty leaderboard
		c.board = nil
	}
	if c.files = files; !ok {
		return
	}
	var hidden []string
	answers, ages := map[string]string{}, map[string]string{}
	note := func(what, key string, isHandedOut bool) {
		switch {
		case isHandedOut && c.isKeptBack[key]:
			s.broken(what+" that was kept back is handed out", "%s: %s", p.Name, key)
		case isHandedOut:
			c.hasLeft = with(c.hasLeft, key)
		case !c.hasLeft[key] && !c.isUnwatched:
			c.isKeptBack = with(c.isKeptBack, key)
		}
	}
	note("a column", secretColumns, strings.Contains(text, secretOf(p)))
	for _, r := range p.read {
		isHandedOut := strings.Contains(text, r.size)
		if note("a row", r.size, isHandedOut); !isHandedOut {
			hidden, answers[r.size] = append(hidden, r.size), r.answer
			ages[r.size] = strconv.Itoa(r.age)
		}
		if c.isKeptBack[r.size] {
			c.hiddenAnswers = append(c.hiddenAnswers, r.answer)
		}
	}
	if slices.Sort(hidden); !slices.Equal(hidden, c.hiddenNow) || p.settings["test"] != "" {
		c.hiddenNow, c.board = hidden, nil
	}
	if text != c.table && slices.Equal(slices.Sorted(strings.Lines(text)), slices.Sorted(strings.Lines(c.table))) {
		s.broken("the same rows are handed out as another table", "%s", p.Name)
	}
	c.table = text
	c.edited += countDifferent(c.answers, answers)
	if n := countChanged(c.ages, ages); n <= max(1, len(hidden)/20) { // so few that a model which is online is asked again
		c.edited += n
	}
	c.answers, c.ages = answers, ages
	if test := fmt.Sprint(p.settings["drop"], p.settings["test"]); test != c.test || s.layout.numbers && c.edited > 0 {
		c.test, c.figures = test, nil
	}
	s.checkMarks(p, false)
}

// countDifferent returns the number of keys that only one map has, or that have different values.
func countDifferent(a, b map[string]string) (n int) {
	for key := range a {
		if a[key] != b[key] {
			n++
		}
	}
	for key := range b {
		if _, ok := a[key]; !ok {
			n++
		}
	}
	return n
}

// countChanged returns the number of keys that both maps have, with different values.
func countChanged(a, b map[string]string) (n int) {
	for key, value := range a {
		if other, ok := b[key]; ok && other != value {
			n++
		}
	}
	return n
}

// checkFigures checks at a calm that an unchanged model has kept its figure, as it would have if it were absent. Rescoring
// may add or take one correct prediction for each edited hidden row. A new spelling of the classes edits no row.
func (s *scenario) checkFigures(p *person, board *api.Board) {
	c := &p.contest
	if board == nil || c.test == "" || p.settings["test"] != "" {
		return
	}
	before := c.figures
	c.figures = map[string]api.Entry{}
	for _, e := range board.Entries {
		old := before[e.Name]
		moved := math.Abs(math.Round(e.Figure*float64(board.Rows)) - math.Round(old.Figure*float64(c.rows)))
		isExplained := c.edited > 0 && moved <= float64(c.edited)
		if old.Node == e.Node && old.Figure != e.Figure && !isExplained { // a file can have the name of an earlier member
			s.broken("an edit has changed the mark of an unchanged model", "%s shows %+v, and showed %v", p.Name, e, old.Figure)
		}
		if e.Rank > 0 && !e.Away && e.Note == "" {
			c.figures[e.Name] = e
		}
	}
	c.edited, c.rows = 0, board.Rows
}

func with(set map[string]bool, key string) map[string]bool {
	if set == nil {
		set = map[string]bool{}
	}
	set[key] = true
	return set
}

// take returns the table that a person's node hands out. It may fail if the node cannot write down that it does so.
// During a pending join the link is that of the old team, which must not get a table that is meant for the new one.
func (s *scenario) take(p *person) (csv string, ok bool) {
	if _, ok := s.members(p); !ok {
		return "", false
	}
	link, _ := identity.ParseLink(p.link)
	link.URL = p.URL
	t, err := hiddentest.FetchHandOut(s.t.Context(), p.Browser.Machine, link)
	if err != nil && p.Runs() && !p.isFull && !p.isJoining {
		s.broken("a table is not handed out", "%s: %v", p.Name, err)
	}
	if err != nil || t.KeeperName != p.Name { // a team has one table, and a teammate may have been first
		p.contest.loseTrack()
		return "", false
	}
	return string(t.CSV), true
}

// checkMarks checks that no score is lost. After a calm minute, those that are shown count as confirmed.
func (s *scenario) checkMarks(p *person, isCalm bool) {
	c := &p.contest
	if board, ok := get[*api.Board](s, p, "/board"); ok && p.settings.isOn("hand-out") {
		names := marked(board, true)
		for _, name := range c.board {
			if !slices.Contains(names, name) {
				s.broken("a mark has gone from the board", "%s shows %v, and showed %v", p.Name, names, c.board)
			}
		}
		if isCalm {
			s.checkFigures(p, board)
		}
		if isCalm && !p.isJoining { // a pending join could still lead to another team
			c.board = marked(board, false)
		}
	}
	type test struct {
		Number int
		Board  *api.Board
	}
	tests, err := laptop.Call[[]test](p.Laptop, "GET /marks", nil)
	if err != nil {
		return
	}
	now := map[string]bool{}
	for _, t := range tests {
		for _, name := range marked(t.Board, true) {
			now[fmt.Sprint(t.Number, " ", name)] = true
		}
	}
	for mark := range c.marks {
		if !now[mark] {
			s.broken("a mark is lost", "%s has %v, and had %v", p.Name, now, c.marks)
		}
	}
	if isCalm {
		s.checkSavedRanks(p)
		c.marks = now
	}
}

// checkSavedRanks checks that the saved scores of the running test rank nobody whom its leaderboard lists without a rank.
// A student with a test of her own still shows the teacher's leaderboard, which is about other rows.
func (s *scenario) checkSavedRanks(p *person) {
	tests, _ := laptop.Call[[]api.Marks](p.Laptop, "GET /marks", nil)
	i := slices.IndexFunc(tests, func(t api.Marks) bool { return t.IsCurrent })
	if board, _ := get[*api.Board](s, p, "/board"); i >= 0 && board != nil && board.Keeper == p.Name {
		for _, e := range board.Entries {
			if e.Rank == 0 && slices.ContainsFunc(tests[i].Board.Entries, func(m api.Entry) bool { return m.Node == e.Node && m.Rank > 0 }) {
				s.broken("the saved scores rank an unranked member", "%s shows %+v", p.Name, e)
			}
		}
	}
}

// marked returns the ids of those on a leaderboard who have a score. A lent model may be from a file, and go with that.
func marked(board *api.Board, withCopies bool) (ids []string) {
	for i := 0; board != nil && i < len(board.Entries); i++ {
		if e := board.Entries[i]; e.Tries > 0 && (withCopies || e.Rank > 0 && !strings.Contains(e.Note, "its lent model")) {
			ids = append(ids, e.Node)
		}
	}
	return ids
}

// checkTaken looks into the folders of all others: they may have only rows of a person that she has handed out.
func (s *scenario) checkTaken(p *person) {
	if p.contest.isUnwatched {
		return
	}
	for _, other := range s.people {
		files, _ := filepath.Glob(filepath.Join(other.Home, "nodes", "*", split.Dir, "*.csv"))
		for _, file := range files {
			text, _ := os.ReadFile(file) // ignore the error: the file may have just been replaced
			for _, name := range []string{"own.csv", "other.csv"} {
				for i := 0; other != p && p.tables[name] != nil && i < len(p.tables[name].rows); i++ {
					if size := p.tables[name].rows[i].size; !p.contest.hasLeft[size] && bytes.Contains(text, []byte(size)) {
						s.broken("a member has a row that was not handed out", "%s has %s of %s", other.Name, size, p.Name)
					}
				}
			}
		}
	}
}

func TestUnitOrSortEditOfTableKeepsScores(t *testing.T) {
	for _, edit := range []string{"unit", "sort"} {
		t.Run(edit, func(t *testing.T) {
			play(t, `
				all have numbers ids
				ana types data=own hand-out=true model=linear
				bo types join=ana model=linear
				all calm
				ana edits `+edit+`
				ana types hand-out=true
			`)
		})
	}
}

func TestRewrittenClassesLoseNoScore(t *testing.T) {
	for name, edits := range map[string]string{"case": "ana edits case\nana edits delete", "swap": "ana edits swap"} {
		t.Run(name, func(t *testing.T) {
			play(t, `
				all have labels ids three-classes
				ana types data=own hand-out=true model=linear
				bo types join=ana model=linear
				cy types join=ana model=tree
				all calm
				bo stops
				`+edits+`
				ana types hand-out=true
			`)
		})
	}
}

func TestACorrectionOfTheWholeTableKeepsTheScores(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true
		bo types join=ana
		all calm
		ana edits ages
		ana types hand-out=true
	`)
}

func TestOneCorrectedHiddenRowMovesAScoreByOneRowAtMost(t *testing.T) {
	play(t, `
		ana types data=shared drop=true hand-out=true
		cy types data=shared drop=true join=ana
		cy clicks
		all calm
		ana edits ages
		ana types hand-out=true
	`)
}

func TestANewTestDuringAPendingJoinKeepsTheEarlierScores(t *testing.T) {
	play(t, `
		ana types data=shared hand-out=true
		bo types join=ana
		all calm
		ana types test=a join=nowhere
	`)
}

func TestAStudentsOwnTestHasItsOwnRanks(t *testing.T) {
	play(t, `
		ana types data=shared hand-out=true
		bo types join=ana
		cy types join=ana
		di types join=bo
		flo types data=shared join=di
		cy clicks test=b
	`)
}
