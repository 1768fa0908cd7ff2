package resume

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"caucus/internal/settings"
	"caucus/ml"
	"caucus/ml/tablefile"
	"caucus/node/api/shell"
)

// keepDropped carries --drop over to a new table, as far as that has the columns. It adds them to typed. A --drop
// of this start wins, unless it begins with "+".
func (s *Selection) keepDropped(flags *pflag.FlagSet, typed, given settings.Settings) {
	last := s.Last.Effective
	more, adds := strings.CutPrefix(typed["drop"], "+")
	if last["drop"] == "" || given["data"] == last["data"] || flags.Changed("drop") && !adds {
		return
	}
	isFree := func(name string) bool {
		return ml.ColumnKey(name) == ml.ColumnKey(given["label"]) || !s.Last.Drops(name)
	}
	kept := shell.Columns(slices.DeleteFunc(ColumnsOf(given["data"], given["sheet"]), isFree))
	if kept != "" {
		typed["drop"] = "+" + strings.TrimSuffix(kept+","+more, ",")
		s.terminal.Say("As with your last table:%s. To use all columns, add --drop=", AsTyped(settings.Settings{"drop": kept}))
	}
}

// warnOfUndropped names the columns that the node keeps now, although it dropped them last time. A new node has no last time,
// so it goes by the user's other nodes. card describes the model that has started with the settings now.
func (s *Selection) warnOfUndropped(now *settings.Last, card ml.Card) {
	columns, what := s.Last.NoLongerDropped(now, card), "--drop no longer includes %s"
	if s.isNew && len(s.others) > 0 {
		// Columns that the model does not use can leave too: in a handed-out table, or in labelled rows.
		isNoNews := func(name string) bool { return name == card.Target || now.Drops(name) }
		kept := slices.DeleteFunc(ColumnsOf(now.Effective["data"], now.Effective["sheet"]), isNoNews)
		columns, what = settings.DroppedByAny(s.others, kept), "another node of yours drops %s. This one does not"
	}
	if len(columns) == 0 {
		return
	}
	names := shell.Columns(columns)
	again := Restart(s.Name, settings.Settings{"drop": strings.Trim(now.Effective["drop"]+","+names, ",")})
	s.terminal.Say("Note: "+what+", so others can see data about it. To drop it, press Ctrl-C and run:\n  %s", names, again)
}

// ColumnsOf returns the names of a table's columns. It returns nil for a pipe, which can be read only once, and for an
// unreadable file, which is reported when the node starts.
func ColumnsOf(path, sheet string) []string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	reader, err := tablefile.Open(file, tablefile.Layout{Sheet: sheet})
	if err != nil {
		return nil
	}
	return reader.Names()
}
