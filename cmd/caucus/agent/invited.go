package agent

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"caucus/cmd/caucus/settings"
	"caucus/internal/phrase"
)

// invitedChanges returns a sentence for each setting of the running node that a typed invitation would tighten. Only a
// client that shows the settings to a person is asked about them.
func (h *runner) invitedChanges(c change, typed settings.Settings) (changes []string) {
	if c.Seen == "" || !typed.Has(settings.Join) {
		return nil
	}
	invited := settings.Apply(h.plan.Stored, settings.Change{FrontEnd: settings.API, Typed: typed}).Invited
	for _, k := range invited.Keys() {
		var text string
		switch {
		case k == settings.Drop:
			added := slices.DeleteFunc(slices.Clone(invited.Drop), func(name string) bool { return slices.Contains(h.plan.Settings.Drop, name) })
			text = fmt.Sprintf("These columns are dropped, so your model is trained without them: %s.", phrase.Commas(added, 50))
		case k == settings.Person:
			text = fmt.Sprintf("Rows with the same %s count as one person.", invited.Person)
		case k == settings.Groups && invited.Groups == 0:
			text = "Your node shares no centroids."
		case k == settings.Groups:
			text = fmt.Sprintf("A shared centroid or category needs at least %d rows.", invited.Groups)
		case k == settings.Here:
			text = "“Predict locally” is turned on: teammates get no input, so only those who lend their models vote."
		case k == settings.MembersOnly:
			text = "“Members only” is turned on: guests need the password."
		}
		changes = append(changes, cmp.Or(text, invited.Only(k).Flags()))
	}
	return changes
}

// withInvited puts the changes of an invitation before another question about joining, which may be empty.
func withInvited(question string, changes []string) string {
	if len(changes) == 0 {
		return question
	}
	return "This invitation changes your settings.\n" + strings.Join(changes, "\n") + "\n" + cmp.Or(question, "Join with these changes?")
}
