package agent

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/loader"
	"caucus/node"
	"caucus/node/addon/lend"
	"caucus/node/note"
)

// openMailed reads the teammates' model files that --with names.
func (b builder) openMailed(ctx context.Context, d *draft, wanted spec) error {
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
		if text := file.Note(); text != "" {
			d.warnings = append(d.warnings, note.Warning("%s", text))
		}
	}
	if mayLeaveCopy(ctx, b.Machine, d.Folder, d.Join) {
		d.warnings = append(d.warnings, note.Warning("this join link may lead to another team. %s", copyStays).Logged())
	}
	b.Show(d.warnings...)
	return nil
}

const copyStays = "If your old team still has your lent model, it keeps voting there until a member removes you"

// mayLeaveCopy reports whether joining links may move the node to another team, while its old team still has a lent copy of
// its model. folder may be nil.
func mayLeaveCopy(ctx context.Context, m *machine.Machine, folder *state.Folder, links []identity.Link) bool {
	isForeign := func(link identity.Link) bool {
		token := node.LinkVariants(ctx, m, link)[0].Token
		return token != nil && !cluster.HasHadToken(folder, *token)
	}
	return folder != nil && lend.HasLent(folder) && cluster.HasMembers(folder) && slices.ContainsFunc(links, isForeign)
}
