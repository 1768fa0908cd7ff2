package detect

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
	own      []ml.Column     // the user's columns
	reasons  map[string]bool // the errors for requests with their names
	reason   *wire.Refusal   // the most telling error
	refused  *Detected       // the format that got it
	answered []*Detected     // those with a successful reply that was no vote, one for each distinct reply

	isCutShort bool // see needsOnlySelector
}

// add records the refusal of d. It reports whether d was added to the answered formats.
func (l *attemptLog) add(d *Detected, no *wire.Refusal) (isNewReply bool) {
	const maxAnswered = 6
	if d.Fields != nil && no.Kind > wire.NoRoute {
		no.Kind = max(no.Kind, wire.Explained) // rank this error higher: the request followed the server's own schema
	}
	if l.reason == nil || l.tellsMore(d, no) {
		l.reason = no
		l.refused = d
	}
	if naming.SameOrder(d.Columns, l.own) {
		l.reasons[no.Reason] = true
	}
	firstReply := func(d *Detected) string { return content(d.samples.list()[0].Reply) }
	isSame := func(other *Detected) bool {
		return other.samples.differ() == d.samples.differ() && firstReply(other) == firstReply(d)
	}
	if d.samples.list() == nil || len(l.answered) == maxAnswered || slices.ContainsFunc(l.answered, isSame) {
		return false
	}
	l.answered = append(l.answered, d)
	return true
}

// tellsMore reports whether the refusal of d is more telling than the best so far. Among equals, it prefers a request
// with the user's column names, and then an error that no earlier request has got: the first probes fail for their
// content type, and a new error comes from deeper in the app.
func (l *attemptLog) tellsMore(d *Detected, no *wire.Refusal) bool {
	if no.Kind != l.reason.Kind || l.refused.Fields != nil {
		return no.Kind > l.reason.Kind
	}
	if isWrongContentType(no) || isWrongContentType(l.reason) {
		return !isWrongContentType(no)
	}
	if naming.IsNumbered(l.own) || !d.Traits().Flat || !naming.SameOrder(d.Columns, l.own) {
		return false
	}
	return !naming.SameOrder(l.refused.Columns, l.own) || !l.reasons[no.Reason]
}

// notUnderstood returns the error of a search in which no was the most telling refusal.
func (s *search) notUnderstood(ctx context.Context, no *wire.Refusal) error {
	if no.Busy {
		return no
	}
	return fmt.Errorf("%s responds, but not like a model server: %w", s.app.Host, s.advise(ctx, no))
}

// wantsCodes checks whether the server accepts the refused rows once their categories are replaced by numbers. If so, it
// returns a refusal with advice, because only the model's owner knows the right encoding. Otherwise it returns nil.
func (s *search) wantsCodes(ctx context.Context, refused []formats.Candidate, rows []ml.Row) *wire.Refusal {
	var names []string
	coded := ml.CloneRows(rows)
	for j, c := range s.card.Columns {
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
	_, err := works.test(ctx, rows)
	if wire.AsRefusal(err) == nil {
		return nil
	}
	const text = "%v. It works if the categories in %s are replaced by numbers. " +
		"Encode them in the app, or in the table of --data"
	return &wire.Refusal{Reason: fmt.Sprintf(text, err, strings.Join(names[:min(len(names), 12)], ", ")), Kind: wire.NeedsCodes}
}

// advise returns the refusal with advice for the user, if the server's reply does not explain the problem well enough.
func (s *search) advise(ctx context.Context, no *wire.Refusal) error {
	if no.Kind == wire.Explained && no.Status == http.StatusBadRequest && s.app.RawQuery == "" {
		return fmt.Errorf("%w. If it needs a constant field, add it to the URL, as in ?model=small. %s", no, curlAdvice)
	}
	if isRedirect := no.Status/100 == 3; no.Kind == wire.Explained && !isRedirect {
		return fmt.Errorf("%w. %s", no, curlAdvice)
	}
	if no.Kind > wire.StatusOnly || no.Status == 0 {
		return no
	}
	home := *s.app.URL
	home.Path = "/"
	if page, _ := s.app.Send(ctx, home.String(), "", nil); bytes.Contains(bytes.ToLower(page), []byte("<form")) {
		return wire.Refuse("it returns a web page, and none of the usual requests works. %s", wire.PasteAdvice)
	}
	if no.Kind == wire.NoRoute {
		const text = "it has no prediction route at %s. Add your app's route to the URL%s"
		return wire.Refuse(text, cmp.Or(s.app.Path, "/predict"), s.routeHint(ctx))
	}
	const advice = "If it needs other features, name them with --feature-names or --data. " + curlAdvice
	if naming.IsNumbered(s.card.Columns) { // without column names, the model may be one for pictures
		return fmt.Errorf("%w. If it takes an image, name its field file or image. %s", no, advice)
	}
	return fmt.Errorf("%w. %s", no, advice)
}

// routeHint lists the routes that the server describes. They are not tried, since one might retrain or delete the model.
func (s *search) routeHint(ctx context.Context) string {
	if routes := s.metadata().PostRoutes(ctx); routes != nil {
		return fmt.Sprintf(". It has %.200s", strings.Join(routes, ", "))
	}
	if s.known.Stated.IsRoot {
		return ". If the route is /, pass a working curl command in place of the URL"
	}
	return ", such as " + s.app.Scheme + "://" + s.app.Host + "/api/iris"
}

// isWrongContentType reports whether an error is only about the encoding of a probe. Apps often quote it in their own.
func isWrongContentType(no *wire.Refusal) bool {
	const status = http.StatusUnsupportedMediaType
	return no.Status == status || strings.Contains(no.Reason, http.StatusText(status))
}
