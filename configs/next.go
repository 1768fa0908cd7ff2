package configs

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/spf13/pflag"

	"caucus/cluster/state"
)

// Next is what a node keeps for the next day.
type Next struct {
	Settings  // what was typed, now or earlier
	Script    Script
	Name      string   // that the others see
	KeepsName bool     // Name stays, whatever its model: the page has changed this node
	Now       Settings // all that count today, also those of the environment
	kind      string   // of its model, if nobody named one
	ended     Settings // as in found
}

// Write keeps the settings, and the task that came of them. They are in two files, and a kill must not mix old and new.
// So foundFile first gets all, and only then lastFile its part.
func (n Next) Write(folder *state.Folder, task Task) error {
	f, text, err := n.encode(task)
	if err == nil {
		err = folder.Keep(foundFile, text)
	}
	if err == nil {
		f.settle(folder)
	}
	return err
}

// Written returns the text of the settings in a state folder. It is nil before the first start.
func Written(folder *state.Folder) []byte {
	var f found
	if readJSON(folder.Path(""), foundFile, &f) == nil && f.Pending != "" {
		return []byte(f.Pending)
	}
	text, _ := os.ReadFile(folder.Path(lastFile))
	return text
}

// Stage is Write in two steps. The first one needs room on the disk, and changes nothing. Then keep renames.
// Call clean in any case.
func (n Next) Stage(folder *state.Folder, task Task) (keep func() error, clean func(), err error) {
	const staged = foundFile + ".0.tmp" // the next start deletes such files
	f, text, err := n.encode(task)
	if err == nil {
		err = folder.Write(staged, text)
	}
	keep = func() error {
		err := state.Rename(folder.Path(staged), folder.Path(foundFile))
		if err == nil {
			f.settle(folder)
		}
		return state.CannotWrite(folder.Path(foundFile), err)
	}
	clean = func() { _ = folder.Remove(staged) } // if it is still there
	return keep, clean, err
}

// encode returns the content of foundFile, with the settings pending.
func (n Next) encode(task Task) (f found, text []byte, err error) {
	all := maps.Clone(n.Settings)
	if n.kind != "" {
		all["model"] = n.kind
	}
	settings, err := yaml.Marshal(map[string]string(all))
	if err != nil {
		return f, nil, err
	}
	f = found{task, n.Script, n.kind, n.Name, spareOf(n.Now, n.Settings), n.KeepsName, n.ended, string(settings)}
	text, err = json.Marshal(f)
	return f, text, err
}

// settle moves pending settings to lastFile. If that fails, they count all the same.
func (f found) settle(folder *state.Folder) {
	if folder.Keep(lastFile, []byte(f.Pending)) == nil {
		f.Pending = ""
	}
	text, _ := json.Marshal(f) // encode has tried that
	_ = folder.Keep(foundFile, text)
}

// AsLast returns a node that runs with these settings, for a change that comes without an environment.
func (n Next) AsLast(folder *state.Folder) *Last {
	l := ReadLast(folder.Path(""))
	l.typed, l.Had, l.kind, l.notes = n.Settings, maps.Clone(n.Now), n.kind, nil
	maps.DeleteFunc(l.Had, func(_, value string) bool { return value == "" })
	maps.Copy(l.Had, n.Settings)
	if n.kind != "" {
		l.Had["model"] = n.kind
	}
	return l
}

// Repeat fills in what has no value yet as it was last time. What cannot be used is left out, and a note says so.
// Another task gets no tunnel and is not lent, unless that is said again.
func (l *Last) Repeat(fs *pflag.FlagSet, typed Settings, otherTask bool) (next Next, notes []string) {
	given, earlier := Given(fs), maps.Clone(l.Had)
	if given["config"] != "" { // in place of the old file
		earlier, l.file, l.ended = maps.Clone(l.typed), nil, nil
	}
	if l.kind != "" && given["model"] == "" {
		delete(earlier, "model")
	}
	old, dropped := earlier["label"], l.file["drop"]
	if given["label"] != "" && given["label"] != old && withoutColumn(dropped, old) != dropped {
		earlier["drop"] = withColumns(earlier["drop"], old) // the file's drop has only paused while it was predicted
	}
	next.Settings, notes = maps.Clone(typed), slices.Clone(l.notes)
	next.Name, next.KeepsName = l.Name, l.KeepsName
	file, _ := readSettings(given["config"]) // mostly there is none
	untyped := func(name string) string { return cmp.Or(os.Getenv(variableOf(name)), file[name]) }
	if own := cmp.Or(untyped("groups"), earlier["groups"]); untyped("join") == "" && outweighsLine(fs, own) && fs.Set("groups", own) == nil {
		next.Settings["groups"] = own
		notes = append(notes, staysNote(own))
	}
	if more, ok := strings.CutPrefix(typed["drop"], "+"); ok {
		if today := untyped("drop"); today != "" {
			more = today + "," + more
		}
		delete(given, "drop")
		next.Settings["drop"] = dropMore(fs, given.over(earlier)["drop"], more)
	}
	// --drop= ends it for good. Some are kept empty, since an earlier release or a file would bring them back.
	all := given.over(earlier)
	next.ended = l.endedBy(all, file)
	maps.DeleteFunc(next.Settings, func(name, value string) bool {
		return value == "" && name != "for" && name != "tunnel" && all["config"] == ""
	})
	for _, name := range []string{"hand-out", "test"} {
		if _, stays := all[name]; !stays && earlier[name] != "" && earlier[name] != "false" {
			notes = append(notes, fmt.Sprintf("--%s was for another table, so it is off now. Type it again if you want it", name))
		}
	}
	lostAColumn := l.file["drop"] != "" && l.file["drop"] != all["drop"] // it is the one to predict now
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if fs.Changed(name) {
			continue
		}
		if otherTask && (name == "tunnel" || name == "lend") && all[name] != fs.Lookup(name).DefValue {
			next.Settings[name] = fs.Lookup(name).DefValue
			notes = append(notes, fmt.Sprintf("--%s was for another table or model, so it is off now. Type it again if you want it", name))
		} else if err := set(fs, name, all[name]); err != nil {
			notes = append(notes, leftOut("the setting "+name, err)...)
		} else if _, ok := l.typed[name]; ok || name == "drop" && lostAColumn {
			next.Settings[name] = all[name]
		}
	}
	next.Now = Given(fs)
	if now := next.Now; !now.hasAny(sources) {
		if next.kind = now.DefaultKind(); l.kind == defaultModel && !l.Had.HasFlowers() && !otherTask {
			next.kind = l.kind
		}
		_ = fs.Lookup("model").Value.Set(next.kind) // any text will do
	}
	return next, notes
}

// endedBy returns the settings of a settings file that another table or model has ended, and drop and groups if they
// are overruled. all are the settings that count.
func (l *Last) endedBy(all, newFile Settings) Settings {
	ended := Settings{} // nil stands for an earlier release
	maps.Copy(ended, l.ended)
	maps.Copy(ended, l.file)
	maps.Copy(ended, newFile)
	maps.DeleteFunc(ended, func(name, value string) bool {
		now, counts := all[name]
		return counts && (now == value || name != "drop" && name != "groups")
	})
	return ended
}

func set(fs *pflag.FlagSet, name, value string) error {
	if fs.Lookup(name) == nil {
		return errors.New("this version does not know it")
	}
	if host, _, err := net.SplitHostPort(withColon(value)); err == nil && name == "listen" {
		value = host + ":" // the node knows its port, and takes another one if that is in use
	}
	return fs.Set(name, value)
}
