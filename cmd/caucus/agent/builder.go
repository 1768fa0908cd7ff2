package agent

import (
	"context"
	"io"

	"caucus/cluster"
	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/terminal"
	"caucus/node"
	"caucus/node/note"
)

// A builder makes drafts: it opens a node's model, table and hidden test, and decides what may leave. Its notes and
// progress go where those of its Loader do.
type builder struct {
	loader.Loader
	stderr io.Writer // for messages about a wait, which is over before the web UI gets the notes
}

// builder returns a builder that reports to the terminal.
func (h *Host) builder() builder { return builder{Loader: h.Loader(), stderr: h.Terminal.Err} }

// warn adds warnings to d, and shows them unless a notebook will.
func (b builder) warn(d *draft, warnings ...note.Note) {
	d.warnings = append(d.warnings, warnings...)
	if d.parent.rows == nil {
		b.Show(warnings...)
	}
}

// openDraft loads or trains a node's model, and opens its hidden test, if any. config.Folder must be set. If the user named
// no training table or target column, it tries to get them from the team.
func (b builder) openDraft(ctx context.Context, config node.Config, model spec, parent fromParent) (draft, error) {
	if err := config.CheckFounder(); err != nil {
		return draft{}, terminal.WithCode(terminal.ExitUsage, err)
	}
	taken, err := b.followTeam(ctx, config, &model)
	if err != nil {
		return draft{}, err
	}
	if taken.Taken != nil && model.HandOut {
		const text = "only %s can hand out this table. To hand out one of your own, name its file"
		return draft{}, terminal.UsageError(text, taken.Taken.KeeperName)
	}
	if model.HandOut {
		defer b.LowerGCTarget()()
	}
	past, err := b.readHistory(config.Folder, model)
	if err != nil {
		return draft{}, err
	}
	joins := len(config.Join) > 0 || cluster.HasMembers(config.Folder)
	d, err := b.openModelAndTest(ctx, draft{Config: config, parent: parent}, model, past, joins)
	if err != nil {
		return d, err
	}
	d.HiddenTest.Takes = taken.Takes
	d.HiddenTest.Taken = taken.Taken
	d.unanswered = model.unanswered
	return d, nil
}
