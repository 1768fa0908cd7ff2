package server

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/node/addon/labels"
	"caucus/node/api"
	"caucus/node/question"
)

func (s *Server) labels(*gin.Context) (any, error) { return s.labelsNow(), nil }

func (s *Server) labelsNow() api.Labels {
	reply := s.Labels.Labels()
	reply.Here = s.Here
	if !s.Here {
		reply.Leaves = s.whatLeaves()
	}
	return reply
}

// whatLeaves says what members get of labelled rows. Of pictures they get no label, but their models are measured on them.
func (s *Server) whatLeaves() string {
	switch {
	case s.Team.Now().Form.IsPictures():
		return "These pictures go to the members, to measure their models. Notebooks and apps get the pixels, also if they join later."
	case s.Labels.KeepsTest():
		return "Members are asked about these rows. The answers stay here, since this node keeps a test, or has kept one."
	}
	return "Members can read these rows."
}

// changeLabels returns a route that takes labelled rows back.
func (s *Server) changeLabels(change func() error) func(*gin.Context) (any, error) {
	return func(*gin.Context) (any, error) {
		if err := change(); errors.Is(err, labels.ErrNoUndo) {
			return nil, problem(http.StatusConflict, err.Error())
		} else if err != nil {
			return nil, problem(http.StatusInsufficientStorage, err.Error())
		}
		s.Team.Refresh()
		return s.labelsNow(), nil
	}
}

// checkHere refuses labelled rows that are meant to stay here, if members would get them.
func (s *Server) checkHere(c *gin.Context, here bool) error {
	o := api.Options{Here: here}
	if err := s.MergeOptions(&o, c.Request.URL.Query()); err != nil || o.Here == s.Here {
		return err
	}
	return errors.New("labelled rows and pictures go to the members, so these were not saved. To keep them here, stop this node and start it with --here")
}

// addLabels takes rows with their right answers: features, or a recent round of this node.
func (s *Server) addLabels(c *gin.Context) (any, error) {
	var given []api.Labelled
	if err := cmp.Or(DecodeJSON(c, &given), s.checkHere(c, false)); err != nil {
		return nil, err
	}
	v := s.Team.Now()
	var rows []labels.Packed
	for i, l := range given {
		row := labels.Row{Label: v.Self.Label(l.Label)}
		switch {
		case l.Label == "":
			return nil, problem(http.StatusBadRequest, "row "+strconv.Itoa(i+1)+" has no label")
		case l.Round != "":
			var ok bool
			if row.Features, ok = s.Recent.Row(l.Round); !ok {
				return nil, problem(http.StatusNotFound, "the round "+l.Round+" was not asked here, or long ago: send its features")
			}
		case l.Features == nil:
			return nil, problem(http.StatusBadRequest, "row "+strconv.Itoa(i+1)+" has neither features nor a round")
		default:
			one, err := s.Rows(c, v, []api.Features{*l.Features})
			if err != nil {
				return nil, err
			}
			row.Features = one.Known(0)
		}
		rows = append(rows, row.Pack())
	}
	return s.keepLabels(v.Labels, rows, 0)
}

// addLabelTable takes the rows of a CSV file in which one column has the right answers.
func (s *Server) addLabelTable(c *gin.Context) (any, error) {
	var t api.TestTable
	if err := DecodeJSON(c, &t); err != nil {
		return nil, err
	}
	if err := s.checkHere(c, t.Here); err != nil {
		return nil, err
	}
	v, noRoom := s.Team.Now(), samplePictures(t.Pictures)
	table, err := question.OpenTest(v.Form.Card.Card, t)
	if err != nil {
		return nil, err
	}
	var rows []labels.Packed
	for part, err := table.Next(); err != io.EOF; part, err = table.Next() {
		if err != nil {
			return nil, err
		}
		for i, right := range part.Right {
			if right != "" {
				rows = append(rows, labels.Row{Features: part.Known(i), Label: right}.Pack())
			}
		}
	}
	return s.keepLabels(v.Labels, rows, noRoom)
}

// keepLabels leaves out answers that no model can give: perhaps they come from another column.
// skipped counts further rows, for which there was no room.
func (s *Server) keepLabels(known []string, rows []labels.Packed, skipped int) (any, error) {
	unknown := ""
	kept := slices.DeleteFunc(slices.Clone(rows), func(r labels.Packed) bool {
		if _, isNumber := ml.ReadNumber(r.Label); ml.MatchLabel(known, r.Label) >= 0 || len(known) == 0 && isNumber {
			return false
		}
		unknown = r.Label
		return true
	})
	switch {
	case len(rows) == 0:
		return nil, problem(http.StatusBadRequest, "there is no row with a right answer")
	case len(kept) == 0 && len(known) == 0:
		return nil, problem(http.StatusBadRequest, fmt.Sprintf("the right answer %.40q is no number. In a file, name the column with the right answers: --label COLUMN", unknown))
	case len(kept) == 0:
		return nil, problem(http.StatusBadRequest, fmt.Sprintf("no model can answer %.40q, only %s. In a file, name the column with the right answers: --label COLUMN",
			unknown, strings.Join(known[:min(8, len(known))], ", ")))
	}
	noRoom, err := s.Labels.AddPacked(kept)
	if err != nil {
		return nil, problem(http.StatusInsufficientStorage, err.Error())
	}
	s.Team.Refresh() // so that the next file waits until they are measured
	reply := s.labelsNow()
	var notes []string
	if left := len(rows) - len(kept); left > 0 {
		notes = append(notes, fmt.Sprintf("left out %d of %d rows: no model can answer %.40q", left, len(rows), unknown))
	}
	if noRoom+skipped > 0 {
		notes = append(notes, fmt.Sprintf("there was no room for %d of %d rows, so it took a fair sample", noRoom+skipped, len(kept)+skipped))
	}
	reply.Note = cmp.Or(strings.Join(notes, "; "), reply.Note)
	return reply, nil
}
