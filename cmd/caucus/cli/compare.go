package cli

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"caucus/node/api"
)

func compareCommand(a *asker) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "compare",
		Short: "Compare the members' tables: features, units and classes",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return ask(cmd, a, call((*api.Client).Compare), func(c api.Comparison) { showComparison(c, all) })
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "Show every column and mismatch, also of a wide table")
	return cmd
}

func showComparison(c api.Comparison, all bool) {
	const maxShown = 15
	if len(c.Differences) == 0 {
		fmt.Println("No mismatches found.")
	}
	table, left := [][]string{{"COLUMN", "MEMBER", "VALUES"}}, 0
	for i, d := range c.Differences {
		if !all && i >= maxShown {
			left++
			continue
		}
		fmt.Println(paint(os.Stdout, red, "!!"), clean(d.Text))
	}
	for i, column := range c.Columns {
		if !all && len(c.Columns) > maxShown && (i >= maxShown || !column.Notable) {
			left++
			continue
		}
		for _, v := range column.Values {
			table = append(table, []string{column.Name, v.Who, v.Text})
			column.Name = ""
		}
	}
	fmt.Println()
	printTable(os.Stdout, table)
	if left > 0 {
		say("\nTo see %d more, add --all", left)
	}
}
