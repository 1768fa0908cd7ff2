package batch

import (
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/server"
)

// Uploads keeps the body of a request on disk while it is read.
type Uploads interface {
	// WithBody calls use with the path of a temporary copy of the body, and a card with the team's columns.
	WithBody(srv *server.Server, c *gin.Context, use func(path string, card api.Card) error) error
	// StripDir and StripDirs remove the folder of that copy from texts.
	StripDir(text string) string
	StripDirs(texts []string) []string
}

// An UploadReader reads uploaded files and folders.
type UploadReader struct {
	server *server.Server
	files  Uploads
	guests guestFiles
}

// Start serves the routes that read or predict an uploaded file.
func Start(srv *server.Server, files Uploads) UploadReader {
	s := UploadReader{srv, files, newGuestFiles()}
	srv.Route("POST /batch/:name", server.Public, s.predictUpload).Upload(server.MaxUpload).RemoteUpload(server.MaxUpload).GuestUpload(MaxGuestFile)
	srv.Route("POST /sheets/:name", server.Owner, s.listSheets).Upload(server.MaxUpload).RemoteUpload(server.MaxUpload)
	srv.Route("POST /table/:name", server.Owner, s.readUpload).Upload(server.MaxUpload).Doc(server.TagFiles, server.AnyFile, api.File{},
		"Convert an upload to clean CSV. From this machine, it also accepts Parquet, and folders as for PUT /files.")
	return s
}

// readUpload converts the table in the request body to clean CSV. It accepts Parquet files and folders only from this
// machine, because the code that parses them trusts the sizes that a file states about itself.
func (s UploadReader) readUpload(c *gin.Context) (any, error) {
	defer server.DiscardBody(c)
	if !s.server.IsLocal(c.Request) {
		if err := s.checkRemote(c); err != nil {
			return nil, err
		}
		return input.ReadFile(c.Request.Body)
	}
	var file *api.File
	err := s.files.WithBody(s.server, c, func(path string, card api.Card) (err error) {
		if file, err = Read(c.Request.Context(), path, card); err == nil && card.IsImageModel() {
			file.CSV, file.Notes = s.files.StripDir(file.CSV), s.files.StripDirs(file.Notes)
		}
		return err
	})
	return file, err
}

// checkRemote refuses folders and images, for an upload from another machine.
func (s UploadReader) checkRemote(c *gin.Context) error {
	isFolder := strings.HasPrefix(strings.ToLower(c.ContentType()), "multipart/") // net/http also reads multipart/mixed
	if isFolder || s.server.Team.CurrentView().Schema.IsImageModel() {
		return api.NewProblem(http.StatusForbidden, "folders and images can be uploaded only from this node's machine. From here, use a terminal: caucus consensus FOLDER")
	}
	return nil
}
