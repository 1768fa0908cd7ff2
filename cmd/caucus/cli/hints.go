package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"caucus"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/node/api"
)

func hintsCommand() *cobra.Command {
	var a asker
	cmd := &cobra.Command{
		Use:   "hints",
		Short: "Print commands to try with your running node",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.client(cmd.Context())
			if err != nil {
				return err
			}
			card, err := c.RedactedCard(cmd.Context()) // redacted, since the example row built from it goes to members
			if err != nil {
				return err
			}
			team, err := c.Members(cmd.Context())
			if err != nil {
				return err
			}
			question, _ := describe.ExampleCommand(card.Card)
			showLine("Predict:", question+describe.NodeFlag(c.URL))
			showLine("Evaluate the models:", programName()+" evaluate"+describe.NodeFlag(c.URL))
			showLine("Watch joins, votes and gossip:", programName()+" monitor"+describe.NodeFlag(c.URL))
			showLine("See what leaves this machine:", programName()+" privacy"+describe.NodeFlag(c.URL))
			if isDemo(c.URL) {
				showLine("Start a node of your own, which teammates can join:", resume.Command(" YOUR.csv"))
			} else {
				showTeamHints(team, card.Name)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&a.node, "node", "", "`URL` of the node (default: the newest local node)")
	return cmd
}

// isDemo reports whether "caucus up" runs the node at url.
func isDemo(url string) bool {
	running, _ := api.SavedRunning(thisHost.Machine) // after an error, the node counts as an ordinary one
	return slices.ContainsFunc(running, func(r api.Running) bool { return r.IsDemo && r.URL == url })
}

// showTeamHints says how teammates and phones reach the node with the given name.
func showTeamHints(team api.Members, name string) {
	if team.JoinProblem != "" || len(team.Members) == 0 { // until the node has joined, its link would lead to a separate team
		return
	}
	showLine("Teammates paste this to join:", describe.JoinCommand(team.Invitation))
	fmt.Println("They can add --name NAME to choose their name.")
	if line := caucus.InstallLine(); line != "" {
		showLine("They need Caucus first:", line)
	} else {
		fmt.Println("They need Caucus first: send them the binary, or its download link.")
	}
	if strings.HasPrefix(team.JoinLink, "http://") {
		showLine("For teammates in other networks, run ngrok, or restart with a tunnel:", resume.Restart(name, settings.Tunnel.Flag("srv.us")))
	}
	if phone := team.Members[0].URL; strings.HasPrefix(phone, "https://") {
		showLine("Web UI for a phone:", phone)
	} else if !strings.HasPrefix(phone, "http://127.") {
		showLine("Web UI for a phone on the same Wi-Fi:", phone)
	}
}
