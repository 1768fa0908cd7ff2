package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"caucus/node/api"
)

// startTimeout is how long a command waits for a node that trains, or waits for its team's table.
const startTimeout = 100 * time.Second // less than the timeout of an api.Client

// findRunning returns the running nodes of this machine, after waiting for a starting one that node may mean. node is a
// name, an address, or empty for the newest.
func findRunning(ctx context.Context, node string) ([]api.Running, error) {
	running, _ := api.FindRunning(thisHost.Machine) // the call below reports an error
	return findRunningAfter(ctx, func(starting api.Running) bool {
		switch {
		case node == "":
			return len(running) == 0 || starting.Started.After(running[0].Started)
		case strings.ContainsAny(node, ":/"):
			return starting.URL == strings.Replace(api.NewClient(node, "").URL, "//127.0.0.1:", "//localhost:", 1)
		}
		return !slices.ContainsFunc(running, func(r api.Running) bool { return r.Name == node })
	})
}

// findRunningAfter is api.FindRunning, after waiting for the starting nodes for which isMeant is true.
func findRunningAfter(ctx context.Context, isMeant func(starting api.Running) bool) ([]api.Running, error) {
	starting, _ := api.FindStarting(thisHost.Machine) // FindRunning reports an error
	for _, r := range starting {
		if !isMeant(r) {
			continue
		}
		if err := awaitStart(ctx, r.URL); err != nil {
			return nil, err
		}
	}
	return api.FindRunning(thisHost.Machine)
}

// awaitStart returns when a node has started, or has failed to.
func awaitStart(ctx context.Context, url string) error {
	hint := time.AfterFunc(localReplyTime, func() { say("Waiting for the node at %s to start.", url) })
	defer hint.Stop()
	limited, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	_, _ = api.NewClient(url, "").Card(limited) // the port holds this request; any outcome ends the wait
	if ctx.Err() == nil && limited.Err() != nil {
		return fmt.Errorf("the node at %s is still starting. Try again later, or choose another with --node", url)
	}
	return ctx.Err()
}
