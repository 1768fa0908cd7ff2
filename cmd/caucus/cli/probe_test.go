package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

// ensembleApp shows two verdicts at /page, of which the tree's fits Iris better. Elsewhere it replies with JSON.
func ensembleApp(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		overall, tree := "setosa", "setosa"
		if cm := r.FormValue("cm"); cm >= "5" {
			overall, tree = "virginica", "virginica"
		} else if cm >= "3" {
			overall, tree = "virginica", "versicolor"
		}
		if r.URL.Path == "/page" {
			fmt.Fprintf(w, "<h2>Overall: %s</h2><p>Tree: %s</p>", overall, tree)
			return
		}
		fmt.Fprintf(w, `{"prediction":%q,"odds":{%[1]q:0.7,"versicolor":0.3}}`, overall)
	}))
	t.Cleanup(server.Close)
	return server.URL
}
