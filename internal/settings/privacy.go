package settings

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"caucus/ml"
)

// strictest has the privacy flags with their most private values. A node falls back on them if its settings are lost.
var strictest = Settings{"members-only": "true", "here": "true", "groups": "0"}

// isPrivacy reports whether a setting limits what leaves a node.
func isPrivacy(name string) bool { return strictest[name] != "" || name == "drop" || name == "person" }

// OnlyPrivacy reports whether a command line only sets privacy flags or turns sharing off. Call it before Load.
func OnlyPrivacy(fs *pflag.FlagSet) bool {
	switches, others := 0, 0
	fs.Visit(func(f *pflag.Flag) {
		ends := slices.Contains(namesWith(sharing), f.Name) && f.Value.String() == f.DefValue
		if isPrivacy(f.Name) || ends {
			switches++
		} else if f.Name != "name" && f.Name != "nearby" && !IsForOneStart(f.Name) {
			others++
		}
	})
	return switches > 0 && others == 0
}

// backupOf returns the settings of which a backup is kept in case the settings file gets damaged. Settings from environment
// variables need none. The argument all has the settings in effect, and kept has those that the user typed.
func backupOf(all, kept Settings) Settings {
	backup := Settings{}
	for _, name := range namesWith(backedUp) {
		if value := cmp.Or(kept[name], all[name]); value != "" && kept[name]+kept["config"] != "" {
			backup[name] = value
		}
	}
	return backup
}

// restore fills in lost settings from the backup. A truncated file may still parse, so it also counts as damaged if a
// privacy flag has vanished. Without a backup (before 0.5.0), a node with a damaged file gets the strictest privacy
// settings.
func (l *Last) restore(backup Settings, damaged, configLost bool) {
	has := func(name string) bool {
		_, notBool := strconv.ParseBool(l.typed[name])
		_, notNumber := strconv.Atoi(l.typed[name])
		return l.typed[name] != "" && (strictest[name] == "" || notBool == nil || notNumber == nil)
	}
	note := "the saved settings are damaged. Restored from a backup:%s"
	if backup == nil {
		backup, note = strictest, "the saved privacy settings are lost, so this node starts with the strictest:%s. To relax them: --groups 5 --here=false --members-only=false"
		damaged = damaged || slices.ContainsFunc(slices.Collect(maps.Keys(strictest)), func(name string) bool { return l.typed[name] != "" && !has(name) })
	} else if l.typed["config"] == "" { // a vanished flag means damage, unless the user may have removed it from a --config file
		damaged = damaged || slices.ContainsFunc(slices.Collect(maps.Keys(backup)), func(name string) bool {
			return (isPrivacy(name) || name == "hand-out" || name == "answers") && !has(name)
		})
	}
	restored := ""
	for _, name := range slices.Sorted(maps.Keys(backup)) {
		if !has(name) && (damaged || configLost && (isPrivacy(name) || name == "answers")) {
			l.typed[name] = backup[name]
			restored += fmt.Sprintf(" --%s=%s", name, backup[name])
		}
	}
	if restored != "" {
		l.notes = append(l.notes, fmt.Sprintf(note, restored))
	}
}

// Inherit copies the privacy flags and dropped columns (except the label) from the user's other nodes with the same
// table, if that table is new to this node. Settings in given take precedence. It returns the settings that it changed.
func (l *Last) Inherit(fs *pflag.FlagSet, given Settings, others []*Last) Settings {
	taken, now := Settings{}, Given(fs)
	for _, other := range others {
		if !other.Effective.hasTableOf(now) || l.Effective.hasTableOf(now) {
			continue
		}
		typed, hasDrop := given["drop"]
		takesMore := !hasDrop || strings.HasPrefix(typed, "+")
		if more := withoutColumn(other.Effective["drop"], now["label"]); more != "" && takesMore && now["sheet"] == other.Effective["sheet"] {
			now["drop"] = dropMore(fs, now["drop"], more)
			taken["drop"] = now["drop"]
		}
		for _, name := range append(slices.Collect(maps.Keys(strictest)), "person") {
			_, isGiven := given[name]
			f, value := fs.Lookup(name), other.Effective[name]
			isOff := now[name] == "" || now[name] == f.DefValue
			takesIt := !isGiven && isOff && value != "" && value != f.DefValue || name == "groups" && overridesInvitation(fs, value)
			if takesIt && fs.Set(name, value) == nil {
				taken[name], now[name] = value, value
			}
		}
	}
	return taken
}

// SharesBeyond returns the settings that share something, and that a start with the given ones would take from last time.
func (l *Last) SharesBeyond(given Settings) Settings {
	all, more := given.over(l.Effective), Settings{}
	for _, name := range namesWith(sharing) {
		if _, isGiven := given[name]; !isGiven && all[name] != "" && all[name] != "false" {
			more[name] = all[name]
		}
	}
	return more
}

