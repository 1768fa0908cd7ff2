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

// uploadFields lists common names of the request field that holds the picture.
var uploadFields = []string{"file", "image", "img", "picture", "photo", "upload", "imagefile", "image_file", "files", "data", "my_image", "image_base64"}

var isPictureField = regexp.MustCompile(`(?i)image|img|picture|photo|file|64`).MatchString

// upload is the format that POSTs a picture as a multipart form or inside JSON.
type upload struct {
	flask
	field  string
	inJSON func(file []byte) string // encodes the file as a JSON string; nil sends a multipart form
}

// A rawBody is a request body that is already encoded.
type rawBody struct {
	contentType string
	body        []byte
}

func (u upload) ask(ctx context.Context, base endpoint, b batch) ([]any, error) {
	file, err := picture.Content(textOf(b.rows[0][0]))
	if err != nil {
		return nil, refuse("%v", err)
	}
	if u.inJSON != nil {
		answer, err := base.ask(ctx, withDefaultPath(base.URL, "/predict"), map[string]string{u.field: u.inJSON(file)})
		return []any{answer}, cmp.Or(err, errorIn(answer))
	}
	// The file name needs the right extension, because apps check it. It is random because many apps save an upload under its
	// name, so concurrent requests with one name would overwrite each other.
	kind := http.DetectContentType(file)
	name := rand.Text()[:12] + "." + strings.Replace(path.Base(kind), "jpeg", "jpg", 1)
	var body bytes.Buffer // writes to a Buffer cannot fail, so errors are ignored below
	form := multipart.NewWriter(&body)
	part, _ := form.CreatePart(textproto.MIMEHeader{"Content-Type": {kind}, "Content-Disposition": {multipart.FileContentDisposition(u.field, name)}})
	_, _ = part.Write(file)
	_ = form.Close()
	answer, err := base.ask(ctx, withDefaultPath(base.URL, "/predict"), rawBody{form.FormDataContentType(), body.Bytes()})
	return []any{answer}, cmp.Or(err, errorIn(answer))
}

// tryUploads finds out by trial how an app wants pictures sent. wanted lists any fields that FastAPI reported as missing.
func (s *Server) tryUploads(ctx context.Context, wanted fields) (_ *candidate, retryable []candidate, _ error) {
	columns, names := []ml.Column{ml.PictureColumn()}, uploadFields
	for _, g := range findOpenAPI(ctx, s.base, columns) {
		names = append(g.fields.names(), names...)
	}
	if len(wanted) == 1 {
		names = []string{wanted[0].Name}
	}
	var all []candidate
	for _, name := range names {
		all = append(all, candidate{format: upload{field: name}, columns: columns})
		if s.Card().TakesFile() || isPictureField(name) { // base64 only if it seems to want pictures: a text model accepts it too
			all = append(all, candidate{format: upload{field: name, inJSON: base64.StdEncoding.EncodeToString}, columns: columns})
			all = append(all, candidate{format: upload{field: name, inJSON: picture.Inline}, columns: columns})
		}
	}
	best, retryable, no := s.choose(ctx, all, samples(columns)[:1])
	switch {
	case best != nil:
		return best, nil, nil
	case wanted == nil && len(no.missing) == 1:
		return s.tryUploads(ctx, no.missing)
	}
	return nil, retryable, fmt.Errorf("%s accepts no image at %s: %w. Add your app's route to the URL, and name the field file or image",
		s.base.Host, cmp.Or(s.base.Path, "/predict"), no)
}
