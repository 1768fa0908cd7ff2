package wire

import (
	"bytes"
	"cmp"
	"context"
	"mime/multipart"
	"net/http"
	"net/textproto"

	"caucus/ml/images"
	"caucus/node/model/upstream/curl"
)

// Upload is the format that POSTs a picture as a multipart form or inside JSON.
type Upload struct {
	flask
	Path   string // if the URL has none; "" is /predict
	Field  string
	InJSON func(file []byte) string // encodes the file as a JSON string; nil sends a multipart form
}

// Traits implements Format.
func (Upload) Traits() Traits { return Traits{} }

// Ask implements Format.
func (u Upload) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	file, err := images.Content(TextOf(b.Rows[0][0]))
	if err != nil {
		return nil, RefusePublicly("%v", err)
	}
	defer traceOf(ctx).hideImage(b)
	address := withDefaultPath(base.URL, cmp.Or(u.Path, "/predict"))
	if u.InJSON != nil {
		answer, err := base.fetch(ctx, address, map[string]string{u.Field: u.InJSON(file)})
		return []Reply{answer}, err
	}
	kind, name := http.DetectContentType(file), curl.ImageName(file)
	var body bytes.Buffer // writes to a Buffer cannot fail, so errors are ignored below
	form := multipart.NewWriter(&body)
	part, _ := form.CreatePart(textproto.MIMEHeader{"Content-Type": {kind}, "Content-Disposition": {multipart.FileContentDisposition(u.Field, name)}})
	_, _ = part.Write(file)
	_ = form.Close()
	answer, err := base.fetch(ctx, address, rawBody{form.FormDataContentType(), body.Bytes()})
	return []Reply{answer}, err
}
