package upstream

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"path"
	"regexp"
	"strings"

	"caucus/ml"
	"caucus/ml/picture"
)

// uploadFields are the usual names of the field that has the file.
var uploadFields = []string{"file", "image", "img", "picture", "photo", "upload", "imagefile", "image_file", "files", "data", "my_image", "image_base64"}

var isPictureField = regexp.MustCompile(`(?i)image|img|picture|photo|file|64`).MatchString

// upload posts a picture as a web page does, or in JSON.
type upload struct {
	flask
	field  string
	inJSON func(file []byte) string // nil for a form
}

// An encoded question is sent as it is.
type encoded struct {
	kind string
	body []byte
}

func (u upload) ask(ctx context.Context, base site, rows []ml.Row) ([]any, error) {
	file, err := picture.Content(rows[0].At(0).String())
	if err != nil {
		return nil, refuse("%v", err)
	}
	if u.inJSON != nil {
		answer, err := base.ask(ctx, at(base.URL, "/predict"), map[string]string{u.field: u.inJSON(file)})
		return []any{answer}, cmp.Or(err, problemIn(answer))
	}
	// Apps look at the ending, and many save the file under its name while others arrive.
	kind := http.DetectContentType(file)
	name := rand.Text()[:12] + "." + strings.Replace(path.Base(kind), "jpeg", "jpg", 1)
	var body bytes.Buffer // it takes all, so there is no error
	form := multipart.NewWriter(&body)
	part, _ := form.CreatePart(textproto.MIMEHeader{"Content-Type": {kind}, "Content-Disposition": {multipart.FileContentDisposition(u.field, name)}})
	_, _ = part.Write(file)
	_ = form.Close()
	answer, err := base.ask(ctx, at(base.URL, "/predict"), encoded{form.FormDataContentType(), body.Bytes()})
	return []any{answer}, cmp.Or(err, problemIn(answer))
}

// tryUploads is as try, for an app that takes pictures. wanted are the fields that FastAPI has missed, if any.
func (s *Server) tryUploads(ctx context.Context, wanted fields) (_ *guess, picky []guess, _ error) {
	columns, names := []ml.Column{ml.PictureColumn()}, uploadFields
	for _, g := range described(ctx, s.base, columns) {
		names = append(g.fields.names(), names...)
	}
	if len(wanted) == 1 {
		names = []string{wanted[0].Name}
	}
	var all []guess
	for _, name := range names {
		all = append(all, guess{format: upload{field: name}, columns: columns})
		if s.Card().TakesFile() || isPictureField(name) { // else it may take any text
			all = append(all, guess{format: upload{field: name, inJSON: base64.StdEncoding.EncodeToString}, columns: columns})
			all = append(all, guess{format: upload{field: name, inJSON: picture.Inline}, columns: columns})
		}
	}
	best, picky, no := s.choose(ctx, all, samples(columns)[:1])
	switch {
	case best != nil:
		return best, nil, nil
	case wanted == nil && len(no.missing) == 1:
		return s.tryUploads(ctx, no.missing)
	}
	return nil, picky, fmt.Errorf("%s takes no picture at %s: %w. Write the path of your app in the URL, and call the field file or image",
		s.base.Host, cmp.Or(s.base.Path, "/predict"), no)
}
