package server

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/ml/picture"
	"caucus/node/api"
	"caucus/node/rows"
	"caucus/node/team"
)

const (
	uploadBody   = picture.MaxBytes + 64<<10 // with the rest of its form
	uploadWithin = time.Minute               // to wait for a place, and again to arrive: phones are slow
)

const howToAsk = "this team predicts from pictures. Send one: caucus consensus rose.jpg, or curl -F file=@rose.jpg"

// isUpload reports whether a question brings the files of pictures.
func (s *Server) isUpload(c *gin.Context) bool {
	kind, route := c.ContentType(), c.FullPath()
	isFile := kind == gin.MIMEMultipartPOSTForm || kind == "application/octet-stream" || strings.HasPrefix(kind, "image/")
	return isFile && (route == "/consensus" || strings.HasSuffix(route, "/predict")) && s.Team.Now().Form.IsPictures()
}

// readUpload reads a question whose body is a picture, or a form with pictures. No file is written.
func (s *Server) readUpload(c *gin.Context) (q api.Question, err error) {
	if c.Request.ContentLength > uploadBody {
		return q, problem(http.StatusRequestEntityTooLarge, "the picture is refused: "+picture.ErrTooLarge.Error())
	}
	add := func(file []byte) {
		if len(file) > 0 {
			q.Instances = append(q.Instances, api.Features{List: ml.Row{ml.Text(picture.Inline(file))}})
		}
	}
	given := c.Request.URL.Query()
	if form, notForm := c.Request.MultipartReader(); notForm != nil {
		file, err := readBody(c)
		if add(file); err != nil {
			return q, err
		}
	} else {
		for part, err := form.NextPart(); err != io.EOF && len(q.Instances) <= rows.MostPictures; part, err = form.NextPart() {
			var content []byte
			if err == nil {
				content, err = io.ReadAll(part)
			}
			switch {
			case err != nil:
				return q, fmt.Errorf("the form cannot be read: %w", err)
			case part.FileName() != "":
				add(content)
			case slices.Contains(slices.Concat(settings, rowSettings), part.FormName()):
				given.Add(part.FormName(), string(content))
			}
		}
		_, _ = readBody(c) // what follows the form; this ends the time limit
	}
	if len(q.Instances) == 1 {
		q.Features, q.Instances = &q.Instances[0], nil
	}
	return q, s.addOptions(&q.Options, given)
}

// pictureRows reads rows that have one value each, the picture.
func (s *Server) pictureRows(c *gin.Context, v *team.View, features []api.Features) (rows.Rows, error) {
	if len(features) > rows.MostPictures {
		return rows.Rows{}, fmt.Errorf("these are too many pictures: send at most %d at once", rows.MostPictures)
	}
	var cells []string
	for _, f := range features {
		values := slices.AppendSeq(f.List, maps.Values(f.ByName))
		if len(values) != 1 {
			return rows.Rows{}, errors.New(howToAsk)
		}
		cells = append(cells, values[0].String())
	}
	if err := s.checkLinks(c, cells); err != nil {
		return rows.Rows{}, err
	}
	asked, problems := rows.OfPictures(c.Request.Context(), cells, v.NeedsPixels())
	switch i := slices.IndexFunc(problems, func(err error) bool { return err != nil }); {
	case i < 0:
		return asked, nil
	case len(cells) == 1:
		return asked, fmt.Errorf("the picture is refused: %w", problems[i])
	default:
		return asked, fmt.Errorf("picture %d is refused: %w", i+1, problems[i])
	}
}

// checkLinks keeps strangers from the files of this machine.
func (s *Server) checkLinks(c *gin.Context, cells []string) error {
	if slices.ContainsFunc(cells, picture.IsLink) && !s.hasPassword(c.Request) {
		return problem(http.StatusUnauthorized, "a link to a file needs the password: send the picture itself")
	}
	return nil
}
