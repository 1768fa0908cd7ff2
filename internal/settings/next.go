package settings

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

// Next is what a node saves for its next start.
type Next struct {
	Settings  // the settings that the user typed, at this start or an earlier one
	Script    Script
	Name      string   // the name that teammates see
	KeepsName bool     // Name stays the same when the model changes; set for nodes managed from the web UI
	Effective Settings // all settings in effect, including environment variables
	kind      string   // the default kind of model, if the user chose none
	ended     Settings // entries of the --config file that are overridden; see found.Ended
}

// Write saves the settings (in lastFile) and the model's column names (in foundFile). A crash must not leave one file old
// and the other new. So Write first puts both into foundFile in one atomic write, and then moves the settings to lastFile.
func (n Next) Write(folder *state.Folder, task Task) error {
	f, text, err := n.encode(task)
	if err == nil {
		err = folder.WriteOrRetry(foundFile, text)
	}
	if err == nil {
		f.flushPending(folder)
	}
	return err
}

// Written returns the text of the settings in a state directory. It is nil before the first start.
func Written(folder *state.Folder) []byte {
	var f found
	if readJSON(folder.Path(""), foundFile, &f) == nil && f.Pending != "" {
		return []byte(f.Pending)
	}
	text, _ := os.ReadFile(folder.Path(lastFile))
	return text
}

// Stage is Write in two steps. It writes a temporary file, which may fail on a full disk but changes nothing. Calling
// commit then renames that file into place. Always call clean.
func (n Next) Stage(folder *state.Folder, task Task) (commit func() error, clean func(), err error) {
	const staged = foundFile + ".0.tmp" // the next start deletes leftover .tmp files
	f, text, err := n.encode(task)
	if err == nil {
		err = folder.Write(staged, text)
	}
	commit = func() error {
		err := state.Rename(folder.Path(staged), folder.Path(foundFile))
		if err == nil {
			f.flushPending(folder)
		}
		return state.CannotWrite(folder.Path(foundFile), err)
	}
	clean = func() { _ = folder.Remove(staged) } // after commit, the file is already gone
	return commit, clean, err
}

// encode returns what Write first saves in foundFile, as a struct and as JSON. The settings are in f.Pending, as YAML.
func (n Next) encode(task Task) (f found, text []byte, err error) {
	all := maps.Clone(n.Settings)
	if n.kind != "" {
		all["model"] = n.kind
	}
	settings, err := yaml.Marshal(map[string]string(all))
	if err != nil {
		return f, nil, err
	}
	f = found{task, n.Script, n.kind, n.Name, backupOf(n.Effective, n.Settings), n.KeepsName, n.ended, string(settings)}
	text, err = json.Marshal(f)
	return f, text, err
}

// flushPending completes a save by moving the settings from foundFile to lastFile. If that fails, they are read from
// foundFile.
func (f found) flushPending(folder *state.Folder) {
	if folder.WriteOrRetry(lastFile, []byte(f.Pending)) == nil {
		f.Pending = ""
	}
	text, _ := json.Marshal(f) // cannot fail: encode has marshalled f before
	_ = folder.WriteOrRetry(foundFile, text)
}

// AsLast presents the running node's settings as those of a previous start, so that a change made in the web UI can build
// on them without rereading the environment.
func (n Next) AsLast(folder *state.Folder) *Last {
	l := ReadLast(folder.Path(""))
	l.typed, l.Effective, l.kind, l.notes = n.Settings, maps.Clone(n.Effective), n.kind, nil
	maps.DeleteFunc(l.Effective, func(_, value string) bool { return value == "" })
	maps.Copy(l.Effective, n.Settings)
	if n.kind != "" {
		l.Effective["model"] = n.kind
	}
	return l
}

