// Package resume chooses which of the user's saved nodes "caucus serve" starts, and explains the choice.
package resume

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node/api"
	"caucus/node/note"
)

// RunningError means that nothing was started, because the requested node is already running.
type RunningError struct {
	Page string // the link to the node's page; empty while the node is starting
}

func (RunningError) Error() string { return "your node is still starting in another window" }

// A Selection is the node that "caucus serve" has chosen among the user's nodes, with its state directory open.
type Selection struct {
	machine  *machine.Machine
	terminal *terminal.Terminal

	root   string // the directory that holds all state directories
	Folder *state.Folder
	Last   *settings.Last
	others []*settings.Last
	Name   string // the value of --node that selects this node; set by RestartCommand
	isNew  bool
	beside bool            // a node without --name was passed over because it is already running
	script settings.Script // the non-interactive command lines that have started this node, including this one
}

// Find opens the state directory of the requested node. Only trying a folder's lock tells whether its node is running. Find
// tries as few locks as possible, since a script may be starting the other nodes at the same time.
func Find(m *machine.Machine, t *terminal.Terminal, root string, request settings.Request, typed settings.Settings) (*Selection, error) {
	s := &Selection{machine: m, terminal: t, root: root, others: migrate.Root(root).Served()}
	for _, l := range s.others {
		migrate.Task(l)
	}
	request.InScript = !t.Interactive
	request.OnlyAdjusts = request.OnlyAdjusts && !request.AsksForNew()
	if request.OnlyAdjusts && request.Node == "" {
		if err := s.checkNoneRuns(request, typed); err != nil {
			return nil, err
		}
	}
	for s.Folder == nil {
		var err error
		switch l := settings.Choose(s.others, request); {
		case l != nil && !l.Running:
			s.Folder, err = s.machine.Disk.OpenFree(root, l.Folder)
			l.Running = s.Folder == nil && err == nil
			s.beside = s.beside || l.Running && l.Effective.Name == ""
			if l.Running && (request.OnlyAdjusts || request.Node != "") {
				err = errors.New("nothing has changed: " + s.howToChange(l, typed))
			}
		case request.Node != "":
			err = s.noSuchNode(request.Node)
		case l != nil && request.Bare:
			err = RunningError{s.showRunning(l)}
		case l != nil && request.Given.Name == "":
			err = errors.New("nothing has changed: " + s.howToChange(l, typed))
		case request.Given.Name != "":
			s.Folder, err = s.machine.Disk.OpenFolder(root, request.Given.Name)
		default:
			s.Folder, err = s.openNew()
		}
		if err != nil {
			return nil, err
		}
	}
	if err := migrate.Folder(s.Folder); err != nil {
		s.Folder.Close()
		return nil, err
	}
	s.Last = settings.ReadLast(s.Folder)
	s.isNew = !slices.ContainsFunc(s.others, inFolder(s.Folder.Name()))
	migrate.Task(s.Last)
	s.others = slices.DeleteFunc(s.others, inFolder(s.Folder.Name()))
	if s.isNew && request.OnlyAdjusts && s.beside { // the user wants to change a node that is running, but has saved no settings yet
		s.Folder.Close()
		return nil, errors.New("nothing has changed: your node is starting. Stop it first, with Ctrl-C in its terminal")
	}
	s.script = s.Last.Script.After(request, s.beside)
	return s, nil
}

func (s *Selection) noSuchNode(name string) error {
	names := []string{}
	for _, l := range s.others {
		names = append(names, l.NameAmong(s.others))
	}
	return fmt.Errorf("--node %s: no such node. Your nodes: %s", name, cmp.Or(strings.Join(names, ", "), "none so far"))
}

func inFolder(name string) func(*settings.Last) bool {
	return func(l *settings.Last) bool { return l.Folder == name }
}

