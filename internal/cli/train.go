package cli

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"caucus/internal/output"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/internal/terminal/describe"
	"caucus/ml/train"
)

func trainCommand() *cobra.Command {
	var wanted settings.Model
	var save string
	cmd := &cobra.Command{
		Use:   "train [FILE]",
		Short: "Train, evaluate and save a model",
		Long:  "Train, evaluate and save a model, without a node.\n\nModel types (--model) and their hyperparameters (--params):\n" + describe.KindsHelp(),
		Example: `  caucus train titanic.csv --label Survived --save titanic.model
  caucus serve titanic.model`,
		Args: parseArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := settings.Load(cmd.Flags()); err != nil {
				return terminal.WithCode(terminal.ExitUsage, err)
			}
			if !cmd.Flags().Changed("model") {
				wanted.Kind = settings.Given(cmd.Flags()).DefaultKind()
			}
			out := outputFile(save, output.Model, settings.Files(cmd.Flags())...)
			if err := out.Check(); err != nil {
				return err
			}
			t, err := thisHost.Loader().OpenTable(wanted.Data)
			if err != nil {
				return err
			}
			dropped := t.Dropped // copied here, so that a large t can be garbage-collected during training
			m, err := thisHost.Loader().FitModel(cmd.Context(), t, wanted.Fit, train.Options{Save: save != ""})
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
	wanted.TrainFlags(cmd.Flags())
	cmd.Flags().StringVar(&save, "save", "", "Write the model to `FILE`")
	return cmd
}
