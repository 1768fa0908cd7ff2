package upstream

import (
	"context"
	"slices"

	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
)

// This file keeps a URL such as /predict?template={{x}} working, whose braces are no placeholder.

const literalBracesNote = "the URL's {{...}} names no feature, so it is sent as written. " +
	"For a placeholder, write a feature's name between the braces"

// hasLiteralBraces reports whether text is a URL in which no braces name a feature.
func (o Options) hasLiteralBraces(text string) bool {
	isFeature := func(name string) bool {
		_, ok := o.column(name)
		return ok && !o.isLiteral
	}
	names := curl.PlaceholdersInURL(text)
	return names != nil && !slices.ContainsFunc(names, isFeature)
}

// orWithLiteralBraces decides by trial if the features are unknown, so that any name could be one. It returns s, unless
// the app responds to the test rows only when the braces are literal.
func (s *Server) orWithLiteralBraces(ctx context.Context, text string, o Options) *Server {
	isOpen := len(o.Columns) == 0 && o.Reply == contract.Settings{} && curl.PlaceholdersInURL(text) != nil
	if !isOpen || s.Detected().RespondsToRows() {
		return s
	}
	o.isLiteral = true
	if literal, err := connect(ctx, text, o); err == nil && literal.Detected().RespondsToRows() {
		return literal
	}
	return s
}
