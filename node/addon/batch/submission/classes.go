package submission

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
)

// CheckClasses refuses a teammate's unconfirmed classes, which may be other codes for this node's, unless the sample
// has them.
func (s *Sample) CheckClasses(unconfirmed []string) error {
	unknown := slices.DeleteFunc(slices.Clone(unconfirmed), s.hasClass)
	if len(unknown) == 0 {
		return nil
	}
	const text = "a teammate has classes that neither your table nor %s has: %s. " +
		"If they are codes for yours, use the same labels. If they are further classes, run: caucus set --trust NAME"
	return fmt.Errorf(text, s.file, phrase.Excerpt(unknown, 5))
}

// hasClass reports whether the sample has a class in a column's name, or among its predictions.
func (s *Sample) hasClass(class string) bool {
	for column, name := range s.names {
		isNamed := ml.MatchLabel([]string{name}, class) >= 0 || strings.HasSuffix(name, "_"+class)
		isCopied := s.InputColumn(name) >= 0
		isID := s.rows > 2 && s.isUnique(column) && column < len(s.names)-1
		if isNamed || !isCopied && !isID && ml.MatchLabel(s.values[column], class) >= 0 {
			return true
		}
	}
	return false
}

// HasStandardClasses reports whether the sample names a class in the standard way where the node's table has its own
// spelling, as setosa and p_setosa do.
func (s *Sample) HasStandardClasses(spelling ml.Spelling) bool {
	for _, text := range append(slices.Concat(s.values...), s.names...) {
		text = strings.ToLower(text)
		for standard, own := range spelling.Classes {
			if strings.HasSuffix(text, standard) && !strings.HasSuffix(text, strings.ToLower(own)) {
				return true
			}
		}
	}
	return false
}
