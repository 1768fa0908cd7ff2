package names

import (
	"context"

	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/model/upstream"
	"caucus/node/team"
)

const savedFile state.File[saved] = "names.json"

// saved is the content of savedFile.
type saved struct {
	upstream.Adoption
	Note        string `json:"note"`
	MembersOnly bool   `json:"members_only"` // the card may have value ranges that a public node must not show
}

// load returns the names that were adopted before the restart, or nil if there are none that this node may use.
func load(t *team.Team) *saved {
	s, err := savedFile.Load(t.Folder)
	if err != nil { // the file is missing until names are adopted
		return nil
	}
	if s.MembersOnly && !t.CurrentView().Self.MembersOnly {
		return nil
	}
	return &s
}

func (n *Finder) save(ctx context.Context, named ml.Model, note string) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	adoption, err := upstream.RecordAdoption(ctx, n.nameless, named)
	if err != nil {
		return err
	}
	return savedFile.SaveOrRetry(n.team.Folder, saved{adoption, note, n.team.CurrentView().Self.MembersOnly})
}

// restore gives the model the names that it had adopted before the restart, if they still fit.
func (n *Finder) restore(ctx context.Context) {
	if n.saved == nil || n.restored.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if named := n.saved.Apply(ctx, n.nameless); named != nil {
		n.restored.Store(true)
		n.team.SetModel(named)
	}
}
