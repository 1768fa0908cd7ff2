package cli

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/ml/train"
	"caucus/node/output"
)

func trainCommand() *cobra.Command {
	var given flags.Set
	var save string
	cmd := &cobra.Command{
		Use:   "train [FILE]",
		Short: "Train, evaluate and save a model",
		Long:  "Train, evaluate and save a model, without a node.\n\nModel types (--model) and their hyperparameters (--params):\n" + describe.KindsHelp(),
		Example: `  caucus train titanic.csv --label Survived --save titanic.model
  caucus serve titanic.model`,
		Args: parseArgs(&given),
		RunE: func(cmd *cobra.Command, _ []string) error {
			change, err := changeOf(&given)
			if err != nil {
				return err
			}
			wanted := settings.Apply(settings.Stored{}, change).Settings
			out := outputFile(save, output.Model, wanted.Files()...)
			if err := out.Check(); err != nil {
				return err
			}
			t, err := thisHost.Loader().OpenTable(loader.Spec{Settings: wanted})
			if err != nil {
				return err
			}
			dropped := t.Dropped // copied here, so that a large t can be garbage-collected during training
			m, err := thisHost.Loader().FitModel(cmd.Context(), t, wanted, train.Options{Save: save != ""})
			if err != nil {
				return err
			}
			summary := os.Stdout
			if out.IsStdout() {
				summary = os.Stderr
			}
			fmt.Fprintln(summary, strings.Join(describe.About(m.Card(), m, describe.LeftOut{Columns: dropped}), "\n"))
			if save == "" {
				return nil
			}
			return out.Save(m.Save)
		},
	}
	given.Declare(cmd.Flags(), settings.KeysOf("train")...)
	cmd.Flags().StringVar(&save, "save", "", "Write the model to `FILE`")
	return cmd
}
