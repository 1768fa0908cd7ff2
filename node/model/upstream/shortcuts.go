package upstream

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

// This file shortens the search for a request format by what the earlier attempts have shown.

// routeOf returns a text that is equal only for formats with the same method and path, or "" for other protocols.
func (s *Server) routeOf(f *candidate) string {
	switch f := f.Format.(type) {
	case wire.Query:
		if !f.Post && !f.Form {
			return "GET " + cmp.Or(s.base.Path, f.Path)
		}
		return "POST " + cmp.Or(s.base.Path, f.Path)
	case wire.JSONBody:
		return "POST " + cmp.Or(s.base.Path, f.Path)
	case wire.MLflow:
		return "POST " + cmp.Or(s.base.Path, fmt.Sprint("MLflow ", f.Azure))
	case wire.Serving:
		return "Serving"
	}
	return ""
}

// closesRoute reports whether a refusal makes other requests to its route futile.
func (s *Server) closesRoute(f *candidate, no *wire.Refusal) bool {
	route := s.routeOf(f)
	switch {
	case route == "":
		return false
	case no.Status == http.StatusNotFound: // an app's own view may say that of a missing field
		isGuessed := s.base.Path == "" && route != "GET " && route != "POST "
		return isGuessed && wire.NewReply(no.Body).IsPage()
	case isTurnedAway(no): // a view may do that to wrong fields, so the user's names get their turn
		spellings := s.spellings()
		isLast := !is[wire.JSONBody](f) && !is[wire.MLflow](f) && slices.Equal(ml.Names(f.columns), spellings[len(spellings)-1])
		return isLast && hasRealNames(f) && s.base.RawQuery == ""
	}
	return no.Kind == wire.NoRoute && no.Status != 0
}

// isTurnedAway reports whether a request was redirected or denied, as by a login.
func isTurnedAway(no *wire.Refusal) bool {
	return no.Status/100 == 3 || no.Status == http.StatusUnauthorized || no.Status == http.StatusForbidden
}

// mayBeAboutValues reports whether a refused format may work with other values.
func mayBeAboutValues(f *candidate, no *wire.Refusal) bool {
	if isTurnedAway(no) {
		return hasRealNames(f)
	}
	return no.Kind != wire.NoRoute || no.Status == 0
}

// plainEncoding returns how a format sends a flat record of named values, or "" if it sends something else.
func plainEncoding(f *candidate) string {
	query, isQuery := f.Format.(wire.Query)
	body, isJSON := f.Format.(wire.JSONBody)
	switch {
	case f.columns == nil:
	case isQuery:
		return fmt.Sprint("query ", query.Form, query.Fixed != nil)
	case isJSON && body.Wrappers == nil:
		return fmt.Sprint("JSON ", body.Fixed != nil)
	}
	return ""
}

// hasRealNames reports whether f follows the server's schema, or is a flat record without placeholder names.
func hasRealNames(f *candidate) bool {
	return f.fields != nil || plainEncoding(f) != "" && !isNumbered(f.columns)
}

// readsNames reports whether the server, which has answered f, did worse with the same request under placeholder names.
// Then it does not just predict from defaults.
func (l *attemptLog) readsNames(f *candidate) bool {
	return hasRealNames(f) && slices.ContainsFunc(l.failed, func(other *candidate) bool {
		isTwin := !hasRealNames(other) && plainEncoding(other) == plainEncoding(f)
		isWorse := other.samples() == nil || f.repliesDiffer() && !other.repliesDiffer()
		return isTwin && isWorse
	})
}

// needsOnlySelector reports whether the server reads the rows of f, although its replies are no votes.
func (s *Server) needsOnlySelector(ctx context.Context, f *candidate, no *wire.Refusal, log *attemptLog) bool {
	if no.Status != 0 || f.samples() == nil {
		return false
	}
	if card := s.cardOf(f); card.TakesFile() && slices.Contains(log.answered, f) {
		const pictures = 4
		more := *f
		s.collect(ctx, &more, s.pictureTrial(ctx, card, pictures))
		return more.repliesDiffer()
	}
	if query, ok := f.Format.(wire.Query); ok && f.samples()[0].Reply.IsPage() {
		return query.Form && (f.repliesDiffer() || log.readsNames(f)) // a GET may just show the form
	}
	return f.fields != nil || log.readsNames(f)
}
