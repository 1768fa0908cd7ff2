package cli

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/ml"
	"caucus/node/output"
)

var exportHelp = map[string]string{
	"data":         "Train on `FILE`: CSV, Excel, Parquet and others, or a folder of images",
	"name":         "`NAME` that teammates see (default: that of the saved file)",
	"answers":      "Export predictions for the rows of `FILE` instead of the model",
	"members-only": "Refuse predictions to clients without a password on teammates' nodes",
}

func exportCommand() *cobra.Command {
	var given flags.Set
	var save string
	cmd := &cobra.Command{
		Use:   "export FILE --save NAME.caucus",
		Short: "Export your model as a file for your teammates",
		Long: `Export your model as a file, without a node or a network. Like a lent model, it
has no training rows. A teammate adds it with --with.`,
		Example: `  caucus export site.csv --label diagnosis --save north.caucus
  caucus privacy north.caucus
  caucus serve mine.csv --with north.caucus,south.caucus --here`,
		Args: parseArgs(&given),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if filepath.Ext(save) != ".caucus" {
				return usageError("give a file to write, with the extension .caucus: --save north.caucus")
			}
			change, err := changeOf(&given)
			if err != nil {
				return err
			}
			inputs := change.Given().Files()
			out := outputFile(save, output.Export, inputs...)
			if _, isOwn := checksums().Compare(save, inputs...); isOwn { // --with *.caucus includes the user's own export
				out.Protected = nil
			}
			if unprotected := (output.File{Path: save, Kind: output.Export}); unprotected.Check() != nil {
				return out.Check() // before the training. saveExport decides about an earlier export
			}
			file, err := thisHost.Export(cmd.Context(), change, strings.TrimSuffix(filepath.Base(save), ".caucus"))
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
	given.Declare(cmd.Flags(), settings.KeysOf("export")...)
	for name, usage := range exportHelp {
		cmd.Flags().Lookup(name).Usage = usage
	}
	// An export only inherits --here, from the user's node with the same table. With it, --answers needs --allow-guessing.
	cmd.Flags().Lookup("here").Hidden = true
	cmd.Flags().StringVar(&save, "save", "", "Write the model to this `FILE.caucus`")
	return cmd
}
