package cli

import (
	"context"
	"fmt"
	"os"
	"strconv"

	"github.com/spf13/cobra"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/output"
)

func packCommand(a *asker) *cobra.Command {
	var save string
	cmd := &cobra.Command{
		Use:   "pack FILE",
		Short: "Save the whole team as one model file",
		Long: `Save your running node's model and all lent ones (--lend) as one file, which
predicts offline.`,
		Example: `  caucus pack titanic.caucus
  caucus serve --model-file titanic.caucus`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if save != "" {
				args = append(args, save)
			}
			if len(args) != 1 {
				return usageError("give one file to write, for example: caucus pack team.caucus")
			}
			out := outputFile(args[0], output.Pack)
			if err := out.Check(); err != nil {
				return err
			}
			show := func(p api.Pack) { showPack(args[0], p) }
			if out.IsStdout() {
				a.json = false
				show = func(api.Pack) {}
			}
			return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Pack, error) {
				packed, err := c.Pack(ctx)
				if err == nil {
					err = out.SaveBytes(packed.File)
				}
				showNotes(packed.Notes)
				if a.json {
					packed.File = nil
				}
				return packed, err
			}, show)
		},
	}
	cmd.Flags().StringVar(&save, "save", "", "The `FILE` to write, in place of the argument")
	return cmd
}

// showPack lists the content of a packed team, so that the user can decide whether to share the file.
func showPack(path string, p api.Pack) {
	size := func(bytes int) string { return ml.Thousands(strconv.Itoa(bytes)) + " bytes" }
	fmt.Printf("Saved %s (%s, compressed). It contains:\n", path, size(len(p.File)))
	var rows [][]string
	rare := 0
	for _, m := range p.Members {
		rare += m.Rare
		content := fmt.Sprintf("its model card, and %d centroids of its rows", m.Groups)
		rows = append(rows, []string{m.Name, m.Model + ", " + size(m.Bytes), content})
	}
	printTable(os.Stdout, rows)
	if p.Learnt {
		fmt.Println("  and the learned weights")
	}
	for _, missing := range p.Missing {
		fmt.Println("Not included:", clean(missing))
	}
	if p.OmittedWeight > 0 {
		fmt.Printf("The pack omits %.1f%% of the team's vote weight, so it may predict differently.\n", 100*p.OmittedWeight)
	}
	fmt.Printf("\nThe models can reveal exact ranges of their tables. Rare or unlisted text categories in them: %d.\n", rare)
	fmt.Println("The file has no key, join link, address or labelled row. Ask the lenders before you share it.")
	fmt.Printf("It predicts for anyone's rows: your model gets no self weight.\nTo use it: %s serve --model-file %s\n", programName(), quote(path))
}
