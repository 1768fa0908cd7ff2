package settings

import (
	"cmp"
	"strings"
)

// A FrontEnd is what makes a change.
type FrontEnd int

// The front ends.
const (
	Terminal FrontEnd = iota // a command that a person has typed
	Shell                    // a non-interactive command, as in a script
	Notebook                 // caucus.share
	API                      // PATCH /settings: the web UI, "caucus set" or node.set
)

// A Change is what a front end asks of a node.
type Change struct {
	FrontEnd FrontEnd

	// The first of these that states a setting counts. Only Drop adds up: see split.
	Typed       Settings // flags, arguments or fields of a request
	Environment Settings
	File        Settings // the --config file, if this change names one

	OwnDrop []string // the columns of each --drop without a +, which therefore is no part of a pasted invitation

	// The caller finds these out, since that means reading files.
	OtherTask    bool       // the node may predict something else afterwards
	OtherPersons bool       // see Request.FindsOtherPersons
	Related      []Settings // those of the user's other nodes with the same table or name; see OthersWithTable and RestrictionsByName
}

// Given returns all that the change states.
func (c Change) Given() Settings { return c.File.Merge(c.Environment).Merge(c.Typed) }

// Absolute returns c with absolute paths, as Apply needs it to recognise a file.
func (c Change) Absolute() Change {
	c.Typed = c.Typed.Absolute()
	c.Environment = c.Environment.Absolute()
	c.File = c.File.Absolute()
	return c
}

// decisions returns the typed settings that change the node, unlike --name or --yes.
func (c Change) decisions() Settings {
	return c.Typed.Where(func(k Key) bool {
		isIncidental := k == Name || k == Nearby || k.Is(OneStart)
		return k == Join || !isIncidental
	})
}

// IsBare reports whether a person has typed a plain "caucus serve".
func (c Change) IsBare() bool { return c.FrontEnd == Terminal && c.decisions().IsEmpty() }

// OnlyAdjusts reports whether a command is meant for an existing node, since it only has restrictions, or turns sharing
// off. In a terminal, weighting counts too. A script may start a second node with that.
func (c Change) OnlyAdjusts() bool {
	typed := c.decisions()
	others := typed.Where(func(k Key) bool {
		endsSharing := k.Is(sharing) && !typed.IsOn(k)
		reweights := k.Is(Weighting) && c.FrontEnd == Terminal
		return !k.Is(Restriction) && !endsSharing && !reweights
	})
	return !typed.IsEmpty() && others.IsEmpty()
}

// split returns the settings that replace stored ones, the columns that the owner adds to Drop, and the restrictions
// of an invitation. Drop is among the first only after --drop=, or in a request without a +.
func (c Change) split() (given, added, invited Settings) {
	replacesDrop := c.replacesDrop()
	c.Typed.emptiesDrop = false
	invited = ParseInvitation(c.Given().Text(Join))
	isCommand := c.FrontEnd == Terminal || c.FrontEnd == Shell
	if isCommand && len(c.Typed.Join) > 0 { // the shell has turned a pasted line into flags
		pasted := c.Typed.Where(c.mayBeInvited)
		c.Typed = c.Typed.Without(pasted.Keys()...)
		invited = invited.tightened(pasted.withoutPlus().Stating(FromInvitation, pasted.Keys()...))
	}
	// What the owner types beside an invitation wins, but both lists of columns are dropped.
	isOverruled := func(k Key) bool { return k != Drop || replacesDrop && len(c.Typed.Drop) == 0 }
	invited = invited.Without(c.Typed.Where(isOverruled).Keys()...)
	if replacesDrop {
		c.Typed = c.Typed.withoutPlus()
		return c.Given(), added, invited
	}
	for _, layer := range []Settings{c.File, c.Environment, c.Typed} {
		more := layer.Only(Drop).withoutPlus()
		added = added.tightened(more).Stating(cmp.Or(more.Source(Drop), added.Source(Drop)), Drop)
	}
	return c.Given().Without(Drop), added.Where(added.IsOn), invited
}

// replacesDrop reports whether the typed columns replace the saved ones. Flags beside a link may be the inviter's.
func (c Change) replacesDrop() bool {
	if c.FrontEnd == API {
		return c.Typed.Has(Drop) && !c.Typed.addsToDrop()
	}
	return c.Typed.emptiesDrop && len(c.Typed.Join) == 0
}

// AsRequest returns typed flags as PATCH /settings needs them, where a list of columns replaces the saved one unless it
// begins with +.
func (s Settings) AsRequest() Settings {
	s = s.withoutPlus()
	if len(s.Drop) > 0 && !s.emptiesDrop {
		s.Drop = append([]string{"+" + s.Drop[0]}, s.Drop[1:]...)
	}
	return s
}

func (s Settings) addsToDrop() bool { return len(s.Drop) > 0 && strings.HasPrefix(s.Drop[0], "+") }

func (s Settings) withoutPlus() Settings {
	if s.addsToDrop() {
		s.Drop = append([]string{s.Drop[0][1:]}, s.Drop[1:]...)
	}
	return s
}
