package settings

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/goccy/go-yaml"

	"caucus/cluster/state"
)

// readRecord reads the settings. file is foundFile or joiningFile.
func (l *Last) readRecord(file string) {
	var f found
	hasRecord := readJSON(l.Files, file, &f) == nil
	all, err := l.readSaved(file, f.Pending)
	l.noteIgnored("the saved settings", err)
	saved, hasInvalid := l.parse(all, FromLastStart)
	isEmptied := hasRecord && len(all) == 0
	isDamaged := err != nil || isEmptied || hasInvalid
	if saved.Model == f.Kind {
		saved = saved.Without(Model)
	}
	isFileLost := saved.Config != "" && !l.readConfig(saved.Config)
	l.Privacy, _ = f.Backup.parse(FromLastStart)
	l.ended, _ = f.Ended.parse(FromFile)
	saved = l.restore(saved, f.Backup != nil, isDamaged, isFileLost)
	l.Effective = l.effective(saved, f)
	l.isTableEdited = saved.Config != "" && l.Effective.Absolute().namesOtherTable(l.Privacy)
	l.Task = f.Task
	l.As = f.As
	l.Script = f.Script
	l.Name = f.Name
	l.KeepsName = f.KeepsName && state.CheckName(f.Name) == nil
	l.Joining = f.Joining
	l.scopes = f.Scopes
	if f.Served != nil {
		l.served = *f.Served
	}
}

// effective adds their sources, the --config file and the default model to the saved settings.
func (l *Last) effective(saved Settings, f found) Settings {
	for _, k := range saved.Keys() {
		if source := f.Sources[k]; source != "" && source != FromEnvironment {
			saved = saved.Stating(source, k)
		}
	}
	all := withFile(saved, l.file, l.ended)
	if f.Ended == nil { // it is unknown which entries of the file have ended, so end those that the saved settings would
		all = saved.Over(l.file)
	}
	if !slices.ContainsFunc(modelKeys, all.IsOn) {
		all = all.Merge(Settings{Model: cmp.Or(f.Kind, defaultModel)}.Stating(Implied, Model))
	}
	return all
}

func (l *Last) readSaved(file, pending string) (texts, error) {
	if pending != "" {
		l.served = modified(l.Files.Path(file))
		all := texts{}
		err := yaml.Unmarshal([]byte(pending), &all)
		return all, err
	}
	path := l.Files.Path(lastFile)
	l.served = modified(path)
	text, err := l.Files.ReadFile(lastFile)
	if err != nil && l.served.IsZero() {
		return nil, nil // the node has never run
	}
	if err != nil {
		return nil, err
	}
	entries, err := parseFile(path, text)
	return textsOf(entries), err
}

// modified returns when a file was written, or zero if there is none.
func modified(path string) time.Time {
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// readConfig reads the node's --config file, and reports whether its restrictions are known.
func (l *Last) readConfig(path string) bool {
	entries, err := ReadFile(path)
	l.noteIgnored("the config file", err)
	file, hasInvalid := l.parse(textsOf(entries), FromFile)
	l.file = file
	return err == nil && !hasInvalid
}

// parse skips invalid settings, with a note. It reports whether a restriction is among them.
func (l *Last) parse(all texts, source Source) (s Settings, hasInvalid bool) {
	s, invalid := all.parse(source)
	for _, k := range slices.Sorted(maps.Keys(invalid)) {
		l.noteIgnored("the setting "+string(k), invalid[k])
		if k.Exists() && k.Is(Restriction) {
			hasInvalid = true
		}
	}
	return s, hasInvalid
}

func (l *Last) noteIgnored(what string, err error) {
	if err != nil {
		l.Notes = append(l.Notes, fmt.Sprintf("ignoring %s of the last start: %v", what, err))
	}
}

// backup returns the settings that are saved twice, in case lastFile is damaged or the --config file is lost.
func (s Stored) backup() Settings {
	all := s.Saved()
	if all.Config != "" {
		all = s.Effective
	}
	return all.Where(func(k Key) bool { return k.Is(backedUp) && all.Text(k) != "" })
}

// restore fills in lost settings from the backup in l.Privacy. A truncated file may still parse, so it also counts as
// damaged if a restriction has vanished. Without a backup, a damaged node gets the strictest settings.
func (l *Last) restore(saved Settings, hasBackup, isDamaged, isFileLost bool) Settings {
	backup := l.Privacy
	note := "the saved settings are damaged. Restored from a backup:%s"
	if !hasBackup {
		backup = Settings{Here: true, MembersOnly: true, Groups: 0}.Stating(FromLastStart, Here, MembersOnly, Groups)
		note = "the saved privacy settings are lost, so this node starts with the strictest:%s. To relax them:" + backup.Reset().Flags()
	}
	lost := backup.Where(func(k Key) bool { return saved.Text(k) == "" })
	protections := lost.Only(append(KeysWith(Restriction), Answers)...)
	if hasBackup && saved.Config == "" { // the user may remove an entry from a --config file
		isDamaged = isDamaged || !protections.IsEmpty() || lost.Has(HandOut)
	}
	switch {
	case isDamaged:
	case isFileLost:
		lost = protections
	default:
		return saved
	}
	if !lost.IsEmpty() {
		l.Notes = append(l.Notes, fmt.Sprintf(note, lost.Flags()))
	}
	return saved.Merge(lost)
}
