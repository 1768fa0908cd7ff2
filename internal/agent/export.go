package agent

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/agent/resume"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/internal/terminal/describe"
	"caucus/ml/train"
	"caucus/node/privacy"
)

// Export returns the file of "caucus export". It opens no port, and leaves no state behind.
func (h *Host) Export(ctx context.Context, s *Command, flags *pflag.FlagSet, defaultName string) ([]byte, error) {
	if err := settings.Load(flags); err != nil {
		return nil, terminal.WithCode(terminal.ExitUsage, err)
	}
	if s.model.Data.File+s.model.File+s.model.Upstream == "" {
		return nil, terminal.UsageError("pass your table, for example: caucus export site.csv --save north.caucus")
	}
	if !flags.Changed("model") {
		s.model.Kind = train.Auto
	}
	if taken := new(settings.Last).Inherit(flags, settings.Given(flags), h.savedNodes()); len(taken) > 0 {
		h.Terminal.Say("Using the settings of your node with this table:%s", resume.AsTyped(taken))
	}
	config, err := h.configure(&s.node)
	if err != nil {
		return nil, err
	}
	config.Name, s.model.Lend = cmp.Or(config.Name, defaultName), true
	if err := state.CheckName(config.Name); err != nil {
		return nil, fmt.Errorf("%w. Choose one with --name", err)
	}
	d, err := h.openModelAndTest(ctx, draft{Config: config}, s.model, history{}, false)
	if err := cmp.Or(err, d.notLent); err != nil {
		return nil, err
	}
	config = h.assemble(d, s.model)
	h.Terminal.Printf("%s\n", strings.Join(describe.About(d.Model.Card(), d.Model, describe.LeftOut{Columns: config.Drop}), "\n"))
	if note := privacy.RareLabels(config.Table, config.MinRows); note != "" {
		h.Terminal.Say("Note: %s", note)
	}
	h.Terminal.Say("%s", config.InCopy())
	return config.Export(identity.Generate())
}

// savedNodes returns the user's nodes, the newest first.
func (h *Host) savedNodes() []*settings.Last {
	root, err := h.Machine.Folder("nodes")
	if err != nil {
		return nil // without a home folder, there are none
	}
	return settings.ReadAll(root)
}

// ExportFlags declares the settings of "caucus export".
func (s *Command) ExportFlags(flags *pflag.FlagSet) { settings.ExportFlags(flags, &s.model, &s.node) }
