// Package evaluate serves the scores that package scoring measures: as JSON, as a report, and on uploaded test files.
// It also collects what the teammates report about their own rows.
package evaluate

import (
	"context"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/scoring"
	"caucus/node/scoring/report"
	"caucus/node/server"
	"caucus/node/team"
)

// foldsTimeout is how long /evaluate waits for members that are still cross-validating their models.
const foldsTimeout = 90 * time.Second

// foldsTimeoutInClass replaces foldsTimeout if the team has a hidden test: in a classroom, some student is always
// retraining.
const foldsTimeoutInClass = 3 * time.Second

// A Leaderboard has the results of a hidden test that this node or a teammate owns.
type Leaderboard interface {
	HasLeaderboard() bool
	// AwaitLeaderboard delays a request for a short time, until the leaderboard is up to date.
	AwaitLeaderboard(s *server.Server, c *gin.Context)
	// OwnerLeaderboard returns what this node's owner may see of it, or nil.
	OwnerLeaderboard(ctx context.Context) *api.Board
}

// A TestReader reads uploaded test files.
type TestReader interface {
	// WithTest calls use with the labelled rows in the request body, and with notes on how they were read.
	WithTest(c *gin.Context, isStored bool, use func(table api.TestTable, notes []string) error) error
}

type routes struct {
	*server.Server
	evaluator *scoring.Evaluator
	board     Leaderboard
	uploads   TestReader
	gains     *gains
}

// Start serves /evaluate and /report. If reportsGain is set, teammates may have this node's api.Gain.
func Start(srv *server.Server, evaluator *scoring.Evaluator, board Leaderboard, uploads TestReader, reportsGain bool) {
	s := routes{srv, evaluator, board, uploads, startGains(srv.Team, reportsGain)}
	s.Feeds = append(s.Feeds, server.Polled("scores", s.revision))
	s.Route("GET /evaluate", server.Owner, s.scoreboard).Query(scoresQuery{}).Doc(server.TagScores, nil, api.Evaluation{},
		"Scores of each member and of the ensemble, on this node's table and labelled rows.")
	s.Route("POST /evaluate", server.Owner, s.evaluate).Doc(server.TagScores, api.TestTable{}, api.Evaluation{},
		"Scores on a labelled CSV file. Its features are sent to the members.")
	s.Route("POST /evaluate/:name", server.Owner, s.evaluateUpload).Upload(server.MaxUpload).RemoteUpload(api.MaxTest).Query(uploadQuery{}).Doc(server.TagScores, server.AnyFile, api.Evaluation{},
		"Scores on an uploaded file or folder of images.")
	s.Route("GET /report", server.Owner, s.report).Doc(server.TagScores, nil, server.File{"text/html"},
		"The leaderboard as a printable HTML report: that of the hidden test, if there is one.")
	s.Route("GET /report.csv", server.Owner, s.report).Doc(server.TagScores, nil, server.File{"text/csv"},
		"The leaderboard of the hidden test as CSV.")
}

// revision tells the web UI when GET /evaluate has another reply.
func (s routes) revision(*gin.Context) any {
	return struct {
		Models  uint64 `json:"models,string"` // what the next validation will be about
		Results int64  `json:"results"`       // counts the validations, and the changes of the teammates' reports
	}{s.Team.CurrentView().Fingerprint, s.evaluator.Runs() + s.gains.changes.Load()}
}

type scoresQuery struct {
	Method    string `query:"method" enum:"auto,majority,soft,learnt" description:"as for /consensus"`
	For       string `query:"for" enum:"me,anyone" description:"as for /consensus"`
	Threshold string `query:"threshold" description:"as for /consensus, in JSON"`
}

type uploadQuery struct {
	scoresQuery
	Here  bool   `query:"here" description:"never send the rows to peers"`
	Label string `query:"label" description:"the target column"`
	Sheet string `query:"sheet" description:"name of the worksheet"`

	Report bool `query:"report" description:"add the printable report to the reply"`
}

// scoreboard serves GET /evaluate: each member's score on this node's table and labelled rows.
func (s routes) scoreboard(c *gin.Context) (any, error) { return s.evaluation(c) }

