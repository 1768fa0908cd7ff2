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

// confirmRemoval asks before a member is removed, but only if a person can see the prompt and answer it.
func confirmRemoval(ctx context.Context, c *api.Client, nameOrID string) error {
	if !thisHost.Terminal.Interactive || !term.IsTerminal(int(os.Stderr.Fd())) {
		return nil
	}
	team, err := c.Members(ctx)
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
	fmt.Fprintf(os.Stderr, "Remove %s? It can come back only with a new join link. [y/N] ", clean(nameOrID))
	defer exitOnInterrupt(ctx)()
	typed, _ := bufio.NewReader(os.Stdin).ReadString('\n') // ignore the error: no answer means no
	if answer := strings.ToLower(strings.TrimSpace(typed)); answer != "y" && answer != "yes" {
		return errors.New("nobody was removed")
	}
	return nil
}
