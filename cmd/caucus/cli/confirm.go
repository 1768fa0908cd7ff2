package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"caucus/node/api"
)

// confirmRemoval asks before a member is removed, but only if a person can see the prompt and answer it. It also
// asks for options.KeepOffline, unless that is set.
func confirmRemoval(ctx context.Context, c *api.Client, nameOrID string, options *api.RemoveOptions) error {
	if !canPrompt() {
		return nil
	}
	team, err := c.MembersBeforeRemoving(ctx, nameOrID)
	if err != nil {
		return err
	}
	if team.Admin != nil && team.Admin.ID != team.Self {
		return nil // the node refuses, and says whom to ask
	}
	for _, m := range team.Members {
		if m.ID == team.Teacher && (m.Name == nameOrID || strings.HasPrefix(m.ID, nameOrID)) {
			say("%s handed out your table. Removing this member ends the lesson for the whole class.", m.Name)
		}
	}
	var incompatible []string
	for _, m := range team.IncompatibleMembers() {
		if m.Name != nameOrID && !strings.HasPrefix(m.ID, nameOrID) {
			incompatible = append(incompatible, m.Name)
		}
	}
	if incompatible != nil {
		fmt.Fprintln(os.Stderr, outOfReach(incompatible, nameOrID))
	}
	if team.RemovalWarning != "" {
		fmt.Fprintln(os.Stderr, clean(team.RemovalWarning))
	}
	defer exitOnInterrupt(ctx)()
	input := bufio.NewReader(os.Stdin)
	options.Shown = append([]api.MemberKey{}, team.Keepable...)
	offline := clean(strings.Join(offlineKeys(team, nameOrID), ", "))
	if offline != "" && options.KeepOffline {
		fmt.Fprintf(os.Stderr, "These offline members stay: %s\n", offline)
	}
	if !agrees(input, "Remove "+clean(nameOrID)+"? It can come back only with a new join link.") {
		return errors.New("nobody was removed")
	}
	if offline != "" && !options.KeepOffline {
		fmt.Fprintf(os.Stderr, "These members are offline: %s\n", offline)
		options.KeepOffline = agrees(input, "Let them return without the new link? Agree only if you know them all.")
	}
	return nil
}

func canPrompt() bool { return thisHost.Terminal.Interactive && term.IsTerminal(int(os.Stderr.Fd())) }

func agrees(input *bufio.Reader, question string) bool {
	fmt.Fprintf(os.Stderr, "%s [y/N] ", question)
	typed, _ := input.ReadString('\n') // ignore the error: no answer means no
	answer := strings.ToLower(strings.TrimSpace(typed))
	return answer == "y" || answer == "yes"
}

// offlineKeys names the members that a removal can keep, except the one that it removes.
func offlineKeys(team api.Members, removed string) (keys []string) {
	for _, m := range team.Keepable {
		key := fmt.Sprintf("%s (%.4s)", m.Name, m.ID)
		matchesID := len(removed) >= 4 && strings.HasPrefix(m.ID, removed)
		if removed != m.Name && removed != key && !matchesID {
			keys = append(keys, key)
		}
	}
	return keys
}
