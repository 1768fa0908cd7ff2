// Package resume chooses which of the user's saved nodes "caucus serve" starts, and explains the choice.
package resume

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/ml"
	"caucus/node/api/shell"
)

// RunningError means that nothing was started, because the requested node is already running.
type RunsError struct {
	Page string // the link to the node's page; empty while the node is starting
}

func (RunsError) Error() string { return "your node is still starting in another window" }

// A Selection is the node that "caucus serve" has chosen among the user's nodes, with its state folder open.
type Place struct {
	machine  *machine.Machine
	terminal *terminal.Terminal

	root   string // the directory that holds all state folders
	Folder *state.Folder
	Last   *configs.Last
	others []*configs.Last
	Name   string // the value of --node that selects this node; set by Again
	isNew  bool
	beside bool           // an unnamed node that might have been chosen is already running
	script configs.Script // the node's script record, including this start
}

// Find opens the state folder of the requested node. Only trying a folder's lock tells whether its node is running. Find
// tries as few locks as possible, since a script may be starting the other nodes at the same time.
func Find(m *machine.Machine, t *terminal.Terminal, root string, wish configs.Wish, typed configs.Settings) (*Place, error) {
	p := &Place{machine: m, terminal: t, root: root, others: configs.ReadAll(root)}
	wish.InScript = !t.Interactive
	if wish.Closes = wish.Closes && !wish.AsksForNew(); wish.Closes {
		if err := p.checkNoneRuns(wish, typed); err != nil {
			return nil, err
		}
	}
	for p.Folder == nil {
		var err error
		switch l := configs.Choose(p.others, wish); {
		case l != nil && !l.Runs:
			p.Folder, err = p.machine.Disk.OpenFree(root, l.Folder)
			l.Runs = p.Folder == nil
			p.beside = p.beside || l.Runs && l.Had["name"] == ""
			if l.Runs && (wish.Closes || wish.Node != "") {
				err = errors.New("nothing has changed: " + p.stopFirst(l, typed))
			}
		case wish.Node != "":
			err = p.noSuchNode(wish.Node)
		case l != nil && wish.Bare:
			err = RunsError{p.showRunning(l)}
		case wish.Given["name"] != "":
			p.Folder, err = p.machine.Disk.OpenFolder(root, wish.Given["name"])
		default:
			p.Folder, err = p.openNew()
		}
		if err != nil {
			return nil, err
		}
	}
	p.Last, p.isNew = configs.ReadLast(p.Folder.Path("")), !slices.ContainsFunc(p.others, inFolder(p.Folder.Name()))
	p.others = slices.DeleteFunc(p.others, inFolder(p.Folder.Name()))
	if p.isNew && wish.Closes && p.beside { // the node that the user means is still in its first start
		p.Folder.Close()
		return nil, errors.New("nothing has changed: your node is starting. Stop it first, with Ctrl-C in its terminal")
	}
	p.script = p.Last.Script.After(wish, p.beside)
	return p, nil
}

func (p *Place) noSuchNode(name string) error {
	names := []string{}
	for _, l := range p.others {
		names = append(names, l.NameAmong(p.others))
	}
	return fmt.Errorf("--node %s: you have no such node. Yours are: %s", name, cmp.Or(strings.Join(names, ", "), "none so far"))
}

func inFolder(name string) func(*configs.Last) bool {
	return func(l *configs.Last) bool { return l.Folder == name }
}

// openNew opens the first unused state folder: node, node-2, and so on.
func (p *Place) openNew() (*state.Folder, error) {
	for n, name := 2, "node"; ; n, name = n+1, fmt.Sprint("node-", n) {
		if slices.ContainsFunc(p.others, inFolder(name)) {
			continue
		}
		if folder, err := p.machine.Disk.OpenFree(p.root, name); folder != nil || err != nil {
			return folder, err
		}
		p.beside = true
	}
}

// commands returns the start commands for up to three of the nodes, as one text.
func commands(nodes, all []*configs.Last) string {
	var list []string
	for _, l := range nodes[:min(3, len(nodes))] {
		list = append(list, Command(l.CalledBy(all)))
	}
	return strings.Join(slices.Compact(list), ", or ")
}

