package cli

import (
	"context"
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
		Long: `Print a node's events until Ctrl-C: joins, failures, votes, gossip, repairs and
weights, without feature values. Votes and weights are recorded only while
somebody watches. With --json, each line is one object.

The exit code is 0 if the node shuts down, and 1 if it is killed or silent for a minute.`,
		Example: `  caucus monitor
  caucus monitor --node knn --json | jq 'select(.kind == "gossip")'`,
		Args:       cobra.MaximumNArgs(1),
		SuggestFor: []string{"logs", "watch", "events"},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				a.node = args[0]
			}
			c, err := a.client(cmd.Context())
			if err != nil {
				return err
			}
			show := printEvent
			if a.json {
				show = func(e api.Event) error { return printJSON(e) }
			}
			if noFollow {
				return c.Monitor(cmd.Context(), false, show)
			}
			return followEvents(cmd.Context(), c, show)
		},
	}
	cmd.Flags().BoolVar(&noFollow, "no-follow", false, "Print only the recent events, and exit")
	return cmd
}

// followEvents shows a node's events until the stream ends. Only a graceful shutdown is no error.
func followEvents(ctx context.Context, c *api.Client, show func(api.Event) error) error {
	ended := c.Monitor(ctx, true, show)
	if ended != nil && !errors.Is(ended, api.ErrStreamBroken) {
		return ended
	}
	if err := c.Monitor(ctx, false, func(api.Event) error { return nil }); isUnauthorized(err) {
		return err // rotating the password has ended the stream
	}
	if ended == nil {
		say("The node has closed the connection.")
	}
	return ended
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
