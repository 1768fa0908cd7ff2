package batch

import (
	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/server"
)

// WithTest calls use with the labelled rows in the request body, and with notes on how they were read. If isStored is
// set, the rows outlast the request, so they have the pixels of their images, and no links to temporary files.
func (s UploadReader) WithTest(c *gin.Context, isStored bool, use func(table api.TestTable, notes []string) error) error {
	isRaw := c.ContentType() != api.TestContentType
	isLocalFile := isRaw && s.server.IsLocal(c.Request)
	if !isLocalFile && c.Request.ContentLength > api.MaxTest {
		return api.TestTooLarge(api.MaxTest)
	}
	defer server.DiscardBody(c)
	server.ClearReplyTimeout(c)
	if !isRaw {
		table, err := server.DecodeTest(c)
		if err != nil {
			return err
		}
		return use(table, nil)
	}
	// Persisted makes Read refuse a table that lists image files outside the upload.
	test := Test{Column: c.Query("label"), Sheet: c.Query("sheet"), Persisted: true}
	if isLocalFile {
		return s.files.WithBody(s.server, c, func(path string, card api.Card) error {
			test.Path = path
			test.MaxBytes = server.MaxUpload - 1 // fits an int of 32 bits
			table, notes, err := test.Read(c.Request.Context(), &api.Client{IsLocal: !isStored}, card)
			if err != nil {
				return err
			}
			return use(table, s.files.StripDirs(notes))
		})
	}
	if err := s.checkRemote(c); err != nil {
		return err
	}
	card := api.Card{Card: s.server.Team.CurrentView().Schema.Card.Card}
	table, notes, err := test.readTable(c.Request.Body, card)
	if err != nil {
		return err
	}
	return use(table, notes)
}
