package labels

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/server"
)

// A TestReader reads uploaded files.
type TestReader interface {
	// WithTest calls use with the labelled rows in the request body, and with notes on how they were read.
	WithTest(c *gin.Context, isStored bool, use func(table api.TestTable, notes []string) error) error
}

type routes struct {
	*server.Server
	store   *Store
	uploads TestReader
}

func (s routes) add() {
	s.Feeds = append(s.Feeds, func(*gin.Context) server.Feed { return s.feed })
	s.Route("GET /labels", server.Owner, s.labels).Doc(server.TagScores, nil, api.Labels{},
		"How many labelled rows each member has, and whose rows this node fits its weights on.")
	s.Route("POST /labels", server.Owner, s.addLabels).Doc(server.TagScores, []api.Labelled{}, api.Labels{},
		"Add labelled rows, on which the node fits its voting weights. Only a label for the same round replaces an earlier one.")
	s.Route("POST /labels/table", server.Owner, s.addLabelTable).Doc(server.TagScores, api.TestTable{}, api.Labels{},
		"Add labelled rows from a CSV file with a target column.")
	s.Route("POST /labels/table/:name", server.Owner, s.addUpload).Upload(server.MaxUpload).RemoteUpload(api.MaxTest).Query(uploadQuery{}).Doc(server.TagScores, server.AnyFile, api.Labels{},
		"Add labelled rows from an uploaded file or folder of images.")
	s.Route("POST /labels/undo", server.Owner, s.changeLabels(s.store.Undo)).Doc(server.TagScores, nil, api.Labels{},
		"Undo the last addition of labelled rows.")
	s.Route("POST /labels/clear", server.Owner, s.changeLabels(s.store.Clear)).Doc(server.TagScores, nil, api.Labels{},
		"Delete all labelled rows of this node.")
	s.Route("GET /labels/share", server.Owner, s.consent).Doc(server.TagScores, nil, api.LabelConsent{},
		"What to ask the user before POST /labels/share.")
	s.Route("POST /labels/share", server.Owner, s.share).Query(shareQuery{}).Doc(server.TagScores, nil, api.Labels{},
		"Let members fetch the labelled rows that are stored now, with their targets.")
}

func (s routes) consent(*gin.Context) (any, error) { return s.store.Consent(), nil }

type shareQuery struct {
	Version string `query:"version" description:"from GET /labels/share; if the rows have changed since, nothing is shared"`
}

func (s routes) share(c *gin.Context) (any, error) {
	return s.changeLabels(func() error { return s.store.Share(c.Query("version")) })(c)
}

func (s routes) labels(*gin.Context) (any, error) { return s.labelsNow(), nil }

// feed adds the reply of GET /labels to /events. Each change of this node's rows replaces the team's view, but a teammate's
// count may change without that.
func (s routes) feed(ctx context.Context, send func(string, any) bool) {
	const shortestPause, longestPause = 100 * time.Millisecond, 5 * time.Second
	for {
		replaced := s.Team.CurrentView().Replaced()
		send("labels", s.labelsNow())
		select {
		case <-ctx.Done():
			return
		case <-replaced:
			time.Sleep(shortestPause)
		case <-time.After(longestPause):
		}
	}
}

func (s routes) labelsNow() api.Labels {
	reply := s.store.Labels()
	reply.Here = s.Here
	reply.Rounds = s.store.labelsOf(s.Recent.Rows())
	if !s.Here {
		reply.Leaves = s.whatLeaves(reply)
	}
	return reply
}

// whatLeaves tells the user which parts of labelled rows other members get.
func (s routes) whatLeaves(l api.Labels) string {
	const features = "Present and later members get the features that their models use"
	switch {
	case s.Team.CurrentView().Schema.IsImageModel():
		return "These images are sent to members, to score their models. Notebooks and apps get the pixels, even if they join later."
	case s.store.config.KeepsTest:
		return features + ", but no target, since this node runs or has run a hidden test."
	case l.Shared > 0:
		return fmt.Sprintf("%s, and the targets of the %s that you have shared.", features, ml.CountRows(l.Shared))
	}
	return features + ", but no target."
}

// changeLabels returns a handler that calls change (undo, clear or share), and replies with the new counts.
func (s routes) changeLabels(change func() error) server.Handler {
	return func(*gin.Context) (any, error) {
		if err := change(); errors.Is(err, ErrNoUndo) || errors.Is(err, ErrHere) || errors.Is(err, ErrChanged) {
			return nil, s.problem(http.StatusConflict, err)
		} else if err != nil {
			return nil, api.NewProblem(http.StatusInsufficientStorage, err.Error())
		}
		s.Team.Refresh()
		return s.labelsNow(), nil
	}
}

// problem returns an error of the store as a reply, with the command that helps.
func (s routes) problem(status int, err error) error {
	if errors.Is(err, ErrFull) || errors.Is(err, ErrNoUndo) {
		err = fmt.Errorf("%w. %w", err, advice.DeleteLabels.On(s.address()))
	}
	return api.NewProblem(status, err.Error(), advice.In(err)...)
}

func (s routes) address() string { return s.Team.CurrentView().Address }