// options adds those of the URL to given. They include the threshold, since no feature can have that name here.
func (s routes) options(c *gin.Context, given api.Options) (consensus.Options, error) {
	if text := c.Query("threshold"); text != "" && given.Threshold.IsZero() {
		_ = given.Threshold.UnmarshalJSON([]byte(text)) // cannot fail
	}
	return s.ParseOptions(c, &given, c.Request.URL.Query())
}

func (s routes) evaluation(c *gin.Context) (*api.Evaluation, error) {
	o, err := s.options(c, api.Options{})
	if err != nil {
		return nil, err
	}
	s.board.AwaitLeaderboard(s.Server, c)
	timeout := foldsTimeout
	if s.board.HasLeaderboard() {
		timeout = foldsTimeoutInClass
	}
	s.Await(c, timeout, s.evaluator.IsReady)
	evaluation := s.evaluator.Leaderboard(o)
	evaluation.MinRows = s.Team.CurrentView().Self.Least
	evaluation.Gains = s.gains.collect(c.Request.Context())
	evaluation.Board = s.board.OwnerLeaderboard(c.Request.Context())
	report.AddCells(evaluation)
	return evaluation, nil
}

// report replies with the file of "caucus evaluate --save".
func (s routes) report(c *gin.Context) (any, error) {
	e, err := s.evaluation(c)
	if err != nil {
		return nil, err
	}
	ending, kind := ".html", "text/html; charset=utf-8"
	if c.FullPath() == "/report.csv" {
		ending, kind = ".csv", "text/csv; charset=utf-8"
	}
	file, err := report.File(*e, report.Columns{}, ending, s.Version, time.Now())
	if err != nil {
		return nil, api.NewProblem(http.StatusConflict, err.Error())
	}
	c.Header("Content-Disposition", "attachment; filename=report"+ending)
	c.Data(http.StatusOK, kind, file)
	return nil, nil
}

// evaluate serves POST /evaluate: each member's score on a labelled CSV file.
func (s routes) evaluate(c *gin.Context) (any, error) {
	var table api.TestTable
	notes, err := server.DecodeRequest(c, &table)
	if err != nil {
		return nil, err
	}
	reply, err := s.evaluateTable(c, table)
	if err != nil {
		return nil, err
	}
	reply.AddNotes(note.Warnings(notes...)...)
	return reply, nil
}

// evaluateUpload is like evaluate, but the request body is the raw file or folder.
func (s routes) evaluateUpload(c *gin.Context) (any, error) {
	var reply *api.Evaluation
	err := s.uploads.WithTest(c, false, func(table api.TestTable, notes []string) (err error) {
		if reply, err = s.evaluateTable(c, table); err == nil {
			reply.Noted = api.NewNoted(append(note.Warnings(notes...), reply.NoteList()...))
		}
		return err
	})
	if err != nil || c.Query("report") != "true" || reply.Joint.Counted == 0 {
		return reply, err
	}
	page, err := report.Page(*reply, report.Columns{}, s.Version, time.Now())
	reply.Report = string(page)
	return reply, err
}

func (s routes) evaluateTable(c *gin.Context, table api.TestTable) (*api.Evaluation, error) {
	given := api.Options{Method: table.Method, For: table.For, Here: table.Here, Threshold: table.Threshold, Patient: true}
	o, err := s.options(c, given)
	if err != nil {
		return nil, err
	}
	server.ClearReplyTimeout(c)
	s.Await(c, foldsTimeout, func(v *team.View) bool { return !isFitting(v, o) })
	v := s.AwaitWeights(c, &consensus.Options{For: api.ForMe, Here: o.Here}) // wait for the weights, whatever the method
	evaluation, err := s.evaluator.Evaluate(c.Request.Context(), v, table, o)
	if err != nil {
		return nil, err
	}
	evaluation.MinRows = s.Team.CurrentView().Self.Least
	report.AddCells(evaluation)
	return evaluation, nil
}

// isFitting reports whether a voter is still cross-validating. With o.Here no teammate is asked, so only this node counts.
func isFitting(v *team.View, o consensus.Options) bool {
	return v.Self.IsCrossValidating() || !o.Here && v.AnyIsCrossValidating()
}
