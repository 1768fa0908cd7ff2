package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"time"

	"caucus/cmd/caucus/agent"
	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/node/api"
	"caucus/node/note"

	"github.com/spf13/cobra"
)

func setCommand(a *asker) *cobra.Command {
	var given flags.Set
	cmd := &cobra.Command{
		Use:   "set",
		Short: "Show or change the settings of a running node",
		Long: `Change the settings of a running node, and save them for its next start.
Other settings stay as they are. A list replaces the saved one, but --drop adds to it.

Without flags, print the current settings and where each comes from.`,
		Example: `  caucus set
  caucus set --members-only --drop name
  caucus set --weights ben=2,cy=0 --trust ben
  caucus set --model boost --lend`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var before api.Setup
			request := func(ctx context.Context, c *api.Client) (now api.Setup, err error) {
				if before, err = c.Setup(ctx); err != nil {
					return before, err
				}
				return set(ctx, c, before, given.Typed)
			}
			return ask(cmd, a, request, func(now api.Setup) { showSettings(before, now, given.Typed) })
		},
	}
	given.Declare(cmd.Flags(), settings.KeysOf("set")...)
	cmd.Flags().Lookup("drop").Usage += addsToDrop
	cmd.Flags().Lookup("name").Usage = "`NAME` that teammates see"
	return cmd
}

// set changes a node's settings, if any are typed, and prints what is new about it.
func set(ctx context.Context, c *api.Client, before api.Setup, typed settings.Settings) (api.Setup, error) {
	switch {
	case before.Values == nil:
		return before, errors.New(before.Fixed)
	case typed.IsEmpty():
		return before, nil
	}
	defer exitOnInterrupt(ctx)()
	input := bufio.NewReader(os.Stdin)
	now, err := setWithProgress(ctx, c, typed, false)
	for problem := (*api.Problem)(nil); errors.As(err, &problem) && problem.Status == http.StatusConflict; {
		if !canPrompt() {
			return now, fmt.Errorf("%w\nNothing has changed. To answer, run this in a terminal", err)
		} else if !agrees(input, clean(err.Error())) {
			return now, errors.New("nothing has changed")
		}
		now, err = setWithProgress(ctx, c, typed, true)
	}
	if !slices.Equal(before.About, now.About) { // all of it, since an unchanged line may put the new score in doubt
		for _, about := range now.About {
			say("%s", note.Lines(about))
		}
	}
	thisHost.Terminal.Omit(before.Notes)
	show(api.Noted{Notes: now.Notes, NoteDetails: now.NoteDetails}.NoteList()...)
	return now, err
}

func setWithProgress(ctx context.Context, c *api.Client, typed settings.Settings, confirms bool) (now api.Setup, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		now, err = c.Set(ctx, agent.ToAPI(typed.AsRequest()), confirms)
	}()
	progress := thisHost.Terminal.Progress("learning")
	defer progress(1)
	for {
		select {
		case <-done:
			return now, err
		case <-time.After(300 * time.Millisecond):
		}
		if setup, _ := c.Setup(ctx); setup.Progress != nil && setup.Progress.What == "learning" { // Set reports an error
			progress(setup.Progress.Part)
		}
	}
}

// showSettings prints the settings that were typed or have changed, or else all.
func showSettings(before, now api.Setup, typed settings.Settings) {
	rows := [][]string{{"SETTING", "SOURCE", "VALUE"}}
	for _, v := range now.Values {
		hadOtherValue := func(old api.SettingValue) bool { return old.Name == v.Name && old.Value != v.Value }
		isTyped := slices.Contains(typed.Keys(), settings.Key(v.Name))
		if typed.IsEmpty() || isTyped || slices.ContainsFunc(before.Values, hadOtherValue) {
			rows = append(rows, []string{v.Name, v.Source, v.Value})
		}
	}
	printTable(os.Stdout, rows)
}
