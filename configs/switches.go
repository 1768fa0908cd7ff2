package configs

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"caucus/ml"
)

// closed has the switches that limit what leaves a node, as they are if it cannot tell how they were.
var closed = Settings{"members-only": "true", "here": "true", "groups": "0"}

// Closes reports whether a command line does nothing but change what leaves a node. Call it before Load.
func Closes(fs *pflag.FlagSet) bool {
	switches, others := 0, 0
	fs.Visit(func(f *pflag.Flag) {
		ends := slices.Contains([]string{"tunnel", "lend", "hand-out", "test"}, f.Name) && f.Value.String() == f.DefValue
		if closed[f.Name] != "" || f.Name == "drop" || ends {
			switches++
		} else if f.Name != "name" && f.Name != "nearby" && !IsForOneStart(f.Name) {
			others++
		}
	})
	return switches > 0 && others == 0
}

// spareOf returns the settings that a node writes down twice: its switches, and the table that they protect.
func spareOf(all, kept Settings) Settings {
	spare := Settings{}
	for _, name := range []string{"members-only", "here", "groups", "data", "label", "sheet", "drop", "hand-out", "test"} {
		if value := cmp.Or(kept[name], all[name]); value != "" && kept[name]+kept["config"] != "" { // else it is from the environment
			spare[name] = value
		}
	}
	return spare
}

// mend takes from the spare settings what the file of a node has lost. A file that was cut may look whole. Without
// spare settings, as before 0.5.0, a node with a damaged file is closed.
func (l *Last) mend(spare Settings, damaged, configLost bool) {
	has := func(name string) bool {
		_, notBool := strconv.ParseBool(l.typed[name])
		_, notNumber := strconv.Atoi(l.typed[name])
		return l.typed[name] != "" && (closed[name] == "" || notBool == nil || notNumber == nil)
	}
	note := "the settings of last time are damaged. These come from a second copy:%s"
	if spare == nil {
		spare, note = closed, "this node cannot tell whether it was closed, so it starts with%s. To open it: --groups 5 --here=false --members-only=false"
		damaged = damaged || slices.ContainsFunc(slices.Collect(maps.Keys(closed)), func(name string) bool { return l.typed[name] != "" && !has(name) })
	} else if l.typed["config"] == "" { // else the owner may have taken a switch out of that file
		damaged = damaged || slices.ContainsFunc(slices.Collect(maps.Keys(spare)), func(name string) bool {
			return (closed[name] != "" || name == "drop" || name == "hand-out") && !has(name)
		})
	}
	mended := ""
	for _, name := range slices.Sorted(maps.Keys(spare)) {
		if !has(name) && (damaged || configLost && (closed[name] != "" || name == "drop")) {
			l.typed[name] = spare[name]
			mended += fmt.Sprintf(" --%s=%s", name, spare[name])
		}
	}
	if mended != "" {
		l.notes = append(l.notes, fmt.Sprintf(note, mended))
	}
}

// Inherit gives a node the switches of the other nodes that have its table, if that table is new to it. It also
// leaves out what they do, but for the column that it predicts. What was given stays. It returns what it has set.
func (l *Last) Inherit(fs *pflag.FlagSet, given Settings, others []*Last) Settings {
	taken, now := Settings{}, Given(fs)
	for _, other := range others {
		if !other.Had.hasTableOf(now) || l.Had.hasTableOf(now) {
			continue
		}
		typed, hasDrop := given["drop"]
		takesMore := !hasDrop || strings.HasPrefix(typed, "+")
		if more := withoutColumn(other.Had["drop"], now["label"]); more != "" && takesMore && now["sheet"] == other.Had["sheet"] {
			now["drop"] = dropMore(fs, now["drop"], more)
			taken["drop"] = now["drop"]
		}
		for name := range closed {
			_, isGiven := given[name]
			f, value := fs.Lookup(name), other.Had[name]
			isOff := now[name] == "" || now[name] == f.DefValue
			takesIt := !isGiven && isOff && value != "" && value != f.DefValue || name == "groups" && outweighsLine(fs, value)
			if takesIt && fs.Set(name, value) == nil {
				taken[name], now[name] = value, value
			}
		}
	}
	return taken
}

// outweighsLine reports whether the --groups of a teammate's line, which a person has pasted, would let something out
// that their own one does not. Such a line has it only if it tells less than the default.
func outweighsLine(fs *pflag.FlagSet, own string) bool {
	flag := fs.Lookup("groups")
	pasted, words := flag.Value.String(), flag.Value.String()
	if pasted == "0" { // no groups leave, but the same words as by default
		words = flag.DefValue
	}
	return fs.Changed("join") && tellsLess(pasted, flag.DefValue) && own != pasted && tellsLess(own, words)
}

// staysNote says that a person's own --groups counts, and not that of a pasted line.
func staysNote(own string) string {
	effect := "others see no group or word of fewer rows"
	if own == "0" {
		effect = fmt.Sprintf("others see no groups, but they do see words that only %d rows have", ml.LeastRows)
	}
	return fmt.Sprintf("your own --groups %s stays: %s. To change it, type --groups without --join", own, effect)
}

// tellsLess reports whether one value of --groups tells less than another one.
func tellsLess(value, other string) bool {
	a, errA := strconv.Atoi(value)
	b, errB := strconv.Atoi(other)
	return errA == nil && errB == nil && b > 0 && (a == 0 || a > b)
}

// ComeBack returns the columns that a node has left out last time, and does not now. card is that of its model now.
func (l *Last) ComeBack(now *Last, card ml.Card) (columns []string) {
	still := now.Had["drop"] + "," + card.Target
	for name := range strings.SplitSeq(l.Had["drop"], ",") {
		if name != "" && withoutColumn(still, name) == still && (l.Had.hasTableOf(now.Had) || card.Find(name) >= 0) {
			columns = append(columns, name)
		}
	}
	return columns
}

// hasTableOf reports whether both settings name the same file to learn from.
func (s Settings) hasTableOf(other Settings) bool {
	a, errA := os.Stat(s["data"])
	b, errB := os.Stat(other["data"])
	return errA == nil && errB == nil && os.SameFile(a, b)
}

// dropMore makes --drop +MORE leave out the columns of last time, too. It returns all.
func dropMore(fs *pflag.FlagSet, before, more string) string {
	all := withColumns(before, more)
	_ = fs.Lookup("drop").Value.(pflag.SliceValue).Replace(nil) // fails only for lists of numbers
	_ = fs.Set("drop", all)                                     // any text will do
	return all
}

// withColumns adds names to a list with commas.
func withColumns(list, more string) string {
	for name := range strings.SplitSeq(more, ",") {
		list = withoutColumn(list, name)
	}
	return strings.Trim(list+","+more, ",")
}

// withoutColumn takes a name out of a list with commas.
func withoutColumn(list, column string) string {
	isIt := func(name string) bool { return ml.ColumnKey(name) == ml.ColumnKey(column) }
	return strings.Join(slices.DeleteFunc(strings.Split(list, ","), isIt), ",")
}
