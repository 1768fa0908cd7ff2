package lend

import (
	"slices"
	"sync"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/node/team"
)

// holdersFile lists the Holders.
const holdersFile state.File[[]identity.ID] = "lent-to.json"

// Holders are the members that may have this node's copy: each that was in the team while the node lent, since teammates
// pass a copy on, until it has been told of the withdrawal.
type Holders struct {
	team *team.Team

	mu  sync.Mutex
	ids []identity.ID // sorted
}

func openHolders(t *team.Team) *Holders {
	return &Holders{team: t, ids: holdersFile.LoadOrZero(t.Folder)}
}

// Has reports whether a member may have the copy.
func (h *Holders) Has(id identity.ID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Contains(h.ids, id)
}

// addTeam is for a node that lends.
func (h *Holders) addTeam(v *team.View) {
	h.update(func(ids []identity.ID) []identity.ID {
		for _, m := range slices.Concat(v.Members[1:], v.Away) {
			ids = append(ids, m.ID)
		}
		return slices.DeleteFunc(ids, func(id identity.ID) bool { return !h.team.Cluster.IsKnownMember(id) })
	})
}

func (h *Holders) remove(told identity.ID) {
	h.update(func(ids []identity.ID) []identity.ID {
		return slices.DeleteFunc(ids, func(id identity.ID) bool { return id == told })
	})
}

func (h *Holders) update(change func([]identity.ID) []identity.ID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	ids := change(slices.Clone(h.ids))
	slices.Sort(ids)
	if ids = slices.Compact(ids); slices.Equal(ids, h.ids) {
		return
	}
	h.ids = ids
	if err := holdersFile.SaveOrRetry(h.team.Folder, ids); err != nil {
		h.team.Log.Warn("saving lending state failed", "error", err)
	}
}
