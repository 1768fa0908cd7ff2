package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/terminal/describe"
	"caucus/node/api"
	"caucus/node/note"
)

func removeCommand(a *asker) *cobra.Command {
	var yes, keepToken bool
	var options api.RemoveOptions
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "Remove a member from the team",
		Long: `Remove a member, who cannot rejoin with the old join link. If the team has an
administrator, only that node can do so.`,
		Example: `  caucus remove svm
  caucus remove svm --yes --keep-offline
  caucus remove caucus-2 --keep-token`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if keepToken {
				retire := func(ctx context.Context, c *api.Client) (api.Removed, error) { return c.Retire(ctx, args[0]) }
				return ask(cmd, a, retire, showRetired)
			}
			return ask(cmd, a, func(ctx context.Context, c *api.Client) (api.Removed, error) {
				if !yes && !a.json {
					if err := confirmRemoval(ctx, c, args[0], &options); err != nil {
						return api.Removed{}, err
					}
				}
				return c.RemoveWith(ctx, args[0], options)
			}, showRemoved)
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "Do not ask for confirmation")
	cmd.Flags().BoolVar(&options.KeepOffline, "keep-offline", false, "Let offline members return without the new join link")
	cmd.Flags().BoolVar(&keepToken, "keep-token", false, "Only forget a stopped member, as after scaling down; it can rejoin")
	return cmd
}

func showRemoved(r api.Removed) {
	fmt.Printf("%s is removed. The team has a new join link:\n\n  %s\n", clean(r.Name), describe.JoinCommand(r.Invitation))
	if r.Note != "" {
		fmt.Printf("\n%s To do so, start your node without it in --with.\n", clean(r.Note))
	}
	kept := "These get it when they return"
	unconfirmed := "Send it to those who were not reached"
	if r.Warning != "" { // without the relay, this link may not get them in
		kept = "These stay in the team"
		unconfirmed = "These were not reached"
	}
	if len(r.Kept) > 0 {
		fmt.Printf("\n%s: %s\n", kept, clean(strings.Join(r.Kept, ", ")))
	}
	if len(r.Unconfirmed) > 0 {
		fmt.Printf("\n%s: %s\n", unconfirmed, clean(strings.Join(r.Unconfirmed, ", ")))
	}
	if r.Warning != "" {
		fmt.Printf("\n%s\n", clean(r.Warning))
	}
	if len(r.LockedOut) > 0 {
		const text = "\nThese stay locked out: %s. Send the new link to any whom a teammate has invited again.\n"
		fmt.Printf(text, clean(strings.Join(r.LockedOut, ", ")))
	}
	if len(r.Incompatible) > 0 {
		fmt.Printf("\n%s\n", outOfReach(r.Incompatible, r.Name))
	}
}

// outOfReach warns that a removal misses the members with another protocol.
func outOfReach(names []string, removed string) string {
	const text = "The removal does not reach members with an incompatible version: %s\n" +
		"Until they have the same version as this node, they may still serve %s, and cannot use the new link."
	return fmt.Sprintf(text, clean(strings.Join(names, ", ")), clean(removed))
}

func showRetired(r api.Removed) {
	if len(r.Unconfirmed) == 0 {
		fmt.Printf("The team no longer waits for %s. Its join link is unchanged.\n", clean(r.Name))
		return
	}
	fmt.Printf("This node no longer waits for %s. The team's join link is unchanged.\n", clean(r.Name))
	const text = "These members did not confirm. If they still list it after reconnecting, repeat this command there: %s\n"
	fmt.Printf(text, clean(strings.Join(r.Unconfirmed, ", ")))
}

func leaveCommand() *cobra.Command {
	var a asker
	cmd := &cobra.Command{
		Use:   "leave",
		Short: "Leave your team",
		Long:  "Leave your team, or end a pending join. Your node keeps running alone.",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.client(cmd.Context())
			if err != nil {
				return err
			}
			alone, err := c.Leave(cmd.Context())
			if err != nil {
				return err
			}
			say("Your node has left its team, and keeps running alone.")
			if alone.LeaveNote != "" {
				show(note.Notice("%s", alone.LeaveNote))
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&a.node, "node", "", "`URL` of the node (default: the newest local node)")
	return cmd
}
