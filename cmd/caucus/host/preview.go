package host

import (
	"context"
	"maps"
	"os"
	"path/filepath"

	"github.com/spf13/pflag"

	"caucus/cmd/caucus/resume"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/node/api"
)

// Preview returns the report of what a node with these settings would share. It starts no node and sends nothing.
func (h *Host) Preview(ctx context.Context, s *Command, flags *pflag.FlagSet) (sheet api.Sheet, err error) {
	if err := configs.Load(flags); err != nil {
		return sheet, terminal.WithCode(terminal.ExitUsage, err)
	}
	if s.model.Upstream != "" || s.model.LLM != "" {
		return sheet, terminal.UsageError(`another program must be asked what it predicts. Start the node, and then run "caucus privacy"`)
	}
	if !flags.Changed("model") {
		s.model.Kind = configs.Given(flags).DefaultKind()
	}
	config, err := h.configure(&s.node)
	if err != nil {
		return sheet, err
	}
	dir, err := os.MkdirTemp("", "caucus-")
	if err != nil {
		return sheet, err
	}
	defer os.RemoveAll(dir)
	s.model.HandOutTyped = true
	own, err := h.openModelAndTest(ctx, config, s.model, history{dir: dir}, false)
	if err != nil {
		return sheet, err
	}
	typed := configs.Given(flags)
	delete(typed, "save")
	delete(typed, "json")
	own.RestartCommand = func(setting, value string) string {
		settings := maps.Clone(typed)
		settings[setting] = value
		return resume.Command(settings)
	}
	facts := h.assemble(own, s.model).PrivacyFacts()
	if s.model.HandOut {
		facts.File = filepath.Base(s.model.Data.File) // name the user's file, not the training split made from it for students
	}
	return facts.Sheet(), nil
}
