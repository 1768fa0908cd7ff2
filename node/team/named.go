package team

import (
	"encoding/json"
	"log/slog"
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

// Named is the set of members that a setting names. Anyone with the team's token can join under any name, so each name
// is bound to the first node seen with it, and that binding is saved. A nil *Named is empty. It is not safe for
// concurrent use.
type Named struct {
	names  []string // names, node ids, Me or AllMembers
	bound  map[string]identity.ID
	folder *state.Folder
	file   string
	log    *slog.Logger
}

// OpenNamed returns the set for the given names, with the bindings that an earlier run saved in a file of the folder.
func OpenNamed(names []string, folder *state.Folder, file string, log *slog.Logger) *Named {
	n := &Named{names: names, bound: map[string]identity.ID{}, folder: folder, file: file, log: log}
	var saved map[string]identity.ID
	text, err := os.ReadFile(folder.Path(file))
	if err == nil {
		err = json.Unmarshal(text, &saved)
	}
	if err != nil && !os.IsNotExist(err) {
		log.Warn("reading the node ids of named members failed; using the next nodes with these names",
			"file", file, "error", err)
	}
	for _, name := range names {
		if id := saved[name]; id != "" {
			n.bound[name] = id
		}
	}
	return n
}

// Bind binds a name to the node id, if the set lists that name and it is still free. It reports whether it did.
func (n *Named) Bind(name string, id identity.ID) bool {
	if n == nil || name == Me || n.bound[name] != "" || !slices.Contains(n.names, name) {
		return false
	}
	n.bound[name] = id
	text, _ := json.Marshal(n.bound) // cannot fail for strings
	if err := n.folder.WriteOrRetry(n.file, text); err != nil {
		n.log.Warn("saving the node ids of named members failed", "file", n.file, "error", err)
	}
	return true
}

// Has reports whether the node with this id is in the set.
func (n *Named) Has(id identity.ID) bool {
	return n != nil && slices.ContainsFunc(n.names, func(name string) bool { return n.means(name, id) })
}

// means reports whether an entry of the list stands for the node with this id.
func (n *Named) means(name string, id identity.ID) bool {
	if name == Me {
		return id == n.folder.Key().ID()
	}
	return name == AllMembers || name == string(id) || n.bound[name] == id
}

// IsTaken reports whether a name is bound to another node than id.
func (n *Named) IsTaken(name string, id identity.ID) bool {
	return n != nil && n.bound[name] != "" && n.bound[name] != id
}
