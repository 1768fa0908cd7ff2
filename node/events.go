package node

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

// failedVoteInterval is the least time between two records about one member's failed votes.
const failedVoteInterval = 10 * time.Second

// An eventLog records what happens in a node's team; see Config.Events. It logs no free text about data or votes, because that
// can quote feature values.
type eventLog struct {
	log *slog.Logger

	// Only onView uses these.
	online      map[identity.ID]api.Member
	differences map[string]bool
	joinProblem string
	publicURL   string
	warnings    int

	mu         sync.Mutex
	lastFailed map[string]time.Time // by member name
}

// logEvents starts to log the node's events, and returns the function to call after each round.
func (n *Node) logEvents(log *slog.Logger) func(*consensus.Round) {
	e := &eventLog{log: log, differences: map[string]bool{}, lastFailed: map[string]time.Time{}}
	self := n.cluster.Self()
	log.Info("node started", "name", self.Name, "id", self.ID, "url", self.URL, "model", self.Kind, "version", self.Program)
	n.team.Watch(func(ctx context.Context, v *team.View) { e.onView(n.Members(ctx), v, n.public.URL()) })
	return e.onRound
}

func (e *eventLog) onView(now api.Members, v *team.View, publicURL string) {
	e.logMembers(now.Members, v)
	if now.JoinProblem != e.joinProblem && now.JoinProblem != "" && now.JoinProblem != errStillJoining.Error() {
		e.log.Warn("not joined", "error", now.JoinProblem)
	}
	e.joinProblem = now.JoinProblem
	if publicURL != e.publicURL {
		e.log.Info("public URL changed", "url", publicURL)
	}
	e.publicURL = publicURL
	if warnings := len(now.Members[0].Notes); warnings > e.warnings {
		e.log.Warn(`the model has warnings; "caucus doctor" shows them`, "count", warnings)
		e.warnings = warnings
	}
	for _, d := range now.Differences {
		if key := fmt.Sprint(d.Kind, d.Columns); !e.differences[key] && len(e.differences) < maxLoggedDifferences {
			e.differences[key] = true
			e.log.Warn(`the members' tables differ; "caucus compare" shows how`, "kind", d.Kind, "columns", d.Columns, "members", d.Members)
		}
	}
}

const maxLoggedDifferences = 1000

// logMembers logs who has come and gone since the last call, and whose model server has.
func (e *eventLog) logMembers(members []api.Member, v *team.View) {
	before := e.online
	e.online = map[identity.ID]api.Member{}
	for i, m := range members {
		if m.State == api.Offline {
			continue
		}
		old, wasOnline := before[identity.ID(m.ID)]
		e.online[identity.ID(m.ID)] = m
		if !wasOnline && i > 0 {
			e.log.Info("member joined", "member", m.Name, "id", m.ID, "url", m.URL, "version", m.Program)
		}
		if m.Down && !old.Down {
			e.log.Warn("model server down", "member", m.Name)
		} else if old.Down && !m.Down {
			e.log.Info("model server up", "member", m.Name)
		}
	}
	lost := map[identity.ID]bool{} // those that are still members, and did not say goodbye
	for _, m := range v.Away {
		lost[m.ID] = !m.Left
	}
	for id, m := range before {
		switch _, isOnline := e.online[id]; {
		case isOnline:
		case lost[id]:
			e.log.Warn("member unreachable", "member", m.Name, "id", id)
		default:
			e.log.Info("member left", "member", m.Name, "id", id)
		}
	}
}

func (e *eventLog) onRound(r *consensus.Round) {
	for member, outcome := range r.Failures {
		if e.isDue(member) {
			e.log.Warn("vote failed", "member", member, "outcome", outcome, "round", r.ID)
		}
	}
}

func (e *eventLog) isDue(member string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	for name, last := range e.lastFailed {
		if time.Since(last) >= failedVoteInterval {
			delete(e.lastFailed, name)
		}
	}
	_, isRecent := e.lastFailed[member]
	if !isRecent {
		e.lastFailed[member] = time.Now()
	}
	return !isRecent
}
