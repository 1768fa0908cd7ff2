package upstream

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"net/url"
	"path"
	"strings"

	"caucus/ml"
	"caucus/ml/picture"
)

// uploadFields are the usual names of the field that has the file.
var uploadFields = []string{"file", "image", "img", "picture", "photo", "upload", "imagefile", "image_file", "files", "data"}

// upload posts a picture as a web page does.
type upload struct {
	flask
	field string
}

// An encoded question is sent as it is.
type encoded struct {
	kind string
	body []byte
}

func (u upload) ask(ctx context.Context, base *url.URL, rows []ml.Row) ([]any, error) {
	file, err := picture.Content(rows[0].At(0).String())
	if err != nil {
		return nil, refuse("%v", err)
	}
	// Apps look at the ending, and many save the file under its name while others arrive.
	kind := http.DetectContentType(file)
	name := rand.Text()[:12] + "." + strings.Replace(path.Base(kind), "jpeg", "jpg", 1)
	var body bytes.Buffer // it takes all, so there is no error
	form := multipart.NewWriter(&body)
	part, _ := form.CreatePart(textproto.MIMEHeader{"Content-Type": {kind}, "Content-Disposition": {multipart.FileContentDisposition(u.field, name)}})
	_, _ = part.Write(file)
	_ = form.Close()
	answer, err := ask(ctx, at(base, "/predict"), encoded{form.FormDataContentType(), body.Bytes()})
	return []any{answer}, cmp.Or(err, problemIn(answer))
}

// tryUploads is as try, for an app that takes pictures. wanted are the fields that FastAPI has missed, if any.
func (s *Server) tryUploads(ctx context.Context, wanted fields) (_ *guess, picky []guess, _ error) {
	columns, names := []ml.Column{ml.PictureColumn()}, uploadFields
	if len(wanted) == 1 {
		names = []string{wanted[0].Name}
	}
	var all []guess
	for _, name := range names {
		all = append(all, guess{format: upload{field: name}, columns: columns})
	}
	best, picky, no := s.choose(ctx, all, samples(columns)[:1])
	switch {
	case best != nil:
		return best, nil, nil
	case wanted == nil && len(no.missing) == 1:
		return s.tryUploads(ctx, no.missing)
	}
	return nil, picky, fmt.Errorf("%s takes no picture at %s: %w. Write the path of your app in the URL, and call the field file",
		s.base.Host, cmp.Or(s.base.Path, "/predict"), no)
}
