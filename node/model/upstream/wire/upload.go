package wire

import (
	"bytes"
	"context"
	"crypto/rand"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"path"
	"strings"

	"caucus/ml/picture"
)

// Upload is the format that POSTs a picture as a multipart form or inside JSON.
type Upload struct {
	flask
	Field  string
	InJSON func(file []byte) string // encodes the file as a JSON string; nil sends a multipart form
}

// Ask implements Format.
func (u Upload) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	file, err := picture.Content(TextOf(b.Rows[0][0]))
	if err != nil {
		return nil, Refuse("%v", err)
	}
	if u.InJSON != nil {
		answer, err := base.fetch(ctx, withDefaultPath(base.URL, "/predict"), map[string]string{u.Field: u.InJSON(file)})
		return []Reply{answer}, err
	}
	// The file name needs the right extension, because apps check it. It is random because many apps save an upload under its
	// name, so concurrent requests with one name would overwrite each other.
	kind := http.DetectContentType(file)
	name := rand.Text()[:12] + "." + strings.Replace(path.Base(kind), "jpeg", "jpg", 1)
	var body bytes.Buffer // writes to a Buffer cannot fail, so errors are ignored below
	form := multipart.NewWriter(&body)
	part, _ := form.CreatePart(textproto.MIMEHeader{"Content-Type": {kind}, "Content-Disposition": {multipart.FileContentDisposition(u.Field, name)}})
	_, _ = part.Write(file)
	_ = form.Close()
	answer, err := base.fetch(ctx, withDefaultPath(base.URL, "/predict"), rawBody{form.FormDataContentType(), body.Bytes()})
	return []Reply{answer}, err
}
