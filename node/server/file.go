package server

import (
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/addon/batch"
	"caucus/node/api"
	"caucus/node/question"
)

// readFile reads a file that is sent as it was saved.
func (s *Server) readFile(c *gin.Context) (any, error) { return question.ReadFile(c.Request.Body) }

// readSent is readFile by the code of the terminal, which also takes Parquet and folders. What reads those believes
// the sizes that a file claims, so they must come from this machine.
func (s *Server) readSent(c *gin.Context) (any, error) {
	defer discardBody(c)
	if !s.IsLocal(c.Request) {
		return s.readFromAfar(c)
	}
	var file *api.File
	err := s.borrow(c, func(path string, card api.Card) (err error) {
		if file, err = batch.Read(c.Request.Context(), path, card); err == nil && card.IsPictures() {
			file.CSV, file.Notes = s.Setup.Files.Short(file.CSV), s.short(file.Notes)
		}
		return err
	})
	return file, err
}

// evaluateSent is evaluate for a file as readSent takes it.
func (s *Server) evaluateSent(c *gin.Context) (any, error) {
	defer discardBody(c)
	var reply *api.Evaluation
	measure := func(table api.TestTable, notes []string) (err error) {
		if reply, err = s.evaluateTable(c, table); err == nil {
			reply.Notes = append(s.short(notes), reply.Notes...)
		}
		return err
	}
	if !s.IsLocal(c.Request) {
		file, err := s.readFromAfar(c)
		if err == nil {
			err = measure(api.TestTable{CSV: file.CSV, Label: c.Query("label")}, file.Notes)
		}
		return reply, err
	}
	err := s.borrow(c, func(path string, card api.Card) error {
		test := batch.Test{Path: path, Column: c.Query("label"), Sheet: c.Query("sheet"), IsKept: true} // so a list names only its own pictures
		table, notes, err := test.Read(c.Request.Context(), &api.Client{IsLocal: true}, card)
		if err != nil {
			return err
		}
		return measure(table, notes)
	})
	return reply, err
}

func (s *Server) readFromAfar(c *gin.Context) (*api.File, error) {
	if c.ContentType() == gin.MIMEMultipartPOSTForm || s.Team.Now().Form.IsPictures() {
		return nil, problem(http.StatusForbidden, "folders and pictures are read only on the machine of this node. From here, use a terminal: caucus consensus FOLDER")
	}
	return question.ReadFile(c.Request.Body)
}

// borrow has the body of a request as a file while use runs.
func (s *Server) borrow(c *gin.Context, use func(path string, card api.Card) error) error {
	_ = http.NewResponseController(c.Writer).SetWriteDeadline(time.Time{}) // many rows take their time
	card := api.Card{Card: s.Team.Now().Form.Card.Card}
	err := s.Setup.Files.Borrow(c.Param("name"), c.Request, func(path string) error { return use(path, card) })
	if _, hasStatus := errors.AsType[*api.Problem](err); err == nil || hasStatus {
		return err
	}
	return problem(http.StatusBadRequest, s.Setup.Files.Short(err.Error()))
}

// discardBody reads what is left of a refused file. Else Firefox and Safari show a broken connection, and not the reason.
func discardBody(c *gin.Context) { _, _ = io.Copy(io.Discard, c.Request.Body) }

func (s *Server) short(notes []string) (short []string) {
	for _, note := range notes {
		short = append(short, s.Setup.Files.Short(note))
	}
	return short
}
