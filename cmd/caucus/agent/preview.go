package agent

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/ml/onnx"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/privacy"
)

// Preview returns the report of what a node with these settings would share. It starts no node and sends nothing.
// For a .caucus file, the report begins with what the file contains. A file of "caucus export" cannot be a node's own
// model, so its report has only that part.
func (h *Host) Preview(ctx context.Context, c settings.Change) (sheet api.Sheet, err error) {
	wanted := specOf(resume.Decide(nil, new(settings.Last), c))
	typed := c.Given().Absolute().Without(settings.KeysWith(settings.OneStart)...)
	if wanted.IsExternal() {
		return sheet, terminal.UsageError(`the report needs details from the model server. Start the node, and then run "caucus privacy"`)
	}
	config, err := h.configure(wanted.Settings)
	if err != nil {
		return sheet, err
	}
	if kind, _ := onnx.Kind(settings.StartOf(wanted.ModelFile, 100)); kind == "caucus" {
		file, err := inspect(wanted.ModelFile, h.Version)
		if err != nil {
			return sheet, err
		}
		sheet = file.Report()
		if file.IsCopy() {
			return sheet, refuseSettings(typed, file.Name)
		}
	}
	if err := checkSavedNodes(h.Machine); err != nil {
		return sheet, err
	}
	request := settings.Request{Given: typed, TaskOf: resume.TaskReader(h.Loader())}
	nodes := savedNodes(h.Machine)
	last := settings.Choose(nodes, request)
	isSaved := last != nil && !request.OtherTask(last)
	if wanted.HandOut {
		wanted.last = last
	}
	past, err := peekHistory(wanted.last)
	if err != nil {
		return sheet, err
	}
	if past.dir, err = os.MkdirTemp("", "caucus-"); err != nil {
		return sheet, err
	}
	defer os.RemoveAll(past.dir)
	wanted.isPreview = true
	wanted.Yes = settings.YesToAll // report the most that could leave
	b := h.builder()
	own, err := b.openModelAndTest(ctx, draft{Config: config}, wanted, past, false)
	if err == nil {
		err = b.applyExportPolicy(ctx, &own, wanted)
	}
	if err != nil {
		return sheet, err
	}
	own.RestartCommand = func(setting, value string) string {
		changed := typed.Without(settings.Key(setting))
		_ = changed.Parse(settings.Key(setting), settings.FromFlag, value) // the report's own values are valid
		if isSaved && typed.Name == "" {                                   // if that node is running, the flags alone would start a second one
			return resume.Restart(last.NameAmong(nodes), changed.Flags())
		}
		return resume.Command(changed.Flags())
	}
	facts := h.assemble(own, wanted.Settings).PrivacyFacts()
	if wanted.HandOut {
		facts.File = filepath.Base(wanted.Data) // name the user's file, not the training split made from it for students
	}
	ofNode := facts.Report()
	if isSaved {
		if more := last.Effective.SharesBeyond(typed); !more.IsEmpty() {
			const text = "Warning: this report covers only the flags that you typed. Your node would also start with the saved%s, and share more."
			ofNode.Sections[0].Lines = slices.Insert(ofNode.Sections[0].Lines, 0, api.SheetLine{Text: fmt.Sprintf(text, more.Flags())})
		}
	}
	ofNode.Sections = append(sheet.Sections, ofNode.Sections...)
	return ofNode, nil
}

// peekHistory reads the history of a saved node, which may be nil or running. It decides which rows of a handed-out table
// stay hidden.
func peekHistory(last *settings.Last) (past history, err error) {
	if last != nil {
		past.settings = last.Effective
		past.state, err = split.Peek(last.Files)
	}
	return past, err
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
func refuseSettings(given settings.Settings, file string) error {
	for _, name := range settings.KeysWith(settings.Restriction) {
		if given.Has(name) && name != settings.Here {
			return terminal.UsageError(`--%s cannot change %s: pass it to "caucus export" in a terminal, and export the file again`, name, file)
		}
	}
	return nil
}
