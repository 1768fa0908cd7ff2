package settings

import (
	"net"
	"slices"
	"strconv"

	"caucus/ml/train"
)

// Stored is what a node remembers between two changes. The zero value is that of a new node.
type Stored struct {
	Effective Settings // the saved settings, with those of the --config file and, while it runs, the environment

	file    Settings  // the entries of the --config file
	ended   Settings  // those entries that no longer apply; one applies again once it is edited
	covered Settings  // saved restrictions that a variable overrides until the node stops
	call    *Settings // what a notebook's node runs with, most of which ends with it; nil for other nodes

	isTableEdited bool // the --config file now names another table or target than the node last ran with
}

// tableKeys are the settings that name a table and its target.
var tableKeys = []Key{Data, Sheet, Label}

// A Result is the outcome of a change.
type Result struct {
	Settings Settings // what the node runs with, including the defaults
	Stored   Stored

	Kept      Settings // the saved settings that the change has omitted
	Invited   Settings // what an invitation has tightened
	Inherited Settings // what Change.Related has tightened
	Optional  []string // the names in Drop and Person that the table may lack, since the owner has not just typed them
	Notes     []string
}

// Apply returns the settings after a change. It is a pure function, and has all rules for what lasts:
//
//   - An omitted setting stays, unless its table or model is replaced (scope.go).
//   - An omitted restriction stays even then, and a stated Drop adds to the saved one.
//   - Another table in the --config file ends an omitted SendRows. For other tasks and teams, see consent.go.
//   - Invitations and the user's other nodes only tighten.
//   - A notebook saves and restores only the restrictions, and the weighting that was changed while the node ran.
func Apply(stored Stored, c Change) Result {
	if c.FrontEnd != Notebook && stored.call == nil {
		return apply(stored, c)
	}
	lasts := func(s Settings) Settings {
		return s.Where(func(k Key) bool {
			wasReweighted := k.Is(Weighting) && s.Source(k) == FromSet
			return k.Is(Restriction) || wasReweighted
		})
	}
	before := lasts(stored.Effective)
	if c.FrontEnd != Notebook {
		before = *stored.call
	}
	r := apply(Stored{Effective: before}, c)
	call := r.Stored.Effective
	lasting := Change{FrontEnd: c.FrontEnd, Typed: lasts(c.Typed).Merge(c.Typed.Only(Join)), Related: c.Related}
	r.Stored = apply(stored, lasting).Stored
	r.Stored.call = &call
	return r
}

func apply(stored Stored, c Change) (r Result) {
	given, added, invited := c.split()
	before := stored.Effective
	if given.Config != "" { // a new file replaces the old one
		stored = stored.withNewFile(c.File, given)
	}
	earlier := stored.Effective
	if earlier.Source(Model) == Implied && given.Model == "" {
		earlier = earlier.Without(Model)
	}
	now := given.Without(KeysWith(OneStart)...).Over(earlier)
	if !given.Has(Drop) {
		now = now.Without(Drop).Merge(stored.keptDrop(given))
	}
	if stored.endsNoPersons(now, given, c) {
		now = now.Without(Person)
	}
	r.Notes = endedNotes(earlier, now)
	if c.OtherTask {
		shared := now.sharedForTask(given)
		now = now.Merge(shared.Reset())
		for _, k := range shared.Keys() {
			r.Notes = append(r.Notes, turnedOffNote(k, "table or model"))
		}
	}
	keepsSending := now.SendRows && !given.Has(SendRows) && now.Source(SendRows) != FromFile
	if keepsSending && stored.isTableEdited {
		now = now.Merge(now.Only(SendRows).Reset())
		r.Notes = append(r.Notes, turnedOffNote(SendRows, "table"))
	}
	r.Kept = Stored{Effective: now}.Saved().Without(given.Keys()...).Where(now.IsOn)

	now = now.tightened(added)
	r.Inherited = now.inherited(c.Related).Without(given.Keys()...)
	now = now.Merge(r.Inherited)
	r.Invited = now.tighteningBy(invited)
	now = now.Merge(r.Invited)
	now = now.saving(added).saving(invited)
	r.Notes = append(r.Notes, declinedNotes(now, invited)...)
	r.Notes = append(r.Notes, liftedNotes(stored.Saved(), now)...)
	typed := withoutColumns(slices.Concat(given.columns(), added.Drop, c.OwnDrop), before.columns()...)
	typed = slices.DeleteFunc(typed, before.Drops) // the web UI repeats them as the last table spelled them
	r.Optional = withoutColumns(now.columns(), typed...)

	now = now.withDefaultModel(before, c.OtherTask)
	r.Stored = stored.with(now)
	r.Settings = Defaults().Merge(now).Merge(given.Only(KeysWith(OneStart)...))
	if host, _, err := net.SplitHostPort(now.Address()); err == nil && !given.Has(Listen) {
		r.Settings.Listen = host + ":" // the node tries its last port, and another if that is busy
	}
	return r
}

