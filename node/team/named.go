package team

import (
	"encoding/json"
	"log/slog"
	"maps"
	"os"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/state"
)

// The words that a list of members, such as that of --labels-from or --trust, accepts beside names and node ids.
const (
	Me         = "me"      // this node
	AllMembers = "members" // every member
)

// maxBoundKeys limits Named.bound, to which any newcomer with a listed name adds.
const maxBoundKeys = 1000

// A NameRule says which members a name in a setting stands for.
type NameRule int

const (
	// FirstKey binds a name only to the first node seen with it. It is for privileges, since anyone with the team's token
	// can join under any name.
	FirstKey NameRule = iota
	// EveryKey binds a name to each node seen with it.
	EveryKey
)

// Named is the set of members that a setting names. It binds each name to the keys that it has matched, and saves that,
// so the setting follows a member that is renamed. A nil *Named is empty. It is not safe for concurrent use.
type Named struct {
	names  []string // the entries of the setting: names, node ids, Me or AllMembers
	rule   NameRule
	bound  map[identity.ID][]string // the names that have matched each key, the latest first
	folder *state.Folder
	file   string
	log    *slog.Logger
}

// OpenNamed returns the set for the given names, with the bindings that an earlier run saved in a file of the folder.
func OpenNamed(names []string, rule NameRule, folder *state.Folder, file string, log *slog.Logger) *Named {
	n := &Named{names: names, rule: rule, bound: map[identity.ID][]string{}, folder: folder, file: file, log: log}
	saved, err := n.read()
	if err != nil && !os.IsNotExist(err) {
		log.Warn("reading the node ids of named members failed; using the next nodes with these names",
			"file", file, "error", err)
	}
	for id, matched := range saved {
		for _, name := range matched {
			if slices.Contains(names, name) {
				n.bound[id] = append(n.bound[id], name)
			}
		}
	}
	return n
}

// read returns the saved bindings. Unlike state.File, it returns the valid ones beside an error, so that one damaged entry
// does not free the other names for any newcomer.
func (n *Named) read() (bound map[identity.ID][]string, err error) {
	text, err := n.folder.ReadFile(n.file)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(text, &bound)
	return bound, err
}

func (n *Named) save() {
	text, _ := json.Marshal(n.bound) // cannot fail for strings
	if err := n.folder.WriteOrRetry(n.file, text); err != nil {
		n.log.Warn("saving the node ids of named members failed", "file", n.file, "error", err)
	}
}

// forgetRemoved deletes the saved keys of the names that the setting no longer has.
func (n *Named) forgetRemoved() {
	if saved, err := n.read(); err == nil && !maps.EqualFunc(saved, n.bound, slices.Equal) {
		n.save()
	}
}

// Bind binds a name to the node id, if the set lists that name and its rule allows it. It reports whether that was new.
func (n *Named) Bind(name string, id identity.ID) bool {
	if n == nil || !slices.Contains(n.names, name) || isID(name) || n.latestName(id) == name {
		return false
	}
	if n.rule == FirstKey && (name == Me || name == AllMembers || n.IsTaken(name, id)) {
		return false
	}
	if n.bound[id] == nil && len(n.bound) >= maxBoundKeys {
		return false
	}
	former := slices.DeleteFunc(n.bound[id], func(other string) bool { return other == name })
	n.bound[id] = append([]string{name}, former...)
	n.save()
	return true
}

// bindMembers binds the names that the members of v have now, online or not, and reports whether any binding is new.
func (n *Named) bindMembers(v *View) (isChanged bool) {
	if n == nil || len(n.names) == 0 {
		return false
	}
	for _, m := range v.Known() {
		name := m.PlainName()
		if slices.Contains(n.names, m.qualifiedName()) {
			name = m.qualifiedName()
		} else if n.rule == FirstKey && v.isAmbiguous(m) {
			continue
		}
		if n.Bind(name, m.ID) {
			isChanged = true
		}
	}
	return isChanged
}

// latestName returns the listed name that a key has had most recently, or "".
func (n *Named) latestName(id identity.ID) string {
	if n == nil || len(n.bound[id]) == 0 {
		return ""
	}
	return n.bound[id][0]
}

// hasMatched reports whether a name is bound to the node id.
func (n *Named) hasMatched(name string, id identity.ID) bool {
	return n != nil && slices.Contains(n.bound[id], name)
}

// entryFor returns the most specific entry that stands for the node with this id, or "".
func (n *Named) entryFor(id identity.ID) string {
	switch {
	case n == nil:
		return ""
	case slices.Contains(n.names, string(id)):
		return string(id)
	case n.latestName(id) != "":
		return n.latestName(id)
	case slices.Contains(n.names, Me) && id == n.folder.Key().ID():
		return Me
	case slices.Contains(n.names, AllMembers):
		return AllMembers
	}
	return ""
}

// Has reports whether the node with this id is in the set.
func (n *Named) Has(id identity.ID) bool { return n.entryFor(id) != "" }

// IsTaken reports whether a name is bound to another node than id.
func (n *Named) IsTaken(name string, id identity.ID) bool {
	if n == nil {
		return false
	}
	for other := range n.bound {
		if other != id && n.hasMatched(name, other) {
			return true
		}
	}
	return false
}
