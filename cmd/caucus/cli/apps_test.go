package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"
)

// flatsApp has the apps of aggregate_apps.txtar. Their fields are 0 by default.
func flatsApp(t *testing.T) string {
	routes := http.NewServeMux()
	rent := func(path string, reply func(area float64, rooms int, rent float64) string) {
		routes.HandleFunc("GET "+path, func(w http.ResponseWriter, r *http.Request) {
			field := func(name string) string { return cmp.Or(r.FormValue(r.FormValue("prefix")+name), "0") }
			area, areaErr := strconv.ParseFloat(field("area"), 64)
			rooms, roomsErr := strconv.Atoi(field("rooms"))
			if areaErr != nil || roomsErr != nil {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			fmt.Fprint(w, reply(area, rooms, 10*area+100*float64(rooms)))
		})
	}
	rent("/rent", func(area float64, rooms int, rent float64) string {
		return fmt.Sprintf(`{"area":%v,"rooms":%d,"prediction":%v}`, area, rooms, rent)
	})
	rent("/both", func(_ float64, _ int, rent float64) string {
		return fmt.Sprintf(`{"rent_linear":%v,"rent_forest":%v}`, rent+0.5, rent+20.5)
	})
	routes.HandleFunc("GET /records", func(w http.ResponseWriter, r *http.Request) {
		length, err := strconv.ParseFloat(r.FormValue("petal_length"), 64)
		if err != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		const reply = `{"class_probabilities":[{"class":"setosa","probability":%.2f},` +
			`{"class":"versicolor","probability":0},{"class":"virginica","probability":%.2f}]}`
		fmt.Fprintf(w, reply, 1-length/8, length/8)
	})
	srv := httptest.NewServer(routes)
	t.Cleanup(srv.Close)
	return srv.URL
}
