package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"caucus/cluster/state"
	"caucus/node/api"
)

func stopCommand() *cobra.Command {
	var node string
	var only bool
	cmd := &cobra.Command{
		Use:   "stop NAME",
		Short: "Stop one of your nodes on this machine",
		Long: `Stop one of your nodes, as Ctrl-C does. NAME is a name or address from
"caucus ps". The nodes of "caucus up" stop together.`,
		Example: `  caucus stop ana-tree
  caucus stop randforest --only`,
		SuggestFor: []string{"down", "kill"},
		RunE: func(cmd *cobra.Command, args []string) error {
			if node != "" {
				args = append(args, node)
			}
			if len(args) != 1 {
				return usageError(`name one node to stop. "%s ps" lists them`, programName())
			}
			return stop(cmd.Context(), args[0], only)
		},
	}
	cmd.Flags().StringVar(&node, "node", "", "The node's `NAME`, in place of the argument")
	cmd.Flags().BoolVar(&only, "only", false, `Stop only this node of "caucus up"`)
	return cmd
}

func stop(ctx context.Context, name string, only bool) error {
	running, err := findRunning(ctx, name)
	if err != nil {
		return err
	}
	chosen, err := chooseRunning(running, name)
	if err != nil {
		return err
	}
	if chosen.Folder == "" { // such a node has no route to stop it, and nothing would show that it has stopped
		return fmt.Errorf("%s runs a version of Caucus that this command cannot stop. Press Ctrl-C in its terminal", chosen.Name)
	}
	stopsDemo := chosen.IsDemo && !only
	if err := requestStop(ctx, chosen, chosen.IsDemo && only); err != nil {
		return err
	}
	var names []string
	for _, r := range slices.Backward(running) {
		if r.URL != chosen.URL && !(stopsDemo && r.IsDemo && r.PID == chosen.PID) {
			continue
		}
		if err := awaitExit(ctx, r); err != nil {
			return err
		}
		names = append(names, r.Name)
	}
	if stopsDemo {
		say("Stopped the demo: %s.", strings.Join(names, ", "))
	} else {
		say("Stopped %s.", chosen.Name)
	}
	return nil
}

// requestStop asks a node to stop. One that is busy with a change of settings replies late, and a suspended one never.
func requestStop(ctx context.Context, r api.Running, only bool) error {
	hint := time.AfterFunc(localReplyTime, func() {
		say(`Waiting for %s (process %d) to respond. If Ctrl-Z has suspended it, run "fg" in its terminal.`, r.Name, r.PID)
	})
	defer hint.Stop()
	err := api.NewClient(r.URL, r.Password).Stop(ctx, only)
	if p, ok := errors.AsType[*api.Problem](err); ok && only && p.Status == http.StatusNotFound {
		return fmt.Errorf("%s runs a version of Caucus without --only, so nothing has stopped. To stop the whole demo, leave it out", r.Name)
	}
	return err
}

// chooseRunning returns the one node with this name or address.
func chooseRunning(running []api.Running, name string) (api.Running, error) {
	address := strings.Replace(api.NewClient(name, "").URL, "//127.0.0.1:", "//localhost:", 1)
	var found []api.Running
	var addresses []string
	for _, r := range running {
		if r.Name == name || r.URL == address || r.URL == "http://localhost:"+name {
			found = append(found, r)
			addresses = append(addresses, strings.TrimPrefix(r.URL, "http://"))
		}
	}
	switch len(found) {
	case 0:
		const text = `no node named %.60q is running on this machine. "%s ps" lists them`
		return api.Running{}, fmt.Errorf(text, name, programName())
	case 1:
		return found[0], nil
	}
	const text = "%d nodes are named %q. Use the address of one: %s"
	return api.Running{}, fmt.Errorf(text, len(found), name, strings.Join(addresses, ", "))
}

// awaitExit waits until a node has released its state directory, so that the next command can restart it.
func awaitExit(ctx context.Context, r api.Running) error {
	const timeout = time.Minute
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := state.AwaitUnlocked(ctx, r.Folder); err != nil {
		return fmt.Errorf("%s has not stopped within %v: %w", r.Name, timeout, err)
	}
	return nil
}
