package validation_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // thousands of small exams spend half of their time on garbage otherwise
	m.Run()
}

// A member is a simulated voter, with one accuracy on new rows and optionally another on this node's table.
type member struct {
	name           string
	onNew, onTable float64
	card           team.Card
}

func card(kind, digest, folds string) team.Card {
	return team.Card{Card: ml.Card{Kind: kind, Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "x"}}}, Digest: digest, Folds: folds}
}

func builtIn(name string, right float64) member {
	m := member{name: name, onNew: right, card: card("tree", "same", team.FoldsReady)}
	m.card.Accuracy = right
	return m
}

func notebook(name string, onNew, onTable float64) member {
	return member{name, onNew, onTable, card("SVC", "same", team.FoldsReady)}
}

func reporter(name string, onNew, onTable float64) member {
	return member{name, onNew, onTable, card("SVC", "same", team.FoldsReported)}
}

func lender(name string, atHome, onTable float64) member {
	m := builtIn(name, atHome)
	m.onTable, m.card.Digest, m.card.Lends = onTable, name, true
	return m
}

// with returns a modified copy of the member.
func (m member) with(change func(*team.Card)) member {
	change(&m.card)
	return m
}

// model only has a card: the votes are made up.
type model struct {
	ml.Model
	card ml.Card
}

func (m model) Card() ml.Card { return m.card }

// A class is a team whose first member asks.
type class struct {
	*rand.Rand
	members []member
	view    *team.View
}

func newClass(seed uint64, members ...member) *class {
	f := team.Facts{Cards: map[identity.ID]*team.Profile{}, LentModels: map[identity.ID]*team.LentModel{}}
	for _, m := range members {
		id, its := identity.ID(m.name), model{card: m.card.Card}
		f.Others = append(f.Others, cluster.Member{ID: id, Name: m.name, Online: true})
		f.Cards[id] = team.NewProfile(m.card, 0, its)
		if m.card.Lends {
			f.LentModels[id] = &team.LentModel{Model: its}
		}
	}
	f.Self, f.Others = f.Others[0], f.Others[1:]
	return &class{rand.New(rand.NewPCG(seed, 1)), members, team.Build(f)}
}

// vote is right with some chance. Hard rows are hard for all, so half of the luck is that of the row.
func (c *class) vote(label int, right, luckOfRow float64) vote.Ballot {
	if c.IntN(2) == 0 {
		luckOfRow = c.Float64()
	}
	if luckOfRow >= right {
		label = 1 - label
	}
	return vote.Ballot{Label: label, Probabilities: vote.FromLabel(label, right, 2)}
}

func (c *class) rows(n int, inTable bool) (rows []validation.Row) {
	for k := range n {
		label, luck, ones := c.IntN(2), c.Float64(), slices.Repeat([]float64{1}, len(c.members))
		row := validation.Row{Row: weight.Row{Label: label, Density: ones, Index: k}, Target: c.view.Labels[label], Similarity: ones, OwnRowScore: 1, TableRow: -1}
		for j, m := range c.view.Voters {
			b := c.vote(label, c.members[j].onNew, luck)
			if inTable {
				row.TableRow, b = k, c.vote(label, cmp.Or(c.members[j].onTable, c.members[j].onNew), luck)
			}
			if inTable && m.HasOurFolds() {
				b.Origin = vote.HeldOut
			}
			b.Origin = validation.OriginOf(m, b.Origin, inTable)
			row.Votes = append(row.Votes, b)
		}
		rows = append(rows, row)
	}
	return rows
}

// auto is how often the baseline is right.
const auto = 0.82

// evidence has 600 rows of the table, and some labelled ones.
func (c *class) evidence(labelled int) validation.Evidence {
	e := validation.Evidence{View: c.view, Table: c.rows(600, true), Labelled: c.rows(labelled, false), TableRows: 600, LabelledCount: labelled}
	if e.NeedsBaseline(nil) {
		e.Baseline = map[int]vote.Ballot{}
		for k, row := range e.Table {
			e.Baseline[k] = c.vote(row.Label, auto, c.Float64())
		}
	}
	return e
}

func scores(r *validation.Result) []api.Score { return r.Leaderboard("", "").Members }

func Example() {
	c := newClass(1, builtIn("ana", 0.8), reporter("bo", 0.8, 0.85), lender("cy", 0.8, 1))
	result := validation.Run(c.evidence(0))
	for _, s := range scores(result) {
		fmt.Printf("%s: %s, rank %d, trust %.1f\n", s.Name, s.Origin, s.Rank, result.Learned.Fitted(identity.ID(s.Name)))
	}
	// Output:
	// ana: held_out, rank 2, trust 0.9
	// bo: reported, rank 1, trust 1.3
	// cy: too_good, rank 0, trust 0.9
}

