package agent

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/agent/loader"
	"caucus/node"
	"caucus/node/addon/lend"
)

// openMailed reads the teammates' model files that --with names.
func (h *Host) openMailed(ctx context.Context, d *draft, wanted spec) error {
	for _, path := range wanted.With {
		file, err := loader.ReadMail(path)
		if err != nil {
			return err
		}
		if err := file.CheckTarget(d.Model.Card()); err != nil {
			return err
		}
		absolute, _ := filepath.Abs(path) // fails only without a working directory
		d.MailedFiles = append(d.MailedFiles, absolute)
		d.Mailed = append(d.Mailed, file.Members...)
		if err := lend.CheckMailedLimits(d.Mailed); err != nil {
			return fmt.Errorf("%w. Omit %s", err, filepath.Base(path))
		}
		if note := file.Note(); note != "" {
			d.notes = append(d.notes, note)
		}
	}
	if h.mayLeaveCopy(ctx, d.Folder, d.Join) {
		d.notes = append(d.notes, "this join link may lead to another team. "+copyStays)
	}
	h.Terminal.Notes(d.notes)
	return nil
}

const copyStays = "If your old team still has your lent model, it keeps voting there until a member removes you"

// mayLeaveCopy reports whether joining links may move the node to another team, while its old team still has a lent copy of
// its model. folder may be nil.
func (h *Host) mayLeaveCopy(ctx context.Context, folder *state.Folder, links []identity.Link) bool {
	isForeign := func(link identity.Link) bool {
		token := node.LinkVariants(ctx, h.Machine, link)[0].Token
		return token != nil && !cluster.HasHadToken(folder, *token)
	}
	return folder != nil && lend.HasLent(folder) && cluster.HasMembers(folder) && slices.ContainsFunc(links, isForeign)
}
