package resume

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node/api"
	"caucus/node/api/shell"
)

// showRunning tells the user that the node is already running, and how to start another. It returns the URL of its web
// page.
func (s *Selection) showRunning(l *settings.Last) (page string) {
	where := "It is still starting."
	running, _ := api.FindRunning(s.machine) // ignore the error: only the web UI's link is missing then
	for _, r := range running {
		if l.Password == r.Password {
			page = r.URL + "/#password=" + r.Password
			where = "Page: " + page
		}
	}
	s.terminal.Println("Your node is already running.", where)
	if others := slices.DeleteFunc(slices.Clone(s.others), inFolder(l.Folder)); len(others) > 0 {
		s.terminal.Say("To start another one: %s", commands(others, s.others))
	}
	s.terminal.Say("To create a new one: %s", Command(" --name NAME"))
	return page
}

// checkNoneRuns returns an error if a running node may be the one that the user wants to restrict with a privacy flag, such
// as --here. Otherwise the command would start a second node with that flag, and leave the running one unprotected.
func (s *Selection) checkNoneRuns(request settings.Request, typed settings.Settings) error {
	running, err := api.FindRunning(s.machine)
	if err != nil {
		return err
	}
	var advice []string
	for _, r := range running {
		i := slices.IndexFunc(s.others, func(l *settings.Last) bool { return l.Password == r.Password })
		switch name := request.Given.Name; {
		case name != "" && name != r.Name:
		case i >= 0:
			advice = append(advice, s.howToChange(s.others[i], typed))
		case !r.IsDemo && setCommand(r.Name, typed) != "": // a notebook's node
			advice = append(advice, setCommand(r.Name, typed))
		default:
			advice = append(advice, fmt.Sprintf("%s runs at %s. Stop it first, and restart it with the new settings", r.Name, r.URL))
		}
	}
	if advice == nil {
		return nil
	}
	return fmt.Errorf("nothing has changed: %s", strings.Join(advice, "\n"))
}

// howToChange says how to give a running node the typed settings.
func (s *Selection) howToChange(l *settings.Last, typed settings.Settings) string {
	name := cmp.Or(l.Name, l.Folder)
	if command := setCommand(name, typed); command != "" {
		return command
	}
	const text = "%s runs. Stop it first, with Ctrl-C in its terminal. Then run:\n  %s"
	return fmt.Sprintf(text, name, Restart(l.NameAmong(s.others), lasting(typed).Flags()))
}

// setCommand advises "caucus set", or returns "" if that lacks one of the flags.
func setCommand(node string, typed settings.Settings) string {
	changed := lasting(typed).Without(settings.Nearby)
	if changed.IsEmpty() || !changed.Without(settings.KeysOf("set")...).IsEmpty() || typed.Has(settings.Join) {
		return ""
	}
	const text = "%s runs. To change it, run:\n  %s set --node %s%s"
	return fmt.Sprintf(text, node, terminal.Program(), shell.Quote(node), changed.Flags())
}

func lasting(typed settings.Settings) settings.Settings {
	return typed.Without(settings.Name).Without(settings.KeysWith(settings.OneStart)...)
}

// Restart returns the command line that starts the named node with some flags.
func Restart(node, flags string) string {
	return terminal.Program() + " serve --node " + shell.Quote(node) + flags
}