// Repeat fills unset flags from the node's last start. It returns the settings to save, and notes for the user.
func (p *Place) Repeat(flags *pflag.FlagSet, typed configs.Settings, wish configs.Wish) (configs.Next, []string) {
	otherTask := false
	if !p.isNew {
		_, otherTask = wish.ChangesTask(p.Last)
	}
	next, notes := p.Last.Repeat(flags, typed, otherTask)
	next.Script = p.script
	again := maps.Clone(next.Settings)
	maps.DeleteFunc(again, func(name, value string) bool { return value == "" || typed[name] != "" || value != p.Last.Had[name] })
	if len(again) > 0 {
		p.terminal.Say("As last time:%s", AsTyped(again))
	}
	if taken := p.Last.Inherit(flags, wish.Given, p.others); len(taken) > 0 {
		maps.Copy(next.Settings, taken)
		p.terminal.Say("As your other node with this table:%s", AsTyped(taken))
	}
	return next, notes
}

// Again returns a function that builds the command to restart this node, called name, with one setting changed.
func (p *Place) Again(name string) func(setting, value string) string {
	node := (&configs.Last{Folder: p.Last.Folder, Name: name}).NameAmong(p.others)
	p.Name = node
	return func(setting, value string) string {
		if setting == "" {
			return Restart(node, nil)
		}
		return Restart(node, configs.Settings{setting: value})
	}
}

// Save saves the node's settings, and prints what has changed since its last start. Call it after Again.
func (p *Place) Keep(next configs.Next, card ml.Card, joins bool) {
	if err := next.Write(p.Folder, configs.TaskOf(card)); err != nil {
		p.terminal.Say("Note: you may have to type these settings again the next time: %v", err)
		return
	}
	now := configs.ReadLast(p.Folder.Path(""))
	if changed, back := p.Last.Changes(now); len(changed) > 0 {
		p.terminal.Say("Your node has changed:%s. To have it as before, press Ctrl-C and run:\n  %s", AsTyped(changed), Restart(p.Name, back))
	}
	if back := p.Last.ComeBack(now, card); len(back) > 0 {
		names := strings.Join(back, ",")
		p.terminal.Say("Note: --drop no longer has %s, so others learn of it. To leave it out, press Ctrl-C and run:\n  %s",
			names, Restart(p.Name, configs.Settings{"drop": strings.Trim(now.Had["drop"]+","+names, ",")}))
	}
	all := append(slices.Clone(p.others), now)
	inTeam := slices.IndexFunc(p.others, func(l *configs.Last) bool { return len(l.Teammates) > 0 && l.Had["name"] == "" && !l.Runs })
	switch called := now.CalledBy(all); {
	case len(p.others) == 0:
	case p.isNew && now.Had["name"] != "" && !joins && inTeam >= 0:
		p.terminal.Say("A new node begins, since the name is new. It is not in your team. To get back there, press Ctrl-C and run:\n  %s\n"+
			"To join under the new name, paste the invitation again, with%s", Restart(p.others[inTeam].NameAmong(all), nil), AsTyped(configs.Settings{"name": now.Had["name"]}))
	case p.isNew:
		p.terminal.Say("A new node begins. To start it again: %s", Command(called))
		p.terminal.Say("Your earlier nodes are kept, with their teams and labelled rows. To start one: %s", commands(p.others, all))
	default:
		p.terminal.Say("Starting your node:%s. To start another one: %s", AsTyped(called), commands(p.others, all))
	}
}

// Command returns the "caucus serve" command line with these settings.
func Command(s configs.Settings) string { return terminal.Program() + " serve" + AsTyped(s) }

// AsTyped writes settings as flags, each with a space before it.
func AsTyped(s configs.Settings) (text string) {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		switch value := s[name]; {
		case value == "true" && (name == "here" || name == "members-only" || name == "lend" || name == "hand-out"):
			text += " --" + name
		case value == "true" || value == "false" || value == "": // boolean flags need "=", and PowerShell drops an empty argument
			text += " --" + name + "=" + value
		default:
			text += " --" + name + " " + shell.Quote(value)
		}
	}
	return text
}