func TestVoteOriginDecidesRankAndWeight(t *testing.T) {
	const lower, equal, higher = -1, 0, 1
	byOrder := func(columns ...ml.Column) func(*team.Card) {
		return func(c *team.Card) {
			c.Digest, c.Order, c.Columns, c.Spare = "other", "order", columns, []int{1}
		}
	}
	x := ml.Column{Name: "x", Min: 1, Max: 10}
	ana := builtIn("ana", 0.8).with(func(c *team.Card) { c.Order, c.Columns = "order", []ml.Column{x} })
	for _, c := range []struct {
		name     string
		bo       member
		labelled int
		code     string // expected code of the finding about bo
		ranked   bool
		trust    int // beside that of ana
		onMeans  bool
	}{
		{"better folds", builtIn("bo", 0.95), 0, "", true, higher, false},
		{"worse folds", builtIn("bo", 0.6), 0, "", true, lower, false},
		{"good clones", notebook("bo", 0.85, 0), 0, "", true, higher, false},
		{"good reported votes", reporter("bo", 0.85, 0), 0, "reported", true, equal, false},
		{"bad reported votes", reporter("bo", 0.6, 0), 0, "reported", true, lower, false},
		{"frozen clones", notebook("bo", 0.8, 1), 0, "too_good", false, equal, true},
		{"training votes", reporter("bo", 0.8, 0.97), 0, "too_good", false, equal, true},
		{"a specialist's copy", lender("bo", 0.95, 0.5), 0, "by_copy", true, equal, false},
		{"a copy that nearly always predicts the other class", lender("bo", 0.95, 0.1), 0, "swapped", true, equal, false},
		{"a copy that is as good at home", lender("bo", 0.95, 0.95), 0, "by_copy", true, equal, false},
		{"a copy that knows my rows", lender("bo", 0.8, 1), 0, "too_good", false, equal, true},
		{"a model of unknown rows", member{"bo", 0.8, 1, card("onnx", "", "")}, 0, "untestable", false, equal, true},
		{"my rows without folds", member{"bo", 0.8, 1, card("onnx", "same", "")}, 0, "untestable", false, equal, true},
		{"a cell that gives the answer away", member{"bo", 0.5, 0.99, builtIn("bo", 0.99).card}.with(byOrder(x)), 0, "too_good", false, equal, true},
		{"reported votes that new rows bear out", reporter("bo", 0.85, 0), 600, "", true, higher, false},
		{"a spare column", builtIn("bo", 0.85).with(byOrder(x, ml.Column{Name: "spare"})), 0, "", true, higher, false},
		{"a column that I lack", builtIn("bo", 0.99).with(byOrder(ml.Column{Name: "bill"}, x)), 0, "lacks_column", false, equal, true},
		{"another unit", builtIn("bo", 0.95).with(byOrder(ml.Column{Name: "x", Min: 2.2, Max: 22})), 0, "other_values", false, equal, true},
		{"folds that new rows refute", member{"bo", 0.5, 0.99, builtIn("bo", 0.99).card}, 200, "", true, lower, true},
		{"clones that new rows confirm", notebook("bo", 0.97, 0), 100, "", true, higher, false},
		{"reported votes that new rows confirm", reporter("bo", 0.97, 0), 100, "", true, higher, false},
	} {
		e := newClass(1, ana, c.bo).evidence(c.labelled)
		r := validation.Run(e)
		board, code := r.Leaderboard("", ""), ""
		for _, f := range board.Findings {
			if f.Values["member"] == "bo" && f.Text == board.Members[1].Note {
				code = f.Code
			}
		}
		trust := cmp.Compare(math.Round(5*math.Log(r.Learned.Fitted("bo")/r.Learned.Fitted("ana"))), 0)
		got := fmt.Sprint(code, board.Members[1].Rank > 0, trust, len(e.NeedsCentroids()) > 0, board.HasTeam())
		if want := fmt.Sprint(c.code, c.ranked, c.trust, c.onMeans, c.ranked); got != want {
			t.Errorf("%s: got %s, want %s", c.name, got, want)
		}
	}
}

func TestOwnNotebookIsAlsoSuspectedOfLeakage(t *testing.T) {
	r := validation.Run(newClass(1, notebook("ana", 0.8, 1), builtIn("bo", 0.8)).evidence(0))
	if s := scores(r); s[0].Origin != "too_good" || s[1].Rank != 1 || r.Learned.Fitted("ana") > r.Learned.Fitted("bo") {
		t.Errorf("%+v\n%v", s, r.Learned.Of)
	}
}

