//go:build full

package laptop_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/node/addon/hiddentest"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

func TestCaptivePortalIsNamedInsteadOfTheFirewall(t *testing.T) {
	// portal returns the URL of an inviter in whose place a portal replies with a status.
	portal := func(status int) func(*simulation.T) string {
		return func(t *simulation.T) string {
			host := t.NewHost("portal")
			host.Start().Serve(":5001", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != "/login" {
					w.Header().Set("Location", "/login")
					w.WriteHeader(status)
				}
				io.WriteString(w, "<html><body>Welcome to the hotel</body></html>")
			}))
			return "http://" + host.Address().String() + ":5001"
		}
	}
	for name, intercept := range map[string]func(*simulation.T) string{
		"page":       portal(http.StatusOK),
		"redirect":   portal(http.StatusFound),
		"status 511": portal(http.StatusNetworkAuthenticationRequired),
		"certificate": func(t *simulation.T) string {
			t.SetName("ana.example.test", t.NewHost("portal").OpenTunnel(5001).Server)
			return "https://ana.example.test"
		},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			link := identity.Link{URL: intercept(t), Token: new(identity.NewToken())}
			bo := laptop.New(t, "bo")
			mustServe(t, bo, "--join", link.String())
			time.Sleep(time.Minute)
			if said := bo.Terminal(); !strings.Contains(said, "captive portal") || strings.Contains(said, "firewall") {
				t.Error(said)
			}
			_, err := hiddentest.FetchHandOut(t.Context(), bo.Browser.Machine, link)
			if err == nil || !strings.Contains(err.Error(), "captive portal") {
				t.Errorf("downloading the table: %v", err)
			}
		})
	}
}
