package upstream

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"regexp"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/node/model/upstream/wire"
)

// uploadFields lists common names of the request field that holds the picture.
var uploadFields = []string{"file", "image", "img", "picture", "photo", "upload", "imagefile", "image_file", "files", "data", "my_image", "image_base64"}

var isImageField = regexp.MustCompile(`(?i)image|img|picture|photo|file|64`).MatchString

// tryUploads finds out by trial how an app wants pictures sent. wanted lists any fields that FastAPI reported as missing.
func (s *Server) tryUploads(ctx context.Context, wanted fields) (_ *candidate, retryable []candidate, _ error) {
	columns, names := []ml.Column{ml.ImageColumn()}, uploadFields
	for _, g := range findOpenAPI(ctx, s.base, columns) {
		names = append(g.fields.names(), names...)
	}
	if len(wanted) == 1 {
		names = []string{wanted[0].Name}
	}
	path := s.uploadPath(ctx)
	var all []candidate
	for _, name := range names {
		all = append(all, candidate{Format: wire.Upload{Path: path, Field: name}, columns: columns})
		if s.Card().TakesFile() || isImageField(name) { // base64 only if it seems to want pictures: a text model accepts it too
			all = append(all, candidate{Format: wire.Upload{Path: path, Field: name, InJSON: base64.StdEncoding.EncodeToString}, columns: columns})
			all = append(all, candidate{Format: wire.Upload{Path: path, Field: name, InJSON: images.Inline}, columns: columns})
		}
	}
	best, retryable, no := s.choose(ctx, all, samples(columns)[:1])
	switch {
	case best != nil:
		return best, nil, nil
	case no.Busy:
		return nil, nil, no
	case wanted == nil && len(missingFields(no)) == 1:
		return s.tryUploads(ctx, missingFields(no))
	}
	const text = "%s accepts no image at %s: %w. Add your app's route to the URL, and name the field file or image. " +
		"Or pass a curl command with -F FIELD=@photo.jpg"
	return nil, retryable, fmt.Errorf(text, s.base.Host, path, no)
}

// uploadPath returns the route for images: that of the URL, or /predict, or / if only that takes a POST. A home page
// may answer anything, so it is tried only for a model that is known to take images.
func (s *Server) uploadPath(ctx context.Context) string {
	exists := func(path string) bool {
		f := &candidate{Format: wire.Upload{Path: path, Field: uploadFields[0]}, width: 1}
		_, err := s.askOne(ctx, f, ml.Row{images.Sample()})
		no := wire.AsRefusal(err)
		return no == nil || no.Kind != wire.NoRoute
	}
	if s.base.Path == "" && s.Card().TakesFile() && !exists("/predict") && exists("/") {
		return "/"
	}
	return cmp.Or(s.base.Path, "/predict")
}
