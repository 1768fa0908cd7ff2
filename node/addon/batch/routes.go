package batch

import (
	"github.com/gin-gonic/gin"

	"caucus/node/addon/uploads"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/server"
)

type routes struct {
	*server.Server
	files *uploads.Store
}

// Start serves /table, which converts an uploaded file to CSV rows. The web page then requests predictions for them.
func Start(srv *server.Server, files *uploads.Store) {
	s := routes{srv, files}
	s.Route("POST /table", server.Owner, s.readFile).Doc(server.AnyFile, api.File{},
		"Convert a table (.csv, .xlsx and other formats) to clean CSV.")
	s.Route("POST /table/:name", server.Owner, s.readUpload).Upload(uploads.MaxBytes).Doc(server.AnyFile, api.File{},
		"Convert an upload to clean CSV. From this machine, it also accepts Parquet, and folders as for PUT /files.")
}

// readFile converts the table file in the request body to clean CSV.
func (s routes) readFile(c *gin.Context) (any, error) { return question.ReadFile(c.Request.Body) }

// readUpload is like readFile, but also takes Parquet files and folders. It accepts these only from this machine, because the
// code that parses them trusts the sizes that a file states about itself.
func (s routes) readUpload(c *gin.Context) (any, error) {
	defer uploads.DiscardBody(c)
	if !s.IsLocal(c.Request) {
		return uploads.ReadRemote(s.Server, c)
	}
	var file *api.File
	err := s.files.WithBody(s.Server, c, func(path string, card api.Card) (err error) {
		if file, err = Read(c.Request.Context(), path, card); err == nil && card.IsPictures() {
			file.CSV, file.Notes = s.files.StripDir(file.CSV), s.files.StripDirs(file.Notes)
		}
		return err
	})
	return file, err
}
