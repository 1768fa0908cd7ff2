package nearby

import (
	"fmt"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"caucus/cluster/identity"
)

// What a node says in the network has an address, a port, and a tag that only its team understands.
func TestRecords(t *testing.T) {
	token := identity.NewToken()
	n := New(5001, func() identity.Token { return token }, historyOf("first-token"))
	var records strings.Builder
	for _, r := range (zone{n, netip.MustParseAddr("192.168.1.20")}).Records(dns.Question{Name: service + ".local.", Qtype: dns.TypePTR}) {
		fmt.Fprintln(&records, r)
	}
	tag := regexp.MustCompile(`PTR\s+([a-z2-7]{16})-\w{8}\._caucus\._tcp\.local\.`).FindStringSubmatch(records.String())
	if tag == nil || !strings.Contains(records.String(), "192.168.1.20") || !strings.Contains(records.String(), "5001") {
		t.Fatalf("the records are\n%s", &records)
	}
	reported := strings.ReplaceAll(records.String(), tag[1], "") // the random tag could contain a short host name
	host, _ := os.Hostname()
	for _, secret := range []string{host, "first-token", token.String(), string(token[:])} {
		if strings.Contains(reported, secret) {
			t.Errorf("%q is in the records\n%s", secret, &records)
		}
	}
	teammate, stranger := New(1, n.token, n.history), New(1, identity.NewToken, historyOf("other"))
	if !slices.Contains(teammate.tags(), tag[1]) || slices.Contains(stranger.tags(), tag[1]) {
		t.Error("a teammate does not know the tag, or a stranger does")
	}
	for days, known := range map[int]bool{-2: false, -1: true, 1: true, 2: false} {
		if slices.Contains(n.tags(), token.Tag(time.Now().AddDate(0, 0, days))) != known {
			t.Errorf("%d days from now, the tag is known: %t", days, !known)
		}
	}
}

func historyOf(ids ...string) func() []string { return func() []string { return ids } }

func TestDiscoveryMatchesAnySharedTokenInHistory(t *testing.T) {
	fields := New(1, identity.NewToken, historyOf("first", "second", "third")).historyTags(0)
	for id, want := range map[string]bool{"first": true, "second": true, "other": false} {
		t.Run(id, func(t *testing.T) {
			if got := New(1, identity.NewToken, historyOf(id)).isOfTeam("", fields); got != want {
				t.Errorf("found: %t", got)
			}
		})
	}
}
