package detect

import (
	"cmp"
	"context"
	"fmt"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/wire"
)

// tryUploads finds out by trial how an app wants pictures sent. wanted lists any fields that FastAPI reported as missing.
func (s *search) tryUploads(ctx context.Context, wanted formats.Fields) (_ *probe, retryable []formats.Candidate, _ error) {
	columns := []ml.Column{ml.ImageColumn()}
	names := s.metadata().UploadFields(ctx)
	if len(wanted) == 1 {
		names = wanted.Names()
	}
	path := s.uploadPath(ctx)
	all := formats.Uploads(path, names, s.card.TakesFile())
	best, retryable, no := s.choose(ctx, all, samples(columns)[:1])
	switch {
	case best != nil:
		return best, nil, nil
	case no.Busy:
		return nil, nil, no
	case wanted == nil && len(formats.MissingFields(no)) == 1:
		return s.tryUploads(ctx, formats.MissingFields(no))
	}
	const text = "%s accepts no image at %s: %w. Add your app's route to the URL, and name the field file or image. " +
		"Or pass a curl command with -F FIELD=@photo.jpg"
	return nil, retryable, fmt.Errorf(text, s.app.Host, path, no)
}

// uploadPath returns the route for images: that of the URL, or /predict, or / if only that takes a POST. A home page
// may answer anything, so it is tried only for a model that is known to take images.
func (s *search) uploadPath(ctx context.Context) string {
	exists := func(path string) bool {
		p := s.newProbe(formats.Candidate{Format: wire.Upload{Path: path, Field: "file"}})
		p.width = 1
		_, err := p.ask(ctx, ml.Row{images.Sample()})
		no := wire.AsRefusal(err)
		return no == nil || no.Kind != wire.NoRoute
	}
	if s.app.Path == "" && s.card.TakesFile() && !exists("/predict") && exists("/") {
		return "/"
	}
	return cmp.Or(s.app.Path, "/predict")
}
