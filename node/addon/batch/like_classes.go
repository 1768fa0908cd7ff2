package batch

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
)

// checkClasses refuses a submission with a teammate's classes that may be other codes for this node's, unless the sample has them.
func (j *job) checkClasses() error {
	unknown := slices.DeleteFunc(slices.Clone(j.card.Unconfirmed), j.sample.hasClass)
	if len(unknown) == 0 {
		return nil
	}
	const text = "a teammate has classes that neither your table nor %s has: %s. If they are codes for yours, use the same labels. " +
		"If they are further classes, run: caucus set --trust NAME"
	return fmt.Errorf(text, j.sample.file, phrase.Excerpt(unknown, 5))
}

// hasClass reports whether the sample has a class in a column's name, or among its predictions.
func (s *sample) hasClass(class string) bool {
	for column, name := range s.names {
		isNamed := ml.MatchLabel([]string{name}, class) >= 0 || strings.HasSuffix(name, "_"+class)
		isCopied := s.input != nil && ml.FindName(s.input.names, name) >= 0
		isID := s.rows > 2 && s.isUnique(column) && column < len(s.names)-1
		if isNamed || !isCopied && !isID && ml.MatchLabel(s.values[column], class) >= 0 {
			return true
		}
	}
	return false
}