// overridesInvitation reports whether the user's own --groups (the fewest rows that a shared statistic may describe) is
// more private than the one in a pasted --join command. Invitations include --groups only if it is stricter than the
// default.
func overridesInvitation(fs *pflag.FlagSet, own string) bool {
	flag := fs.Lookup("groups")
	pasted, words := flag.Value.String(), flag.Value.String()
	if pasted == "0" { // --groups 0 shares no cluster means, but hides no more rare categories than the default does
		words = flag.DefValue
	}
	return fs.Changed("join") && isStricter(pasted, flag.DefValue) && own != pasted && isStricter(own, words)
}

// ownGroupsNote tells the user that their own --groups applies instead of the invitation's.
func ownGroupsNote(own string) string {
	effect := "others see no centroid or category of fewer rows"
	if own == "0" {
		effect = fmt.Sprintf("others see no centroids, but they do see categories with as few as %d rows", ml.MinRows)
	}
	return fmt.Sprintf("your own minimum group size of %s stays: %s (--groups without --join changes it)", own, effect)
}

// isStricter reports whether the first --groups value is more private than the second: larger, or 0 (share no cluster
// means).
func isStricter(value, other string) bool {
	a, errA := strconv.Atoi(value)
	b, errB := strconv.Atoi(other)
	return errA == nil && errB == nil && b > 0 && (a == 0 || a > b)
}

// NoLongerDropped returns the columns that --drop had at the last start but lacks now. card describes the current model.
func (l *Last) NoLongerDropped(now *Last, card ml.Card) (columns []string) {
	still := now.Effective["drop"] + "," + card.Target
	for name := range strings.SplitSeq(l.Effective["drop"], ",") {
		if name != "" && withoutColumn(still, name) == still && (l.Effective.hasTableOf(now.Effective) || card.Find(name) >= 0) {
			columns = append(columns, name)
		}
	}
	return columns
}

// Drops reports whether the node has a column in its --drop. That flag splits a name that has commas into pieces.
func (l *Last) Drops(column string) bool {
	dropped := strings.Split(l.Effective["drop"], ",")
	isKept := func(piece string) bool { return ml.FindName(dropped, piece) < 0 }
	return l.Effective["drop"] != "" && !slices.ContainsFunc(strings.Split(column, ","), isKept)
}

// DroppedByAny returns those of the columns that one of the nodes drops, from whatever table. Two tables can have equal names
// by chance, so callers only warn.
func DroppedByAny(nodes []*Last, columns []string) (dropped []string) {
	for _, name := range columns {
		if slices.ContainsFunc(nodes, func(l *Last) bool { return l.Drops(name) }) {
			dropped = append(dropped, name)
		}
	}
	return dropped
}

// hasTableOf reports whether both settings name the same table or, if one has none, the same model file.
func (s Settings) hasTableOf(other Settings) bool {
	if s["data"] != "" && other["data"] != "" {
		return IsSameFile(s["data"], other["data"])
	}
	return IsSameFile(s["model-file"], other["model-file"])
}

// IsSameFile reports whether two paths lead to one file, or to exact copies, such as a table and its upload.
func IsSameFile(pathA, pathB string) bool {
	a, errA := os.Stat(pathA)
	b, errB := os.Stat(pathB)
	switch {
	case errA != nil || errB != nil:
		return false
	case os.SameFile(a, b):
		return true
	case !a.Mode().IsRegular() || !b.Mode().IsRegular() || a.Size() != b.Size():
		return false
	}
	sumA, errA := checksum(pathA)
	sumB, errB := checksum(pathB)
	return errA == nil && errB == nil && sumA == sumB
}

func checksum(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return string(hash.Sum(nil)), err
}

// dropMore implements --drop +MORE: it sets --drop to the union of before and more, and returns that list.
func dropMore(fs *pflag.FlagSet, before, more string) string {
	all := withColumns(before, more)
	_ = fs.Lookup("drop").Value.(pflag.SliceValue).Replace(nil) // fails only for lists of numbers
	_ = fs.Set("drop", all)                                     // this flag accepts any text
	return all
}

// withColumns returns the union of two comma-separated lists of columns.
func withColumns(list, more string) string {
	for name := range strings.SplitSeq(more, ",") {
		list = withoutColumn(list, name)
	}
	return strings.Trim(list+","+more, ",")
}

// withoutColumn removes a column from a comma-separated list.
func withoutColumn(list, column string) string {
	isIt := func(name string) bool { return ml.ColumnKey(name) == ml.ColumnKey(column) }
	return strings.Join(slices.DeleteFunc(strings.Split(list, ","), isIt), ",")
}
