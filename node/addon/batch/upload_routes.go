package batch

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/gin-gonic/gin"
	"golang.org/x/sync/semaphore"

	"caucus/internal/advice"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/server"
)

// Limits on the files of guests, in bytes.
const (
	MaxGuestFile   = 32 << 20 // the web UI's ui/filechoice.js has the same
	maxGuestDisk   = 1 << 30  // for all of them
	leastGuestCost = 16 << 20 // of that for each, which bounds their number, and so their memory
	maxGuestChunk  = 2 << 20  // only a very long row makes a chunk this large
)

// guestFiles shares this node among the files of guests.
type guestFiles struct {
	disk *semaphore.Weighted
	turn *semaphore.Weighted // to scan a file, or to predict a chunk. Nobody holds it while it waits for a guest
}

func newGuestFiles() guestFiles {
	return guestFiles{disk: semaphore.NewWeighted(maxGuestDisk), turn: semaphore.NewWeighted(1)}
}

// predictUpload serves POST /batch/{name}. It saves the body, and then streams what "caucus consensus FILE" would write.
func (s UploadReader) predictUpload(c *gin.Context) (any, error) {
	limit := int64(server.MaxUpload)
	if !s.server.HasPassword(c.Request) {
		limit = MaxGuestFile
	}
	if c.Request.ContentLength > limit {
		return nil, s.tooLarge(c)
	}
	defer server.DiscardBody(c)
	if !s.server.HasPassword(c.Request) {
		release, err := s.admitGuest(c)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	return nil, s.withUpload(c, func(file *openedFile, card api.Card) error {
		s.server.ServeFeeds(c, func(ctx context.Context, send func(string, any) bool) {
			u := newUpload(file, c.Query("sheet"), card, func(rows api.PredictedRows) { send("rows", rows) })
			u.in.images.shortenNames = s.files.StripDir
			result, err := s.runUpload(ctx, c, u)
			result.Problem = s.problemOf(err)
			result.Notes = s.files.StripDirs(result.Notes)
			send("result", result)
		})
		return nil
	})
}

// runUpload opens and runs an upload. The result has its notes even after an error.
func (s UploadReader) runUpload(ctx context.Context, c *gin.Context, u *upload) (api.PredictedFile, error) {
	if err := s.inTurn(c, func() error { return u.in.open(nil) }); err != nil {
		return api.PredictedFile{Noted: api.NewNoted(u.in.notes)}, err
	}
	return u.run(ctx, func(chunk api.Table) (api.ScoredTable, error) { return s.predictChunk(c, chunk) })
}

// listSheets serves POST /sheets/{name}. No row leaves this node.
func (s UploadReader) listSheets(c *gin.Context) (any, error) {
	defer server.DiscardBody(c)
	var sheets api.Sheets
	err := s.withUpload(c, func(file *openedFile, _ api.Card) (err error) {
		sheets.Names, sheets.Default, err = tablefile.Sheets(file.file)
		return err
	})
	return sheets, err
}

// withUpload saves the request's body, and calls use with that file and a card that describes the team.
func (s UploadReader) withUpload(c *gin.Context, use func(*openedFile, api.Card) error) error {
	isTrusted := s.server.HasPassword(c.Request) && s.server.IsLocal(c.Request)
	if !isTrusted {
		if err := s.checkRemote(c); err != nil {
			return err
		}
	}
	return s.files.WithBody(s.server, c, func(path string, card api.Card) error {
		in, err := openPath(c.Request.Context(), path)
		if err != nil {
			return err
		}
		defer in.close()
		in.isRemote = !isTrusted
		v := s.server.Team.CurrentView()
		card.OwnNames = v.Schema.Spelling
		card.External = v.Asked.HasExternalVoter()
		card.ID = v.Self.IDColumn()
		return use(in, card)
	})
}

// admitGuest checks the format of a guest's file, and reserves disk space for it.
func (s UploadReader) admitGuest(c *gin.Context) (release func(), err error) {
	cost := max(c.Request.ContentLength, leastGuestCost)
	if c.Request.ContentLength < 0 {
		cost = MaxGuestFile
	}
	body := bufio.NewReader(c.Request.Body)
	c.Request.Body = io.NopCloser(body)
	if s.checkRemote(c) != nil || !tablefile.BeginsText(body) {
		const text = "this format needs the node's password. Without it, choose an uncompressed text table, such as a CSV file"
		return nil, api.NewProblem(http.StatusUnauthorized, text)
	}
	if !s.guests.disk.TryAcquire(cost) {
		return nil, api.NewProblem(http.StatusServiceUnavailable, "this node is busy with the files of other guests: try again in a minute")
	}
	return func() { s.guests.disk.Release(cost) }, nil
}

func (s UploadReader) tooLarge(c *gin.Context) error {
	text := fmt.Sprintf("an upload is limited to %d GB: split the file", server.MaxUpload>>30)
	if !s.server.HasPassword(c.Request) {
		text = fmt.Sprintf("a file over %d MB needs the node's password", MaxGuestFile>>20)
	}
	return api.NewProblem(http.StatusRequestEntityTooLarge, text)
}

func (s UploadReader) predictChunk(c *gin.Context, chunk api.Table) (scored api.ScoredTable, err error) {
	if len(chunk.CSV) > maxGuestChunk && !s.server.HasPassword(c.Request) {
		return scored, errors.New("a row over 1 MB needs the node's password")
	}
	err = s.inTurn(c, func() error {
		scored, err = s.server.PredictChunk(c, chunk)
		return err
	})
	return scored, cmp.Or(err, failedVotes(scored.Votes))
}

// inTurn calls work. A guest first waits for the guests that have come earlier.
func (s UploadReader) inTurn(c *gin.Context, work func() error) error {
	if !s.server.HasPassword(c.Request) {
		if err := s.guests.turn.Acquire(c.Request.Context(), 1); err != nil {
			return err
		}
		defer s.guests.turn.Release(1)
	}
	return work()
}

// problemOf returns an error without the folder of the upload, or nil.
func (s UploadReader) problemOf(err error) *api.Problem {
	if err == nil {
		return nil
	}
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p
	}
	return api.NewProblem(http.StatusBadRequest, s.files.StripDir(err.Error()), advice.In(err)...)
}
