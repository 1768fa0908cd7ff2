package formats

import (
	"context"
	"encoding/base64"
	"regexp"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/node/model/upstream/wire"
)

// uploadFields lists common names of the request field that holds the picture.
var uploadFields = []string{
	"file", "image", "img", "picture", "photo", "upload", "imagefile",
	"image_file", "files", "data", "my_image", "image_base64",
}

// IsImageField reports whether a field's name suggests that it holds an image.
var IsImageField = regexp.MustCompile(`(?i)image|img|picture|photo|file|64`).MatchString

// UploadFields returns the names to try for the field with the image: those of the server's schema, then common ones.
func (m Metadata) UploadFields(ctx context.Context) []string {
	names := uploadFields
	for _, c := range m.openAPI(ctx, []ml.Column{ml.ImageColumn()}) {
		names = append(c.Fields.Names(), names...)
	}
	return names
}

// Uploads returns the ways to send an image to a path, in a field with one of the names. A text model accepts base64
// too, so that is tried only if the name suggests an image, or the model is known to take images.
func Uploads(path string, names []string, takesImages bool) (all []Candidate) {
	add := func(format wire.Upload) {
		all = append(all, Candidate{Format: format, Columns: []ml.Column{ml.ImageColumn()}})
	}
	for _, name := range names {
		add(wire.Upload{Path: path, Field: name})
		if takesImages || IsImageField(name) {
			add(wire.Upload{Path: path, Field: name, InJSON: base64.StdEncoding.EncodeToString})
			add(wire.Upload{Path: path, Field: name, InJSON: images.Inline})
		}
	}
	return all
}
