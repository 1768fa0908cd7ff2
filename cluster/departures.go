package cluster

import (
	"encoding/json"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// signDeparture returns the record that this node leaves, or that it retires another member.
func (c *Cluster) signDeparture(member identity.ID) ledger.Departure {
	status := ledger.Status{Member: member, Team: c.TeamTag().seal()}
	return c.sharedHistory().Departures.Sign(c.config.Folder.Key(), status)
}

func (c *Cluster) sendDeparture(d ledger.Departure) {
	message, _ := json.Marshal(d) // cannot fail for this type
	c.askAll(topicDeparture, message)
}

func (c *Cluster) onDeparture(_ identity.ID, message []byte) {
	var d ledger.Departure
	if json.Unmarshal(message, &d) == nil && c.takeDepartures(d) {
		c.announceHistory()
	}
}

// takeDepartures stores the records that count, and forgets the members that have gone. If this node is among those,
// it signs that it is back.
func (c *Cluster) takeDepartures(records ...ledger.Departure) (hasNews bool) {
	connected := map[identity.ID]bool{}
	for _, d := range records {
		connected[d.Member] = c.sessions.IsConnected(d.Member)
	}
	c.mu.Lock()
	for _, d := range records {
		next, isNews := c.history.Departures.With(d)
		if !isNews || !c.departureCounts(d) {
			continue
		}
		hasNews = true
		c.history.Departures = next
		if !connected[d.Member] && !d.IsBack {
			delete(c.known, d.Member)
		}
	}
	if !hasNews {
		c.mu.Unlock()
		return false
	}
	defer c.unlockAndSave()
	if all := c.history.Departures; all.IsGone(c.self) {
		back := ledger.Status{Member: c.self, Team: c.TeamTag().seal(), IsBack: true}
		c.history.Departures, _ = all.With(all.Sign(c.config.Folder.Key(), back))
	}
	return true
}

// departureCounts reports whether a record is of this team, and its author may sign it. The caller must hold c.mu.
func (c *Cluster) departureCounts(d ledger.Departure) bool {
	if !c.hasSeal(d.Team) || slices.Contains(c.removed, d.Author) {
		return false
	}
	if d.Author == d.Member {
		return true
	}
	mayRetire := c.adminID() == "" || c.adminID() == d.Author
	return mayRetire && !d.IsBack
}
