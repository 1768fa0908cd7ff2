package cli

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"caucus/internal/agent"
	"caucus/internal/output"
	"caucus/internal/settings"
	"caucus/ml"
)

func exportCommand() *cobra.Command {
	var s agent.Command
	var save string
	cmd := &cobra.Command{
		Use:   "export FILE --save NAME.caucus",
		Short: "Export your model as a file for your teammates",
		Long: `Export your model as a file that you can send by email. This needs no node and no network.

The file has the same content as a lent model, and no training rows. A teammate adds it to their ensemble with --with.`,
		Example: `  caucus export site.csv --label diagnosis --save north.caucus
  caucus privacy north.caucus
  caucus serve mine.csv --with north.caucus,south.caucus --here`,
		Args: parseArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if filepath.Ext(save) != ".caucus" {
				return usageError("give a file to write, with the extension .caucus: --save north.caucus")
			}
			inputs := settings.Files(cmd.Flags())
			out := outputFile(save, output.Export, inputs...)
			if _, isOwn := checksums().Compare(save, inputs...); isOwn { // --with *.caucus includes the user's own export
				out.Protected = nil
			}
			if unprotected := (output.File{Path: save, Kind: output.Export}); unprotected.Check() != nil {
				return out.Check() // before the training. saveExport decides about an earlier export
			}
			file, err := thisHost.Export(cmd.Context(), &s, cmd.Flags(), strings.TrimSuffix(filepath.Base(save), ".caucus"))
			if err != nil {
				return err
			}
			if err := saveExport(out, file); err != nil {
				return err
			}
			checksums().Record(save, file, inputs...)
			fmt.Printf("Saved %s (%s bytes).\n", save, ml.Thousands(strconv.Itoa(len(file))))
			fmt.Printf("To see what is in it: %s privacy %s\n", programName(), quote(save))
			fmt.Printf("Teammates use it with: caucus serve YOUR.csv --with %s\n", quote(filepath.Base(save)))
			return nil
		},
	}
	s.ExportFlags(cmd.Flags())
	cmd.Flags().StringVar(&save, "save", "", "Write the model to this `FILE.caucus`")
	return cmd
}