// openNew opens the first unused state directory: node, node-2, and so on.
func (s *Selection) openNew() (*state.Folder, error) {
	for n, name := 2, "node"; ; n, name = n+1, fmt.Sprint("node-", n) {
		if slices.ContainsFunc(s.others, inFolder(name)) {
			continue
		}
		if folder, err := s.machine.Disk.OpenFree(s.root, name); folder != nil || err != nil {
			return folder, err
		}
		s.beside = true
	}
}

// commands returns the start commands for up to three of the nodes, as one text.
func commands(nodes, all []*settings.Last) string {
	var list []string
	for _, l := range nodes[:min(3, len(nodes))] {
		list = append(list, Command(l.CalledBy(all)))
	}
	return strings.Join(slices.Compact(list), ", or ")
}

// RestartCommand sets s.Name from the node's name. It returns a function that builds a restart command with one setting
// changed.
func (s *Selection) RestartCommand(name string) func(setting, value string) string {
	node := (&settings.Last{Folder: s.Last.Folder, Record: settings.Record{Name: name}}).NameAmong(s.others)
	s.Name = node
	return func(setting, value string) string {
		if setting == "" {
			return Restart(node, "")
		}
		return Restart(node, settings.Key(setting).Flag(value))
	}
}

// Save saves the node's settings, and prints what has changed since its last start. Call it after RestartCommand.
func (s *Selection) Save(next settings.Record, joins bool) {
	if err := next.Write(s.Folder); err != nil {
		s.terminal.Show(note.Notice("saving the settings failed, so repeat them at the next start: %v", err).Logged())
		return
	}
	now := settings.ReadLast(s.Folder)
	if changed, back := s.Last.Changes(now); !changed.IsEmpty() {
		if len(now.Joining) > 0 && len(s.Last.Joining) == 0 {
			back = settings.Settings{}.Stating(settings.FromFlag, settings.Join)
		}
		s.terminal.Say("Your node has changed:%s. To undo this, press Ctrl-C and run:\n  %s", changed.Flags(), Restart(s.Name, back.Flags()))
	}
	all := append(slices.Clone(s.others), now)
	inTeam := slices.IndexFunc(s.others, func(l *settings.Last) bool { return len(l.Teammates) > 0 && l.Effective.Name == "" && !l.Running })
	switch called, stopped := now.CalledBy(all), s.stoppedOthers(); {
	case len(s.others) == 0:
	case s.isNew && len(s.Last.Teammates) > 0: // a notebook has run it before
	case s.isNew && now.Effective.Name != "" && !joins && inTeam >= 0:
		const text = "A new name creates a new node, which is not in your team. To go back, press Ctrl-C and run:\n  %s\n" +
			"To join under the new name, paste the invitation again, with%s"
		s.terminal.Show(note.Status(text, Restart(s.others[inTeam].NameAmong(all), ""), settings.Name.Flag(now.Effective.Name)).Logged())
	case len(stopped) == 0 && now.Effective.Name != "": // the user has named this node, and cannot have meant another
	case s.isNew:
		s.terminal.Say("This is a new node. To restart it: %s", Command(called))
		if len(stopped) > 0 {
			s.terminal.Say("Your other nodes are kept. To start one: %s", commands(stopped, all))
		}
	case len(stopped) > 0:
		s.terminal.Say("Starting your node:%s. To start another one: %s", called, commands(stopped, all))
	default:
		s.terminal.Say("Starting your node:%s", called)
	}
}

// stoppedOthers returns the user's other nodes that are not running.
func (s *Selection) stoppedOthers() []*settings.Last {
	running, _ := api.FindRunning(s.machine) // ignore the error: at worst, running nodes are listed too
	return slices.DeleteFunc(slices.Clone(s.others), func(l *settings.Last) bool {
		return slices.ContainsFunc(running, func(r api.Running) bool { return r.Password == l.Password })
	})
}

// Command returns the "caucus serve" command line with these flags; see settings.Settings.Flags.
func Command(flags string) string { return terminal.Program() + " serve" + flags }