// Repeat sets the flags that are still unset to their values from the last start. It skips invalid values, with a note. If
// the node now predicts something else (otherTask), --tunnel and --lend are turned off unless they are given again.
func (l *Last) Repeat(fs *pflag.FlagSet, typed Settings, otherTask bool) (next Next, notes []string) {
	given, earlier := Given(fs), maps.Clone(l.Effective)
	if given["config"] != "" { // a new --config file replaces the old one
		earlier, l.file, l.ended = maps.Clone(l.typed), nil, nil
	}
	if l.kind != "" && given["model"] == "" {
		delete(earlier, "model")
	}
	old, dropped := earlier["label"], l.file["drop"]
	if given["label"] != "" && given["label"] != old && withoutColumn(dropped, old) != dropped {
		// The --config file drops the old target column, which was kept only because it was the target. So drop it again.
		earlier["drop"] = withColumns(earlier["drop"], old)
	}
	next.Settings, notes = maps.Clone(typed), slices.Clone(l.notes)
	next.Name, next.KeepsName = l.Name, l.KeepsName
	file, _ := readSettings(given["config"]) // ignore the error: usually there is no --config file
	untyped := func(name string) string { return cmp.Or(os.Getenv(EnvName(name)), file[name]) }
	if own := cmp.Or(untyped("groups"), earlier["groups"]); untyped("join") == "" && overridesInvitation(fs, own) && fs.Set("groups", own) == nil {
		next.Settings["groups"] = own
		notes = append(notes, ownGroupsNote(own))
	}
	if more, ok := strings.CutPrefix(typed["drop"], "+"); ok {
		if today := untyped("drop"); today != "" {
			more = today + "," + more
		}
		delete(given, "drop")
		next.Settings["drop"] = dropMore(fs, given.over(earlier)["drop"], more)
	}
	// An empty value (--drop=) deletes a setting, and normally need not be saved. It is saved for --for and --tunnel, and
	// with a --config file, where an old default or the file would bring the setting back.
	all := given.over(earlier)
	next.ended = l.endedBy(all, file)
	notes = append(notes, endedReplyNotes(earlier, all)...)
	maps.DeleteFunc(next.Settings, func(name, value string) bool {
		return value == "" && name != "for" && name != "tunnel" && all["config"] == ""
	})
	for _, name := range namesWith(sharing) {
		if _, stays := all[name]; !stays && earlier[name] != "" && earlier[name] != "false" {
			notes = append(notes, fmt.Sprintf("the setting %q was for another table, so it is off now. Set it again if you want it (--%[1]s)", name))
		}
	}
	// lostAColumn is true if --drop differs from the --config file's, for instance because a dropped column became the target.
	lostAColumn := l.file["drop"] != "" && l.file["drop"] != all["drop"]
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if fs.Changed(name) {
			continue
		}
		// Keep --answers if --lend is given again: without --answers, --lend would give teammates the model itself.
		sharesTask := name == "tunnel" || name == "lend" || name == "answers" && !fs.Changed("lend")
		if otherTask && sharesTask && all[name] != fs.Lookup(name).DefValue {
			next.Settings[name] = fs.Lookup(name).DefValue
			notes = append(notes, fmt.Sprintf("the setting %q was for another table or model, so it is off now. Set it again if you want it (--%[1]s)", name))
		} else if err := set(fs, name, all[name]); err != nil {
			notes = append(notes, ignoredNote("the setting "+name, err)...)
		} else if _, ok := l.typed[name]; ok || name == "drop" && lostAColumn {
			next.Settings[name] = all[name]
		}
	}
	next.Effective = Given(fs)
	if now := next.Effective; !now.hasAny(sources) {
		if next.kind = now.DefaultKind(); l.kind == defaultModel && !l.Effective.HasFlowers() && !otherTask {
			next.kind = l.kind
		}
		_ = fs.Lookup("model").Value.Set(next.kind) // this flag accepts any text
	}
	return next, notes
}

// endedBy returns the entries of the --config file that no longer apply: entries made obsolete by a new table or model, and
// overridden values of drop and groups. all has the settings in effect.
func (l *Last) endedBy(all, newFile Settings) Settings {
	ended := Settings{} // never nil: nil marks a file written before 0.6.0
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
		return errors.New("unknown in this version")
	}
	if host, _, err := net.SplitHostPort(withColon(value)); err == nil && name == "listen" {
		value = host + ":" // omit the port: the node tries its saved port, and another if that is busy
	}
	return fs.Set(name, value)
}
