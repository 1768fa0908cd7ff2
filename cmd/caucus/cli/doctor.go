package cli

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"caucus/internal/plain"
	"caucus/node/api"
)

func doctorCommand(a *asker) *cobra.Command {
	return &cobra.Command{
		Use:   "doctor",
		Short: "Check a node's network, team and model, and suggest fixes",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.client(cmd.Context())
			var findings []api.Finding
			if err == nil {
				findings, err = c.Doctor(cmd.Context())
			}
			if old, ok := errors.AsType[oldNodeError](err); ok {
				findings = []api.Finding{{What: old.problem, Do: old.advice}}
			} else if err != nil {
				findings = []api.Finding{{What: err.Error()}}
			}
			if a.json {
				return printJSON(findings)
			}
			question := ""
			for _, f := range findings {
				if f.Question != question {
					question = f.Question
					fmt.Println(clean(question))
				}
				mark := paint(os.Stdout, red, "!!")
				if f.OK {
					mark = paint(os.Stdout, green, "ok")
				}
				fmt.Println(" ", mark, "", clean(f.What))
				if f.Do != "" {
					fmt.Println("     ", plain.Text(f.Do))
				}
			}
			return nil
		},
	}
}
