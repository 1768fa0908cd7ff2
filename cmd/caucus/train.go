package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cluster/state"
	"caucus/cmd/caucus/describe"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/ml/train"
)

func trainCommand() *cobra.Command {
	var settings configs.Model
	var save string
	cmd := &cobra.Command{
		Use:   "train [FILE]",
		Short: "Train a model, measure it, and save it",
		Long:  "Train a model, measure it, and save it. These are the kinds for --model, with their --params:\n" + describe.KindsHelp(),
		Example: `  caucus train titanic.csv --label Survived --save titanic.model
  caucus serve titanic.model`,
		Args: parseArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := configs.Load(cmd.Flags()); err != nil {
				return terminal.WithCode(terminal.ExitUsage, err)
			}
			if !cmd.Flags().Changed("model") {
				settings.Kind = configs.Given(cmd.Flags()).DefaultKind()
			}
			t, err := thisHost.OpenTable(settings.Data)
			if err != nil {
				return err
			}
			dropped := t.Dropped // copied here, so that a large t can be garbage-collected during training
			m, err := thisHost.FitModel(cmd.Context(), t, settings.Fit, train.Options{Save: save != ""})
			if err != nil {
				return err
			}
			fmt.Println(strings.Join(describe.About(m.Card(), m, describe.LeftOut{Columns: dropped}), "\n"))
			if save == "" {
				return nil
			}
			return state.Save(save, m.Save)
		},
	}
	settings.TrainFlags(cmd.Flags())
	cmd.Flags().StringVar(&save, "save", "", "`FILE` to write the model to")
	return cmd
}
