package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/terminal"
	"caucus/node/addon/lend"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/output"
)

// outputFile returns the output at path, for a command that reads the given inputs.
func outputFile(path string, kind output.Kind, inputs ...string) output.File {
	return output.File{Path: path, Kind: kind, Protected: protectedFiles(inputs)}
}

// protectedFiles returns the inputs, and the tables and teammates' files of the user's nodes, running or not. It leaves
// out the nodes' own model files, so that a model can be trained again.
func protectedFiles(inputs []string) (files []output.Protected) {
	for _, path := range inputs {
		files = append(files, output.Protected{Path: path, Role: "an input"})
	}
	root, err := thisHost.Machine.Folder("nodes")
	if err != nil {
		return files // without a home folder, there are no nodes
	}
	for _, node := range migrate.Root(root).Served() {
		role := "a table of your node " + cmp.Or(node.Name, node.Folder)
		s := node.Effective
		for _, path := range []string{s.Data, s.Test, s.Answers} {
			files = append(files, output.Protected{Path: path, Role: role})
		}
		files = append(files, teammateFiles(cmp.Or(node.Name, node.Folder), s.With)...)
	}
	running, _ := api.SavedRunning(thisHost.Machine) // fails only without a home folder
	for _, node := range running {                   // settings from a notebook or the environment are not saved
		files = append(files, teammateFiles(node.Name, node.With)...)
	}
	return files
}

func teammateFiles(node string, paths []string) (files []output.Protected) {
	for _, path := range paths {
		files = append(files, output.Protected{Path: path, Role: "an input of your node " + node + " (--with)"})
	}
	return files
}

func checksums() output.Checksums {
	folder, _ := thisHost.Machine.Folder("checksums") // without a home folder, none are kept
	return output.Checksums(folder)
}

func saveScores(out output.File, scores []byte) error {
	backup, err := out.SaveScores(scores, checksums())
	if backup != "" {
		show(note.Notice("the earlier %s may have your edits. It is kept as %s.", out.Path, backup))
	}
	return err
}

// refusalAsUsageError gives a refusal to replace a file the exit code of a usage error.
func refusalAsUsageError(err error) error {
	if errors.Is(err, fs.ErrExist) {
		return terminal.WithCode(terminal.ExitUsage, err)
	}
	return err
}

// saveExportCommand writes the file of Python's node.save, so that the rules for saving exist only once.
func saveExportCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "save-export FILE [INPUT...]",
		Short:  "Save the exported model on standard input",
		Hidden: true,
		Args:   cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			exported, err := io.ReadAll(os.Stdin)
			if err != nil {
				return err
			}
			path, inputs := args[0], args[1:]
			out := outputFile(path, output.Export, inputs...)
			out.Kind.Perm = 0o666 // like any file of a notebook: teammates may read it in a shared folder
			return refusalAsUsageError(saveExport(out, exported))
		},
	}
}

// saveExport saves an exported model. A node's --with *.caucus includes the user's own earlier export, so it may replace
// such an input if that has the same owner. If only the member's name is the same, it keeps a copy.
func saveExport(out output.File, exported []byte) error {
	refusal := out.Check()
	if refusal == nil {
		return out.SaveBytes(exported)
	}
	out.Protected = nil
	old, err := loader.ReadMail(out.Path)
	if err != nil || out.Check() != nil {
		return refusal
	}
	switch signedModel, err := lend.ReadFile(exported); {
	case err != nil:
		return err
	case signedModel.Owner() == old.Members[0].Owner():
	case signedModel.Name != old.Members[0].Name:
		return refusal
	default:
		backup, err := out.KeepCopy()
		if err != nil {
			return fmt.Errorf("%s may be a teammate's, and no copy can be kept: %w", out.Path, err)
		}
		const text = "your node uses %s (--with). In case the earlier one was a teammate's, it is kept as %s."
		show(note.Notice(text, out.Path, backup))
	}
	return out.SaveBytes(exported)
}
