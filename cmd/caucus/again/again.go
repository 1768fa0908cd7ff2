// Package again chooses which of a person's nodes "caucus serve" starts, and tells them.
package again

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/identity"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/ml"
	"caucus/node/api"
)

// ErrRuns means that nothing starts, because the node that is meant runs.
var ErrRuns = errors.New("the node runs already")

// A Place is the node that "caucus serve" starts, among all of this person.
type Place struct {
	root   string // of all state folders
	Folder *identity.Folder
	Last   *configs.Last
	others []*configs.Last
	isNew  bool
	beside bool           // a node without a name runs, which might have been meant
	script configs.Script // after this start
}

// Find opens the state folder of the node that is meant. Only a lock tells whether a node runs. It tries no
// other locks than it must: a script may start those nodes just now.
func Find(root string, wish configs.Wish) (*Place, error) {
	p := &Place{root: root, others: configs.ReadAll(root)}
	wish.InScript = !terminal.InForeground(os.Stdin)
	for p.Folder == nil {
		var err error
		switch l := configs.Choose(p.others, wish); {
		case l != nil && !l.Runs:
			p.Folder, err = identity.OpenFree(root, l.Folder)
			l.Runs = p.Folder == nil
			p.beside = p.beside || l.Runs && l.Had["name"] == ""
		case l != nil && wish.Bare:
			p.showRunning(l)
			err = ErrRuns
		case wish.Given["name"] != "":
			p.Folder, err = identity.OpenFolder(root, wish.Given["name"])
		default:
			p.Folder, err = p.openNew()
		}
		if err != nil {
			return nil, err
		}
	}
	p.Last, p.isNew = configs.ReadLast(p.Folder.Path("")), !slices.ContainsFunc(p.others, inFolder(p.Folder.Name()))
	p.others = slices.DeleteFunc(p.others, inFolder(p.Folder.Name()))
	p.script = p.Last.Script.After(wish, p.beside)
	return p, nil
}

func inFolder(name string) func(*configs.Last) bool {
	return func(l *configs.Last) bool { return l.Folder == name }
}

// openNew opens a folder that no node has.
func (p *Place) openNew() (*identity.Folder, error) {
	for n, name := 2, "node"; ; n, name = n+1, fmt.Sprint("node-", n) {
		if slices.ContainsFunc(p.others, inFolder(name)) {
			continue
		}
		if folder, err := identity.OpenFree(p.root, name); folder != nil || err != nil {
			return folder, err
		}
		p.beside = true
	}
}

// showRunning shows the page of a node that runs, and how to start another one.
func (p *Place) showRunning(l *configs.Last) {
	where := "It is still starting."
	running, _ := api.FindRunning() // without the list, the page is not known
	for _, r := range running {
		if key, _, err := identity.Peek(filepath.Join(p.root, l.Folder)); err == nil && key.Password() == r.Password {
			where = "Page: " + r.URL + "/#password=" + r.Password
		}
	}
	fmt.Println("Your node runs already.", where)
	if others := slices.DeleteFunc(slices.Clone(p.others), inFolder(l.Folder)); len(others) > 0 {
		terminal.Say("To start another one: %s", commands(others, p.others))
	}
	terminal.Say("To begin a new one: %s", Command(configs.Settings{"name": "NAME"}))
}

// commands start the first of these nodes, one each.
func commands(nodes, all []*configs.Last) string {
	var list []string
	for _, l := range nodes[:min(3, len(nodes))] {
		list = append(list, Command(l.CalledBy(all)))
	}
	return strings.Join(slices.Compact(list), ", or ")
}

// Repeat takes the settings of last time that have no value yet. It returns those for the next time.
func (p *Place) Repeat(flags *pflag.FlagSet, typed configs.Settings, wish configs.Wish) configs.Next {
	otherTask := false
	if !p.isNew {
		_, otherTask = wish.ChangesTask(p.Last)
	}
	next, notes := p.Last.Repeat(flags, typed, otherTask)
	next.Script = p.script
	again := maps.Clone(next.Settings)
	maps.DeleteFunc(again, func(name, value string) bool { return value == "" || typed[name] != "" || value != p.Last.Had[name] })
	if len(again) > 0 {
		terminal.Say("As last time:%s", asTyped(again))
	}
	terminal.Notes(notes)
	return next
}

// Keep writes down how the node has started, and tells what is different now. It returns the settings that advice
// needs to mean this node.
func (p *Place) Keep(next configs.Next, card ml.Card) configs.Settings {
	if err := next.Write(p.Folder, configs.TaskOf(card)); err != nil {
		terminal.Say("Note: you may have to type these settings again the next time: %v", err)
		return nil
	}
	now := configs.ReadLast(p.Folder.Path(""))
	if changed, back := p.Last.Changes(now); len(changed) > 0 {
		if len(p.others) > 0 && back["name"] == "" && p.Last.Had["data"] != "" { // else it may mean another node
			back["data"] = p.Last.Had["data"]
		}
		terminal.Say("Your node has changed:%s. To go back: %s", asTyped(changed), Command(back))
	}
	all := append(slices.Clone(p.others), now)
	called := now.CalledBy(all)
	switch {
	case len(p.others) == 0:
	case p.isNew:
		terminal.Say("A new node begins. To start it again: %s", Command(called))
		terminal.Say("What you had stays as it is, with its team and its labels: %s", commands(p.others, all))
	default:
		terminal.Say("Starting your node:%s. To start another one: %s", asTyped(called), commands(p.others, all))
	}
	if name := now.Had["name"]; name != "" {
		return configs.Settings{"name": name}
	}
	if len(p.others) == 0 {
		return nil
	}
	return called
}

// Command is the command that starts a node with these settings, and the others as last time.
func Command(s configs.Settings) string { return terminal.Program() + " serve" + asTyped(s) }

func asTyped(s configs.Settings) (text string) {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		between := " "
		if s[name] == "true" || s[name] == "false" || s[name] == "" { // a flag that is on, off or empty takes no word of its own
			between = "="
		}
		text += " --" + name + between + terminal.Quote(s[name])
	}
	return text
}
