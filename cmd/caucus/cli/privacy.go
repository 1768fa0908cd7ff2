package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/internal/plain"
	"caucus/node/api"
	"caucus/node/output"
	"caucus/node/privacy"
)

func privacyCommand() *cobra.Command {
	var a asker
	var given flags.Set
	var save string
	cmd := &cobra.Command{
		Use:   "privacy [FILE]",
		Short: "Report what data leaves your machine, and how to stop it",
		Long: `Report what data leaves your machine, how much has left, and how to stop it.

For a table or a model file, with the flags of "caucus serve", report what would
leave. For a .caucus file, report what it contains.`,
		Example: `  caucus privacy
  caucus privacy north.caucus
  caucus privacy lab.csv --label diagnosis --groups 20 --save privacy.html`,
		Args: parseArgs(&given),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if save != "" && !strings.HasSuffix(save, ".html") && !strings.HasSuffix(save, ".htm") {
				return usageError("--save %s: the privacy report is HTML. Use a file name such as privacy.html", save)
			}
			get := a.privacyReport
			var inputs []string
			if typed := given.Typed; typed.Data+typed.ModelFile+typed.Config != "" {
				change, err := changeOf(&given)
				if err != nil {
					return err
				}
				inputs = change.Given().Files()
				get = func(ctx context.Context) (api.Sheet, error) { return thisHost.Preview(ctx, change) }
			} else if !typed.Without(settings.KeysWith(settings.OneStart)...).IsEmpty() {
				return usageError(`these flags need a table, such as lab.csv. To change your node, pass them to "caucus set"`)
			}
			report, err := get(cmd.Context())
			switch {
			case err != nil:
				return err
			case save != "":
				return savePrivacyReport(report, outputFile(save, output.PrivacyReport, inputs...))
			case a.json:
				return printJSON(report)
			}
			showPrivacyReport(report)
			return nil
		},
	}
	cmd.Flags().StringVar(&save, "save", "", "Write a printable report to this `FILE.html`")
	a.flags(cmd)
	declareServeFlags(cmd, &given)
	return cmd
}

func (a *asker) privacyReport(ctx context.Context) (api.Sheet, error) {
	c, err := a.locate(ctx)
	if err != nil {
		return api.Sheet{}, fmt.Errorf("%w. To see what would leave, pass your table: caucus privacy lab.csv", err)
	}
	if _, err := checkedCard(ctx, c); err != nil {
		return api.Sheet{}, err
	}
	return c.Privacy(ctx)
}

func savePrivacyReport(report api.Sheet, out output.File) error {
	var page bytes.Buffer
	if err := privacy.Page.Execute(&page, report); err != nil {
		return err
	}
	if err := out.SaveBytes([]byte(plain.Text(page.String()))); err != nil {
		return err
	}
	say("Saved %s. Open it in a browser to print it.", out.Path)
	return nil
}

func showPrivacyReport(report api.Sheet) {
	const shown = 4 // how many rows of a long table are printed, including the header
	fmt.Println(clean(report.Title))
	for _, section := range report.Sections {
		fmt.Printf("\n%s\n", paint(os.Stdout, cyan, clean(section.Title)))
		for _, line := range section.Lines {
			fmt.Println("-", clean(line.Text))
			if more := len(line.Table) - shown; line.Long && more > 0 {
				line.Table = append(line.Table[:shown], []string{"...", fmt.Sprint(more, " more with --save privacy.html")})
			}
			printTable(os.Stdout, line.Table)
			if line.Stop != "" {
				fmt.Println("  To stop it:", clean(line.Stop))
			}
		}
	}
}
