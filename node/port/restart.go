package port

import (
	"context"
	"net/http"
	"regexp"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/team"
)

// RejoinTimeout is how long requests wait for the teammates after a change of settings. In a class of 30, it also delays
// the student's own page, which must show her new score within 3 s.
const RejoinTimeout = 2 * time.Second

// needsTeammates matches the paths of the routes that ask other members.
var needsTeammates = regexp.MustCompile(`^/(consensus|v2/|via/|evaluate)`)

// Release drains the port for the next node, and remembers which members of the stopping node's cluster are online.
func (p *Port) Release(c *cluster.Cluster) {
	p.endTurn()
	p.teammates = nil
	for _, m := range c.Members() {
		if m.Online {
			p.teammates = append(p.teammates, m.ID)
		}
	}
}

// AwaitingTeammates returns a handler that holds requests for votes until the teammates of the port's previous node are
// back in t. The requests that have waited during a restart would otherwise get only this node's vote.
func (p *Port) AwaitingTeammates(t *team.Team, next http.Handler) http.Handler {
	expected := p.teammates
	if len(expected) == 0 {
		return next
	}
	rejoined := make(chan struct{})
	t.Go(func(ctx context.Context) {
		defer close(rejoined)
		ctx, cancel := context.WithTimeout(ctx, RejoinTimeout)
		defer cancel()
		t.Await(ctx, func(v *team.View) bool {
			return !slices.ContainsFunc(expected, func(id identity.ID) bool {
				m := v.Member(id)
				return m == nil || !m.Online || m.CardPending
			})
		})
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-rejoined:
		default:
			if needsTeammates.MatchString(r.URL.Path) {
				<-rejoined
			}
		}
		next.ServeHTTP(w, r)
	})
}
