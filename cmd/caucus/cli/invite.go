package cli

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/terminal/describe"
	"caucus/internal/phrase"
	"caucus/node/api"
	"caucus/node/note"
)

func inviteCommand(a *asker) *cobra.Command {
	var password, page, metricsToken, rotate bool
	cmd := &cobra.Command{
		Use:   "invite",
		Short: "Print the command that teammates run to join",
		Example: `  caucus invite
  curl -H "Authorization: Bearer $(caucus invite --password --node localhost:5001)" localhost:5001/members`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case rotate:
				showNew := func(c api.Credentials) { showRotated(c, a.checked.URL) }
				return ask(cmd, a, call((*api.Client).RotatePassword), showNew)
			case metricsToken:
				showToken := func(c api.Credentials) { fmt.Println(clean(c.MetricsToken)) }
				return ask(cmd, a, call((*api.Client).Credentials), showToken)
			case password || page:
				return printPassword(cmd.Context(), a, page)
			}
			return ask(cmd, a, call((*api.Client).Members), func(m api.Members) {
				fmt.Println(describe.JoinCommand(m.Invitation))
				if m.InvitationNote != "" {
					show(note.Notice("%s", m.InvitationNote))
				}
				showOmittedDrops(cmd.Context(), a)
				if m.JoinProblem != "" {
					const text = "this link may not lead to your team, since this node is not in it: %s"
					show(note.Notice(text, m.JoinProblem))
				}
				showTunnelProblem(m)
			})
		},
	}
	cmd.Flags().BoolVar(&password, "password", false, "Print the node's API password instead")
	cmd.Flags().BoolVar(&page, "page", false, "Print your own link to the web UI instead; it contains the password")
	cmd.Flags().BoolVar(&metricsToken, "metrics-token", false, "Print the read-only token for /metrics instead")
	cmd.Flags().BoolVar(&rotate, "rotate-password", false, "Replace the password, and print the new one")
	cmd.MarkFlagsMutuallyExclusive("metrics-token", "rotate-password")
	cmd.MarkFlagsMutuallyExclusive("metrics-token", "password")
	cmd.MarkFlagsMutuallyExclusive("metrics-token", "page")
	cmd.MarkFlagsMutuallyExclusive("rotate-password", "page")
	return cmd
}

// showOmittedDrops names the dropped columns that the table lacks, which the invitation omits.
func showOmittedDrops(ctx context.Context, a *asker) {
	c, err := a.client(ctx)
	if err != nil {
		return
	}
	if setup, err := c.Setup(ctx); err == nil && len(setup.NotDropped) > 0 {
		const text = "this line omits the dropped columns that your table lacks: %s. " +
			"Teammates who have them must drop them, too"
		show(note.Notice(text, phrase.Names(setup.NotDropped)))
	}
}

func printPassword(ctx context.Context, a *asker, asLink bool) error {
	c, err := a.locate(ctx) // the node is not asked
	switch {
	case err != nil:
		return err
	case asLink:
		fmt.Println(c.URL + "/#password=" + c.Password)
	case c.Password == "":
		return fmt.Errorf("no node of yours runs at %s. Run this on its machine, as the user who started it", c.URL)
	default:
		fmt.Println(c.Password)
	}
	return nil
}

// findNodeCommand gives an unpickled Python estimator the current address and password of its node.
func findNodeCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "find-node FINGERPRINT",
		Short:  "Print the link to the web UI of a node on this machine",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			isMeant := func(r api.Running) bool { return api.Fingerprint(r.Password) == args[0] }
			running, err := findRunningAfter(cmd.Context(), isMeant)
			if err != nil {
				return err
			}
			for _, r := range running {
				if api.Fingerprint(r.Password) == args[0] || slices.Contains(r.OldFingerprints, args[0]) {
					fmt.Println(r.URL + "/#password=" + r.Password)
					return nil
				}
			}
			return fmt.Errorf("no node with the fingerprint %s is running on this machine: start it", args[0])
		},
	}
}

func showRotated(c api.Credentials, nodeURL string) {
	fmt.Println(clean(c.Password))
	const text = "The old password and its metrics token are no longer valid. To reopen the web UI: %s invite --page%s"
	say(text, programName(), describe.NodeFlag(nodeURL))
}
