package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"caucus/node/api"
)

// localReplyTime is how soon a node on this machine replies, unless it is suspended.
const localReplyTime = 3 * time.Second

// A localNode is one line of "caucus ps". It has no password, unlike api.Running.
type localNode struct {
	Name    string    `json:"name"`
	Model   string    `json:"model,omitempty"`
	URL     string    `json:"url"`
	Online  int       `json:"online,omitempty"` // members, this node included; 0 if the node does not respond
	Started time.Time `json:"started"`
	IsDemo  bool      `json:"demo,omitempty"`
}

func psCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "ps",
		Short: "List your running nodes on this machine",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			nodes, err := localNodes(cmd.Context())
			switch {
			case err != nil:
				return err
			case asJSON:
				return printJSON(nodes)
			case len(nodes) == 0:
				say(`You have no running node on this machine. "%s up" starts a demo team.`, programName())
			default:
				showLocalNodes(nodes)
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "Print the list as JSON")
	return cmd
}

// localNodes describes the user's running nodes, the oldest first.
func localNodes(ctx context.Context) ([]localNode, error) {
	running, err := api.FindRunning(thisHost.Machine)
	slices.Reverse(running)
	ctx, cancel := context.WithTimeout(ctx, localReplyTime)
	defer cancel()
	nodes := make([]localNode, len(running))
	var asking sync.WaitGroup
	for i, r := range running {
		n := &nodes[i]
		*n = localNode{Name: r.Name, URL: r.URL, Started: r.Started, IsDemo: r.IsDemo}
		asking.Go(func() {
			team, _ := api.NewClient(r.URL, r.Password).Members(ctx) // after an error, there are no members
			for _, m := range team.Members {
				if m.ID == team.Self {
					n.Model = m.Model
				}
				if m.State != api.Offline {
					n.Online++
				}
			}
		})
	}
	asking.Wait()
	return nodes, err
}

func showLocalNodes(nodes []localNode) {
	rows := [][]string{{"NAME", "MODEL", "ADDRESS", "TEAM", "STARTED"}}
	for _, n := range nodes {
		team := fmt.Sprint(n.Online, " online")
		if n.Online == 0 {
			team = "no response"
		}
		started := n.Started.Local().Format("2 Jan 15:04")
		if n.IsDemo {
			started += " (demo)"
		}
		rows = append(rows, []string{n.Name, n.Model, strings.TrimPrefix(n.URL, "http://"), team, started})
	}
	printTable(os.Stdout, rows)
}
