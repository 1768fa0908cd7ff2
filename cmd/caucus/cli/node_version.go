package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"caucus"
	"caucus/node/api"
)

// minNodeVersion is the oldest version of a node that commands work with. An older node would silently ignore options
// that it does not know, even those that keep a row private. python/caucus/_version.py has the same minimum.
const minNodeVersion = "0.12.0"

// An oldNodeError says that a node is older than minNodeVersion, and how to restart it.
type oldNodeError struct{ problem, advice string }

func (e oldNodeError) Error() string { return e.problem + ". " + e.advice }

// checkedCard returns a node's card, or an oldNodeError.
func checkedCard(ctx context.Context, c *api.Client) (api.Card, error) {
	card, err := c.Card(ctx)
	if err != nil || caucus.CompareVersions(card.Version, minNodeVersion) >= 0 {
		return card, err
	}
	const text = "the node at %s runs Caucus %.40s, but this command needs %s or later"
	found := clean(cmp.Or(card.Version, "of an unknown version"))
	return card, oldNodeError{fmt.Sprintf(text, c.URL, found, minNodeVersion), restartAdvice(c)}
}

// restartAdvice says how to restart a node with a newer version.
func restartAdvice(c *api.Client) string {
	running, _ := api.SavedRunning(thisHost.Machine) // after an error, the node counts as remote
	i := slices.IndexFunc(running, func(r api.Running) bool { return r.Password == c.Password })
	if i < 0 {
		return "Its owner must upgrade Caucus on that machine, and restart the node"
	}
	own := running[i]
	// Only the same start repeats restrictions from the environment, which are not saved.
	const again = "Start it again in the same way, with the same CAUCUS_ variables"
	if own.Folder == "" { // see stop
		return "Press Ctrl-C in its terminal. " + again
	}
	return fmt.Sprintf("Stop it with \"%s stop %s\". %s", programName(), strings.TrimPrefix(own.URL, "http://"), again)
}
