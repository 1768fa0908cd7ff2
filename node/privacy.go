package node

import (
	"cmp"
	"slices"

	"caucus/cluster"
	"caucus/node/api"
	"caucus/node/privacy"
	"caucus/node/team"
	"caucus/node/upstream"
	"caucus/node/upstream/llm"
)

// card returns what members are told.
func (c Config) card() team.Card {
	return team.Card{
		Card: c.Model.Card().Told(c.Least), Groups: c.Groups, Lends: c.Copy != nil, MembersOnly: c.MembersOnly,
	}
}

// Facts returns what is known of the sheet before the node starts.
func (c Config) Facts() privacy.Facts {
	_, isServer := c.Model.(*upstream.Server)
	_, isLLM := c.Model.(*llm.Model)
	return privacy.Facts{
		Switches: c.Switches, Name: cmp.Or(c.Name, "your node"), Card: c.card(), Whole: c.Model.Card(),
		RareLabels: privacy.RareLabels(c.Table, c.Least), Server: isServer, LLM: isLLM,
		Nearby: c.Nearby, Public: cmp.Or(c.PublicURL, c.Tunnel),
	}
}

// sheet adds to these facts what has happened since the start.
func (n *Node) sheet(f privacy.Facts) api.Sheet {
	v := n.team.Now()
	f.Name, f.Card, f.Whole = n.Name(), v.Self.Card, v.Self.Model.Card()
	f.Public, f.Labelled = cmp.Or(n.public.URL(), f.Public), n.labels.Labels().Given[n.Name()]
	for _, m := range v.Voters[1:] {
		if m.Profile != nil && m.Asks != "" && !f.Here {
			f.Hosts = append(f.Hosts, m.Name+" passes the rows that it is asked on to "+m.Asks)
		}
	}
	f.Members = n.cluster.Members()
	for _, m := range n.cluster.Away() {
		if !slices.ContainsFunc(f.Members, func(other cluster.Member) bool { return other.ID == m.ID }) {
			f.Members = append(f.Members, m)
		}
	}
	return f.Sheet(n.sent)
}