// columns returns the names in the restrictions.
func (s Settings) columns() []string { return append(slices.Clip(s.Drop), s.Person) }

// keptDrop returns the dropped columns after a change that does not replace them.
func (s Stored) keptDrop(given Settings) Settings {
	earlier := s.Effective
	kept := earlier.Only(Drop)
	if given.Label == "" || given.Label == earlier.Label {
		return kept
	}
	if s.file.Drops(earlier.Label) { // that column was there only as the target
		kept = kept.tightened(Settings{Drop: []string{earlier.Label}}.Stating(FromLastStart, Drop))
	}
	kept.Drop = withoutTarget(kept.Drop, given.Label)
	return kept.Where(kept.IsOn)
}

// sharedForTask returns the omitted settings with which the owner has shared one task, and not any other.
func (s Settings) sharedForTask(given Settings) Settings {
	shared := s.Only(Tunnel, Lend, Answers, SendRows).Without(given.Keys()...)
	if given.Has(Lend) { // without --answers, that would lend the model itself
		shared = shared.Without(Answers)
	}
	return shared.Where(s.IsOn)
}

// tighteningBy returns the settings that somebody else's restrictions change. They never drop the target.
func (s Settings) tighteningBy(other Settings) Settings {
	other.Drop = withoutTarget(other.Drop, s.Label)
	return s.tightened(other).Where(func(k Key) bool { return s.isTightenedBy(other, k) })
}

// saving gives a restriction the source that it has in stated, if a variable or the file happens to include it already.
// It then outlasts those.
func (s Settings) saving(stated Settings) Settings {
	for _, k := range stated.Keys() {
		isUnsaved := s.Source(k) == FromEnvironment || s.Source(k) == FromFile
		if isUnsaved && stated.Source(k) != FromFile && (k == Drop || s.agrees(stated, k)) {
			s = s.Stating(stated.Source(k), k)
		}
	}
	return s
}

// inherited returns what the restrictions of related nodes change.
func (s Settings) inherited(others []Settings) (taken Settings) {
	for _, other := range others {
		if other.HasTable() && other.Sheet != s.Sheet {
			other = other.Without(Drop)
		}
		taken = taken.Merge(s.Merge(taken).tighteningBy(other))
	}
	return taken.Stating(FromOtherNode, taken.Keys()...)
}

// withDefaultModel chooses a model type if s names no model. Before there was "auto", the default was knn. It still is
// with --params, and for the table of a node from that time.
func (s Settings) withDefaultModel(before Settings, otherTask bool) Settings {
	if slices.ContainsFunc(modelKeys, s.IsOn) {
		return s
	}
	hadOldDefault := before.Source(Model) == Implied && before.Model == defaultModel && !before.HasFlowers()
	keepsOldDefault := hadOldDefault && !otherTask
	s.Model = train.Auto
	if s.HasFlowers() || len(s.Params) > 0 || keepsOldDefault {
		s.Model = defaultModel
	}
	return s.Stating(Implied, Model)
}

// Address returns Listen, with a bare port such as 8080 turned into :8080.
func (s Settings) Address() string {
	if _, err := strconv.Atoi(s.Listen); err == nil {
		return ":" + s.Listen
	}
	return s.Listen
}