// checkHere returns an error if a request asks to keep its labelled rows on this machine (here=true), but the node was
// started without --here. Members get the features of all rows that are added to such a node.
func (s routes) checkHere(c *gin.Context, here bool) error {
	o := api.Options{Here: here}
	if err := s.MergeOptions(&o, c.Request.URL.Query()); err != nil || o.Here == s.Here {
		return err
	}
	return fmt.Errorf("labelled rows and images are sent to members, so these were not saved. %w", advice.PredictHere.On(s.address()))
}

// addLabels stores labelled rows. Each gives its features, or the ID of a recent prediction ("round") made by this node.
func (s routes) addLabels(c *gin.Context) (any, error) {
	var given []api.Labelled
	if err := cmp.Or(server.DecodeJSON(c, &given), s.checkHere(c, false)); err != nil {
		return nil, err
	}
	v := s.Team.CurrentView()
	var rows []Packed
	for i, l := range given {
		row := Row{Label: v.Self.Label(l.Label)}
		switch {
		case l.Label == "":
			return nil, api.NewProblem(http.StatusBadRequest, "row "+strconv.Itoa(i+1)+" has no label")
		case l.Round != "":
			var ok bool
			if row.Features, ok = s.Recent.Row(l.Round); !ok {
				return nil, api.NewProblem(http.StatusNotFound, "the round "+l.Round+" was not requested on this node, or has expired: send its features")
			}
		case l.Features == nil:
			return nil, api.NewProblem(http.StatusBadRequest, "row "+strconv.Itoa(i+1)+" has neither features nor a round")
		default:
			l.Features.SetOriginals(l.Originals)
			one, err := s.Rows(c, v, []api.Features{*l.Features})
			if err != nil {
				return nil, err
			}
			row.Features = one.ValuesByName(0)
		}
		rows = append(rows, s.store.observation(row.Pack(), l.Round))
	}
	return s.saveLabels(v.Labels, rows, 0, nil)
}

// addLabelTable stores the rows of a CSV file in which one column has the true labels.
func (s routes) addLabelTable(c *gin.Context) (any, error) {
	var t api.TestTable
	if err := server.DecodeJSON(c, &t); err != nil {
		return nil, err
	}
	return s.addTable(c, t, nil)
}

type uploadQuery struct {
	Label string `query:"label" description:"the target column"`
	Sheet string `query:"sheet" description:"name of the worksheet"`
}

// addUpload is like addLabelTable, but the request body is the file or folder.
func (s routes) addUpload(c *gin.Context) (reply any, err error) {
	err = s.uploads.WithTest(c, true, func(t api.TestTable, notes []string) (err error) {
		reply, err = s.addTable(c, t, notes)
		return err
	})
	return reply, err
}

func (s routes) addTable(c *gin.Context, t api.TestTable, notes []string) (any, error) {
	if err := s.checkHere(c, t.Here); err != nil {
		return nil, err
	}
	v, noRoom := s.Team.CurrentView(), sampleImages(t.Pictures)
	table, err := input.OpenTest(v.Schema.Card.Card, t)
	if err != nil {
		return nil, err
	}
	rows, left, err := sampleRows(table)
	if err != nil {
		return nil, err
	}
	if err := c.Request.Context().Err(); err != nil { // the user has cancelled while the file was read
		return nil, err
	}
	return s.saveLabels(v.Labels, rows, noRoom+left, notes)
}

// saveLabels stores the rows, except those with a label that no model knows. skipped counts rows that the caller has
// already left out for lack of room, and notes say how it has read them.
func (s routes) saveLabels(known []string, rows []Packed, skipped int, notes []string) (any, error) {
	unknown := ""
	kept := slices.DeleteFunc(slices.Clone(rows), func(r Packed) bool {
		if _, isNumber := ml.ReadNumber(r.Label); ml.MatchLabel(known, r.Label) >= 0 || len(known) == 0 && isNumber {
			return false
		}
		unknown = r.Label
		return true
	})
	switch {
	case len(rows) == 0:
		return nil, api.NewProblem(http.StatusBadRequest, "no row has a label")
	case len(kept) == 0 && len(known) == 0:
		return nil, fmt.Errorf("the target value %.40q is not a number. In a file, check which column is the target (--label COLUMN)", unknown)
	case len(kept) == 0:
		return nil, fmt.Errorf("no model has the class %.40q, only %s. In a file, check which column is the target (--label COLUMN)",
			unknown, phrase.Names(known))
	}
	repeats := s.store.countRepeats(kept, s.Team.CurrentView().Schema.Card.Card)
	noRoom, err := s.store.Add(kept)
	if err != nil {
		return nil, s.problem(http.StatusInsufficientStorage, err)
	}
	s.Team.Refresh() // rebuild the view at once, so that the next batch waits until members are scored on the new rows
	reply := s.labelsNow()
	if left := len(rows) - len(kept); left > 0 {
		notes = append(notes, fmt.Sprintf("skipped %d of %d rows: no model can predict %.40q", left, len(rows), unknown))
	}
	if repeats > 0 {
		const text = "%d of these rows equal earlier ones in all features of your model. If they are the same rows, they now count twice: undo this addition"
		notes = append(notes, fmt.Sprintf(text, repeats))
	}
	if noRoom+skipped > 0 {
		notes = append(notes, fmt.Sprintf("%d of %d rows exceed the node's limit, so it kept a random sample", noRoom+skipped, len(kept)+skipped))
	}
	reply.Note = cmp.Or(strings.Join(notes, "; "), reply.Note)
	return reply, nil
}
