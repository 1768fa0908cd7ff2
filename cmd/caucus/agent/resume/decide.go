package resume

import (
	"fmt"
	"slices"
	"strings"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/node/note"
)

// A Decision has the settings with which a node is about to start.
type Decision struct {
	settings.Result
	Change settings.Change
	Last   *settings.Last  // the node before the change
	Record settings.Record // what it saves
}

// Decide applies a change to a node. It adds what settings.Apply leaves out: the working directory, a pending join,
// and the scopes of consents. folder is nil for a command that starts no node.
func Decide(folder *state.Folder, last *settings.Last, c settings.Change) Decision {
	given := c.Given()
	d := Decision{Result: settings.Apply(last.Stored, c.Absolute()), Change: c, Last: last, Record: last.Record}
	d.Notes = slices.Concat(last.Notes, d.Notes)
	d.Record.Stored = d.Stored
	d.Settings = d.Settings.Merge(given.Only(settings.KeysWith(settings.Path)...)) // messages name a file as it was typed
	switch {
	case !given.Has(settings.Join) && len(last.Joining) > 0:
		d.Settings.Join = last.Joining
	case staysInTeam(folder, given.Join, d.Settings):
		d.Record.Joining = nil
	default:
		d.Record.Joining = given.Join
	}
	d.Record = d.Record.Rescoped(last, c, d.Settings)
	return d
}

// IsInTeamOf reports whether a node has teammates, and none of the links has another team's token.
func IsInTeamOf(folder *state.Folder, links []string) bool {
	found, _ := identity.FindLinks(strings.Join(links, ",")) // the start reports an invalid link
	return folder != nil && cluster.HasMembers(folder) && !slices.ContainsFunc(found, cluster.Finder{Folder: folder}.IsForeign)
}

// staysInTeam is IsInTeamOf, and rules out an address without a token: that may belong to any team, unless a token file
// says which.
func staysInTeam(folder *state.Folder, links []string, s settings.Settings) bool {
	found, _ := identity.FindLinks(strings.Join(links, ",")) // the start reports an invalid link
	isBare := func(link identity.Link) bool { return link.Token == nil && s.TokenFile == "" }
	return IsInTeamOf(folder, links) && !slices.ContainsFunc(found, isBare)
}

// CancelJoin returns the node without its pending join if a change cancels that: with --join=, or with a link to the team
// that the node is still in.
func CancelJoin(folder *state.Folder, last *settings.Last, c settings.Change) *settings.Last {
	given := c.Given()
	isPending := len(last.Joining) > 0 && !staysInTeam(folder, last.Joining, given)
	stays := len(given.Join) == 0 || staysInTeam(folder, given.Join, given)
	if !isPending || !given.Has(settings.Join) || !stays {
		return last
	}
	before := last.WithoutJoin()
	note := "the pending join is cancelled"
	pending := last.Saved().Without(given.Keys()...)
	if ended := pending.Differences(before.Effective, pending.Keys()...); len(ended) > 0 {
		note += ", and with it" + pending.Only(ended...).Flags()
	}
	before.Notes = append(before.Notes, note)
	return before
}

// Decide applies a command to the selected node, and says which settings come from elsewhere.
func (s *Selection) Decide(c settings.Change, request settings.Request) Decision {
	s.Last = CancelJoin(s.Folder, s.Last, c)
	if !s.isNew {
		_, c.OtherTask = request.ChangesTask(s.Last)
		c.OtherPersons = request.FindsOtherPersons(s.Last)
	}
	byName := s.Last.RestrictionsByName(migrate.Root(s.root), request.Given.Name)
	c.Related = append(s.Last.OthersWithTable(request.Given, s.others), byName)
	d := Decide(s.Folder, s.Last, c)
	d.Record.Script = s.script
	if name := c.Typed.Name; d.Record.KeepsName && name == s.Last.Folder && name != d.Record.Name {
		d.Notes = append(d.Notes, fmt.Sprintf("%s keeps the name %s, which was set while it ran", name, d.Record.Name))
	}
	s.say("As last time:", d.Kept.Where(func(k settings.Key) bool { return !d.Kept.HasSecrets(k) }))
	s.say("As your other node with this table or name:", d.Inherited)
	s.say("To lift these restrictions, restart with", d.Kept.Merge(d.Inherited).Restrictions().Reset())
	s.say("As the invitation asks:", d.Invited.Without(c.Typed.Keys()...))
	if len(d.Record.Joining) > 0 && !request.Given.Has(settings.Join) {
		const text = "Your last join is still pending. To cancel it, and the settings that came with it, restart with --join="
		s.terminal.Show(note.Status(text).Logged())
	}
	return d
}

func (s *Selection) say(what string, some settings.Settings) {
	if !some.IsEmpty() {
		s.terminal.Show(note.Status("%s%s", what, some.Flags()).Logged())
	}
}
