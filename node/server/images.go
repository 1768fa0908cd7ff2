package server

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/team"
)

const (
	maxImageBody = images.MaxBytes + 64<<10 // an image plus the other form fields
	imageTimeout = time.Minute              // uploads from phones are slow
	maxFormParts = 100
)

const howToAsk = "this team classifies images. Send one: caucus consensus rose.jpg, or curl -F file=@rose.jpg"

func isQuestion(c *gin.Context) bool {
	return c.FullPath() == "/consensus" || strings.HasSuffix(c.FullPath(), "/predict")
}

// isImageForm reports whether the request uploads images for prediction as a multipart form.
func (s *Server) isImageForm(c *gin.Context) bool {
	return c.ContentType() == gin.MIMEMultipartPOSTForm && isQuestion(c) && s.Team.CurrentView().Schema.IsImageModel()
}

// readImageForm reads a multipart form with images. Unlike ParseMultipartForm, it never writes a file.
func (s *Server) readImageForm(c *gin.Context) (q api.Question, err error) {
	if c.Request.ContentLength > maxImageBody {
		return q, problem(http.StatusRequestEntityTooLarge, "cannot use the image: "+images.ErrTooLarge.Error())
	}
	given := c.Request.URL.Query()
	form, err := c.Request.MultipartReader()
	for parts := 0; err == nil && parts < maxFormParts; parts++ {
		var part *multipart.Part
		if part, err = form.NextPart(); err != nil {
			break
		}
		var content []byte
		if content, err = io.ReadAll(part); part.FileName() != "" {
			q.Instances = append(q.Instances, api.Features{List: ml.Row{ml.Text(images.Inline(content))}})
		} else {
			given.Add(part.FormName(), string(content))
		}
	}
	if err != io.EOF {
		return q, fmt.Errorf("the form cannot be read: %w", cmp.Or(err, fmt.Errorf("it has too many fields: the limit is %d", maxFormParts)))
	}
	if len(q.Instances) == 1 {
		q.Features, q.Instances = &q.Instances[0], nil
	}
	q.Show, q.Why = given.Get("show") == "true", given.Get("why") == "true"
	given.Del("show")
	given.Del("why")
	q.Notes = ignoredParameters(given)
	_, err = readBody(c) // the body is consumed, but this clears the read deadline
	return q, cmp.Or(err, s.MergeOptions(&q.Options, given))
}

// imageRows reads rows that have one value each, the image.
func (s *Server) imageRows(c *gin.Context, v *team.View, features []api.Features) (input.Rows, error) {
	if len(features) > input.MaxImages {
		return input.Rows{}, fmt.Errorf("%d images are too many: send at most %d at once", len(features), input.MaxImages)
	}
	var cells []string
	for _, f := range features {
		values := slices.AppendSeq(f.List, maps.Values(f.ByName))
		if len(values) != 1 {
			return input.Rows{}, errors.New(howToAsk)
		}
		cells = append(cells, values[0].String())
	}
	if err := s.checkLinks(c, cells); err != nil {
		return input.Rows{}, err
	}
	ctx := images.WithEmbeddingOf(c.Request.Context(), v.Schema.Card.Card)
	if !s.HasPassword(c.Request) {
		ctx = images.Untrusted(ctx)
	}
	asked, problems := input.FromImages(ctx, cells, v.NeedsPixels())
	if i := slices.IndexFunc(problems, func(err error) bool { return err != nil }); i >= 0 {
		return asked, fmt.Errorf("cannot use image %d: %w", i+1, problems[i])
	}
	return asked, nil
}

// checkLinks refuses cells that refer to local files, unless the owner sent them.
func (s *Server) checkLinks(c *gin.Context, cells []string) error {
	if slices.ContainsFunc(cells, images.IsLink) && !s.HasPassword(c.Request) {
		return problem(http.StatusUnauthorized, "a link to a file needs the password: send the image itself")
	}
	return nil
}

// shrinkImages downscales the images of a client without the password, in place, and limits their total size.
func (s *Server) shrinkImages(c *gin.Context, cells []string) (err error) {
	if s.HasPassword(c.Request) {
		return nil
	}
	ctx, size := images.Untrusted(c.Request.Context()), 0
	for i, cell := range cells {
		if cell == "" { // this row has no image
			continue
		}
		if cells[i], err = images.Shrink(ctx, cell); err != nil {
			return fmt.Errorf("cannot use image %d: %w", i+1, err)
		}
		if size += len(cells[i]); size > images.MaxBytes {
			return fmt.Errorf("these images are too large without the password: send at most %d at once", max(1, i))
		}
	}
	return nil
}
