package upstream

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// This file explains why no request format works.

const curlAdvice = "For other field names or a header, pass a working curl command in place of the URL"

// An attemptLog keeps the request formats that came closest to working.
type attemptLog struct {
	reasons  map[string]bool // the errors for requests with the user's column names
	refused  *candidate      // the one whose error is reported
	answered []*candidate    // those with a successful reply that was no vote, one for each distinct reply

	isCutShort bool // see needsOnlySelector
}

func (l *attemptLog) addAnswered(f *candidate) {
	const maxKept = 6
	isSame := func(other *candidate) bool {
		return other.repliesDiffer() == f.repliesDiffer() && content(other.samples()[0].Reply) == content(f.samples()[0].Reply)
	}
	if f.samples() != nil && len(l.answered) < maxKept && !slices.ContainsFunc(l.answered, isSame) {
		l.answered = append(l.answered, f)
	}
}

// logRefusal records the refusal of f, and returns the most telling one. best is that of the earlier formats, or nil.
func (s *Server) logRefusal(log *attemptLog, f *candidate, no, best *wire.Refusal) *wire.Refusal {
	if f.Fields != nil && no.Kind > wire.NoRoute {
		no.Kind = max(no.Kind, wire.Explained) // rank this error higher: the request followed the server's own schema
	}
	if best == nil || s.tellsMore(f, no, log, best) {
		best = no
		log.refused = f
	}
	log.addAnswered(f)
	if naming.SameOrder(f.Columns, s.Card().Columns) {
		log.reasons[no.Reason] = true
	}
	return best
}

// tellsMore reports whether the refusal of the format f is more telling than that of an earlier one. Among equals, it
// prefers a request with the user's column names, and then an error that no earlier request has got: the first probes
// fail for their content type, and a new error comes from deeper in the app.
func (s *Server) tellsMore(f *candidate, no *wire.Refusal, log *attemptLog, best *wire.Refusal) bool {
	if no.Kind != best.Kind || log.refused.Fields != nil {
		return no.Kind > best.Kind
	}
	if isWrongContentType(no) || isWrongContentType(best) {
		return !isWrongContentType(no)
	}
	own := s.Card().Columns
	if naming.IsNumbered(own) || !f.Traits().Flat || !naming.SameOrder(f.Columns, own) {
		return false
	}
	return !naming.SameOrder(log.refused.Columns, own) || !log.reasons[no.Reason]
}

func (s *Server) notUnderstood(ctx context.Context, no *wire.Refusal) error {
	if no.Busy {
		return no
	}
	return fmt.Errorf("%s responds, but not like a model server: %w", s.base.Host, s.advise(ctx, no))
}

// wantsCodes checks whether the server accepts the refused rows once their categories are replaced by numbers. If so, it
// returns a refusal with advice, because only the model's owner knows the right encoding. Otherwise it returns nil.
func (s *Server) wantsCodes(ctx context.Context, refused []formats.Candidate, rows []ml.Row) *wire.Refusal {
	var names []string
	coded := ml.CloneRows(rows)
	for j, c := range s.Card().Columns {
		if len(c.Values) == 0 {
			continue
		}
		names = append(names, c.Name)
		for i := range coded {
			coded[i][j] = ml.Number(float64(i))
		}
	}
	if names == nil {
		return nil
	}
	works, _, _ := s.choose(ctx, formats.WithForm(contract.AsParsed, refused), coded)
	if works == nil {
		return nil
	}
	_, err := s.test(ctx, works, rows)
	if wire.AsRefusal(err) == nil {
		return nil
	}
	const text = "%v. It works if the categories in %s are replaced by numbers. " +
		"Encode them in the app, or in the table of --data"
	return &wire.Refusal{Reason: fmt.Sprintf(text, err, strings.Join(names[:min(len(names), 12)], ", ")), Kind: wire.NeedsCodes}
}

// advise returns the refusal with advice for the user, if the server's reply does not explain the problem well enough.
func (s *Server) advise(ctx context.Context, no *wire.Refusal) error {
	if no.Kind == wire.Explained && no.Status == http.StatusBadRequest && s.base.RawQuery == "" {
		return fmt.Errorf("%w. If it needs a constant field, add it to the URL, as in ?model=small. %s", no, curlAdvice)
	}
	if isRedirect := no.Status/100 == 3; no.Kind == wire.Explained && !isRedirect {
		return fmt.Errorf("%w. %s", no, curlAdvice)
	}
	if no.Kind > wire.StatusOnly || no.Status == 0 {
		return no
	}
	home := *s.base.URL
	home.Path = "/"
	if page, _ := s.base.Send(ctx, home.String(), "", nil); bytes.Contains(bytes.ToLower(page), []byte("<form")) {
		return wire.Refuse("it returns a web page, and none of the usual requests works. %s", wire.PasteAdvice)
	}
	if no.Kind == wire.NoRoute {
		const text = "it has no prediction route at %s. Add your app's route to the URL%s"
		return wire.Refuse(text, cmp.Or(s.base.Path, "/predict"), s.routeHint(ctx))
	}
	const advice = "If it needs other features, name them with --feature-names or --data. " + curlAdvice
	if naming.IsNumbered(s.Card().Columns) { // without column names, the model may be one for pictures
		return fmt.Errorf("%w. If it takes an image, name its field file or image. %s", no, advice)
	}
	return fmt.Errorf("%w. %s", no, advice)
}

// routeHint lists the routes that the server describes. They are not tried, since one might retrain or delete the model.
func (s *Server) routeHint(ctx context.Context) string {
	if routes := s.metadata(ctx).PostRoutes(ctx); routes != nil {
		return fmt.Sprintf(". It has %.200s", strings.Join(routes, ", "))
	}
	if s.stated.isRoot {
		return ". If the route is /, pass a working curl command in place of the URL"
	}
	return ", such as " + s.Origin() + "/api/iris"
}

// isWrongContentType reports whether an error is only about the encoding of a probe. Apps often quote it in their own.
func isWrongContentType(no *wire.Refusal) bool {
	const status = http.StatusUnsupportedMediaType
	return no.Status == status || strings.Contains(no.Reason, http.StatusText(status))
}
