package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"caucus/cluster/state"
	"caucus/cmd/caucus/agent"
	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/node"
	"caucus/node/api"
)

func upCommand() *cobra.Command {
	var given flags.Set
	var noBrowser bool
	var nodes int
	cmd := &cobra.Command{
		Use:   "up [FILE]",
		Short: "Run a demo team of three nodes on this machine",
		Long: `Run a demo team on this machine: three nodes (knn, randforest and svm), trained
on Iris or on your table. With your table, they listen only on this machine.
To share it, use "caucus serve".

If --data is a folder, each file in it gets its own node. The built-in folder
"flowers" gives each node one Iris species.`,
		Example: `  caucus up
  caucus up --nodes 8
  caucus up titanic.csv --label Survived
  caucus up --data flowers`,
		Args: parseArgs(&given),
		RunE: func(cmd *cobra.Command, _ []string) error {
			change, err := changeOf(&given)
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("nodes") && (nodes < 1 || nodes > len(agent.DemoKinds)) {
				return usageError("--nodes %d: use 1 to %d, since each node gets another model type", nodes, len(agent.DemoKinds))
			}
			demo := agent.Demo{Settings: change.Given(), Nodes: nodes}
			return thisHost.Up(cmd.Context(), demo, func(n *node.Node, count int) error {
				err := showExample(cmd.Context(), n, count)
				if err == nil && !noBrowser && hasBrowser() {
					openBrowser(n.WebUILink())
				}
				return err
			})
		},
	}
	given.Declare(cmd.Flags(), settings.KeysOf("up")...)
	cmd.Flags().IntVar(&nodes, "nodes", 0, "Start `N` nodes, each with another model type; at most 8, or 7 in regression (default: 3)")
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "Do not open the web UI in a browser")
	return cmd
}

// showExample waits until the nodes have found each other, then prints them and an example prediction.
func showExample(ctx context.Context, n *node.Node, nodes int) error {
	const timeout = time.Minute // all nodes are in this process, so a late one only means a busy machine
	late := time.After(timeout)
	for changed := n.Changed(); n.Status().NumPresent() < nodes; changed = n.Changed() {
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-late:
			return fmt.Errorf("the %d nodes did not find each other", nodes)
		}
	}
	team := n.Members(ctx)
	command, args := describe.ExampleCommand(n.Card())
	row, err := readRow(args)
	if err != nil {
		return err
	}
	reply, err := api.NewClient(n.URL(), "").Consensus(ctx, row, api.Options{Wait: "all", Timeout: timeout.String()})
	if err != nil {
		return err
	}
	if nodes == 1 {
		fmt.Print("1 node runs on this machine until you press Ctrl-C:\n\n")
	} else {
		fmt.Printf("%d nodes run on this machine until you press Ctrl-C:\n\n", nodes)
	}
	for i := range team.Members {
		team.Members[i].Range = nil // with confidence intervals, the table is wider than 80 columns
	}
	showMembers(team, n.URL())
	showLine("For example:", command)
	fmt.Printf("  %s (%s)\n", clean(answerOf(reply)), clean(reply.Summary))
	if programName() == terminal.GoRun {
		showLine(`To install the "caucus" command, run in each terminal:`, install())
	}
	return nil
}

// install returns the shell command that installs caucus with Go. On Windows, Go's bin folder is already in PATH.
func install() string {
	line := "go install ./cmd/caucus"
	if runtime.GOOS != "windows" {
		line += ` && export PATH="$PATH:$(go env GOPATH)/bin"`
	}
	return line
}

// hasBrowser reports whether the user is at a local desktop, where a browser can be opened.
func hasBrowser() bool {
	if !stdoutIsTerminal() || os.Getenv("SSH_CONNECTION") != "" || state.Exists("/.dockerenv") {
		return false
	}
	return runtime.GOOS == "windows" || runtime.GOOS == "darwin" || os.Getenv("DISPLAY") != "" || os.Getenv("WAYLAND_DISPLAY") != ""
}

// openBrowser opens link in the default browser. It ignores errors, since the link is also printed.
func openBrowser(link string) {
	command := []string{"xdg-open"}
	switch runtime.GOOS {
	case "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler"}
	case "darwin":
		command = []string{"open"}
	}
	_ = exec.Command(command[0], append(command[1:], link)...).Start()
}
