package agent

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"caucus/internal/agent/loader"
	"caucus/internal/agent/resume"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/ml/onnx"
	"caucus/node/api"
	"caucus/node/privacy"
)

// Preview returns the report of what a node with these settings would share. It starts no node and sends nothing.
// For a .caucus file, the report begins with what the file contains. A file of "caucus export" cannot be a node's own
// model, so its report has only that part.
func (h *Host) Preview(ctx context.Context, s *Command, flags *pflag.FlagSet) (sheet api.Sheet, err error) {
	if err := settings.Load(flags); err != nil {
		return sheet, terminal.WithCode(terminal.ExitUsage, err)
	}
	if s.model.IsExternal() {
		return sheet, terminal.UsageError(`the report needs details from the model server. Start the node, and then run "caucus privacy"`)
	}
	if !flags.Changed("model") {
		s.model.Kind = settings.Given(flags).DefaultKind()
	}
	config, err := h.configure(&s.node)
	if err != nil {
		return sheet, err
	}
	if kind, _ := onnx.Kind(settings.StartOf(s.model.File, 100)); kind == "caucus" {
		file, err := inspect(s.model.File, h.Version)
		if err != nil {
			return sheet, err
		}
		if sheet = file.Sheet(); file.IsCopy() {
			return sheet, refuseSettings(flags, file.Name)
		}
	}
	dir, err := os.MkdirTemp("", "caucus-")
	if err != nil {
		return sheet, err
	}
	defer os.RemoveAll(dir)
	s.model.HandOutTyped, s.model.Yes = true, settings.YesToAll // report the most that could leave
	own, err := h.openModelAndTest(ctx, draft{Config: config}, s.model, history{dir: dir}, false)
	if err != nil {
		return sheet, err
	}
	typed := settings.Given(flags)
	delete(typed, "save")
	delete(typed, "json")
	own.RestartCommand = func(setting, value string) string {
		changed := maps.Clone(typed)
		changed[setting] = value
		return resume.Command(changed)
	}
	facts := h.assemble(own, s.model).PrivacyFacts()
	if s.model.HandOut {
		facts.File = filepath.Base(s.model.Data.File) // name the user's file, not the training split made from it for students
	}
	ofNode := facts.Sheet()
	request := settings.Request{Given: typed, TaskOf: resume.TaskReader(h.Terminal, loader.LoadModel)}
	if last := settings.Choose(h.savedNodes(), request); last != nil && !request.OtherTask(last) {
		if more := last.SharesBeyond(typed); len(more) > 0 {
			const text = "Warning: this report covers only the flags that you typed. Your node would also start with the saved%s, and share more."
			ofNode.Sections[0].Lines = slices.Insert(ofNode.Sections[0].Lines, 0, api.SheetLine{Text: fmt.Sprintf(text, resume.AsTyped(more))})
		}
	}
	ofNode.Sections = append(sheet.Sections, ofNode.Sections...)
	return ofNode, nil
}

// inspect reads a .caucus file for its privacy report.
func inspect(path, version string) (privacy.File, error) {
	mail, err := loader.ReadMail(path)
	if err != nil {
		return privacy.File{}, err
	}
	content, err := loader.ReadModelFile(path)
	sum := sha256.Sum256(content)
	file := privacy.File{Name: mail.Name, Version: version, Bytes: len(content), Sum: sum[:], IsPack: mail.IsPack, Trained: mail.Trained}
	for _, p := range mail.Members {
		file.Members = append(file.Members, privacy.FileMember{Name: p.Name, Saved: p.Time, Card: p.Card, Model: p.Model(), SealedBytes: p.SealedBytes()})
	}
	return file, err
}

// refuseSettings returns an error if a privacy flag such as --drop is set. The flag cannot change a file that is already
// saved, and the user should not believe that it does.
func refuseSettings(flags *pflag.FlagSet, file string) error {
	for _, name := range []string{"drop", "groups", "members-only", "person"} {
		if flags.Changed(name) {
			return terminal.UsageError(`--%s cannot change %s: pass it to "caucus export" in a terminal, and export the file again`, name, file)
		}
	}
	return nil
}
