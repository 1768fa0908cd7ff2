package main

import (
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/host"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/node/addon/lend"
	"caucus/node/addon/output"
	"caucus/node/api"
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
	for _, node := range configs.ReadAll(root) {
		role := "a table of your node " + cmp.Or(node.Name, node.Folder)
		for _, setting := range []string{"data", "test", "answers"} {
			files = append(files, output.Protected{Path: node.Effective[setting], Role: role})
		}
		with, _ := csv.NewReader(strings.NewReader(node.Effective["with"])).Read() // fails if there are none
		files = append(files, teammateFiles(cmp.Or(node.Name, node.Folder), with)...)
	}
	running, _ := api.SavedRunning(thisHost.Machine) // fails only without a home folder
	for _, node := range running {                   // settings from a notebook or the environment are not saved
		files = append(files, teammateFiles(node.Name, node.With)...)
	}
	return files
}

func teammateFiles(node string, paths []string) (files []output.Protected) {
	for _, path := range paths {
		if !isExportOf(node, path) {
			files = append(files, output.Protected{Path: path, Role: "an input of your node " + node + " (--with)"})
		}
	}
	return files
}

// isExportOf reports whether both a file and the member in it are named after a node, whose --with *.caucus includes it.
func isExportOf(node, path string) bool {
	if filepath.Base(path) != node+".caucus" {
		return false
	}
	mail, err := host.ReadMail(path)
	return err == nil && len(mail.Members) == 1 && mail.Members[0].Name == node
}

func checksums() output.Checksums {
	folder, _ := thisHost.Machine.Folder("checksums") // without a home folder, none are kept
	return output.Checksums(folder)
}

func saveScores(out output.File, scores []byte) error {
	backup, err := out.SaveScores(scores, checksums())
	if backup != "" {
		say("Note: the earlier %s had other scores, and may have your edits. It is kept as %s.", out.Path, backup)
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
			isRefused := out.Check() != nil
			if isRefused && hasSameOwner(path, exported) { // with_=glob("*.caucus") includes its own earlier output
				out.Protected = nil
			}
			out.Kind.Perm = 0o666 // like any file of a notebook: teammates may read it in a shared folder
			return refusalAsUsageError(out.SaveBytes(exported))
		},
	}
}

// hasSameOwner reports whether one node has signed both the file at path and exported.
func hasSameOwner(path string, exported []byte) bool {
	old, err := host.ReadMail(path)
	if err != nil {
		return false
	}
	parcel, err := lend.ReadFile(exported)
	return err == nil && parcel.Owner() == old.Members[0].Owner()
}
