package upstream

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
)

func TestAppThatRefusesFractionsGetsItsStatedNames(t *testing.T) {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) {
		rooms, err := strconv.Atoi(cmp.Or(r.URL.Query().Get("rooms"), "0"))
		if err != nil {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		fmt.Fprintf(w, `{"prediction":%d}`, 100*rooms)
	})
	stated := Options{Number: &ml.NumberCard{}, Columns: naming.Columns([]string{"area", "rooms"}), Ordered: true}
	m := mustOpen(t, app.URL, stated)
	p, err := m.Predict(t.Context(), []ml.Row{numbers(50.5, 2), numbers(80, 3)})
	if err != nil || p[0].Number != 200 || p[1].Number != 300 {
		t.Errorf("got %+v, %v; want 200 and 300", p, err)
	}
}