func TestNewRowsClearLeakageSuspicionUntilModelChanges(t *testing.T) {
	c := newClass(1, builtIn("ana", 0.8), notebook("bo", 0.97, 0))
	e := c.evidence(0)
	board := validation.Run(e).NewLeaderboardBuilder("", "")
	e.FileResults = board.AddFile(c.rows(200, false))
	if onFile, after := board.OfFile(200, false).Members[1], scores(validation.Run(e))[1]; onFile.Rank != 1 || after.Rank != 1 || after.Counted != 600 {
		t.Errorf("on the file: %+v\nthen on the table: %+v", onFile, after)
	}
	c.view.Voters[1].Version += 1 << 20
	if s := scores(validation.Run(e))[1]; s.Origin != "too_good" {
		t.Errorf("bo has started again, perhaps with another model: %+v", s)
	}
	c.view.Voters[1].Version, c.members[1].onTable = 0, 1
	other := c.evidence(0)
	if other.FileResults = e.FileResults; scores(validation.Run(other))[1].Origin != "too_good" {
		t.Error("another model of bo is believed, too")
	}
}

func TestDuplicateRowsDoNotNarrowConfidenceInterval(t *testing.T) {
	evidence := newClass(1, builtIn("ana", 0.7), builtIn("bo", 0.8)).evidence(0)
	apart := validation.Run(evidence).Leaderboard("", "")
	timesAsWide := func(e *api.Evaluation) float64 {
		return (e.Members[0].High - e.Members[0].Low) / (apart.Members[0].High - apart.Members[0].Low)
	}
	for k := range evidence.Table {
		evidence.Table[k].Case = 1 + k%24
	}
	persons := validation.Run(evidence).Leaderboard("", "")
	if times := timesAsWide(persons); times > 1.3 || !strings.HasPrefix(persons.Verdict, "bo has the best") {
		t.Errorf("the errors of a person have nothing in common, but the range is %.1f times as wide. %s", times, persons.Verdict)
	}
	for k := range evidence.Table {
		evidence.Table[k] = evidence.Table[k%24]
	}
	copies := validation.Run(evidence).Leaderboard("", "")
	if times := timesAsWide(copies); times < 4 || times > 6 || !strings.Contains(copies.Verdict, "No member has a significantly better") {
		t.Errorf("with 25 copies of each row, the range is %.1f times as wide. %s", times, copies.Verdict)
	}
}

func TestOutOfFoldIntervalAlwaysReachesChanceLevel(t *testing.T) {
	c := newClass(1, builtIn("ana", 0.4))
	onTable, onNew := scores(validation.Run(c.evidence(0)))[0], scores(validation.Run(validation.Evidence{View: c.view, Labelled: c.rows(600, false)}))[0]
	if onTable.High != 0.5 || onTable.AUCRange[1] < 0.5 || onNew.High >= 0.5 {
		t.Errorf("held-out votes reach %v and an AUC of %v, and new rows %v", onTable.High, onTable.AUCRange, onNew.High)
	}
}

func TestAnHonestExpertIsRarelySuspectedOnASmallTable(t *testing.T) {
	suspected := func(bo member) (teams int) {
		for seed := range uint64(60) {
			c := newClass(seed, builtIn("ana", 0.5), bo)
			e := validation.Evidence{View: c.view, Table: c.rows(30, true), TableRows: 30}
			teams += len(e.NeedsCentroids())
		}
		return teams
	}
	if honest, leaking := suspected(lender("bo", 0.8, 0.8)), suspected(lender("bo", 0.8, 1)); honest > 2 || leaking < 60 {
		t.Errorf("of 60 each, %d honest and %d leaking models are suspected", honest, leaking)
	}
}

func TestNobodyScoresBestInATie(t *testing.T) {
	c := newClass(1, builtIn("ana", 0.95), builtIn("bo", 0.95), builtIn("cy", 0.95))
	rows := c.rows(100, false)
	for _, row := range rows { // the same classes, with less confidence
		label := row.Votes[0].Label
		row.Votes[1] = vote.Ballot{Label: label, Probabilities: vote.FromLabel(label, 0.6, 2)}
		row.Votes[2] = row.Votes[1]
	}
	trust := validation.Run(validation.Evidence{View: c.view, Labelled: rows}).Learned
	if trust.Best != "ana" || !strings.HasPrefix(trust.Reason, "a member has more weight if") {
		t.Errorf("%+v", trust)
	}
}
