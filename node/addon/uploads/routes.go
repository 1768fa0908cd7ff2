package uploads

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"caucus/internal/advice"
	"caucus/ml/dataset"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/server"
)

type routes struct {
	*server.Server
	store *Store
}

// Start serves /files.
func Start(srv *server.Server, store *Store) {
	s := routes{srv, store}
	s.Route("GET /files", server.LocalOwner, s.listFiles).Doc(server.TagFiles, nil, []api.Upload{},
		"List this node's uploads.")
	s.Route("PUT /files/:name", server.LocalOwner, s.putFile).Upload(server.MaxUpload).Doc(server.TagFiles, server.AnyFile, api.Upload{},
		"Upload a file as the body, or a folder as a form whose fields are named like cat/1.jpg.")
	s.Route("GET /files/:name", server.LocalOwner, s.previewFile).Query(previewQuery{}).Doc(server.TagFiles, nil, api.Preview{},
		"Preview how Caucus parses an upload.")
	s.Route("DELETE /files/:name", server.LocalOwner, s.deleteFile).Doc(server.TagFiles, nil, []api.Upload{},
		"Delete an upload that is not in use.")
	s.Feeds = append(s.Feeds, s.feed)
}

// feed sends the list to a page that may change the node. Listing a folder of images takes long, so it waits for a change.
func (s routes) feed(c *gin.Context) server.Feed {
	return func(ctx context.Context, send func(string, any) bool) {
		if !s.IsLocal(c.Request) {
			return
		}
		listed := int64(-1)
		server.Repeat(ctx, server.Often, func() {
			if now := s.store.changes.Load(); now != listed {
				listed = now
				send("uploads", s.store.List())
			}
		})
	}
}

func (s routes) listFiles(*gin.Context) (any, error) { return s.store.List(), nil }

func (s routes) deleteFile(c *gin.Context) (any, error) {
	err := s.store.Delete(c.Param("name"))
	return s.store.List(), err
}

func (s routes) putFile(c *gin.Context) (any, error) {
	if c.Request.ContentLength > server.MaxUpload {
		return nil, api.NewProblem(http.StatusRequestEntityTooLarge, fmt.Sprintf("an upload is limited to %d GB. Use a subset, or name the file in a terminal: caucus serve FILE", server.MaxUpload>>30))
	}
	defer server.DiscardBody(c)
	return s.store.Put(c.Param("name"), c.Request)
}

func (s routes) previewFile(c *gin.Context) (any, error) {
	path, err := s.store.Path(c.Param("name"))
	if err != nil {
		return nil, err
	}
	o := dataset.Options{Label: c.Query("label"), As: c.Query("as"), Layout: tablefile.Layout{Sheet: c.Query("sheet")}}
	names := csv.NewReader(strings.NewReader(c.Query("drop")))
	names.LazyQuotes = true
	o.Drop, _ = names.Read() // ignore io.EOF: drop is optional
	for _, m := range s.Team.CurrentView().Members[1:] {
		if m.Profile != nil && m.Target != "" {
			o.TeamLabels = append(o.TeamLabels, m.Target)
		}
	}
	if s.Setup.Now != nil {
		withSaved(&o, s.Setup.Now().Settings, c.Param("name"))
	}
	return s.store.Preview(path, o)
}

// withSaved applies the restrictions that the node would read an upload with. The table may lack their columns.
func withSaved(o *dataset.Options, saved api.Settings, upload string) {
	if saved.Drop != nil {
		o.Optional = slices.Clone(*saved.Drop)
	}
	isCurrent := saved.Data != nil && *saved.Data == upload
	if saved.Person != nil && (isCurrent || !dataset.IsNoPersons(*saved.Person)) { // only a column lasts for another table
		o.Person = *saved.Person
		o.Optional = append(o.Optional, o.Person)
	}
}

// WithBody saves the request body as a temporary file. The callback gets its path, and a model card with the team's
// columns.
func (s *Store) WithBody(srv *server.Server, c *gin.Context, use func(path string, card api.Card) error) error {
	server.ClearReplyTimeout(c)
	card := api.Card{Card: srv.Team.CurrentView().Schema.Card.Card}
	err := s.withTemp(c.Param("name"), c.Request, func(path string) error { return use(path, card) })
	if _, hasStatus := errors.AsType[*api.Problem](err); err == nil || hasStatus {
		return err
	}
	return api.NewProblem(http.StatusBadRequest, s.StripDir(err.Error()), advice.In(err)...)
}

// StripDirs removes the path of the upload folder from each note.
func (s *Store) StripDirs(notes []string) (short []string) {
	for _, note := range notes {
		short = append(short, s.StripDir(note))
	}
	return short
}

type previewQuery struct {
	Label string `query:"label" description:"the target column"`
	As    string `query:"as" enum:"number,labels" description:"regression or classification, for a numeric target"`
	Sheet string `query:"sheet" description:"name of the worksheet"`
	Drop  string `query:"drop" description:"columns to remove, as one line of CSV"`
}
