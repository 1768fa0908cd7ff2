package upstream

import (
	"context"
	"fmt"
	"strings"

	"caucus/ml"
)

// wantsCodes checks whether the server accepts the refused rows once their categories are replaced by numbers. If so, it
// returns a refusal with advice, because only the model's owner knows the right encoding. Otherwise it returns nil.
func (s *Server) wantsCodes(ctx context.Context, refused []candidate, rows []ml.Row) *refusal {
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
	works, _, _ := s.choose(ctx, refused, coded)
	if works == nil {
		return nil
	}
	_, err := s.test(ctx, works, rows)
	if asRefusal(err) == nil {
		return nil
	}
	const text = "%v. It answers if it gets numbers in place of the words in %s. " +
		"Let the app turn these words into its codes, or write the codes into the table of --data"
	return &refusal{reason: fmt.Sprintf(text, err, strings.Join(names[:min(len(names), 12)], ", ")), kind: needsCodes}
}
