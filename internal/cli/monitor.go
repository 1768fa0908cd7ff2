package cli

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"caucus/node/api"
)

func monitorCommand(a *asker) *cobra.Command {
	var noFollow bool
	cmd := &cobra.Command{
		Use:   "monitor [NAME]",
		Short: "Watch a node's joins, failures, votes and gossip live",
		Long: `Print a node's recent events, and then each new one, until you press Ctrl-C:
joins, failures, recoveries, votes, gossiped rounds, repairs and changes of
weight. Votes and weights are recorded only while somebody watches. No event has
a feature value. With --json, each line is one object.`,
		Example: `  caucus monitor
  caucus monitor --node knn --json | jq 'select(.kind == "gossip")'`,
		Args:       cobra.MaximumNArgs(1),
		SuggestFor: []string{"logs", "watch", "events"},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				a.node = args[0]
			}
			c, err := a.client()
			if err != nil {
				return err
			}
			show := printEvent
			if a.json {
				show = func(e api.Event) error { return printJSON(e) }
			}
			if err := c.Monitor(cmd.Context(), !noFollow, show); err != nil || noFollow {
				return err
			}
			if err := c.Monitor(cmd.Context(), false, func(api.Event) error { return nil }); isUnauthorized(err) {
				return err // rotating the password has ended the stream
			}
			say("The node has closed the connection.")
			return nil
		},
	}
	cmd.Flags().BoolVar(&noFollow, "no-follow", false, "Print only the recent events, and exit")
	return cmd
}

func isUnauthorized(err error) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Status == http.StatusUnauthorized
}

func printEvent(e api.Event) error {
	kind := fmt.Sprintf("%-11s", clean(string(e.Kind)))
	switch e.Level {
	case "warn":
		kind = paint(os.Stdout, red, kind)
	case "info":
		kind = paint(os.Stdout, green, kind)
	default:
		kind = paint(os.Stdout, cyan, kind)
	}
	_, err := fmt.Println(e.Time.Local().Format(time.TimeOnly), kind, clean(e.Text))
	return err
}
