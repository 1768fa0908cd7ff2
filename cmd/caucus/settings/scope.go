package settings

import (
	"fmt"
	"slices"
	"strings"
)

// This file says when a setting ends because its table, model or server is replaced.

// Over returns the earlier settings with s on top, less those that s makes obsolete: a new --data ends the old --label.
// It tells which table and model a command asks for. Only Apply knows which restrictions hold.
func (s Settings) Over(earlier Settings) Settings {
	left := earlier.Without(s.ends(earlier)...)
	if s.changes(earlier, Label) {
		left.Drop = withoutTarget(left.Drop, s.Label)
	}
	return left.Merge(s)
}

func (s Settings) changes(earlier Settings, k Key) bool {
	return s.Has(k) && s.Text(k) != earlier.Text(k)
}

func (s Settings) namesOtherTable(earlier Settings) bool {
	return slices.ContainsFunc(tableKeys, func(k Key) bool { return s.Text(k) != earlier.Text(k) })
}

// ends returns the earlier settings that s makes obsolete.
func (s Settings) ends(earlier Settings) (ended []Key) {
	for _, k := range s.Only(modelKeys...).Keys() {
		ended = slices.Concat(ended, modelKeys, s.endsWithModel(earlier, k))
	}
	if s.Has(Data) {
		ended = append(ended, ModelFile)
	}
	if s.changes(earlier, Data) {
		ended = append(ended, KeysWith(PerTable)...)
		if s.ModelFile == "" { // the new table provides the names
			ended = append(ended, FeatureNames, LabelNames)
		}
	}
	if s.changes(earlier, Label) {
		ended = append(ended, As)
	}
	if s.changes(earlier, Sheet) { // another sheet has other rows, even if it has the same columns
		ended = append(ended, SendRows)
	}
	hasNewID := s.ID != "" && s.changes(earlier, ID) // an id is far easier to guess than a row
	if hasNewID || s.changes(earlier, Answers) {
		ended = append(ended, AllowGuessing)
	}
	if s.changes(earlier, Tunnel) {
		ended = append(ended, PublicURL)
	}
	return ended
}

// endsNoPersons reports whether an omitted "--person none" was said of other rows. A notebook may have new ones in each call.
func (s Stored) endsNoPersons(now, given Settings, c Change) bool {
	if !now.hasNoPersons() || given.Has(Person) || now.Source(Person) == FromFile {
		return false
	}
	isOtherTable := given.changes(s.Effective, Data) || given.changes(s.Effective, Sheet) || s.isTableEdited
	return isOtherTable || c.OtherTask || c.OtherPersons || c.FrontEnd == Notebook
}

// endsWithModel returns the earlier settings that end if s takes its model from k.
func (s Settings) endsWithModel(earlier Settings, k Key) (ended []Key) {
	if !s.agrees(earlier, k) {
		ended = append(ended, Params)
		if k == ModelFile { // a trained model does not use the earlier table
			ended = append(ended, Data, Label, As, Drop, Ignore, Sheet, HandOut, ID)
		}
	}
	// A model that was not saved may have come from a --config file, and be the same as now. So may an app whose @FILE
	// is gone.
	old := earlier.modelKey()
	isLost := k == old && earlier.app.isLost
	if earlier.IsOn(old) && !isLost && plainURL(earlier.meaning(old)) != plainURL(s.meaning(k)) {
		ended = append(ended, KeysWith(perServer)...)
	}
	return ended
}

// endedNotes names the ended settings whose absence the user would not notice.
func endedNotes(earlier, now Settings) (notes []string) {
	isOtherApp := earlier.Upstream != "" && now.Upstream != "" && !earlier.agrees(now, Upstream)
	for _, k := range earlier.Where(earlier.IsOn).Without(now.Keys()...).Keys() {
		isForReplies := k.Is(OfReply) || k == LabelNames
		switch {
		case k.Is(sharing):
			notes = append(notes, turnedOffNote(k, "table"))
		case isOtherApp && isForReplies:
			const text = "this is another app, so a setting no longer applies (%s). Give it again if it should"
			notes = append(notes, fmt.Sprintf(text, strings.TrimSpace(earlier.Only(k).Flags())))
		}
	}
	return notes
}

func turnedOffNote(k Key, scope string) string {
	return fmt.Sprintf("the setting %q was for another %s, so it is off now. Set it again if you want it (--%[1]s)", k, scope)
}

// SharesBeyond returns the settings that share something, and that a start with the given ones would take from s.
func (s Settings) SharesBeyond(given Settings) Settings {
	all := given.Over(s)
	return all.Where(func(k Key) bool { return k.Is(sharing) && all.IsOn(k) && !given.Has(k) })
}
