package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"caucus/internal/plain"
	"caucus/node/api"
)

func roundsCommand(a *asker) *cobra.Command {
	var follow bool
	cmd := &cobra.Command{
		Use:   "rounds",
		Short: "Show the team's recent predictions and votes",
		Long: `Show the team's recent rounds, the oldest first; with --json, the newest first.
A round is the prediction for one row. Rounds spread by gossip, without their
feature values.`,
		Example: `  caucus rounds
  caucus rounds --follow --json | jq .votes`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if follow {
				return followRounds(cmd.Context(), a)
			}
			return ask(cmd, a, call((*api.Client).Rounds), showRounds)
		},
	}
	cmd.Flags().BoolVarP(&follow, "follow", "f", false, "Keep printing new rounds; with --json, one object per line")
	return cmd
}

func showRounds(rounds []api.Round) {
	if len(rounds) == 0 {
		say("No rounds yet. A node gets only those made after it joined. \"%s consensus\" starts one.", programName())
		return
	}
	rows := [][]string{roundsHeader}
	for _, r := range slices.Backward(rounds) {
		rows = append(rows, roundCells(r))
	}
	printTable(os.Stdout, rows)
}

var roundsHeader = []string{"TIME", "NODE", "PREDICTION", "VOTES"}

func roundCells(r api.Round) []string {
	return []string{r.Time.Local().Format(time.DateTime), r.Asked, r.Label, r.Summary}
}

// followRounds prints each round once, by polling.
func followRounds(ctx context.Context, a *asker) error {
	c, err := a.client(ctx)
	if err != nil {
		return err
	}
	var printed map[string]bool
	for tick := time.Tick(500 * time.Millisecond); ; {
		rounds, err := c.Rounds(ctx)
		if err != nil {
			return err
		}
		if printed == nil && !a.json {
			printFollowed(roundsHeader)
		}
		listed := map[string]bool{}
		for _, r := range slices.Backward(rounds) {
			listed[r.ID] = true
			switch {
			case printed[r.ID]:
			case !a.json:
				printFollowed(roundCells(r))
			default:
				if err := printJSON(r); err != nil {
					return err
				}
			}
		}
		printed = listed
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick:
		}
	}
}

// printFollowed prints a row in columns of fixed width, since later rows are not known yet.
func printFollowed(cells []string) {
	fmt.Printf("%-19s   %-16s   %-12s   %s\n", cells[0], plain.Line(cells[1]), plain.Line(cells[2]), plain.Line(cells[3]))
}
