package server_test

import (
	"testing"

	"caucus/tests/simulation"
)

// A trailing & changes nothing, but sends a query through the general parser.
func TestAPlainQueryIsReadLikeAnyOther(t *testing.T) {
	for _, column := range []string{"Sex", "here", "for", "method", "features", "feature0", "feature1"} {
		simulation.RunCase(t, column, func(t *simulation.T) {
			n, _ := startEcho(t, "ana", column)
			for _, query := range []string{
				"Age=29&" + column + "=me", "Age=29.50&" + column, "Age=&" + column + "=007", "Age=2.155&" + column + "=a=b",
				"Age=NA&" + column + "=true", column + "=me&Age=29", "Age=29&Age=30", "Age=29&quorum=x", "Age=29&",
				"feature0=29&feature1=me", "feature0=&feature1=x", "feature0=29&feature2=me", "feature0=29&Age=30",
			} {
				response, got := ask(t, n, "GET", "/predict?"+query, "")
				general, want := ask(t, n, "GET", "/predict?"+query+"&&", "")
				if got != want || response.StatusCode != general.StatusCode {
					t.Errorf("%s:\ngot  %swant %s", query, got, want)
				}
			}
		})
	}
}
