package reach_test

import (
	"net/http"
	"testing"

	"caucus/cluster/reach"
)

func TestNgrokHasSeveralRateLimits(t *testing.T) {
	for code, want := range map[string]bool{"702": true, "703": true, "715": true, "734": true, "727": false, "3200": false} {
		if got := reach.IsRateLimit(http.Header{"Ngrok-Error-Code": {"ERR_NGROK_" + code}}, nil); got != want {
			t.Errorf("error %s: got %v, want %v", code, got, want)
		}
	}
}
