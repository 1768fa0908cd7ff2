package upstream

import (
	"context"
	"fmt"
	"strings"

	"caucus/ml"
)

// wantsCodes finds out whether a server has refused rows only because they have words: it answers when numbers stand in
// their place. Then it returns what to tell the owner, else nil. Only the owner knows which number is which word.
func (s *Server) wantsCodes(ctx context.Context, refused []guess, rows []ml.Row) *refusal {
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
	return &refusal{reason: fmt.Sprintf(text, err, strings.Join(names[:min(len(names), 12)], ", ")), telling: needsCodes}
}
