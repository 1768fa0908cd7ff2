package settings

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Consents are the settings that hold for one team and one task.
var Consents = []Key{Lend, Answers, SendRows, HandOut, Test}

// A Scope is what a consent was given for. The zero value matches no team.
type Scope struct {
	Team  string `json:"team,omitempty"`  // a membership.Tag
	Links string `json:"links,omitempty"` // in place of Team, until the node has followed the links with this digest
	Task  Task   `json:"task,omitzero"`

	Columns []string `json:"columns,omitzero"` // those that SendRows may send; nil until the node has read its table
}

// PendingScope returns the scope of a consent for the team that links lead to. Without links, that is the node's own.
func PendingScope(links []string) Scope {
	return Scope{Links: fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(links, ","))))}
}

// IsPending reports whether the team is not known yet.
func (s Scope) IsPending() bool { return s.Links != "" }

// Scopes has the scope of each consent that is on. Nobody may edit one in place.
type Scopes map[Key]Scope

// Scopes returns the scopes of the consents that the node runs with.
func (r Record) Scopes() Scopes {
	if r.call != nil {
		return r.callScopes
	}
	return r.scopes
}

// WithScopes returns r with other Scopes.
func (r Record) WithScopes(scopes Scopes) Record {
	if r.call != nil {
		r.callScopes = scopes
	} else {
		r.scopes = scopes
	}
	return r
}

// Rescoped returns r with the scopes that its consents have after a change. before is the node until then, and now
// has the settings that it is about to run with. A consent that the change states is given anew, and others keep
// their scope.
func (r Record) Rescoped(before *Last, c Change, now Settings) Record {
	given := c.Given()
	pending := PendingScope(now.Join)
	followsLinks := c.FrontEnd != API || given.Has(Join) // a running node keeps its links
	beginsToLend := c.Typed.Lend && !before.Effective.Lend
	scopes := Scopes{}
	for _, k := range now.Only(Consents...).Where(now.IsOn).Keys() {
		scope, isKnown := r.Scopes()[k]
		isNewInFile := !isKnown && now.Source(k) == FromFile
		switch {
		case given.Has(k), isNewInFile, k == Answers && beginsToLend:
			scope = pending
		case now.Admin: // only a node without teammates can found a team, so that is its own with a new link
			scope.Team = ""
			scope.Links = pending.Links
		case scope.IsPending() && followsLinks && scope.Links != pending.Links:
			scope.Links = ""
		case scope.Task.Target == "":
			scope.Task = before.Task
		}
		scopes[k] = scope
	}
	return r.WithScopes(scopes)
}

// ForTeam returns s with a team in place of the pending ones.
func (s Scopes) ForTeam(team string) Scopes {
	bound := maps.Clone(s)
	for k, scope := range s {
		if scope.IsPending() {
			scope.Team = team
			scope.Links = ""
			bound[k] = scope
		}
	}
	return bound
}

// ForTask returns s with a task in place of the unknown ones.
func (s Scopes) ForTask(task Task) Scopes {
	bound := maps.Clone(s)
	for k, scope := range s {
		if scope.Task.Target == "" {
			scope.Task = task
			bound[k] = scope
		}
	}
	return bound
}

// ForColumns returns s with the columns of SendRows, unless it has them already or they are nil.
func (s Scopes) ForColumns(columns []string) Scopes {
	bound := maps.Clone(s)
	if scope, isGiven := s[SendRows]; isGiven && scope.Columns == nil {
		scope.Columns = columns
		bound[SendRows] = scope
	}
	return bound
}

// Lapse returns the change that turns off the consents whose scope no longer fits, and a note for each. what names the
// part that has changed, such as "team". Answers ends Lend, and stays itself, or the next --lend would lend the model.
func (s Scopes) Lapse(now Settings, what string, fits func(Scope) bool) (off Settings, notes []string) {
	hasLapsed := func(k Key) bool {
		scope, isGiven := s[k]
		return isGiven && now.IsOn(k) && !fits(scope)
	}
	for _, k := range slices.DeleteFunc(slices.Clone(Consents), func(k Key) bool { return !hasLapsed(k) }) {
		switch {
		case k != Answers:
			off = off.Stating(FromFlag, k)
			notes = append(notes, turnedOffNote(k, what))
		case now.Lend && !hasLapsed(Lend):
			off = off.Stating(FromFlag, Lend)
			const text = "your lent predictions were for another %s, so lending is off now. Set it again if you want it (--lend)"
			notes = append(notes, fmt.Sprintf(text, what))
		}
	}
	return off, notes
}

// Ending returns r without the consents that Lapse has turned off.
func (r Record) Ending(off Settings) Record {
	if r.call != nil {
		r.call = new(r.call.Merge(off))
	} else {
		r.Effective = r.Effective.Merge(off)
	}
	scopes := maps.Clone(r.Scopes())
	for _, k := range off.Keys() {
		delete(scopes, k)
	}
	return r.WithScopes(scopes)
}
