package upstream

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"caucus/ml"
)

var prices = Options{Target: "price", Number: &ml.NumberCard{}, Columns: []ml.Column{{Name: "area", Min: 40, Max: 200, Typical: 90}, {Name: "year", Min: 1920, Max: 2020, Typical: 1970}}}

// Small servers answer in many ways.
func TestRegressionReplyFormatsAreParsed(t *testing.T) {
	for _, form := range []string{`{"prediction": %v}`, `[%v]`, `{"predictions": [[%v]]}`, `%v`} {
		server := serve(t, func(w http.ResponseWriter, r *http.Request) {
			var row struct{ Area, Year float64 }
			if r.Method != http.MethodPost || json.NewDecoder(r.Body).Decode(&row) != nil || row.Area == 0 {
				w.WriteHeader(http.StatusUnprocessableEntity)
				return
			}
			fmt.Fprintf(w, form, 1000*row.Area+0.5)
		})
		m := mustOpen(t, server.URL, prices)
		p, err := m.Predict(t.Context(), []ml.Row{{ml.Number(60), ml.Number(1950)}})
		if err != nil || p[0].Number != 60_000.5 || p[0].Abstain != "" {
			t.Errorf("%s: %+v, %v", form, p, err)
		}

		// Without options, it learns from its team that a number is wanted.
		m = mustOpen(t, server.URL, Options{Columns: prices.Columns})
		if c := m.Named(ml.Card{Target: "price", Number: &ml.NumberCard{Error: 5}}).Card(); c.Target != "price" || c.Number == nil || c.Number.Error != 0 {
			t.Errorf("%s: the card is %+v", form, c)
		}
	}
}
